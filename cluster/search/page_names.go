package search

import (
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

var (
	// nameStart matches two capitalized words, which tell "Re: Olga Winter" from "Re: Your request".
	nameStart = regexp.MustCompile(`^\p{Lu}\S* \p{Lu}`)
	// nameAndBirth matches a name in a sentence, as in "I saw Olga Winter (born 26.03.1942)". Its group is the name.
	nameAndBirth = regexp.MustCompile(`(\p{Lu}[\pL'-]+,? \p{Lu}[\pL'-]+)[ ,(]+(?i:born|d\.?o\.?b|geb|geboren|née? le|nacid[oa])\b\D{0,8}\d`)

	titles = strings.Fields("mr mrs ms miss dr prof herr herrn frau mme sr sra")
	// otherFields holds the words with which a field after a name, or the heading of a table, starts.
	otherFields = strings.Fields("born dob date geb geboren geburtsdatum page seite mrn id no nr number name vorname first surname")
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
	Name  string   // as printed
	name  []string // its NameWords, without titles
	words []string // those of the page
}

// Named returns the name in the text of one page: after a label such as "Patient:", or else before a date of birth.
// ok is false if it has none.
func (t Text) Named() (_ NamedPage, ok bool) {
	var texts []string
	lines := strings.Split(string(t), string(lineEnd))
	for _, cue := range previewCues {
		at := slices.IndexFunc(lines, cue.MatchString)
		switch {
		case at < 0:
		case !topicLabel.MatchString(lines[at]):
			texts = append(texts, valueAfter(fieldLabel, lines[at:]))
		case isAboutPerson(lines[at:]):
			texts = append(texts, valueAfter(topicLabel, lines[at:]))
		}
	}
	if m := nameAndBirth.FindStringSubmatch(strings.Join(lines, " ")); m != nil {
		texts = append(texts, m[1])
	}
	for _, text := range texts {
		printed := leadingName(text)
		name := slices.DeleteFunc(NameWords(printed), func(word string) bool { return slices.Contains(titles, word) })
		if len(name) > 0 {
			return NamedPage{printed, name, NameWords(string(t))}, true
		}
	}
	return NamedPage{}, false
}

// isAboutPerson reports whether the subject that starts lines looks like a name, and has a title or a date beside it.
// Capitals alone would also fit a subject in German, or in title case.
func isAboutPerson(lines []string) bool {
	subject := valueAfter(topicLabel, lines)
	words := strings.Fields(strings.Join(lines[:min(len(lines), 2)], " "))
	return nameStart.MatchString(subject) && (slices.Contains(titles, NameWords(subject)[0]) || len(Dates(words, 2000)) > 0)
}

// leadingName returns text up to the next field on its line.
func leadingName(text string) string {
	words := strings.Fields(text)
	end := slices.IndexFunc(words, func(word string) bool {
		return strings.ContainsAny(word, "0123456789:") || slices.Contains(otherFields, strings.Join(NameWords(word), ""))
	})
	if end >= 0 {
		words = words[:end]
	}
	return strings.TrimRight(strings.Join(words, " "), " ,;(|-*")
}

// Differs reports whether neither page has the first two words of the other's name anywhere, even misread or reordered.
func (p NamedPage) Differs(other NamedPage) bool { return !p.mentions(other) && !other.mentions(p) }

func (p NamedPage) mentions(other NamedPage) bool {
	return !slices.ContainsFunc(other.name[:min(len(other.name), 2)], func(word string) bool {
		return !hasNear(p.words, word) && !slices.ContainsFunc(p.name, func(own string) bool { return isInitial(word, own) })
	})
}

// Fits reports whether the name on p may be that of a person, although it is misread, or has an initial or no given name.
func (p NamedPage) Fits(surname, given string) bool {
	surnames, givens := NameWords(surname), NameWords(given)
	has := func(word string) bool { return hasNear(p.name, word) }
	hasInitial := len(givens) > 0 && slices.ContainsFunc(p.name, func(word string) bool { return isInitial(word, givens[0]) })
	onlySurname := !slices.ContainsFunc(p.name, func(word string) bool { return !hasNear(surnames, word) })
	return slices.ContainsFunc(surnames, has) && (len(givens) == 0 || slices.ContainsFunc(givens, has) || hasInitial || onlySurname)
}

func isInitial(letter, word string) bool { return len(letter) == 1 && strings.HasPrefix(word, letter) }

// hasNear reports whether one of the words is a near match of word.
func hasNear(words []string, word string) bool {
	term := termOf(word)
	near := newAutomaton(term, 0, budgetOf(term))
	return slices.ContainsFunc(words, func(printed string) bool {
		cost, _ := near.match([]byte(termOf(printed)), nil)
		return cost < noMatch
	})
}
