package worker

import (
	"image"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/requests"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/internal/legend"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
)

// areasOf converts places on the current page to pixels within p.
func (e *engine) areasOf(p strip, places ...annot.Rect) (areas []image.Rectangle) {
	for _, r := range places {
		area := image.Rect(e.toStrip(p, float32(r.Left), float32(r.Top), float32(r.Right), float32(r.Bottom)))
		areas = append(areas, area.Intersect(image.Rect(0, 0, p.width, p.rows)))
	}
	return areas
}

// isDrawing reports whether a third of area is paper, unlike in a photograph.
func (p strip) isDrawing(area image.Rectangle) bool {
	const step, paper = 8, 0xE0
	light := 0
	for y := area.Min.Y; y < area.Max.Y; y += step {
		for x := area.Min.X; x < area.Max.X; x += step {
			if p.pix[y*p.stride+x] >= paper {
				light += step * step
			}
		}
	}
	return 3*light > area.Dx()*area.Dy()
}

// listFigureKeys examines the drawings that render has found on the current page, and reports those
// with a key whose colours look alike on a fax.
func (e *engine) listFigureKeys() error {
	page := e.annotated[e.page]
	for ; len(page.Drawings) > 0; page.Drawings = page.Drawings[1:] {
		figure, err := e.renderFigure(page.Drawings[0])
		if err != nil {
			return err
		}
		if legend.HasAmbiguousKey(figure) {
			page.Add(inventory.ChartKey, "")
		}
	}
	return nil
}

// renderFigure draws a place on the current page in colour.
func (e *engine) renderFigure(place annot.Rect) (*image.RGBA, error) {
	const maxPixels = 4 << 20
	width, height, err := e.measure(e.page)
	whole := strip{width: int(width * legend.FigureScale), height: int(height * legend.FigureScale)}
	whole.rows = whole.height
	area := e.areasOf(whole, place)[0]
	if err != nil || area.Empty() || area.Dx()*area.Dy() > maxPixels {
		return new(image.RGBA), err
	}
	bitmap, err := e.whiteBitmap(area.Dx(), area.Dy(), enums.FPDF_BITMAP_FORMAT_BGRX)
	if err != nil {
		return nil, err
	}
	defer e.lib.FPDFBitmap_Destroy(&requests.FPDFBitmap_Destroy{Bitmap: bitmap}) // freed with the document at the latest
	if _, err := e.lib.FPDF_RenderPageBitmap(&requests.FPDF_RenderPageBitmap{
		Bitmap: bitmap, Page: e.current(), StartX: -area.Min.X, StartY: -area.Min.Y, SizeX: whole.width, SizeY: whole.height,
		Flags: enums.FPDF_RENDER_FLAG_PRINTING | enums.FPDF_RENDER_FLAG_REVERSE_BYTE_ORDER,
	}); err != nil {
		return nil, classify(err)
	}
	buffer, err := e.lib.FPDFBitmap_GetBuffer(&requests.FPDFBitmap_GetBuffer{Bitmap: bitmap})
	if err != nil {
		return nil, errMemory
	}
	figure := image.NewRGBA(image.Rectangle{Max: area.Size()})
	copy(figure.Pix, buffer.Buffer)
	return figure, nil
}
