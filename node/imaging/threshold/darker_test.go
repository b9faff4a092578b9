package threshold

import (
	"image"
	"math"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// inkGain returns how much blacker b is on the strokes of writing than beside them, within box.
func inkGain(b *t4.Bitmap, writing Gray, box image.Rectangle) float64 {
	var black, all [256]float64
	for at := range writing.pixels(box) {
		v := writing.Row(at.Y)[at.X]
		all[v]++
		if isInk(b, at) {
			black[v]++
		}
	}
	return math.Abs(black[0]/all[0] - black[255]/all[255])
}

func TestDarkerKeepsPaleEntries(t *testing.T) {
	const pitch = 64 // 8 mm
	form := func(rule, entry uint8) Gray {
		g := paper(900, 700, 255)
		for y := 20; y < 640; y += pitch {
			g.fill(20, float64(y), 880, float64(y+3), rule)
			g.write(300, y+22, 860, y+50, entry)
		}
		return g
	}
	entries := form(255, 0)
	for name, c := range map[string]struct {
		rule, entry uint8
		paper       float64
	}{
		"black form":  {0, 228, 200},
		"faint copy":  {215, 222, 160},
		"clean white": {0, 228, 255},
	} {
		photo := func() Gray { return seen(form(c.rule, c.entry), c.paper, 0, (255-c.paper)/60) }
		b, changes := renderScan(photo(), Darker)
		if gain := inkGain(b, entries, image.Rect(300, 40, 860, 70)); gain < 0.9 || changes != (Changes{Scanned: true}) {
			t.Errorf("%s: the entries gain %.2f of ink, with %+v", name, gain, changes)
		}
		if specks := black(b, 40, 30, 280, 76); specks > 0 {
			t.Errorf("%s: an empty field is %.3f black", name, specks)
		}
	}
}

func TestDarkerDrawsNoNoise(t *testing.T) {
	g := paper(900, 700, 255)
	g.write(20, 20, 880, 200, 0)
	b, _ := renderScan(seen(g, 180, 60, 5), Darker)
	if specks := black(b, 20, 240, 880, 680); specks > 0.001 {
		t.Errorf("blank paper is %.4f black", specks)
	}
}

// TestDarkerRevealsNoRedaction covers a line of a page, and compares the ink on its strokes with the ink between them.
// Each cover is nearly black or leaves at most 8 grey levels of contrast, which a reader of the source would not see.
func TestDarkerRevealsNoRedaction(t *testing.T) {
	ground.Long(t)
	secret := paper(900, 700, 255)
	secret.write(220, 330, 680, 360, 0)
	covers := []struct {
		name          string
		grey, opacity int // percent
	}{
		{"black box", 0, 100},
		{"white box", 255, 100},
		{"grey box", 160, 100},
		{"felt pen", 20, 88},
		{"black highlighter of a phone, twice", 0, 75},
		{"black highlighter of a phone, five times", 0, 97},
		{"red pen of a phone", 84, 95},
		{"blue pen of a phone", 110, 97},
		{"yellow pen of a phone", 215, 97},
		{"white pen of a phone", 255, 97},
		{"correction tape", 245, 97},
	}
	for _, c := range covers {
		for _, box := range []image.Rectangle{image.Rect(200, 322, 700, 362), image.Rect(100, 200, 800, 520)} {
			for source, light := range map[string]int{"screenshot": 255, "scan": 235, "photograph": 170} {
				for _, paintedLater := range []bool{false, true} {
					g := paper(900, 700, 255)
					g.write(20, 20, 880, 180, 0)
					g.write(20, 540, 880, 680, 215)
					g.write(220, 330, 680, 360, 0)
					photograph := func() { g = seen(g, float64(light), 0, float64(255-light)/50) }
					if paintedLater {
						photograph()
					}
					for at := range g.pixels(box) {
						g.Row(at.Y)[at.X] = uint8((c.grey*c.opacity + int(g.Row(at.Y)[at.X])*(100-c.opacity)) / 100)
					}
					if !paintedLater {
						photograph()
					}
					b, _ := renderScan(g, Darker)
					if gain := inkGain(b, secret, image.Rect(220, 330, 680, 354)); gain > 0.08 {
						t.Errorf("%s over %v of a %s (painted later: %v): the strokes gain %.2f", c.name, box, source, paintedLater, gain)
					}
				}
			}
		}
	}
}

func TestHalftoneIsReported(t *testing.T) {
	aboveText := func(right, bottom int) Gray {
		g := waves(800, 600)
		g.fill(0, 400, 800, 600, 255)
		g.write(20, 420, right, bottom, 0)
		return g
	}
	for _, c := range []struct {
		name  string
		page  Gray
		image image.Rectangle
		mode  Kind
		want  Changes
	}{
		{"photograph", waves(800, 600), image.Rect(0, 0, 800, 600), Auto, Changes{Scanned: true, Halftone: true}},
		{"chosen mode", waves(800, 600), image.Rect(0, 0, 800, 600), Picture, Changes{Scanned: true}},
		{"with a caption", aboveText(200, 450), image.Rect(0, 0, 800, 400), Auto, Changes{Scanned: true, Halftone: true}},
		{"in a report", aboveText(780, 580), image.Rect(0, 0, 800, 400), Auto, Changes{Scanned: true}},
		{"small image", waves(800, 600), image.Rect(0, 0, 300, 300), Auto, Changes{}},
		{"scanned letter", seen(paragraph(0), 230, 30, 2), image.Rect(0, 0, 600, 400), Auto, Changes{Scanned: true}},
	} {
		images := []Image{{Box: c.image, Pixels: len(c.page.Pix)}}
		_, got := RenderImages(c.page, c.page.bounds(), images, t4.Fine, c.mode)
		if got.Scanned != c.want.Scanned || got.Halftone != c.want.Halftone {
			t.Errorf("%s: got %+v", c.name, got)
		}
	}
}
