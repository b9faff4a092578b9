// Package worker implements the subprocess in which PDFium renders untrusted documents for
// package pdf.
//
// A worker communicates only over standard input and output, and exits when its input is
// closed. It applies its own resource limits before accepting the first document.
package worker

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"runtime/debug"
	"slices"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
)

// Called reports whether the process was started as a worker or converter wrapper. Programs
// and tests that convert documents must check this first and then call Main.
func Called(args []string) bool {
	if len(args) < 2 || os.Getenv(pdf.WorkerVariable) == "" {
		return false
	}
	return args[1] == pdf.Command || args[1] == pdf.ConfineCommand && len(args) > 2 || args[1] == pdf.ApartCommand && len(args) > 5
}

// Main runs the worker or converter wrapper and returns the exit status.
func Main() int {
	switch os.Args[1] {
	case pdf.ConfineCommand:
		err := pdf.WriteSeed(".")
		if err == nil {
			err = execConfined(os.Args[2:]) // returns only on failure
		}
		fmt.Fprintln(os.Stderr, err)
		return 126
	case pdf.ApartCommand:
		return runOnTmpfs(os.Args[2], os.Args[3], os.Args[4], os.Args[5:])
	}
	growPipe(os.Stdout)
	if err := run(input(), os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return 0
}

// gcPercent is the worker's GOGC. It is low because most of the heap is PDFium's permanent
// code, and each image leaves garbage.
const gcPercent = 30

func run(in io.Reader, out io.Writer) error {
	s := &server{frames: make(chan frame), out: bufio.NewWriterSize(out, bandSize)}
	go s.readFrames(in) // also ends a compilation whose node is gone
	e, err := newEngine(os.Getenv(pdf.CacheVariable))
	if err != nil {
		return err
	}
	defer e.close()
	debug.SetGCPercent(gcPercent)
	if err := confine(); err != nil {
		return err
	}
	s.engine = e
	if err := s.send(pdf.Hello); err != nil {
		return err
	}
	for {
		// Use the idle time between requests.
		if err := e.prepare(); err != nil {
			return err
		}
		if err := s.serve(<-s.frames); err != nil {
			return err
		}
	}
}

type frame struct {
	t pdf.Type
	b []byte
}

// server handles requests one at a time.
type server struct {
	frames chan frame
	out    *bufio.Writer
	engine *engine
}

// readFrames receives the node's messages. It exits the process when the node closes the
// pipe, because PDFium cannot be interrupted.
func (s *server) readFrames(in io.Reader) {
	r := bufio.NewReaderSize(in, 64<<10)
	for {
		t, b, err := pdf.ReadFrame(r, nil)
		if err != nil {
			os.Exit(0)
		}
		s.frames <- frame{t, b}
	}
}

func (s *server) send(t pdf.Type, parts ...[]byte) error {
	if err := pdf.WriteFrame(s.out, t, parts...); err != nil {
		return err
	}
	return s.out.Flush()
}

// fatal wraps an error after which the worker must exit.
type fatal struct{ error }

// serve handles one request from the node and reports a document error in a Failed message.
func (s *server) serve(f frame) error {
	err := s.handle(f)
	var end fatal
	switch {
	case err == nil:
		return nil
	case errors.As(err, &end) && !s.engine.refused: // PDFium traps when it runs out of memory
		return end.error
	}
	why := pdf.Damaged
	if s.engine.refused {
		why = pdf.Memory
	}
	for r, known := range map[pdf.Reason]error{
		pdf.Locked: errLocked, pdf.Security: errSecurity, pdf.Memory: errMemory, pdf.Form: errForm, pdf.Portfolio: errPortfolio,
	} {
		if errors.Is(err, known) {
			why = r
		}
	}
	return s.send(pdf.Failed, []byte{byte(why)})
}

func (s *server) handle(f frame) error {
	var page, width, height int
	switch {
	case f.t == pdf.Open && len(f.b) >= 8 && len(f.b) <= 8+pdf.MaxPassword:
		size := binary.BigEndian.Uint64(f.b)
		pages, err := s.engine.open(&remote{s: s, size: int64(size & math.MaxInt32)}, string(f.b[8:]))
		if err != nil {
			return err
		}
		items, err := s.engine.listCatalog(pages)
		if err != nil {
			return err
		}
		if err := s.engine.repairFonts(); err != nil {
			return err
		}
		return s.fatal(s.send(pdf.Opened, pdf.Numbers(pages), inventory.Encode(items)))
	case f.t == pdf.Measure && pdf.ParseNumbers(f.b, &page):
		w, h, err := s.engine.measure(page)
		if err != nil {
			return err
		}
		images, err := s.engine.listImages()
		if err != nil {
			return err
		}
		b := binary.BigEndian.AppendUint64(nil, math.Float64bits(w))
		return s.fatal(s.send(pdf.Measured, binary.BigEndian.AppendUint64(b, math.Float64bits(h)), images))
	case f.t == pdf.Draw && pdf.ParseNumbers(f.b, &page, &width, &height) && width > 0 && height > 0 && width <= pdf.MaxSide && height <= pdf.MaxSide:
		if err := s.draw(page, width, height); err != nil {
			return err
		}
		l, a := s.engine.lost, s.engine.lost.annotations
		first, firstInFields := cmp.Or(l.first, append(a.Missing, 0)[0]), append(a.MissingInFields, 0)[0]
		counts := pdf.Numbers(l.count+len(a.Missing), int(first), l.images, len(a.MissingInFields), int(firstInFields))
		return s.fatal(s.send(pdf.Drawn, counts, inventory.Encode(a.Items)))
	case f.t == pdf.List && pdf.ParseNumbers(f.b, &page):
		lines, err := s.engine.words(page)
		if err != nil {
			return err
		}
		return s.fatal(s.send(pdf.Listed, lines))
	case f.t == pdf.Close:
		s.engine.closeDocument()
		return s.fatal(s.send(pdf.Closed))
	}
	return fatal{fmt.Errorf("the PDF worker received an invalid request of type %q", f.t)}
}

// fatal wraps err, a failure to write to the node, so that the worker exits. It returns nil if
// err is nil.
func (s *server) fatal(err error) error {
	if err != nil {
		return fatal{err}
	}
	return nil
}

// maxStripPixels is the size of the largest bitmap. Larger pages are rendered in strips.
const maxStripPixels = 16 << 20

// bandSize is the number of pixels that are sent at a time. They stay in the processor's cache while
// they are copied.
const bandSize = 128 << 10

// draw renders a page and sends its non-white rows to the node.
func (s *server) draw(page, width, height int) error {
	some := max(1, min(height, maxStripPixels/width))
	whole := max(1, bandSize/width)
	s.engine.lost = lost{}
	for from := 0; from < height; from += some {
		rows := min(some, height-from)
		err := s.engine.draw(page, width, height, from, rows, func(pix []byte, stride int) error {
			row := func(y int) []byte { return pix[y*stride:][:width] }
			for y := 0; y < rows; {
				if isWhite(row(y)) {
					y++
					continue
				}
				band := [][]byte{pdf.Numbers(from + y)}
				for ; y < rows && len(band) <= whole && !isWhite(row(y)); y++ {
					band = append(band, row(y))
				}
				if err := pdf.WriteFrame(s.out, pdf.Band, band...); err != nil {
					return fatal{err}
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// isWhite reports whether all pixels of row are white.
func isWhite(row []byte) bool {
	return len(row) == 0 || row[0] == 255 && bytes.Equal(row[1:], row[:len(row)-1])
}

// The size in bytes of the chunks in which a document is fetched, and the number of chunks
// cached.
const (
	chunkSize    = 64 << 10
	cachedChunks = 64
)

// remote is an io.ReadSeeker that fetches the document from the node.
type remote struct {
	s        *server
	size     int64
	at       int64
	chunks   map[int64][]byte
	order    []int64 // cached chunks, oldest first
	features         // found in the chunks fetched so far

	structure    *structure // nil until it is needed
	repaired     []byte     // a copy that is opened instead, or nil
	screenLayers []string   // names of the layers that are shown but not printed
}

func (r *remote) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekStart:
		r.at = offset
	case io.SeekCurrent:
		r.at += offset
	case io.SeekEnd:
		r.at = r.size + offset
	}
	if r.at < 0 {
		r.at = 0
		return 0, errors.New("cannot seek to a negative position in the PDF file")
	}
	return r.at, nil
}

func (r *remote) Read(b []byte) (int, error) {
	if r.at >= r.size {
		return 0, io.EOF
	}
	part, err := r.chunk(r.at / chunkSize)
	if err != nil {
		return 0, err
	}
	n := copy(b, part[r.at%chunkSize:])
	r.at += int64(n)
	return n, nil
}

func (r *remote) chunk(i int64) ([]byte, error) {
	if b, ok := r.chunks[i]; ok {
		return b, nil
	}
	size := min(chunkSize, r.size-i*chunkSize)
	offset := binary.BigEndian.AppendUint64(nil, uint64(i*chunkSize))
	if err := r.s.send(pdf.Need, offset, pdf.Numbers(int(size))); err != nil {
		return nil, err
	}
	f := <-r.s.frames
	if f.t != pdf.Data || int64(len(f.b)) != size {
		return nil, errors.New("the PDF worker got an unexpected response when it requested document data from the node")
	}
	if r.chunks == nil {
		r.chunks = map[int64][]byte{}
	}
	if len(r.order) == cachedChunks {
		delete(r.chunks, r.order[0])
		r.order = r.order[1:]
	}
	r.chunks[i] = f.b
	for _, b := range [][]byte{f.b, r.seam(i), r.seam(i + 1)} {
		r.scan(b)
	}
	r.order = append(r.order, i)
	return f.b, nil
}

// seam returns the document bytes around the boundary of chunks i-1 and i, so that a search
// can match across it. It returns nil unless both chunks are cached.
func (r *remote) seam(i int64) []byte {
	before, after := r.chunks[i-1], r.chunks[i]
	if before == nil || after == nil {
		return nil
	}
	return slices.Concat(before[len(before)-min(len(before), maxPatternLength-1):], after[:min(len(after), maxPatternLength-1)])
}
