package threshold

import (
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// TestPatterns checks that each grey has its own pattern, the same in a key as in a cell of a fine,
// dotted grid.
func TestPatterns(t *testing.T) {
	tile := func(b *t4.Bitmap, x, y int) (rows [8]byte) {
		for i := range rows {
			rows[i] = b.Row(y + i)[x/8]
		}
		return rows
	}
	for _, res := range []t4.Resolution{t4.Standard, t4.Fine} {
		for _, turned := range []bool{false, true} {
			seen := map[[8]byte]bool{{}: true}
			for n := range uint8(Patterns) {
				g := paper(800, 600, 255)
				g.fill(40, 40, 50, 50, FirstPattern+n)
				g.fill(100, 100, 300, 140, FirstPattern+n)
				for x := 104.0; x < 300; x += 14 {
					for y := 100.0; y < 140; y += 6 {
						g.fill(x, y, x+1, y+3, 0)
					}
				}
				b, _ := RenderPatterns(g, g.bounds(), res, Auto, turned)
				key := tile(b, 40, 40)
				if seen[key] || key != tile(b, 120, 112) {
					t.Errorf("%v, turned %t: pattern %d is %x in the key and %x in the cell, or not unique", res, turned, n, key, tile(b, 120, 112))
				}
				seen[key] = true
			}
		}
	}
}
