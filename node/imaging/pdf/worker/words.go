package worker

import (
	"cmp"
	"fmt"
	"image"
	"math"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// Limits of legibility.
const (
	minContrast   = 10   // grey levels within a letter's box
	plainContrast = 32   // a person reads this without a difference in hue
	ampleContrast = 64   // a fax keeps this on any light fill
	minVisible    = 0.65 // part of a letter's width and height
	minCapital    = 2.8  // height of a capital or digit in points, as in 4-point type
)

// words returns the words of page i and their appearance, as the payload of a pdf.Listed frame.
func (e *engine) words(i int) (lines []byte, err error) {
	defer recovered(&err)
	if err := e.load(i); err != nil {
		return nil, err
	}
	p, err := e.sketch(enums.FPDF_RENDER_FLAG_PRINTING)
	if err != nil {
		return nil, err
	}
	bare, err := e.sketchWithoutText(enums.FPDF_RENDER_FLAG_PRINTING)
	if err != nil {
		return nil, err
	}
	text := e.loadText()
	defer text.close()
	count := text.len()
	var word []byte
	legible := 0 // letters of the word
	grid, place := make(letterGrid, count), e.placement(p)
	isCovered := e.coverCheck(text, place)
	ink, first, last := inventory.Legible, -1, -1 // the indexes of the word's outer letters
	for k := 0; k <= count; k++ {
		r := ' '
		if k < count {
			r = text.char(k)
		}
		if unicode.In(r, unicode.Letter, unicode.Digit, unicode.Sc) {
			if last = k; first < 0 {
				first = k
			}
			if ink == inventory.Legible || ink == inventory.Dark {
				letter := e.inkOf(text, k, r, p, bare, place, grid)
				if ink = cmp.Or(letter, ink); letter == inventory.Legible {
					legible++
				}
				if ink == inventory.Dark && legible >= 3 { // a redaction would cover the whole word
					ink = inventory.Faint
				}
			}
		}
		if r > ' ' && !unicode.IsSpace(r) {
			word = utf8.AppendRune(word, r)
			continue
		}
		if first >= 0 && (text.clipped(first) || text.clipped(last)) { // other text may be in its place
			ink = inventory.Cut
		}
		if len(word) > 0 {
			b := text.lineBox(k - utf8.RuneCount(word)).Union(text.lineBox(k - 1))
			covered := ink == inventory.Faint && isCovered(first, last)
			more := fmt.Appendf(lines, "%d %t %d %d %d %d %s\n", ink, covered, b.Min.X, b.Min.Y, b.Max.X, b.Max.Y, word)
			if len(more) <= pdf.MaxFrame {
				lines = more
			}
		}
		word, ink, first, legible = word[:0], inventory.Legible, -1, 0
	}
	return lines, nil
}

// sketchScale is the number of pixels per point in a sketch.
const sketchScale = 1.5

// sketch renders the current page just finely enough to find its letters.
func (e *engine) sketch(flags enums.FPDF_RENDER_FLAG) (strip, error) {
	width, height := e.pageSize()
	scale := min(sketchScale, math.Sqrt(maxStripPixels/(width*height)))
	p := strip{width: max(1, int(width*scale)), height: max(1, int(height*scale))}
	p.rows = p.height
	bitmap, err := e.whiteBitmap(p.width, p.rows)
	if err != nil {
		return p, err
	}
	defer e.call("FPDFBitmap_Destroy", bitmap)
	e.paint(p, bitmap, flags)
	p.pix = slices.Clone(e.fetch(&p, bitmap))
	return p, nil
}

// placement returns the function that converts a point of the current page to a pixel of its sketch p.
// Two calls into PDFium for each letter would take longer than the sketch.
func (e *engine) placement(p strip) func(x, y float64) image.Point {
	const span, precision = 1024, 1024 // points; steps per pixel
	at := func(x, y float64) (float64, float64) {
		to := e.toPixel(strip{width: p.width * precision, height: p.height * precision}, x, y)
		return float64(to.X) / precision, float64(to.Y) / precision
	}
	x0, y0 := at(0, 0)
	x1, y1 := at(span, 0)
	x2, y2 := at(0, span)
	return func(x, y float64) image.Point {
		return image.Pt(int(math.Round(x0+(x*(x1-x0)+y*(x2-x0))/span)), int(math.Round(y0+(x*(y1-y0)+y*(y2-y0))/span)))
	}
}

// inkOf returns the appearance of r, character k of the page that p shows. bare is a result of
// sketchWithoutText. inkOf adds a visible character to grid.
func (e *engine) inkOf(text *textPage, k int, r rune, p, bare strip, place func(x, y float64) image.Point, grid letterGrid) inventory.Ink {
	box := text.box(k)
	if box.Right <= box.Left || box.Top <= box.Bottom {
		return inventory.Legible // a part of a ligature, or a glyph that findLost reports
	}
	whole := image.Rectangle{Min: place(box.Left, box.Top), Max: place(box.Right, box.Bottom)}.Canon()
	whole = whole.Inset(-1) // a stem may fill its box
	on := whole.Intersect(p.bounds())
	if float64(on.Dx()*on.Dy()) < minVisible*float64(whole.Dx()*whole.Dy()) {
		return inventory.Cut
	}
	darkest, lightest := p.extremes(on)
	if core := image.Rect(on.Min.X-1, on.Min.Y+1, on.Max.X+1, on.Max.Y-2).Intersect(p.bounds()); core.Dy() >= 4 {
		if d, l := p.extremes(core); !threshold.Legible(0, int(l)) { // the letter is at the edge of a nearly black fill
			darkest, lightest = d, l
		}
	}
	inked, dark := lightest-darkest >= minContrast, lightest < 0x80
	switch {
	case lightest-darkest >= ampleContrast && p.isSameAs(bare, on) && text.isDarkInk(k):
		return inventory.Cut
	case inked && (unicode.IsUpper(r) || unicode.IsDigit(r)) && max(box.Top-box.Bottom, box.Right-box.Left) < minCapital:
		return inventory.Tiny
	case inked && grid.add(letter{k, r, box.Left, box.Bottom, box.Right, box.Top}, text.clipped):
		return inventory.Cut
	case lightest-darkest >= ampleContrast && !dark:
		return inventory.Legible
	}
	fill, ok := text.fill(k)
	if !ok {
		return inventory.Cut
	}
	coloured := max(fill.R, fill.G, fill.B)-min(fill.R, fill.G, fill.B) >= 0x80
	grey := fill.grey()
	if inked && p.isFilled(on.Inset(1), grey) { // the contrast is that of a line beside a hidden letter
		inked, darkest = false, uint8(grey)
	}
	switch {
	case inked && fades(grey, int(darkest), int(lightest), coloured):
		return inventory.Faint
	case inked && dark && grey < int(lightest)-minContrast && !threshold.Legible(grey, int(lightest)):
		return inventory.Dark
	case inked:
		return inventory.Legible
	case max(grey-int(lightest), int(darkest)-grey) > 3*minContrast && fill.A > 0x40:
		return inventory.Cut
	case darkest > 255-3*minContrast:
		return inventory.White
	}
	return inventory.Blackout
}

// extremes returns the darkest and the lightest grey in box.
func (p strip) extremes(box image.Rectangle) (darkest, lightest uint8) {
	low, high := 255, 0 // unlike bytes, ints are compared without branches
	for y := box.Min.Y; y < box.Max.Y && !box.Empty(); y++ {
		for _, v := range p.pix[y*p.stride:][box.Min.X:box.Max.X] {
			low, high = min(low, int(v)), max(high, int(v))
		}
	}
	return uint8(low), uint8(high)
}

// isFilled reports whether box is larger than the stem of a letter, and has only the given grey.
func (p strip) isFilled(box image.Rectangle, grey int) bool {
	darkest, lightest := p.extremes(box)
	return max(int(lightest)-grey, grey-int(darkest)) < minContrast && 3*min(box.Dx(), box.Dy()) > max(box.Dx(), box.Dy())
}

// fades reports whether a person can read a letter of the given grey, whose box has the greys from
// darkest to lightest, but a fax loses it. Darker text on a nearly black fill may be a redaction.
func fades(grey, darkest, lightest int, coloured bool) bool {
	fill, contrast := lightest, lightest-grey
	if grey-darkest > contrast {
		fill, contrast = darkest, grey-darkest
	}
	redacted := grey < fill && !threshold.Legible(0, fill)
	return !threshold.Legible(grey, fill) && (coloured || contrast >= plainContrast && !redacted)
}
