package source

import (
	"bytes"
	"context"
	"encoding/binary"
	"image"
	"image/color"
	"image/png"

	"github.com/faxmesh/faxmesh/modem/tiff"
)

// maxEmbeddedSide is the size in pixels to which prepareTIFF reduces an image: about that of a fax page.
const maxEmbeddedSide = 2400

// prepareTIFF replaces a CMYK image in an office document by a PNG file. LibreOffice omits or blackens
// some of them.
func prepareTIFF(ctx context.Context, part []byte) (edited []byte, changed bool) {
	isCMYK, hasAlpha := inspectTIFF(part)
	if !isCMYK {
		return part, false
	}
	pages, err := openTIFF(bytes.NewReader(part), int64(len(part)))
	if err != nil {
		return part, false
	}
	greys := make(color.Palette, 256)
	for i := range greys {
		greys[i] = color.Gray{Y: uint8(i)}
	}
	if hasAlpha { // it may lie over text
		greys[255] = color.NRGBA{255, 255, 255, 0}
	}
	w, h := pages[0].Pixels()
	w, h = min(w, maxEmbeddedSide), min(h, maxEmbeddedSide) // the document sets its proportions
	grey := image.NewPaletted(image.Rect(0, 0, w, h), greys)
	err = pages[0].Gray(ctx, w, h, func(y int, rows []uint8) error {
		copy(grey.Pix[y*w:], rows)
		return ctx.Err()
	})
	var out bytes.Buffer
	if err != nil || png.Encode(&out, grey) != nil {
		return part, false
	}
	return out.Bytes(), true
}

// inspectTIFF reports whether the first image of a TIFF file is in CMYK, and whether it is transparent.
func inspectTIFF(file []byte) (isCMYK, hasAlpha bool) {
	f, err := tiff.Open(bytes.NewReader(file), int64(len(file)))
	if err != nil || f.Len() == 0 {
		return false, false
	}
	var order binary.ByteOrder = binary.LittleEndian
	if file[0] == 'M' {
		order = binary.BigEndian
	}
	d, err := readDirectory(bytes.NewReader(file), order, f.Directory(0))
	if err != nil {
		return false, false
	}
	return d.number(tagPhotometric, 0) == tiffCMYK, d.number(tagExtra, 0) != 0
}
