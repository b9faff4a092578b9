package inventory

import (
	"image"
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

func TestScatteredLetters(t *testing.T) {
	for page, absent := range map[string]int{"Tel 25 Доза 25 мл мг": 0, "Tel 25 Доза мл": 1} {
		if got := (&Text{Passages: []string{"Доза 25мг", "мл"}}).Check([]Word{{Text: page, Page: 1}}); len(got) != absent {
			t.Errorf("%q: got %v, want %d items", page, got, absent)
		}
	}
}

func TestCoveredPageNumber(t *testing.T) {
	for y, want := range map[int]int{40: 0, 400: 1} {
		if got := new(Text).Check([]Word{{Text: "2", Page: 2, Ink: Cut, Box: image.Rect(300, y, 306, y+10)}}); len(got) != want {
			t.Errorf("at a height of %d points: got %v, want %d items", y, got, want)
		}
	}
}

func TestWordWrappedAtHyphen(t *testing.T) {
	for page, absent := range map[string]int{"a follow- 60 hours up visit": 0, "a follow- 60 hours visit": 1, "a 60 hours up visit": 1} {
		if got := (&Text{Passages: []string{"a follow-up visit", "60 hours"}}).Check([]Word{{Text: page, Page: 1}}); len(got) != absent {
			t.Errorf("%q: got %v, want %d items", page, got, absent)
		}
	}
}
