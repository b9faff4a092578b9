package demo

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

//go:embed papers.tif
var papers []byte

// office is an invented correspondent with a fax machine on the simulated exchange.
type office struct {
	name, number string
	pages        []int // of papers.tif; each is sent as a fax of its own
}

var (
	hospice = office{"Thornleigh Hospice", "01214960233", nil} // sends no papers, so it answers from the start
	insurer = office{"Ashcombe Insurance", "02079460142", []int{0}}
	court   = office{"Wexmoor County Court", "01632960402", []int{1}}
	surgery = office{"Eastfield Surgery", "01134960528", []int{2}}
)

var offices = []office{
	hospice, insurer, court, surgery,
	{"Marrowby Laboratory", "01174960311", []int{3, 4}},
	{"Larkbridge Pharmacy", "01314960670", []int{5}},
}

func isOffice(number string) bool {
	return slices.ContainsFunc(offices, func(o office) bool { return o.number == number })
}

// shareAddressBook gives the demo's users an address book of the offices.
func shareAddressBook(ctx context.Context, client *clientlib.Client, users []string) error {
	const book = "Partners"
	if err := client.PutBook(ctx, book, users, users); err != nil {
		return err
	}
	var entries []fax.EntryChange
	for _, o := range offices {
		entries = append(entries, fax.EntryChange{Now: &fax.Entry{ID: o.number, Name: o.name, Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: o.number}}}})
	}
	_, err := client.EditBook(ctx, book, entries...)
	return err
}

const (
	maxDials    = 60
	redialDelay = 2 * time.Second
	ringTime    = 18 * time.Second // of line time: an office answers at the fourth ring
)

// openOffices connects the offices' fax machines. It precedes the nodes' start, because a fax of an
// earlier run may be due. In a visitor's new demo, the offices first send their papers, one after the other.
func (s *env) openOffices() error {
	file, err := tiff.Open(bytes.NewReader(papers), int64(len(papers)))
	if err != nil {
		return err
	}
	s.withPapers = !s.opt.scripted() && !s.sites[0].hasData()
	s.papersSent = s.prepared
	for _, o := range offices {
		m, _, err := s.plug(s.ctx, o.number)
		if err != nil {
			return err
		}
		turn, next := s.papersSent, make(chan struct{})
		s.papersSent = next
		s.work.Go(func() {
			if s.withPapers && s.waitFor(turn) {
				s.sendPapers(o, m, file)
			}
			close(next)
			s.answer(o, m)
		})
	}
	return nil
}

func (s *env) sendPapers(o office, m modem.Modem, file *tiff.File) {
	for _, page := range o.pages {
		if err := o.send(s.ctx, m, onePage{file, page}); err != nil && s.ctx.Err() == nil { // the user may have blocked the number
			s.opt.Log.Warn("a paper of the demo was not delivered", "err", err)
		}
	}
}

// waitFor reports whether done is closed before the demo ends.
func (s *env) waitFor(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-s.ctx.Done():
		return false
	}
}

// send faxes pages, and redials while the line is busy.
func (o office) send(ctx context.Context, m modem.Modem, pages modem.Pages) error {
	out := modem.Outgoing{Number: faxNumber, Station: o.name, Pages: pages, Confirmed: func(int) error { return nil }}
	for dials := 1; ; dials++ {
		report := m.Send(ctx, out)
		if report.Pages > 0 {
			return nil
		}
		if dials == maxDials || pause.For(ctx, redialDelay) != nil {
			return fmt.Errorf("the call from %s failed: %v", o.name, report.Status)
		}
	}
}

// answer records the pages that an office receives, and closes its modem when the demo ends.
func (s *env) answer(o office, m modem.Modem) {
	defer m.Close()
	store := func(_ context.Context, p modem.ReceivedPage) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.received[sheet{o.number, sha256.Sum256(p.Image.Pix)}]++
		return nil
	}
	for {
		ring, err := m.WaitRing(s.ctx)
		if err != nil || pause.For(s.ctx, s.realTime(ringTime)) != nil {
			return
		}
		report := m.Receive(s.ctx, modem.Incoming{Station: o.name, Store: store})
		if report.Status == status.OK {
			s.countSent(ring.Caller)
		}
	}
}

// onePage presents a page of a file as a document.
type onePage struct {
	file  *tiff.File
	index int
}

func (onePage) Len() int { return 1 }

func (p onePage) Page(int) (modem.Page, error) {
	image, res, err := p.file.Page(p.index)
	return modem.Page{Image: image, Resolution: res}, err
}
