package reading

import (
	"image"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

func TestEraseRules(t *testing.T) {
	type shapes = []image.Rectangle
	line, joined := image.Rect(0, 100, 400, 102), shapes{image.Rect(20, 100, 200, 102)}
	for x := 20; x < 200; x += 18 {
		joined = append(joined, image.Rect(x, 100, x+3, 120))
	}
	for name, c := range map[string]struct{ rules, letters shapes }{
		"letter on a line":     {shapes{line}, shapes{image.Rect(50, 80, 53, 100)}},
		"letter across a line": {shapes{line}, shapes{image.Rect(50, 90, 53, 110)}},
		"table":                {rules: shapes{line, image.Rect(398, 0, 400, 400)}},
		"skewed and worn":      {rules: shapes{image.Rect(0, 100, 100, 101), image.Rect(100, 101, 130, 102), image.Rect(132, 102, 160, 103)}},
		"dash":                 {letters: shapes{image.Rect(50, 100, 90, 102)}},
		"black bar":            {letters: shapes{image.Rect(0, 100, 400, 130)}},
		"joined letters":       {letters: joined},
	} {
		for _, sideways := range []bool{false, true} {
			draw := func(all shapes) *t4.Bitmap {
				b := t4.NewBitmap(400, 400)
				for _, r := range all {
					if sideways {
						r = image.Rect(r.Min.Y, r.Min.X, r.Max.Y, r.Max.X)
					}
					fill(b, r)
				}
				return b
			}
			page := draw(append(c.rules, c.letters...))
			if eraseRules(page, t4.Fine); !page.Equal(draw(c.letters)) {
				t.Errorf("%s, sideways %t: the result is not just the letters", name, sideways)
			}
		}
	}
}
