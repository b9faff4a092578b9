package source

import (
	"image"
	"slices"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// HasPatterns reports whether the pages of doc have the greys that threshold.RenderPatterns draws.
func HasPatterns(doc Document) bool {
	d, is := doc.(*pdfDocument)
	return is && d.clear != nil
}

// clearAreas returns, by page index, the boxes of the visible words, which must have no pattern.
func clearAreas(words []inventory.Word) map[int][]image.Rectangle {
	areas := map[int][]image.Rectangle{}
	for _, w := range words {
		if w.Ink != inventory.Blackout && w.Ink != inventory.White {
			areas[w.Page-1] = append(areas[w.Page-1], w.Box)
		}
	}
	return areas
}

// clearing returns a function that removes the patterns' greys from the clear areas of p, which is drawn
// at width by height pixels, and then calls band.
func (p *pdfPage) clearing(width, height int, band func(y int, rows []uint8) error) func(int, []uint8) error {
	across, down := float64(width)*point/p.size.Width, float64(height)*point/p.size.Height
	margin := int(3 * across) // enough to join the words of a line
	boxes := slices.Clone(p.clear)
	for i, b := range boxes {
		boxes[i] = image.Rect(int(float64(b.Min.X)*across), height-int(float64(b.Min.Y)*down), int(float64(b.Max.X)*across), height-int(float64(b.Max.Y)*down))
	}
	return func(top int, rows []uint8) error {
		for _, b := range boxes {
			b = b.Sub(image.Pt(0, top)).Intersect(image.Rect(0, 0, width, len(rows)/width))
			for y := b.Min.Y; y < b.Max.Y; y++ {
				row, left := rows[y*width:][:width], b.Min.X
				for left > max(0, b.Min.X-margin) && row[left-1] >= threshold.FirstPattern && row[left-1] < 255 { // beyond the word's own fill may lie the key of a chart
					left--
				}
				threshold.ClearPatterns(row[left:min(b.Max.X+margin, width)])
			}
		}
		return band(top, rows)
	}
}
