package web

import (
	"fmt"
	"image"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging"
)

// Margins around the words of an excerpt, in the unit of fax.Box. A value's label usually stands to its left.
const excerptLeft, excerptRight, excerptAbove = 2200, 300, 50

// excerptURL returns the URL of an image of the words in box, on a page that is turned by degrees.
func excerptURL(id string, page int, box fax.Box, degrees int) string {
	b := box.Rotated(degrees)
	return fmt.Sprintf("/fax/%s/%d.png?turn=%d&area=%d,%d,%d,%d", id, page, degrees,
		max(b.X-excerptLeft, 0), max(b.Y-excerptAbove, 0), b.X+b.W+excerptRight, b.Y+b.H+excerptAbove)
}

// writeExcerpt writes a PNG of an area of a page, given as "left,top,right,bottom" in the unit of fax.Box.
func writeExcerpt(w io.Writer, b *t4.Bitmap, res t4.Resolution, area string) error {
	var left, top, right, bottom int
	_, err := fmt.Sscanf(area, "%d,%d,%d,%d", &left, &top, &right, &bottom)
	crop := image.Rect(left*b.Width, top*b.Height, right*b.Width, bottom*b.Height)
	crop = image.Rectangle{Min: crop.Min.Div(fax.BoxScale), Max: crop.Max.Div(fax.BoxScale)}.Intersect(image.Rect(0, 0, b.Width, b.Height))
	if err != nil || crop.Empty() {
		return fax.Errorf(fax.NotFound, "Page not found.")
	}
	crop.Min.X &^= 7 // rows are copied by the byte
	part := t4.NewBitmap(crop.Dx(), crop.Dy())
	for y := range part.Height {
		copy(part.Row(y), b.Row(crop.Min.Y + y)[crop.Min.X/8:])
	}
	return imaging.PNG(w, part, res, 0)
}
