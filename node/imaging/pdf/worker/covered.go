package worker

import (
	"bytes"
	"image"

	"github.com/klippa-app/go-pdfium/enums"
)

// sketchWithoutText returns a sketch of the current page without its text, if it draws an image after a text. The
// image's own contrast would pass for the ink of the letters that it covers. Otherwise the sketch is empty.
func (e *engine) sketchWithoutText(flags enums.FPDF_RENDER_FLAG) (strip, error) {
	if !e.src.images {
		return strip{}, nil
	}
	var texts []handle
	mayCover := false
	for _, obj := range e.objects(maxObjects) {
		if e.is(obj, enums.FPDF_PAGEOBJ_TEXT, enums.FPDF_PAGEOBJ_FORM) { // a form may hold text
			texts = append(texts, obj)
		} else if e.is(obj, enums.FPDF_PAGEOBJ_IMAGE) {
			mayCover = mayCover || len(texts) > 0
		}
	}
	if !mayCover {
		return strip{}, nil
	}
	defer e.hide(texts)()
	return e.sketch(flags)
}

// isSameAs reports whether p and other have the same pixels in box. It is false if either is empty.
func (p strip) isSameAs(other strip, box image.Rectangle) bool {
	if box.Empty() || other.pix == nil {
		return false
	}
	for y := box.Min.Y; y < box.Max.Y; y++ {
		if !bytes.Equal(p.pix[y*p.stride:][box.Min.X:box.Max.X], other.pix[y*other.stride:][box.Min.X:box.Max.X]) {
			return false
		}
	}
	return true
}

// isDarkInk reports whether character k would show on paper. White text beside a line changes no pixel either.
func (t *textPage) isDarkInk(k int) bool {
	fill, _ := t.fill(k)
	return fill.A > 0x40 && fill.grey() < 255-ampleContrast
}
