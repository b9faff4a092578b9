// Package pdf renders PDF pages in sandboxed worker processes.
//
// A worker is this same executable, started with a hidden subcommand (see package worker).
// It runs PDFium as WebAssembly without access to files, the network or the environment,
// and requests the document's bytes over a pipe. A malicious document can only exhaust its
// own worker's time and memory limits. The worker is then killed and replaced.
package pdf

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"io"
	"math"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// Limits on a document.
const (
	MaxPages     = 1000             // longer documents are rejected
	OpenTime     = 30 * time.Second // to open a document or measure a page
	PageTime     = 60 * time.Second // to render a page
	DocumentTime = 20 * time.Minute // to render all pages
	MaxPixels    = 100_000_000      // per rendered page
	MaxSide      = 65_535           // width and height in pixels
)

// Errors. All except ErrWorker and ErrClosed are caused by the document.
var (
	ErrDamaged  = errors.New("the PDF document is damaged")
	ErrPassword = errors.New("the PDF document is encrypted and the password is missing or wrong")
	ErrSecurity = errors.New("the PDF document uses an unsupported encryption method")
	ErrTooLarge = errors.New("the PDF document is too large")
	ErrTime     = errors.New("rendering the PDF document timed out")
	ErrMemory   = errors.New("the PDF document exceeds the renderer's memory limit")
	ErrDied     = errors.New("the PDF document crashed the renderer")
	ErrWorker   = errors.New("pdf: cannot start the worker process")
	// These documents have only a placeholder page that asks for another viewer.
	ErrForm      = errors.New("the PDF document is an XFA form")
	ErrPortfolio = errors.New("the PDF document is a portfolio (a container of other files)")

	ErrClosed = errors.New("pdf: closed")
)

// Document is an open PDF document. It is safe for concurrent use; each method call has
// exclusive use of a worker process.
type Document struct {
	workers  *Workers
	src      io.ReaderAt
	size     int64
	password string
	pages    int

	mu     sync.Mutex
	left   time.Duration // remainder of DocumentTime
	closed bool
	lost   map[int]Lost             // by page
	items  map[int][]inventory.Item // by page, or for wholeDocument
}

// wholeDocument is the key of the items that belong to no page.
const wholeDocument = -1

// Open opens a PDF document of size bytes. src must stay readable, and password ("" for none)
// stays in memory, until the document is closed.
func (ws *Workers) Open(ctx context.Context, src io.ReaderAt, size int64, password string) (*Document, error) {
	if len(password) > MaxPassword {
		return nil, ErrPassword
	}
	if size < 1 || size > math.MaxInt32 {
		return nil, fmt.Errorf("%w: %d bytes", ErrTooLarge, size)
	}
	d := &Document{workers: ws, src: src, size: size, password: password, left: DocumentTime, lost: map[int]Lost{}, items: map[int][]inventory.Item{}}
	if err := d.do(ctx, OpenTime, 0, func(*process) error { return nil }); err != nil {
		return nil, err
	}
	if d.pages < 1 {
		d.Close()
		return nil, fmt.Errorf("%w: it has no pages", ErrDamaged)
	}
	if d.pages > MaxPages {
		d.Close()
		return nil, fmt.Errorf("%w: it has %d pages, the limit is %d", ErrTooLarge, d.pages, MaxPages)
	}
	return d, nil
}

// Len returns the number of pages.
func (d *Document) Len() int { return d.pages }

// Size returns the displayed size of page i in points (1/72 inch).
func (d *Document) Size(ctx context.Context, i int) (width, height float64, err error) {
	width, height, _, err = d.Measure(ctx, i)
	return width, height, err
}

// Measure is like Size, and also returns the page's images as they lie on a page of MaxSide by MaxSide pixels.
func (d *Document) Measure(ctx context.Context, i int) (width, height float64, images []threshold.Image, err error) {
	err = d.do(ctx, OpenTime, i, func(p *process) error {
		b, err := p.roundTrip(d, Measure, Measured, nil, Numbers(i))
		if err != nil {
			return err
		}
		if len(b) < 16 {
			return p.protocolError("page size reply has %d bytes, expected at least 16", len(b))
		}
		width = math.Float64frombits(binary.BigEndian.Uint64(b))
		height = math.Float64frombits(binary.BigEndian.Uint64(b[8:]))
		var v [5]int32
		for list := bytes.NewReader(b[16:]); binary.Read(list, binary.BigEndian, &v) == nil; {
			images = append(images, threshold.Image{Box: image.Rect(int(v[0]), int(v[1]), int(v[2]), int(v[3])), Pixels: int(v[4])})
		}
		return nil
	})
	if err == nil && !(width > 0 && height > 0 && width < 1e6 && height < 1e6) {
		err = fmt.Errorf("%w: page %d has no size", ErrDamaged, i+1)
	}
	return width, height, images, err
}

// Words returns the words of all pages, each with its appearance when the page is rendered.
func (d *Document) Words(ctx context.Context) (all []inventory.Word, err error) {
	for i, size := 0, 0; i < d.pages; i++ {
		words, err := d.PageWords(ctx, i)
		if err != nil {
			return nil, err
		}
		for _, w := range words {
			size += len(w.Text) + 1
		}
		if size > MaxText {
			return nil, fmt.Errorf("%w: it has more than %d MiB of text", ErrTooLarge, MaxText>>20)
		}
		all = append(all, words...)
	}
	return all, nil
}

// PageWords is like Words, for page i.
func (d *Document) PageWords(ctx context.Context, i int) (words []inventory.Word, err error) {
	err = d.do(ctx, PageTime, i, func(p *process) error {
		b, err := p.roundTrip(d, List, Listed, nil, Numbers(i))
		for line := range bytes.Lines(b) {
			w := inventory.Word{Page: i + 1}
			if _, err := fmt.Sscan(string(line), &w.Ink, &w.Covered, &w.Box.Min.X, &w.Box.Min.Y, &w.Box.Max.X, &w.Box.Max.Y, &w.Text); err != nil {
				return p.protocolError("malformed word: %v", err)
			}
			words = append(words, w)
		}
		return err
	})
	return words, err
}

// Runs returns the text that the pages draw.
//
// Deprecated: Use Words.
func (d *Document) Runs(ctx context.Context) (runs []inventory.Run, err error) {
	words, err := d.Words(ctx)
	for _, w := range words {
		runs = append(runs, w.Run())
	}
	return runs, err
}

// MaxText is the number of bytes that Words returns at most.
const MaxText = 16 << 20

// Gray renders page i at width x height pixels and passes groups of rows to emit, from top to
// bottom. 0 is black and 255 white. The rows are valid only until emit returns.
func (d *Document) Gray(ctx context.Context, i, width, height int, emit func(y int, rows []uint8) error) error {
	if width < 1 || height < 1 || width > MaxSide || height > MaxSide || width > MaxPixels/height {
		return fmt.Errorf("%w: cannot render a page at %d x %d pixels", ErrTooLarge, width, height)
	}
	return d.do(ctx, PageTime, i, func(p *process) error {
		next, white := 0, bytes.Repeat([]uint8{255}, width)
		row := make([]uint8, width)
		blank := func(end int) error { // emits white rows up to end
			for ; next < end; next++ {
				copy(row, white) // band may have modified row
				if err := emit(next, row); err != nil {
					return err
				}
			}
			return nil
		}
		out, err := p.roundTrip(d, Draw, Drawn, func(b []byte) error {
			at := 0
			if len(b) < 4 || !ParseNumbers(b[:4], &at) || at < next || at > height || (len(b)-4)%width != 0 || len(b)-4 > (height-at)*width {
				return p.protocolError("malformed block of pixel rows (%d bytes) after row %d", len(b), next)
			}
			if err := blank(at); err != nil {
				return err
			}
			next += (len(b) - 4) / width
			return emit(at, b[4:])
		}, Numbers(i, width, height))
		if err != nil {
			return err
		}
		var count, first, pictures, inFields, firstInFields int
		items, ok := parseReport(out, &count, &first, &pictures, &inFields, &firstInFields)
		if !ok {
			return p.protocolError("malformed report on a page (%d bytes)", len(out))
		}
		d.mu.Lock()
		d.lost[i], d.items[i] = Lost{count, rune(first), pictures, inFields, rune(firstInFields)}, items
		d.mu.Unlock()
		return blank(height)
	})
}

// Lost describes the content of a page that could not be rendered: characters that no font
// has, and damaged images. Boxes are drawn in their place. A truncated image is drawn as
// far as it goes.
type Lost struct {
	Count    int
	First    rune
	Pictures int
	// InFields counts the characters in form fields that no font has.
	InFields      int
	FirstInFields rune
}

// Lost returns the content that could not be drawn when page i was last rendered.
func (d *Document) Lost(i int) Lost {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.lost[i]
}

// Items returns the parts of the document that must be reported. It covers the pages that have
// been rendered.
func (d *Document) Items() (all []inventory.Item) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for page := wholeDocument; page < d.pages; page++ {
		for _, item := range d.items[page] {
			item.Page = page + 1
			all = append(all, item)
		}
	}
	return all
}

// Close releases the document. It does not wait for calls in progress.
func (d *Document) Close() error {
	d.mu.Lock()
	d.closed = true
	d.mu.Unlock()
	go d.workers.closeDocument(d)
	return nil
}

// do calls fn with a worker process that has d open, and kills the worker after timeout.
func (d *Document) do(ctx context.Context, timeout time.Duration, page int, fn func(*process) error) error {
	p, err := d.worker(ctx, page)
	if err != nil {
		return err
	}
	p.page = page
	begun := time.Now()
	if timeout, err = d.budget(timeout); err == nil {
		err = p.withTimeout(ctx, timeout, func() error { return fn(p) })
	}
	d.mu.Lock()
	d.left -= time.Since(begun)
	closed := d.closed
	d.mu.Unlock()
	good := err == nil && (!closed || p.withTimeout(ctx, OpenTime, p.close) == nil)
	d.workers.release(p, good)
	return err
}

// worker acquires a worker process that has d open, to render the given page. It retries if a
// reused worker died, since d was not the cause.
func (d *Document) worker(ctx context.Context, page int) (*process, error) {
	for {
		p, err := d.workers.acquire(ctx, d, page)
		if err != nil {
			return nil, err
		}
		used := p.idle != nil
		if err = p.withTimeout(ctx, OpenTime, func() error { return p.open(d) }); err == nil {
			return p, nil
		}
		d.workers.release(p, false)
		if !used || !errors.Is(err, ErrDied) {
			return nil, err
		}
	}
}

// budget returns timeout or d's remaining rendering time, whichever is shorter. It fails if no
// time remains.
func (d *Document) budget(timeout time.Duration) (time.Duration, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case d.closed:
		return 0, ErrClosed
	case d.left <= 0:
		return 0, fmt.Errorf("%w: the pages took more than %v in total", ErrTime, DocumentTime)
	}
	return min(timeout, d.left), nil
}
