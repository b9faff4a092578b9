package threshold

import (
	"image"
	"math"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/scale"
)

func TestCloseUp(t *testing.T) {
	for _, zoom := range []int{4, 6, 8} {
		for _, ink := range []uint8{60, 120, 165} {
			small := paper(160, 120, 250)
			small.write(10, 10, 150, 110, ink)
			g := Gray{Width: 160 * zoom, Height: 120 * zoom, Stride: 160 * zoom}
			s := scale.New(160, 120, g.Width, g.Height, func(row []uint8) error { g.Pix = append(g.Pix, row...); return nil })
			for y := range small.Height {
				_ = s.Push(small.Row(y))
			}
			b := Page(g, t4.Fine, Auto)
			for at := range small.pixels(small.bounds()) {
				if v := small.Row(at.Y)[at.X]; (v == ink || v == 250) && isBlack(b, at.X*zoom+zoom/2, at.Y*zoom+zoom/2) != (v == ink) {
					t.Errorf("ink %d, enlarged %d times: grey %d at %v has the wrong colour", ink, zoom, v, at)
					break
				}
			}
		}
	}
}

// narrowWords paints a line of strokes that are as close as those of type.
func (g Gray) narrowWords(left, top, right float64, v uint8) {
	for x := left; x < right; x += 9 {
		g.fill(x, top, x+3, top+20, v)
	}
}

func TestSafetyPaper(t *testing.T) {
	plain, safety := paper(600, 400, 255), paper(600, 400, 255)
	for at := range safety.pixels(safety.bounds()) {
		if (at.Y+int(20+20*math.Sin(float64(at.X)/30)))%14 < 2 {
			safety.Row(at.Y)[at.X] = 190
		}
	}
	ink := func(g Gray) float64 {
		g.narrowWords(100, 200, 500, 0)
		return black(Page(g, t4.Fine, Auto), 90, 190, 510, 230)
	}
	if got, want := ink(safety), ink(plain); got != want {
		t.Errorf("the line is %.3f black, and %.3f on white paper", got, want)
	}
}

// TestPaleWritingIsNoPattern covers a faded paragraph with a black line of text, and a stroke across it.
func TestPaleWritingIsNoPattern(t *testing.T) {
	g := paper(600, 400, 255)
	for y := 40.0; y < 340; y += 28 {
		g.narrowWords(40, y, 560, 190)
	}
	g.narrowWords(40, 180, 300, 0)
	g.fill(20, 100, 580, 103, 0)
	b := Page(g, t4.Fine, Auto)
	for at := range g.pixels(g.bounds()) {
		if g.Row(at.Y)[at.X] == 190 && !isInk(b, at) && !at.In(image.Rect(0, 98, 600, 105)) {
			t.Fatalf("the pale stroke at %v is lost", at)
		}
	}
}

// TestStampOnPaleWriting checks that the lines beside a stamp stay whole, and that the rest is reported.
func TestStampOnPaleWriting(t *testing.T) {
	g := paper(900, 700, 255)
	for y := 140.0; y < 440; y += 28 {
		g.narrowWords(140, y, 660, 190)
	}
	for x := 204.0; x < 500; x += 13 {
		g.fill(x, 262, x+4, 290, 0)
	}
	b, c := Render(g, g.bounds(), t4.Fine, Auto)
	if !c.Cleared {
		t.Error("the erased strokes are not reported")
	}
	for at := range g.pixels(g.bounds()) {
		if g.Row(at.Y)[at.X] == 190 && !isInk(b, at) && !at.In(image.Rect(184, 248, 520, 304)) {
			t.Fatalf("the pale stroke at %v is lost", at)
		}
	}
}

func TestPaleColumnRule(t *testing.T) {
	g := paper(600, 900, 255)
	for y := 100.0; y < 400; y += 80 {
		g.fill(40, y, 560, y+40, 238)
		g.narrowWords(200, y+10, 295, 0)
	}
	g.fill(301, 60, 302, 440, 222)
	if got := black(Page(g, t4.Fine, Auto), 301, 60, 302, 440); got < 1 {
		t.Errorf("only %.2f of the rule is drawn", got)
	}
}

func TestDesignedBorder(t *testing.T) {
	g := paper(800, 1000, 40)
	g.fill(0, 0, 200, 60, 170)
	g.fill(100, 100, 700, 900, 240)
	g.write(160, 200, 640, 600, 0)
	if b, c := Render(g, g.bounds(), t4.Fine, Auto); c.Cropped || black(b, 0, 100, 90, 900) < 1 {
		t.Error("the border is taken for a desk")
	}
}

func TestObscuredWord(t *testing.T) {
	for _, word := range []bool{false, true} {
		g := paper(600, 900, 255)
		g.fill(40, 40, 560, 200, 76)
		for x := 60.0; x < 540; x += 40 {
			g.fill(x, 180, x+30, 183, 0)
		}
		if word {
			g.narrowWords(100, 80, 200, 0)
		}
		if _, c := Render(g, g.bounds(), t4.Fine, Auto); c.ObscuredWord != word {
			t.Errorf("ObscuredWord is %t, want %t", c.ObscuredWord, word)
		}
	}
}
