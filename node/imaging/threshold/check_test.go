package threshold

import (
	"bytes"
	"image"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// renderScan renders g as a page that is one image.
func renderScan(g Gray, mode Kind) (*t4.Bitmap, Changes) {
	return RenderImages(g, g.bounds(), []Image{{Box: g.bounds(), Pixels: len(g.Pix)}}, t4.Fine, mode)
}

// inLight darkens g as a photograph does whose white falls by a fifth from light.
func inLight(g Gray, light int) Gray {
	for i, v := range g.Pix {
		g.Pix[i] = uint8(int(v) * light * (5*g.Width - i%g.Width) / (5 * g.Width * 255))
	}
	return g
}

func TestFaintPhotographIsRedrawn(t *testing.T) {
	for _, mode := range []Kind{Auto, Text} {
		text := paragraph(0)
		b, changes := renderScan(inLight(paragraph(210), 125), mode)
		if !changes.Redrawn || changes.Illegible {
			t.Errorf("mode %d: %+v", mode, changes)
		}
		for at := range text.pixels(text.bounds()) {
			v := text.Row(at.Y)[at.X]
			if v == 0 && !isInk(b, at) || v == 255 && isInk(b, at) {
				t.Fatalf("mode %d: the pixel at %v is wrong", mode, at)
			}
		}
	}
}

func TestRedrawingKeepsToTheImage(t *testing.T) {
	g, photo, box := paper(1200, 900, 255), inLight(paragraph(210), 170), image.Rect(40, 40, 640, 440)
	for y := range photo.Height {
		copy(g.sub(box).Row(y), photo.Row(y))
	}
	g.fill(40, 500, 640, 800, 170)
	g.write(40, 20, 640, 44, 0) // a caption that touches the image
	unchecked := Page(g, t4.Fine, Auto)
	var strips []Image
	for y := box.Min.Y; y < box.Max.Y; y += 10 {
		strips = append(strips, Image{Box: image.Rect(box.Min.X, y, box.Max.X, y+10), Pixels: 10 * box.Dx()})
	}
	b, changes := RenderImages(g, g.bounds(), strips, t4.Fine, Auto)
	if !changes.Redrawn || changes.Illegible || !bytes.Equal(b.Pix[450*b.Stride:], unchecked.Pix[450*b.Stride:]) {
		t.Errorf("the image was not redrawn, or the box below it was: %+v", changes)
	}
}

func TestRedrawingRevealsNothing(t *testing.T) {
	g := paper(600, 700, 255)
	g.write(20, 20, 580, 380, 210)
	g.fill(100, 420, 400, 480, 70) // felt pen
	g.write(120, 436, 380, 470, 45)
	g.write(20, 520, 580, 680, 244) // the back of the sheet
	b, changes := renderScan(inLight(g, 170), Auto)
	pen, back := black(b, 104, 424, 396, 476), black(b, 20, 520, 580, 680)
	if !changes.Redrawn || pen < 1 || back > 0 {
		t.Errorf("the felt pen is %.2f black and the back %.2f: %+v", pen, back, changes)
	}
}

func TestRedrawingLeavesBroadAreas(t *testing.T) {
	pen, mark := image.Rect(100, 420, 400, 480), image.Rect(480, 430, 520, 470)
	photo := func() Gray {
		g := paper(600, 560, 255)
		g.write(20, 20, 580, 380, 210)
		g.write(120, 436, 380, 470, 232)
		g.overprint(210, func(at image.Point) bool { return at.In(pen) || at.In(mark) })
		return inLight(g, 170)
	}
	g, unchecked := photo(), Page(photo(), t4.Fine, Auto)
	b, changes := renderScan(g, Auto)
	if !changes.Redrawn || changes.Illegible {
		t.Fatalf("%+v", changes)
	}
	for _, box := range []image.Rectangle{pen, mark} {
		for at := range g.pixels(box.Inset(2)) {
			if isInk(b, at) != isInk(unchecked, at) {
				t.Errorf("the area %v was redrawn at %v", box, at)
				break
			}
		}
	}
}

func TestRedrawingLeavesLargeRedaction(t *testing.T) {
	block := image.Rect(400, 400, 1300, 1300)
	g := paper(1728, 1800, 255)
	g.write(20, 20, 1700, 380, 210)
	g.write(20, 1340, 1700, 1780, 210)
	g.write(420, 420, 1280, 1280, 232)
	g.overprint(210, func(at image.Point) bool { return at.In(block) })
	b, changes := renderScan(inLight(g, 170), Auto)
	if cover := black(b, 420, 420, 1280, 1280); !changes.Redrawn || cover < 0.35 {
		t.Errorf("the block is %.2f black: %+v", cover, changes)
	}
}

func TestRedactionsAreNoStrokes(t *testing.T) {
	g := paper(1200, 1000, 255)
	g.write(20, 20, 1180, 200, 220)
	for x := 40.0; x < 1100; x += 64 {
		g.fill(x, 440, x+32, 980, 70)
	}
	p, b := measure(g, blockWidth), t4.NewBitmap(g.Width, g.Height)
	p.tone = newGrid(p.tone.w, p.tone.h, 255) // as in a close-up, whose background ignores bars as wide as its type
	p.texture, p.grain = newGrid(p.tone.w, p.tone.h, 0), newGrid(p.tone.w, p.tone.h, 0)
	p.checkImages(b, []Image{{Box: g.bounds()}}, newGrid(p.tone.w, p.tone.h, 0), Auto, &exposure{})
	if writing := black(b, 20, 20, 1180, 200); writing < 0.05 {
		t.Errorf("the faint writing is %.2f black", writing)
	}
}

func TestFaintDeletionIsNoGrid(t *testing.T) {
	g := paragraph(210)
	g.write(20, 20, 580, 50, 60)
	g.fill(100, 212, 400, 215, 210)
	b, changes := renderScan(inLight(g, 170), Auto)
	if !changes.Redrawn || black(b, 100, 212, 400, 215) < 1 {
		t.Errorf("the line through the words is broken: %+v", changes)
	}
}

func TestShowThroughIsNoWriting(t *testing.T) {
	for _, ink := range []uint8{0, 255} {
		g := paper(600, 500, 255)
		g.write(20, 20, 580, 60, ink)
		g.write(20, 100, 580, 480, 232)
		b, changes := renderScan(inLight(g, 230), Text)
		if changes.Redrawn || black(b, 20, 100, 580, 480) > 0 {
			t.Errorf("with a heading in grey %d, the back of the sheet is drawn", ink)
		}
	}
}

func TestNearlyBlackPhotographIsIllegible(t *testing.T) {
	_, changes := renderScan(inLight(paragraph(200), 65), Auto)
	if !changes.Illegible {
		t.Errorf("%+v", changes)
	}
}

func TestGrainyPictureIsNotRedrawn(t *testing.T) {
	g, r := NewGray(800, 600), rand.New(rand.NewPCG(1, 2))
	for at := range g.pixels(g.bounds()) {
		g.Row(at.Y)[at.X] = uint8(120 + 70*math.Sin(float64(at.X)/50)*math.Cos(float64(at.Y)/60) + 5*r.NormFloat64())
	}
	_, changes := renderScan(g, Auto)
	if changes.Redrawn {
		t.Error("the picture was taken for writing")
	}
}

func TestPaleGraphPaperKeepsItsMajorLines(t *testing.T) {
	g := paper(800, 600, 250)
	for at := range g.pixels(g.bounds()) {
		if at.X%40 < 2 || at.Y%40 < 2 {
			g.Row(at.Y)[at.X] = 216
		} else if at.X%8 == 0 || at.Y%8 == 0 {
			g.Row(at.Y)[at.X] = 234
		}
	}
	g.fill(0, 500, 800, 503, 30)
	b, _ := renderScan(g, Auto)
	major, minor := black(b, 400, 40, 402, 480), black(b, 404, 204, 438, 238)
	if major < 0.15 || major > 0.5 || minor > 0 {
		t.Errorf("a major line is %.2f black, and the square beside it %.2f", major, minor)
	}
}
