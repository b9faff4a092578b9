package worker

import (
	"image"
	"math"
	"math/cmplx"
	"slices"

	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/structs"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

// A watermark is large, pale, diagonal text. As shading, a word such as VOID would break up wherever it
// crosses other text, so it gets a denser pattern that reaches between the lines.
const (
	minWatermarkSize                   = 36 // points
	minWatermarkGrey, maxWatermarkGrey = 128, 240
	minWatermarkSlant                  = 0.2 // sine of the angle to the nearest edge
)

// watermarks returns the watermarks of the current page.
func (e *engine) watermarks() (found []references.FPDF_PAGEOBJECT) {
	if s := e.src.structure; s != nil && !s.page(e.page).Slanted() {
		return nil
	}
	count, err := e.lib.FPDFPage_CountObjects(&requests.FPDFPage_CountObjects{Page: e.current()})
	for i, budget := 0, maxMarks; err == nil && i < count.Count && budget > 0; i++ {
		if one, err := e.lib.FPDFPage_GetObject(&requests.FPDFPage_GetObject{Page: e.current(), Index: i}); err == nil {
			found = append(found, e.watermarksIn(one.PageObject, 1, 255, &budget)...)
		}
	}
	return found
}

// watermarksIn returns the watermarks in obj, and subtracts the objects that it visits from budget. axis
// is the scale and rotation of the forms around obj, and opacity their alpha.
func (e *engine) watermarksIn(obj references.FPDF_PAGEOBJECT, axis complex128, opacity uint, budget *int) (found []references.FPDF_PAGEOBJECT) {
	*budget--
	placed, err := e.lib.FPDFPageObj_GetMatrix(&requests.FPDFPageObj_GetMatrix{PageObject: obj})
	if err != nil {
		return nil
	}
	axis *= complex128(complex(placed.Matrix.A, placed.Matrix.B))
	c := e.paintOf(obj, true)
	if c.A > 0 { // a form may have no colour
		opacity = opacity * c.A / 255
	}
	if font, err := e.lib.FPDFTextObj_GetFontSize(&requests.FPDFTextObj_GetFontSize{PageObject: obj}); err == nil {
		scale := cmplx.Abs(axis)
		grey := 255 - (255-(30*c.R+59*c.G+11*c.B)/100)*opacity/255
		if scale*float64(font.FontSize) >= minWatermarkSize && minWatermarkGrey <= grey && grey <= maxWatermarkGrey &&
			min(math.Abs(real(axis)), math.Abs(imag(axis))) >= minWatermarkSlant*scale {
			found = append(found, obj)
		}
		return found
	}
	if e.isWordArt(obj, c) {
		return append(found, obj)
	}
	count, err := e.lib.FPDFFormObj_CountObjects(&requests.FPDFFormObj_CountObjects{PageObject: obj})
	for i := 0; err == nil && i < count.Count && *budget > 0; i++ {
		if one, err := e.lib.FPDFFormObj_GetObject(&requests.FPDFFormObj_GetObject{PageObject: obj, Index: uint64(i)}); err == nil {
			found = append(found, e.watermarksIn(one.PageObject, axis, opacity, budget)...)
		}
	}
	return found
}

// isWordArt reports whether obj, which has the given fill, is a watermark of Word as LibreOffice draws it: a form with
// the outlines of its letters in translucent silver.
func (e *engine) isWordArt(obj references.FPDF_PAGEOBJECT, fill structs.FPDF_COLOR) bool {
	const silver, minSegments = 192, 40
	if fill.R != silver || fill.G != silver || fill.B != silver || fill.A == 255 {
		return false
	}
	first, err := e.lib.FPDFFormObj_GetObject(&requests.FPDFFormObj_GetObject{PageObject: obj})
	if err != nil {
		return false
	}
	segments, err := e.lib.FPDFPath_CountSegments(&requests.FPDFPath_CountSegments{PageObject: first.PageObject})
	return err == nil && segments.Count >= minSegments
}

// renderMarked is like render for a page with watermarks. It finds their pixels by rendering it with and without them.
func (e *engine) renderMarked(p strip, watermarks []references.FPDF_PAGEOBJECT, done func(p strip, l lost) error) error {
	var marked []byte
	var missing lost
	before, label := e.lost, e.textOf(watermarks[0])
	if err := e.render(p, func(p strip, l lost) error { marked, missing = slices.Clone(p.pix), l; return nil }); err != nil {
		return err
	}
	for _, obj := range watermarks {
		e.show(obj, false)
		defer e.show(obj, true)
	}
	e.lost = before // or else a damaged image would count twice
	return e.render(p, func(p strip, l lost) error {
		isStamp := func(item inventory.Item) bool { return item.Kind == inventory.Stamp }
		if !p.stipple(marked) && !slices.ContainsFunc(l.annotations.Items, isStamp) {
			l.annotations.Add(inventory.Stamp, label)
		}
		if l.count > missing.count { // a watermark has passed for their ink
			missing = l
		}
		return done(p, missing)
	})
}

// stipple dots the areas that differ in marked, the same rows with their watermarks. It keeps clear of
// ink, so that no number gains a point, and reports whether enough remains to be read.
func (p strip) stipple(marked []byte) (legible bool) {
	const minTint = 8            // grey levels
	const above, pitch = 2, 6    // pixels of a fax
	zoom := max(1, p.width/1600) // a page with a bar code is drawn wider
	beside := 2 * pitch * zoom
	var dots []int
	area := 0
	for y := above; y < p.rows-above; y += pitch / 2 {
		for x := beside + y%pitch*zoom; x < p.width-beside; x += pitch * zoom {
			i := y*p.stride + x
			if max(p.pix[i], marked[i])-min(p.pix[i], marked[i]) < minTint {
				continue
			}
			area++
			if darkest, lightest := p.extremes(image.Rect(x-beside, y-above, x+beside+1, y+above+1)); lightest-darkest < plainContrast {
				dots = append(dots, i)
			}
		}
	}
	for k, i := range dots {
		if step := pitch * zoom; dots[max(k-1, 0)] != i-step && dots[min(k+1, len(dots)-1)] != i+step {
			continue // alone, it could pass for a point
		}
		ink := uint8(0)
		if p.pix[i] < 0x80 {
			ink = 0xFF
		}
		for x := range pitch / 2 * zoom {
			p.pix[i+x] = ink
		}
	}
	return 4*len(dots) >= area
}
