package search

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Length of a snippet, in words.
const (
	wordsBefore = 3
	wordsFrom   = 10 // from the first word that matches
)

// WordsOf returns the searchable words of a page: those of p.Words, then those of its bar codes.
func WordsOf(p *fax.PageReading) []string {
	words := make([]string, len(p.Words))
	for i, w := range p.Words {
		words[i] = w.Text
	}
	for _, c := range p.Codes {
		for word := range strings.FieldsSeq(c.Value) {
			words = append(words, strings.ToValidUTF8(word[:min(len(word), fax.MaxWord)], ""))
		}
	}
	return words
}

// SnippetOf returns the first of the passages in text that have the most search words, or nil if
// text has none of them.
func SnippetOf(text Text, search string) *fax.Snippet { return NewMarker(search, "").Snippet(text) }

// A Marker finds the words of a search on the pages of a fax. It is not safe for concurrent use.
type Marker struct {
	words []searchWord
	near  [][]*automaton // by word
}

// NewMarker returns a Marker for a search. If text is not empty, the Marker also finds near matches
// of the search words that text lacks.
func NewMarker(search string, text Text) *Marker {
	m := &Marker{words: slices.DeleteFunc(searchWordsOf(search), func(w searchWord) bool { return len(w.terms) == 0 })}
	m.near = make([][]*automaton, len(m.words))
	var found uint64
	for _, hit := range m.Hits(text.Words()) {
		found |= hit
	}
	for i, w := range m.words[:min(len(m.words), maxTerms)] {
		if text != "" && found&(1<<i) == 0 {
			for _, term := range w.nearTerms() {
				m.near[i] = append(m.near[i], newAutomaton(term, 0, budgetOf(term)))
			}
		}
	}
	return m
}

// Hits is like the function Hits.
func (m *Marker) Hits(words []string) []uint64 {
	hits := make([]uint64, len(words))
	eachTerm(words, func(term []byte, from []int) {
		for i := range m.words {
			for _, n := range from[:m.matched(i, term)] {
				hits[n] |= 1 << min(i, 63)
			}
		}
	})
	return hits
}

// matched returns the number of bytes at the start of term that match search word i.
func (m *Marker) matched(i int, term []byte) (n int) {
	for _, wanted := range m.words[i].terms {
		if termMatches(term, wanted) {
			n = max(n, len(wanted))
		}
	}
	for _, a := range m.near[i] {
		if cost, _ := a.match(term, nil); cost < noMatch {
			n = max(n, min(len(term), a.length))
		}
	}
	return n
}

// Snippet is like SnippetOf.
func (m *Marker) Snippet(text Text) (best *fax.Snippet) {
	most, page := 0, 0
	for line := range strings.Lines(string(text)) {
		if page++; most == len(m.words) {
			break
		}
		words := strings.Fields(line)
		hits := m.Hits(words)
		for i := range hits {
			if hits[i] == 0 {
				continue
			}
			end, found := min(len(hits), i+wordsFrom), uint64(0)
			for _, h := range hits[i:end] {
				found |= h
			}
			if bits.OnesCount64(found) <= most {
				continue
			}
			after := i
			for after < end && hits[after] != 0 {
				after++
			}
			most, best = bits.OnesCount64(found), &fax.Snippet{Page: page, Match: strings.Join(words[i:after], " ")}
			for _, w := range words[max(0, i-wordsBefore):i] {
				best.Before += w + " "
			}
			for _, w := range words[after:end] {
				best.After += " " + w
			}
		}
	}
	return best
}
