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

// The evidence for a person includes the neighbouring lines, because only the user sees that one says "Mother". A
// wider or higher area would be too small to read.
const (
	evidenceAbove, evidenceRight        = 260, 500
	maxEvidenceWidth, maxEvidenceHeight = 3800, 520 // of the words in one image
	minEvidenceWidth                    = 2000
)

// pageHead is the area that is shown of a page on which nothing was found.
var pageHead = fax.Box{W: fax.BoxScale, H: fax.BoxScale / 4}

// excerptURL returns the URL of an image of the words in box, on a page that is turned by degrees.
func excerptURL(id string, page int, box fax.Box, degrees int) string {
	return areaURL(id, page, withMargins(box.Rotated(degrees), excerptRight, excerptAbove), degrees)
}

// evidenceURLs returns the URLs of images of upright places on a page. Places that are close share one.
func evidenceURLs(id string, page int, places []fax.Box, degrees int) (urls []string) {
	if len(places) == 0 {
		return []string{areaURL(id, page, pageHead, degrees)}
	}
	areas := []fax.Box{places[0]}
	for _, b := range places[1:] {
		both := b.Union(areas[len(areas)-1])
		if both.W <= maxEvidenceWidth && both.H <= maxEvidenceHeight {
			areas[len(areas)-1] = both
		} else {
			areas = append(areas, b)
		}
	}
	for _, b := range areas {
		b.W = max(b.W, minEvidenceWidth)
		urls = append(urls, areaURL(id, page, withMargins(b, evidenceRight, evidenceAbove), degrees))
	}
	return urls
}

func withMargins(b fax.Box, right, above int) fax.Box {
	return fax.Box{X: b.X - excerptLeft, Y: b.Y - above, W: excerptLeft + b.W + right, H: b.H + 2*above}
}

func areaURL(id string, page int, b fax.Box, degrees int) string {
	return fmt.Sprintf("/fax/%s/%d.png?turn=%d&area=%d,%d,%d,%d", id, page, degrees, max(b.X, 0), max(b.Y, 0), b.X+b.W, b.Y+b.H)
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
