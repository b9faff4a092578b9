package worker_test

import (
	"bytes"
	"compress/zlib"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	if worker.Called(os.Args) {
		os.Exit(worker.Main())
	}
	ground.Roomy()
	status := m.Run()
	for _, ws := range pools {
		if err := ws.Close(); err != nil {
			fmt.Fprintln(os.Stderr, "close the workers:", err)
			status = 1
		}
	}
	os.Exit(status)
}

// pools holds the shared pools by worker limit. Starting a worker costs more than most
// tests.
var pools = map[int]*pdf.Workers{}

// workers returns a shared pool. A test that closes its pool must create its own.
func workers(limit int) *pdf.Workers {
	if pools[limit] == nil {
		pools[limit] = pdf.NewWorkers(pdf.Config{Cache: pdftest.Cache(), Limit: limit, Log: slog.New(slog.NewTextHandler(os.Stdout, nil))})
	}
	return pools[limit]
}

// drawn is a rendered greyscale page.
type drawn struct {
	width, height int
	pix           []uint8
}

func open(t testing.TB, ws *pdf.Workers, doc []byte, password string) *pdf.Document {
	t.Helper()
	d, err := ws.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), password)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })
	return d
}

func draw(ctx context.Context, d *pdf.Document, i, width, height int) (drawn, error) {
	p := drawn{width: width, height: height}
	err := d.Gray(ctx, i, width, height, func(y int, rows []uint8) error {
		if y*width != len(p.pix) {
			return fmt.Errorf("row %d after %d bytes", y, len(p.pix))
		}
		p.pix = append(p.pix, rows...)
		return nil
	})
	if err == nil && len(p.pix) != width*height {
		err = fmt.Errorf("%d bytes of %d x %d", len(p.pix), width, height)
	}
	return p, err
}

// ink returns the mean darkness, from 0 to 1, of a rectangle given in fractions of the
// page.
func (p drawn) ink(x0, y0, x1, y1 float64) float64 {
	sum, n := 0, 0
	for y := int(y0 * float64(p.height)); y < int(y1*float64(p.height)); y++ {
		for x := int(x0 * float64(p.width)); x < int(x1*float64(p.width)); x++ {
			sum += 255 - int(p.pix[y*p.width+x])
			n++
		}
	}
	return float64(sum) / 255 / float64(n)
}

// quarter returns a page whose upper left quarter is black.
func quarter(extra string) pdftest.Page {
	return pdftest.Page{Width: 400, Height: 600, Content: "0 g 0 300 200 300 re f", Extra: extra}
}

func TestPages(t *testing.T) {
	ground.Bulk(t)
	ws := workers(1)
	d := open(t, ws, pdftest.Document(
		quarter(""), quarter("/Rotate 90"), quarter("/Rotate 180"), quarter("/CropBox[0 300 200 600]"),
		pdftest.Page{Width: 1190, Height: 842, Content: "1 0 0 rg 0 0 595 842 re f"},
	), "")
	if d.Len() != 5 {
		t.Fatalf("%d pages", d.Len())
	}
	for i, want := range []struct {
		width, height  float64
		x0, y0, x1, y1 float64
		ink, all       float64
	}{
		{400, 600, 0, 0, .5, .5, 1, .25},
		{600, 400, .5, 0, 1, .5, 1, .25},
		{400, 600, .5, .5, 1, 1, 1, .25},
		{200, 300, 0, 0, 1, 1, 1, 1},
		{1190, 842, 0, 0, .5, 1, .7, .35},
	} {
		w, h, err := d.Size(t.Context(), i)
		if err != nil || w != want.width || h != want.height {
			t.Errorf("page %d: %g x %g, %v", i+1, w, h, err)
		}
		// Pixels need not be square.
		for _, res := range [][2]float64{{204, 98}, {204, 196}, {204, 391}} {
			p, err := draw(t.Context(), d, i, int(w*res[0]/72), int(h*res[1]/72))
			if err != nil {
				t.Fatal(err)
			}
			if got, all := p.ink(want.x0, want.y0, want.x1, want.y1), p.ink(0, 0, 1, 1); got < want.ink-.02 || got > want.ink+.02 || all < want.all-.02 || all > want.all+.02 {
				t.Errorf("page %d at %v: %.3f black, %.3f in all", i+1, res, got, all)
			}
		}
	}
}

// TestStrips checks that a large page renders correctly in strips.
func TestStrips(t *testing.T) {
	ground.Bulk(t)
	d := open(t, workers(1), pdftest.Document(quarter("")), "")
	p, err := draw(t.Context(), d, 0, 5000, 7000)
	if err != nil {
		t.Fatal(err)
	}
	for y := range p.height {
		for _, x := range []int{0, 2400, 2600, 4999} {
			dark := p.pix[y*p.width+x] < 128
			if y < 3490 && dark != (x < 2500) || y > 3510 && dark {
				t.Fatalf("pixel %d, %d is %d", x, y, p.pix[y*p.width+x])
			}
		}
	}
}

// TestManyPages checks that after a memory-hungry page the document is reopened with its
// password and later pages render correctly.
func TestManyPages(t *testing.T) {
	ground.Long(t, "TestPages")
	ground.Bulk(t)
	var black bytes.Buffer
	z := zlib.NewWriter(&black)
	z.Write(make([]byte, 7000*7000))
	z.Close()
	w := pdftest.Writer{User: "opensesame", Encrypted: true}
	picture := w.Stream("/Type/XObject/Subtype/Image/Width 7000/Height 7000/BitsPerComponent 8/ColorSpace/DeviceGray/Filter/FlateDecode", black.String())
	large := w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 400 600]/Resources<</XObject<</I %d 0 R>>>>/Contents %d 0 R>>",
		picture, w.Stream("", "200 0 0 300 0 300 cm /I Do")))
	d := open(t, workers(1), w.Document(large, w.Page(quarter("/Rotate 180"))), "opensesame")
	for range 2 {
		for i, at := range []float64{0, .5} {
			p, err := draw(t.Context(), d, i, 200, 300)
			if err != nil {
				t.Fatalf("page %d: %v", i+1, err)
			}
			if p.ink(at, at, at+.5, at+.5) < .97 || p.ink(0, 0, 1, 1) > .27 {
				t.Errorf("page %d: %.3f black", i+1, p.ink(at, at, at+.5, at+.5))
			}
		}
	}
}

// TestFormAndAnnotations checks that printable form values, stamps and comments are
// rendered.
func TestFormAndAnnotations(t *testing.T) {
	var w pdftest.Writer
	black := w.Stream("/Type/XObject/Subtype/Form/BBox[0 0 100 50]", "0 g 0 0 100 50 re f")
	field := w.Add(fmt.Sprintf("<</Type/Annot/Subtype/Widget/FT/Tx/T(name)/V(x)/F 4/Rect[20 500 120 550]/AP<</N %d 0 R>>>>", black))
	unset := w.Add("<</Type/Annot/Subtype/Widget/FT/Tx/T(other)/V(MMMMMMMM)/DA(/F1 30 Tf 0 g)/F 4/Rect[20 400 380 450]>>")
	stamp := w.Add(fmt.Sprintf("<</Type/Annot/Subtype/Stamp/F 4/Rect[200 500 300 550]/AP<</N %d 0 R>>>>", black))
	hidden := w.Add(fmt.Sprintf("<</Type/Annot/Subtype/Stamp/F 2/Rect[20 100 120 150]/AP<</N %d 0 R>>>>", black))
	w.Catalog = fmt.Sprintf("/AcroForm<</Fields[%d 0 R %d 0 R]/DR<</Font<</F1 3 0 R>>>>>>", field, unset)
	doc := w.Document(w.Page(pdftest.Page{Width: 400, Height: 600, Extra: fmt.Sprintf("/Annots[%d 0 R %d 0 R %d 0 R %d 0 R]", field, unset, stamp, hidden)}))
	p, err := draw(t.Context(), open(t, workers(1), doc, ""), 0, 1133, 1633)
	if err != nil {
		t.Fatal(err)
	}
	at := func(x0, y0, x1, y1 float64) float64 { return p.ink(x0/400, (600-y1)/600, x1/400, (600-y0)/600) }
	if v := at(25, 505, 115, 545); v < .9 {
		t.Errorf("the field with an appearance: %.3f black", v)
	}
	if v := at(20, 400, 380, 450); v < .05 {
		t.Errorf("the field without: %.3f black", v)
	}
	if v := at(205, 505, 295, 545); v < .9 {
		t.Errorf("the stamp: %.3f black", v)
	}
	if v := at(0, 50, 400, 200); v != 0 {
		t.Errorf("the hidden stamp: %.3f black", v)
	}
}

// TestFieldWithoutForm checks that signatures and field values are rendered in a document
// without an AcroForm, as produced by merging tools.
func TestFieldWithoutForm(t *testing.T) {
	var w pdftest.Writer
	black := w.Stream("/Type/XObject/Subtype/Form/BBox[0 0 100 50]", "0 g 0 0 100 50 re f")
	signature := w.Add(fmt.Sprintf("<</Type/Annot/Subtype/Widget/FT/Sig/T(name)/F 132/Rect[20 500 120 550]/AP<</N %d 0 R>>>>", black))
	doc := w.Document(w.Page(pdftest.Page{Width: 400, Height: 600, Extra: fmt.Sprintf("/Annots[%d 0 R]", signature)}))
	p, err := draw(t.Context(), open(t, workers(1), doc, ""), 0, 1133, 1633)
	if err != nil {
		t.Fatal(err)
	}
	if v := p.ink(25./400, 55./600, 115./400, 95./600); v < .9 {
		t.Errorf("the signature: %.3f black", v)
	}
}

func TestPassword(t *testing.T) {
	ground.Bulk(t)
	ws := workers(1)
	w := pdftest.Writer{User: "opensesame", Encrypted: true}
	locked := w.Document(w.Page(quarter("")))
	for _, password := range []string{"", "wrong", strings.Repeat("x", 2000)} {
		if _, err := ws.Open(t.Context(), bytes.NewReader(locked), int64(len(locked)), password); !errors.Is(err, pdf.ErrPassword) {
			t.Errorf("with %.10q: %v", password, err)
		}
	}
	// A document without a user password is only protected against editing.
	w2 := pdftest.Writer{Encrypted: true}
	for doc, password := range map[string]string{string(locked): "opensesame", string(w2.Document(w2.Page(quarter("")))): ""} {
		p, err := draw(t.Context(), open(t, ws, []byte(doc), password), 0, 200, 300)
		if err != nil || p.ink(0, 0, .5, .5) < .97 {
			t.Errorf("with %q: %.3f black, %v", password, p.ink(0, 0, .5, .5), err)
		}
	}
}

// TestEncryptions checks that each PDF encryption method opens only with the right
// password. The files hold the page from quarter, encrypted by qpdf 11 with "Schlüssel":
// 40, 128 and 256 bits, RC4 and AES.
func TestEncryptions(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	ws := workers(1)
	step, wrong := 2, []string{"schlüssel"}
	if ground.Full {
		step, wrong = 1, []string{"", "Schlussel", "schlüssel"}
	}
	for revision := 2; revision <= 6; revision += step {
		doc, err := os.ReadFile(filepath.Join("testdata", fmt.Sprintf("encrypted-r%d.pdf", revision)))
		if err != nil {
			t.Fatal(err)
		}
		for _, password := range wrong {
			if _, err := ws.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), password); !errors.Is(err, pdf.ErrPassword) {
				t.Errorf("revision %d with %q: %v", revision, password, err)
			}
		}
		for _, password := range []string{"Schlüssel", "owner"} {
			p, err := draw(t.Context(), open(t, ws, doc, password), 0, 200, 300)
			if err != nil || p.ink(0, 0, .5, .5) < .97 || p.ink(.5, .5, 1, 1) > .01 {
				t.Errorf("revision %d with %q: %.3f black, %v", revision, password, p.ink(0, 0, .5, .5), err)
			}
		}
	}
}

// TestConcurrentDocuments checks that documents render concurrently within the worker
// limit.
func TestConcurrentDocuments(t *testing.T) {
	ws := workers(2)
	var wg sync.WaitGroup
	for i := range 4 {
		doc := pdftest.Document(pdftest.Page{Width: 100, Height: 100, Content: fmt.Sprintf("%g g 0 0 100 100 re f", float64(i)/4)}, quarter(""))
		d := open(t, ws, doc, "")
		for range 3 {
			wg.Go(func() {
				p, err := draw(t.Context(), d, 0, 50, 50)
				if err != nil {
					t.Error(err)
				} else if got, want := p.ink(0, 0, 1, 1), 1-float64(i)/4; got < want-.02 || got > want+.02 {
					t.Errorf("document %d: %.3f black, want %.3f", i, got, want)
				}
			})
		}
	}
	wg.Wait()
}

// TestWorkersReused checks that opening and closing documents never starts more workers
// than the limit.
func TestWorkersReused(t *testing.T) {
	ground.Long(t)
	var log bytes.Buffer
	ws := pdf.NewWorkers(pdf.Config{Cache: pdftest.Cache(), Limit: 2, Log: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))})
	doc := pdftest.Document(quarter(""))
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			for range 40 {
				d, err := ws.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), "")
				if err != nil {
					t.Error(err)
					return
				}
				d.Close()
			}
		})
	}
	wg.Wait()
	if err := ws.Close(); err != nil {
		t.Error(err)
	}
	if n := strings.Count(log.String(), "PDF worker started"); n < 1 || n > 2 {
		t.Errorf("%d workers were started:\n%s", n, &log)
	}
}
