package threshold

import (
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

func TestPaleStemBesideBlackInk(t *testing.T) {
	for grey := uint8(130); grey <= 210; grey += 20 {
		for _, gap := range []int{0, 4} {
			g := paper(400, 300, 255)
			g.fill(100, 100, 110, 150, grey)
			g.fill(float64(110+gap), 100, 120, 150, 0)
			// A stroke that touches black ink may be highlighter.
			if got := black(Page(g, t4.Fine, Auto), 100, 100, 110, 150); (got == 1) != (gap > 0) {
				t.Errorf("grey %d at a distance of %d is %.2f black", grey, gap, got)
			}
		}
	}
}

// TestLegible compares the prediction with the rendered page.
func TestLegible(t *testing.T) {
	for fill := 0; fill <= 255; fill += 17 {
		for ink := 0; ink <= 255; ink += 17 {
			g := paper(400, 300, 255)
			g.fill(100, 100, 220, 180, uint8(fill))
			g.fill(150, 130, 153, 150, uint8(ink))
			b := Page(g, t4.Fine, Text)
			if drawn := isBlack(b, 151, 140) != isBlack(b, 155, 140); drawn != Legible(ink, fill) {
				t.Errorf("%d on %d: drawn is %t, unlike the prediction", ink, fill, drawn)
			}
		}
	}
}

// TestFaded checks that ordinary shaded pages do not need the slow examination of their words.
func TestFaded(t *testing.T) {
	for _, c := range []struct {
		ink, fill uint8
		want      bool
	}{{0, 217, false}, {255, 40, false}, {255, 160, false}, {255, 217, true}, {76, 0, true}} {
		g := paper(1000, 800, 255)
		g.write(100, 400, 900, 700, 0)
		g.fill(100.5, 100.5, 600.5, 220.5, c.fill)
		g.write(130, 130, 500, 200, c.ink)
		if _, changes := Render(g, g.bounds(), t4.Fine, Auto); changes.Faded != c.want {
			t.Errorf("%d on %d: got %t, want %t", c.ink, c.fill, changes.Faded, c.want)
		}
	}
}
