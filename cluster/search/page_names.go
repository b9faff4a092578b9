package search

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

const birthCaptions = `(?i:\b(?:born|(?:date of )?birth|d\.?[o0]\.?b|geb|geboren|geburtsdatum|née? le|naissance|nacid[oa]|nacimiento)\b|生年月日|\*)`

var (
	// nameStart matches two capitalized words, which tell "Re: Olga Winter" from "Re: Your request".
	nameStart    = regexp.MustCompile(`^\p{Lu}\S* \p{Lu}`)
	birthCaption = regexp.MustCompile(birthCaptions)
	// nameAndBirth matches a name in a sentence, as in "I saw Olga Winter (born 26.03.1942)". Its group is the name.
	nameAndBirth = regexp.MustCompile(`(\p{Lu}[\pL'-]+,? \p{Lu}[\pL'-]+)[ ,(]+` + birthCaptions + `\D{0,8}\d`)
	// insuredLabel matches the label of a person who may be the patient's parent or spouse.
	insuredLabel = regexp.MustCompile(`(?i)^\W*(insured|versichert)`)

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
	Name string // as printed
	// Labelled is set if a label presents the name as the subject of the page. Otherwise it may be a relative's.
	Labelled bool

	name  []string // its NameWords, without titles
	words []string // those of the page
}

// Named returns the name in the text of one page: after a label such as "Patient:", or else before a date of birth.
// ok is false if it has none.
func (t Text) Named() (_ NamedPage, ok bool) {
	var found []NamedPage
	lines := strings.Split(string(t), string(lineEnd))
	for _, cue := range previewCues {
		at := slices.IndexFunc(lines, cue.MatchString)
		switch {
		case at < 0:
		case !topicLabel.MatchString(lines[at]):
			found = append(found, NamedPage{Name: valueAfter(fieldLabel, lines[at:]), Labelled: !insuredLabel.MatchString(lines[at])})
		case isAboutPerson(lines[at:]):
			found = append(found, NamedPage{Name: valueAfter(topicLabel, lines[at:]), Labelled: true})
		}
	}
	if m := nameAndBirth.FindStringSubmatch(strings.Join(lines, " ")); m != nil {
		found = append(found, NamedPage{Name: m[1]})
	}
	for _, p := range found {
		p.Name = leadingName(p.Name)
		p.name = slices.DeleteFunc(NameWords(p.Name), func(word string) bool { return slices.Contains(titles, word) })
		if len(p.name) > 0 && !isLowerCase(p.Name) {
			p.words = NameWords(string(t))
			return p, true
		}
	}
	return NamedPage{}, false
}

// isLowerCase reports whether text is a finding rather than a name, as in "Patient: alert and oriented".
func isLowerCase(text string) bool {
	return text == strings.ToLower(text) && text != strings.ToUpper(text)
}

// BirthDates returns the dates in the text of one page that follow a caption such as "born". See Dates for thisYear.
func (t Text) BirthDates(thisYear int) []WrittenDate {
	const captionWords = 2
	words := t.Words()
	return slices.DeleteFunc(Dates(words, thisYear), func(d WrittenDate) bool {
		return !birthCaption.MatchString(strings.Join(words[max(d.First-captionWords, 0):d.First+1], " "))
	})
}

// isAboutPerson reports whether the subject that starts lines looks like a name, and has a title or a date beside it.
// Capitals alone would also fit a subject in German, or in title case.
func isAboutPerson(lines []string) bool {
	subject := valueAfter(topicLabel, lines)
	near := strings.Join(lines[:min(len(lines), 2)], " ")
	hasDate := birthCaption.MatchString(near) || len(Dates(strings.Fields(near), time.Now().Year())) > 0
	return nameStart.MatchString(subject) && (hasDate || slices.Contains(titles, NameWords(subject)[0]))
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
