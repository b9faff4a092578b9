package threshold

import (
	"math"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// skewed returns a page whose rows slope by one pixel in every run, as on a crooked scan.
func skewed(g Gray, run float64) Gray {
	out := paper(g.Width, g.Height, 255)
	for x := range g.Width {
		whole, part := math.Modf(float64(x) / run)
		for y := int(whole) + 1; y < g.Height; y++ {
			out.Row(y)[x] = uint8(float64(g.Row(y - int(whole))[x])*(1-part) + float64(g.Row(y - int(whole) - 1)[x])*part)
		}
	}
	return out
}

// TestScannedShading checks that a shaded block on tinted paper is not whitened like a
// shadow.
func TestScannedShading(t *testing.T) {
	for _, grey := range []uint8{170, 190, 215} {
		g := paper(900, 800, 255)
		g.write(60, 40, 840, 200, 0)
		for k := range 8 { // a soft edge
			g.fill(float64(200+k), float64(300+k), float64(700-k), float64(600-k), 255-uint8((255-int(grey))*(k+1)/8))
		}
		b := Page(seen(skewed(g, 60), 225, 20, 1), t4.Fine, Auto)
		if shaded, blank := black(b, 300, 400, 600, 520), black(b, 300, 680, 600, 760); shaded < 0.02 || blank > 0 {
			t.Errorf("grey %d: %.3f of the block is black, and %.3f of the paper", grey, shaded, blank)
		}
	}
}

// TestFilledBoxes checks that a grey-filled check box differs from an empty one.
func TestFilledBoxes(t *testing.T) {
	for _, grey := range []uint8{136, 170, 210, 255} {
		for side := 17; side <= 36; side++ {
			g, at := paper(200, 200, 255), 60+side%8
			from, to := float64(at), float64(at+side)
			g.fill(from-2, from-2, to+2, to+2, 0)
			g.fill(from, from, to, to, grey)
			share := black(Page(g, t4.Fine, Auto), at+1, at+1, at+side-1, at+side-1)
			if grey == 255 && share > 0 || grey < 255 && share < 0.1 {
				t.Errorf("grey %d, %d pixels wide: %.3f is black", grey, side, share)
			}
		}
	}
}

// TestObscured checks that black text on a dark fill is reported, but not bold black shapes
// with soft edges, such as an enlarged logo.
func TestObscured(t *testing.T) {
	g := paper(600, 900, 255)
	g.write(60, 300, 540, 800, 0)
	g.fill(40, 40, 560, 200, 76)
	g.write(60, 60, 540, 180, 0)
	if _, c := Render(g, g.bounds(), t4.Fine, Auto); !c.Obscured {
		t.Error("black on red is not reported")
	}
	for width := 16.0; width < 40; width++ {
		g := paper(600, 900, 255)
		for x := 40.0; x < 520; x += 81 {
			for k := range 8 {
				inset := float64(k)
				g.fill(x+inset, 60+inset, x+width+8-inset, 220-inset, uint8(140-20*k))
			}
		}
		if _, c := Render(g, g.bounds(), t4.Fine, Auto); c.Obscured {
			t.Errorf("strokes of %v pixels are reported", width)
		}
	}
}

// TestShadedRowsOfTurnedTable covers rows of 2.6 mm, as with 6-point type.
func TestShadedRowsOfTurnedTable(t *testing.T) {
	const pitch, rows = 21, 12
	g := paper(800, 800, 255)
	for row := range rows + 1 {
		x := float64(100 + row*pitch)
		if row%3 == 1 {
			g.fill(x, 100, x+pitch, 400, 180)
		}
		g.fill(x, 100, x+2, 400, 0)
	}
	b := Page(g, t4.Fine, Auto)
	for row := range rows {
		if x := 100 + row*pitch; (black(b, x+3, 150, x+pitch-1, 350) > 0) != (row%3 == 1) {
			t.Errorf("row %d has the wrong shading", row)
		}
	}
}

func TestBarInFineGrid(t *testing.T) {
	g := paper(800, 600, 255)
	g.fill(100, 100, 300, 120, 166)
	for at := 60.0; at < 400; at += 20 {
		g.fill(at, 60, at+2, 380, 0)
		g.fill(60, at, 380, at+2, 0)
	}
	b := Page(g, t4.Fine, Auto)
	for x := 82; x < 320; x += 20 {
		if share, filled := black(b, x, 102, x+18, 120), x > 100 && x < 300; filled != (share > 0.2) {
			t.Errorf("the cell at %d is %.2f black, filled: %t", x, share, filled)
		}
	}
}

func TestThinBarBesideInk(t *testing.T) {
	g := paper(800, 600, 255)
	g.fill(100, 100, 400, 112, 150)
	g.fill(90, 96, 93, 116, 0)
	g.fill(100, 200, 400, 216, 150) // highlighter
	g.fill(200, 203, 202, 213, 0)
	if b := Page(g, t4.Fine, Auto); black(b, 100, 100, 400, 112) < 1 || black(b, 196, 203, 200, 213) > 0 {
		t.Error("the bar is not black from end to end, or the highlighter covers its text")
	}
}

func TestIsUniform(t *testing.T) {
	const width, height = 150, 3
	for _, fill := range []uint8{0, 0xff} {
		for odd := range width { // the column of the only other pixel, which is in the last row
			b := t4.NewBitmap(width, height)
			for i := range b.Pix {
				b.Pix[i] = fill
			}
			b.Row(height - 1)[odd/8] ^= 0x80 >> (odd % 8)
			for x := -10; x < width+10; x++ {
				for _, rx := range []int{0, 4, 40} {
					if got, want := isUniform(b, x, 1, rx, 2, fill), abs(x-odd) > rx; got != want || !isUniform(b, x, 0, rx, 1, fill) {
						t.Fatalf("fill %#x, pixel at %d: wrong result within %d of %d", fill, odd, rx, x)
					}
				}
			}
		}
	}
}
