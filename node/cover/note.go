package cover

import (
	"image"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// note is a page of the document that is drawn below the comments of the cover.
type note struct {
	page  *t4.Bitmap
	ink   image.Rectangle // the area of page that is not blank
	scale float64
}

// fitNote returns page as a note at the largest scale at which the cover stays one page. It returns
// nil if the note would become illegible, or if the template has no place for comments.
func (p *Press) fitNote(page *t4.Bitmap, c *fax.Cover, f Facts, res t4.Resolution) *note {
	if !slices.ContainsFunc(p.template.items, hasComments) {
		return nil
	}
	scales := []float64{1, 0.9, 0.8, 0.7}
	if res.Y < t4.Fine.Y {
		scales = scales[:1]
	}
	ink := inkOf(page)
	for _, scale := range scales {
		f.note = &note{page, ink, scale}
		if pages, err := p.template.layOut(p.fonts, c, f, res, page.Width); err == nil && len(pages) == 1 {
			return f.note
		}
	}
	return nil
}

func hasComments(it item) bool {
	return slices.ContainsFunc(it.parts, func(p part) bool { return p.field == "comments" })
}

func inkOf(page *t4.Bitmap) (ink image.Rectangle) {
	for y := range page.Height {
		for i, pixels := range page.Row(y) {
			if pixels != 0 {
				ink = ink.Union(image.Rect(8*i, y, 8*i+8, y+1))
			}
		}
	}
	return ink
}

// note draws n at the left margin, or further left if it is too wide for that.
func (s *sheet) note(n *note) error {
	across, down := float64(s.res.X)/lettering.MillimetresPerInch, float64(s.res.Y)/lettering.MillimetresPerInch
	width, height := int(math.Ceil(float64(n.ink.Dx())*n.scale)), int(math.Ceil(float64(n.ink.Dy())*n.scale))
	if err := s.reserve(float64(height) / down); err != nil {
		return err
	}
	const edge = 8 // mm that a receiver may not print
	page, top := s.page(), int(s.y*down)
	left := max(0, min(int((s.indent+s.margin)*across), s.width-width-int(edge*across)))
	for y := range min(height, page.Height-top) {
		for x := range min(width, s.width-left) {
			if n.black(x, y) {
				page.Row(top + y)[(left+x)>>3] |= 0x80 >> ((left + x) & 7)
			}
		}
	}
	s.y += float64(height) / down
	return nil
}

// black reports whether at least two of four samples within a pixel of the scaled note are black.
func (n *note) black(x, y int) bool {
	samples := 0
	for _, d := range [...][2]float64{{0.25, 0.25}, {0.75, 0.25}, {0.25, 0.75}, {0.75, 0.75}} {
		at := n.ink.Min.Add(image.Pt(int((float64(x)+d[0])/n.scale), int((float64(y)+d[1])/n.scale)))
		if at.In(n.ink) && n.page.Row(at.Y)[at.X>>3]&(0x80>>(at.X&7)) != 0 {
			samples++
		}
	}
	return samples >= 2
}
