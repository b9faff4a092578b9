package worker

import (
	"slices"

	"github.com/klippa-app/go-pdfium/enums"
)

// paint renders the rows p of the current page on bitmap. A backdrop that pages share, such as the image
// of a letterhead, is rendered once: PDFium would decode and scale it for each page.
func (e *engine) paint(p strip, bitmap handle, flags enums.FPDF_RENDER_FLAG) {
	without := func(objects []handle, flags enums.FPDF_RENDER_FLAG) {
		defer e.hide(objects)()
		flags |= enums.FPDF_RENDER_FLAG_GRAYSCALE
		e.call("FPDF_RenderPageBitmap", bitmap, e.handle, 0, uint64(uint32(-p.from)), uint64(p.width), uint64(p.height), 0, uint64(flags))
	}
	s := e.src.structure
	if s == nil || e.hidden > 0 || e.fonts.useFallback || p.rows != p.height {
		without(nil, flags)
		return
	}
	key := s.page(e.page).Backdrop()
	if key == "" || key != s.page(e.page+1).Backdrop() && key != s.backdrops[flags].key {
		without(nil, flags)
		return
	}
	objects := e.objects(maxMarks)
	n := 1 + slices.IndexFunc(objects, func(obj handle) bool {
		return e.is(obj, enums.FPDF_PAGEOBJ_IMAGE, enums.FPDF_PAGEOBJ_FORM)
	})
	if last := s.backdrops[flags]; n > 0 && last.key == key && last.width == p.width && last.height == p.height {
		copy(e.fetch(&p, bitmap), last.pix)
	} else if n > 0 {
		without(objects[n:], flags&^enums.FPDF_RENDER_FLAG_ANNOT)
		p.pix = slices.Clone(e.fetch(&p, bitmap))
		s.backdrops[flags] = backdrop{key, p}
	}
	without(objects[:n], flags)
}

// backdrop is a page that is rendered up to its first XObject.
type backdrop struct {
	key string // see object.Value.Backdrop
	strip
}
