package worker

import (
	"bytes"
	"cmp"
	"image"
	"sync"

	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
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

// coverCheck returns a function that reports whether anything covers one of the characters first to last of the
// current page: the page looks the same there without its text. The first call sketches the page twice.
func (e *engine) coverCheck(text *textPage, place func(x, y float64) image.Point) func(first, last int) bool {
	const flags = enums.FPDF_RENDER_FLAG_PRINTING | enums.FPDF_RENDER_FLAG_ANNOT
	textInk := sync.OnceValues(func() (strip, error) {
		if err := e.prepareAnnotations(); err != nil {
			return strip{}, err
		}
		p, errWith := e.sketch(flags)
		var texts []handle
		e.walk(func(obj handle, _ annot.Rect, _ bool) { texts = append(texts, obj) }, enums.FPDF_PAGEOBJ_TEXT)
		defer e.hide(texts)()
		bare, errWithout := e.sketch(flags)
		for i := range min(len(p.pix), len(bare.pix)) {
			p.pix[i] = max(p.pix[i], bare.pix[i]) - min(p.pix[i], bare.pix[i])
		}
		p.blacken(e.redacted(p))
		return p, cmp.Or(errWith, errWithout)
	})
	return func(first, last int) bool {
		ink, err := textInk()
		for k := first; k <= last && err == nil; k++ {
			box := text.box(k)
			on := image.Rectangle{Min: place(box.Left, box.Top), Max: place(box.Right, box.Bottom)}.Canon().Intersect(ink.bounds())
			_, strongest := ink.extremes(on)
			if on.Dy() > 2 && strongest < minContrast {
				return true
			}
		}
		return err != nil
	}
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
