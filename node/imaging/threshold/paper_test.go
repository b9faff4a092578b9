package threshold

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	testground "github.com/faxmesh/faxmesh/test/ground"
)

// seen returns a simulated scan: paper and ink of given greys, with noise.
func seen(g Gray, paper, ink, noise float64) Gray {
	r := rand.New(rand.NewPCG(7, 9))
	out := NewGray(g.Width, g.Height)
	for i, v := range g.Pix {
		out.Pix[i] = uint8(min(255, max(0, ink+(paper-ink)*float64(v)/255+r.NormFloat64()*noise)))
	}
	return out
}

// TestWeakInk checks that text renders like black on white for any paper and ink.
func TestWeakInk(t *testing.T) {
	testground.Long(t)
	testground.Bulk(t)
	clean := paper(1000, 600, 255)
	clean.write(100, 100, 700, 400, 0)
	want := Page(Gray{clean.Width, clean.Height, clean.Stride, append([]uint8(nil), clean.Pix...)}, t4.Fine, Text)
	for _, c := range []struct {
		name              string
		paper, ink, noise float64
	}{
		{"thin toner", 245, 150, 3}, {"pencil on white", 255, 190, 0}, {"recycled paper", 165, 60, 6}, {"dim room", 95, 25, 3},
		{"very dim room", 50, 12, 1}, {"dark screen", 20, 240, 0}, {"grey on a dark screen", 30, 130, 0},
	} {
		for _, mode := range []Kind{Auto, Text} {
			got := Page(seen(clean, c.paper, c.ink, c.noise), t4.Fine, mode)
			differ := 0
			for y := range got.Height {
				for x := range got.Width {
					if isBlack(got, x, y) != isBlack(want, x, y) {
						differ++
					}
				}
			}
			if differ > 600*1000/100 {
				t.Errorf("%s, kind %d: %d pixels differ from black on white", c.name, mode, differ)
			}
		}
	}
}

// TestMillimetrePaper checks that a curve on graph paper is kept and that only the major
// lines remain, as dots.
func TestMillimetrePaper(t *testing.T) {
	testground.Bulk(t)
	g := paper(1728, 1200, 255)
	for i := range 150 {
		wide, grey := 1.0, uint8(205)
		if i%5 == 0 {
			wide, grey = 3, 165
		}
		g.fill(float64(200+i*8), 100, float64(200+i*8)+wide, 1100, grey)
		if i < 125 {
			g.fill(200, float64(100+i*8), 1400, float64(100+i*8)+wide, grey)
		}
	}
	for x := 210; x < 1390; x++ {
		y := 600 + 100*math.Sin(float64(x)/40)
		g.fill(float64(x), y, float64(x+1), y+4, 0)
	}
	b := Page(g, t4.Fine, Auto)
	if share := black(b, 300, 150, 1300, 450); share == 0 || share > 0.03 {
		t.Errorf("%.3f of the paper is black", share)
	}
	for x := 220; x < 1380; x++ {
		if y := int(602 + 100*math.Sin(float64(x)/40)); !isBlack(b, x, y) {
			t.Fatalf("the curve is broken at %d", x)
		}
	}
}

// TestTable checks that the table around a photographed sheet becomes white, while a
// photograph on it is kept.
func TestTable(t *testing.T) {
	testground.Bulk(t)
	g := paper(1728, 2200, 40)
	g.fill(150, 130, 1600, 2080, 180)
	g.write(300, 300, 1500, 1200, 30)
	for y := 1400; y < 1900; y++ {
		for x := 400; x < 1100; x++ {
			g.Row(y)[x] = uint8(100 + 60*math.Sin(float64(x)/30)*math.Cos(float64(y)/35))
		}
	}
	b := Page(seen(g, 255, 0, 2), t4.Fine, Auto)
	if share := black(b, 0, 0, 100, 2200); share > 0 {
		t.Errorf("%.3f of the table is black", share)
	}
	if share := black(b, 450, 1450, 1050, 1850); share < 0.3 {
		t.Errorf("%.3f of the photograph is black", share)
	}
	if share := black(b, 300, 300, 1500, 1200); share < 0.08 || share > 0.3 {
		t.Errorf("%.3f of the text is black", share)
	}
}

// TestSignInScene checks that the dark parts of a photograph are kept if it shows a small
// written sign among other things. The same sign alone is a sheet on a table.
func TestSignInScene(t *testing.T) {
	testground.Bulk(t)
	for _, scene := range []bool{false, true} {
		g := paper(1728, 2200, 40)
		g.fill(200, 1200, 1000, 2000, 240)
		g.write(300, 1300, 900, 1900, 30)
		for y := 300; scene && y < 800; y++ {
			for x := 900; x < 1400; x++ {
				g.Row(y)[x] = uint8(150 + 80*math.Sin(float64(x)/30)*math.Cos(float64(y)/35))
			}
		}
		if share := black(Page(seen(g, 255, 0, 2), t4.Fine, Auto), 50, 50, 600, 900); (share > 0.5) != scene {
			t.Errorf("with other objects %v: %.3f of the dark area is black", scene, share)
		}
	}
}

// TestFur checks that a smooth area of a photograph with dark hairs is not mistaken for
// written paper.
func TestFur(t *testing.T) {
	testground.Bulk(t)
	g := NewGray(1728, 2200)
	for i := range g.Pix {
		x, y := float64(i%g.Width), float64(i/g.Width)
		g.Pix[i] = uint8(90 + 50*math.Sin(x/150)*math.Cos(y/130))
	}
	g.fill(500, 800, 1200, 1400, 160)
	r := rand.New(rand.NewPCG(1, 5))
	for range 700 {
		x, y := 520+660*r.Float64(), 820+540*r.Float64()
		g.fill(x, y, x+2, y+12, 60)
	}
	if share := black(Page(seen(g, 255, 0, 3), t4.Fine, Auto), 520, 820, 1180, 1380); share < 0.25 {
		t.Errorf("%.3f of it is black", share)
	}
}
