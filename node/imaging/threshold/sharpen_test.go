package threshold

import (
	"bytes"
	"image"
	"math/rand/v2"
	"testing"

	"golang.org/x/image/draw"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// sharpened renders g as the enlargement of an image of the given resolution.
func sharpened(g Gray, dpi int) *t4.Bitmap {
	images := []Image{{Box: g.bounds(), Pixels: g.Width * g.Height * dpi * dpi / (t4.Fine.X * t4.Fine.Y)}}
	b, _ := RenderImages(g, g.bounds(), images, t4.Fine, Auto)
	return b
}

func TestTypeOnImageIsNotSharpened(t *testing.T) {
	for _, ink := range []uint8{0, 130} {
		for _, dpi := range []int{50, 72, 96} {
			if !bytes.Equal(sharpened(paragraph(ink), dpi).Pix, Page(paragraph(ink), t4.Fine, Auto).Pix) {
				t.Errorf("a blank image of %d dpi changes type of grey %d", dpi, ink)
			}
		}
	}
}

// TestEnlargedBarsKeepTheirEdges enlarges a bar code whose modules are one pixel wide.
func TestEnlargedBarsKeepTheirEdges(t *testing.T) {
	const dpi = 72
	code, r := paper(240, 60, 255), rand.New(rand.NewPCG(1, 2))
	for x := 20; x < 220; {
		end := x + 1 + r.IntN(3)
		code.fill(float64(x), 10, float64(end), 50, 0)
		x = end + 1 + r.IntN(3)
	}
	asImage := func(g Gray) *image.Gray { return &image.Gray{Pix: g.Pix, Stride: g.Stride, Rect: g.bounds()} }
	g := NewGray(code.Width*t4.Fine.X/dpi, code.Height*t4.Fine.Y/dpi)
	draw.BiLinear.Scale(asImage(g), g.bounds(), asImage(code), code.bounds(), draw.Src, nil)
	want, got := Page(g, t4.Fine, Auto).Row(g.Height/2), sharpened(g, dpi).Row(g.Height/2)
	if !bytes.Equal(got, want) {
		t.Errorf("the bars are\n%x, want\n%x", got, want)
	}
}

func TestSharpenTinyPages(t *testing.T) {
	for width := 1; width < 20; width++ {
		for height := 1; height < 6; height++ {
			g := paper(width, height, 255)
			g.fill(0.5, 0, 3.5, 3.5, 110)
			b := sharpened(g, 150)
			if b.Width != width || b.Height != height {
				t.Errorf("the page has %d×%d pixels, want %d×%d", b.Width, b.Height, width, height)
			}
		}
	}
}
