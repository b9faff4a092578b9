package source

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/color"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// pwg returns a PWG raster page with the given rows, each encoded separately.
func pwg(space, bits, samples, width int, rows ...[]byte) []byte {
	h := make([]byte, pwgHeader)
	for at, v := range map[int]int{
		pwgResolution: 300, pwgResolution + 4: 600, pwgWidth: width, pwgHeight: len(rows), pwgBits: bits,
		pwgPixel: bits * samples, pwgRow: (width*bits*samples + 7) / 8, pwgColourSpace: space,
	} {
		binary.BigEndian.PutUint32(h[at:], uint32(v))
	}
	unit := max(1, bits*samples/8)
	for _, r := range rows {
		h = append(h, 0)
		for len(r) > 0 {
			n := 1
			for n < 128 && n*unit < len(r) && bytes.Equal(r[n*unit:(n+1)*unit], r[:unit]) {
				n++
			}
			if n > 1 || len(r) == unit {
				h = append(append(h, byte(n-1)), r[:unit]...)
				r = r[n*unit:]
				continue
			}
			h = append(append(h, byte(257-2)), r[:2*unit]...)
			r = r[2*unit:]
		}
	}
	return h
}

func TestPWG(t *testing.T) {
	doc := []byte("RaS2")
	doc = append(doc, pwg(pwgSGray, 8, 1, 4, []byte{0, 0, 9, 255}, []byte{1, 2, 3, 4})...)
	doc = append(doc, pwg(pwgSRGB, 8, 3, 2, []byte{255, 0, 0, 255, 255, 255})...)
	doc = append(doc, pwg(pwgBlack, 1, 1, 10, []byte{0xF0, 0x40})...)
	doc = append(doc, pwg(pwgCMYK, 8, 4, 2, []byte{0, 0, 0, 255, 0, 0, 0, 0})...)
	d, err := openBytes(t, doc)
	if err != nil || d.Len() != 4 || d.Kind() != PWG {
		t.Fatal(err)
	}
	for i, want := range [][]uint8{
		{0, 0, 9, 255, 1, 2, 3, 4}, {76, 255}, {0, 0, 0, 0, 255, 255, 255, 255, 255, 0}, {0, 255},
	} {
		p, err := d.Page(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		w, h := p.Pixels()
		g, err := drawPage(t, p, w, h)
		if err != nil || !bytes.Equal(g.pix, want) {
			t.Errorf("page %d: %v, %v", i+1, g.pix, err)
		}
		if s := p.Size(); s.Width < float64(w)/300*25.3 || s.Width > float64(w)/300*25.5 || s.Height > float64(h)/600*25.5 {
			t.Errorf("page %d: %v", i+1, s)
		}
		if b, _, _ := p.Bitmap(t.Context()); (b != nil) != (i == 2) {
			t.Errorf("page %d: bitmap %v", i+1, b != nil)
		}
	}
	// A row that is white to its end, and a repeated row.
	short := pwg(pwgSGray, 8, 1, 4, make([]byte, 4), make([]byte, 4), make([]byte, 4))[:pwgHeader]
	doc = append(append([]byte("RaS2"), short...), 2, 0, 7, 128)
	_, g := page(t, doc, PWG)
	if !bytes.Equal(g.pix, bytes.Repeat([]byte{7, 255, 255, 255}, 3)) {
		t.Errorf("%v", g.pix)
	}
	for n := 5; n < len(doc); n += 97 {
		if _, err := openBytes(t, doc[:n]); !errors.Is(err, ErrDamaged) {
			t.Errorf("cut at %d: %v", n, err)
		}
	}
}

// TestPNM checks the same four pixels in all formats, and several images in one file.
func TestPNM(t *testing.T) {
	for doc, want := range map[string][]uint8{
		"P1\n# SANE data follows\n2 2\n01\n1 0": {255, 0, 0, 255}, "P4\n2 2\n\x40\x80": {255, 0, 0, 255},
		"P2\n2 # wide\n2\n4\n0 1\n2 4": {0, 64, 128, 255}, "P5\n2 2 255\n\x00\x40\x80\xff": {0, 64, 128, 255},
		"P5\n2 2\n65535\n\x00\x00\x40\x00\x80\x00\xff\xff": {0, 64, 128, 255},
		"P3\n1 2 9\n9 0 0 9 9 9\n":                         {76, 255}, "P6\n1 2 255\n\x00\x00\xff\x09\x09\x09\n\n": {29, 9},
	} {
		p, g := page(t, []byte(doc), PNM)
		if !bytes.Equal(g.pix, want) {
			t.Errorf("%q: %v", doc, g.pix)
		}
		if b, _, err := p.Bitmap(t.Context()); (b != nil) != (doc[1] == '1' || doc[1] == '4') || err != nil {
			t.Errorf("%q: bitmap %v, %v", doc, b != nil, err)
		}
	}
	d, err := openBytes(t, []byte("P5\n1 1 255\n\x07P6 1 1 255\n\x08\x08\x08P4 9 1 \x00\x80"))
	if err != nil || d.Len() != 3 {
		t.Fatalf("pages in a row: %v", err)
	}
	for doc, want := range map[string]error{"P5\n70000 2 255\n": ErrTooLarge, "P5\n2 2 0\n\x00": ErrDamaged, "P6\n0 2 255\n": ErrDamaged} {
		if _, err := openBytes(t, []byte(doc)); !errors.Is(err, want) {
			t.Errorf("%q: %v", doc, err)
		}
	}
	if d, err = openBytes(t, []byte("P5\n2 2 255\n\x00\x40\x80")); err != nil {
		t.Fatal(err)
	}
	p, err := d.Page(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := drawPage(t, p, 2, 2); !errors.Is(err, ErrDamaged) {
		t.Errorf("cut off: %v", err)
	}
}

func TestSniff(t *testing.T) {
	for doc, want := range map[string]Kind{
		"%PDF-1.4":                          PDF,
		"\r\n %PDF-1.4":                     PDF,
		"\x00\x01junk%PDF-1.4":              PDF,
		"%!PS-Adobe-3.0":                    PostScript,
		"\x04%!PS":                          PostScript,
		"\xc5\xd0\xd3\xc6rest":              PostScript,
		"GIF89a":                            GIF,
		"BM\x00\x00\x01":                    BMP,
		"BMW is a car":                      Text,
		"MZ is a text":                      Text,
		"P5 100 units\n":                    Text,
		"P4 12 3 ":                          Text,
		"P4\n12 3 ":                         PNM,
		"RIFF\x01\x02\x03\x04WEBPVP8 ":      WebP,
		"RaS2rest":                          PWG,
		"PK\x03\x04....content.xml":         Office,
		"PK\x03\x04....[Content_Types].xml": Office,
		"PK\x03\x04mimetypeapplication/vnd.oasis.opendocument.text": Office,
		"{\\rtf1":              Office,
		"plain":                Text,
		"caf\xe9":              Text,
		"\xff\xfea\x00b\x00":   Text,
		"\xfe\xff\x00a\x00b":   Text,
		"a\x00b\x00c\x00d\x00": Text,
		"\x00a\x00b\x00c\x00d": Text,
		"\xef\xbb\xbfmark":     Text,
		"PK\x03\x04other":      "",
		"\x1f\x8b\x08":         "",
		"\x1bE\x1b&l1X":        "",
		"UNIRAST\x00":          URF,
		"\x01\x02\x03":         "",
		"":                     "",
		"\x7fELF":              "",
		"....ftypheic....":     HEIC,
		"....ftypavif....":     AVIF,
		"\x00\x00\x00\x14ftypisom\x00\x00\x02\x00iso6avc1heic":     "",
		"RIFF\x01\x02\x03\x04WAVEfmt ":                             "",
		"a text about %PDF-1.4":                                    Text,
		"a text about <html>":                                      Text,
		"\xff\xfe<\x00d\x00i\x00v\x00>\x00":                        HTML,
		"<h1>Results</h1>":                                         HTML,
		"<tr><td>":                                                 HTML,
		"<DOCUMENT>\n<TYPE>EX-99\n<TEXT>\n<html>":                  HTML,
		"<!Doctype>\n<html>":                                       HTML,
		"<p.berg@example.org> wrote":                               Text,
		"\ufeff<!DOCTYPE html>\n<html>":                            HTML,
		"\n<HTML lang=de>":                                         HTML,
		"<table border=1><tr>":                                     HTML,
		"<?xml version=\"1.0\"?>\n<!-- made -->\n<svg xmlns=\"\">": SVG,
		"<?xml version=\"1.0\"?><a/>":                              Text,
	} {
		got, err := Sniff([]byte(doc))
		if got != want || (err == nil) != (want != "") || err != nil && !errors.Is(err, ErrUnsupported) {
			t.Errorf("%q: %q, %v; want %q", doc, got, err, want)
		}
	}
}

func TestReadText(t *testing.T) {
	for doc, want := range map[string]string{
		"caf\xe9 \x80 5": "café € 5", "\xff\xfea\x00\xe9\x00": "aé", "\xfe\xff\x00a\x00\xe9": "aé", "a\x00b\x00c\x00d\x00": "abcd", "\xef\xbb\xbfé": "é",
		"\xcf\xf0\xe8\xe2\xe5\xf2, \xea\xee\xeb\xeb\xe5\xe3\xe8": "Привет, коллеги",
	} {
		if got, err := ReadText(strings.NewReader(doc), int64(len(doc)), ""); got.Text != want || err != nil {
			t.Errorf("%q: %q, %v", doc, got.Text, err)
		}
	}
	for _, doc := range []string{"a\x01", "\xff\xfe\x00\xd8a\x00\x07\x00", strings.Repeat("\xd7\xf7\xb1\xff", 9)} {
		if got, err := ReadText(strings.NewReader(doc), int64(len(doc)), ""); !errors.Is(err, ErrUnsupported) {
			t.Errorf("%q: %q, %v", doc, got.Text, err)
		}
	}
}

// TestNamedEncoding checks that the sender's encoding is used unless there is a byte order
// mark.
func TestNamedEncoding(t *testing.T) {
	for _, c := range []struct{ doc, code, want string }{
		{"\x94", "cp437", "ö"}, {"\x94", "windows-1251", "”"}, {"é", "windows-1252", "Ã©"}, {"\xef\xbb\xbfé", "cp437", "é"},
		{"\xff\xfea\x00\xe9\x00", "cp437", "aé"}, {"\x81x", "windows-1252", "\ufffdx"},
	} {
		if got, err := ReadText(strings.NewReader(c.doc), int64(len(c.doc)), c.code); got != (PlainText{Text: c.want}) || err != nil {
			t.Errorf("%q in %s: %+v, %v", c.doc, c.code, got, err)
		}
	}
	if _, err := ReadText(strings.NewReader("a"), 1, "ebcdic"); !errors.Is(err, ErrUnsupported) {
		t.Error(err)
	}
	if got, err := ReadText(strings.NewReader("\xa4"), 1, ""); got.Doubtful == "" || err != nil {
		t.Errorf("one byte is surely %+v, %v", got, err)
	}
}

// TestPDFPages checks that PDF pages have a physical size and render at any resolution.
func TestPDFPages(t *testing.T) {
	o := openerWith(t, Programs{})
	doc := pdftest.Document(pdftest.Page{Width: 595.276, Height: 841.89, Content: "0 421 298 421 re f"})
	d, err := o.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	p, err := d.Page(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	if s := p.Size(); s.Width < 209.9 || s.Width > 210.1 || s.Height < 296.9 || s.Height > 297.1 {
		t.Errorf("%v", s)
	}
	if w, h := p.Pixels(); w != 0 || h != 0 {
		t.Errorf("it has %d x %d pixels", w, h)
	}
	if g, err := drawPage(t, p, 1728, 1143); err != nil || g.at(100, 100) != 0 || g.at(1700, 100) != 255 || g.at(100, 1100) != 255 {
		t.Errorf("drawn wrongly, %v", err)
	}
	if _, err := d.Page(t.Context(), 1); err == nil {
		t.Error("there is a second page")
	}
}

// TestMemory checks that a large colour image needs a fraction of its decoded size in
// memory.
func TestMemory(t *testing.T) {
	ground.Long(t, "the tests of each format")
	ground.Bulk(t)
	const side, most = 6400, 100
	img := image.NewRGBA(image.Rect(0, 0, side, side))
	for i := range img.Pix {
		img.Pix[i] = uint8(i>>12) | uint8(i&3)
	}
	img.SetRGBA(5, 5, color.RGBA{0, 0, 0, 255})
	docs := map[string][]byte{"PNG": encodePNG(t, img), "JPEG": encodeJPEG(t, img)}
	img = nil
	for name, doc := range docs {
		var before, after runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		d, err := openBytes(t, doc)
		if err != nil {
			t.Fatal(err)
		}
		p, err := d.Page(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := drawPage(t, p, 1728, 1660); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		// This is total allocation, not the peak. Most of it is the test's own growing
		// output.
		if all := (after.TotalAlloc - before.TotalAlloc) >> 20; all > most {
			t.Errorf("%s: %d MiB", name, all)
		}
	}
}

// FuzzOpen checks that any input yields pages or a document error.
func FuzzOpen(f *testing.F) {
	f.Add([]byte("RaS2" + string(pwg(pwgSGray, 8, 1, 4, []byte{0, 0, 9, 255}))))
	f.Add([]byte("P2\n# a\n2 2 9\n0 1 2 9"))
	f.Add([]byte("P4\n9 1 \x00\x80P6 1 1 999\n\x00\x01\x00\x01\x00\x01"))
	f.Add(encodePNG(f, quarter(9, 7)))
	f.Add(withEXIF(encodeJPEG(f, quarter(9, 7)), 6))
	f.Add(buildTIFF(binary.LittleEndian, []testField{
		{tagWidth, tiffShort, []uint32{2}}, {tagLength, tiffShort, []uint32{1}}, {tagBits, tiffShort, []uint32{8, 8, 8}},
		{tagSamples, tiffShort, []uint32{3}}, {tagPhotometric, tiffShort, []uint32{tiffRGB}}, {tagCompression, tiffShort, []uint32{tiffLZW}},
	}, []byte{0x80, 0, 0x20, 0x40}))
	for _, c := range []struct {
		photometric uint32
		bits        []uint32
	}{{tiffBlackIsZero, []uint32{12}}, {tiffYCbCr, []uint32{8, 8, 8}}} {
		f.Add(buildTIFF(binary.BigEndian, []testField{
			{tagWidth, tiffShort, []uint32{3}}, {tagLength, tiffShort, []uint32{2}}, {tagBits, tiffShort, c.bits},
			{tagSamples, tiffShort, []uint32{uint32(len(c.bits))}}, {tagPhotometric, tiffShort, []uint32{c.photometric}},
		}, make([]byte, 12)))
	}
	for _, pattern := range []string{"*1bpp.bmp", "colormap.bmp", "*.gif", "no_rps.tiff", "*strip-64.tiff", "*tile-64x64.tiff", "gopher-doc.1bpp.lossless.webp"} {
		for _, name := range goImagesAny(f, pattern) {
			if data, err := os.ReadFile(name); err == nil && len(data) < 100_000 {
				f.Add(data)
			}
		}
	}
	f.Fuzz(func(t *testing.T, doc []byte) {
		kind, err := SniffDocument(t.Context(), bytes.NewReader(doc), int64(len(doc)))
		if _, needs := conversions[kind]; err != nil || needs || kind == Text || kind == PDF {
			return
		}
		known := func(err error) bool {
			return err == nil || errors.Is(err, ErrUnsupported) || errors.Is(err, ErrDamaged) || errors.Is(err, ErrTooLarge)
		}
		d, err := openBytes(t, doc)
		if !known(err) {
			t.Fatal(err)
		}
		for i := 0; err == nil && i < min(d.Len(), 3); i++ {
			p, err := d.Page(t.Context(), i)
			if err != nil {
				t.Fatal(err)
			}
			if w, h := p.Pixels(); w*h > 1<<22 {
				continue
			}
			if _, err := drawPage(t, p, 20, 30); !known(err) {
				t.Fatal(err)
			}
			if _, _, err := p.Bitmap(t.Context()); !known(err) {
				t.Fatal(err)
			}
		}
	})
}
