package worker

import (
	"bytes"
	"errors"
	"image"
	"io"
	"slices"

	"github.com/klippa-app/go-pdfium/enums"

	"github.com/faxmesh/faxmesh/node/imaging/jpeg"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/internal/annot"
	"github.com/faxmesh/faxmesh/node/imaging/scale"
)

// Images with nothing beneath them, such as scanned pages, are drawn in Go before PDFium
// renders the rest. PDFium takes three times as long to scale them and is slower at
// decoding JPEG.

// Limits on drawing images in Go.
const (
	maxObjects     = 500     // per page
	minImagePixels = 1 << 16 // smaller images are left to PDFium
)

// These byte patterns reveal features that affect how an image is drawn. Image dictionaries
// are never compressed. Dictionaries with transfer functions can be, and are then missed.
var (
	// Masks, optional content and transfer functions (ISO 32000-1, 10.5).
	maskPatterns = [][]byte{[]byte("/Mask"), []byte("/SMask"), []byte("/ImageMa"), []byte("/OC "), []byte("/TR "), []byte("/TR2"), []byte("/TR<"), []byte("/TR[")}
	// Decode arrays and colour transforms (8.9.5.2, 7.4.8).
	decodePatterns = [][]byte{[]byte("/Decode["), []byte("/Decode "), []byte("/Decode\r"), []byte("/Decode\n"), []byte("/ColorTr")}
	// Any image.
	imagePatterns = [][]byte{[]byte("/Image/"), []byte("/Image "), []byte("/Image>"), []byte("/Image\r"), []byte("/Image\n")}
)

// fontPatterns suggest characters beyond PDFium's built-in fonts: custom encodings,
// composite fonts, forms, and object streams, which could hide any of these (9.6.5, 9.7,
// 7.5.7).
var fontPatterns = [][]byte{[]byte("/Differe"), []byte("/Type0"), []byte("/AcroFor"), []byte("/ObjStm"), []byte("/Wingdin"), []byte("/MacRoma")}

// layerPatterns suggest optional content (8.11.4.2), which an object stream could hide.
var layerPatterns = [][]byte{[]byte("/OCPrope"), []byte("/ObjStm")}

const maxPatternLength = 8 // bytes

// features records the PDF features, such as masks, found by searching a document's bytes.
type features struct{ masked, remapped, images, extraFonts, layers bool }

// scan searches b, a chunk of a PDF file, and records in r the features it uses.
func (r *features) scan(b []byte) {
	names := namePrefixes(b)
	in := func(m []byte) bool { return bytes.Contains(names, m) }
	r.masked = r.masked || slices.ContainsFunc(maskPatterns, in)
	r.remapped = r.remapped || slices.ContainsFunc(decodePatterns, in)
	r.images = r.images || slices.ContainsFunc(imagePatterns, in)
	r.extraFonts = r.extraFonts || slices.ContainsFunc(fontPatterns, in)
	r.layers = r.layers || slices.ContainsFunc(layerPatterns, in)
}

// namePrefixes returns the first maxPatternLength bytes of each capitalized name in b, followed by a zero.
// It spares each pattern a pass over compressed data.
func namePrefixes(b []byte) (names []byte) {
	for {
		i := bytes.IndexByte(b, '/')
		if i < 0 || i == len(b)-1 {
			return names
		}
		if 'A' <= b[i+1] && b[i+1] <= 'Z' {
			names = append(append(names, b[i:min(i+maxPatternLength, len(b))]...), 0)
		}
		b = b[i+1:]
	}
}

// drawImages draws the current page's simple images, such as scans, on a white bitmap,
// using Go code instead of PDFium. It returns the images drawn.
func (e *engine) drawImages(dst handle, width, height int) (drawn []handle) {
	var below []annot.Rect // objects left to PDFium
	for _, obj := range e.opaqueObjects() {
		box := e.bounds(obj)
		touches := func(b annot.Rect) bool {
			return b.Left <= box.Right && box.Left <= b.Right && b.Bottom <= box.Top && box.Bottom <= b.Top
		}
		if !slices.ContainsFunc(below, touches) && e.isPlain(obj) && e.drawImage(obj, dst, width, height) {
			drawn = append(drawn, obj)
		} else {
			below = append(below, box)
		}
	}
	return drawn
}

// opaqueObjects returns the current page's objects in drawing order. It returns nil if the
// page is rotated, has no images, or has transparency or annotations, which PDFium must blend
// itself.
func (e *engine) opaqueObjects() (all []handle) {
	if !e.src.images || e.src.masked {
		return nil
	}
	if e.call("FPDFPage_GetRotation", e.handle) != 0 || e.call("FPDFPage_GetAnnotCount", e.handle) != 0 {
		return nil
	}
	all = e.objects(maxObjects)
	pictures := false
	for _, obj := range all {
		transparent := e.call("FPDFPageObj_HasTransparency", obj) != 0
		if transparent || !e.is(obj, enums.FPDF_PAGEOBJ_IMAGE, enums.FPDF_PAGEOBJ_TEXT, enums.FPDF_PAGEOBJ_PATH) {
			return nil // a form could contain anything
		}
		pictures = pictures || e.is(obj, enums.FPDF_PAGEOBJ_IMAGE)
	}
	if !pictures {
		return nil
	}
	return all
}

// isPlain reports whether obj is an image that is neither clipped nor part of optional
// content.
func (e *engine) isPlain(obj handle) bool {
	if !e.is(obj, enums.FPDF_PAGEOBJ_IMAGE) || e.call("FPDFPageObj_CountMarks", obj) != 0 ||
		e.number("FPDFClipPath_CountPaths", e.call("FPDFPageObj_GetClipPath", obj)) > 0 {
		return false
	}
	bitsPerPixel, _ := e.imageFormat(obj)
	return bitsPerPixel >= 8 // a 1-bit image may be a stencil mask
}

// imageFormat returns two fields of an image's FPDF_IMAGEOBJ_METADATA, or zeros.
func (e *engine) imageFormat(obj handle) (bitsPerPixel int, space enums.FPDF_COLORSPACE) {
	if !e.query("FPDFImageObj_GetImageMetadata", 1, obj, e.handle) {
		return 0, 0
	}
	return e.integer(4), enums.FPDF_COLORSPACE(e.integer(5))
}

// imageSize returns the size of an image in its own pixels, or zero.
func (e *engine) imageSize(obj handle) image.Point {
	if !e.query("FPDFImageObj_GetImagePixelSize", 2, obj) {
		return image.Point{}
	}
	return image.Pt(e.integer(0), e.integer(1))
}

// place returns the bounds of image obj on a page of width x height pixels, and the image's
// unscaled size. The bounds are empty if the image is rotated, off the page, or so coarse that
// it needs smoothing.
func (e *engine) place(obj handle, width, height int) (box image.Rectangle, size image.Point) {
	m, size := e.matrix(obj), e.imageSize(obj)
	if size.X < 1 || size.Y < 1 || size.X > pdf.MaxSide || size.Y > maxStripPixels/size.X || m.rotates() || m.a <= 0 || m.d <= 0 {
		return
	}
	found := e.toStrip(strip{width: width, height: height}, e.bounds(obj))
	if found.Dx() > 2*min(size.X, width) || found.Dy() > 2*min(size.Y, height) || !found.Overlaps(image.Rect(0, 0, width, height)) {
		return
	}
	return found, size
}

// drawImage draws image obj on dst, a page of width x height pixels. It returns false if obj
// must be left to PDFium.
func (e *engine) drawImage(obj handle, dst handle, width, height int) bool {
	box, size := e.place(obj, width, height)
	if box.Empty() || size.X*size.Y < minImagePixels {
		return false
	}
	return e.decode(obj, size, func() func(row []uint8) error {
		_, page, stride := e.greyOf(dst, image.Pt(width, height))
		if page == nil {
			return func([]uint8) error { return errMemory }
		}
		y := box.Min.Y
		return scale.New(size.X, size.Y, box.Dx(), box.Dy(), func(row []uint8) error {
			if y >= 0 && y < height {
				copy(page[y*stride:][max(box.Min.X, 0):width], row[min(max(-box.Min.X, 0), len(row)):])
			}
			y++
			return nil
		}).Push
	}) == nil
}

// decode decodes image obj to greyscale and passes each row to the function that newSink
// returns. It calls newSink again if decoding restarts.
func (e *engine) decode(obj handle, size image.Point, newSink func() func(row []uint8) error) error {
	if data := e.plainJPEG(obj, size); data != nil {
		err := jpeg.Decode(bytes.NewReader(data), jpeg.Options{}, newSink())
		if err == nil {
			return nil // more than twice as fast as PDFium
		}
		if errors.Is(err, io.ErrUnexpectedEOF) {
			e.lost.images++ // PDFium draws the intact part
		}
	}
	decoded := e.call("FPDFImageObj_GetBitmap", obj)
	defer e.call("FPDFBitmap_Destroy", decoded)
	grey, pix, stride := e.greyOf(decoded, size)
	if grey == nil {
		return errDamaged
	}
	put := newSink()
	for y := range size.Y {
		if err := put(grey(pix[y*stride:])); err != nil {
			return err
		}
	}
	return nil
}

// greyOf returns a bitmap's pixels and a function that converts one of its rows to
// greyscale. It returns nil for an unknown format.
func (e *engine) greyOf(b handle, size image.Point) (grey func([]byte) []byte, pix []byte, stride int) {
	bytesPerPixel := map[enums.FPDF_BITMAP_FORMAT]int{
		enums.FPDF_BITMAP_FORMAT_GRAY: 1,
		enums.FPDF_BITMAP_FORMAT_BGR:  3,
		enums.FPDF_BITMAP_FORMAT_BGRX: 4,
	}[enums.FPDF_BITMAP_FORMAT(e.call("FPDFBitmap_GetFormat", b))]
	var p strip
	e.fetch(&p, b)
	if bytesPerPixel == 0 || p.stride < size.X*bytesPerPixel || len(p.pix) < p.stride*size.Y {
		return
	}
	if bytesPerPixel == 1 {
		return func(row []byte) []byte { return row[:size.X] }, p.pix, p.stride
	}
	out := make([]byte, size.X)
	return func(row []byte) []byte {
		for x := range out {
			c := row[x*bytesPerPixel : x*bytesPerPixel+3] // T.871 weights, which sum to 65536
			out[x] = uint8((7471*uint32(c[0]) + 38470*uint32(c[1]) + 19595*uint32(c[2]) + 1<<15) >> 16)
		}
		return out
	}, p.pix, p.stride
}

// plainJPEG returns the data of an image that is a JPEG needing no further PDF colour
// processing, or nil for any other image.
func (e *engine) plainJPEG(obj handle, size image.Point) []byte {
	if e.src.remapped {
		return nil
	}
	_, space := e.imageFormat(obj)
	components := map[enums.FPDF_COLORSPACE]int{enums.FPDF_COLORSPACE_DEVICEGRAY: 1, enums.FPDF_COLORSPACE_DEVICERGB: 3}[space]
	if components == 0 || e.call("FPDFImageObj_GetImageFilterCount", obj) != 1 ||
		string(e.data("FPDFImageObj_GetImageFilter", obj, 0)) != "DCTDecode\x00" {
		return nil
	}
	raw := e.data("FPDFImageObj_GetImageDataRaw", obj)
	info, err := jpeg.ReadInfo(bytes.NewReader(raw))
	if err != nil || info.Components != components || info.Width != size.X || info.Height != size.Y {
		return nil
	}
	return raw
}
