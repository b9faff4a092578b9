package worker

import (
	"bytes"
	"errors"
	"image"
	"io"
	"slices"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/responses"

	"github.com/faxmesh/faxmesh/node/imaging/jpeg"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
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
// using Go code instead of PDFium. It returns the images drawn and hides them from PDFium.
func (e *engine) drawImages(dst references.FPDF_BITMAP, width, height int) (drawn []references.FPDF_PAGEOBJECT) {
	var below []*responses.FPDFPageObj_GetBounds // objects left to PDFium
	for _, obj := range e.opaqueObjects() {
		box, err := e.lib.FPDFPageObj_GetBounds(&requests.FPDFPageObj_GetBounds{PageObject: obj})
		if err != nil {
			return drawn
		}
		touches := func(b *responses.FPDFPageObj_GetBounds) bool {
			return b.Left <= box.Right && box.Left <= b.Right && b.Bottom <= box.Top && box.Bottom <= b.Top
		}
		if !slices.ContainsFunc(below, touches) && e.isPlain(obj) && e.drawImage(obj, dst, width, height) && e.show(obj, false) {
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
func (e *engine) opaqueObjects() (all []references.FPDF_PAGEOBJECT) {
	if !e.src.images || e.src.masked {
		return nil
	}
	turn, err := e.lib.FPDFPage_GetRotation(&requests.FPDFPage_GetRotation{Page: e.current()})
	if err != nil || turn.PageRotation != enums.FPDF_PAGE_ROTATION_NONE {
		return nil
	}
	annots, err := e.lib.FPDFPage_GetAnnotCount(&requests.FPDFPage_GetAnnotCount{Page: e.current()})
	if err != nil || annots.Count != 0 {
		return nil
	}
	all = e.objects(maxObjects)
	pictures := false
	for _, obj := range all {
		through, err := e.lib.FPDFPageObj_HasTransparency(&requests.FPDFPageObj_HasTransparency{PageObject: obj})
		if err != nil || through.HasTransparency || !e.is(obj, enums.FPDF_PAGEOBJ_IMAGE, enums.FPDF_PAGEOBJ_TEXT, enums.FPDF_PAGEOBJ_PATH) {
			return nil // a form could contain anything
		}
		pictures = pictures || e.is(obj, enums.FPDF_PAGEOBJ_IMAGE)
	}
	if !pictures {
		return nil
	}
	return all
}

// objects returns the current page's objects in drawing order, or nil if there are more than limit.
func (e *engine) objects(limit int) (all []references.FPDF_PAGEOBJECT) {
	count, err := e.lib.FPDFPage_CountObjects(&requests.FPDFPage_CountObjects{Page: e.current()})
	if err != nil || count.Count > limit {
		return nil
	}
	for i := range count.Count {
		one, err := e.lib.FPDFPage_GetObject(&requests.FPDFPage_GetObject{Page: e.current(), Index: i})
		if err != nil {
			return nil
		}
		all = append(all, one.PageObject)
	}
	return all
}

// is reports whether obj has one of the given types.
func (e *engine) is(obj references.FPDF_PAGEOBJECT, types ...enums.FPDF_PAGEOBJ) bool {
	kind, err := e.lib.FPDFPageObj_GetType(&requests.FPDFPageObj_GetType{PageObject: obj})
	return err == nil && slices.Contains(types, kind.Type)
}

// show sets whether PDFium renders obj, and reports success.
func (e *engine) show(obj references.FPDF_PAGEOBJECT, shown bool) bool {
	if e.hidden[obj] = true; shown {
		delete(e.hidden, obj)
	}
	_, err := e.lib.FPDFPageObj_SetIsActive(&requests.FPDFPageObj_SetIsActive{PageObject: obj, Active: shown})
	return err == nil
}

// isPlain reports whether obj is an image that is neither clipped nor part of optional
// content.
func (e *engine) isPlain(obj references.FPDF_PAGEOBJECT) bool {
	if !e.is(obj, enums.FPDF_PAGEOBJ_IMAGE) {
		return false
	}
	marks, err := e.lib.FPDFPageObj_CountMarks(&requests.FPDFPageObj_CountMarks{PageObject: obj})
	if err != nil || marks.Count != 0 {
		return false
	}
	clip, err := e.lib.FPDFPageObj_GetClipPath(&requests.FPDFPageObj_GetClipPath{PageObject: obj})
	if err != nil {
		return false
	}
	paths, err := e.lib.FPDFClipPath_CountPaths(&requests.FPDFClipPath_CountPaths{ClipPath: clip.ClipPath})
	if err == nil && paths.Count > 0 { // PDFium returns an error if there is no clip path
		return false
	}
	// A 1-bit image may be a stencil mask.
	meta, err := e.lib.FPDFImageObj_GetImageMetadata(&requests.FPDFImageObj_GetImageMetadata{ImageObject: obj, Page: e.current()})
	return err == nil && meta.ImageMetadata.BitsPerPixel >= 8
}

// place returns the bounds of image obj on a page of width x height pixels, and the image's
// unscaled size. The bounds are empty if the image is rotated, off the page, or so coarse that
// it needs smoothing.
func (e *engine) place(obj references.FPDF_PAGEOBJECT, width, height int) (box image.Rectangle, size image.Point) {
	matrix, err := e.lib.FPDFPageObj_GetMatrix(&requests.FPDFPageObj_GetMatrix{PageObject: obj})
	if err != nil {
		return
	}
	pixels, err := e.lib.FPDFImageObj_GetImagePixelSize(&requests.FPDFImageObj_GetImagePixelSize{ImageObject: obj})
	if err != nil || pixels.Width < 1 || pixels.Height < 1 || pixels.Width > pdf.MaxSide || pixels.Height > maxStripPixels/pixels.Width {
		return
	}
	m := matrix.Matrix
	if m.B != 0 || m.C != 0 || m.A <= 0 || m.D <= 0 {
		return
	}
	at := func(x, y float32) image.Point {
		p, err := e.lib.FPDF_PageToDevice(&requests.FPDF_PageToDevice{Page: e.current(), SizeX: width, SizeY: height, PageX: float64(x), PageY: float64(y)})
		if err != nil {
			return image.Point{}
		}
		return image.Pt(p.DeviceX, p.DeviceY)
	}
	found := image.Rectangle{Min: at(m.E, m.F+m.D), Max: at(m.E+m.A, m.F)}
	size = image.Pt(int(pixels.Width), int(pixels.Height))
	if found.Dx() > 2*min(size.X, width) || found.Dy() > 2*min(size.Y, height) || !found.Overlaps(image.Rect(0, 0, width, height)) {
		return
	}
	return found, size
}

// drawImage draws image obj on dst, a page of width x height pixels. It returns false if obj
// must be left to PDFium.
func (e *engine) drawImage(obj references.FPDF_PAGEOBJECT, dst references.FPDF_BITMAP, width, height int) bool {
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
func (e *engine) decode(obj references.FPDF_PAGEOBJECT, size image.Point, newSink func() func(row []uint8) error) error {
	if data := e.plainJPEG(obj, size); data != nil {
		err := jpeg.Decode(bytes.NewReader(data), jpeg.Options{}, newSink())
		if err == nil {
			return nil // more than twice as fast as PDFium
		}
		if errors.Is(err, io.ErrUnexpectedEOF) {
			e.lost.images++ // PDFium draws the intact part
		}
	}
	decoded, err := e.lib.FPDFImageObj_GetBitmap(&requests.FPDFImageObj_GetBitmap{ImageObject: obj})
	if err != nil {
		return err
	}
	defer e.lib.FPDFBitmap_Destroy(&requests.FPDFBitmap_Destroy{Bitmap: decoded.Bitmap})
	grey, pix, stride := e.greyOf(decoded.Bitmap, size)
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
func (e *engine) greyOf(b references.FPDF_BITMAP, size image.Point) (grey func([]byte) []byte, pix []byte, stride int) {
	format, err := e.lib.FPDFBitmap_GetFormat(&requests.FPDFBitmap_GetFormat{Bitmap: b})
	if err != nil {
		return
	}
	bytesPerPixel := map[enums.FPDF_BITMAP_FORMAT]int{enums.FPDF_BITMAP_FORMAT_GRAY: 1, enums.FPDF_BITMAP_FORMAT_BGR: 3, enums.FPDF_BITMAP_FORMAT_BGRX: 4}[format.Format]
	wide, err := e.lib.FPDFBitmap_GetStride(&requests.FPDFBitmap_GetStride{Bitmap: b})
	if err != nil {
		return
	}
	buffer, err := e.lib.FPDFBitmap_GetBuffer(&requests.FPDFBitmap_GetBuffer{Bitmap: b})
	if err != nil || bytesPerPixel == 0 || wide.Stride < size.X*bytesPerPixel || len(buffer.Buffer) < wide.Stride*size.Y {
		return
	}
	if bytesPerPixel == 1 {
		return func(row []byte) []byte { return row[:size.X] }, buffer.Buffer, wide.Stride
	}
	out := make([]byte, size.X)
	return func(row []byte) []byte {
		for x := range out {
			c := row[x*bytesPerPixel : x*bytesPerPixel+3] // T.871 weights, which sum to 65536
			out[x] = uint8((7471*uint32(c[0]) + 38470*uint32(c[1]) + 19595*uint32(c[2]) + 1<<15) >> 16)
		}
		return out
	}, buffer.Buffer, wide.Stride
}

// plainJPEG returns the data of an image that is a JPEG needing no further PDF colour
// processing, or nil for any other image.
func (e *engine) plainJPEG(obj references.FPDF_PAGEOBJECT, size image.Point) []byte {
	if e.src.remapped {
		return nil
	}
	meta, err := e.lib.FPDFImageObj_GetImageMetadata(&requests.FPDFImageObj_GetImageMetadata{ImageObject: obj, Page: e.current()})
	if err != nil {
		return nil
	}
	components := map[enums.FPDF_COLORSPACE]int{enums.FPDF_COLORSPACE_DEVICEGRAY: 1, enums.FPDF_COLORSPACE_DEVICERGB: 3}[meta.ImageMetadata.Colorspace]
	filters, err := e.lib.FPDFImageObj_GetImageFilterCount(&requests.FPDFImageObj_GetImageFilterCount{ImageObject: obj})
	if err != nil || filters.Count != 1 || components == 0 {
		return nil
	}
	filter, err := e.lib.FPDFImageObj_GetImageFilter(&requests.FPDFImageObj_GetImageFilter{ImageObject: obj})
	if err != nil || filter.ImageFilter != "DCTDecode" {
		return nil
	}
	raw, err := e.lib.FPDFImageObj_GetImageDataRaw(&requests.FPDFImageObj_GetImageDataRaw{ImageObject: obj})
	if err != nil {
		return nil
	}
	info, err := jpeg.ReadInfo(bytes.NewReader(raw.Data))
	if err != nil || info.Components != components || info.Width != size.X || info.Height != size.Y {
		return nil
	}
	return raw.Data
}
