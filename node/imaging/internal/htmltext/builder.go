package htmltext

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/html"
)

// Elements that start a line, that have an empty line around them, that are never
// displayed, and that embed content which cannot be shown as text.
var (
	blocks   = set("div dl dt section article header footer main nav aside figure figcaption details summary fieldset form address center legend pre xmp textarea caption")
	spaced   = set("p h1 h2 h3 h4 h5 h6")
	unseen   = set("script style head title template datalist")
	embedded = set("svg object embed iframe video audio canvas math")
)

func set(names string) map[string]bool {
	all := map[string]bool{}
	for name := range strings.FieldsSeq(names) {
		all[name] = true
	}
	return all
}

// builder turns a parse tree into boxes.
type builder struct {
	Options
	Result
	sheet sheet
	flow  *flow  // receives finished boxes
	line  []byte // the paragraph in progress, with inline marks
	pre   bool   // line has preformatted text
	texts int    // non-blank text nodes so far
	white int    // letters in white on white so far
	size  int    // bytes of text so far

	rightToLeft bool   // the page has Hebrew or Arabic text
	opened      string // the colour of the last colourEnd in line

	unsureOfColours bool       // the style sheet sets colours that are not applied
	fills           [][]colour // backgrounds of the cells of the table in progress, by row
	tables          int        // tables so far

	cellsLeft int // grid positions that tables may still visit
}

// flowOf returns the children of element n as layout boxes, without adding them to the output.
func (b *builder) flowOf(n *html.Node, s style) *flow {
	b.endLine(false)
	outer, inner := b.flow, &flow{}
	b.flow = inner
	b.children(n, s)
	b.endLine(false)
	b.flow = outer
	return inner
}

func (b *builder) children(n *html.Node, s style) {
	for c := range n.ChildNodes() {
		switch c.Type {
		case html.TextNode:
			b.text(c.Data, s)
		case html.ElementNode:
			if d, shown := b.display(c); shown {
				b.element(c, d, s.inherit(c.Data, d))
			}
		}
	}
}

// display returns an element's CSS declarations and whether it is visible.
func (b *builder) display(n *html.Node) (declarations, bool) {
	if unseen[n.Data] {
		return nil, false
	}
	d := b.sheet.of(n)
	if d["display"] == "none" || d["display"] == "" && has(n, "hidden") || isCollapsed(n, d) {
		b.Hidden = b.Hidden || textOf(n) != ""
		return nil, false
	}
	return d, true
}

// signatureName matches the IDs and classes with which Gmail, Outlook, Apple Mail and Thunderbird
// mark a signature. Quoting adds a prefix.
var signatureName = regexp.MustCompile(`(?i)signature(?:\s|$)`)

func (b *builder) element(n *html.Node, d declarations, s style) {
	// If no text precedes a signature, the author has typed the message into it.
	s.signature = s.signature || b.texts > 0 && (signatureName.MatchString(value(n, "id")) || signatureName.MatchString(value(n, "class")))
	if has(n, "dir") {
		s.leftToRight = strings.EqualFold(value(n, "dir"), "ltr") && !blocks[n.Data]
	}
	if n.Data == "a" && has(n, "href") {
		if s.link = true; b.Link != nil {
			b.Link(linkOf(n, s))
		}
	}
	switch tag := n.Data; {
	case tag == "br":
		b.endLine(true)
	case tag == "hr":
		b.endLine(false)
		b.flow.add(newParagraph("----------", false))
	case tag == "img":
		b.image(n, d, s)
	case embedded[tag]:
		if height := pixels(d["height"]); !s.signature && (tag != "svg" || height == 0 || height > maxIcon) {
			b.Objects++
		}
		b.missing("object", textOf(n), s)
	case tag == "input", tag == "select":
		b.text(controlText(n), s)
	case tag == "table":
		b.table(n, s)
	case tag == "ol", tag == "ul", tag == "menu":
		nested := s.list != nil && n.Parent.Data != "li" // editors put sublists beside items
		s.list = newList(n, d)
		if nested {
			b.indent("   ", "   ", n, s)
		} else {
			b.block(n, s)
		}
	case tag == "li" && d["display"] != "block":
		marker := s.list.marker(n, d)
		b.indent(marker, strings.Repeat(" ", len(marker)), n, s)
	case tag == "blockquote" && (d["border"] != "none" || d["border-left"] != "" || has(n, "type")):
		b.indent("> ", "> ", n, s)
	case tag == "dd", tag == "blockquote", tag == "li": // Gmail's indent, and Outlook's sublist
		b.indent("    ", "    ", n, s)
	case s.underlined && !s.link && b.underlinedSign(n) != "":
		b.text(b.underlinedSign(n), s)
	case tag == "q":
		b.text(`"`, s)
		b.children(n, s)
		b.text(`"`, s)
	case spaced[tag] && !strings.HasPrefix(value(n, "class"), "Mso"): // Word's paragraphs have no margins
		b.endLine(false)
		b.flow.gap = true
		b.block(n, s)
		b.flow.gap = true
	case blocks[tag], spaced[tag], d["display"] == "block":
		b.block(n, s)
	case shift(n, d) != 0:
		b.script(shift(n, d), n, s)
	default:
		if last, _ := utf8.DecodeLastRune(b.line); s.flexItem && !unicode.Is(unicode.Sc, last) && strings.IndexAny(firstText(n), ".,") != 0 { // not within a price
			b.text(" ", style{})
		}
		b.space(d, "left")
		b.children(n, s)
		b.space(d, "right")
	}
}

// space adds a space for an inline element's margin, padding or own box on one side, so that
// adjacent words do not run together.
func (b *builder) space(d declarations, side string) {
	const wordSpace = 4 // pixels
	boxed := d["float"] == "right" || d["display"] == "table-cell" || d["width"] != "" && (d["display"] == "inline-block" || d["float"] == "left")
	if boxed || pixels(d["margin-"+side])+pixels(d["padding-"+side]) >= wordSpace {
		b.text(" ", style{})
	}
}

func (b *builder) block(n *html.Node, s style) {
	b.endLine(false)
	b.children(n, s)
	b.endLine(false)
}

func (b *builder) indent(first, rest string, n *html.Node, s style) {
	content := b.flowOf(n, s)
	if len(content.boxes) > 0 || n.Data == "li" {
		b.flow.add(&indented{first, rest, content})
	}
}

func (b *builder) script(mark byte, n *html.Node, s style) {
	b.line, s.shifted = append(b.line, mark), true
	b.children(n, s)
	b.line = append(b.line, scriptEnd)
}

// maxPreview is the most letters of the line that a newsletter hides for the list of messages.
const maxPreview = 150

// redacted stands for text that has the colour of its highlighter or cell.
const redacted = "[blacked\u00a0out]"

// UnknownSign stands for an ornament of a font that the server lacks. A box could pass for an empty tick box.
const UnknownSign = '◊'

// digitGroups matches a number with spaces. Right-to-left text reverses its groups unless no-break spaces join them.
var digitGroups = regexp.MustCompile(`\d+(?: \d+)+`)

func (b *builder) text(text string, s style) {
	blank := strings.TrimSpace(text) == ""
	if s.invisible || s.sizeless && !blank {
		b.Hidden = b.Hidden || !blank
		return
	}
	if !blank && s.merge() && (s.marker || !b.unsureOfColours) {
		b.Hidden, b.Redacted = true, true
		for _, r := range text {
			if s.fill == white && unicode.IsLetter(r) {
				b.white++
			}
		}
		b.WhiteBody = b.white > maxPreview
		if s.fill == white || bytes.HasSuffix(bytes.TrimRight(b.line, " "), []byte(redacted)) {
			text = " "
		} else {
			text, s.symbols, s.pre = " "+redacted+" ", nil, false
		}
	}
	if !blank {
		b.texts++
		b.size += len(text)
	}
	if b.size > maxText {
		return
	}
	if b.rightToLeft && (s.leftToRight || strings.ContainsAny(text, "\u200e\u202a\u202d\u2066")) {
		text = digitGroups.ReplaceAllStringFunc(text, func(n string) string { return strings.ReplaceAll(n, " ", "\u00a0") })
	}
	text = strings.Map(func(r rune) rune {
		switch {
		case s.symbols[r] != 0:
			return s.symbols[r]
		case r == '\n' && s.pre, r == '\t' && s.pre:
			return r
		case r == '\u00a0':
			return r
		case unicode.IsSpace(r):
			return ' '
		case s.button && unicode.Is(unicode.Co, r): // its icon
			return -1
		case unicode.Is(unicode.Co, r) && (s.signature || s.symbols != nil):
			b.Missing++
			return UnknownSign
		case unicode.In(r, unicode.Cc, unicode.Cf, unicode.Variation_Selector):
			return -1
		}
		return r
	}, text)
	for part := range strings.Lines(text) {
		part, ended := strings.CutSuffix(part, "\n")
		b.pre = b.pre || s.pre
		struck := s.struck && strings.TrimSpace(part) != ""
		coloured := strings.TrimSpace(part) != "" && !s.pre && s.emphasis() != ""
		if coloured {
			b.openColour(s.emphasis(), part[0] == ' ')
		}
		if struck {
			b.line = append(b.line, struckStart)
		}
		for _, c := range []byte(part) {
			if c != ' ' || s.pre || len(b.line) > 0 && b.line[len(b.line)-1] != ' ' {
				b.line = append(b.line, c)
			}
		}
		if struck {
			b.line = append(b.line, struckEnd)
		}
		if coloured {
			b.line = append(b.line, colourEnd)
		}
		if ended {
			b.endLine(true)
		}
	}
}

// endLine finishes the current paragraph. If forced is set, an empty paragraph yields a blank
// line.
func (b *builder) endLine(forced bool) {
	if b.flow == nil {
		return
	}
	text := resolveMarks(b.line)
	switch {
	case strings.TrimSpace(text) != "":
		p := newParagraph(text, b.pre)
		if b.pre {
			p.keep = b.Columns
		}
		b.flow.add(p)
	case forced, strings.Contains(text, "\u00a0"):
		b.flow.gap = true
		b.flow.typed++
	}
	b.line, b.pre = b.line[:0], false
}

func linkOf(a *html.Node, s style) Link {
	l := Link{Target: value(a, "href"), Text: textOf(a), InSignature: s.signature}
	for n := range a.Descendants() {
		l.HasIcon = l.HasIcon || n.Type == html.ElementNode && n.Data == "img"
	}
	return l
}

// spacer is the largest side, in pixels, of an image that only adds space or tracks readers.
const spacer = 5

// maxIcon is the greatest height, in pixels, of a drawing that is an icon.
const maxIcon = 64

// isEdge reports whether img is an undescribed upright strip, such as the side of a frame.
func (img Image) isEdge() bool {
	return img.Description == "" && img.Width > 0 && img.Width <= maxIcon && img.Height >= 8*img.Width
}

func (b *builder) image(n *html.Node, d declarations, s style) {
	img := Image{value(n, "src"), value(n, "alt"), pixels(d["width"]), pixels(d["height"]), pixels(d["max-width"]), s.link, s.signature}
	if d["width"] == "auto" && img.MaxWidth == 0 { // the attribute is then the width for Outlook
		img.MaxWidth = pixels(value(n, "width"))
	}
	label := ""
	if img.isEdge() && strings.HasPrefix(img.Source, "http") {
		return
	}
	if b.Image != nil && !s.invisible {
		label = b.Image(img)
	}
	switch {
	case label != "":
		b.label(label, s)
	case img.Width > 0 && img.Width <= spacer, img.Height > 0 && img.Height <= spacer:
	case has(n, "alt") && value(n, "alt")+value(n, "title") == "" && img.Width > 0 && max(img.Width, img.Height) <= maxIcon && (s.link || len(b.line) > 0): // alone, it may be a tick
	case value(n, "alt") != "" && img.Width > 0 && max(img.Width, img.Height) <= maxIcon: // its description says it all
		b.Missing++
		b.label("["+value(n, "alt")+"]", s)
	default:
		b.missing("image", cmp.Or(value(n, "alt"), value(n, "title")), s)
	}
}

// missing writes a placeholder, such as [image not included], for content that cannot be
// shown.
func (b *builder) missing(kind, description string, s style) {
	if description != "" {
		description = ": " + description
	}
	b.Missing++
	b.label("["+kind+" not included"+description+"]", s)
}

func (b *builder) label(text string, s style) {
	texts := b.texts
	b.text(" "+text+" ", style{struck: s.struck})
	b.texts = texts
}

// controlText returns the visible state of a form control.
func controlText(n *html.Node) string {
	if n.Data == "select" {
		var chosen []string
		first := ""
		for option := range n.Descendants() {
			if option.Type == html.ElementNode && option.Data == "option" {
				if first = cmp.Or(first, textOf(option)); has(option, "selected") {
					chosen = append(chosen, textOf(option))
				}
			}
		}
		if len(chosen) == 0 && !has(n, "multiple") {
			chosen = []string{first}
		}
		return "[" + strings.Join(chosen, ", ") + "]"
	}
	switch strings.ToLower(value(n, "type")) {
	case "hidden", "password":
		return ""
	case "checkbox", "radio":
		if has(n, "checked") {
			return "[x]"
		}
		return "[\u00a0]"
	}
	return "[" + cmp.Or(value(n, "value"), "\u00a0") + "]"
}
