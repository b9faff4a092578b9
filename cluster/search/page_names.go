package search

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

var (
	// nameStart matches two capitalized words, which tell "Re: Olga Winter" from "Re: Your request".
	nameStart = regexp.MustCompile(`^\p{Lu}\S* \p{Lu}`)
	titles    = strings.Fields("mr mrs ms miss dr prof herr herrn frau mme sr sra")
)

// NameWords returns the words of text as names are compared: without case, accents, apostrophes and punctuation.
// In a script without spaces, each character is a word.
func NameWords(text string) []string {
	var spaced strings.Builder
	for _, r := range likeness.Shape(text) {
		switch {
		case r == '\'':
		case unspaced(r):
			spaced.WriteString(" " + string(r) + " ")
		case isWordChar(r):
			spaced.WriteRune(r)
		default:
			spaced.WriteByte(' ')
		}
	}
	return strings.Fields(spaced.String())
}

// NamedPage is a page that says whom it concerns.
type NamedPage struct {
	Name  string // the text after a label such as "Patient:"
	words []string
}

// Named returns the name in the text of one page. ok is false if it has none.
func (t Text) Named() (_ NamedPage, ok bool) {
	lines := strings.Split(string(t), string(lineEnd))
	for _, cue := range previewCues {
		at := slices.IndexFunc(lines, cue.MatchString)
		if at < 0 {
			continue
		}
		name := valueAfter(fieldLabel, lines[at:])
		if name != "" && (nameStart.MatchString(name) || !topicLabel.MatchString(lines[at])) {
			return NamedPage{name, NameWords(string(t))}, true
		}
	}
	return NamedPage{}, false
}

// Differs reports whether neither page has the other's name anywhere, even misread or reordered.
func (p NamedPage) Differs(other NamedPage) bool {
	return !p.mentions(other.Name) && !other.mentions(p.Name)
}

// mentions reports whether p has near matches of the first two words of name, which other fields may follow.
func (p NamedPage) mentions(name string) bool {
	words := slices.DeleteFunc(NameWords(name), func(word string) bool {
		return len(word) < 2 || slices.Contains(titles, word) || strings.ContainsFunc(word, unicode.IsDigit)
	})
	for _, word := range words[:min(len(words), 2)] {
		term := termOf(word)
		near := newAutomaton(term, 0, budgetOf(term))
		matches := func(printed string) bool {
			cost, _ := near.match([]byte(termOf(printed)), nil)
			return cost < noMatch
		}
		if !slices.ContainsFunc(p.words, matches) {
			return false
		}
	}
	return true
}
