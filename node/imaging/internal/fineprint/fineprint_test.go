package fineprint

import "testing"

func TestSummarize(t *testing.T) {
	for _, c := range []struct {
		name   string
		pixels []uint8
		want   segment
	}{
		{"ripples", []uint8{200, 212, 188, 212, 188}, segment{}},
		{"edge", []uint8{250, 120, 10, 20}, segment{0, 10, 250}},
		{"dark strokes", []uint8{250, 90, 30, 240, 255, 60, 250}, segment{2, 30, 255}},
		{"light stroke", []uint8{20, 200, 220, 10}, segment{1, 10, 220}},
		{"merged strokes", []uint8{250, 50, 74, 50, 250}, segment{1, 50, 250}},
		{"barely separate strokes", []uint8{250, 50, 75, 50, 250}, segment{2, 50, 250}},
		{"over the limit", []uint8{255, 0, 255, 0, 255, 0, 255, 0, 255}, segment{3, 0, 255}},
	} {
		if got := summarize(c.pixels, 3); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
