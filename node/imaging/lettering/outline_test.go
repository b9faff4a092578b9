package lettering

import (
	"bytes"
	"math"
	"testing"
)

func TestOutline(t *testing.T) {
	fonts := load(t)
	h, ok := fonts.Outline('H', false)
	if !ok || math.Abs(h.Box[3]-723) > 2 || h.Box[1] != 0 || h.Advance < h.Box[2] || !bytes.HasSuffix(h.Path, []byte("h\n")) {
		t.Errorf("H is %+v, %v", h, ok)
	}
	if space, ok := fonts.Outline(' ', true); !ok || len(space.Path) != 0 || space.Advance == 0 {
		t.Errorf("a blank is %+v, %v", space, ok)
	}
	if _, ok := fonts.Outline('漢', false); ok {
		t.Error("there is an outline of a letter that no font has")
	}
}

func TestVisual(t *testing.T) {
	for line, want := range map[string]string{
		"":             "",
		"Title 12":     "Title 12",
		"To אבג 12":    "To 12 גבא",
		"אבג (x) last": "גבא (x) last",
		"אבג (ד) 1.5!": "1.5 (ד) גבא!",
		"אב 50% last":  "50% בא last",
		"a\nאב":        "a\nבא",
		"אבג דה":       "הד גבא",
		"אבג (ד) last": "(ד) גבא last",
		"first (אב) ג": "first (בא) ג",
		"e\u0301":      "é",
	} {
		if got := Visual(line); got != want {
			t.Errorf("%q becomes %q, want %q", line, got, want)
		}
	}
}
