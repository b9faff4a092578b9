package source

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/fence"
)

// drawnBy opens a document and renders its first page at the given size.
func drawnBy(t *testing.T, o *Opener, doc []byte, kind Kind, width, height int) gray {
	t.Helper()
	d, err := o.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	p, err := d.Page(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	g, err := drawPage(t, p, width, height)
	if err != nil || d.Kind() != kind {
		t.Fatalf("%s: %v", d.Kind(), err)
	}
	return g
}

// heif encodes a PNG image with heif-enc.
func heif(t *testing.T, pic []byte, args ...string) []byte {
	t.Helper()
	dir := t.TempDir()
	in, out := filepath.Join(dir, "in.png"), filepath.Join(dir, "out")
	if err := os.WriteFile(in, pic, 0o600); err != nil {
		t.Fatal(err)
	}
	if output, err := exec.Command(needs(t, "heif-enc"), append(args, in, "-o", out)...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	doc, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

// TestHEIF checks that HEIF images are rotated as declared and that transparent areas are
// white.
func TestHEIF(t *testing.T) {
	needs(t, "heif-convert")
	o := openerWith(t, Programs{})
	clear := image.NewNRGBA(image.Rect(0, 0, 120, 80)) // the left half is black but transparent
	for i := range 120 * 80 {
		c := color.NRGBA{0, 0, 0, 0}
		if i%120 >= 60 {
			c = color.NRGBA{40, 40, 40, 255}
		}
		clear.SetNRGBA(i%120, i/120, c)
	}
	for kind, args := range map[Kind][]string{HEIC: nil, AVIF: {"-A"}} {
		g := drawnBy(t, o, heif(t, encodePNG(t, clear), args...), kind, 12, 8)
		if g.at(2, 4) < 250 || g.at(9, 4) > 60 {
			t.Errorf("%s: %d beside %d", kind, g.at(2, 4), g.at(9, 4))
		}
	}
	upper := image.NewGray(image.Rect(0, 0, 120, 80)) // the top half is white, and on the right after rotation
	for i := range 120 * 40 {
		upper.Pix[i] = 255
	}
	doc := heif(t, encodePNG(t, upper))
	// heif-enc cannot rotate, so overwrite an unneeded property with a rotation.
	at := bytes.Index(doc, []byte("pixi"))
	copy(doc[at:], "irot\x03") // quarter turns anticlockwise
	if g := drawnBy(t, o, doc, HEIC, 8, 12); g.at(1, 6) > 10 || g.at(6, 6) < 245 {
		t.Errorf("turned: %d beside %d", g.at(1, 6), g.at(6, 6))
	}
	doc = doc[:len(doc)/2]
	if _, err := o.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), Options{}); !errors.Is(err, ErrDamaged) {
		t.Errorf("damaged: %v", err)
	}
}

// TestSVG checks that a drawing has its declared size and loads no external files.
func TestSVG(t *testing.T) {
	needs(t, "rsvg-convert")
	o := openerWith(t, Programs{})
	other := filepath.Join(t.TempDir(), "other.png")
	if err := os.WriteFile(other, encodePNG(t, image.NewGray(image.Rect(0, 0, 9, 9))), 0o600); err != nil { // all black
		t.Fatal(err)
	}
	doc := `<?xml version="1.0"?>
<svg xmlns="http://www.w3.org/2000/svg" xmlns:xlink="http://www.w3.org/1999/xlink" width="100mm" height="50mm" viewBox="0 0 100 50">
<rect width="50" height="50"/><image x="50" width="50" height="50" xlink:href="file://` + other + `"/></svg>`
	if g := drawnBy(t, o, []byte(doc), SVG, 100, 50); g.at(20, 25) != 0 {
		t.Error("the drawing is not there")
	} else if g.at(75, 10) != 255 {
		t.Error("a picture of this machine is on the page")
	}
	doc = `<!DOCTYPE svg [<!ENTITY who SYSTEM "file:///etc/hostname">]><svg xmlns="http://www.w3.org/2000/svg"><text y="30">&who;</text></svg>`
	if _, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{}); !errors.Is(err, ErrDamaged) {
		t.Errorf("a text of this machine: %v", err)
	}
}

// TestFollowsLinks checks that a converter that fetches references is sandboxed or not run.
func TestFollowsLinks(t *testing.T) {
	gs := needs(t, "gs")
	dir := t.TempDir()
	paper := filepath.Join(t.TempDir(), "paper")
	if err := os.WriteFile(paper, []byte("of somebody else"), 0o600); err != nil {
		t.Fatal(err)
	}
	office := filepath.Join(dir, "soffice")
	script := "#!/bin/sh\ncat " + paper + " && exit 3\nexec " + gs + " -q -dSAFER -dBATCH -dNOPAUSE -sDEVICE=pdfwrite -o document.pdf -c '0 0 612 792 rectfill showpage'\n"
	if err := os.WriteFile(office, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	o := openerWith(t, Programs{LibreOffice: office, Chromium: Off, RSVGConvert: Off})
	for _, doc := range []string{"<html><img src=" + paper + ">", "<svg/>"} {
		d, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{})
		if can := fence.Here(); !can.Files {
			if !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), "cannot keep LibreOffice from those") {
				t.Errorf("%q: %v", doc, err)
			}
			continue
		}
		if err != nil {
			t.Fatalf("%q: %v", doc, err)
		}
		d.Close()
	}
}

// TestMissing checks that the error names the missing converter and an alternative.
func TestMissing(t *testing.T) {
	o := openerWith(t, Programs{LibreOffice: Off, Chromium: Off, RSVGConvert: Off, HEIFConvert: Off})
	for doc, want := range map[string]string{
		"<!doctype html><p>Hello": "a web page, and there is no Chromium or LibreOffice on this server to convert it (CHROMIUM, LIBREOFFICE in NCFXSERVER.DAT); open it in a browser",
		"<svg/>":                  "an SVG drawing, and there is no rsvg-convert or LibreOffice on this server",
		"\x00\x00\x00\x18ftypmif1\x00\x00\x00\x00mif1heic": "a HEIC image, and there is no heif-convert on this server to convert it (HEIFCONVERT in NCFXSERVER.DAT); save it as JPEG",
		"\x00\x00\x00\x18ftypmif1\x00\x00\x00\x00avifmiaf": "an AVIF image",
	} {
		_, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{})
		if !errors.Is(err, ErrUnsupported) || !errors.Is(err, ErrProgram) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", doc, err)
		}
		if kind, _ := Sniff([]byte(doc)); o.Converts(kind) {
			t.Errorf("%s can be converted", kind)
		}
	}
}

func TestMarkupEncoding(t *testing.T) {
	for doc, want := range map[string]markup{
		"<p>Gr\xfc\xdfe aus K\xf6ln":      {[]byte("\ufeff<p>Grüße aus Köln"), "<p>Grüße aus Köln"},
		"\ufeff<p>Grüße":                  {[]byte("\ufeff<p>Grüße"), "<p>Grüße"},
		"<meta charset=latin1>\xfc":       {[]byte("<meta charset=latin1>\xfc"), "<meta charset=latin1>ü"},
		"\xff\xfe<\x00p\x00>\x00\xfc\x00": {[]byte("\xff\xfe<\x00p\x00>\x00\xfc\x00"), "<p>ü"},
	} {
		got, err := readMarkup(io.NewSectionReader(strings.NewReader(doc), 0, int64(len(doc))))
		if err != nil || !bytes.Equal(got.raw, want.raw) || got.text != want.text {
			t.Errorf("%q: %q, %v", doc, got, err)
		}
	}
}
