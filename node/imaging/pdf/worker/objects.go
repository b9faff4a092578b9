package worker

import (
	"slices"

	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// maxMarks is the number of a page's objects that are searched for colours and images.
const maxMarks = 10_000

// objects returns the current page's objects in drawing order, or nil if there are more than limit.
func (e *engine) objects(limit int) (all []handle) {
	count := e.number("FPDFPage_CountObjects", e.handle)
	for i := 0; i < count && count <= limit; i++ {
		all = append(all, e.call("FPDFPage_GetObject", e.handle, uint64(i)))
	}
	return all
}

// is reports whether obj has one of the given types.
func (e *engine) is(obj handle, types ...enums.FPDF_PAGEOBJ) bool {
	return slices.Contains(types, enums.FPDF_PAGEOBJ(e.call("FPDFPageObj_GetType", obj)))
}

// hide keeps PDFium from rendering objects until show is called.
func (e *engine) hide(objects []handle) (show func()) {
	activate := func(active uint64) {
		for _, obj := range objects {
			e.call("FPDFPageObj_SetIsActive", obj, active)
		}
	}
	e.hidden += len(objects)
	activate(0)
	return func() {
		e.hidden -= len(objects)
		activate(1)
	}
}

// bounds returns the box of obj, which must not be 0, in the coordinates of its form or page.
func (n *native) bounds(obj handle) annot.Rect {
	n.query("FPDFPageObj_GetBounds", 4, obj)
	return annot.Rect{Left: n.float(0), Bottom: n.float(1), Right: n.float(2), Top: n.float(3)}
}

// matrix is a transformation (ISO 32000-1, 8.3.4).
type matrix struct{ a, b, c, d, e, f float64 }

// matrix returns the transformation of an image or form.
func (n *native) matrix(obj handle) matrix {
	n.query("FPDFPageObj_GetMatrix", 1, obj)
	return matrix{n.float(0), n.float(1), n.float(2), n.float(3), n.float(4), n.float(5)}
}

func (m matrix) rotates() bool { return m.b != 0 || m.c != 0 }

// apply transforms two opposite corners of r.
func (m matrix) apply(r annot.Rect) annot.Rect {
	x0, y0 := m.a*r.Left+m.c*r.Bottom+m.e, m.b*r.Left+m.d*r.Bottom+m.f
	x1, y1 := m.a*r.Right+m.c*r.Top+m.e, m.b*r.Right+m.d*r.Top+m.f
	return annot.Rect{Left: x0, Bottom: min(y0, y1), Right: x1, Top: max(y0, y1)}
}

// walk calls visit for the current page's objects of the given types, also within forms. It passes the
// object's box on the page, and whether a form rotates it.
func (e *engine) walk(visit func(obj handle, box annot.Rect, rotated bool), types ...enums.FPDF_PAGEOBJ) {
	budget := maxMarks
	var enter func(getter string, parent handle, forms []matrix)
	enter = func(getter string, parent handle, forms []matrix) {
		for i := uint64(0); budget > 0; i++ {
			obj := e.call(getter, parent, i)
			if obj == 0 {
				return
			}
			budget--
			if e.is(obj, types...) {
				box := e.bounds(obj)
				for _, m := range slices.Backward(forms) {
					box = m.apply(box)
				}
				visit(obj, box, slices.ContainsFunc(forms, matrix.rotates))
			} else if e.is(obj, enums.FPDF_PAGEOBJ_FORM) {
				enter("FPDFFormObj_GetObject", obj, append(forms, e.matrix(obj)))
			}
		}
	}
	enter("FPDFPage_GetObject", e.handle, nil)
}
