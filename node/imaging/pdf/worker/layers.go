package worker

import (
	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// uncovers reports whether the current page, without its layers for the screen, shows something that
// they cover. omitted holds the bounds of the annotations on those layers, which neither rendering has.
func (e *engine) uncovers(omitted []annot.Rect) (bool, error) {
	const (
		step     = 48 // grey levels between two pixels that make an edge
		minEdges = 12 // fewer than a small digit has
	)
	screen, err := e.sketch(enums.FPDF_RENDER_FLAG_ANNOT)
	if err != nil {
		return false, err
	}
	paper, err := e.sketch(enums.FPDF_RENDER_FLAG_ANNOT | enums.FPDF_RENDER_FLAG_PRINTING)
	if err != nil {
		return false, err
	}
	screen.blacken(e.areasOf(screen, omitted...))
	slope := func(p strip, x, y int) int {
		a, b := p.pix[y*p.stride+x-1], p.pix[y*p.stride+x]
		return int(max(a, b) - min(a, b))
	}
	edges := 0
	for y := range paper.rows {
		for x := 1; x < paper.width; x++ {
			if slope(paper, x, y) >= step && slope(screen, x, y) < minContrast {
				edges++
			}
		}
	}
	return edges >= minEdges, nil
}
