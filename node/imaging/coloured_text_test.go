package imaging

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"strings"
	"testing"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// screenshot returns a window of plain text with one line in the given colours.
func screenshot(t *testing.T, height int, size float64, window, fill, ink uint32) image.Image {
	return screenshotOf(t, "Potassium 6.8 mmol/l, call the ward", image.Rect(30, 0, 600, 0), height, size, window, fill, ink)
}

// screenshotOf is like screenshot with the given text in each line. The fill has the columns of cell.
func screenshotOf(t *testing.T, text string, cell image.Rectangle, height int, size float64, window, fill, ink uint32) image.Image {
	rgb := func(c uint32) image.Image {
		return image.NewUniform(color.RGBA{uint8(c >> 16), uint8(c >> 8), uint8(c), 255})
	}
	parsed, err := opentype.Parse(goregular.TTF)
	if err != nil {
		t.Fatal(err)
	}
	face, err := opentype.NewFace(parsed, &opentype.FaceOptions{Size: size, DPI: 72})
	if err != nil {
		t.Fatal(err)
	}
	img, pitch := image.NewRGBA(image.Rect(0, 0, 1000, height)), int(1.8*size)
	draw.Draw(img, img.Rect, rgb(window), image.Point{}, draw.Src)
	for y := pitch; y < height-pitch; y += pitch {
		pen := font.Drawer{Dst: img, Src: rgb(window ^ 0xffffff), Face: face, Dot: fixed.P(40, y+pitch*3/4)}
		if y == 2*pitch {
			draw.Draw(img, image.Rect(cell.Min.X, y, cell.Max.X, y+pitch), rgb(fill), image.Point{}, draw.Src)
			pen.Src = rgb(ink)
		}
		pen.DrawString(text)
	}
	return img
}

func TestDarkColouredText(t *testing.T) {
	const white, black, darkRed, navy = 0xffffff, 0, 0x8b0000, 0x000080
	for _, c := range []struct {
		window, fill, ink uint32
		lost              bool
	}{
		{white, darkRed, black, true},
		{white, navy, black, true},
		{white, 0x0000ff, black, true},
		{white, black, 0xff0000, true},
		{white, navy, 0xc00000, true},
		{black, navy, black, true},
		{black, black, 0x0037da, true}, // too pale after the inversion
		{white, navy, white, false},
		{white, darkRed, 0xffff00, false},
		{white, white, navy, false},
		{white, black, black, false},
		{white, darkRed, darkRed, false},
		{black, black, 0xff0000, false}, // inverted, and then legible
	} {
		for _, size := range []float64{14, 28} {
			img := screenshot(t, 600, size, c.window, c.fill, c.ink)
			docs := map[string][]byte{"PNG": encodePNG(t, img), "JPEG": encodeJPEG(t, img)}
			if c.window == white {
				docs["mail"] = mailWithImage(encodePNG(t, screenshot(t, 220, size, c.window, c.fill, c.ink)))
			}
			for kind, doc := range docs {
				info, _, err := convert(t, doc, t4.Fine)
				if lost := strings.Contains(info.Loss, "vanishes"); err != nil || lost != c.lost {
					t.Errorf("%s, %v pixels, %06x on %06x in %06x: loss %q, %v", kind, size, c.ink, c.fill, c.window, info.Loss, err)
				}
			}
		}
	}
}

func TestShortValueInColouredCell(t *testing.T) {
	for _, text := range []string{"7", "12", "6.9", "128", "14.2", "6.9 mmol/l HIGH"} {
		for _, fill := range []uint32{0xff0000, 0x8b0000} {
			for ink, want := range map[uint32]bool{0: true, 0xffffff: false} {
				img := screenshotOf(t, text, image.Rect(35, 0, 165, 0), 300, 15, 0xffffff, fill, ink)
				docs := map[string][]byte{"PNG": encodePNG(t, img)}
				if len(text) > 1 { // the manual states the limits for short values in JPEG
					docs["JPEG"] = encodeJPEG(t, img)
				}
				if len(text) > 4 || !want {
					var coarse bytes.Buffer
					if err := jpeg.Encode(&coarse, img, &jpeg.Options{Quality: 75}); err != nil {
						t.Fatal(err)
					}
					docs["coarse JPEG"] = coarse.Bytes()
				}
				for kind, doc := range docs {
					info, _, err := convert(t, doc, t4.Fine)
					if lost := strings.Contains(strings.Join(info.Losses, " "), "vanishes"); err != nil || lost != want {
						t.Errorf("%s, %q in %06x on %06x: losses %q, %v", kind, text, ink, fill, info.Losses, err)
					}
				}
			}
		}
	}
}

func TestUnevenLineOnColouredFill(t *testing.T) {
	img := screenshotOf(t, "", image.Rect(35, 0, 165, 0), 300, 15, 0xffffff, 0x8b0000, 0).(draw.Image)
	for y := 54; y < 81; y++ {
		draw.Draw(img, image.Rect(100, y, 102+y%2, y+1), image.Black, image.Point{}, draw.Src)
	}
	if info, _, err := convert(t, encodePNG(t, img), t4.Fine); err != nil || len(info.Losses) > 0 {
		t.Errorf("losses %q, %v", info.Losses, err)
	}
}

// A wide screenshot is turned, so that a line of small text becomes a narrow column.
func TestDarkColouredTextOnTurnedPage(t *testing.T) {
	info, _, err := convert(t, encodePNG(t, screenshot(t, 600, 9, 0xffffff, 0, 0xff0000)), t4.Fine)
	if err != nil || !strings.Contains(strings.Join(info.Losses, " "), "vanishes") {
		t.Errorf("losses %q, %v", info.Losses, err)
	}
}

func mailWithImage(png []byte) []byte {
	return fmt.Appendf(nil, `From: a@example.com
To: b@example.com
Subject: Results
MIME-Version: 1.0
Content-Type: multipart/related; boundary=b

--b
Content-Type: text/html

<p>See here:</p><img src="cid:i"><p>Please call back today.</p>
--b
Content-Type: image/png
Content-ID: <i>
Content-Transfer-Encoding: base64

%s
--b--
`, base64.StdEncoding.EncodeToString(png))
}
