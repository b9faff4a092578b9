package imaging

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// pageLoss is the content missing from one page of a document.
type pageLoss struct {
	page int // from 1
	source.Lost
}

func (p *pageWriter) recordLoss(page int, lost source.Lost) {
	if lost != (source.Lost{}) {
		p.lost = append(p.lost, pageLoss{page + 1, lost})
	}
}

// severity classifies a warning. Only the first two let a fax go out without consent.
type severity int

const (
	harmless    severity = iota
	modeAdvice           // another rendering mode may suit the document better
	lostContent          // the fax lacks content of the document
	withdrawn            // the document has content that its author meant to remove
)

// note is a warning for the sender.
type note struct {
	severity
	text string
}

func (d *document) note(s severity, texts ...string) {
	for _, text := range texts {
		d.notes = append(d.notes, note{s, text})
	}
}

// addNotes records the warnings about the source with the given index.
func (info *Info) addNotes(source int, notes []note) {
	for _, n := range notes {
		info.Notes = append(info.Notes, n.text)
		switch n.severity {
		case modeAdvice:
			info.Documents[source].Advice = n.text
		case lostContent:
			if info.Losses = append(info.Losses, n.text); info.Loss == "" {
				info.Loss, info.LossIn = n.text, source
			}
		case withdrawn:
			info.Withdrawn = append(info.Withdrawn, n.text)
		}
	}
}

// lossNotes returns the warnings about content lost since the last call.
func (p *pageWriter) lossNotes() (notes []note) {
	const (
		noFont = "%s %s could not be drawn and became boxes (the first is %q); " +
			"install a font for %s on the server, or save the document with embedded fonts"
		noFieldFont = "%s in form fields %s could not be drawn and became boxes (the first is %q); " +
			"open the form in a PDF reader, print it to a PDF file, and send that"
		damaged = "%s %s could not be read completely: the document is damaged; get a new copy, or check the pages with faxmesh preview"
	)
	if n, where, first := sumOf(p.lost, func(l pageLoss) int { return l.Letters }); n > 0 {
		notes = append(notes, note{lostContent, fmt.Sprintf(noFont, plural(n, "character"), where, first.First, scriptOf(first.First))})
	}
	if n, where, first := sumOf(p.lost, func(l pageLoss) int { return l.InFields }); n > 0 {
		notes = append(notes, note{lostContent, fmt.Sprintf(noFieldFont, plural(n, "character"), where, first.FirstInFields)})
	}
	if n, where, _ := sumOf(p.lost, func(l pageLoss) int { return l.Pictures }); n > 0 {
		notes = append(notes, note{lostContent, fmt.Sprintf(damaged, plural(n, "image"), where)})
	}
	p.lost = nil
	return notes
}

// sumOf adds up one kind of lost content for a warning; count returns a page's amount. It returns
// the total, a phrase such as "on page 3" that names the affected pages, and the first of them.
func sumOf(lost []pageLoss, count func(pageLoss) int) (n int, pagesPhrase string, firstLoss pageLoss) {
	pages := 0
	for _, l := range lost {
		if count(l) == 0 {
			continue
		}
		if pages++; pages == 1 {
			firstLoss = l
		}
		n += count(l)
	}
	return n, onPages(pages, firstLoss.page), firstLoss
}

func onPages(count, first int) string {
	if count > 1 {
		return fmt.Sprintf("on %d pages (starting with page %d)", count, first)
	}
	return fmt.Sprintf("on page %d", first)
}

func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	if !strings.Contains(noun, ",") { // unlike in "sound, video or 3D object"
		noun = strings.Replace(noun, " or ", "s or ", 1)
	}
	if strings.HasSuffix(noun, "x") {
		noun += "e"
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// scriptNames maps Unicode script names to more familiar ones.
var scriptNames = map[string]string{"Han": "Chinese", "Hiragana": "Japanese", "Katakana": "Japanese", "Hangul": "Korean", "Common": "symbols", "Inherited": "symbols"}

// scriptOf returns a user-facing name for the script of r.
func scriptOf(r rune) string {
	for _, name := range slices.Sorted(maps.Keys(unicode.Scripts)) {
		if unicode.Is(unicode.Scripts[name], r) {
			if known := scriptNames[name]; known != "" {
				return known
			}
			return name
		}
	}
	return "symbols"
}

// changedPage is a fax page that looks different from its original.
type changedPage struct {
	page int // from 1, without a cover page
	threshold.Changes
	faded     []inventory.Item
	finePrint bool
}

// changeNotes returns warnings for the sender about pages that were inverted, cropped,
// blackened or made illegible since the last call.
func (p *pageWriter) changeNotes() (notes []note) {
	const (
		obscured = "dark text on a very dark background on %s vanishes into it, like a redaction; " +
			"if it must be legible, give it a lighter background"
		illegible = "the writing in an image on %s is too faint for a fax; photograph it in better light"
		redrawn   = "faint strokes on %s were made black; to keep their greys, choose Photo (--image picture)"
		halftone  = "the image on %s is sent in shades of grey, like a photograph; if it is a paper, choose Darker (--image darker)"
		cleared   = "a pale pattern or pale writing on %s is left out around the dark text that it crosses; " +
			"if it matters, choose Darker (--image darker) or Photo (--image picture)"
		unchanged = "; to send it unchanged, turn enhancement off (--image plain)"
	)
	for _, kind := range []struct {
		severity
		applies func(changedPage) bool
		format  string
	}{
		{lostContent, func(c changedPage) bool { return c.finePrint }, "some print on %s is too small to read on a fax; check the preview, or enlarge that image or text"},
		{lostContent, func(c changedPage) bool { return c.Illegible }, illegible},
		{harmless, func(c changedPage) bool { return c.Redrawn && !c.Illegible }, redrawn},
		{lostContent, func(c changedPage) bool { return c.ObscuredWord && c.faded == nil && !c.Cropped }, obscured},
		{harmless, func(c changedPage) bool { return c.ObscuredWord && c.faded == nil && c.Cropped }, obscured}, // it may be the texture of a desk or seat
		{harmless, func(c changedPage) bool { return c.Cleared }, cleared},
		{modeAdvice, func(c changedPage) bool { return c.Halftone }, halftone},
		{harmless, func(c changedPage) bool { return c.Inverted }, "the dark image on %s was inverted to black on white" + unchanged},
		{harmless, func(c changedPage) bool { return c.Cropped }, "the background around the document on %s was removed" + unchanged},
	} {
		var pages []int
		for _, c := range p.changed {
			if kind.applies(c) {
				pages = append(pages, c.page)
			}
		}
		switch {
		case len(pages) == 1:
			notes = append(notes, note{kind.severity, fmt.Sprintf(kind.format, fmt.Sprintf("page %d", pages[0]))})
		case len(pages) > 1:
			notes = append(notes, note{kind.severity, fmt.Sprintf(kind.format, fmt.Sprintf("%d pages (the first is page %d)", len(pages), pages[0]))})
		}
	}
	var faded []inventory.Item
	for _, c := range p.changed {
		faded = append(faded, c.faded...)
	}
	p.changed = nil
	return append(notes, itemNotes(faded)...)
}
