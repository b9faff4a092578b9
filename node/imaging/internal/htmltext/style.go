package htmltext

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

// style is the inherited state that affects the meaning of text.
type style struct {
	struck         bool
	underlined     bool
	flex, flexItem bool          // the element or its parent has display: flex or grid
	invisible      bool          // visibility: hidden, which a descendant can undo
	sizeless       bool          // font-size of 0 or 1px. Only links inherit it, because layouts put it around text that has its own
	pre            bool          // spaces and line breaks are significant
	symbols        map[rune]rune // the character set of a symbol font; nil for other fonts
	list           *list
	link           bool
	button         bool
	signature      bool
	shifted        bool // raised or lowered
	leftToRight    bool // by the attribute dir of a run
	colours
}

// declarations maps CSS properties to their lower-case values.
type declarations map[string]string

// properties are those that Render reads.
var properties = []string{"display", "visibility", "text-decoration", "vertical-align", "white-space", "font-family", "list-style-type", "width", "height", "max-width",
	"color", "background-color", "background-image", "position", "top", "margin-left", "margin-right", "padding-left", "padding-right", "content",
	"font-size", "max-height", "overflow", "font-weight", "float", "border", "border-left"}

var aliases = map[string]string{"text-decoration-line": "text-decoration", "list-style": "list-style-type", "background": "background-color", "font": "font-size"}

func (d declarations) parse(css string) {
	for declaration := range strings.SplitSeq(strings.ToLower(css), ";") {
		name, v, _ := strings.Cut(declaration, ":")
		if name = strings.TrimSpace(name); aliases[name] != "" {
			name = aliases[name]
		}
		if slices.Contains(properties, name) {
			v, _, _ = strings.Cut(v, "!")
			d[name] = strings.TrimSpace(v[:min(len(v), 200)])
		}
	}
}

// sheet holds a page's CSS rules by selector. Only the selectors tag, .class, tag.class and
// #id are supported.
type sheet map[string]declarations

var cssComment = regexp.MustCompile(`(?s)/\*.*?\*/|<!--|-->|@(?:import|charset)[^;{]*;`)

func readSheet(root *html.Node) sheet {
	s := sheet{}
	for n := range root.Descendants() {
		if n.Type == html.TextNode && n.Parent.Data == "style" {
			s.parse(cssComment.ReplaceAllString(n.Data, " "))
		}
	}
	return s
}

// parse adds the top-level rules of a style sheet. Rules inside @media are skipped.
func (s sheet) parse(css string) {
	depth, start, selectors := 0, 0, ""
	for i, c := range css {
		switch {
		case c == '{':
			if depth++; depth == 1 {
				selectors, start = strings.TrimSpace(css[start:i]), i+1
			}
		case c == '}' && depth > 0:
			if depth--; depth > 0 {
				continue
			}
			d := declarations{}
			d.parse(css[start:i])
			if start = i + 1; len(d) == 0 || strings.HasPrefix(selectors, "@") {
				continue
			}
			for selector := range strings.SplitSeq(strings.ToLower(selectors), ",") {
				if selector = strings.TrimSpace(selector); s[selector] == nil {
					s[selector] = declarations{}
				}
				maps.Copy(s[selector], d)
			}
		}
	}
}

var simpleSelector = regexp.MustCompile(`^(?:[\w-]*(?:\.[\w-]+)?|#[\w-]+)$`)

var (
	// generatedText matches a value of the property content that has a letter, a digit or a sign, unlike
	// a bullet, a separator or the escaped code of an icon.
	generatedText = regexp.MustCompile(`^["'](?:[^"'\\]*[\pL\pN\p{Sc}+−±<≤≥%]|-["'])`)
	// selectorName matches a tag, class or ID in a selector, and selectorFilter the parts that name none.
	selectorName   = regexp.MustCompile(`[.#]?[-_\pL\pN]+`)
	selectorFilter = regexp.MustCompile(`\[.*\]|\(.*|.*\)|:[\w-]+|.*\\.*`)
)

// hasUnappliedMarks reports whether a CSS rule with an unsupported selector strikes out, raises,
// lowers or adds text. It ignores the rules for elements that the page lacks, of which templates have many.
func (s sheet) hasUnappliedMarks(root *html.Node) bool {
	names := map[string]bool{}
	for n := range root.Descendants() {
		if n.Type == html.ElementNode {
			names[n.Data], names["#"+strings.ToLower(value(n, "id"))] = true, true
			for class := range strings.FieldsSeq(strings.ToLower(value(n, "class"))) {
				names["."+class] = true
			}
		}
	}
	for selector, d := range s {
		marks := strings.Contains(d["text-decoration"], "line-through") || d["vertical-align"] == "super" || d["vertical-align"] == "sub" || generatedText.MatchString(d["content"])
		if !marks || simpleSelector.MatchString(selector) {
			continue
		}
		needed := selectorName.FindAllString(selectorFilter.ReplaceAllString(selector, " "), -1)
		if !slices.ContainsFunc(needed, func(name string) bool { return !names[name] }) {
			return true
		}
	}
	return false
}

// presentational maps HTML attributes to the properties that they set.
var presentational = map[string]string{"face": "font-family", "width": "width", "height": "height",
	"color": "color", "text": "color", "bgcolor": "background-color", "background": "background-image"}

func (s sheet) of(n *html.Node) declarations {
	d := declarations{}
	for _, a := range n.Attr {
		if property := presentational[a.Key]; property != "" {
			d[property] = strings.ToLower(strings.Trim(a.Val, " \t\r\n\\'\"")) // some programs escape the quotation marks
		}
	}
	maps.Copy(d, s[n.Data])
	for class := range strings.FieldsSeq(strings.ToLower(value(n, "class"))) {
		maps.Copy(d, s["."+class])
		maps.Copy(d, s[n.Data+"."+class])
	}
	maps.Copy(d, s["#"+strings.ToLower(value(n, "id"))])
	d.parse(value(n, "style"))
	return d
}

func (s style) inherit(tag string, d declarations) style {
	s.colours = s.colours.inherit(tag, d)
	s.struck = s.struck || tag == "s" || tag == "strike" || tag == "del" || strings.Contains(d["text-decoration"], "line-through")
	s.button = s.button || tag == "button"
	s.underlined = s.underlined || tag == "u" || strings.Contains(d["text-decoration"], "underline")
	s.flexItem, s.flex = s.flex, d["display"] == "flex" || d["display"] == "grid"
	s.sizeless = zeroLength.MatchString(d["font-size"]) || d["font-size"] == "1px" || s.sizeless && tag == "a" && d["font-size"] == ""
	s.pre = s.pre || tag == "pre" || tag == "textarea" || tag == "xmp" || strings.HasPrefix(d["white-space"], "pre")
	if v := d["visibility"]; v != "" {
		s.invisible = v == "hidden" || v == "collapse"
	}
	if family, _, _ := strings.Cut(d["font-family"], ","); family != "" {
		s.symbols = SymbolFonts[strings.Trim(family, `"' `)]
	}
	return s
}

// zeroLength matches a CSS length of nothing.
var zeroLength = regexp.MustCompile(`^0[a-z]*$`)

// isCollapsed reports whether the declarations d leave no room for the content of n.
func isCollapsed(n *html.Node, d declarations) bool {
	return zeroLength.MatchString(d["max-height"]) && d["overflow"] == "hidden" && (n.Data == "div" || n.Data == "p")
}

// shift returns superscript if inline element n is raised, subscript if it is lowered, and
// otherwise 0. A CSS offset counts only for short text, because Word also uses position:
// relative to align images.
func shift(n *html.Node, d declarations) byte {
	const minShift, maxSmall, maxLength = 3, 9, 16 // pixels, pixels, bytes
	align, text := d["vertical-align"], n.FirstChild
	if text != nil && text.FirstChild != nil { // such as bold text
		text = text.FirstChild
	}
	switch {
	case n.Data == "sup", align == "super":
		return superscript
	case n.Data == "sub", align == "sub":
		return subscript
	case text == nil || text.Type != html.TextNode || len(text.Data) > maxLength:
		return 0
	}
	distance, lowered := strings.CutPrefix(align, "-")
	if d["position"] == "relative" && d["top"] != "" {
		top, raised := strings.CutPrefix(d["top"], "-")
		distance, lowered = top, !raised
	}
	switch size := pixels(d["font-size"]); {
	case pixels(distance) < minShift && (pixels(distance) < minShift-1 || lowered || size == 0 || size > maxSmall):
		return 0
	case lowered:
		return subscript
	}
	return superscript
}

// SymbolFonts maps the characters of fonts that show signs in place of Latin letters:
// "mg" with the m in Symbol reads as micrograms.
var SymbolFonts = map[string]map[rune]rune{
	"symbol": pairs("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ£³¹»´¸®¬\u00ad¯«¥·ÖÞÛ¾¨-@¢²ºå¼×ÒÓÔâãä"+sameInSymbol,
		"αβχδεφγηιϕκλμνοπθρστυϖωξψζΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ≤≥≠≈×÷→←↑↓↔∞•√⇒⇔—♦−≅′″≡∑…·®©™®©™"+sameInSymbol),
	"wingdings":   pairs("()*7JKLlnoq§¨ßàáâèûüýþØxvumpr¡¤\u009fstw«\"?Fðïñòçéê", "☎✆✉📠☺😐☹●■☐☐▪☐←→↑↓→✗✓☒☑►☒❖◆○☐☐○◉•◆◆◆★✂✍☞⇨⇦⇧⇩←↑↓"),
	"wingdings 2": pairs("OPQRST£*", "✗✓☒☑☒☒☐☐"),
	"wingdings 3": pairs("pqtursfghi", "▲▼◀▶△▽←→↑↓"),
	"webdings":    pairs("arcgn3456=<", "✓✗☐■●◀▶▲▼•▪"),
	"marlett":     pairs("abr", "✓✓✗"),
}

// sameInSymbol has the characters that the Symbol font shows as themselves.
const sameInSymbol = " 0123456789!#%&()*+,./:;<=>?[]_°±"

// pairs builds the table that translates a symbol font to Unicode. The nth character of codes maps
// to the nth of symbols, and so does its Windows private-use alias (U+F000 plus the code).
func pairs(codes, symbols string) map[rune]rune {
	m, signs := map[rune]rune{}, []rune(symbols)
	for i, r := range []rune(codes) {
		m[r], m[0xF000+r] = signs[i], signs[i]
	}
	return m
}

var pixelsPer = map[string]float64{"": 1, "px": 1, "pt": 96.0 / 72, "in": 96, "cm": 96 / 2.54, "mm": 96 / 25.4, "em": 16}

// pixels converts a CSS length to pixels. It returns 0 for percentages and invalid lengths.
func pixels(length string) int {
	number := strings.TrimRight(length, "abcdefghijklmnopqrstuvwxyz")
	v, err := strconv.ParseFloat(number, 64)
	unit, known := pixelsPer[length[len(number):]]
	if err != nil || !known || !(v >= 0) {
		return 0
	}
	return int(min(max(v*unit+0.5, 1), 1<<16))
}
