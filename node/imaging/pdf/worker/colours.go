package worker

import (
	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/structs"

	"github.com/faxmesh/faxmesh/node/imaging/internal/legend"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// maxMarks is the number of a page's objects that are searched for colours.
const maxMarks = 10_000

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
	text, err := e.lib.FPDFText_LoadPage(&requests.FPDFText_LoadPage{Page: e.current()})
	if err != nil {
		return
	}
	defer e.lib.FPDFText_ClosePage(&requests.FPDFText_ClosePage{TextPage: text.TextPage}) // freed with the document at the latest
	for _, b := range red {
		if e.hasLevelWord(text.TextPage, b) {
			page.RedText = append(page.RedText, annot.Rect(b))
		}
	}
}

func (e *engine) textIn(text references.FPDF_TEXTPAGE, b legend.Box) string {
	found, err := e.lib.FPDFText_GetBoundedText(&requests.FPDFText_GetBoundedText{TextPage: text, Left: b.Left, Top: b.Top, Right: b.Right, Bottom: b.Bottom})
	if err != nil {
		return ""
	}
	return found.Text
}

// marks returns the texts and paths of the current page.
func (e *engine) marks() (marks []legend.Mark) {
	count, err := e.lib.FPDFPage_CountObjects(&requests.FPDFPage_CountObjects{Page: e.current()})
	for i, budget := 0, maxMarks; err == nil && i < count.Count && budget > 0; i++ {
		if one, err := e.lib.FPDFPage_GetObject(&requests.FPDFPage_GetObject{Page: e.current(), Index: i}); err == nil {
			marks = append(marks, e.marksOf(one.PageObject, &budget)...)
		}
	}
	return marks
}

// formMarks returns the marks in an upright form XObject, in the coordinates around it.
func (e *engine) formMarks(form references.FPDF_PAGEOBJECT, budget *int) (marks []legend.Mark) {
	placed, err := e.lib.FPDFPageObj_GetMatrix(&requests.FPDFPageObj_GetMatrix{PageObject: form})
	if err != nil || placed.Matrix.B != 0 || placed.Matrix.C != 0 {
		return nil
	}
	count, err := e.lib.FPDFFormObj_CountObjects(&requests.FPDFFormObj_CountObjects{PageObject: form})
	for i := 0; err == nil && i < count.Count && *budget > 0; i++ {
		if one, err := e.lib.FPDFFormObj_GetObject(&requests.FPDFFormObj_GetObject{PageObject: form, Index: uint64(i)}); err == nil {
			marks = append(marks, e.marksOf(one.PageObject, budget)...)
		}
	}
	across := func(x float64) float64 { return x*float64(placed.Matrix.A) + float64(placed.Matrix.E) }
	up := func(y float64) float64 { return y*float64(placed.Matrix.D) + float64(placed.Matrix.F) }
	for i, m := range marks {
		marks[i].Box = legend.Box{Left: across(m.Left), Right: across(m.Right), Bottom: min(up(m.Bottom), up(m.Top)), Top: max(up(m.Bottom), up(m.Top))}
	}
	return marks
}

// marksOf returns the visible marks of obj, and subtracts the objects that it visits from budget.
func (e *engine) marksOf(obj references.FPDF_PAGEOBJECT, budget *int) []legend.Mark {
	*budget--
	kind, err := e.lib.FPDFPageObj_GetType(&requests.FPDFPageObj_GetType{PageObject: obj})
	box, err2 := e.lib.FPDFPageObj_GetBounds(&requests.FPDFPageObj_GetBounds{PageObject: obj})
	if err != nil || err2 != nil {
		return nil
	}
	m := legend.Mark{Box: legend.Box{Left: float64(box.Left), Bottom: float64(box.Bottom), Right: float64(box.Right), Top: float64(box.Top)}}
	switch kind.Type {
	case enums.FPDF_PAGEOBJ_FORM:
		return e.formMarks(obj, budget)
	case enums.FPDF_PAGEOBJ_TEXT:
		m.Kind = legend.Text
	case enums.FPDF_PAGEOBJ_IMAGE, enums.FPDF_PAGEOBJ_SHADING:
		return nil
	}
	c := e.paintOf(obj, m.Kind == legend.Text)
	if c.A == 0 {
		return nil
	}
	m.Colour = legend.Colour{R: int(c.R), G: int(c.G), B: int(c.B)}
	return []legend.Mark{m}
}

// paintOf returns the colour of a text, a filled path or a solid line. Any other object is transparent.
func (e *engine) paintOf(obj references.FPDF_PAGEOBJECT, isText bool) (transparent structs.FPDF_COLOR) {
	filled := isText
	if !isText {
		mode, err := e.lib.FPDFPath_GetDrawMode(&requests.FPDFPath_GetDrawMode{PageObject: obj})
		filled = err == nil && mode.FillMode != enums.FPDF_FILLMODE_NONE
	}
	if filled {
		if fill, err := e.lib.FPDFPageObj_GetFillColor(&requests.FPDFPageObj_GetFillColor{PageObject: obj}); err == nil {
			return fill.FillColor
		}
	} else if dashes, err := e.lib.FPDFPageObj_GetDashCount(&requests.FPDFPageObj_GetDashCount{PageObject: obj}); err == nil && dashes.DashCount == 0 {
		if stroke, err := e.lib.FPDFPageObj_GetStrokeColor(&requests.FPDFPageObj_GetStrokeColor{PageObject: obj}); err == nil {
			return stroke.StrokeColor
		}
	}
	return transparent
}
