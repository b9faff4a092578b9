package source

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
)

// openerWith returns an Opener with PDF workers.
func openerWith(t testing.TB, p Programs) *Opener {
	t.Helper()
	ws := pdf.NewWorkers(pdf.Config{Cache: pdftest.Cache(), Limit: 1})
	t.Cleanup(func() {
		if err := ws.Close(); err != nil {
			t.Error(err)
		}
	})
	return &Opener{PDF: ws, Programs: p, Scratch: t.TempDir()}
}

// TestEPS checks that an EPS image has the size of its bounding box, at any origin.
func TestEPS(t *testing.T) {
	o := openerWith(t, Programs{Ghostscript: needs(t, "gs")})
	const doc = "%!PS-Adobe-3.0 EPSF-3.0\n%%BoundingBox: -72 -72 648 1368\n%%EndComments\n-72 648 360 720 rectfill\n%%EOF\n"
	d, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	p, err := d.Page(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	g, err := drawPage(t, p, 100, 200)
	if err != nil || g.at(10, 10) != 0 || g.at(10, 190) != 255 || g.at(90, 10) != 255 {
		t.Errorf("drawn wrongly, %v", err)
	}
	if s := p.Size(); s.Width < 253 || s.Width > 255 || s.Height < 507 || s.Height > 509 {
		t.Errorf("it is %v mm large", s)
	}
}

// TestPrintJob checks that PJL wrappers are removed and unsupported printer languages are
// named.
func TestPrintJob(t *testing.T) {
	const end = "\x1b%-12345X@PJL EOJ\r\n\x1b%-12345X"
	const page = "%!PS\n<</PageSize [300 400]>> setpagedevice 0 200 150 200 rectfill showpage\n"
	o := openerWith(t, Programs{Ghostscript: needs(t, "gs")})
	for _, head := range []string{
		"\x1b%-12345X@PJL JOB\r\n@PJL SET RESOLUTION=600\r\n@PJL ENTER LANGUAGE = PostScript \r\n", "\x1b%-12345X\x1b%-12345X",
		"\x1b%-12345X@PJL COMMENT " + strings.Repeat("<ticket/>", 2*Sniffed/9) + "\n@PJL ENTER LANGUAGE=POSTSCRIPT\n",
	} {
		doc := head + page + end
		d, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{})
		if err != nil || d.Kind() != PostScript || d.Len() != 1 {
			t.Fatalf("%.60q: %v", head, err)
		}
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	}
	doc := pdftest.Document(pdftest.Page{Width: 300, Height: 400})
	doc = append([]byte("\x1b%-12345X@PJL ENTER LANGUAGE=PDF\n"), append(doc, end...)...)
	if d, err := o.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), Options{}); err != nil || d.Kind() != PDF || d.Close() != nil {
		t.Error(err)
	}
	for doc, want := range map[string]string{
		"\x1b%-12345X@PJL ENTER LANGUAGE=PCLXL\r\n) HP-PCL XL;2;0": "in PCLXL;", "\x1b%-12345X\x1bE\x1b&l1X": "in PCL or PJL;", "\x1b%-12345X@PJL INFO ID": "PCL",
	} {
		if _, err := openBytes(t, []byte(doc)); !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", doc, err)
		}
	}
}

// TestPrograms checks that PostScript and office documents are converted or rejected with a
// reason, and leave no files behind.
func TestPrograms(t *testing.T) {
	gs := needs(t, "gs")
	office := filepath.Join(t.TempDir(), "soffice") // a fake that accepts LibreOffice's arguments
	script := "#!/bin/sh\n" +
		"for last; do :; done\n" +
		"while [ \"$1\" != --outdir ]; do shift; done\n" +
		"[ -z \"$HOME_OF_THE_NODE\" ] && exec " + gs + " -q -dSAFER -dBATCH -dNOPAUSE -sDEVICE=pdfwrite " +
		"-o \"$2/document.pdf\" -c '<</PageSize [300 400]>> setpagedevice 0 200 150 200 rectfill showpage'\n"
	if err := os.WriteFile(office, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME_OF_THE_NODE", "is not for converters")
	o := openerWith(t, Programs{Ghostscript: gs, LibreOffice: office})
	t.Chdir(filepath.Dir(o.Scratch)) // a node's directory may be a relative path
	o.Scratch = filepath.Base(o.Scratch)
	for kind, doc := range map[Kind]string{
		PostScript: "%!PS\n<</PageSize [300 400]>> setpagedevice 0 200 150 200 rectfill showpage\n",
		Office:     "PK\x03\x04....[Content_Types].xml and so on",
	} {
		d, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{})
		if err != nil {
			t.Fatal(err)
		}
		p, err := d.Page(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		g, err := drawPage(t, p, 60, 80)
		if err != nil || d.Kind() != kind || g.at(15, 20) != 0 || g.at(45, 20) != 255 || g.at(15, 60) != 255 {
			t.Errorf("%s: drawn wrongly, %v", kind, err)
		}
		if err := d.Close(); err != nil {
			t.Error(err)
		}
	}
	for doc, want := range map[string]error{
		"%!PS\nnonsense that is none": ErrDamaged, "%!PS\n(/etc/passwd) (r) file pop": ErrDamaged,
	} {
		if _, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{}); !errors.Is(err, want) {
			t.Errorf("%q: %v", doc, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	endless := "%!PS\n{} loop"
	if _, err := o.Open(ctx, strings.NewReader(endless), int64(len(endless)), Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("given up: %v", err)
	}
	if left, err := os.ReadDir(o.Scratch); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
	o.Programs = Programs{Ghostscript: Off, LibreOffice: Off}
	for doc, want := range map[string]string{endless: "GHOSTSCRIPT", "{\\rtf1": "LIBREOFFICE"} {
		if _, err := o.Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{}); !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), want) {
			t.Errorf("without programs: %v", err)
		}
	}
	o.Programs = Programs{Ghostscript: "/nowhere/gs"}
	if _, err := o.Open(t.Context(), strings.NewReader(endless), int64(len(endless)), Options{}); err == nil || errors.Is(err, ErrUnsupported) {
		t.Errorf("a program that is named and not there: %v", err)
	}
}

// TestEndless checks that a conversion that never ends fails with a timeout and advice.
func TestEndless(t *testing.T) {
	dir := t.TempDir()
	greedy := filepath.Join(dir, "greedy") // hits the CPU limit before the timeout
	if err := os.WriteFile(greedy, []byte("#!/bin/sh\nsh -c 'kill -XCPU $$'\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, p := range []Programs{{Ghostscript: needs(t, "gs"), Time: time.Second}, {Ghostscript: greedy}} {
		const doc = "%!PS\n{} loop"
		_, err := openerWith(t, p).Open(t.Context(), strings.NewReader(doc), int64(len(doc)), Options{})
		if !errors.Is(err, ErrTooCostly) || !errors.Is(err, ErrProgram) || !strings.Contains(err.Error(), "timed out") {
			t.Errorf("%s: %v", p.Ghostscript, err)
		}
	}
}
