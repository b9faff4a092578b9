package imaging

import (
	"image"
	"image/color"
	"image/draw"
	"testing"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBannerOrScreenshot places images of the same sizes by the size of their type.
func TestBannerOrScreenshot(t *testing.T) {
	ground.Long(t)
	regular, err := opentype.Parse(goregular.TTF)
	if err != nil {
		t.Fatal(err)
	}
	const signature = "<div class=gmail_signature>"
	for _, c := range []struct {
		name, before        string
		width, height, size int
		ink, paper          uint8
		inText, keep        bool
	}{
		{"upright banner", signature, 600, 800, 40, 0, 255, true, true},
		{"narrow banner", signature, 300, 600, 28, 255, 60, true, true},
		{"dense banner", signature, 1200, 1600, 80, 0, 255, true, true},
		{"banner in an unmarked signature", "", 600, 600, 32, 0, 255, true, true},
		{"linked banner with small print", signature + "<a href=x>", 600, 800, 12, 0, 255, true, false},
		{"screenshot", "", 600, 600, 13, 0, 255, false, false},
		{"screenshot in a signature", signature, 600, 800, 12, 0, 255, false, false},
		{"dark screenshot of a phone", signature, 1170, 2532, 45, 220, 20, false, false},
		{"faint scan", signature, 1654, 2339, 24, 170, 240, false, false},
	} {
		face, err := opentype.NewFace(regular, &opentype.FaceOptions{Size: float64(c.size), DPI: 72})
		if err != nil {
			t.Fatal(err)
		}
		img := image.NewGray(image.Rect(0, 0, c.width, c.height))
		draw.Draw(img, img.Rect, image.NewUniform(color.Gray{Y: c.paper}), image.Point{}, draw.Src)
		pen := font.Drawer{Dst: img, Src: image.NewUniform(color.Gray{Y: c.ink}), Face: face, Dot: fixed.P(10, 200)}
		pen.DrawString("Heparin 5,000 units daily")
		m := mail.Read(multipartMail([2]string{"Content-Type: text/html", "Hi" + c.before + `<img src="cid:b">`},
			[2]string{"Content-Type: image/png\nContent-ID: <b>", string(encodePNG(t, img))}))
		if inText, keep := InText(t.Context(), m.Files[0]); inText != c.inText || keep != c.keep {
			t.Errorf("%s: InText = %t, %t; want %t, %t", c.name, inText, keep, c.inText, c.keep)
		}
	}
}
