package imaging

import (
	"context"

	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// Small print is recognized by rows of pixels that cross many strokes under one CSS pixel wide.
const (
	strokeSamples  = 4  // per CSS pixel
	strokeContrast = 16 // of 255
	minStrokes     = 8  // in a row: a short word
	minStrokeRows  = 6  // in succession; large letters have thin joints in fewer
)

// hasSmallPrint reports whether an image that is displayed at width by height CSS pixels has type
// below about 9 points, or detail as fine as that. An unreadable image counts as having it.
func hasSmallPrint(ctx context.Context, page source.Page, width, height float64) bool {
	w, h, found := max(1, int(width*strokeSamples)), max(1, int(height*strokeSamples)), 0
	err := page.Gray(ctx, w, h, func(_ int, rows []uint8) error {
		for ; len(rows) >= w && found < minStrokeRows; rows = rows[w:] {
			if found++; thinStrokes(rows[:w]) < minStrokes {
				found = 0
			}
		}
		return ctx.Err()
	})
	return err != nil || found >= minStrokeRows
}

// thinStrokes counts the dark or light strokes in row that lose half of their contrast within half a
// CSS pixel to either side.
func thinStrokes(row []uint8) (n int) {
	const near, far = strokeSamples / 2, strokeSamples
	contrast := func(x, reach int) int {
		left, right := int(row[x-reach])-int(row[x]), int(row[x+reach])-int(row[x])
		return max(min(left, right), -max(left, right))
	}
	for x := far; x+far < len(row); x++ {
		if c := contrast(x, near); c >= strokeContrast && 2*c >= contrast(x, far) {
			n, x = n+1, x+near
		}
	}
	return n
}
