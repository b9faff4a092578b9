package annot

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/object"
)

// line handles a line, whose contents are either a caption or a comment.
func (a *annotation) line() {
	a.print()
	captioned := a.Get("Cap").True()
	if !captioned {
		a.comment()
	}
	if a.hasAppearance() {
		return
	}
	xy := a.Get("L").Numbers()
	if len(xy) != 4 {
		a.undrawable()
		return
	}
	c := a.newCanvas()
	c.colour(strokeOperators, a.Get("C").Numbers())
	sin, cos := math.Sincos(math.Atan2(xy[3]-xy[1], xy[2]-xy[0]))
	if leader := a.Get("LL").Number(); leader != 0 { // a dimension line, offset from its end points
		moved := []float64{xy[0] - sin*leader, xy[1] + cos*leader, xy[2] - sin*leader, xy[3] + cos*leader}
		c.path("S", xy[0], xy[1], moved[0], moved[1])
		c.path("S", xy[2], xy[3], moved[2], moved[3])
		xy = moved
	}
	a.stroke(c, xy)
	if captioned {
		const height = 14
		length := math.Hypot(xy[2]-xy[0], xy[3]-xy[1])
		c.op("cm", cos, sin, -sin, cos, xy[0], xy[1])
		a.write(c, Rect{0, 1, length, height}, text{value: a.contents(), font: helvetica, size: 10, align: centred})
		a.plan.Rect = a.plan.Rect.inset(-height, -height)
	}
	a.use(c)
}

func (a *annotation) highlight() {
	markup(generated)(a)
	for quad := range slices.Chunk(a.Get("QuadPoints").Numbers(), 8) {
		if r := bounds(quad); r.width() > r.height()/2 { // not across turned text
			a.page.Highlights = append(a.page.Highlights, r)
		}
	}
}

// polygon draws a polygon or polyline.
func (a *annotation) polygon() {
	xy := a.Get("Vertices").Numbers()
	if xy = xy[:len(xy)&^1]; len(xy) < 4 {
		a.undrawable()
		return
	}
	c := a.newCanvas()
	c.colour(strokeOperators, a.Get("C").Numbers())
	switch {
	case a.Get("Subtype").Text() == "PolyLine":
		a.stroke(c, xy)
	case c.colour(fillOperators, a.Get("IC").Numbers()):
		c.path("b", xy...)
	default:
		c.path("s", xy...)
	}
	a.enclose(xy)
	a.use(c)
}

// endingSize returns the length of an arrowhead.
func (a *annotation) endingSize() float64 { return max(6, 4*borderWidth(a.Value)) }

// enclose enlarges the annotation's rectangle, which clips its appearance, to hold a line.
func (a *annotation) enclose(xy []float64) {
	a.plan.Rect = a.plan.Rect.union(bounds(xy).inset(-a.endingSize(), -a.endingSize()))
}

// endings holds the outlines of line endings (ISO 32000-1, table 176), for a line that arrives at
// the origin from the left.
var endings = map[string][]float64{
	"OpenArrow": {-1, .5, 0, 0, -1, -.5}, "ClosedArrow": {-1, .5, 0, 0, -1, -.5, -1, .5},
	"ROpenArrow": {1, .5, 0, 0, 1, -.5}, "RClosedArrow": {1, .5, 0, 0, 1, -.5, 1, .5},
	"Square": {-.5, -.5, .5, -.5, .5, .5, -.5, .5, -.5, -.5}, "Diamond": {-.5, 0, 0, -.5, .5, 0, 0, .5, -.5, 0},
	"Circle": {.5, 0, .35, .35, 0, .5, -.35, .35, -.5, 0, -.35, -.35, 0, -.5, .35, -.35, .5, 0},
	"Butt":   {0, .5, 0, -.5}, "Slash": {.25, .43, -.25, -.43},
}

// stroke draws an open line through at least two points, with the annotation's line endings.
func (a *annotation) stroke(c *canvas, xy []float64) {
	c.path("S", xy...)
	a.enclose(xy)
	n, size := len(xy), a.endingSize()
	ends := [][4]float64{{xy[0], xy[1], xy[2], xy[3]}, {xy[n-2], xy[n-1], xy[n-4], xy[n-3]}} // tip, then its neighbour
	styles := a.Get("LE").Items()
	for i, style := range styles[:min(2, len(styles))] {
		sin, cos := math.Sincos(math.Atan2(ends[i][1]-ends[i][3], ends[i][0]-ends[i][2]))
		var outline []float64
		for p := range slices.Chunk(endings[style.Text()], 2) {
			outline = append(outline, ends[i][0]+size*(p[0]*cos-p[1]*sin), ends[i][1]+size*(p[0]*sin+p[1]*cos))
		}
		if len(outline) > 6 && c.colour(fillOperators, a.Get("IC").Numbers()) {
			c.path("B", outline...)
		} else {
			c.path("S", outline...)
		}
	}
}

func (a *annotation) caret() {
	c, r := a.newCanvas(), a.plan.Rect
	c.colour(fillOperators, a.Get("C").Numbers())
	middle := (r.Left + r.Right) / 2
	c.path("f", r.Left, r.Bottom, middle, r.Top, r.Right, r.Bottom, middle, r.Bottom+r.height()/3)
	a.use(c)
}

var (
	stampName = regexp.MustCompile(`^(?:SB|SH)?(\pL[\pL ]*)$`) // Acrobat prefixes the names of its stamp sets
	wordStart = regexp.MustCompile(`(\p{Ll})(\p{Lu})`)
)

// stamp draws a stamp's name, such as NotApproved, in a frame.
func (a *annotation) stamp() {
	name := stampName.FindStringSubmatch(cmp.Or(a.Get("Name").Text(), "Draft"))
	if name == nil { // the identifier of an image that the file lacks
		a.undrawable()
		return
	}
	c := a.newCanvas()
	box := c.upright(a.plan.Rect, a.Get("Rotate").Number())
	c.rect(box.inset(1, 1), "S")
	words := strings.ToUpper(wordStart.ReplaceAllString(name[1], "$1 $2"))
	a.write(c, box.inset(4, 2), text{value: words, font: helveticaBold, size: box.height() * .6, align: centred})
	a.use(c)
}

// freeText handles text that is typed onto the page.
func (a *annotation) freeText() {
	a.print()
	t := a.defaultText(a.contents())
	if t.wrap = true; a.hasAppearance() && (t.value == "" || a.shows(t)) {
		return
	}
	if t.value == "" && (a.Get("RC").IsStream() || a.Get("Contents").IsStream()) {
		a.undrawable()
	}
	c, frame, border := a.newCanvas(), a.plan.Rect, borderWidth(a.Value)
	if d := a.Get("RD").Numbers(); len(d) == 4 {
		frame = Rect{frame.Left + d[0], frame.Bottom + d[1], frame.Right - d[2], frame.Top - d[3]}
	}
	if callout := a.Get("CL").Numbers(); len(callout) == 4 || len(callout) == 6 {
		a.stroke(c, callout)
	}
	if c.colour(fillOperators, a.Get("C").Numbers()) {
		c.rect(frame, "f")
	}
	if border > 0 {
		c.rect(frame.inset(border/2, border/2), "S")
	}
	box := c.upright(frame, a.Get("Rotate").Number())
	a.write(c, box.inset(2*border, border), t)
	a.use(c)
}

// embedsFonts reports whether all fonts that a form XObject uses are embedded.
func embedsFonts(form object.Value, depth int) bool {
	fonts, forms := form.Get("Resources", "Font"), form.Get("Resources", "XObject")
	for _, key := range fonts.Keys() {
		font := fonts.Get(key)
		if descendants := font.Get("DescendantFonts").Items(); len(descendants) > 0 {
			font = descendants[0]
		}
		d := font.Get("FontDescriptor")
		if !d.Get("FontFile").Or(d.Get("FontFile2")).Or(d.Get("FontFile3")).Or(font.Get("CharProcs")).Exists() {
			return false
		}
	}
	return depth == 0 || !slices.ContainsFunc(forms.Keys(), func(key string) bool { return !embedsFonts(forms.Get(key), depth-1) })
}
