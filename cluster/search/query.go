package search

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

// Limits of what is typed.
const (
	maxTyped    = 500 // bytes
	maxTerms    = 16
	leastDigits = 3 // fewer are no part of a telephone number
)

// Query is a search. A fax is found if all its terms fit.
type Query struct {
	terms      []term
	unassigned bool
}

// term is a word, a number or a date. It fits a fax in any one of its ways.
type term struct {
	texts   []needle
	days    []period
	numbers map[uint64]bool // of the other side, by numberKey
}

// needle is a text to be found on a card.
type needle struct {
	text  string
	pairs pairs
}

// Asker is what the meaning of words depends on.
type Asker struct {
	Now  time.Time // with the zone in which days begin
	Home []string  // how numbers begin that people here leave out, as +49 and +4930
	// Named gives the numbers that address books have under names with a word in them; nil:
	// there are no books.
	Named func(word string) ([]string, error)
}

// Parse reads a search. Letter case and accents do not count.
func Parse(s fax.Search, a Asker) (Query, error) {
	if len(s.Words) > maxTyped {
		return Query{}, fax.Errorf(fax.Invalid, "the search is longer than %d bytes; look for a few words", maxTyped)
	}
	q := Query{unassigned: s.Unassigned}
	for words := strings.Fields(plain(s.Words)); len(words) > 0; {
		if len(q.terms) == maxTerms {
			return Query{}, fax.Errorf(fax.Invalid, "the search has more than %d words; leave some out", maxTerms)
		}
		t, used, err := a.term(words)
		if err != nil {
			return Query{}, err
		}
		q.terms, words = append(q.terms, t), words[used:]
	}
	return q, nil
}

// plain is a text as it is compared: by its look, and without commas and quotes.
func plain(text string) string {
	const signs = `,;"“”„«»`
	if text = likeness.Shape(text); !strings.ContainsAny(text, signs) {
		return text
	}
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || strings.ContainsRune(signs, r) }), " ")
}

// term reads the next term, and says how many words it has.
func (a Asker) term(words []string) (t term, used int, err error) {
	if t.days, used = dateIn(words, a.Now); used == 0 {
		used = max(1, a.numberIn(words))
	}
	typed := strings.Join(words[:used], " ")
	t.add(typed) // also of a date: it may be a birthday in a comment
	if numeric(typed) {
		for _, form := range a.forms(typed) {
			if len(form) >= leastDigits {
				t.add(form)
			}
		}
	}
	if a.Named == nil {
		return t, used, nil
	}
	numbers, err := a.Named(typed)
	t.numbers = a.keysOf(numbers)
	return t, used, err
}

func (t *term) add(text string) {
	if !slices.ContainsFunc(t.texts, func(n needle) bool { return n.text == text }) {
		t.texts = append(t.texts, needle{text, pairsOf(text)})
	}
}

// fits reports whether a card, which has a text, is what is looked for.
func (q *Query) fits(c *card, text string) bool {
	if q.unassigned && !c.unassigned {
		return false
	}
	for i := range q.terms {
		if !q.terms[i].fits(c, text) {
			return false
		}
	}
	return true
}

func (t *term) fits(c *card, text string) bool {
	for i := range t.texts {
		if n := &t.texts[i]; c.pairs.has(&n.pairs) && strings.Contains(text, n.text) {
			return true
		}
	}
	for _, d := range t.days {
		if d.from <= c.at && c.at < d.until {
			return true
		}
	}
	return len(t.numbers) > 0 && t.numbers[c.number]
}
