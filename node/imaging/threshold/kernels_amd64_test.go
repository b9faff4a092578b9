//go:build !purego

package threshold

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// patchwork returns tinted paper with rectangles of flat grey, noise, stripes and grids.
func patchwork(r *rand.Rand) Gray {
	g := paper(1+r.IntN(400), 1+r.IntN(240), uint8(255-r.IntN(2)*r.IntN(120)))
	for range r.IntN(40) {
		left, top, grey, depth := r.IntN(g.Width), r.IntN(g.Height), r.IntN(256), r.IntN(256)
		right, bottom := left+1+r.IntN(2<<r.IntN(8)), top+1+r.IntN(2<<r.IntN(8))
		kind, period := r.IntN(4), 2+r.IntN(6)
		for y := top; y < min(bottom, g.Height); y++ {
			for x := left; x < min(right, g.Width); x++ {
				v := grey
				if kind == 1 {
					v -= r.IntN(1 + depth)
				} else if kind > 1 && x%period == 0 || kind == 3 && y%period == 0 {
					v -= depth
				}
				g.Row(y)[x] = uint8(max(v, 0))
			}
		}
	}
	return g
}

func TestAssemblyMatchesGo(t *testing.T) {
	ground.Long(t)
	if !useAVX2 {
		t.Skip("the processor has no AVX2")
	}
	defer func() { useAVX2 = true }()
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 200 {
		g := patchwork(r)
		res := []t4.Resolution{t4.Standard, t4.Fine, t4.Superfine, {X: 204, Y: 50}, {X: 100, Y: 400}}[i%5]
		render := func(vector bool) (*t4.Bitmap, []uint8) {
			useAVX2 = vector
			own := g
			own.Pix = slices.Clone(g.Pix)
			p := measure(own, blockHeight(res))
			measured := slices.Concat(p.dark.v, p.light.v, p.ground.v, p.tone.v, p.texture.v, p.bars.v)
			return Page(own, res, Auto), append(measured, own.Pix...)
		}
		got, gotGreys := render(true)
		want, wantGreys := render(false)
		if !got.Equal(want) || !slices.Equal(gotGreys, wantGreys) {
			t.Errorf("page %d of %d x %d pixels differs between the assembly and Go", i, g.Width, g.Height)
		}
	}
}
