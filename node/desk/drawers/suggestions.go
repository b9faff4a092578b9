package drawers

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	maxValueWords = 4
	maxPageValues = 8 // for each field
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
			for _, s := range valuesOn(page.Words, match) {
				s.Field, s.Page = field.Name, i+1
				found = append(found, s)
			}
		}
	}
	return found, state, nil
}

// valuesOn returns the first place of each value among the words of a page.
func valuesOn(words []fax.PageWord, match func(string) string) (found []fax.FieldSuggestion) {
	for i := 0; i < len(words) && len(found) < maxPageValues; {
		s, n := valueAt(words[i:], match)
		if n > 0 && !slices.ContainsFunc(found, func(old fax.FieldSuggestion) bool { return old.Value == s.Value }) {
			s.Partial = splitsNumber(words, i) || splitsNumber(words, i+n)
			found = append(found, s)
		}
		i += max(n, 1)
	}
	return found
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
// words of one line, without punctuation and without a label such as "No:".
func valueAt(words []fax.PageWord, match func(string) string) (s fax.FieldSuggestion, n int) {
	text, box := "", words[0].Box
	for i, w := range words[:min(len(words), maxValueWords)] {
		if w.Line != words[0].Line {
			break
		}
		text, box = strings.TrimSpace(text+" "+w.Text), enclosing(box, w.Box)
		afterLabel := text[strings.LastIndexAny(words[0].Text, ":#=")+1:]
		for _, candidate := range []string{afterLabel, text} {
			value := match(strings.Trim(candidate, `.,;:()[]"'|`))
			if value != "" {
				s, n = fax.FieldSuggestion{Value: value, Box: box}, i+1
			}
		}
	}
	return s, n
}

func enclosing(a, b fax.Box) fax.Box {
	x, y := min(a.X, b.X), min(a.Y, b.Y)
	return fax.Box{X: x, Y: y, W: max(a.X+a.W, b.X+b.W) - x, H: max(a.Y+a.H, b.Y+b.H) - y}
}
