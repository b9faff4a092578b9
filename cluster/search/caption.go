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

var (
	// patientField matches a field that is labelled as the patient's or client's name. Its group is the value. Without a
	// colon, the label could head a column, and a value on another line could belong to another label.
	patientField = regexp.MustCompile(
		`(?i)(?:^|[\r\t])[^\pL\d\r\t]*(?:(?:patient|client)(?:'s)?(?: name)?|patient(?:/?in|e)|paciente|mandant(?:in)?|患者(?:氏?名)?) ?[:;：][ \t]?([^\r\t]+)`)
	// kindOfPaper matches the start of a heading, up to the word that says what a paper is.
	kindOfPaper = regexp.MustCompile(`(?i)(?:^|[\r\t])((?:\pL+ ){0,2}\pL*(?:` +
		`report|results?|referral|summary|prescription|request|letter|note|order|record|authori[sz]ation|` +
		`befund|bericht|brief|überweisung|rezept|verordnung|compte rendu|ordonnance|informe|receta|提供書|報告書|処方箋)) ?(?:[\r\t:]|$)`)
)

// Caption says whom a text concerns, and what kind of paper it is.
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
		patient := namedAlone(names[0])
		if slices.ContainsFunc(pages, func(other string) bool { return mayBeAnothers(other, patient) }) {
			break
		}
		return Caption{names[0], headingIn(page[:start])}
	}
	return Caption{}
}

// patientNames returns the names that a page labels as a patient's, and the offset of the first label.
func patientNames(page string) (names []string, start int) {
	for _, at := range slices.Backward(patientField.FindAllStringSubmatchIndex(page, -1)) {
		if name := exactName(page[at[2]:at[3]]); name != "" {
			names, start = slices.Insert(names, 0, name), at[0]
		}
	}
	return names, start
}

func namedAlone(name string) NamedPage {
	return NamedPage{name: withoutTitles(NameWords(name)), words: NameWords(name)}
}

// mayBeAnothers reports whether a page labels another patient, or lacks the patient's name but has another or an old date.
func mayBeAnothers(page string, patient NamedPage) bool {
	names, _ := patientNames(page)
	if slices.ContainsFunc(names, func(name string) bool { return namedAlone(name).Differs(patient) }) {
		return true
	}
	if named, ok := Text(page).Named(); ok {
		return named.Differs(patient)
	}
	year := time.Now().Year()
	hasOldDate := slices.ContainsFunc(Dates(strings.Fields(page), year), func(d WrittenDate) bool { return d.Days[0].Year() < year-1 })
	return hasOldDate && !NamedPage{words: NameWords(page)}.mentions(patient)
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
