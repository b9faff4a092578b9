package search

import (
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

// A searchWord is one word of a search, with the ways in which a fax may spell it.
type searchWord struct {
	typed string   // normalized
	terms []string // a page has the word if one of these matches; see termMatches
	texts []string // further spellings in names, titles and comments
	// misread holds further terms that count only for near matches.
	misread []string
	lead    []string // the bare punctuation that was dropped before the word
}

// transcriptions spells letters as people do whose keyboard lacks them, and shortened undoes that
// as likeness.Shape would.
var (
	transcriptions = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue", "ø", "oe", "å", "aa")
	shortened      = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u", "aa", "a")
)

const transcribedLetters = "äöüøåÄÖÜØÅ"

// minShortened is the length from which Mueller also finds Müller in a title. Without its accents,
// a shorter word is part of too many others.
const minShortened = 5

// searchWordsOf splits a search into words. It drops bare punctuation, unless there is nothing else.
func searchWordsOf(search string) (words []searchWord) {
	for raw := range strings.FieldsSeq(likeness.Reading(search)) {
		transcribed := strings.Fields(normalize(transcriptions.Replace(raw)))
		for i, typed := range strings.Fields(normalize(raw)) {
			w := searchWord{typed: typed}
			if w.spell(termOf(typed)); i < len(transcribed) && transcribed[i] != typed {
				w.spell(termOf(transcribed[i]))
				w.texts = append(w.texts, transcribed[i])
			} else if short := shortened.Replace(typed); short != typed {
				if w.misread = []string{termOf(short)}; len(short) >= minShortened {
					w.texts = append(w.texts, short)
				}
			}
			words = append(words, w)
		}
	}
	bare := func(w searchWord) bool {
		return !strings.ContainsFunc(w.typed, func(r rune) bool { return isWordChar(r) || r > unicode.MaxASCII && !unicode.IsPunct(r) })
	}
	if slices.ContainsFunc(words, func(w searchWord) bool { return !bare(w) }) {
		for i, w := range words[:len(words)-1] {
			if bare(w) {
				words[i+1].lead = append(w.lead, w.typed)
			}
		}
		words = slices.DeleteFunc(words, bare)
	}
	joinNumbers(words, spellDates(words))
	return words
}

func (w *searchWord) spell(terms ...string) {
	for _, term := range terms {
		if term != "" && !slices.Contains(w.terms, term) {
			w.terms = append(w.terms, term)
		}
	}
}

// spellDates makes the words of each date match that date in any notation. It reports which words
// belong to a date.
func spellDates(words []searchWord) (inDate []bool) {
	typed, inDate := make([]string, len(words)), make([]bool, len(words))
	for i, w := range words {
		typed[i] = w.typed
	}
	eachDate(typed, func(d date, first, last int) {
		for i := first; i <= last && d.valid(); i++ {
			w := &words[i]
			// Without their separators, 1.12.1961 and 11.2.1961 would be the same.
			if !inDate[i] && (first < last || slices.ContainsFunc(strings.FieldsFunc(w.typed, unicode.IsPunct), func(part string) bool { return len(part) == 1 })) {
				w.terms = nil
			}
			inDate[i] = true
			w.spell(d.spellings()...)
			for _, text := range d.written() {
				w.texts, w.misread = append(w.texts, text), append(w.misread, termOf(text))
			}
		}
	})
	return inDate
}

// joinNumbers makes the groups of a number such as "A 943 476" also match it without spaces.
func joinNumbers(words []searchWord, inDate []bool) {
	join := func(group []searchWord) {
		joined := ""
		for _, w := range group {
			joined += w.typed
		}
		for i := range group {
			group[i].spell(termOf(joined))
		}
	}
	for from, to := 0, 0; from < len(words); from = to + 1 {
		for to = from; to < len(words) && !inDate[to] && strings.ContainsFunc(words[to].typed, isDigit); {
			to++
		}
		if join(words[from:to]); from > 0 && from < to && len(words[from-1].typed) <= maxNumberPrefix {
			join(words[from-1 : to])
		}
	}
}
