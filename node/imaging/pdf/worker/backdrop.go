package worker

import (
	"cmp"
	"slices"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
)

// paint renders the rows p of the current page on bitmap. A backdrop that pages share, such as the image
// of a letterhead, is rendered once: PDFium would decode and scale it for each page.
func (e *engine) paint(p strip, bitmap references.FPDF_BITMAP, flags enums.FPDF_RENDER_FLAG) error {
	without := func(objects []references.FPDF_PAGEOBJECT, flags enums.FPDF_RENDER_FLAG) error {
		for _, obj := range objects {
			e.show(obj, false)
			defer e.show(obj, true)
		}
		if _, err := e.lib.FPDF_RenderPageBitmap(&requests.FPDF_RenderPageBitmap{
			Bitmap: bitmap, Page: e.current(), StartY: -p.from, SizeX: p.width, SizeY: p.height, Flags: flags | enums.FPDF_RENDER_FLAG_GRAYSCALE,
		}); err != nil {
			return classify(err)
		}
		return nil
	}
	s := e.src.structure
	if s == nil || len(e.hidden) > 0 || e.fonts.useFallback || p.rows != p.height {
		return without(nil, flags)
	}
	key := s.page(e.page).Backdrop()
	if key == "" || key != s.page(e.page+1).Backdrop() && key != s.backdrops[flags].key {
		return without(nil, flags)
	}
	objects := e.objects(maxMarks)
	n := 1 + slices.IndexFunc(objects, func(obj references.FPDF_PAGEOBJECT) bool {
		return e.is(obj, enums.FPDF_PAGEOBJ_IMAGE, enums.FPDF_PAGEOBJ_FORM)
	})
	if last := s.backdrops[flags]; n > 0 && last.key == key && last.width == p.width && last.height == p.height && p.fetch(e, bitmap) {
		copy(p.pix, last.pix)
	} else if n > 0 {
		if err := without(objects[n:], flags&^enums.FPDF_RENDER_FLAG_ANNOT); err != nil || !p.fetch(e, bitmap) {
			return cmp.Or(err, errMemory)
		}
		p.pix = slices.Clone(p.pix)
		s.backdrops[flags] = backdrop{key, p}
	}
	return without(objects[:n], flags)
}

// backdrop is a page that is rendered up to its first XObject.
type backdrop struct {
	key string // see object.Value.Backdrop
	strip
}
