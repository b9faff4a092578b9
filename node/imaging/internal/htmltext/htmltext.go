// Package htmltext lays out HTML as fixed-width text without changing its meaning.
// Superscripts, subscripts and struck-out text are marked, lists keep their numbers,
// and tables keep their columns.
package htmltext

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"
)

// Limits on a page.
const (
	maxNodes     = 1 << 20 // elements, or grid positions of tables
	nodesPerByte = 8       // keeps the work in proportion to the size of the source
	maxText      = 4 << 20 // bytes of visible text
)

// ErrTooComplex means that a page has too much text or too many elements, or nests them
// too deeply.
var ErrTooComplex = errors.New("the HTML is too complex")

// Image is an img element.
type Image struct {
	Source, Description string
	Width, Height       int // displayed size in CSS pixels; 0 if the page does not set it
	MaxWidth            int // likewise
	InLink              bool
	InSignature         bool // a mail program has marked it as part of the sender's signature
}

// Link is an a element.
type Link struct {
	Target, Text string
	HasIcon      bool
	InSignature  bool // see Image
}

// Options control Render.
type Options struct {
	Columns int // line width
	// Image returns the label that stands for an image in the text, or "" if the image is
	// unavailable. Lines do not break at no-break spaces in a label.
	Image func(Image) string
	Link  func(Link) // if not nil, is called for each link that is displayed
}

// Result is a rendered page.
type Result struct {
	Text    string
	Missing int  // images, formulas and embedded objects that are only named in Text
	Hidden  bool // the page hides text, which Text omits
	Objects int  // those of Missing that are neither images nor icons, nor in a signature
	// Redacted is set if some of the hidden text has the colour of its background.
	Redacted bool
	// WhiteBody is set if much of it is white on white, as after pasting from a dark screen.
	WhiteBody bool
	// Coloured is set if a table singles out cells by their background. Text names only some colours.
	Coloured bool
	// Unapplied is set if a style rule that strikes out, raises, lowers or adds text has a
	// selector that is not supported.
	Unapplied bool
}

// Tree is a parsed page.
type Tree struct {
	Root  *html.Node
	sheet sheet
}

func nodeLimit(page string) int { return min(maxNodes, nodesPerByte*(len(page)+1000)) }

// Parse parses the HTML document page within the limits of this package.
func Parse(page string) (*Tree, error) {
	if tooManyNodes(page, nodeLimit(page)) {
		return nil, ErrTooComplex
	}
	root, err := html.ParseWithOptions(strings.NewReader(page), html.ParseOptionEnableScripting(false))
	if err != nil { // the parser limits nesting to 512 elements
		return nil, fmt.Errorf("%w: %w", ErrTooComplex, err)
	}
	return &Tree{root, readSheet(root)}, nil
}

// Size returns the size that the page sets for element n in CSS pixels, with 0 for a free side.
func (t *Tree) Size(n *html.Node) (width, height int) {
	d := t.sheet.of(n)
	return cmp.Or(pixels(d["width"]), pixels(d["max-width"])), pixels(d["height"])
}

// Render converts the HTML document page to plain text.
func Render(page string, o Options) (Result, error) {
	t, err := Parse(page)
	if err != nil {
		return Result{}, err
	}
	b := &builder{Options: o, sheet: t.sheet, cellsLeft: nodeLimit(page)}
	text := linesOf(t.Root)
	b.rightToLeft = strings.ContainsFunc(text, func(r rune) bool { return unicode.In(r, unicode.Hebrew, unicode.Arabic) })
	b.Unapplied, b.unsureOfColours = b.sheet.hasUnappliedMarks(t.Root), b.sheet.hasUnappliedColours()
	body := b.flowOf(t.Root, style{colours: colours{ink: black, fill: white}})
	if b.cellsLeft < 0 || b.size > maxText {
		return Result{}, ErrTooComplex
	}
	b.Text = strings.Join(body.lines(o.Columns), "\n")
	return b.Result, nil
}

// formatting lists the elements that the parser reopens in each later block until they
// are closed (HTML, "the list of active formatting elements").
var formatting = []atom.Atom{atom.B, atom.Big, atom.Code, atom.Em, atom.Font, atom.I, atom.Nobr, atom.S, atom.Small, atom.Strike, atom.Strong, atom.Tt, atom.U}

// tooManyNodes reports whether the HTML in page would parse to more than limit nodes,
// without building the tree. The parser repeats unclosed formatting elements such as <b>,
// which can make the tree hundreds of times as large as the source.
func tooManyNodes(page string, limit int) bool {
	open := map[atom.Atom][]string{}
	distinct := map[string]int{} // the parser keeps only three identical elements
	z := html.NewTokenizer(strings.NewReader(page))
	for nodes := 0; nodes <= limit; nodes++ {
		kind := z.Next()
		if kind == html.ErrorToken {
			return false
		}
		raw := string(z.Raw())
		name, _ := z.TagName()
		a := atom.Lookup(name)
		switch tags := open[a]; {
		case !slices.Contains(formatting, a):
			nodes += len(distinct)
		case kind != html.EndTagToken:
			open[a] = append(tags, raw)
			distinct[raw]++
		case len(tags) > 0:
			last := tags[len(tags)-1]
			open[a] = tags[:len(tags)-1]
			if distinct[last]--; distinct[last] == 0 {
				delete(distinct, last)
			}
		}
	}
	return true
}

func attribute(n *html.Node, key string) (string, bool) {
	for _, a := range n.Attr {
		if a.Key == key {
			return strings.TrimSpace(a.Val), true
		}
	}
	return "", false
}

func value(n *html.Node, key string) string {
	v, _ := attribute(n, key)
	return v
}

func has(n *html.Node, key string) bool {
	_, ok := attribute(n, key)
	return ok
}

// textOf returns the text of an element, without scripts and style sheets.
func textOf(n *html.Node) string { return strings.Join(strings.Fields(linesOf(n)), " ") }

// linesOf is like textOf, but starts a line at each paragraph. It stops after maxText bytes.
func linesOf(n *html.Node) string {
	var b strings.Builder
	for d := range n.Descendants() {
		switch {
		case b.Len() > maxText:
		case d.Type == html.TextNode && !unseen[d.Parent.Data]:
			b.WriteString(strings.ReplaceAll(d.Data[:min(len(d.Data), maxText)], "\n", " "))
		case d.Type == html.ElementNode && (blocks[d.Data] || spaced[d.Data] || d.Data == "br" || d.Data == "td" || d.Data == "li"):
			b.WriteByte('\n')
		}
	}
	return b.String()
}

// firstText returns the text node with which n begins, or "".
func firstText(n *html.Node) string {
	for ; n != nil; n = n.FirstChild {
		if n.Type == html.TextNode {
			return n.Data
		}
	}
	return ""
}
