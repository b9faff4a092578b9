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
	// nameCues match the labels of a page's person or subject, the most reliable first.
	nameCues = []*regexp.Regexp{
		regexp.MustCompile(`(?i)^\W*(patient(in|e)?( name)?|paciente|client|mandant(in)?|insured|versicherter?|患者(氏?名)?) ?[:：]`),
		regexp.MustCompile(`(?i)^\W*(re|subject|regarding|betreff|betr\.?|objet|asunto|件名|case|aktenzeichen|name|nom|nombre) ?[:：]`),
		// The label of a form's field often has no colon. A heading may look the same, so this cue is last.
		regexp.MustCompile(`^\W*(?i:patient(in|e)?( name)?|paciente|client|mandant(in)?|case|name) \p{Lu}\S+ \pL`),
	}
	// topicLabel matches the start of a letter's subject line.
	topicLabel = regexp.MustCompile(`(?i)^\W*(re|subject|regarding|betreff|betr\.?|objet|asunto|件名) ?[:：]`)
	// fieldLabel matches the label in a line that one of nameCues matches.
	fieldLabel = regexp.MustCompile(`(?i)^[^\pL]*\pL+( name\b)? ?[:： ]`)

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

// NameSpellings returns the NameWords of text, and those of systems that lack its letters: muller and mueller for Müller.
func NameSpellings(text string) [][]string {
	return slices.CompactFunc([][]string{NameWords(text), NameWords(transcribe(text))}, slices.Equal)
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
	lines := strings.Split(strings.ReplaceAll(string(t), string(fieldEnd), " "), string(lineEnd))
	for _, cue := range nameCues {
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

// FollowsBirthCaption reports whether a caption such as "born" announces a date that Dates has found in words.
func (d WrittenDate) FollowsBirthCaption(words []string) bool {
	const captionWords = 2
	return birthCaption.MatchString(strings.Join(words[max(d.First-captionWords, 0):d.First+1], " "))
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
		return strings.ContainsAny(word, "0123456789:") || isOtherField(word)
	})
	if end >= 0 {
		words = words[:end]
	}
	return strings.TrimRight(strings.Join(words, " "), " ,;(|-*")
}

func isOtherField(word string) bool {
	return slices.Contains(otherFields, strings.Join(NameWords(word), ""))
}

// Differs reports whether neither page has the first two words of the other's name anywhere, even misread or reordered.
func (p NamedPage) Differs(other NamedPage) bool { return !p.mentions(other) && !other.mentions(p) }

func (p NamedPage) mentions(other NamedPage) bool {
	return !slices.ContainsFunc(other.name[:min(len(other.name), 2)], func(word string) bool {
		isAbbreviation := slices.ContainsFunc(p.name, func(own string) bool { return isInitial(word, own) })
		return !isAbbreviation && !slices.ContainsFunc(p.words, NearMatcher(word))
	})
}

func isInitial(letter, word string) bool { return len(letter) == 1 && strings.HasPrefix(word, letter) }

// NearMatcher returns a function that reports whether a result of NameWords is a name, perhaps misread.
func NearMatcher(name string) func(printed string) bool {
	term := strings.Join(NameWords(name), "")
	near := newAutomaton(term, 0, budgetOf(term))
	return func(printed string) bool {
		cost, _ := near.match([]byte(printed), nil)
		return cost < noMatch
	}
}

// valueAfter returns the words after the label that starts lines. They may be on the next line.
func valueAfter(label *regexp.Regexp, lines []string) string {
	const maxWords = 12
	words := strings.Fields(label.ReplaceAllString(lines[0], ""))
	if len(words) == 0 && len(lines) > 1 {
		words = strings.Fields(lines[1])
	}
	return strings.Join(words[:min(len(words), maxWords)], " ")
}
