package worker

import (
	"image"
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// PDFium silently omits characters that no font has. After rendering, the position of each
// character that it may lack is checked, and a box is drawn if the position is blank.

// western is the first code point that PDFium's built-in fonts may lack.
const western = 0x100

// maxChars is the number of characters checked per page.
const maxChars = 100_000

// lost records the missing characters and images of a page.
type lost struct {
	images int
	count  int
	first  rune
	chars  []charBox       // in the current strip
	fonts  map[string]bool // families that the missing characters use

	annotations *annot.Page // of the whole page
}

// charBox is a character of a page and its bounds in the current strip.
type charBox struct {
	i int
	r rune
	image.Rectangle
}

func (l *lost) add(other lost) {
	if l.count == 0 {
		l.first = other.first
	}
	l.count += other.count
	l.images += other.images
	l.annotations = other.annotations
}

// strip is a range of rendered rows of a page.
type strip struct {
	pix           []byte // valid until the next PDFium call
	stride        int
	width, height int // of the whole page
	from, rows    int
}

// findLost returns the characters that PDFium failed to draw in p, a band of the current
// page's rendered rows, and draws a box in place of each.
func (e *engine) findLost(p strip, bitmap handle) (l lost) {
	if !e.fonts.listed || !e.src.features.extraFonts {
		return l // all fonts are embedded or built in
	}
	text := e.loadText()
	defer text.close()
	var chars []charBox
	for i := range text.len() {
		r := text.char(i)
		if r < western || r > unicode.MaxRune || r >= 0xFFFD && r <= 0xFFFF {
			continue
		}
		if unicode.In(r, unicode.Z, unicode.Cf, unicode.Mn) {
			continue // invisible or combining
		}
		box := e.toStrip(p, text.looseBox(i))
		if box.In(p.bounds()) && min(box.Dx(), box.Dy()) >= 2 {
			chars = append(chars, charBox{i, r, box})
		}
	}
	if len(chars) == 0 {
		return l
	}
	e.fetch(&p, bitmap)
	chars = slices.DeleteFunc(chars, func(c charBox) bool { return !p.lacks(c) })
	l.fonts = map[string]bool{}
	chars = slices.DeleteFunc(chars, func(c charBox) bool {
		font, visible := text.font(c.i)
		if visible {
			l.fonts[font] = true
		}
		return !visible
	})
	if len(chars) == 0 {
		return l
	}
	e.fetch(&p, bitmap)
	for _, c := range chars {
		p.box(c.Rectangle)
	}
	l.count, l.first, l.chars = len(chars), chars[0].r, chars
	return l
}

// lacks reports whether the place of c is blank. Only the middle counts for a sign, such as a tick box, which
// often stands on a line or a tint.
func (p strip) lacks(c charBox) bool {
	const firstSign, firstRule, lastRule = 0x2100, 0x2300, 0x259F // parts of frames may miss the middle
	if c.r >= firstSign && (c.r < firstRule || c.r > lastRule) && unicode.IsSymbol(c.r) {
		margin := c.Dy() * 3 / 10
		darkest, lightest := p.extremes(image.Rect(c.Min.X+1, c.Min.Y+margin, c.Max.X-1, c.Max.Y-margin))
		if darkest == lightest && darkest >= 0x80 {
			return true
		}
	}
	return p.isWhite(c.Rectangle)
}

func (p strip) bounds() image.Rectangle { return image.Rect(0, 0, p.width, p.rows) }

// fetch loads p's pixels from bitmap and returns them.
func (e *engine) fetch(p *strip, bitmap handle) []byte {
	p.stride = e.number("FPDFBitmap_GetStride", bitmap)
	p.pix = e.view(e.call("FPDFBitmap_GetBuffer", bitmap), p.stride*e.number("FPDFBitmap_GetHeight", bitmap))
	return p.pix
}

// is reports whether c and other are the same character at overlapping positions. It does
// not compare exact bounds or text indexes, which vary with the font.
func (c charBox) is(other charBox) bool {
	return c.r == other.r && c.Overlaps(other.Rectangle)
}

// patch repairs the characters chars, which p lacks, by copying their pixels from fallback: the
// same rows rendered with the fallback font. notInFallback lists the characters that this font
// lacks too; patch returns those of chars that are among them.
func (p strip) patch(chars []charBox, fallback strip, notInFallback lost) (remaining lost) {
	for _, c := range chars {
		for y := c.Min.Y; y < c.Max.Y; y++ {
			copy(p.pix[y*p.stride+c.Min.X:][:c.Dx()], fallback.pix[y*fallback.stride+c.Min.X:])
		}
		if slices.ContainsFunc(notInFallback.chars, c.is) {
			remaining.add(lost{count: 1, first: c.r})
		}
	}
	return remaining
}

// toPixel converts a point of the current page to a pixel of the rendered rows p.
func (e *engine) toPixel(p strip, x, y float64) image.Point {
	e.query("FPDF_PageToDevice", 2, e.handle, 0, 0, uint64(p.width), uint64(p.height), 0, math.Float64bits(x), math.Float64bits(y))
	return image.Pt(e.integer(0), e.integer(1)-p.from)
}

// toStrip is like toPixel for a rectangle.
func (e *engine) toStrip(p strip, r annot.Rect) image.Rectangle {
	return image.Rectangle{Min: e.toPixel(p, r.Left, r.Top), Max: e.toPixel(p, r.Right, r.Bottom)}.Canon()
}

// font returns the font family of character i, and whether drawing it needs a system font.
// needsFont is false if the font is embedded or the character is invisible, as in a scan's OCR
// layer.
func (t *textPage) font(i int) (name string, needsFont bool) {
	obj := t.call("FPDFText_GetTextObject", t.handle, uint64(i))
	mode := enums.FPDF_TEXT_RENDERMODE(t.number("FPDFTextObj_GetTextRenderMode", obj))
	if obj == 0 || mode == enums.FPDF_TEXTRENDERMODE_INVISIBLE || mode == enums.FPDF_TEXTRENDERMODE_CLIP {
		return "", false
	}
	fill, ok := t.colour("FPDFPageObj_GetFillColor", obj)
	font := t.call("FPDFTextObj_GetFont", obj)
	if ok && (fill.A == 0 || fill.grey() == 255) || t.call("FPDFFont_GetIsEmbedded", font) != 0 {
		return "", false
	}
	name = strings.TrimSuffix(string(t.data("FPDFFont_GetBaseFontName", font)), "\x00")
	family, _, _ := strings.Cut(name, ",") // drop the style
	return family, true
}

func (p strip) isWhite(r image.Rectangle) bool {
	for y := r.Min.Y; y < r.Max.Y; y++ {
		if !isWhite(p.pix[y*p.stride+r.Min.X:][:r.Dx()]) {
			return false
		}
	}
	return true
}

// box draws a rectangular outline slightly inside the given bounds.
func (p strip) box(r image.Rectangle) {
	thick := max(1, r.Dy()/16)
	x0, x1, y0, y1 := r.Min.X+r.Dx()/10, r.Max.X-r.Dx()/10, r.Min.Y+r.Dy()/8, r.Max.Y-r.Dy()/5
	for y := y0; y < y1; y++ {
		for x := x0; x < x1; x++ {
			if min(x-x0, x1-1-x, y-y0, y1-1-y) < thick {
				p.pix[y*p.stride+x] = 0
			}
		}
	}
}

// PDFium silently omits images that it cannot decode. If an image's area is blank, the
// image is decoded on its own, and if that fails the area is outlined.

// findBroken outlines each undecodable image on the current page and returns their number.
// Images nested in other objects are not checked.
func (e *engine) findBroken(p strip, bitmap handle) (n int) {
	if !e.src.images {
		return 0
	}
	for _, obj := range e.objects(maxObjects) {
		if !e.is(obj, enums.FPDF_PAGEOBJ_IMAGE) {
			continue
		}
		box := e.areasOf(p, e.bounds(obj))[0]
		e.fetch(&p, bitmap)
		if min(box.Dx(), box.Dy()) < 2 || !p.isWhite(box) {
			continue
		}
		decoded := e.call("FPDFImageObj_GetBitmap", obj)
		if decoded != 0 { // the image is simply white
			e.call("FPDFBitmap_Destroy", decoded)
			continue
		}
		e.fetch(&p, bitmap)
		p.box(box)
		n++
	}
	return n
}
