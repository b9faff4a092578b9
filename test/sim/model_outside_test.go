package sim

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"log"
	"sync/atomic"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/cluster/simnet"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/faxfile"
)

// A mark identifies a page. It is drawn as 16 vertical bars.
type mark int

const (
	barBytes = 8
	markRows = 64
)

func (m mark) image() *t4.Bitmap {
	b := t4.NewBitmap(1728, markRows)
	for row := range markRows {
		for x := range 16 * barBytes {
			if m>>(x/barBytes)&1 == 1 {
				b.Pix[row*b.Stride+barBytes+x] = 0xff
			}
		}
	}
	return b
}

func markOn(b *t4.Bitmap) mark {
	row := markRows / 2
	if b.Height < 4*markRows { // an answer code moves the mark down
		row = b.Height - row
	}
	return markInRow(b, row)
}

func markInRow(b *t4.Bitmap, row int) (m mark) {
	for bar := range 16 {
		m |= mark(b.Pix[row*b.Stride+barBytes+bar*barBytes+barBytes/2]&1) << bar
	}
	return m
}

// marks is a document.
type marks []mark

func (d marks) Len() int { return len(d) }

func (d marks) Page(i int) (modem.Page, error) {
	return modem.Page{Image: d[i].image(), Resolution: t4.Fine}, nil
}

func (d marks) tiff() []byte {
	var file bytes.Buffer
	_ = faxfile.Write(&file, d) // a buffer does not fail
	return file.Bytes()
}

func marksIn(file []byte) (d marks, err error) {
	f, err := tiff.Open(bytes.NewReader(file), int64(len(file)))
	for i := 0; err == nil && i < f.Len(); i++ {
		var b *t4.Bitmap
		if b, _, err = f.Page(i); err == nil {
			d = append(d, markOn(b))
		}
	}
	return d, err
}

// firstMarkIn returns the mark on the first page of a saved file, which may have a warning below it.
func firstMarkIn(file []byte) (mark, error) {
	f, err := tiff.Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return 0, err
	}
	b, _, err := f.Page(0)
	for row := 0; err == nil && row < b.Height; row++ {
		if m := markInRow(b, row); m != 0 && bytes.Equal(b.Row(row), m.image().Row(0)) {
			return m, nil
		}
	}
	return 0, cmp.Or(err, errors.New("the first page has no mark"))
}

// A machine says how the fax machine at a number behaves.
type machine int

const (
	answers     machine = iota
	busyOnce            // at the first call
	hangsUpOnce         // after the first page of the first call
	unreachable
)

// A line simulates a modem and the machines that it talks to.
type line struct {
	w       *world
	host    *host
	rings   chan *arrival
	ringing *arrival
	dead    chan struct{} // closed when the host loses power
}

// lasts reports whether the call goes on for d.
func (l *line) lasts(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
	case <-l.dead:
	}
	return false
}

func (l *line) Send(ctx context.Context, out modem.Outgoing) (r modem.Report) {
	r.Status = status.Aborted
	if !l.lasts(ctx, time.Second) {
		return r
	}
	behaves := l.w.noteCall(l.host, out.Number)
	switch behaves {
	case busyOnce:
		return modem.Report{Status: status.Busy}
	case unreachable:
		return modem.Report{Status: status.NoAnswer}
	}
	for i := out.First; i < out.Pages.Len(); i++ {
		page, err := out.Pages.Page(i)
		if r.Err = err; err != nil || !l.lasts(ctx, 2*time.Second) {
			return r
		}
		if behaves == hangsUpOnce && r.Pages > 0 {
			r.Status = status.LineDropped
			return r
		}
		if out.Asking != nil {
			if r.Err = out.Asking(i); r.Err != nil {
				return r
			}
		}
		// The machine has the page now, but its confirmation takes a second and may be lost.
		confirmed := l.lasts(context.WithoutCancel(ctx), time.Second)
		if confirmed || i == out.Pages.Len()-1 {
			l.w.notePage(l.host, out.Number, markOn(page.Image))
		}
		if !confirmed {
			return r
		}
		r.Pages++
		if r.Err = out.Confirmed(i); r.Err != nil {
			return r
		}
	}
	r.Status = status.OK
	return r
}

func (l *line) WaitRing(ctx context.Context) (modem.Ring, error) {
	select {
	case l.ringing = <-l.rings:
		return modem.Ring{Caller: l.ringing.caller, Called: l.ringing.to.number}, nil
	case <-ctx.Done():
		return modem.Ring{}, ctx.Err()
	}
}

func (l *line) Receive(ctx context.Context, in modem.Incoming) modem.Report {
	a := l.ringing
	r := modem.Report{Status: status.Aborted, Remote: a.name}
	for i, m := range a.offered {
		if !l.lasts(ctx, time.Second) {
			return r
		}
		if r.Err = in.Store(ctx, modem.ReceivedPage{Index: i, Image: l.w.scanned(m), Resolution: t4.Fine}); r.Err != nil {
			return r
		}
		r.Pages++
		l.w.noteReceivedPage(a, m)
	}
	r.Status = status.OK
	return r
}

func (l *line) Reset(context.Context) error { return nil }
func (l *line) Close() error                { return nil }

// openRelay starts a mail server that passes each mail to the oracle. It defers its first mail, which
// the node then passes to another.
func (w *world) openRelay(network simnet.Host, addr string) (io.Closer, error) {
	ln, err := network.Listen(addr)
	if err != nil {
		return nil, err
	}
	var deferred atomic.Bool
	s := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return &mailSession{w: w, deferred: &deferred}, nil }))
	s.ErrorLog = log.New(io.Discard, "", 0)
	go s.Serve(ln)
	return closers{ln, s}, nil
}

type closers []io.Closer

func (c closers) Close() (err error) {
	for _, one := range c {
		err = errors.Join(err, one.Close())
	}
	return err
}

type mailSession struct {
	w        *world
	to       string
	deferred *atomic.Bool
}

func (s *mailSession) Reset()                               {}
func (s *mailSession) Logout() error                        { return nil }
func (s *mailSession) Mail(string, *smtp.MailOptions) error { return nil }

func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = to
	return nil
}

func (s *mailSession) Data(r io.Reader) error {
	if !s.deferred.Swap(true) {
		return &smtp.SMTPError{Code: 451, Message: "try again later"}
	}
	text, err := io.ReadAll(r)
	if err == nil {
		s.w.mu.Lock()
		defer s.w.mu.Unlock()
		s.w.mails[s.to] = append(s.w.mails[s.to], string(text))
	}
	return err
}
