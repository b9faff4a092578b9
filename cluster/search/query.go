package search

import (
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

// Limits of a query.
const (
	maxQueryLen = 500 // bytes
	maxTerms    = 16
	minDigits   = 3 // shorter digit strings are not treated as telephone numbers
)

// Query is a parsed search. A fax matches if all terms match.
type Query struct {
	typed      string
	terms      []term
	unassigned bool
	closer     *Query // for a query of near matches: the query whose matches it omits
}

// term is one word, number or date of a search. A fax matches if it has the term as text,
// as its date, as its remote number or on its pages.
type term struct {
	texts   []needle
	days    []period
	numbers map[uint64]bool // remote numbers, hashed by numberKey
	pages   []*textSet      // for each word of the term, the texts that contain it
	words   []searchWord    // parallel to pages
}

// needle is a substring to search for in an entry.
type needle struct {
	text    string
	bigrams bigrams
}

// Asker is the user's context for interpreting a query.
type Asker struct {
	Now  time.Time // its time zone determines day boundaries
	Home []string  // local number prefixes that users omit, such as +49 and +4930
	// Language is a code such as "de". Dates are understood in English and in that language.
	Language string
	// Named returns the address book numbers whose names contain word. It is nil if there
	// are no address books.
	Named func(word string) ([]string, error)
	Texts *TextIndex // nil if the pages are not searched
}

// Parse compiles a user's fax search into a Query. Case, accents and bare punctuation are ignored.
func Parse(s fax.Search, a Asker) (Query, error) {
	if len(s.Words) > maxQueryLen {
		return Query{}, fax.Errorf(fax.Invalid, "the search is longer than %d bytes; use fewer words", maxQueryLen)
	}
	q := Query{typed: s.Words, unassigned: s.Unassigned}
	for words := searchWordsOf(s.Words); len(words) > 0; {
		if len(q.terms) == maxTerms {
			return Query{}, fax.Errorf(fax.Invalid, "the search has more than %d words; use fewer words", maxTerms)
		}
		t, used, err := a.term(words)
		if err != nil {
			return Query{}, err
		}
		q.terms, words = append(q.terms, t), words[used:]
	}
	return q, nil
}

// Containing narrows q to the faxes that have text in a title, label, name or comment.
func (q Query) Containing(text string) *Query {
	var t term
	t.add(normalize(text))
	q.terms = append(slices.Clip(q.terms), t)
	return &q
}

// Unassigned reports whether q selects only unassigned faxes.
func (q Query) Unassigned() bool { return q.unassigned }

// String returns the search words as they were typed.
func (q Query) String() string { return q.typed }

// InText reports whether a term of q is in the given text.
func (q Query) InText(key TextKey) bool {
	return slices.ContainsFunc(q.terms, func(t term) bool { return t.mayBeOn(key) && t.isOn(key) })
}

// Words returns the query that matches the terms of q in any fax, or nil if q has none.
func (q Query) Words() *Query {
	if len(q.terms) == 0 {
		return nil
	}
	return &Query{typed: q.typed, terms: q.terms, closer: q.closer.wordsOrNil()}
}

func (q *Query) wordsOrNil() *Query {
	if q == nil {
		return nil
	}
	return q.Words()
}

// Near returns the queries for the faxes that match q only if a word on their pages was misread,
// or mistyped in the search. The first one has the closer matches. No fax matches two of them, or q.
func (q Query) Near() (queries []Query, err error) {
	var sets [][]nearSets // by term and word
	var last nearSets
	var lastTerms []string
	for _, t := range q.terms {
		found := make([]nearSets, len(t.pages))
		for i, exact := range t.pages {
			if terms := t.words[i].nearTerms(); !slices.Equal(terms, lastTerms) { // the words of a date have the same
				if last, err = exact.index.lookUpNear(terms); err != nil {
					return nil, err
				}
				lastTerms = terms
			}
			found[i] = last
		}
		sets = append(sets, found)
	}
	for level := range len(nearSets{}) {
		closer, wider := q, false
		q.terms = slices.Clone(q.terms)
		for n := range q.terms {
			t := &q.terms[n]
			t.pages = slices.Clone(t.pages)
			for i, set := range t.pages {
				all, more := set.union(sets[n][i][level])
				t.pages[i], wider = all, wider || more
			}
		}
		if wider {
			queries = append(queries, Query{q.typed, q.terms, q.unassigned, &closer})
		}
	}
	return queries, nil
}

// Snippet returns the passage of text that shows best why it matches q, or nil.
func (q Query) Snippet(text Text) *fax.Snippet {
	if q.closer == nil {
		return SnippetOf(text, q.typed)
	}
	return NewMarker(q.typed, text).Snippet(text)
}

// normalize prepares text for comparison: it folds look-alike characters and removes commas
// and quotes.
func normalize(text string) string {
	const signs = `,;"“”„«»`
	if text = likeness.Shape(text); !strings.ContainsAny(text, signs) {
		return text
	}
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || strings.ContainsRune(signs, r) }), " ")
}

// term parses one search term from the start of words, and returns the number of words consumed.
func (a Asker) term(words []searchWord) (t term, used int, err error) {
	tokens := make([]string, len(words))
	for i, w := range words {
		tokens[i] = w.typed
	}
	if t.days, used = parseDate(tokens, a.Now, a.Language); used == 0 {
		used = max(1, a.numberIn(tokens))
	}
	typed := strings.Join(tokens[:used], " ")
	t.add(typed) // even for a date, which may be a date of birth in a comment
	punctuated := []string{words[0].typed}
	for _, w := range words[1:used] {
		punctuated = append(append(punctuated, w.lead...), w.typed)
	}
	t.add(strings.Join(punctuated, " ")) // as in the title "Order 104 - 5"
	if numeric(typed) {
		for _, form := range a.forms(typed) {
			if len(form) >= minDigits {
				t.add(form)
			}
		}
	}
	for _, text := range words[0].texts {
		t.add(text)
	}
	for _, w := range words[:min(used, maxTerms)] {
		if a.Texts != nil && len(w.terms) > 0 {
			set, err := a.Texts.lookUp(w.terms...)
			if err != nil {
				return t, used, err
			}
			t.pages, t.words = append(t.pages, set), append(t.words, w)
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
		t.texts = append(t.texts, needle{text, bigramsOf(text)})
	}
}

func (q *Query) matches(c *entry, text string) bool {
	if q.unassigned && !c.unassigned {
		return false
	}
	var open uint32 // the terms that must be on the pages; checking those costs most
	for i := range q.terms {
		if t := &q.terms[i]; !t.matches(c, text) {
			if open |= 1 << i; !t.mayBeOn(c.pages) {
				return false
			}
		}
	}
	for ; open != 0; open &= open - 1 {
		if !q.terms[bits.TrailingZeros32(open)].isOn(c.pages) {
			return false
		}
	}
	return q.closer == nil || !q.closer.matches(c, text)
}

// mayBeOn is a quick precondition of isOn.
func (t *term) mayBeOn(key TextKey) bool {
	return key != 0 && len(t.pages) > 0 && !slices.ContainsFunc(t.pages, func(s *textSet) bool { return !s.mayHave(key) })
}

// isOn reports whether a text has all words of t.
func (t *term) isOn(key TextKey) bool {
	return !slices.ContainsFunc(t.pages, func(s *textSet) bool { return !s.has(key) })
}

func (t *term) matches(c *entry, text string) bool {
	for i := range t.texts {
		if n := &t.texts[i]; c.bigrams.has(&n.bigrams) && strings.Contains(text, n.text) {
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
