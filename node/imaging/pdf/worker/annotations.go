package worker

import (
	"fmt"
	"image"

	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// eachAnnotation calls fn for each readable annotation of the current page, and returns the length
// of the page's annotation array.
func (e *engine) eachAnnotation(fn func(i int, a handle)) int {
	count := e.number("FPDFPage_GetAnnotCount", e.handle)
	for i := range count {
		a := e.call("FPDFPage_GetAnnot", e.handle, uint64(i))
		if a != 0 { // it is a dictionary
			fn(i, a)
			e.call("FPDFPage_CloseAnnot", a)
		}
	}
	return count
}

// prepareAnnotations makes the annotations of the current page printable, and records in
// e.annotated those that must be reported, any damage to the page, and its colour codes.
func (e *engine) prepareAnnotations() (err error) {
	if e.annotated[e.page] != nil {
		return nil
	}
	onlyLinks := true
	count := e.eachAnnotation(func(_ int, a handle) {
		onlyLinks = onlyLinks && e.number("FPDFAnnot_GetSubtype", a) == int(enums.FPDF_ANNOT_SUBTYPE_LINK)
	})
	page := &annot.Page{Glyph: e.glyph, Shape: shape}
	if !onlyLinks {
		err = e.planAnnotations(page, count)
	}
	if err == nil && e.src.screenLayers != nil {
		var uncovered bool
		if uncovered, err = e.uncovers(page.Omitted); uncovered {
			for _, name := range e.src.screenLayers {
				page.Add(inventory.Layer, name)
			}
		}
	}
	if s := e.src.structure; s != nil && s.page(e.page).Damaged() {
		page.Add(inventory.Damaged, "")
	}
	if s := e.src.structure; s != nil && len(s.codedFonts) > 0 {
		e.listCodedFonts(&page.List, s.codedFonts)
	}
	e.listColours(page)
	if err == nil {
		e.annotated[e.page] = page
	}
	return err
}

func (e *engine) planAnnotations(page *annot.Page, count int) error {
	s, err := e.structure()
	if err != nil {
		return err
	}
	dicts := s.page(e.page).Get("Annots").Items()
	if len(dicts) != count {
		return fmt.Errorf("%w: the page tree is inconsistent", errDamaged)
	}
	page.Form, page.Layers = s.catalog.Get("AcroForm"), s.layers()
	e.eachAnnotation(func(i int, a handle) {
		stream := fromWide(e.data("FPDFAnnot_GetAP", a, normalAppearance))
		if !e.apply(a, page.Plan(dicts[i], stream), dicts[i].Get("Subtype").Text() == "Widget") {
			err = errDamaged
		}
	})
	return err
}

const normalAppearance = uint64(enums.FPDF_ANNOT_APPEARANCEMODE_NORMAL)

// apply changes an annotation of the open document according to plan, and reports whether it succeeded.
func (e *engine) apply(a handle, plan annot.Plan, widget bool) bool {
	ok := e.call("FPDFAnnot_SetFlags", a, uint64(plan.Flags))
	if widget { // PDFium would redraw a widget in its screen style, but leaves a stamp alone
		ok &= e.callWith("FPDFAnnot_SetStringValue", []uint64{a}, "Subtype", wide("Stamp"))
	}
	if !plan.Replace {
		return ok != 0
	}
	ok &= e.call("FPDFAnnot_SetAP", a, normalAppearance, 0) // annotations can share an appearance dictionary
	r := plan.Rect
	if plan.Appearance != "" && !r.Empty() {
		ok &= e.callWith("FPDFAnnot_SetRect", []uint64{a}, []float32{float32(r.Left), float32(r.Top), float32(r.Right), float32(r.Bottom)})
		ok &= e.callWith("FPDFAnnot_SetAP", []uint64{a, normalAppearance}, wide(plan.Appearance))
	}
	return ok != 0
}

// redacted returns the areas of the rendered rows p that lie under redaction marks.
func (e *engine) redacted(p strip) (areas []image.Rectangle) {
	for _, r := range e.annotated[e.page].Covers {
		areas = append(areas, e.toStrip(p, r).Inset(-1).Intersect(p.bounds()))
	}
	return areas
}

// blacken fills areas of p. As the last step of rendering, it also covers fields and annotations.
func (p strip) blacken(areas []image.Rectangle) {
	for _, r := range areas {
		for y := r.Min.Y; y < r.Max.Y; y++ {
			clear(p.pix[y*p.stride+r.Min.X : y*p.stride+r.Max.X])
		}
	}
}
