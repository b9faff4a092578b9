package search

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Limits of a caption.
const (
	captionPages = 2 // the first may be a cover page
	maxNameWords = 5
)

const patientLabel = `(?i:(?:patient|client)(?:'s)?(?: name)?|patient(?:/?in|e)|paciente|mandant(?:in)?|患者(?:氏?名)?)`

var (
	// patientField matches a field that is labelled as the patient's or client's name. One of its groups is the value,
	// which must be on the label's line. Without a colon, the label could head a column, unless the next line has a
	// date of birth beside its own label.
	patientField = regexp.MustCompile(`(?:^|[\r\t])[^\pL\d\r\t]*` + patientLabel +
		`(?: ?[:;：][ \t]?([^\r\t]+)|\t([^\r\t]+)\r` + birthCaptions + `\.?\t\d)`)
	// kindOfPaper matches a heading that ends in a document type. Only words in lower case may follow that word, so no name does.
	kindOfPaper = regexp.MustCompile(`(?i)(?:^|[\r\t])((?:\pL+ ){0,2}\pL*(?:` +
		`report|results?|referral|summary|prescription|request|letter|note|order|record|authori[sz]ation|` +
		`befund|bericht|brief|überweisung|rezept|verordnung|compte rendu|ordonnance|informe|receta|提供書|報告書|処方箋)` +
		`(?-i:(?: \p{Ll}+){0,4})) ?(?:[\r\t:]|$)`)
)

// Caption holds the patient's name and the heading of a text.
type Caption struct{ Person, Heading string }

// Caption returns the name that one of the first pages labels as the patient's, with the heading above it, if any. It
// is zero if the text may be about several people, because the first name would hide the others.
func (t Text) Caption() Caption {
	pages := strings.Split(string(t), "\n")
	for _, page := range pages[:min(len(pages), captionPages)] {
		names, start := patientNames(page)
		if names == nil {
			continue
		}
		if slices.ContainsFunc(pages, func(other string) bool { return mayBeAnothers(other, names[0]) }) {
			break
		}
		return Caption{names[0], headingIn(page[:start])}
	}
	return Caption{}
}

// patientNames returns the names that a page labels as a patient's, and the offset of the first label.
func patientNames(page string) (names []string, start int) {
	for _, at := range slices.Backward(patientField.FindAllStringSubmatchIndex(page, -1)) {
		name := exactName(string(patientField.ExpandString(nil, "$1$2", page, at)))
		if name != "" {
			names, start = slices.Insert(names, 0, name), at[0]
		}
	}
	return names, start
}

// mayBeAnothers reports whether a page labels another patient, or lacks the patient's name but has another or an old
// date. Labelled names must agree exactly, because of twins.
func mayBeAnothers(page, name string) bool {
	patient := NamedPage{name: withoutTitles(NameWords(name)), words: NameWords(name)}
	labelled, _ := patientNames(page)
	for _, other := range labelled {
		words := withoutTitles(NameWords(other))
		if !hasWords(words, patient.name) && !hasWords(patient.name, words) {
			return true
		}
	}
	if named, ok := Text(page).Named(); ok {
		return named.Differs(patient)
	}
	year := time.Now().Year()
	hasOldDate := slices.ContainsFunc(Dates(strings.Fields(page), year), func(d WrittenDate) bool { return d.Days[0].Year() < year-1 })
	return hasOldDate && !NamedPage{words: NameWords(page)}.mentions(patient)
}

// hasWords reports whether a name has all the words or initials of another.
func hasWords(name, other []string) bool {
	return !slices.ContainsFunc(other, func(word string) bool {
		return !slices.ContainsFunc(name, func(own string) bool { return own == word || isInitial(word, own) })
	})
}

// exactName returns the name that starts the value of a field. It returns "" unless the name's end is certain.
func exactName(value string) string {
	name := leadingName(value)
	words, rest := strings.Fields(name), strings.Fields(strings.TrimLeft(strings.TrimPrefix(value, name), " ,;(|-*"))
	if len(words) == 0 || len(words) > maxNameWords || len(NameWords(name)) < 2 {
		return ""
	}
	endsWithinLabel := len(rest) > 0 && strings.Contains(rest[0], ":") && !isOtherField(rest[0]) // as before "Referring Physician:"
	isProse := unicode.IsLower([]rune(words[len(words)-1])[0])
	if endsWithinLabel || isProse {
		return ""
	}
	return name
}

// headingIn returns the last heading in text, or "".
func headingIn(text string) (heading string) {
	for _, m := range kindOfPaper.FindAllStringSubmatch(text, -1) {
		if !unicode.IsLower([]rune(m[1])[0]) {
			heading = m[1]
		}
	}
	return heading
}

// captionPrefix starts the optional entry that holds the caption of a text. It sorts before firstTerm, so no
// search reaches it, and it is merged and removed like the text's terms.
func captionPrefix(key TextKey) string {
	return string(binary.BigEndian.AppendUint64([]byte{0}, uint64(key)))
}

// Caption returns the result of Text.Caption for an indexed text, or else the zero value. x may be nil.
func (x *TextIndex) Caption(key TextKey) (caption Caption) {
	if x == nil {
		return caption
	}
	x.load()
	x.mu.RLock()
	defer x.mu.RUnlock()
	n, ok := x.ordinals[key]
	if !ok {
		return caption
	}
	c, err := x.homes[n].openCursor()
	if err != nil {
		return caption // a damaged file is indexed again
	}
	defer c.file.Close()
	c.seek(captionPrefix(key))
	both, ok := strings.CutPrefix(string(c.term), captionPrefix(key))
	if ok {
		caption.Person, caption.Heading, _ = strings.Cut(both, "\n")
	}
	return caption
}
