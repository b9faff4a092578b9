package annot

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/object"
)

// Field flags (ISO 32000-1, tables 226, 228 and 230).
const (
	multiline  = 1 << 12
	password   = 1 << 13
	radio      = 1 << 15
	pushButton = 1 << 16
	combo      = 1 << 17
	comb       = 1 << 24
)

// widget handles a form field. It is drawn as on paper, without the controls of a screen.
func (a *annotation) widget() {
	kind, value := a.Inherited("FT").Text(), a.Inherited("V")
	if a.plan.Rect.Empty() || kind == "Btn" && a.is(pushButton) && a.plan.Flags&flagPrint == 0 {
		return
	}
	a.print()
	switch {
	case kind == "Btn" && a.is(pushButton):
		if !a.hasAppearance() {
			c, box := a.frame()
			caption := a.defaultText(a.Get("MK", "CA").Text())
			caption.align = centred
			a.write(c, box, caption)
			a.use(c)
		}
	case kind == "Btn":
		a.checkBox()
	case kind == "Tx" && !value.IsStream() && !a.Get("PMD").Exists(): // PMD marks a bar code
		a.textField(cmp.Or(valueText(value), plain(a.Inherited("RV").Text())))
	case kind == "Ch":
		a.choice()
	case a.hasAppearance():
	case value.Exists(): // such as a signature
		a.undrawable()
	default:
		c, _ := a.frame()
		a.use(c)
	}
}

func (a *annotation) is(flag int) bool { return int(a.Inherited("Ff").Number())&flag != 0 }

// stale reports whether the form declares its appearances out of date.
func (a *annotation) stale() bool { return a.page.Form.Get("NeedAppearances").True() }

// valueText returns a field's value, which some programs store as a number.
func valueText(v object.Value) string {
	if n := v.Number(); n != 0 {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return v.Text()
}

// frame draws a field's background and border, and returns the area inside them.
func (a *annotation) frame() (*canvas, Rect) {
	c, border := a.newCanvas(), borderWidth(a.Value)
	box := c.upright(a.plan.Rect, a.Get("MK", "R").Number())
	if c.colour(fillOperators, a.Get("MK", "BG").Numbers()) {
		c.rect(box, "f")
	}
	switch {
	case border == 0 || !c.colour(strokeOperators, a.Get("MK", "BC").Numbers()):
		border = 0
	case a.Get("BS", "S").Text() == "U":
		c.path("S", 0, border/2, box.Right, border/2)
	case a.Inherited("FT").Text() == "Btn" && a.is(radio):
		c.circle("s", box.Right/2, box.Top/2, (min(box.Right, box.Top)-border)/2)
	default:
		c.rect(box.inset(border/2, border/2), "S")
	}
	return c, box.inset(border+1, border)
}

func (a *annotation) textField(value string) {
	if a.is(password) {
		value = strings.Repeat("*", utf8.RuneCountInString(value))
	}
	t := a.defaultText(printable(value))
	t.wrap = a.is(multiline) || a.Inherited("FT").Text() == "Ch" && !a.is(combo)
	cells := 0
	if a.is(comb) && !t.wrap {
		cells = int(a.Inherited("MaxLen").Number())
	}
	c, box := a.frame()
	if a.hasAppearance() && !a.stale() && a.complete(t, box, cells) {
		return
	}
	if t.value = value; cells < max(1, utf8.RuneCountInString(value)) {
		a.write(c, box, t)
	} else {
		outer := box.inset(-box.Left, 0)
		width := outer.width() / float64(cells)
		for i, r := range []rune(value) {
			t.value, t.align = string(r), centred
			a.write(c, Rect{float64(i) * width, box.Bottom, float64(i+1) * width, box.Top}, t)
		}
	}
	a.use(c)
}

// complete reports whether a field's own appearance shows all of its text t.
func (a *annotation) complete(t text, box Rect, cells int) bool {
	switch {
	case t.value == "":
		return true
	case !a.shows(t):
		return false
	case t.size == 0, cells >= utf8.RuneCountInString(t.value), a.Inherited("AA").Get("F").Exists(): // a script changes the length
		return true
	}
	if !t.wrap {
		box.Top = box.Bottom + t.size // only the width can cut a single line short
	}
	_, fit := a.page.layOut(t, box)
	return fit
}

// choice handles a drop-down or list box. A list box that must be drawn shows its selection only:
// a highlight would not survive the fax.
func (a *annotation) choice() {
	var chosen []string
	options := a.Inherited("Opt").Items()
	label := func(option object.Value) string { // an option is a label, or an export value and a label
		parts := append([]object.Value{{}}, option.Items()...)
		return parts[len(parts)-1].Text()
	}
	for _, value := range a.Inherited("V").Items() {
		shown := valueText(value)
		if i := slices.IndexFunc(options, func(o object.Value) bool { return len(o.Items()) == 2 && o.Items()[0].Text() == shown }); i >= 0 {
			shown = label(options[i])
		}
		chosen = append(chosen, shown)
	}
	if len(chosen) == 0 {
		for _, i := range a.Inherited("I").Numbers() {
			if i >= 0 && i < float64(len(options)) {
				chosen = append(chosen, label(options[int(i)]))
			}
		}
	}
	a.textField(strings.Join(chosen, "\n"))
}

// checkBox handles a check box or radio button.
func (a *annotation) checkBox() {
	value, states := a.Inherited("V").Text(), a.Get("AP", "N")
	on := a.state() != "Off"
	switch {
	case states.IsStream(): // the same appearance in every state
		return
	case !a.Get("AS").Exists() && (a.is(radio) || len(states.Keys()) > 0):
		if on && len(states.Keys()) == 0 { // the value does not identify a button
			a.undrawable()
		}
		on = on && states.Get(value).Exists()
	case on && !states.Get(a.state()).Exists() && slices.ContainsFunc(states.Keys(), func(s string) bool { return s != "Off" }):
		// The state is that of another button. If there is none, the author may have meant this one.
		if on = false; !slices.ContainsFunc(a.Get("Parent", "Kids").Items(), func(kid object.Value) bool { return kid.Get("AP", "N", a.state()).Exists() }) {
			a.page.Add(inventory.Conflict, a.Inherited("T").Text())
		}
	case !on && a.Get("AS").Exists() && a.Get("AS").Text() == "" && slices.Equal(states.Keys(), []string{"Off"}):
		// The name of the on state is empty. PDFium drops that key, while other readers show its tick.
		a.page.Add(inventory.Conflict, a.Inherited("T").Text())
	case !on && value != "Off" && states.Get(value).Exists() && !a.siblingShows(value):
		if on = a.stale(); !on {
			a.page.Add(inventory.Conflict, a.Inherited("T").Text())
		}
	}
	if a.hasAppearance() && on == (a.state() != "Off") {
		return
	}
	c, box := a.frame()
	x, y, r := (box.Left+box.Right)/2, (box.Bottom+box.Top)/2, min(box.width(), box.height())/2
	c.op("0 g 0 G [] 0 d")
	if on && a.is(radio) {
		c.circle("f", x, y, r*.6)
	} else if on {
		c.op("w", r/3)
		c.path("S", x-r*.8, y, x-r*.25, y-r*.6, x+r*.8, y+r*.7)
	}
	a.use(c)
}

// siblingShows reports whether another widget of the same field is in the given state.
func (a *annotation) siblingShows(state string) bool {
	return slices.ContainsFunc(a.Get("Parent", "Kids").Items(), func(kid object.Value) bool { return kid.Get("AS").Text() == state })
}
