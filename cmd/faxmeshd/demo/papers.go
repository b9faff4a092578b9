package demo

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

//go:embed papers.tif
var papers []byte

// office is an invented correspondent with a fax machine on the simulated exchange.
type office struct {
	name, number string
	pages        []int // of papers.tif; each is sent as a fax of its own
}

var offices = []office{
	{"Ashcombe Insurance", "02079460142", []int{0}},
	{"Wexmoor County Court", "01632960402", []int{1}},
	{"Eastfield Surgery", "01134960528", []int{2}},
	{"Marrowby Laboratory", "01174960311", []int{3, 4}},
	{"Larkbridge Pharmacy", "01314960670", []int{5}},
}

// shareAddressBook gives the demo's users an address book of the offices.
func shareAddressBook(ctx context.Context, admin *clientlib.Client) error {
	const book = "Partners"
	users := []string{"reception", "records", "doctor"}
	if err := admin.PutBook(ctx, book, users, users); err != nil {
		return err
	}
	var entries []fax.EntryChange
	for _, o := range offices {
		entries = append(entries, fax.EntryChange{Now: &fax.Entry{ID: o.number, Name: o.name, Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: o.number}}}})
	}
	_, err := admin.EditBook(ctx, book, entries...)
	return err
}

const (
	maxDials    = 10
	redialDelay = time.Second
)

// runOffices has the offices fax their papers to faxNumber, one after the other. They then answer
// calls until ctx is done, so that a form can be faxed back.
func (s *env) runOffices(ctx context.Context) error {
	file, err := tiff.Open(bytes.NewReader(papers), int64(len(papers)))
	if err != nil {
		return err
	}
	var answering sync.WaitGroup
	defer answering.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, o := range offices {
		m, err := s.plug(ctx, o.number)
		if err != nil {
			return err
		}
		for _, page := range o.pages {
			if err := o.send(ctx, m, onePage{file, page}); err != nil && ctx.Err() == nil { // the user may have blocked the number
				s.opt.Log.Warn("a paper of the demo was not delivered", "err", err)
			}
		}
		answering.Go(func() { o.answer(ctx, m) })
	}
	<-ctx.Done()
	return nil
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

// answer confirms and discards the faxes that m receives, and closes m when ctx is done.
func (o office) answer(ctx context.Context, m modem.Modem) {
	defer m.Close()
	for {
		if _, err := m.WaitRing(ctx); err != nil {
			return
		}
		m.Receive(ctx, modem.Incoming{Station: o.name, Store: func(context.Context, modem.ReceivedPage) error { return nil }})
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
