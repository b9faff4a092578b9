package inventory

import (
	"strings"
	"testing"
)

func TestWordAcrossPages(t *testing.T) {
	for pages, absent := range map[string]int{
		"a venti- Footer\fHeader lator": 0,
		"a venti- Footer\fHeader":       1,
		"a venti- Footer lator":         1,
	} {
		var words []Word
		for i, page := range strings.Split(pages, "\f") {
			for text := range strings.FieldsSeq(page) {
				words = append(words, Word{Text: text, Page: i + 1})
			}
		}
		if got := (&Text{Passages: []string{"a ventilator"}}).Check(words); len(got) != absent {
			t.Errorf("%q: got %v, want %d items", pages, got, absent)
		}
	}
}
