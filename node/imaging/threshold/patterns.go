package threshold

import (
	"image"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Different colours often have the same grey. A converter that knows them can keep a colour code
// legible: it paints each colour in one of Patterns greys, from FirstPattern up.
//
// Deprecated: colours are no longer drawn as patterns.
const (
	FirstPattern = 193
	Patterns     = len(patterns)
)

// patterns are tiles of 1 by 1 mm. None has a single upright or level stroke, which could pass for a
// digit or a sign.
var patterns = [...][8]uint8{
	{0x03, 0x06, 0x0c, 0x18, 0x30, 0x60, 0xc0, 0x81}, // rising lines
	{0xcc, 0xcc, 0x00, 0x00, 0xcc, 0xcc, 0x00, 0x00}, // dense dots
	{0xc0, 0x60, 0x30, 0x18, 0x0c, 0x06, 0x03, 0x81}, // falling lines
	{0xf0, 0xf0, 0xf0, 0xf0, 0x0f, 0x0f, 0x0f, 0x0f}, // chequers
	{0x88, 0x88, 0x88, 0x88, 0x88, 0x88, 0x88, 0x88}, // upright lines
	{0x41, 0x22, 0x14, 0x08, 0x14, 0x22, 0x41, 0x80}, // lattice
	{0xff, 0x00, 0x00, 0x00, 0xff, 0x00, 0x00, 0x00}, // level lines
	{0x1f, 0x3e, 0x7c, 0xf8, 0xf1, 0xe3, 0xc7, 0x8f}, // rising bands
	{0x1f, 0x1f, 0x1f, 0xff, 0xff, 0xff, 0xff, 0xff}, // holes
	{0xf8, 0x7c, 0x3e, 0x1f, 0x8f, 0xc7, 0xe3, 0xf1}, // falling bands
	{0x81, 0xc3, 0x66, 0x3c, 0x18, 0x00, 0x00, 0x00}, // waves
}

const endPatterns = uint8(FirstPattern + Patterns)

// ClearPatterns whitens the greys of the patterns in a part of a pixel row, to make room for its text.
//
// Deprecated: colours are no longer drawn as patterns.
func ClearPatterns(row []uint8) {
	for x, v := range row {
		if v >= FirstPattern && v < endPatterns {
			row[x] = 255
		}
	}
}

// RenderPatterns is like Render, but draws each area that has one of the greys from FirstPattern in its
// own pattern. It applies only in mode Auto, to a page without row padding. If the page is turned by a
// quarter, so are the patterns.
//
// Deprecated: colours are no longer drawn as patterns. Use Render.
func RenderPatterns(g Gray, area image.Rectangle, res t4.Resolution, mode Kind, turned bool) (*t4.Bitmap, Changes) {
	if mode != Auto || g.Stride != g.Width {
		return Render(g, area, res, mode)
	}
	// Only flat areas count. Photographs have these greys, too, and a sliver would look like punctuation.
	height := blockHeight(res)
	rx, ry := blockWidth/2, height/2
	pixels := grid{g.Width, g.Height, g.Pix[:g.Width*g.Height]}
	darkest, lightest, flat := pixels.erode(rx, ry), pixels.dilate(rx, ry), newGrid(g.Width, g.Height, 0)
	for i := range darkest.between(FirstPattern, endPatterns) {
		if lightest.v[i] == darkest.v[i] {
			flat.v[i] = darkest.v[i]
		}
	}
	painted := flat.dilate(rx, ry)
	for i := range flat.dilate(8*blockWidth, 8*height).between(FirstPattern, endPatterns) {
		ClearPatterns(pixels.v[i : i+1]) // or Render would add dots, and take the slivers for strokes
	}
	b, changes := Render(g, area, res, mode)
	for i := range painted.between(FirstPattern, endPatterns) {
		x, y := i%g.Width, i/g.Width
		across, down := x%8, y*blockWidth/height%8
		if turned {
			across, down = down, (8-across)%8
		}
		at := &b.Pix[y*b.Stride+x/8]
		*at = *at&^(0x80>>(x%8)) | patterns[painted.v[i]-FirstPattern][down]<<across&0x80>>(x%8)
	}
	return b, changes
}
