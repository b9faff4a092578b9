package drawers

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	minAbbreviation = 3 // bytes, as in "Pat."
	maxEnding       = 2 // bytes that a word may add to a name, as in "Patienten"
	maxSpace        = 2 // heights of a word; a wider space separates two columns
)

// Words of captions, in the languages of the web client.
var (
	numberWord = regexp.MustCompile(`^(n|no|nº|nro|n[uú]m|n[uú]m[eé]ro|番|号)$|(number|nummer|nr|id|番号)$`)
	particle   = regexp.MustCompile(`^(s|of|the|de|del|der|des|du)$`)
	acronym    = regexp.MustCompile(`^\p{Lu}{2,4}$`)
)

// captionOf returns the text to the left of words[i]. It goes by position, because text recognition may read the
// columns of a form as separate lines. A tab separates those columns. degrees turns the page upright.
func captionOf(words []fax.PageWord, i, degrees int) string {
	value := words[i].Box.Rotated(degrees)
	var row []fax.PageWord
	for _, w := range words {
		w.Box = w.Box.Rotated(degrees)
		middle := w.Box.Y + w.Box.H/2
		sameRow := w.Line == words[i].Line || value.Y <= middle && middle < value.Y+value.H
		if sameRow && w.Box.X < value.X {
			row = append(row, w)
		}
	}
	slices.SortFunc(row, func(a, b fax.PageWord) int { return cmp.Compare(a.Box.X, b.Box.X) })
	var caption strings.Builder
	for k, w := range row {
		space := " "
		if k+1 < len(row) && row[k+1].Box.X-w.Box.X-w.Box.W > maxSpace*value.H && hasLetter(row[k+1].Text) {
			space = "\t"
		}
		caption.WriteString(w.Text + space)
	}
	return caption.String() + attachedCaption(words[i].Text)
}

// attachedCaption returns the caption at the start of a word such as "No:1234567", or "".
func attachedCaption(word string) string {
	return word[:strings.LastIndexAny(word, ":#=")+1]
}

// namesField reports whether a caption ends with a field's name, or with one of the alternatives in a name such as
// "Patient/MRN". A word before the name may change its meaning, as in "Mother's patient ID". It is allowed only in
// another column or before a comma, and if a word such as "number" follows the name.
func namesField(caption, field string) bool {
	terms, numbered := captionTerms(caption)
	if numbered {
		terms, _ = captionTerms(caption[strings.LastIndexAny(caption, "\t,;|")+1:])
	}
	for name := range strings.FieldsFuncSeq(field, func(r rune) bool { return r == '/' || r == '(' }) {
		want, _ := captionTerms(name)
		start := len(terms) - len(want)
		if len(want) == 0 || start < 0 || !slices.EqualFunc(terms[start:], want, sameTerm) {
			continue
		}
		if start == 0 || !hasLetter(terms[start-1]) {
			return true
		}
	}
	return false
}

// namesNumber reports whether a caption announces an identifier, by "#", a word such as "number", or an acronym such as "MRN"
// from the field's name. It ignores the text up to the last digit, which belongs to another value.
func namesNumber(caption, field string) bool {
	names, _ := captionTerms(field)
	caption = caption[strings.LastIndexAny(caption, "0123456789")+1:]
	words := strings.FieldsFunc(caption, func(r rune) bool { return !unicode.IsLetter(r) })
	return strings.Contains(caption, "#") || slices.ContainsFunc(words, func(word string) bool {
		lower := strings.ToLower(word)
		return acronym.MatchString(word) && slices.Contains(names, lower) || numberWord.MatchString(lower)
	})
}

// captionTerms returns the words and numbers of text in lower case, without particles and words such as "number".
// numbered reports whether text ends with one of the latter.
func captionTerms(text string) (terms []string, numbered bool) {
	separator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), separator) {
		term := numberWord.ReplaceAllString(word, "")
		numbered = term != word
		if term != "" && !particle.MatchString(term) {
			terms = append(terms, term)
		}
	}
	return terms, numbered
}

func hasLetter(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }

// sameTerm reports whether a printed term is a name, its abbreviation, or the name with an ending.
func sameTerm(printed, name string) bool {
	if min(len(printed), len(name)) < minAbbreviation {
		return printed == name
	}
	ending, ok := strings.CutPrefix(printed, name)
	return ok && len(ending) <= maxEnding || strings.HasPrefix(name, printed)
}
