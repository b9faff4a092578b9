package threshold

import (
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// TestDimTextAtRightEdge ends a dark panel and its page at each position within a cell.
func TestDimTextAtRightEdge(t *testing.T) {
	for width := 800; width < 800+cellWidth; width++ {
		g, right := paper(width, 1200, 255), float64(width)
		g.fill(300, 100, right, 500, 30)
		g.fill(right-100, 300, right, 303, 110)
		b := Page(g, t4.Fine, Auto)
		if stroke, panel := black(b, width-90, 301, width-30, 302), black(b, 400, 200, 700, 250); stroke > 0 || panel < 1 {
			t.Errorf("width %d: the stroke is %.2f black and the panel %.2f, want 0 and 1", width, stroke, panel)
		}
	}
}
