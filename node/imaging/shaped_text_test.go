package imaging

import (
	"bytes"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

func TestRightToLeftText(t *testing.T) {
	requirePeer(t, "fc-list") // fontconfig brings DejaVu
	fonts, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	opt := Options{Fonts: fonts.WithFallback(lettering.SystemDirs()...)}
	// change returns the first pixel column in which the pages of two texts differ.
	change := func(a, b string) int {
		info, one := faxOf(t, []byte(a), opt)
		_, other := faxOf(t, []byte(b), opt)
		checkNotes(t, a, info.Notes, "")
		for x := 0; !bytes.Equal(one[0].Pix, other[0].Pix); x++ {
			for y := range 200 {
				if blackAt(one[0], x, y) != blackAt(other[0], x, y) {
					return x
				}
			}
		}
		return -1
	}
	for _, c := range []struct{ name, text, left, right string }{
		{"words", "אב 1 גד 2", "אב 1 גד 7", "אב 7 גד 2"},
		{"digits", "אב 1.2", "אב 7.2", "אב 1.7"},
		{"telephone", "هاتف +20 2 345 678", "هاتف +70 2 345 678", "هاتف +20 2 345 677"},
		{"ruled columns", "אב | 1 | 2", "אב | 7 | 2", "אב | 1 | 7"},
		{"spaced columns", "A\tB\tC\nאב\t1\t2", "A\tB\tC\nאב\t7\t2", "A\tB\tC\nאב\t1\t7"},
		{"stray spaces", "אב  1  2", "אב  1  7", "אב  7  2"},
		{"marked groups", "אב \u206611 22\u2069", "אב \u206617 22\u2069", "אב \u206611 27\u2069"},
		{"after a telephone", "אב +20 234 567, 1", "אב +20 234 567, 7", "אב +70 234 567, 1"},
	} {
		if left, right := change(c.text, c.left), change(c.text, c.right); left < 0 || left >= right {
			t.Errorf("%s: the left digit is at %d, and the right one at %d", c.name, left, right)
		}
	}
	if at := change("محمد", "\uFEE3\uFEA4\uFEE4\uFEAA"); at >= 0 {
		t.Errorf("Arabic letters differ from their joined forms at %d", at)
	}
}
