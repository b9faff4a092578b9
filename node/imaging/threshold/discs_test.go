package threshold

import (
	"math"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// TestGreyDiscs puts a disc at each position within a block, on paper and on a tint. On its own grey it is an empty ring.
func TestGreyDiscs(t *testing.T) {
	for ground, filled := range map[uint8]bool{255: true, 215: true, 175: false} {
		for offset := range 16 {
			g := paper(800, 600, 255)
			g.fill(100, 100, 500, 300, ground)
			cx, cy := 200+offset%4, 200+offset/4
			for y := cy - 15; y < cy+15; y++ {
				for x := cx - 15; x < cx+15; x++ {
					if r := math.Hypot(float64(x-cx), float64(y-cy)); r < 11 {
						g.Row(y)[x] = 175
					} else if r < 13 {
						g.Row(y)[x] = 130
					}
				}
			}
			if share := black(Page(g, t4.Fine, Auto), cx-6, cy-6, cx+6, cy+6); share > 0.5 || share > 0.3 != filled {
				t.Errorf("on grey %d, the disc at %d, %d is %.2f black", ground, cx, cy, share)
			}
		}
	}
}
