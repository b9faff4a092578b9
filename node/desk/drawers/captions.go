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
)

// Words of captions, in the languages of the web client.
var (
	// filler matches text that does not distinguish one number from another.
	filler    = regexp.MustCompile(`^(n|no|nº|nro|n[uú]m|n[uú]m[eé]ro|s|of|the|de|del|der|des|du|番|号)$|(number|nummer|nr|id|番号)$`)
	telephone = regexp.MustCompile(`^(t[eé]l|ruf|handy|cell|portable|m[oó][bv]ile?)$|t[eé]l[eé]f|phone|fax|電話`)
)

// captionOf returns the text to the left of words[i]. It goes by position, because text recognition may read the
// columns of a form as separate lines. degrees turns the page upright.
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
	var texts []string
	for _, w := range row {
		texts = append(texts, w.Text)
	}
	return strings.Join(append(texts, attachedCaption(words[i].Text)), " ")
}

// attachedCaption returns the caption at the start of a word such as "No:1234567", or "".
func attachedCaption(word string) string {
	return word[:strings.LastIndexAny(word, ":#=")+1]
}

// namesField reports whether a caption ends with a field's name, or with one of the alternatives in a name such as
// "Patient/MRN". The caption "Phone of the patient" does not name the field "Patient".
func namesField(caption, field string) bool {
	terms := captionTerms(caption)
	for name := range strings.FieldsFuncSeq(field, func(r rune) bool { return r == '/' || r == '(' }) {
		want := captionTerms(name)
		start := len(terms) - len(want)
		if len(want) == 0 || start < 0 || !slices.EqualFunc(terms[start:], want, sameTerm) {
			continue
		}
		if start == 0 || !telephone.MatchString(terms[start-1]) {
			return true
		}
	}
	return false
}

// captionTerms returns the words and numbers of text in lower case, without fillers.
func captionTerms(text string) (terms []string) {
	separator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), separator) {
		term := filler.ReplaceAllString(word, "")
		if term != "" {
			terms = append(terms, term)
		}
	}
	return terms
}

// sameTerm reports whether a printed term is a name, its abbreviation, or the name with an ending.
func sameTerm(printed, name string) bool {
	if min(len(printed), len(name)) < minAbbreviation {
		return printed == name
	}
	ending, ok := strings.CutPrefix(printed, name)
	return ok && len(ending) <= maxEnding || strings.HasPrefix(name, printed)
}
