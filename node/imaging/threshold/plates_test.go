package threshold

import (
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// TestWhiteTextBesideBlackLines covers the heading of a ruled table: each stroke stays white, with black
// on all sides.
func TestWhiteTextBesideBlackLines(t *testing.T) {
	for fill := uint8(60); fill <= 200; fill += 10 {
		g := paper(800, 600, 255)
		g.fill(100, 100, 500, 180, fill)
		g.fill(100, 139, 500, 141, 0)
		g.fill(299, 100, 301, 180, 0)
		for x := 306.0; x < 400; x += 12 {
			g.fill(x, 146, x+3, 166, 255)
		}
		b := Page(g, t4.Fine, Auto)
		for x := 306; x < 400; x += 12 {
			const outline = 1 - 3.0*20/(7*24)
			if stroke, box := black(b, x, 146, x+3, 166), black(b, x-2, 144, x+5, 168); stroke > 0 || box < outline-0.01 {
				t.Errorf("on grey %d, the stroke at %d is %.2f black and its box %.2f, want 0 and %.2f", fill, x, stroke, box, outline)
			}
		}
	}
}

func TestBlackTextInWhiteFrame(t *testing.T) {
	for fill := uint8(100); fill <= 200; fill += 20 {
		g := paper(800, 600, 255)
		g.fill(100, 100, 500, 240, fill)
		g.fill(200, 130, 300, 200, 255)
		g.fill(203, 133, 297, 197, fill)
		g.fill(250, 155, 253, 175, 0)
		if b := Page(g, t4.Fine, Auto); !isBlack(b, 251, 165) || isBlack(b, 247, 165) || isBlack(b, 255, 165) {
			t.Errorf("on grey %d, the stroke is not black on white", fill)
		}
	}
}

func TestTableLinesGetNoPlate(t *testing.T) {
	g := paper(800, 600, 255)
	g.fill(100, 100, 500, 240, 100)
	g.fill(100, 169, 500, 171, 0)
	g.fill(299, 100, 301, 240, 0)
	if share := black(Page(g, t4.Fine, Auto), 110, 110, 490, 230); share < 0.99 {
		t.Errorf("a dark, ruled fill is %.2f black, want no white streaks", share)
	}
}
