// Package threshold converts a grey page to black and white without changing its meaning.
//
// The starting point is a plain threshold at 50 %. Two steps apply to a whole image only:
// a dark screenshot is inverted (screen.go), and tinted or unevenly lit paper is made
// white (paper.go, surround.go). After that the page departs from the plain threshold in
// five ways:
//
//   - Thin or faint strokes become black (ink.go, letters.go) except behind dark text (safety_paper.go), and bar codes keep their proportions (bars.go).
//     Those of enlarged images keep their width (sharpen.go).
//   - Stamps and watermarks across text get a dense dot pattern (stamps.go).
//   - Shaded areas get a dot pattern that keeps clear of the text (shading.go), and their white rules become black (rules.go).
//   - Text that would merge with its background gets a plate behind it (plates.go), or becomes white (dim.go).
//   - Photographs are dithered (pictures.go, dither.go).
//
// Finally each image is compared with its result, and redrawn with a local threshold if most of its writing is lost (check.go).
// No rule separates a faint form from a photograph, so the mode Darker lets the sender ask for that redrawing.
//
// None of these steps lightens an area that is nearly black on a light page, so redactions
// stay opaque. All arithmetic is in integers: a page gives the same pixels on every machine.
package threshold

import (
	"image"
	"iter"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Gray is a page: 0 is black, 255 white.
type Gray struct {
	Width, Height int // pixels
	Stride        int // bytes from one row to the next
	Pix           []uint8
}

// NewGray returns a black page.
func NewGray(width, height int) Gray {
	return Gray{Width: width, Height: height, Stride: width, Pix: make([]uint8, width*height)}
}

// Row returns row y.
func (g Gray) Row(y int) []uint8 { return g.Pix[y*g.Stride : y*g.Stride+g.Width] }

func (g Gray) bounds() image.Rectangle { return image.Rect(0, 0, g.Width, g.Height) }

// sub returns the part of g within r, which must not be empty. It shares the pixels.
func (g Gray) sub(r image.Rectangle) Gray {
	return Gray{Width: r.Dx(), Height: r.Dy(), Stride: g.Stride, Pix: g.Pix[r.Min.Y*g.Stride+r.Min.X:]}
}

// packed returns a copy of g as a grid of pixels.
func (g Gray) packed() grid {
	pixels := newGrid(g.Width, g.Height, 0)
	for y := range g.Height {
		copy(pixels.row(y), g.Row(y))
	}
	return pixels
}

// pixels returns the points of g within box.
func (g Gray) pixels(box image.Rectangle) iter.Seq[image.Point] {
	return func(yield func(image.Point) bool) {
		for y := max(box.Min.Y, 0); y < min(box.Max.Y, g.Height); y++ {
			for x := max(box.Min.X, 0); x < min(box.Max.X, g.Width); x++ {
				if !yield(image.Pt(x, y)) {
					return
				}
			}
		}
	}
}

func isInk(b *t4.Bitmap, at image.Point) bool { return b.Row(at.Y)[at.X/8]&(0x80>>(at.X%8)) != 0 }

func setInk(b *t4.Bitmap, at image.Point) { b.Row(at.Y)[at.X/8] |= 0x80 >> (at.X % 8) }

func clearInk(b *t4.Bitmap, at image.Point) { b.Row(at.Y)[at.X/8] &^= 0x80 >> (at.X % 8) }

// Kind is a rendering mode.
type Kind int

// The rendering modes.
const (
	Auto    Kind = iota // each region is rendered as text, shading or photograph
	Text                // no dithering, and dot patterns only for stamps
	Picture             // everything is dithered
	Plain               // a threshold at 50 %, without any enhancement
	Darker              // like Auto, but every image is redrawn as writing on paper
)

// Changes describes how rendering has changed a page, for the notes to the sender.
type Changes struct {
	Inverted bool // light text on a dark background became black on white
	Cropped  bool // the background around a photographed sheet became white
	Obscured bool // visible black text on a nearly black fill, such as red, was not uncovered

	// NarrowBars reports a bar code that is only drawn well if the grey page has its edges
	// to a fraction of a pixel. It needs no note.
	NarrowBars bool
	// Faded reports details on a fill that are not Legible. They matter only if they are text.
	Faded bool
	// Deprecated: WhiteText is always false.
	WhiteText bool
	// ObscuredWord reports that the Obscured strokes have the shape of a word, unlike a shadow or a line.
	ObscuredWord bool
	// BlackFill reports a nearly black area of the size of a word, outside photographs. It needs no note,
	// but may hide text that differs from it only in colour.
	BlackFill bool
	// Cleared reports that pale strokes were erased around the dark words that they ran through.
	Cleared bool
	// Redrawn reports that an image had lost most of its writing, and was drawn with a local threshold instead.
	Redrawn bool
	// Illegible reports that the local threshold lost that writing too.
	Illegible bool
	// Scanned reports an image that is large enough to be a scan or a photograph of a paper. It needs no note.
	Scanned bool
	// Halftone reports that mode Auto took such an image for a photograph, and that the page has little else.
	Halftone bool
}

// half is the plain threshold: darker pixels are black.
const half = 128

// Page converts all of g, which has resolution res and no margin, to black and white.
func Page(g Gray, res t4.Resolution, mode Kind) *t4.Bitmap {
	b, _ := Render(g, g.bounds(), res, mode)
	return b
}

// Render converts g, which has res.X by res.Y pixels per inch, to black and white. The
// image lies within area; the rest of g is a white margin. Render may modify g.
func Render(g Gray, area image.Rectangle, res t4.Resolution, mode Kind) (*t4.Bitmap, Changes) {
	return RenderImages(g, area, nil, res, mode)
}

// RenderImages is like Render for a page that shows the given images. It sharpens those that were enlarged,
// and checks that their writing is kept.
func RenderImages(g Gray, area image.Rectangle, images []Image, res t4.Resolution, mode Kind) (*t4.Bitmap, Changes) {
	b := t4.NewBitmap(g.Width, g.Height)
	if area = area.Intersect(g.bounds()); area.Empty() {
		return b, Changes{}
	}
	scanned := isScanned(images, area)
	if mode == Plain {
		for y := range g.Height {
			row, out := g.Row(y), b.Row(y)
			for x := 0; x < g.Width; x += cellWidth {
				out[x/cellWidth] = below(load(row, x), half) & within(x, g.Width)
			}
		}
		return b, Changes{Scanned: scanned}
	}
	p := measure(g, blockHeight(res))
	e := p.expose(area, mode)
	e.Scanned = scanned
	if e.adjusted || mode != Picture && p.brightenDimText() {
		p = measure(g, p.blockHeight)
	}
	if mode == Picture {
		p.dither(b, newGrid(p.tone.w, p.tone.h, 255), e)
		return b, e.Changes
	}
	pictures := newGrid(p.tone.w, p.tone.h, 0)
	if mode != Text {
		pictures = p.findPictures(e)
	}
	p.drawInk(b, pictures, e)
	enlarged := p.sharpen(b, images)
	if !e.Inverted && !e.uneven && p.zoom == 1 {
		p.drawPaleLetters(b, pictures)
	}
	if !e.adjusted && p.zoom == 1 {
		p.drawThinBars(b, pictures)
		p.completePaleRules(b)
	}
	e.Cleared = mode != Darker && p.clearBehindText(b, area, e)
	e.NarrowBars = p.fitBars(b, pictures)
	if p.hasFills {
		p.drawPlates(b, pictures, e)
		e.Obscured, e.ObscuredWord = p.hasObscuredText(pictures)
		e.BlackFill = !e.uneven && p.hasBlackFill(pictures)
		e.Faded = !e.adjusted && p.hasFadedDetail(pictures)
	}
	if mode != Text {
		p.drawShading(b, pictures, e)
		p.drawMarks(b, pictures)
		p.dither(b, pictures, e)
	}
	p.drawStamps(b, pictures, enlarged)
	if p.hasFills && !e.adjusted {
		p.drawWhiteRules(b, pictures)
	}
	if len(images) > 0 && !e.Cleared { // a pattern that was erased on purpose is no loss
		p.checkImages(b, images, pictures, mode, &e)
	}
	return b, e.Changes
}

// isScanned reports whether images cover a third of area. A scanning app leaves margins, and may cut a scan into strips.
func isScanned(images []Image, area image.Rectangle) bool {
	covered := 0
	for _, img := range images {
		size := img.Box.Intersect(area).Size()
		covered += size.X * size.Y
	}
	return 3*covered >= area.Dx()*area.Dy()
}
