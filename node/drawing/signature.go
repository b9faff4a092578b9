package drawing

import (
	"bytes"
	"context"
	"image"
	"image/color"
	"image/png"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/desk/pages"
)

// The largest size of a signature in pixels. At one bit per pixel it fits into fax.MaxSignature.
const signatureWidth, signatureHeight = 900, 400

// Signature implements pages.Marker.
func (d *Drawer) Signature(ctx context.Context, src pages.Original) ([]byte, error) {
	var converted, out bytes.Buffer
	if _, err := d.Draw(ctx, []pages.Original{src}, fax.Layout{Turn: "none", Image: "text", Pages: "1"}, &converted, nil); err != nil {
		return nil, err
	}
	f, err := tiff.Open(bytes.NewReader(converted.Bytes()), int64(converted.Len()))
	if err != nil {
		return nil, err
	}
	page, res, err := f.Page(0)
	if err != nil {
		return nil, err
	}
	ink := trimEdges(page, res)
	black := func(x, y int) bool { return isBlack(page, image.Pt(x, y)) }
	const minSide = 4 // pixels; less is a speck or a rule
	if ink.Dx() < minSide || ink.Dy() < minSide {
		return nil, fax.Errorf(fax.Invalid, "the image shows no signature; use dark ink on a white background")
	}
	width, height := float64(ink.Dx()), float64(ink.Dy()*res.X)/float64(res.Y) // in square pixels
	scale := min(1, signatureWidth/width, signatureHeight/height)
	img := image.NewPaletted(image.Rect(0, 0, max(1, int(width*scale)), max(1, int(height*scale))), color.Palette{color.White, color.Black})
	scaled := resample(ink.Size(), img.Rect.Size(), func(x, y int) bool { return black(ink.Min.X+x, ink.Min.Y+y) })
	for i := range img.Pix {
		if scaled(i%img.Stride, i/img.Stride) {
			img.Pix[i] = 1
		}
	}
	err = png.Encode(&out, img)
	return out.Bytes(), err
}

func isBlack(page *t4.Bitmap, p image.Point) bool {
	return p.In(image.Rect(0, 0, page.Width, page.Height)) && page.Row(p.Y)[p.X/8]&(0x80>>(p.X%8)) != 0
}

// inkBounds returns the smallest rectangle that holds all black pixels.
func inkBounds(page *t4.Bitmap) (ink image.Rectangle) {
	for y := range page.Height {
		for x := range page.Width {
			if isBlack(page, image.Pt(x, y)) {
				ink = ink.Union(image.Rect(x, y, x+1, y+1))
			}
		}
	}
	return ink
}

// trimEdges erases the edge of a table or scanner, and returns the bounds of the remaining ink.
// An edge runs straight along a whole side of the ink for at least 5 cm, and stays out of the middle.
func trimEdges(page *t4.Bitmap, res t4.Resolution) image.Rectangle {
	ink := inkBounds(page)
	middle := image.Rectangle{ink.Min.Add(ink.Size().Div(3)), ink.Max.Sub(ink.Size().Div(3))}
	right, down := image.Pt(1, 0), image.Pt(0, 1)
	for _, side := range []struct {
		start, along, inwards image.Point
		length, dpi           int
	}{
		{ink.Min, right, down, ink.Dx(), res.X}, {image.Pt(ink.Min.X, ink.Max.Y-1), right, down.Mul(-1), ink.Dx(), res.X},
		{ink.Min, down, right, ink.Dy(), res.Y}, {image.Pt(ink.Max.X-1, ink.Min.Y), down, right.Mul(-1), ink.Dy(), res.Y},
	} {
		const slack = 12 // pixels by which an edge may be askew
		var edge []image.Point
		for i := range side.length {
			for depth := range slack {
				if p := side.start.Add(side.along.Mul(i)).Add(side.inwards.Mul(depth)); isBlack(page, p) {
					edge = append(edge, p)
					break
				}
			}
		}
		if len(edge) < max(2*side.dpi, side.length*3/4) {
			continue
		}
		before := bytes.Clone(page.Pix)
		if eraseConnected(page, edge, middle) || inkBounds(page).Empty() {
			copy(page.Pix, before)
		}
	}
	return inkBounds(page)
}

// eraseConnected erases the ink that is connected to the given points. It stops and returns true if
// that ink reaches into the rectangle.
func eraseConnected(page *t4.Bitmap, points []image.Point, keep image.Rectangle) bool {
	for ; len(points) > 0; points = points[1:] {
		if p := points[0]; isBlack(page, p) {
			if p.In(keep) {
				return true
			}
			page.Row(p.Y)[p.X/8] &^= 0x80 >> (p.X % 8)
			for i := range 9 {
				points = append(points, p.Add(image.Pt(i%3-1, i/3-1)))
			}
		}
	}
	return false
}
