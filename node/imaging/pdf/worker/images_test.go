package worker

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// gradient returns a grey or colour image that gets lighter towards the bottom right.
func gradient(t testing.TB, width, height int, coloured bool) string {
	t.Helper()
	grey, rgb := image.NewGray(image.Rect(0, 0, width, height)), image.NewRGBA(image.Rect(0, 0, width, height))
	for y := range height {
		for x := range width {
			v := uint8(x*150/width + y*100/height)
			grey.SetGray(x, y, color.Gray{Y: v})
			rgb.SetRGBA(x, y, color.RGBA{R: v, G: 255 - v, B: 90, A: 255})
		}
	}
	var b bytes.Buffer
	img := image.Image(grey)
	if coloured {
		img = rgb
	}
	if err := jpeg.Encode(&b, img, &jpeg.Options{Quality: 95}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// fetched returns a remote with all chunks cached.
func fetched(doc []byte) *remote {
	r := &remote{size: int64(len(doc)), chunks: map[int64][]byte{}}
	for part := range slices.Chunk(doc, chunkSize) {
		r.chunks[int64(len(r.chunks))] = part
	}
	r.scan(doc)
	return r
}

// TestImages checks that eligible images are drawn in Go and match PDFium's rendering.
func TestImages(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	e, err := newEngine(pdftest.Cache())
	if err != nil {
		t.Fatal(err)
	}
	defer e.close()
	pictures := map[bool]string{false: gradient(t, 600, 900, false), true: gradient(t, 600, 900, true)}
	const grey, whole, line, part = "/ColorSpace/DeviceGray", "q 400 0 0 600 0 0 cm /P Do Q", " 9 w 0 0 m 400 600 l S ", "q 200.3 0 0 300.7 50.2 100.9 cm /P Do Q"
	for _, c := range []struct {
		name     string
		of       string // image dictionary entries
		coloured bool
		content  string
		page     string // page dictionary entries
		drawn    int    // images drawn in Go
	}{
		{"a scan", grey, false, whole, "", 1},
		{"a coloured scan", "/ColorSpace/DeviceRGB", true, whole, "", 1},
		{"a negative", grey + "/Decode[1 0]", false, whole, "", 1},
		{"a picture with margins", grey, false, "q 200 0 0 300 50 100 cm /P Do Q", "", 1},
		{"a picture that the page cuts off", grey, false, "q 500 0 0 700 -50 -40 cm /P Do Q", "", 1},
		{"a picture beside the page", grey, false, "q 400 0 0 600 900 0 cm /P Do Q", "", 0},
		{"a part of a page", grey, false, whole, "/CropBox[100 100 300 400]", 1},
		{"a picture with a mask", grey + "/Mask[0 99]", false, whole, "", 0},
		{"a layer", grey + "/OC 3 0 R", false, whole, "", 0},
		{"a turned page", grey, false, whole, "/Rotate 90", 0},
		{"a turned picture", grey, false, "q 0 200 -300 0 350 100 cm /P Do Q" + line, "", 0},
		{"a picture on its head", grey, false, "q -400 0 0 -600 400 600 cm /P Do Q", "", 0},
		{"a picture that is cut", grey, false, "q 0 0 200 200 re W n 400 0 0 600 0 0 cm /P Do Q", "", 0},
		{"a pale picture", grey, false, "/G gs " + whole, "", 0},
		{"a picture in other greys", grey, false, "/T gs " + whole,
			"/Resources<</XObject<</P 4 0 R>>/ExtGState<</T<</TR<</FunctionType 2/Domain[0 1]/C0[1]/C1[0]/N 1>>>>>>>>", 0}, // later entries win
		{"a note", grey, false, whole, "/Annots[<</Type/Annot/Subtype/Square/Rect[9 9 99 99]/C[0 0 0]>>]", 0},
		{"a line over a picture", grey, false, part + line, "", 1},
		{"a line below a picture", grey, false, line + part, "", 0},
		{"a mark over a picture", grey, false, part + "/M gs 0.9 0.6 0.3 rg 90 150 100 200 re f", "", 0},
		{"a mark over a picture in a group", grey, false, part + "/M gs 0.9 0.6 0.3 rg 90 150 100 200 re f", "/Group<</S/Transparency/I true/CS/DeviceRGB>>", 0},
		{"a pale mark over a picture in a group", grey, false, part + "/G gs 0.9 0.6 0.3 rg 90 150 100 200 re f", "/Group<</S/Transparency/I true/K true/CS/DeviceRGB>>", 0},
		{"a mark in a form over a picture", grey, false, part + "/F Do", "", 0},
		{"a line beside a picture", grey, false, "0 0 m 40 600 l S " + part, "", 1},
		{"a picture over another", grey, false, part + " q 300 0 0 450 90 140 cm /P Do Q" + line, "", 2},
		{"a picture over another, a line between", grey, false, part + line + "q 300 0 0 450 90 140 cm /P Do Q", "", 1},
	} {
		var w pdftest.Writer
		picture := w.Stream("/Type/XObject/Subtype/Image/Width 600/Height 900/BitsPerComponent 8/Filter/DCTDecode"+c.of, pictures[c.coloured])
		const states = "/ExtGState<</G<</ca 0.5>>/M<</BM/Multiply>>>>"
		form := w.Stream("/Type/XObject/Subtype/Form/BBox[0 0 400 600]/Resources<<"+states+">>", "/M gs 0.9 0.6 0.3 rg 90 150 100 200 re f")
		doc := w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 400 600]/Contents %d 0 R/Resources<</XObject<</P %d 0 R/F %d 0 R>>%s>>%s>>",
			w.Stream("", c.content), picture, form, states, c.page)))
		r := fetched(doc)
		if _, err := e.open(r, ""); err != nil {
			t.Fatal(c.name, err)
		}
		if err := e.load(0); err != nil {
			t.Fatal(c.name, err)
		}
		sizes := [][2]int{{200, 290}, {560, 780}}
		if !ground.Full {
			sizes = sizes[:1]
		}
		for _, size := range sizes {
			width, height := size[0], size[1]
			made, err := e.whiteBitmap(width, height)
			if err != nil {
				t.Fatal(err)
			}
			hidden := e.drawImages(made, width, height)
			if len(hidden) != c.drawn {
				t.Errorf("%s: %d pictures are drawn here, want %d", c.name, len(hidden), c.drawn)
			}
			ours := drawn(t, e, width, height)
			r.features = features{masked: true} // makes PDFium draw everything
			theirs := drawn(t, e, width, height)
			r.features = fetched(doc).features
			wrong := 0
			for i, v := range ours {
				if d := int(v) - int(theirs[i]); d < -6 || d > 6 {
					wrong++
				}
			}
			if wrong > 2*(width+height) { // edges may be off by half a pixel
				t.Errorf("%s in %v: %d pixels are not those of PDFium", c.name, size, wrong)
			}
		}
	}
}

// drawn renders the first page at the given size.
func drawn(t *testing.T, e *engine, width, height int) (all []byte) {
	t.Helper()
	err := e.draw(0, width, height, 0, height, func(pix []byte, stride int) error {
		for y := range height {
			all = append(all, pix[y*stride:y*stride+width]...)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestSeam checks that patterns are found across chunk boundaries.
func TestSeam(t *testing.T) {
	for text, want := range map[string]features{
		"......../SMask 7 0 R........": {masked: true},
		"......./ImageMask true......": {masked: true},
		"/A/B/Image/":                  {images: true},
		"......../Decode[1 0]........": {remapped: true},
		"<</ProcSet[/PDF/ImageB/ImageC]/Filter/Fl/DecodeParms<</K -1>>>>": {},
	} {
		for cut := 1; cut < len(text); cut++ {
			r := &remote{chunks: map[int64][]byte{0: []byte(text[:cut]), 1: []byte(text[cut:])}}
			for _, b := range [][]byte{r.chunks[0], r.chunks[1], r.seam(1)} {
				r.scan(b)
			}
			if r.features != want {
				t.Errorf("%s, cut at %d: %v", text, cut, r.features)
			}
		}
	}
}

// TestPlainJPEG checks that a JPEG is decoded in Go only if it needs no further colour
// processing.
func TestPlainJPEG(t *testing.T) {
	ground.Bulk(t)
	e, err := newEngine(pdftest.Cache())
	if err != nil {
		t.Fatal(err)
	}
	defer e.close()
	grey, coloured := gradient(t, 60, 90, false), gradient(t, 60, 90, true)
	for _, c := range []struct {
		name, of, data string
		is             bool
	}{
		{"grey", "/ColorSpace/DeviceGray/Filter/DCTDecode", grey, true},
		{"colours", "/ColorSpace/DeviceRGB/Filter[/DCTDecode]", coloured, true},
		{"a part, which PDFium decodes then", "/ColorSpace/DeviceGray/Filter/DCTDecode", grey[:len(grey)*2/3], true},
		{"a negative", "/ColorSpace/DeviceGray/Decode [1 0]/Filter/DCTDecode", grey, false},
		{"colours that are no luminance", "/ColorSpace/DeviceRGB/DecodeParms<</ColorTransform 0>>/Filter/DCTDecode", coloured, false},
		{"measured greys", "/ColorSpace[/CalGray<</WhitePoint[1 1 1]/Gamma 2>>]/Filter/DCTDecode", grey, false},
		{"another size", "/ColorSpace/DeviceGray/Filter/DCTDecode", gradient(t, 60, 91, false), false},
		{"two filters", "/ColorSpace/DeviceGray/Filter[/ASCIIHexDecode/DCTDecode]", fmt.Sprintf("%x>", grey), false},
		{"no JPEG", "/ColorSpace/DeviceGray", gradient(t, 60, 90, false) + string(make([]byte, 60*90)), false},
	} {
		var w pdftest.Writer
		picture := w.Stream("/Type/XObject/Subtype/Image/Width 60/Height 90/BitsPerComponent 8"+c.of, c.data)
		doc := w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 40 60]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>>>>>",
			w.Stream("", "q 40 0 0 60 0 0 cm /P Do Q"), picture)))
		r := fetched(doc)
		if _, err := e.open(r, ""); err != nil {
			t.Fatal(c.name, err)
		}
		if err := e.load(0); err != nil {
			t.Fatal(c.name, err)
		}
		obj := e.objects(1)[0]
		if got := e.plainJPEG(obj, image.Pt(60, 90)) != nil; got != c.is {
			t.Errorf("%s: it is decoded here: %v", c.name, got)
		}
		rows := 0
		err = e.decode(obj, image.Pt(60, 90), func() func([]uint8) error {
			rows = 0
			return func([]uint8) error { rows++; return nil }
		})
		if err != nil || rows != 90 {
			t.Errorf("%s: %d rows, %v", c.name, rows, err)
		}
	}
}

// BenchmarkDraw renders a page with a photograph, with and without lines.
func BenchmarkDraw(b *testing.B) {
	e, err := newEngine(pdftest.Cache())
	if err != nil {
		b.Fatal(err)
	}
	defer e.close()
	for _, c := range []struct{ name, content string }{
		{"alone", "q 595 0 0 842 0 0 cm /P Do Q"},
		{"among others", "q 240 0 0 340 60 60 cm /P Do Q 0 0 m 400 600 l S"},
	} {
		var w pdftest.Writer
		photo := w.Stream("/Type/XObject/Subtype/Image/Width 1240/Height 1754/BitsPerComponent 8/ColorSpace/DeviceGray/Filter/DCTDecode", gradient(b, 1240, 1754, false))
		doc := w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>>>>>", w.Stream("", c.content), photo)))
		r := fetched(doc)
		if _, err := e.open(r, ""); err != nil {
			b.Fatal(err)
		}
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				if err := e.draw(0, 1686, 2292, 0, 2292, func([]byte, int) error { return nil }); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
