package search

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

// typedTitles are the forms of address that people type before a colleague's name.
var typedTitles = append(strings.Fields("dra doctor doktor docteur professor pr med judge"), titles...)

// NameMatcher returns a function that reports whether typed text may mean a name: each typed word is a part of it, in
// any order. Case, accents and punctuation do not matter, Mueller finds Müller and the reverse, and a title may be
// missing. A text that starts with @ matches only such names. The result is fit for suggestions, not for a decision.
func NameMatcher(typed string) func(name string) bool { return matchNames(typed, "") }

// WholeNameMatcher is like NameMatcher, but each typed word must be a whole word of the name.
func WholeNameMatcher(typed string) func(name string) bool { return matchNames(typed, " ") }

// matchNames implements both. edge must stand before and after each typed word.
func matchNames(typed, edge string) func(name string) bool {
	variants := [][]string{withoutTitles(NameWords(typed)), withoutTitles(NameWords(transcribe(typed)))}
	return func(name string) bool {
		if strings.HasPrefix(typed, "@") && !strings.HasPrefix(name, "@") {
			return false
		}
		spellings := " " + strings.Join(slices.Concat(NameWords(name), NameWords(transcribe(name))), " ") + " "
		missing := func(word string) bool { return !strings.Contains(spellings, edge+word+edge) }
		return slices.ContainsFunc(variants, func(words []string) bool { return !slices.ContainsFunc(words, missing) })
	}
}

func transcribe(text string) string {
	return transcriptions.Replace(strings.ToLower(likeness.Reading(text)))
}

// withoutTitles drops the titles before the last word, which may be the start of a name.
func withoutTitles(words []string) []string {
	for len(words) > 1 && slices.Contains(typedTitles, words[0]) {
		words = words[1:]
	}
	return words
}
