package worker

import (
	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/internal/legend"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// listColours records the highlighter and red text of the current page.
func (e *engine) listColours(page *annot.Page) {
	if s := e.src.structure; s != nil && !s.page(e.page).Coloured() {
		return
	}
	marks := e.marks()
	for _, b := range legend.Highlights(marks) {
		page.Highlights = append(page.Highlights, annot.Rect(b))
	}
	red := legend.RedText(marks)
	if len(red) == 0 {
		return
	}
	text := e.loadText()
	defer text.close()
	for _, b := range red {
		if text.hasLevelWord(b) {
			page.RedText = append(page.RedText, annot.Rect(b))
		}
	}
}

// marks returns the visible texts and paths of the current page, except those in rotated forms.
func (e *engine) marks() (marks []legend.Mark) {
	e.walk(func(obj handle, box annot.Rect, rotated bool) {
		m := legend.Mark{Box: legend.Box(box)}
		if e.is(obj, enums.FPDF_PAGEOBJ_TEXT) {
			m.Kind = legend.Text
		}
		c := e.paintOf(obj, m.Kind == legend.Text)
		if c.A > 0 && !rotated {
			m.Colour = legend.Colour{R: c.R, G: c.G, B: c.B}
			marks = append(marks, m)
		}
	}, enums.FPDF_PAGEOBJ_TEXT, enums.FPDF_PAGEOBJ_PATH)
	return marks
}

// paintOf returns the colour of a text, a filled path or a solid line. Any other object is transparent.
func (e *engine) paintOf(obj handle, isText bool) (c colour) {
	if isText || e.query("FPDFPath_GetDrawMode", 2, obj) && e.integer(0) != int(enums.FPDF_FILLMODE_NONE) {
		c, _ = e.colour("FPDFPageObj_GetFillColor", obj)
	} else if e.call("FPDFPageObj_GetDashCount", obj) == 0 {
		c, _ = e.colour("FPDFPageObj_GetStrokeColor", obj)
	}
	return c
}
