package t30_test

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/line/linetest"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t30"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// everything returns all capabilities that faxmesh supports.
func everything() dis.Capabilities {
	return dis.Capabilities{
		dis.Receive: 1, dis.Rate: dis.V27terV29V17, dis.Fine: 1, dis.Superfine: 1,
		dis.Width: dis.Width303, dis.Length: dis.Unlimited, dis.ScanTime: dis.ScanTimeNone,
		dis.ECM: 1, dis.MMR: 1,
	}
}

func without(c dis.Capabilities, fs ...dis.Field) dis.Capabilities {
	for _, f := range fs {
		c[f] = 0
	}
	return c
}

var (
	standard = dis.Format{Width: 1728, Resolution: t4.Standard}
	fine     = dis.Format{Width: 1728, Resolution: t4.Fine}
)

// randomPage returns n bytes of page data; the engine does not decode them.
func randomPage(seed uint64, n int) []byte {
	r := rand.New(rand.NewPCG(seed, 0))
	p := make([]byte, n)
	for i := range p {
		p[i] = byte(r.Uint32())
	}
	p[n-1] |= 1 // distinguishes the data from ECM padding
	return p
}

// call describes a test call between two engines.
type call struct {
	sender, receiver dis.Capabilities
	maxRate          line.Rate
	giveUp           bool
	linger           time.Duration // of both ends
	first            int
	pages            [][]byte
	separate         int // page that starts a new document; 0: none
	more             int // pages appended during the call
	subaddress       string
	senderID         string
	fetch            *t30.Poll
	offered          [][]byte
	password         string                // of the offered document
	selection        string                // of the offered document
	formats          []dis.Format          // missing entries are standard
	quality          []t30.Quality         // per decoded page; missing entries are good
	slow             int                   // number of times Store reports Busy
	storeErr         error                 // of every Store
	confirmErr       error                 // of every Confirm
	damage           linetest.Damage       // on the line
	abort            map[linetest.Side]int // step at which to abort
	accept           func(station string) error
}

type outcome struct {
	sent, received t30.Report
	confirmed      []int
	asked          []int // pages named in Ask orders, on either side
	stored         [][]byte
	begun          []int // received pages that started a new document

	// Polled pages:
	handed  []int
	fetched [][]byte
}

// maxSteps limits one engine; no test call needs nearly as many.
const maxSteps = 5000

// engines returns the two ends of the call.
func (c call) engines() (s, r *t30.Engine) {
	s = t30.NewSender(t30.SenderConfig{
		Station:     "+1 555 0100",
		Own:         c.sender,
		MaxRate:     c.maxRate,
		First:       c.first,
		Pages:       len(c.pages) - c.more,
		Grows:       c.more > 0,
		GiveUp:      c.giveUp,
		Linger:      c.linger,
		Poll:        c.fetch,
		Subaddress:  c.subaddress,
		SenderID:    c.senderID,
		NonStandard: []byte{0xB5, 0, 1},
		Accept:      c.accept,
	})
	cfg := t30.ReceiverConfig{Station: "+1 555 0199", Own: c.receiver, Linger: c.linger}
	if c.offered != nil {
		cfg.Offers = []t30.Offer{{Pages: len(c.offered), Password: c.password, Selection: c.selection}}
	}
	return s, t30.NewReceiver(cfg)
}

// run runs both engines to completion.
func (c call) run(t *testing.T) outcome {
	t.Helper()
	a, b := linetest.Pair(c.damage)
	s, r := c.engines()
	var out outcome
	var wg sync.WaitGroup
	wg.Go(func() { out.sent = c.play(t, linetest.Caller, s, a, &out) })
	wg.Go(func() { out.received = c.play(t, linetest.Called, r, b, &out) })
	wg.Wait()
	if t.Failed() {
		t.Logf("sender:\n%s\nreceiver:\n%s", out.sent.Transcript, out.received.Transcript)
	}
	return out
}

func (c call) play(t *testing.T, side linetest.Side, e *t30.Engine, l *linetest.End, out *outcome) t30.Report {
	defer l.HangUp()
	stored, confirmed, doc := &out.stored, &out.confirmed, c.pages
	if c.offered != nil {
		doc = [][][]byte{linetest.Caller: c.pages, linetest.Called: c.offered}[side]
		if side == linetest.Caller {
			stored = &out.fetched
		} else {
			confirmed = &out.handed
		}
	}
	var in t30.Event
	judged, busy := 0, 0
	for step := range maxSteps {
		in.Now = l.Now()
		if at, ok := c.abort[side]; ok && step >= at {
			in.Abort = true
		}
		o := e.Step(in)
		in = t30.Event{}
		switch o.Kind {
		case t30.Say:
			in.Err = l.Say(context.Background(), o.Signal)
		case t30.Hear:
			in.Heard, in.Err = l.Hear(context.Background(), o.Listen)
		case t30.Look:
			in.Format = standard
			if o.Page < len(c.formats) {
				in.Format = c.formats[o.Page]
			}
			in.Separate = c.separate > 0 && o.Page == c.separate
			in.None = o.Page >= len(c.pages) && c.offered == nil
		case t30.Code:
			in.Data = doc[o.Page]
		case t30.Judge:
			in.Quality = t30.Quality{Rows: 1000}
			if judged < len(c.quality) {
				in.Quality = c.quality[judged]
			}
			judged++
		case t30.Store:
			if busy++; busy <= c.slow {
				in.Busy = true
				break
			}
			busy = 0
			if in.Err = c.storeErr; in.Err == nil {
				if o.Page != len(*stored) {
					t.Errorf("page %d stored as %d", len(*stored), o.Page)
				}
				if o.Separate {
					out.begun = append(out.begun, o.Page)
				}
				*stored = append(*stored, bytes.Clone(o.Data))
			}
		case t30.Ask:
			out.asked = append(out.asked, o.Page)
		case t30.Confirm:
			if in.Err = c.confirmErr; in.Err == nil {
				*confirmed = append(*confirmed, o.Page)
			}
		case t30.Done:
			return o.Report
		}
	}
	t.Errorf("engine did not end in %d steps", maxSteps)
	return t30.Report{}
}

// checkPages compares received pages with those sent, allowing for ECM padding.
func checkPages(t *testing.T, got, want [][]byte) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%d pages stored, want %d", len(got), len(want))
	}
	for i := range want {
		if !bytes.Equal(bytes.TrimRight(got[i], "\x00"), want[i]) {
			t.Errorf("page %d differs from what was sent", i)
		}
	}
}

func pages(sizes ...int) [][]byte {
	var out [][]byte
	for i, n := range sizes {
		out = append(out, randomPage(uint64(i), n))
	}
	return out
}

var errDisk = errors.New("disk full")

// want is the expected result of a call.
type want struct {
	tie            status.Code // alternative for received, when both ends time out together
	sent, received status.Code
	confirmed      int   // pages
	stored         []int // indexes of the pages of the document; nil: all
}
