package worker

import (
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/structs"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// listImages returns the images of the current page, encoded for a Measured message.
func (e *engine) listImages() (list []byte) {
	if !e.src.images {
		return nil
	}
	budget := maxMarks
	var visit func(obj references.FPDF_PAGEOBJECT, outer structs.FPDF_FS_MATRIX)
	visit = func(obj references.FPDF_PAGEOBJECT, outer structs.FPDF_FS_MATRIX) {
		budget--
		placed, err := e.lib.FPDFPageObj_GetMatrix(&requests.FPDFPageObj_GetMatrix{PageObject: obj})
		if err != nil {
			return
		}
		m := multiply(placed.Matrix, outer)
		size, err := e.lib.FPDFImageObj_GetImagePixelSize(&requests.FPDFImageObj_GetImagePixelSize{ImageObject: obj})
		if err == nil {
			x0, y0, x1, y1 := e.toStrip(strip{width: pdf.MaxSide, height: pdf.MaxSide}, m.E, m.F, m.E+m.A+m.C, m.F+m.B+m.D)
			list = append(list, pdf.Numbers(x0, y0, x1, y1, int(size.Width*size.Height))...)
		}
		for i := uint64(0); budget > 0; i++ {
			one, err := e.lib.FPDFFormObj_GetObject(&requests.FPDFFormObj_GetObject{PageObject: obj, Index: i})
			if err != nil {
				return
			}
			visit(one.PageObject, m)
		}
	}
	for _, obj := range e.objects(maxMarks) {
		visit(obj, structs.FPDF_FS_MATRIX{A: 1, D: 1})
	}
	return list
}

// multiply returns the transformation that applies m and then n (ISO 32000-1, 8.3.4).
func multiply(m, n structs.FPDF_FS_MATRIX) structs.FPDF_FS_MATRIX {
	return structs.FPDF_FS_MATRIX{
		A: m.A*n.A + m.B*n.C,
		B: m.A*n.B + m.B*n.D,
		C: m.C*n.A + m.D*n.C,
		D: m.C*n.B + m.D*n.D,
		E: m.E*n.A + m.F*n.C + n.E,
		F: m.E*n.B + m.F*n.D + n.F,
	}
}
