package lookup

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// umlauts gives the spelling of systems that lack these letters.
var umlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue", "å", "aa", "ø", "oe")

// spellings returns the words of text as they are compared, each between spaces. Müller gives "muller" and "mueller".
func spellings(text string) []string {
	join := func(text string) string { return " " + strings.Join(search.NameWords(text), " ") + " " }
	return slices.Compact([]string{join(text), join(umlauts.Replace(strings.ToLower(naming.Composed(text))))})
}

// anyPair reports whether match holds for a spelling of each of two texts.
func anyPair(a, b []string, match func(a, b string) bool) bool {
	return slices.ContainsFunc(a, func(x string) bool { return slices.ContainsFunc(b, func(y string) bool { return match(x, y) }) })
}

func sameName(a, b string) bool {
	return anyPair(spellings(a), spellings(b), func(x, y string) bool { return x == y })
}

// firstGiven returns the first given name. Papers often omit the others.
func (n name) firstGiven() string {
	first, _, _ := strings.Cut(n.given, " ")
	return first
}

// placeOn returns the offset in the spellings of a page from which on they have had a surname of x, and its first given
// name if there is one. It returns -1 if the page lacks either.
func (x record) placeOn(page []string) int {
	find := func(text string) int {
		for _, words := range page {
			for _, spelling := range spellings(text) {
				if i := strings.Index(words, spelling); i >= 0 {
					return i
				}
			}
		}
		return -1
	}
	for _, n := range x.names {
		family, given := find(n.family), find(cmp.Or(n.firstGiven(), n.family))
		if min(family, given) >= 0 {
			return max(family, given)
		}
	}
	return -1
}

// fits reports whether each typed word starts a word of one name of x, and one of them a word of its surname.
func (x record) fits(typed string) bool {
	words := strings.Fields(strings.ReplaceAll(typed, ",", " "))
	starts := func(text string) func(word string) bool {
		return func(word string) bool {
			return anyPair(spellings(text), spellings(word), func(a, b string) bool { return strings.Contains(a, strings.TrimRight(b, " ")) })
		}
	}
	return slices.ContainsFunc(x.names, func(n name) bool {
		inName := starts(n.family + " " + n.given)
		return slices.ContainsFunc(words, starts(n.family)) && !slices.ContainsFunc(words, func(word string) bool { return !inName(word) })
	})
}
