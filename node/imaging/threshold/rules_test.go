package threshold

import (
	"image"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

func TestWhiteRules(t *testing.T) {
	for _, c := range []struct {
		name  string
		line  image.Rectangle
		drawn bool
	}{
		{"between rows", image.Rect(200, 301, 500, 303), true},
		{"between columns", image.Rect(302, 200, 305, 500), true},
		{"stroke of a letter", image.Rect(302, 300, 305, 340), false},
		{"space between boxes", image.Rect(200, 301, 500, 320), false},
	} {
		g := paper(1000, 1000, 255)
		for y := 200; y < 500; y++ {
			for x := 200; x < 500; x++ {
				if !image.Pt(x, y).In(c.line) {
					g.Row(y)[x] = 230
				}
			}
		}
		r := c.line
		share := black(Page(g, t4.Fine, Auto), r.Min.X, r.Min.Y, r.Max.X, r.Max.Y) * float64(min(r.Dx(), r.Dy()))
		if share > 0.9 != c.drawn {
			t.Errorf("%s: %.2f of its length is black", c.name, share)
		}
	}
}
