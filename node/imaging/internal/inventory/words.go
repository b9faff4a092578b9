package inventory

import (
	"image"
	"index/suffixarray"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Word is a word of a converted document.
type Word struct {
	Text string
	Page int // from 1
	Ink  Ink
	Box  image.Rectangle // in points from the bottom left corner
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
	// Unstyled is set if a web page lacks a style sheet, which may have coloured any invisible word.
	Unstyled bool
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
	bleached := !t.OwnColours || !t.Calculated && !t.Unstyled && 2*count[White] > len(words)
	copies := t.clippedCopies(words)
	list.addPhrases(CutText, words, func(w Word) bool {
		return w.Ink == Cut && !copies[w] || w.Ink == Tiny && shrunk || w.Ink == White && bleached
	})
	for _, w := range words {
		if t.Calculated && cellError.MatchString(w.Text) && !t.Errors[w.Text] {
			list.addOn(w.Page, Formula, w.Text)
		}
	}
	t.listAbsent(&list, words)
	if t.Unstyled {
		return append(list.Items, Faded(words, Faint, White, Dark, Blackout)...)
	}
	return append(list.Items, Faded(words, Faint)...)
}

// addPhrases adds an item for each run of selected words on a page.
func (l *List) addPhrases(kind Kind, words []Word, selected func(Word) bool) {
	for i := 0; i < len(words); i++ {
		if w := words[i]; selected(w) {
			phrase := []string{w.Text}
			for ; i+1 < len(words) && words[i+1].Page == w.Page && selected(words[i+1]); i++ {
				phrase = append(phrase, words[i+1].Text)
			}
			l.addOn(w.Page, kind, strings.Join(phrase, " "))
		}
	}
}

// Faded lists the phrases among words that have one of the given inks.
func Faded(words []Word, inks ...Ink) []Item {
	var list List
	list.addPhrases(FadedText, words, func(w Word) bool { return slices.Contains(inks, w.Ink) })
	return list.Items
}

// listAbsent adds the words of the passages that the converter left out. Lines and pages break
// anywhere, so texts are compared without spaces. A word is absent if it occurs less often on the
// pages than in the passages: by itself, with each neighbour, and as a part of its passage.
func (t *Text) listAbsent(list *List, words []Word) {
	var source, pages []byte
	var ends []int // of each word in pages
	for _, w := range words {
		pages = append(pages, fold(w.Text)...)
		ends = append(ends, len(pages))
	}
	for _, passage := range t.Passages {
		source = append(append(source, fold(passage)...), 0)
	}
	wanted, drawn := suffixarray.New(source), suffixarray.New(pages)
	known := map[string]bool{"": false}
	lacks := func(text string) bool {
		if _, ok := known[text]; !ok {
			known[text] = len(drawn.Lookup([]byte(text), -1)) < len(wanted.Lookup([]byte(text), -1))
		}
		return known[text]
	}
	pageOf := func(text string) int { // 0 unless text occurs once
		if at := drawn.Lookup([]byte(text), 2); len(at) == 1 {
			i, _ := slices.BinarySearch(ends, at[0]+len(text))
			return words[i].Page
		}
		return 0
	}
	// With separate accents, the text of a PDF may omit any accented letter although it is drawn.
	decomposed := slices.ContainsFunc(t.Passages, hasCombining)
	reported := map[string]bool{}
	for _, passage := range t.Passages {
		if reported[passage] || !lacks(fold(passage)) {
			continue
		}
		reported[passage] = true
		all := slices.DeleteFunc(strings.Fields(passage), func(w string) bool { return fold(w) == "" })
		span := func(from, to int) string { return strings.Join(all[max(from, 0):min(to, len(all))], " ") }
		absent := func(i int) bool {
			return !(decomposed && hasCombining(norm.NFD.String(all[i]))) && lacks(fold(all[i])) && lacks(fold(span(i-1, i+1))) && lacks(fold(span(i, i+2)))
		}
		for i := 0; i < len(all); i++ {
			from := i
			for i < len(all) && absent(i) {
				i++
			}
			if i > from {
				list.addOn(pageOf(fold(span(from-3, from))), CutText, span(from, i))
			}
		}
	}
}

func hasCombining(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return 0x300 <= r && r <= 0x36F })
}

// Uncovered lists the legible phrases among words that shown, the text that the author saw, lacks.
func Uncovered(words []Word, shown string) []Item {
	var list List
	seen := suffixarray.New([]byte(fold(shown)))
	list.addPhrases(HiddenText, words, func(w Word) bool {
		text := fold(w.Text)
		return (w.Ink == Legible || w.Ink == Dark) && text != "" && seen.Lookup([]byte(text), 1) == nil
	})
	return list.Items
}

// linearScripts are the scripts whose letters a PDF stores in the order in which they are typed.
var linearScripts = []*unicode.RangeTable{unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul}

// fold reduces text to the letters and digits that survive typesetting: without case, accents and
// ligatures.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' || unicode.In(r, linearScripts...) {
			return unicode.ToUpper(r)
		}
		return -1
	}, sharpS.Replace(norm.NFKD.String(text)))
}

var sharpS = strings.NewReplacer("ß", "ss", "ẞ", "ss")
