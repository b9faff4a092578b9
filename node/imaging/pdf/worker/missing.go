package worker

import (
	"image"
	"slices"
	"strings"
	"unicode"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"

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
	i              int
	r              rune
	x0, y0, x1, y1 int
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
func (e *engine) findLost(p strip, bitmap references.FPDF_BITMAP) (l lost) {
	if !e.fonts.listed || !e.src.features.extraFonts {
		return l // all fonts are embedded or built in
	}
	text, err := e.lib.FPDFText_LoadPage(&requests.FPDFText_LoadPage{Page: e.current()})
	if err != nil {
		return l // the page has no text
	}
	defer e.lib.FPDFText_ClosePage(&requests.FPDFText_ClosePage{TextPage: text.TextPage}) // freed with the document at the latest
	count, err := e.lib.FPDFText_CountChars(&requests.FPDFText_CountChars{TextPage: text.TextPage})
	if err != nil {
		return l
	}
	var chars []charBox
	for i := range min(count.Count, maxChars) {
		char, err := e.lib.FPDFText_GetUnicode(&requests.FPDFText_GetUnicode{TextPage: text.TextPage, Index: i})
		if err != nil || char.Unicode < western || char.Unicode > unicode.MaxRune || char.Unicode >= 0xFFFD && char.Unicode <= 0xFFFF {
			continue
		}
		r := rune(char.Unicode)
		if unicode.In(r, unicode.Z, unicode.Cf, unicode.Mn) {
			continue // invisible or combining
		}
		if x0, y0, x1, y1, ok := e.charBounds(text.TextPage, i, p); ok {
			chars = append(chars, charBox{i, r, x0, y0, x1, y1})
		}
	}
	if len(chars) == 0 || !p.fetch(e, bitmap) {
		return l
	}
	chars = slices.DeleteFunc(chars, func(c charBox) bool { return !p.lacks(c) })
	l.fonts = map[string]bool{}
	chars = slices.DeleteFunc(chars, func(c charBox) bool {
		font, visible := e.fontOf(text.TextPage, c.i)
		if visible {
			l.fonts[font] = true
		}
		return !visible
	})
	if len(chars) == 0 || !p.fetch(e, bitmap) {
		return l
	}
	for _, c := range chars {
		p.box(c.x0, c.y0, c.x1, c.y1)
	}
	l.count, l.first, l.chars = len(chars), chars[0].r, chars
	return l
}

// lacks reports whether the place of c is blank. Only the middle counts for a sign, such as a tick box, which
// often stands on a line or a tint.
func (p strip) lacks(c charBox) bool {
	const firstSign, firstRule, lastRule = 0x2100, 0x2300, 0x259F // parts of frames may miss the middle
	if c.r >= firstSign && (c.r < firstRule || c.r > lastRule) && unicode.IsSymbol(c.r) {
		margin := (c.y1 - c.y0) * 3 / 10
		darkest, lightest := p.extremes(image.Rect(c.x0+1, c.y0+margin, c.x1-1, c.y1-margin))
		if darkest == lightest && darkest >= 0x80 {
			return true
		}
	}
	return p.isWhite(c.x0, c.y0, c.x1, c.y1)
}

// fetch loads p's pixels from bitmap and reports whether it succeeded.
func (p *strip) fetch(e *engine, bitmap references.FPDF_BITMAP) bool {
	stride, err := e.lib.FPDFBitmap_GetStride(&requests.FPDFBitmap_GetStride{Bitmap: bitmap})
	if err != nil {
		return false
	}
	pix, err := e.lib.FPDFBitmap_GetBuffer(&requests.FPDFBitmap_GetBuffer{Bitmap: bitmap})
	if err != nil {
		return false
	}
	p.pix, p.stride = pix.Buffer, stride.Stride
	return p.stride >= p.width && len(p.pix) >= p.stride*(p.rows-1)+p.width
}

// is reports whether c and other are the same character at overlapping positions. It does
// not compare exact bounds or text indexes, which vary with the font.
func (c charBox) is(other charBox) bool {
	return c.r == other.r && max(c.x0, other.x0) < min(c.x1, other.x1) && max(c.y0, other.y0) < min(c.y1, other.y1)
}

// patch repairs the characters chars, which p lacks, by copying their pixels from fallback: the
// same rows rendered with the fallback font. notInFallback lists the characters that this font
// lacks too; patch returns those of chars that are among them.
func (p strip) patch(chars []charBox, fallback strip, notInFallback lost) (remaining lost) {
	for _, c := range chars {
		for y := c.y0; y < c.y1; y++ {
			copy(p.pix[y*p.stride+c.x0:y*p.stride+c.x1], fallback.pix[y*fallback.stride+c.x0:])
		}
		if slices.ContainsFunc(notInFallback.chars, c.is) {
			remaining.add(lost{count: 1, first: c.r})
		}
	}
	return remaining
}

// charBounds returns the pixel bounds of character i within the rendered rows p. ok is
// false unless the character lies entirely within those rows.
func (e *engine) charBounds(text references.FPDF_TEXTPAGE, i int, p strip) (x0, y0, x1, y1 int, ok bool) {
	box, err := e.lib.FPDFText_GetLooseCharBox(&requests.FPDFText_GetLooseCharBox{TextPage: text, Index: i})
	if err != nil {
		return 0, 0, 0, 0, false
	}
	x0, y0, x1, y1 = e.toStrip(p, box.Rect.Left, box.Rect.Top, box.Rect.Right, box.Rect.Bottom)
	return x0, y0, x1, y1, x0 >= 0 && y0 >= 0 && x1 <= p.width && y1 <= p.rows && x1-x0 >= 2 && y1-y0 >= 2
}

// toStrip converts a rectangle from PDF page coordinates to pixel coordinates within the
// rendered rows p.
func (e *engine) toStrip(p strip, left, top, right, bottom float32) (x0, y0, x1, y1 int) {
	at := func(x, y float32) (int, int) {
		to, err := e.lib.FPDF_PageToDevice(&requests.FPDF_PageToDevice{
			Page: e.current(), StartY: -p.from, SizeX: p.width, SizeY: p.height, PageX: float64(x), PageY: float64(y),
		})
		if err != nil {
			return -1, -1
		}
		return to.DeviceX, to.DeviceY
	}
	ax, ay := at(left, top)
	bx, by := at(right, bottom)
	return min(ax, bx), min(ay, by), max(ax, bx), max(ay, by)
}

// fontOf returns the font family of character i, and whether drawing it needs a system font.
// needsFont is false if the font is embedded or the character is invisible, as in a scan's OCR
// layer.
func (e *engine) fontOf(text references.FPDF_TEXTPAGE, i int) (name string, needsFont bool) {
	obj, err := e.lib.FPDFText_GetTextObject(&requests.FPDFText_GetTextObject{TextPage: text, Index: i})
	if err != nil {
		return "", false
	}
	mode, err := e.lib.FPDFTextObj_GetTextRenderMode(&requests.FPDFTextObj_GetTextRenderMode{PageObject: obj.TextObject})
	if err != nil || mode.TextRenderMode == enums.FPDF_TEXTRENDERMODE_INVISIBLE || mode.TextRenderMode == enums.FPDF_TEXTRENDERMODE_CLIP {
		return "", false
	}
	fill, err := e.lib.FPDFPageObj_GetFillColor(&requests.FPDFPageObj_GetFillColor{PageObject: obj.TextObject})
	if err == nil && (fill.FillColor.A == 0 || min(fill.FillColor.R, fill.FillColor.G, fill.FillColor.B) == 255) {
		return "", false
	}
	font, err := e.lib.FPDFTextObj_GetFont(&requests.FPDFTextObj_GetFont{PageObject: obj.TextObject})
	if err != nil {
		return "", false
	}
	held, err := e.lib.FPDFFont_GetIsEmbedded(&requests.FPDFFont_GetIsEmbedded{Font: font.Font})
	if err != nil || held.IsEmbedded {
		return "", false
	}
	base, err := e.lib.FPDFFont_GetBaseFontName(&requests.FPDFFont_GetBaseFontName{Font: font.Font})
	if err != nil {
		return "", true
	}
	family, _, _ := strings.Cut(base.BaseFontName, ",") // drop the style
	return family, true
}

func (p strip) isWhite(x0, y0, x1, y1 int) bool {
	for y := y0; y < y1; y++ {
		if !isWhite(p.pix[y*p.stride+x0 : y*p.stride+x1]) {
			return false
		}
	}
	return true
}

// box draws a rectangular outline slightly inside the given bounds.
func (p strip) box(x0, y0, x1, y1 int) {
	thick := max(1, (y1-y0)/16)
	x0, x1, y0, y1 = x0+(x1-x0)/10, x1-(x1-x0)/10, y0+(y1-y0)/8, y1-(y1-y0)/5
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
func (e *engine) findBroken(p strip, bitmap references.FPDF_BITMAP) (n int) {
	if !e.src.images {
		return 0
	}
	for _, obj := range e.objects(maxObjects) {
		if !e.is(obj, enums.FPDF_PAGEOBJ_IMAGE) {
			continue
		}
		box, err := e.lib.FPDFPageObj_GetBounds(&requests.FPDFPageObj_GetBounds{PageObject: obj})
		if err != nil {
			continue
		}
		x0, y0, x1, y1 := e.toStrip(p, box.Left, box.Top, box.Right, box.Bottom)
		x0, y0, x1, y1 = max(x0, 0), max(y0, 0), min(x1, p.width), min(y1, p.rows)
		if x1-x0 < 2 || y1-y0 < 2 || !p.fetch(e, bitmap) || !p.isWhite(x0, y0, x1, y1) {
			continue
		}
		decoded, err := e.lib.FPDFImageObj_GetBitmap(&requests.FPDFImageObj_GetBitmap{ImageObject: obj})
		if err == nil { // the image is simply white
			_, _ = e.lib.FPDFBitmap_Destroy(&requests.FPDFBitmap_Destroy{Bitmap: decoded.Bitmap}) // freed with the document at the latest
			continue
		}
		if p.fetch(e, bitmap) {
			p.box(x0, y0, x1, y1)
			n++
		}
	}
	return n
}
