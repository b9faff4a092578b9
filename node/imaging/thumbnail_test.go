package imaging

import (
	"bytes"
	"image/png"
	"math/rand/v2"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestShades checks each pixel against a direct count at various sizes, and that the aspect
// ratio is preserved.
func TestShades(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	r := rand.New(rand.NewPCG(1, 2))
	for i, c := range []struct {
		width, height int // of the page
		res           t4.Resolution
		w, h          int // requested size
		gotW, gotH    int
	}{
		{1728, 1143, t4.Standard, 200, 1000, 200, 275},
		{1728, 2286, t4.Fine, 200, 1000, 200, 275},
		{1728, 2286, t4.Fine, 1000, 275, 200, 275},
		{1728, 4573, t4.Superfine, 4000, 4000, 1728, 2386},
		{13, 9, t4.Resolution{X: 100, Y: 100}, 5, 5, 5, 3},
		{13, 9, t4.Resolution{X: 100, Y: 100}, 50, 50, 13, 9},
		{1728, 1, t4.Fine, 100, 100, 100, 1},
		{1, 2000, t4.Fine, 100, 100, 1, 100},
	} {
		b := noise(uint64(i), c.width, c.height)
		img, err := Shades(b, c.res, c.w, c.h)
		if err != nil {
			t.Fatal(err)
		}
		w, h := img.Rect.Dx(), img.Rect.Dy()
		if w != c.gotW || h != c.gotH {
			t.Errorf("%d x %d at %v becomes %d x %d, want %d x %d", c.width, c.height, c.res, w, h, c.gotW, c.gotH)
			continue
		}
		for range 2000 {
			x, y := r.IntN(w), r.IntN(h)
			left, right := span(x, w, c.width)
			top, bottom := span(y, h, c.height)
			black := 0
			for v := top; v < bottom; v++ {
				for u := left; u < right; u++ {
					black += int(b.Row(v)[u>>3]>>(7-u&7)) & 1
				}
			}
			want := uint8(255 - 255*black/((right-left)*(bottom-top)))
			if got := img.GrayAt(x, y).Y; got != want {
				t.Fatalf("pixel %d, %d of %d x %d is %d, want %d", x, y, w, h, got, want)
			}
		}
	}
	for _, size := range [][2]int{{0, 1}, {1, 0}, {-1, 5}} {
		if _, err := Shades(t4.NewBitmap(8, 8), t4.Fine, size[0], size[1]); err == nil {
			t.Errorf("a picture of %v is made", size)
		}
	}
	if _, err := Shades(t4.NewBitmap(8, 8), t4.Resolution{}, 5, 5); err == nil {
		t.Error("a page without a resolution is shown")
	}
}

func TestThumbnail(t *testing.T) {
	var out bytes.Buffer
	if err := Thumbnail(&out, t4.NewBitmap(1728, 2286), t4.Fine, 160, 160); err != nil {
		t.Fatal(err)
	}
	img, err := png.Decode(&out)
	if err != nil || img.Bounds().Dx() != 116 || img.Bounds().Dy() != 160 {
		t.Errorf("%v, %v", img.Bounds(), err)
	}
}
