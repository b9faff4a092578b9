// Package annot decides how each annotation of a PDF page gets onto a fax: with its own appearance,
// with one that is drawn here, or as an item to report (ISO 32000-2, 12.5 and 12.7).
package annot

import (
	"cmp"
	"html"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/object"
)

// Annotation flags (ISO 32000-1, table 165).
const (
	flagHidden = 1 << 1
	flagPrint  = 1 << 2
	flagNoView = 1 << 5
)

// Page plans the annotations of one page, and collects what they need reported.
type Page struct {
	Form   object.Value // the document's interactive form dictionary, or null
	Layers Layers
	// Glyph returns the outline of r in one of the standard 14 fonts, or in any font that has r.
	Glyph func(font string, r rune) (lettering.Outline, bool)
	// Shape returns the outline of a word that needs shaping; see lettering.ShapedWord.
	Shape func(word []rune) (lettering.Outline, bool)
	words []lettering.Outline

	inventory.List
	Covers     []Rect // areas that must be black on the fax
	Highlights []Rect // lines of text under highlighter
	RedText    []Rect // phrases that only their colour sets off
	Omitted    []Rect // areas of annotations whose layer is not printed
	// Missing and MissingInFields hold the characters that are drawn as boxes.
	Missing, MissingInFields []rune
}

// Plan holds the changes that make PDFium print an annotation correctly.
type Plan struct {
	Flags int
	// Replace is set if Appearance replaces the annotation's own. An empty Appearance lets PDFium
	// generate one.
	Replace    bool
	Appearance string // a content stream in page coordinates that needs no resources except GS
	Rect       Rect
}

// annotation is an annotation being planned.
type annotation struct {
	object.Value
	page   *Page
	plan   Plan
	stream string // the content of the normal appearance
}

// subtypes holds the handler of each annotation subtype.
var subtypes = map[string]func(*annotation){
	"Link": func(*annotation) {}, "Popup": func(*annotation) {}, // controls without content of their own

	"Text":   (*annotation).comment,
	"Square": markup(generated), "Circle": markup(generated), "Ink": markup(generated), "Highlight": (*annotation).highlight,
	"Underline": markup(generated), "Squiggly": markup(generated), "StrikeOut": markup(generated),
	"Line": (*annotation).line, "Polygon": markup((*annotation).polygon), "PolyLine": markup((*annotation).polygon),
	"Stamp": markup((*annotation).stamp), "Caret": markup((*annotation).caret),
	"FreeText": (*annotation).freeText, "Widget": (*annotation).widget,
	"Watermark": (*annotation).picture, "PrinterMark": (*annotation).picture, "TrapNet": (*annotation).picture,
	"FileAttachment": (*annotation).attachment,
	"Sound":          media, "Movie": media, "Screen": media, "3D": media, "RichMedia": media,
}

// Plan decides how to print the annotation v, whose normal appearance has the content stream.
func (p *Page) Plan(v object.Value, stream string) Plan {
	a := &annotation{Value: v, page: p, stream: stream, plan: Plan{Flags: int(v.Get("F").Number()), Rect: bounds(v.Get("Rect").Numbers())}}
	subtype := v.Get("Subtype").Text()
	switch handle, known := subtypes[subtype]; {
	case subtype == "Redact": // even if it is hidden
		a.redact()
	case a.plan.Flags&flagHidden != 0, a.plan.Flags&(flagNoView|flagPrint) == flagNoView, len(v.Keys()) == 0:
		// Neither the screen nor paper shows it.
	case v.Get("OC", "VE").Exists(): // a visibility expression is not evaluated
		a.plan.Flags |= flagHidden
		p.Add(inventory.Layer, a.label())
	case p.Layers.hides(v.Get("OC")):
		a.plan.Flags |= flagHidden
		if subtype != "Link" {
			p.Omitted = append(p.Omitted, a.plan.Rect)
		}
	case known:
		handle(a)
	default:
		a.print()
		p.Add(inventory.Unknown, a.label())
	}
	return a.plan
}

// print sets the Print flag, which many programs omit.
func (a *annotation) print() { a.plan.Flags |= flagPrint }

// appearance returns the normal appearance stream for the annotation's state, or null.
func (a *annotation) appearance() object.Value {
	normal := a.Get("AP", "N")
	if !normal.IsStream() {
		normal = normal.Get(a.state())
	}
	if !normal.IsStream() {
		return object.Value{}
	}
	return normal
}

func (a *annotation) state() string {
	return cmp.Or(a.Get("AS").Text(), a.Inherited("V").Text(), "Off")
}

// hasAppearance reports whether the annotation has an appearance that is not empty.
func (a *annotation) hasAppearance() bool {
	return a.appearance().Exists() && strings.TrimSpace(a.stream) != ""
}

var (
	lineBreakTags = regexp.MustCompile(`(?i)</p>|<br[^>]*>`)
	tags          = regexp.MustCompile(`<[^>]*>`)
)

// plain returns the text of a rich text string (ISO 32000-1, 12.7.3.4).
func plain(rich string) string {
	return strings.TrimSpace(html.UnescapeString(tags.ReplaceAllString(lineBreakTags.ReplaceAllString(rich, "\n"), "")))
}

func (a *annotation) contents() string {
	return cmp.Or(strings.TrimSpace(a.Get("Contents").Text()), plain(a.Get("RC").Text()))
}

// label names the annotation in a warning.
func (a *annotation) label() string {
	return strings.TrimSuffix(a.Get("Subtype").Text()+": "+cmp.Or(a.contents(), a.Inherited("T").Text()), ": ")
}

// comment reports the text that a viewer shows in a pop-up window.
func (a *annotation) comment() {
	if text := a.contents(); text != "" || a.Get("RC").IsStream() || a.Get("Contents").IsStream() {
		if a.Get("Subtype").Text() == "Redact" { // it may repeat the marked words
			text = ""
		}
		a.page.Add(inventory.Comment, text)
	}
}

// markup returns the handler of a drawing that can carry a comment. draw supplies a missing
// appearance.
func markup(draw func(*annotation)) func(*annotation) {
	return func(a *annotation) {
		a.print()
		a.comment()
		if !a.hasAppearance() {
			draw(a)
		}
	}
}

// generated leaves the appearance to PDFium, which draws these subtypes completely.
func generated(a *annotation) {
	if a.plan.Replace = true; a.Get("Subtype").Text() == "Ink" && !a.Get("InkList").Exists() {
		a.undrawable()
	}
}

func (a *annotation) undrawable() { a.page.Add(inventory.Undrawable, a.label()) }

// picture handles an annotation that is defined by its appearance alone.
func (a *annotation) picture() {
	if a.print(); !a.appearance().Exists() {
		a.undrawable()
	}
}

func media(a *annotation) { a.page.Add(inventory.Media, a.label()) }

func (a *annotation) attachment() {
	a.page.Add(inventory.Attachment, cmp.Or(FileName(a.Get("FS")), a.contents()))
}

// FileName returns the name in a file specification.
func FileName(spec object.Value) string { return spec.Get("UF").Or(spec.Get("F")).Or(spec).Text() }

// redact blacks out the content under a redaction mark.
func (a *annotation) redact() {
	a.page.Add(inventory.Redaction, "")
	quads := a.Get("QuadPoints").Numbers()
	if len(quads) < 8 {
		a.page.Covers = append(a.page.Covers, a.plan.Rect)
	}
	for ; len(quads) >= 8; quads = quads[8:] {
		a.page.Covers = append(a.page.Covers, bounds(quads[:8]))
	}
	a.comment()
}
