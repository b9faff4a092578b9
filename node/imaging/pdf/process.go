package pdf

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

// Limits on a worker.
const (
	startTime = 3 * time.Minute // until Hello; includes compiling PDFium if it is not cached
	maxServed = 1000            // documents before the worker is replaced
	maxStderr = 4 << 10         // bytes of standard error retained
)

// process is a worker process. Only one goroutine may use it at a time.
type process struct {
	cmd    *exec.Cmd
	in     io.WriteCloser
	out    *bufio.Reader
	stderr *stderrBuffer
	buf    []byte
	doc    *Document // the open document
	page   int       // the loaded page of doc
	served int       // documents opened so far
	killed bool      // the process has been or is being killed
	idle   *time.Timer
}

// start starts a worker with launch, and waits until it is ready.
func (ws *Workers) start(ctx context.Context, launch func(*exec.Cmd) error) (*process, error) {
	if os.Getenv(WorkerVariable) != "" {
		return nil, fmt.Errorf("%w: this process is itself a PDF worker and must not start another", ErrWorker)
	}
	p := &process{stderr: &stderrBuffer{}, buf: make([]byte, MaxFrame)}
	p.cmd = exec.Command(ws.config.Command[0], ws.config.Command[1:]...)
	p.cmd.Args[0] = filepath.Base(os.Args[0]) // shown in process listings
	p.cmd.Env = ws.config.environment()
	p.cmd.Dir = os.TempDir()
	p.cmd.Stderr = p.stderr
	in, err := p.cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrWorker, err)
	}
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrWorker, err)
	}
	p.in, p.out = in, bufio.NewReaderSize(out, 64<<10)
	if err := launch(p.cmd); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrWorker, err)
	}
	err = p.withTimeout(ctx, startTime, func() error {
		t, _, err := ReadFrame(p.out, p.buf)
		if err == nil && t != Hello {
			err = p.protocolError("the worker's first message has type %q instead of a greeting", t)
		}
		return err
	})
	switch {
	case err == nil:
		ws.config.Log.Debug("PDF worker started", "process", p.cmd.Process.Pid)
		return p, nil
	case ctx.Err() != nil:
		p.kill()
		return nil, ctx.Err()
	}
	p.kill()                                                       // waits until stderr is complete
	return nil, fmt.Errorf("%w: %v: %s", ErrWorker, err, p.stderr) // %v hides ErrDied, which would blame the document
}

// withTimeout calls fn. On timeout or cancellation it kills the worker, which unblocks fn.
func (p *process) withTimeout(ctx context.Context, timeout time.Duration, fn func() error) error {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	stop := context.AfterFunc(limited, func() { _ = p.cmd.Process.Kill() })
	err := fn()
	if p.killed = !stop(); !p.killed || err == nil {
		return p.classify(err)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return fmt.Errorf("%w: the PDF worker process did not finish within %v", ErrTime, timeout.Round(time.Second))
}

// classify converts errors from a closed pipe to ErrDied.
func (p *process) classify(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, os.ErrClosed) || fault.HungUp(err) {
		return fmt.Errorf("%w: the PDF worker process exited unexpectedly", ErrDied)
	}
	return err
}

func (p *process) protocolError(format string, args ...any) error {
	return fmt.Errorf("%w: invalid response: "+format, append([]any{ErrDied}, args...)...)
}

// affinity scores worker p for rendering a page of d: highest if p has that page loaded, next
// highest if p has d open.
func (p *process) affinity(d *Document, page int) int {
	switch {
	case p.doc == d && p.page == page:
		return 3
	case p.doc == d:
		return 2
	case p.doc == nil:
		return 1
	}
	return 0
}

func (p *process) open(d *Document) error {
	if p.doc == d {
		return nil
	}
	if err := p.close(); err != nil {
		return err
	}
	p.doc = d
	p.served++
	b, err := p.roundTrip(d, Open, Opened, nil, binary.BigEndian.AppendUint64(nil, uint64(d.size)), []byte(d.password))
	if err != nil {
		return err
	}
	pages := 0
	items, ok := parseReport(b, &pages)
	if !ok {
		return p.protocolError("malformed page count: % .20x", b)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.pages, d.items[wholeDocument] = pages, items
	return nil
}

// parseReport decodes a response that consists of numbers followed by a list of items.
func parseReport(b []byte, numbers ...*int) ([]inventory.Item, bool) {
	n := min(len(b), 4*len(numbers))
	items, ok := inventory.Decode(b[n:])
	return items, ok && ParseNumbers(b[:n], numbers...)
}

func (p *process) close() error {
	if p.doc == nil {
		return nil
	}
	p.doc = nil
	_, err := p.roundTrip(nil, Close, Closed, nil)
	return err
}

// roundTrip sends the worker a request and returns the response, which is valid until the next
// call. Meanwhile it serves the worker's reads of d and passes rendered rows to emit.
func (p *process) roundTrip(d *Document, request, response Type, emit func([]byte) error, payload ...[]byte) ([]byte, error) {
	if err := WriteFrame(p.in, request, payload...); err != nil {
		return nil, err
	}
	for {
		t, b, err := ReadFrame(p.out, p.buf)
		switch {
		case err != nil:
			return nil, err
		case t == response:
			return b, nil
		case t == Band && emit != nil:
			if err := emit(b); err != nil {
				return nil, err
			}
		case t == Need && d != nil:
			if err := p.supply(d, b); err != nil {
				return nil, err
			}
		case t == Failed && len(b) == 1:
			return nil, reasonError(Reason(b[0]))
		default:
			return nil, p.protocolError("the worker sent a message of unexpected type %q", t)
		}
	}
}

// supply answers the worker's read request b (a Need message) with bytes of d.
func (p *process) supply(d *Document, b []byte) error {
	if len(b) != 12 {
		return p.protocolError("read request has %d bytes, expected 12", len(b))
	}
	at, n := binary.BigEndian.Uint64(b), int64(binary.BigEndian.Uint32(b[8:]))
	if at > uint64(d.size) || n > MaxFrame || n > d.size-int64(at) {
		return p.protocolError("the worker requested bytes %d to %d of a document of %d bytes", at, at+uint64(n), d.size)
	}
	part := p.buf[:n] // overwrites b
	if got, err := d.src.ReadAt(part, int64(at)); got < len(part) {
		return fmt.Errorf("read document: %w", err)
	}
	return WriteFrame(p.in, Data, part)
}

func reasonError(r Reason) error {
	switch r {
	case Locked:
		return ErrPassword
	case Security:
		return ErrSecurity
	case Memory:
		return ErrMemory
	case Form:
		return ErrForm
	case Portfolio:
		return ErrPortfolio
	}
	return ErrDamaged
}

func (p *process) kill() {
	_ = p.cmd.Process.Kill() // it may have exited already
	p.in.Close()
	_ = p.cmd.Wait() // the exit status is irrelevant
}

// stderrBuffer retains the first maxStderr bytes written to it.
type stderrBuffer struct {
	mu sync.Mutex
	b  []byte
}

func (t *stderrBuffer) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.b = append(t.b, b[:min(len(b), maxStderr-len(t.b))]...)
	return len(b), nil
}

func (t *stderrBuffer) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.b)
}
