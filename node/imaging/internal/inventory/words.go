package inventory

import (
	"image"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Word is a word of a converted document.
type Word struct {
	Text string
	Page int // from 1
	Ink  Ink
	Box  image.Rectangle // in points from the bottom left corner
	// Covered is set for a Faint word if something is drawn over a letter.
	Covered bool
}

// isShown reports whether a reader of the page sees all of w. Only such words may be quoted, because warnings reach
// mails and logs, and the others may be hidden on purpose.
func (w Word) isShown() bool {
	return w.Ink == Legible || w.Ink == Tiny || w.Ink == Faint && !w.Covered
}

// Run is a Word in the form that release 0.4 exported.
type Run struct {
	Text string
	Page int // from 0
	Clip Clip
}

// Clip is not zero if a part of a Run is invisible.
type Clip byte

// Run converts w.
func (w Word) Run() Run {
	r := Run{Text: w.Text, Page: w.Page - 1}
	if w.Ink == Cut {
		r.Clip = 1
	}
	return r
}

// isPageNumber reports whether w is the number of its page, in the bottom margin.
func (w Word) isPageNumber() bool {
	const margin = 72 // points
	return w.Box.Max.Y < margin && w.Text == strconv.Itoa(w.Page)
}

// Ink is the appearance of a Word on its rendered page.
type Ink byte

// Appearances of a Word.
const (
	Legible  Ink = iota
	Cut          // a letter is clipped, covered, printed over another or off the page
	White        // white on white
	Blackout     // in the colour of its background, which is not white
	Tiny         // too small for any fax
	Dark         // visible, but darker than its nearly black background
	Faint        // visible, but too like its background for black and white
)

// Text describes the text of a document as its author saw it.
type Text struct {
	// Passages are paragraphs or cells that must be on the pages, in any order.
	Passages []string
	// Errors holds the spreadsheet errors, such as #REF!, that the author saw too.
	Errors map[string]bool
	// OwnColours is set if the converter draws backgrounds faithfully, so that White words were
	// invisible to the author too.
	OwnColours bool
	// Calculated is set for a spreadsheet.
	Calculated bool
	// AllCells is set if Passages has all the cells of a spreadsheet.
	AllCells bool
	// Split is set if a sheet is wider than a page, and is printed with its row numbers.
	Split bool
}

// passageWriter joins the runs of a document's paragraphs into Passages.
type passageWriter struct {
	*Text
	passage   []byte
	paragraph *element // of passage
}

func (w *passageWriter) write(paragraph *element, text string) {
	if paragraph != w.paragraph { // a text box interrupts its paragraph
		w.flush()
		w.paragraph = paragraph
	}
	w.passage = append(w.passage, text...)
}

func (w *passageWriter) flush() {
	if len(w.passage) > 0 {
		w.Passages, w.passage = append(w.Passages, string(w.passage)), w.passage[:0]
	}
}

// cellError matches the text that a spreadsheet shows in place of a cell's value.
var cellError = regexp.MustCompile(`^(?:#(?:NAME\?|VALUE!|REF!|##+)|Err:\d{3})$`)

// Check lists the phrases that a reader of the pages, which have the given words, would miss.
func (t *Text) Check(words []Word) []Item {
	var list List
	count := map[Ink]int{}
	for _, w := range words {
		count[w.Ink]++
	}
	// A few tiny or white words are their author's choice.
	shrunk := 2*count[Tiny] > len(words)
	darkMode := t.OwnColours && !t.Calculated && 2*count[White] > len(words)
	copies := t.clippedCopies(words)
	list.addPhrases(CutText, words, func(w Word) bool {
		return w.Ink == Cut && !copies[w] && (t.Calculated || !w.isPageNumber()) || w.Ink == Tiny && shrunk || w.Ink == White && !t.OwnColours
	})
	for _, w := range words {
		if t.Calculated && cellError.MatchString(w.Text) && !t.Errors[w.Text] {
			list.addOn(w.Page, Formula, w.Text)
		}
	}
	t.listAbsent(&list, words)
	if darkMode {
		list.Items = append(list.Items, Faded(words, White)...)
	}
	return append(list.Items, Faded(words, Faint, Dark)...)
}

// addPhrases adds an item for each run of selected words on a page.
func (l *List) addPhrases(kind Kind, words []Word, selected func(Word) bool) {
	for i := 0; i < len(words); {
		if !selected(words[i]) {
			i++
			continue
		}
		var phrase []string
		page := words[i].Page
		for ; i < len(words) && words[i].Page == page && selected(words[i]); i++ {
			if words[i].isShown() {
				phrase = append(phrase, words[i].Text)
			}
		}
		l.addOn(page, kind, strings.Join(phrase, " "))
	}
}

// Faded lists the phrases among words that have one of the given inks.
func Faded(words []Word, inks ...Ink) []Item {
	var list List
	list.addPhrases(FadedText, words, func(w Word) bool { return slices.Contains(inks, w.Ink) && w.Ink != Dark })
	list.addPhrases(DarkText, words, func(w Word) bool { return slices.Contains(inks, w.Ink) && w.Ink == Dark })
	return list.Items
}
