package evidence

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

const (
	oldYears   = 2 // an older date may be a date of birth, even if nobody is registered with it
	adultYears = 18
	near       = 500 // of fax.BoxScale: 14 mm, or about three lines

	datesPerPage   = 6 // that are looked up
	numbersPerPage = 3
)

// Page is the text of a page, turned upright. It is not safe for concurrent use.
type Page struct {
	// People lists the registered people who have one of the page's Clues, and whom it Names.
	People []Person

	tokens  []token
	texts   map[string]bool // of the tokens, after foldStrokes
	keys    []key           // the numbers, the likeliest first, and then the dates in reading order
	subject string          // the name after a label such as "Re:" or "Name:"
	patient string          // the name that is labelled as the patient's
	adults  string          // the last day of birth of an adult

	mentioned map[Name][]mention // cache of findMentions
}

// A token is a part of a word, as names are compared.
type token struct {
	text  string
	field int // see search.EndsField
	box   fax.Box
}

// A key is a date or a number that may identify a person.
type key struct {
	Clue
	printed   string
	word      int // the index of its first word
	box       fax.Box
	birth     bool // the date counts as a date of birth, even without a matching record
	captioned bool // it follows a word such as "born"
}

// Clue is a date or a number to look up.
type Clue struct {
	Column string   // fax.ColumnBorn or fax.ColumnNumber
	Values []string // the number, or the days that the date may mean, as YYYY-MM-DD
}

// NewPage returns a page without People. numbers holds its values that fit the destination's field for the number, the
// likeliest first.
func NewPage(reading fax.PageReading, numbers []fax.FieldSuggestion, received time.Time) *Page {
	p := &Page{
		texts:     map[string]bool{},
		adults:    received.AddDate(-adultYears, 0, 0).Format(time.DateOnly),
		mentioned: map[Name][]mention{},
	}
	words, boxes, field := make([]string, len(reading.Words)), make([]fax.Box, len(reading.Words)), 0
	for i, w := range reading.Words {
		words[i], boxes[i] = w.Text, w.Box.Rotated(reading.Turn())
		for _, text := range search.NameWords(w.Text) {
			p.tokens = append(p.tokens, token{text, field, boxes[i]})
			p.texts[foldStrokes(text)] = true
		}
		if search.EndsField(&reading, i) {
			field++
		}
	}
	for _, n := range numbers {
		p.keys = append(p.keys, key{
			Clue:    Clue{fax.ColumnNumber, []string{n.Value}},
			printed: n.Value,
			word:    slices.IndexFunc(reading.Words, func(w fax.PageWord) bool { return n.Box.Union(w.Box) == n.Box }),
			box:     n.Box.Rotated(reading.Turn()),
		})
	}
	today, old := received.Format(time.DateOnly), received.AddDate(-oldYears, 0, 0).Format(time.DateOnly)
	for _, d := range search.Dates(words, received.Year()) {
		days := slices.DeleteFunc(d.ISODays(), func(day string) bool { return day > today })
		if len(days) == 0 {
			continue
		}
		captioned := d.FollowsBirthCaption(words)
		p.keys = append(p.keys, key{
			Clue:      Clue{fax.ColumnBorn, days},
			printed:   strings.Trim(strings.Join(words[d.First:d.Last+1], " "), "*(),.;|"),
			word:      d.First,
			box:       boxes[d.First].Union(boxes[d.Last]),
			birth:     captioned || days[0] <= old && !continuesSentence(&reading, d.First),
			captioned: captioned,
		})
	}
	text := search.TextOf(&fax.Reading{Pages: []fax.PageReading{reading}})
	p.patient = text.Caption().Person
	named, _ := text.Named()
	if named.Labelled {
		p.subject = named.Name
	}
	return p
}

// continuesSentence reports whether a word follows one in lower case, as the date in "appendectomy on 3 May 2011" does.
func continuesSentence(reading *fax.PageReading, word int) bool {
	if word == 0 || search.EndsField(reading, word-1) {
		return false
	}
	previous := reading.Words[word-1].Text
	return len(previous) > 1 && !strings.ContainsFunc(previous, func(r rune) bool { return !unicode.IsLower(r) })
}

// Clues returns the first dates and numbers of the page, the likeliest first.
func (p *Page) Clues() []Clue {
	distinct := func(limit int, match func(key) bool) (clues []Clue) {
		for _, k := range p.keys {
			isRepeat := func(c Clue) bool { return slices.Equal(c.Values, k.Values) }
			if len(clues) < limit && match(k) && !slices.ContainsFunc(clues, isRepeat) {
				clues = append(clues, k.Clue)
			}
		}
		return clues
	}
	return slices.Concat(
		distinct(datesPerPage, func(k key) bool { return k.birth }),
		distinct(numbersPerPage, func(k key) bool { return k.Column == fax.ColumnNumber }),
		distinct(datesPerPage, func(k key) bool { return k.Column == fax.ColumnBorn && !k.birth }),
	)
}

// firstKey returns the key that says whose page this is, or nil: the first date of birth, or an earlier date or number
// of somebody whom the page names. That may be x, who need not be among People.
func (p *Page) firstKey(x Person) (first *key) {
	named := p.People
	if p.Names(x) {
		named = append(slices.Clip(named), x)
	}
	for i, k := range p.keys {
		counts := k.birth && !x.IsCase || slices.ContainsFunc(named, k.belongsTo)
		if counts && (first == nil || k.word < first.word) {
			first = &p.keys[i]
		}
	}
	return first
}

func (k key) belongsTo(x Person) bool {
	if k.Column == fax.ColumnNumber {
		return x.hasNumber(k.Values[0])
	}
	return slices.Contains(k.Values, x.Born)
}

func areNear(a, b fax.Box) bool { return abs(a.Y-b.Y) <= near }

func abs(n int) int { return max(n, -n) }
