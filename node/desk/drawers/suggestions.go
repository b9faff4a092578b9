package drawers

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	maxValueWords   = 4
	maxCaptionWords = 4  // of the field that follows a value, with the start of its own value
	maxPageValues   = 8  // for each field
	maxPagePlaces   = 64 // whose caption is looked up, for each field
)

// SuggestFields returns the text in a fax that fits the patterns and choices of a destination's fields, and the
// state of the fax's reading.
func (d Drawers) SuggestFields(ctx context.Context, id, destination string) ([]fax.FieldSuggestion, fax.ReadingState, error) {
	t, err := d.usableDestination(ctx, destination)
	if err != nil {
		return nil, "", err
	}
	state, reading, err := d.OpenReading(ctx, id)
	if reading == nil {
		return nil, state, err
	}
	var found []fax.FieldSuggestion
	for _, field := range t.Fields {
		if field.Pattern == "" && len(field.Choices) == 0 {
			continue
		}
		match := field.Matcher()
		for i, page := range reading.Pages {
			for _, s := range valuesOn(page, field, match) {
				s.Field, s.Page = field.Name, i+1
				found = append(found, s)
			}
		}
	}
	return found, state, nil
}

// valuesOn returns one place of each value of a field on a page: the first that is not doubtful, or else the first.
func valuesOn(page fax.PageReading, field fax.FilingField, match func(string) string) (found []fax.FieldSuggestion) {
	for i, places := 0, 0; i < len(page.Words) && len(found) < maxPageValues; {
		s, n := valueAt(page.Words[i:], match)
		if n == 0 {
			i++
			continue
		}
		places++
		s.Doubtful = places > maxPagePlaces || doubtful(page, i, n, field, s.Value)
		earlier := slices.IndexFunc(found, func(old fax.FieldSuggestion) bool { return old.Value == s.Value })
		if earlier < 0 {
			found = append(found, s)
		} else if found[earlier].Doubtful && !s.Doubtful {
			found[earlier] = s
		}
		i += n
	}
	return found
}

var (
	bracketed = regexp.MustCompile(`^[(\[{] ?\pL`)                   // as in "1234567 (mother)"
	nextField = regexp.MustCompile(`^[|/ ]*(\d|\pL[\pL .'-]*[:\d])`) // as in "Born: 03.04.1950" or "42 years"
	plainEnd  = regexp.MustCompile(`\pL[\s.:]*$`)                    // of a caption without a check box
)

// doubtful reports whether the value in the n words from page.Words[i] may fit the field only by chance. Digits could
// be a telephone or order number, even after "Patient:", and a remark may give them to somebody else. A choice could be
// any word of a sentence, head a section, or label a check box.
func doubtful(page fax.PageReading, i, n int, field fax.FilingField, value string) bool {
	caption := captionOf(page.Words, i, page.Turn())
	named := namesField(caption, field.Name)
	next := textOn(page.Words[i].Line, page.Words[i+n:min(i+n+maxCaptionWords, len(page.Words))])
	switch {
	case splitsNumber(page.Words, i) || splitsNumber(page.Words, i+n), bracketed.MatchString(next):
		return true
	case len(field.Choices) > 0:
		return !named || next != "" || !plainEnd.MatchString(caption)
	case strings.Trim(value, "0123456789 ") == "":
		remarked := hasLetter(next) && !nextField.MatchString(next) && !startsColumn(page, i+n)
		return !named || !namesNumber(caption, field.Name) || remarked
	}
	return !named && !hasLetter(value)
}

// startsColumn reports whether a wide space separates page.Words[i] from the word before it.
func startsColumn(page fax.PageReading, i int) bool {
	left, right := page.Words[i-1].Box.Rotated(page.Turn()), page.Words[i].Box.Rotated(page.Turn())
	return right.X-left.X-left.W > maxSpace*left.H
}

// The two sides of a space within a number, such as "(030) 5550199" or "089 / 6623410". A date is no group of digits.
// Text recognition may read a hyphen as one or several dashes.
var (
	digitsBefore = regexp.MustCompile(`(^|[ ():#=+\pL])\d+\)?( ?[/\p{Pd}]+)?$`)
	digitsAfter  = regexp.MustCompile(`^([/\p{Pd}]+ ?)?\d+[.,;:)]*( |$)`)
)

// splitsNumber reports whether the space before words[i] may be within a number.
func splitsNumber(words []fax.PageWord, i int) bool {
	if i == 0 || i == len(words) {
		return false
	}
	line := words[i].Line
	before, after := textOn(line, words[max(i-2, 0):i]), textOn(line, words[i:min(i+2, len(words))])
	return digitsBefore.MatchString(before) && digitsAfter.MatchString(after)
}

// textOn joins those of the words that are on a line.
func textOn(line int, words []fax.PageWord) string {
	var texts []string
	for _, w := range words {
		if w.Line == line {
			texts = append(texts, w.Text)
		}
	}
	return strings.Join(texts, " ")
}

// valueAt returns the longest value at the start of words and its number of words, or 0. A value consists of whole
// words of one line, without punctuation and without a caption such as "No:".
func valueAt(words []fax.PageWord, match func(string) string) (s fax.FieldSuggestion, n int) {
	text, box := "", words[0].Box
	for i, w := range words[:min(len(words), maxValueWords)] {
		if w.Line != words[0].Line {
			break
		}
		text, box = strings.TrimSpace(text+" "+w.Text), box.Union(w.Box)
		afterCaption := text[len(attachedCaption(words[0].Text)):]
		for _, candidate := range []string{afterCaption, text} {
			value := match(strings.Trim(candidate, `.,;:()[]"'|`))
			if value != "" {
				s, n = fax.FieldSuggestion{Value: value, Box: box}, i+1
			}
		}
	}
	return s, n
}
