package evidence

import (
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

const (
	maxBetween  = 1  // other words between two names, such as a middle name
	maxParticle = 3  // letters of a word such as "van"
	maxReach    = 40 // tokens between the parts of a name in a form
)

// Person is a record of the register.
type Person struct {
	fax.FoundPerson
	Numbers []string // all that are current
	Names   []Name   // also earlier ones
	IsCase  bool     // the register has no dates of birth
}

// NewPerson returns the record of somebody with one number and one name.
func NewPerson(p fax.FoundPerson) Person {
	return Person{FoundPerson: p, Numbers: []string{p.Number}, Names: []Name{{p.Name, p.Given}}}
}

// Name is a surname with given names, or the name of a case or company.
type Name struct{ Family, Given string }

// FirstGiven returns the first given name. Papers often omit the others.
func (n Name) FirstGiven() string {
	first, _, _ := strings.Cut(n.Given, " ")
	return first
}

// mainFamily returns the surname without particles such as "van der", and without a second one, which papers often omit.
func (n Name) mainFamily() string {
	parts := strings.FieldsFunc(n.Family, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Pd, r) })
	i := slices.IndexFunc(parts, func(part string) bool { return len([]rune(part)) > maxParticle })
	if i < 0 {
		return n.Family
	}
	return parts[i]
}

func (x Person) hasNumber(number string) bool {
	return slices.ContainsFunc(x.Numbers, func(own string) bool { return fax.Fold(own) == fax.Fold(number) })
}

// Is reports whether x and other are the same record.
func (x Person) Is(other Person) bool { return slices.ContainsFunc(other.Numbers, x.hasNumber) }

// spellings returns the words of a name in each form that a page may have. English text recognition reads ü as ii.
func spellings(name string) [][]string {
	all := append(search.NameSpellings(name), search.NameWords(strings.ReplaceAll(strings.ToLower(name), "ü", "ii")))
	return slices.DeleteFunc(all, func(words []string) bool { return len(words) == 0 })
}

// foldStrokes makes l and i the same. Text recognition often confuses them, and no twins' names differ only so.
func foldStrokes(word string) string { return strings.ReplaceAll(word, "l", "i") }

// hasGivenNameIn reports whether a printed name has a given name of x, or its initial.
func (x Person) hasGivenNameIn(printed string) bool {
	return slices.ContainsFunc(x.Names, func(n Name) bool {
		first, isGiven := strings.Join(search.NameWords(n.Given), ""), search.NearMatcher(n.FirstGiven())
		return first == "" || slices.ContainsFunc(search.NameWords(printed), func(word string) bool {
			return isGiven(word) || strings.HasPrefix(first, word)
		})
	})
}

// A mention is a place where a page has a surname.
type mention struct {
	token   int
	box     fax.Box // includes the given name
	whole   bool    // the given name is with it
	initial bool    // only its initial is
}

func (m mention) isName() bool { return m.whole || m.initial }

// Names reports whether the page has the surname of x together with the given name.
func (p *Page) Names(x Person) bool { return p.firstWholeMention(x).whole }

func (p *Page) firstWholeMention(x Person) mention {
	for _, n := range x.Names {
		for _, m := range p.mentions(n) {
			if m.whole {
				return m
			}
		}
	}
	return mention{}
}

// firstMention returns the place where the page first has a surname of x. It is zero if there is none.
func (p *Page) firstMention(x Person) mention {
	var first mention
	for _, n := range x.Names {
		found := p.mentions(n)
		if found != nil && (first == mention{} || found[0].token < first.token || found[0].token == first.token && found[0].whole) {
			first = found[0]
		}
	}
	return first
}

func (p *Page) mentions(n Name) []mention {
	found, ok := p.mentioned[n]
	if !ok {
		found = p.findMentions(n)
		p.mentioned[n] = found
	}
	return found
}

// findMentions returns the places of a surname. A misread one counts only together with the given name. That must be
// exact, because of twins.
func (p *Page) findMentions(n Name) (found []mention) {
	surnames, givens := spellings(n.mainFamily()), spellings(n.FirstGiven())
	isOnPage := func(words []string) bool { return p.texts[foldStrokes(words[0])] }
	if len(givens) > 0 && !slices.ContainsFunc(givens, isOnPage) && !slices.ContainsFunc(surnames, isOnPage) {
		return nil // saves the search for most records
	}
	own := slices.Concat(slices.Concat(spellings(n.Family), spellings(n.Given))...)
	isMisread := search.NearMatcher(n.mainFamily())
	isOther := func(t token) bool { return len(t.text) > 1 && !slices.Contains(own, t.text) && !isMisread(t.text) }
	hasSurname := func(i int) bool { return p.hasAt(i, surnames) || isMisread(p.tokens[i].text) }
	for i, t := range p.tokens {
		if !hasSurname(i) {
			continue
		}
		m := mention{token: i, box: t.box, whole: len(givens) == 0}
		for j := max(i-maxReach, 0); j < min(i+maxReach, len(p.tokens)) && !m.whole; j++ {
			other := p.tokens[j]
			if j != i && p.hasAt(j, givens) && p.areTogether(i, j, isOther, hasSurname) {
				m.whole, m.box = true, t.box.Union(other.box)
			}
			isAdjacent := (j == i-1 || j == i+1) && other.field == t.field
			m.initial = m.initial || isAdjacent && len(other.text) == 1 && strings.HasPrefix(givens[0][0], other.text)
		}
		if m.whole || p.hasAt(i, surnames) {
			found = append(found, m)
		}
	}
	return found
}

// hasAt reports whether one of the spellings starts at a token.
func (p *Page) hasAt(i int, spellings [][]string) bool {
	isWord := func(t token, word string) bool { return foldStrokes(t.text) == foldStrokes(word) }
	return slices.ContainsFunc(spellings, func(words []string) bool {
		end := min(i+len(words), len(p.tokens))
		return slices.EqualFunc(p.tokens[i:end], words, isWord)
	})
}

// areTogether reports whether the tokens of a surname and of a given name make one name: in a line of text, one directly
// below the other, or as the values of two fields of a form.
func (p *Page) areTogether(surname, given int, isOther func(token) bool, hasSurname func(int) bool) bool {
	from, to := min(surname, given), max(surname, given)
	if p.tokens[from].field == p.tokens[to].field || to == from+1 {
		others := slices.DeleteFunc(slices.Clone(p.tokens[from:to]), func(t token) bool { return !isOther(t) })
		return len(others) <= maxBetween
	}
	a, b := p.tokens[surname], p.tokens[given]
	isBelow := abs(b.box.X-a.box.X) <= a.box.H && b.box.Y > a.box.Y && b.box.Y-a.box.Y <= near/2
	for i := max(from-maxReach, 0); i < min(to+maxReach, len(p.tokens)); i++ {
		t := p.tokens[i]
		followsName := t.field == a.field && i > surname || t.field == b.field && i > given && !isBelow
		if followsName && isOther(t) || t.field == b.field && hasSurname(i) {
			return false
		}
	}
	return areNear(a.box, b.box)
}
