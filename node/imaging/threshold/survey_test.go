package threshold

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// TestLook: the greys of every second word are counted as one by one.
func TestLook(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, width := range []int{1, 7, 8, 9, 31, 64, 100} {
		g := NewGray(width, 70)
		for i := range g.Pix {
			switch r.IntN(8) {
			case 0:
				g.Pix[i] = 255
			case 1:
				g.Pix[i] = 0
			case 2:
				g.Pix[i] = uint8(r.IntN(256))
			default: // much like the one before, around both ends of what is grey
				g.Pix[i] = uint8(min(255, max(0, int(g.Pix[max(i-1, 0)])+r.IntN(2*even+6)-even-3)))
			}
		}
		s := look(g, t4.Fine)
		tiles := make([]tile, len(s.tiles))
		for i := range tiles {
			tiles[i].darkest = 255
		}
		for i, v := range g.Pix {
			x, y := i%width, i/width
			if whole := (min((x/tileWidth+1)*tileWidth, width) - x/tileWidth*tileWidth) / word * word; x%tileWidth < whole && (x/word+y)%everyWord != 0 {
				continue
			}
			tl := &tiles[y/s.tileHeight*s.cols+x/tileWidth]
			tl.count[v/(256/bins)]++
			tl.darkest, tl.lightest = min(tl.darkest, v), max(tl.lightest, v)
			if v == 255 {
				tl.white++
			}
			tl.smooth += smoothAt(g.Row(y), g.Row(max(y-1, 0)), g.Row(min(y+1, g.Height-1)), x)
		}
		for i := range tiles {
			tiles[i].blank = s.tiles[i].blank // which is a part of white
		}
		if !slices.Equal(tiles, s.tiles) {
			t.Errorf("%d pels wide: the counts differ", width)
		}
	}
}

// TestCount: a shape's greys, and where it begins downwards, are counted eight at a time
// as one by one.
func TestCount(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	g := NewGray(700, 3)
	for i := range g.Pix {
		g.Pix[i] = uint8(r.IntN(256))
		if i < g.Width {
			g.Pix[i] = uint8(r.IntN(bright)) // as pels of a run are
		}
	}
	s := look(g, t4.Fine)
	for _, run := range []run{{y: 0, first: 3, end: 600}, {y: 1, first: 0, end: 700}, {y: 1, first: 9, end: 14}, {y: 2, first: 100, end: 116}} {
		var got, want shape
		s.count(&got, run)
		for x := run.first; x < run.end; x++ {
			want.count[s.at(int(x), int(run.y))/(256/bins)]++
			if run.y == 0 || s.at(int(x), int(run.y)-1) >= bright {
				want.down++
			}
		}
		if got.count != want.count || got.down != want.down {
			t.Errorf("%v: %v and %d, want %v and %d", run, got.count, got.down, want.count, want.down)
		}
	}
}
