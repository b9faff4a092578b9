package search

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Limits of a preview.
const (
	previewWords = 12
	previewPages = 2 // the first may be a cover page

	letterheadLines = 6
)

// previewCues match the lines that say whom or what a fax is about, the most telling first.
var previewCues = []*regexp.Regexp{
	regexp.MustCompile(`(?i)^\W*(patient(in|e)?( name)?|paciente|client|mandant(in)?|insured|versicherter?|患者(氏?名)?) ?[:：]`),
	subjectCue,
	// The label of a form's field often has no colon. A heading may look the same, so this cue is last.
	regexp.MustCompile(`^\W*(?i:patient(in|e)?( name)?|paciente|client|mandant(in)?|case|name) \p{Lu}\S+ \pL`),
}

var subjectCue = regexp.MustCompile(`(?i)^\W*(re|subject|regarding|betreff|betr\.?|objet|asunto|件名|case|aktenzeichen|name|nom|nombre) ?[:：]`)

// coverRows matches the built-in cover page, in each of its languages, up to its page count and the subject that may
// follow. Its labels have no colons, and its lines end with lineEnd.
var coverRows = regexp.MustCompile(`^.*?\r(?:Pages|Seiten|P.ginas|枚 ?数) *\d+ ?(?:[,.] ?\pL|枚)[^\r]*(?:\r\W*(?:Subject|Betreff|Objet|Asunto|件 ?名) +([^\r]+))?`)

// cutCover returns the first words of the subject and the text below it, if page is the built-in cover page.
// Otherwise it returns "" and page. Another sender's cover page can have a similar page count, but its labels are cues.
func cutCover(page string) (subject, rest string) {
	m := coverRows.FindStringSubmatch(page)
	if m == nil || slices.ContainsFunc(strings.Split(m[0], string(lineEnd)), hasCue) {
		return "", page
	}
	words := strings.Fields(m[1])
	return strings.Join(words[:min(len(words), previewWords)], " "), page[len(m[0]):]
}

// contactLine matches the line of a letterhead that has the sender's telephone or fax number.
var contactLine = regexp.MustCompile(`(?i)(fax|\bt[eé]l|phone)\pL*\W+\d`)

// headerLine matches the time of day or the page count in the header line of a fax machine.
var headerLine = regexp.MustCompile(`(?i)\d:\d\d|\b(p\.?|page|seite|s\.) ?\d+ ?(/|of|von) ?\d`)

// Preview returns a line that tells the text from others of the same sender: one that names a person or a subject, or
// else a name before a date of birth, or else the first lines of prose below the letterhead. It returns "" if there is
// none, or if labels name different people, because the first name would hide the others.
func (t Text) Preview() string {
	var lines []string
	pages := strings.Split(string(t), "\n")
	subject, rest := cutCover(pages[0])
	pages[0] = rest
	for _, page := range pages[:min(len(pages), previewPages)] {
		lines = append(lines, strings.Split(page, string(lineEnd))...)
	}
	from := -1
	for _, cue := range previewCues {
		if cue == subjectCue && subject != "" {
			return subject
		}
		from = slices.IndexFunc(lines, cue.MatchString)
		if from < 0 {
			continue
		}
		if isBatch(pages, cue) {
			return ""
		}
		break
	}
	if from >= 0 && from+1 < len(lines) && isTableHead(lines[from]) {
		from++
	}
	if from < 0 {
		if name := soleName(pages); name != "" {
			return name
		}
		if last := slices.IndexFunc(lines[:min(len(lines), letterheadLines)], contactLine.MatchString); slices.ContainsFunc(lines[last+1:], isProse) {
			lines = lines[last+1:]
		}
		lines, from = slices.DeleteFunc(lines, func(line string) bool { return !isProse(line) || len(line) < 160 && headerLine.MatchString(line) }), 0
	}
	var words []string
	for _, line := range lines[from:] {
		if words = append(words, strings.Fields(line)...); len(words) >= previewWords/3 {
			break
		}
	}
	return strings.Join(words[:min(len(words), previewWords)], " ")
}

func hasCue(line string) bool {
	return slices.ContainsFunc(previewCues, func(cue *regexp.Regexp) bool { return cue.MatchString(line) })
}

// isTableHead reports whether a line has only the names of fields, as in "Name First name DOB".
func isTableHead(line string) bool {
	words := NameWords(line)
	return len(words) > 2 && !slices.ContainsFunc(words[:3], func(word string) bool { return !slices.Contains(otherFields, word) })
}

// soleName returns the name that Named finds on one of the first pages, or "" if a page names somebody else.
func soleName(pages []string) string {
	var first NamedPage
	for i, page := range pages {
		switch named, ok := Text(page).Named(); {
		case ok && first.Name == "":
			first = named
		case ok && named.Differs(first), first.Name == "" && i+1 >= previewPages:
			return ""
		}
	}
	return first.Name
}

// isBatch reports whether the lines that match cue name different people on different pages. Two
// names that share a word count as one, because a name may be misread or reordered.
func isBatch(pages []string, cue *regexp.Regexp) bool {
	var first []string
	others := 0
	for _, page := range pages {
		name := nameAfter(strings.Split(page, string(lineEnd)), cue)
		if len(first) == 0 {
			first = name
		} else if len(name) > 0 && !slices.ContainsFunc(name, func(word string) bool { return slices.Contains(first, word) }) {
			others++
		}
	}
	return others > 1 || others == 1 && cue != subjectCue // a cover page may word the subject differently
}

// nameAfter returns the two words that follow the label in the first line that matches cue.
func nameAfter(lines []string, cue *regexp.Regexp) []string {
	i := slices.IndexFunc(lines, cue.MatchString)
	if i < 0 {
		return nil
	}
	text := normalize(strings.Join(lines[i:min(i+2, len(lines))], " "))
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
	words = slices.DeleteFunc(words[min(len(words), 1):], func(word string) bool { return len(word) < 3 || word == "name" })
	return words[:min(len(words), 2)]
}

// isProse reports whether a line has a few letters and little else, unlike a misread logo.
func isProse(line string) bool {
	letters, others := 0, 0
	for _, r := range line {
		if unicode.IsLetter(r) {
			letters++
		} else {
			others++
		}
	}
	return letters >= 5 && letters > others
}

// previewPrefix starts the entry that holds the preview of a text. It sorts before firstTerm, so no
// search reaches it, and it is merged and removed like the text's terms.
func previewPrefix(key TextKey) string {
	return string(binary.BigEndian.AppendUint64([]byte{0}, uint64(key)))
}

// Preview returns the result of Text.Preview for an indexed text, or else "". x may be nil.
func (x *TextIndex) Preview(key TextKey) string {
	preview, _ := x.Describe(key)
	return preview
}

// Describe is like Preview, and also returns the caption. A text that release 0.7 has indexed has none.
func (x *TextIndex) Describe(key TextKey) (preview string, caption Caption) {
	if x == nil {
		return "", caption
	}
	x.load()
	x.mu.RLock()
	defer x.mu.RUnlock()
	n, ok := x.ordinals[key]
	if !ok {
		return "", caption
	}
	c, err := x.homes[n].openCursor()
	if err != nil {
		return "", caption // a damaged file is indexed again
	}
	defer c.file.Close()
	c.seek(previewPrefix(key))
	preview, ok = strings.CutPrefix(string(c.term), previewPrefix(key))
	if !ok {
		return "", caption
	}
	c.next()
	if both, ok := strings.CutPrefix(string(c.term), captionPrefix(key)); ok {
		caption.Heading, caption.Person, _ = strings.Cut(both, "\n")
	}
	return preview, caption
}
