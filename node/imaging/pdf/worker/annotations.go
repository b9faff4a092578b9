package worker

import (
	"errors"
	"fmt"
	"image"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/structs"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// eachAnnotation calls fn for each readable annotation of the current page, and returns the length
// of the page's annotation array.
func (e *engine) eachAnnotation(fn func(i int, ref references.FPDF_ANNOTATION) error) (int, error) {
	all, err := e.lib.FPDFPage_GetAnnotCount(&requests.FPDFPage_GetAnnotCount{Page: e.current()})
	if err != nil {
		return 0, classify(err)
	}
	for i := range all.Count {
		one, err := e.lib.FPDFPage_GetAnnot(&requests.FPDFPage_GetAnnot{Page: e.current(), Index: i})
		if err != nil {
			continue // not a dictionary
		}
		err = fn(i, one.Annotation)
		_, _ = e.lib.FPDFPage_CloseAnnot(&requests.FPDFPage_CloseAnnot{Annotation: one.Annotation}) // freed with the page at the latest
		if err != nil {
			return 0, classify(err)
		}
	}
	return all.Count, nil
}

// prepareAnnotations makes the annotations of the current page printable, and records in
// e.annotated those that must be reported, any damage to the page, and its colour codes.
func (e *engine) prepareAnnotations() error {
	if e.annotated[e.page] != nil {
		return nil
	}
	onlyLinks := true
	count, err := e.eachAnnotation(func(_ int, ref references.FPDF_ANNOTATION) error {
		kind, err := e.lib.FPDFAnnot_GetSubtype(&requests.FPDFAnnot_GetSubtype{Annotation: ref})
		onlyLinks = onlyLinks && err == nil && kind.Subtype == enums.FPDF_ANNOT_SUBTYPE_LINK
		return nil
	})
	page := &annot.Page{Glyph: e.glyph, Shape: shape}
	if err == nil && !onlyLinks {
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
	_, err = e.eachAnnotation(func(i int, ref references.FPDF_ANNOTATION) error {
		stream := ""
		if own, err := e.lib.FPDFAnnot_GetAP(&requests.FPDFAnnot_GetAP{Annotation: ref, AppearanceMode: enums.FPDF_ANNOT_APPEARANCEMODE_NORMAL}); err == nil {
			stream = own.Value
		}
		return e.apply(ref, page.Plan(dicts[i], stream), dicts[i].Get("Subtype").Text() == "Widget")
	})
	return err
}

// apply changes an annotation of the open document according to plan.
func (e *engine) apply(ref references.FPDF_ANNOTATION, plan annot.Plan, widget bool) error {
	_, err := e.lib.FPDFAnnot_SetFlags(&requests.FPDFAnnot_SetFlags{Annotation: ref, Flags: enums.FPDF_ANNOT_FLAG(plan.Flags)})
	also := func(_ any, next error) { err = errors.Join(err, next) }
	if widget { // PDFium would redraw a widget in its screen style, but leaves a stamp alone
		also(e.lib.FPDFAnnot_SetStringValue(&requests.FPDFAnnot_SetStringValue{Annotation: ref, Key: "Subtype", Value: "Stamp"}))
	}
	if !plan.Replace {
		return err
	}
	const normal = enums.FPDF_ANNOT_APPEARANCEMODE_NORMAL
	also(e.lib.FPDFAnnot_SetAP(&requests.FPDFAnnot_SetAP{Annotation: ref, AppearanceMode: normal})) // annotations can share an appearance dictionary
	if r := plan.Rect; plan.Appearance != "" && !r.Empty() {
		rect := structs.FPDF_FS_RECTF{Left: float32(r.Left), Top: float32(r.Top), Right: float32(r.Right), Bottom: float32(r.Bottom)}
		also(e.lib.FPDFAnnot_SetRect(&requests.FPDFAnnot_SetRect{Annotation: ref, Rect: rect}))
		also(e.lib.FPDFAnnot_SetAP(&requests.FPDFAnnot_SetAP{Annotation: ref, AppearanceMode: normal, Value: &plan.Appearance}))
	}
	return err
}

// redacted returns the areas of the rendered rows p that lie under redaction marks.
func (e *engine) redacted(p strip) (areas []image.Rectangle) {
	for _, r := range e.annotated[e.page].Covers {
		area := image.Rect(e.toStrip(p, float32(r.Left), float32(r.Top), float32(r.Right), float32(r.Bottom)))
		areas = append(areas, area.Inset(-1).Intersect(image.Rect(0, 0, p.width, p.rows)))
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
