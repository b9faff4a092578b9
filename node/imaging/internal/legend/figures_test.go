package legend

import (
	"image"
	"image/color"
	"image/draw"
	"testing"
)

func TestColourScale(t *testing.T) {
	for _, c := range []struct {
		length int // 200 reaches dark red, and 100 the light middle
		ticks  int
		want   bool
	}{{200, 3, true}, {200, 0, false}, {100, 3, false}} {
		figure := image.NewRGBA(image.Rect(0, 0, 100, 220))
		fill := func(r image.Rectangle, c color.Color) {
			draw.Draw(figure, r, image.NewUniform(c), image.Point{}, draw.Src)
		}
		fill(figure.Rect, color.White)
		for y := range c.length {
			fill(image.Rect(10, y, 22, y+1), color.RGBA{uint8(y), uint8(2 * min(y, 200-y)), uint8(200 - y), 255})
		}
		for i := range c.ticks {
			fill(image.Rect(30, 30*i, 33, 30*i+10), color.Black)
		}
		if got := HasAmbiguousKey(figure); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
