package lookup

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
)

// spellings returns the search.NameSpellings of text, with each word between spaces.
func spellings(text string) (all []string) {
	for _, words := range search.NameSpellings(text) {
		all = append(all, " "+strings.Join(words, " ")+" ")
	}
	return all
}

// anyPair reports whether match holds for a spelling of each of two texts.
func anyPair(a, b []string, match func(a, b string) bool) bool {
	return slices.ContainsFunc(a, func(x string) bool { return slices.ContainsFunc(b, func(y string) bool { return match(x, y) }) })
}

func sameName(a, b string) bool {
	return anyPair(spellings(a), spellings(b), func(x, y string) bool { return x == y })
}

// fits reports whether each typed word starts a word of one name of x, and one of them a word of its surname.
func (x record) fits(typed string) bool {
	words := strings.Fields(strings.ReplaceAll(typed, ",", " "))
	starts := func(text string) func(word string) bool {
		return func(word string) bool {
			return anyPair(spellings(text), spellings(word), func(a, b string) bool { return strings.Contains(a, strings.TrimRight(b, " ")) })
		}
	}
	return slices.ContainsFunc(x.Names, func(n evidence.Name) bool {
		inName := starts(n.Family + " " + n.Given)
		return slices.ContainsFunc(words, starts(n.Family)) && !slices.ContainsFunc(words, func(word string) bool { return !inName(word) })
	})
}
