package worker_test

import (
	"bytes"
	"compress/zlib"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// allowed is the time that a hostile document may take on a slow machine: the page timeout
// plus time to open it.
const allowed = pdf.PageTime + 30*time.Second

// hostile is a malformed or malicious document.
type hostile struct {
	name string
	doc  []byte
	want []error // acceptable errors; empty if it must render
}

// greedy returns documents that exhaust a resource limit.
func greedy() []hostile {
	var packed bytes.Buffer // 64 MB of operators in 64 KB, 1000 times over
	z := zlib.NewWriter(&packed)
	z.Write(bytes.Repeat([]byte("0 0 m "), 64<<20/6))
	z.Close()
	var deflate pdftest.Writer
	content := deflate.Stream("/Filter/FlateDecode", packed.String())
	inflated := deflate.Document(deflate.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 100 100]/Contents[%s]>>", strings.Repeat(fmt.Sprintf("%d 0 R ", content), 20))))

	var form pdftest.Writer // a form that draws itself
	xobject := form.Next()
	form.Stream(fmt.Sprintf("/Type/XObject/Subtype/Form/BBox[0 0 100 100]/Resources<</XObject<</X %d 0 R>>>>", xobject), "/X Do /X Do")
	recursive := form.Document(form.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 100 100]/Resources<</XObject<</X %d 0 R>>>>/Contents %d 0 R>>", xobject, form.Stream("", "/X Do"))))

	spent := []error{pdf.ErrTime, pdf.ErrMemory, pdf.ErrDamaged} // whichever limit is hit first, including PDFium's own
	return []hostile{{"inflated", inflated, spent}, {"recursive form", recursive, spent}}
}

// TestHostile checks that malformed and malicious documents render or fail with the right
// error in time, and do not disturb other documents.
func TestHostile(t *testing.T) {
	ground.Long(t)
	ws := workers(2)
	whole := pdftest.Document(pdftest.Text("first"), pdftest.Text("second"))
	good := pdftest.Document(quarter(""))

	var loop pdftest.Writer // a cyclic page tree
	self := loop.Next()
	loop.Add(fmt.Sprintf("<</Type/Pages/Parent 2 0 R/Count 5/Kids[%d 0 R %d 0 R]>>", self, self))
	cyclic := loop.Tree(fmt.Sprintf("<</Type/Pages/Count 5/Kids[%d 0 R 2 0 R]>>", self))

	var many pdftest.Writer // one page ten thousand times
	page := many.Page(quarter(""))
	bomb := many.Document(append([]int{}, repeat(page, 10_000)...)...)

	var claim pdftest.Writer // a page tree with an inflated count
	one := claim.Page(quarter(""))
	liar := claim.Tree(fmt.Sprintf("<</Type/Pages/Count 2000000000/Kids[%d 0 R]>>", one))

	var huge pdftest.Writer // an image of 60000 x 60000 pixels
	picture := huge.Stream("/Type/XObject/Subtype/Image/Width 60000/Height 60000/BitsPerComponent 8/ColorSpace/DeviceRGB", "few")
	pixels := huge.Document(huge.Add(fmt.Sprintf(
		"<</Type/Page/Parent 2 0 R/MediaBox[0 0 100 100]/Resources<</XObject<</I %d 0 R>>>>/Contents %d 0 R>>",
		picture, huge.Stream("", "100 0 0 100 0 0 cm /I Do"))))

	damaged := []error{pdf.ErrDamaged}
	docs := []hostile{
		{"cyclic tree", cyclic, damaged}, {"10000 pages", bomb, []error{pdf.ErrTooLarge}}, {"2000000000 pages", liar, nil},
		{"huge picture", pixels, nil},
		{"no pages", (&pdftest.Writer{}).Document(), damaged}, {"header alone", []byte("%PDF-1.7\n"), damaged},
		{"no size", pdftest.Document(pdftest.Page{Width: 0, Height: 0}), nil},
		{"nesting", []byte("%PDF-1.7\n1 0 obj\n" + strings.Repeat("[", 1<<18)), damaged},
		{"not at all", []byte("%PDF-" + strings.Repeat("\xff\x00", 5000)), damaged},
	}
	cuts, damages := 2, 2
	if ground.Full {
		cuts, damages = 5, 5
		docs = append(docs, greedy()...)
	}
	for n := 50; n < len(whole); n += len(whole) / cuts {
		docs = append(docs, hostile{fmt.Sprintf("cut at %d", n), whole[:n], damaged})
	}
	// beside renders doc while the other worker runs another conversion.
	beside := func(doc []byte) error {
		ctx, cancel := context.WithTimeout(t.Context(), allowed)
		defer cancel()
		other := make(chan error, 1)
		go func() { other <- drawAll(ctx, ws, good) }()
		err := drawAll(ctx, ws, doc)
		if err := <-other; err != nil {
			t.Errorf("a good document beside it: %v", err)
		}
		return err
	}
	for _, h := range docs {
		err := beside(h.doc)
		if (err != nil || len(h.want) > 0) && !slices.ContainsFunc(h.want, func(want error) bool { return errors.Is(err, want) }) {
			t.Errorf("%s: %v, want %v", h.name, err, h.want)
		}
	}
	r := rand.New(rand.NewPCG(5, 5))
	for i := range damages { // some remain readable
		bad := bytes.Clone(whole)
		for range 20 {
			bad[r.IntN(len(bad))] = byte(r.IntN(256))
		}
		if err := beside(bad); err != nil && !isDocumentError(err) {
			t.Errorf("damaged %d: %v", i, err)
		}
	}
}

func repeat(v, n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = v
	}
	return out
}

// isDocumentError reports whether err blames the document.
func isDocumentError(err error) bool {
	for _, kind := range []error{pdf.ErrDamaged, pdf.ErrTooLarge, pdf.ErrTime, pdf.ErrMemory, pdf.ErrDied, pdf.ErrSecurity, pdf.ErrPassword} {
		if errors.Is(err, kind) {
			return true
		}
	}
	return false
}

// drawAll renders the first pages of a document.
func drawAll(ctx context.Context, ws *pdf.Workers, doc []byte) error {
	d, err := ws.Open(ctx, bytes.NewReader(doc), int64(len(doc)), "")
	if err != nil {
		return err
	}
	defer d.Close()
	for i := range min(d.Len(), 3) {
		if _, _, err := d.Size(ctx, i); err != nil {
			return err
		}
		if _, err := draw(ctx, d, i, 300, 400); err != nil {
			return err
		}
	}
	return nil
}

// endless returns a document that takes minutes to render: many layers of hairlines.
func endless() []byte {
	var b strings.Builder
	for i := range 30_000 {
		fmt.Fprintf(&b, "0 %d m 600 %d l S\n", i%800, (i*7)%800)
	}
	var w pdftest.Writer
	content := w.Stream("", b.String())
	return w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Contents[%s]>>", strings.Repeat(fmt.Sprintf("%d 0 R ", content), 100))))
}

// TestSlowPageDoesNotBlock checks that a second worker renders while the first is stuck,
// and that cancellation kills the first.
func TestSlowPageDoesNotBlock(t *testing.T) {
	ws := workers(2)
	slow := open(t, ws, endless(), "")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		_, err := draw(ctx, slow, 0, 3000, 4000)
		ended <- err
	}()
	for range 3 {
		if _, err := draw(t.Context(), open(t, ws, pdftest.Document(quarter("")), ""), 0, 100, 150); err != nil {
			t.Error(err)
		}
	}
	select {
	case err := <-ended:
		t.Errorf("the page without end has ended: %v", err)
	default:
	}
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// TestDeadline checks that an expired context yields the context's error, not a document
// error.
func TestDeadline(t *testing.T) {
	ws := workers(1)
	slow := open(t, ws, endless(), "")
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := draw(ctx, slow, 0, 3000, 4000); !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
	if _, err := draw(t.Context(), open(t, ws, pdftest.Document(quarter("")), ""), 0, 100, 150); err != nil {
		t.Error(err)
	}
}

// TestClosed checks that rendering fails after Close.
func TestClosed(t *testing.T) {
	ws := pdf.NewWorkers(pdf.Config{Cache: pdftest.Cache(), Limit: 1})
	doc := pdftest.Document(quarter(""))
	d := open(t, ws, doc, "")
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := draw(t.Context(), d, 0, 10, 10); !errors.Is(err, pdf.ErrClosed) {
		t.Errorf("a closed document: %v", err)
	}
	if err := ws.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := ws.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), ""); !errors.Is(err, pdf.ErrClosed) {
		t.Errorf("closed workers: %v", err)
	}
}

// TestUnreadable checks that an I/O error is not reported as a damaged document.
func TestUnreadable(t *testing.T) {
	ws := workers(1)
	broken := errors.New("input/output error")
	if _, err := ws.Open(t.Context(), failing{broken}, 1000, ""); !errors.Is(err, broken) || isDocumentError(err) {
		t.Error(err)
	}
}

type failing struct{ err error }

func (f failing) ReadAt([]byte, int64) (int, error) { return 0, f.err }

// TestNoProgram checks that a bad worker command yields ErrWorker.
func TestNoProgram(t *testing.T) {
	doc := pdftest.Document(quarter(""))
	for _, argv := range [][]string{{"/nowhere/faxmeshd"}, {"/bin/cat", "/dev/null"}, {"/bin/sh", "-c", "echo no good >&2; exit 3"}} {
		ws := pdf.NewWorkers(pdf.Config{Command: argv})
		if _, err := ws.Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), ""); !errors.Is(err, pdf.ErrWorker) || isDocumentError(err) {
			t.Errorf("%s: %v", argv[0], err)
		} else if argv[0] == "/bin/sh" && !strings.Contains(err.Error(), "no good") {
			t.Errorf("what it says is missing: %v", err)
		}
		ws.Close()
	}
}
