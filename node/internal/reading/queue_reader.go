package reading

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

const (
	lease      = time.Minute
	retryDelay = 30 * time.Second // after a failure, such as a document that cannot be fetched
	MaxPause   = 5 * time.Second  // leases and waits expire without a change in the ledger

	// A node without OCR, or with a thin link, leaves a fax to the other nodes for this long.
	routingPatience = 15 * time.Second
	patience        = 10 * time.Minute
)

// retryDelays holds the time before each further reading of the pages that have failed.
var retryDelays = []time.Duration{time.Minute, 15 * time.Minute}

// Pages is an open fax.
type Pages interface {
	modem.Pages
	io.Closer
}

// QueueReader reads the faxes of the cluster's reading queue on one node.
type QueueReader struct {
	Node string
	// Read reads one page. If it is nil, this node reads nothing.
	Read func(context.Context, modem.Page, Options) (fax.PageReading, error)
	OCR  bool // Read recognizes text as well as bar codes
	// OnRead, if set, receives each reading of all pages before it is recorded. It is called again after a failure.
	OnRead func(context.Context, fax.Item, *fax.Reading) error
	// Settled reports whether a partial reading is enough to route a fax.
	Settled func(fax.ReceivedFax, *fax.Reading) bool

	// Suited returns those of nodes that are up and have the best links for documents, at main
	// sites if possible. outclassed reports whether this node is less suited than they are.
	Suited func(nodes []string) (best []string, outclassed bool)

	Ledger  *ledger.Ledger
	Ready   func() bool // reports whether this node has a quorum and accepts work
	Changed func() (<-chan struct{}, func())
	Propose func(context.Context, ledger.Command) (ledger.Result, error)
	Open    func(context.Context, fax.Item) (Pages, error) // the pages as they are shown, without rotation
	Load    func(context.Context, fax.Document) (*fax.Reading, error)
	Put     func(context.Context, io.Reader) (fax.Document, int, error)
	Log     *slog.Logger
	Chores  chore.Runner

	busy  sync.Map  // IDs of the faxes that a runner has; a lease excludes only other nodes
	cache pageCache // a QueueReader has one Read, and so one set of languages
}

// Run reads faxes until ctx ends. The bar codes and the text for which a rule waits each have a
// goroutine of their own, so that a long fax does not hold them up.
func (w *QueueReader) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	repeat := func(t chore.Chore) {
		t.First, t.Every, t.Wake = chore.AtOnce, MaxPause, w.Changed
		running.Go(func() { w.Chores.Run(ctx, t) })
	}
	repeat(chore.Chore{Name: "offer-reading", Step: w.offer})
	if w.Read == nil {
		return
	}
	for name, r := range map[string]*runner{
		"read-codes":        {lanes: []ledger.Lane{ledger.LaneRouting}},
		"read-awaited-text": {lanes: []ledger.Lane{ledger.LaneNew}, onlyAwaited: true},
		"read-text":         {lanes: []ledger.Lane{ledger.LaneNewReceived, ledger.LaneNew, ledger.LaneExisting}, shared: w.OCR},
	} {
		r.QueueReader, r.failed = w, map[string]time.Time{}
		r.running, r.slots = &running, make(chan struct{}, 1)
		if r.shared {
			r.slots = make(chan struct{}, parallelFaxes(runtime.GOMAXPROCS(0), runtime.NumCPU()))
		}
		repeat(chore.Chore{Name: name, Step: r.step, Pace: func(time.Duration) time.Duration { return r.pause }})
	}
	for pause.For(ctx, time.Minute) == nil {
		w.cache.eraseDeleted(w.Ledger.NamesDocument)
	}
}

// offer keeps the ledger's record of this node's abilities up to date.
func (w *QueueReader) offer(ctx context.Context) error {
	c := ledger.OfferReading{Node: w.Node, OCR: w.Read != nil && w.OCR, Codes: w.Read != nil && !w.OCR}
	ocr, codes, err := w.Ledger.Readers()
	if err == nil && (slices.Contains(ocr, w.Node) != c.OCR || slices.Contains(codes, w.Node) != c.Codes) && w.Ready() {
		_, err = w.Propose(ctx, c)
	}
	return err
}

// runner reads the faxes of some lanes.
type runner struct {
	*QueueReader
	lanes       []ledger.Lane
	onlyAwaited bool          // take only faxes whose routing waits
	shared      bool          // divide the faxes among cores and nodes, instead of taking the first at once
	slots       chan struct{} // holds a value for each fax in progress
	running     *sync.WaitGroup
	pause       time.Duration // until the next step, unless the ledger changes

	mu     sync.Mutex
	failed map[string]time.Time // fax ID -> time of the next attempt
}

// step starts reading a fax whenever a slot is free, until none is due.
func (r *runner) step(ctx context.Context) error {
	r.pause = MaxPause
	for {
		r.slots <- struct{}{} // readings end with ctx
		u, err := r.take(ctx, 0)
		if u == nil {
			<-r.slots
			return err
		}
		r.running.Go(func() {
			r.finish(ctx, *u)
			<-r.slots
		})
	}
}

// yield lends the slot of a fax in progress to the received faxes that are more urgent.
func (r *runner) yield(ctx context.Context, current ledger.Unread) {
	for r.shared {
		u, _ := r.take(ctx, urgency(&current)) // step reports errors
		if u == nil {
			return
		}
		r.finish(ctx, *u)
	}
}

// take marks the result of next as busy and returns it.
func (r *runner) take(ctx context.Context, above int) (*ledger.Unread, error) {
	for ctx.Err() == nil && r.Ready() {
		u, err := r.next(ctx, above)
		if u == nil {
			return nil, err
		}
		if _, taken := r.busy.LoadOrStore(u.Fax, nil); !taken {
			return u, nil
		}
	}
	return nil, nil
}

// finish processes a busy fax. If that fails, the fax is postponed, so that it delays no other.
func (r *runner) finish(ctx context.Context, u ledger.Unread) {
	defer r.busy.Delete(u.Fax)
	err := r.process(ctx, u, func() { r.yield(ctx, u) })
	if err == nil || ctx.Err() != nil {
		return
	}
	delay := MaxPause
	if fax.KindOf(err) != fax.Conflict { // otherwise another node was faster
		r.Log.Info("cannot read a fax; will retry unless it was deleted", "fax", u.Fax, "err", err)
		delay = retryDelay
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed[u.Fax] = time.Now().Add(delay)
}

// next returns the first fax that this node may read, or nil. above is 0, or the urgency of a fax to interrupt.
// Only the first lane interrupts.
func (r *runner) next(ctx context.Context, above int) (*ledger.Unread, error) {
	ocrNodes, _, err := r.Ledger.Readers()
	if err != nil {
		return nil, err
	}
	now := time.Now()
	r.mu.Lock()
	maps.DeleteFunc(r.failed, func(_ string, at time.Time) bool { return now.After(at) })
	failed := maps.Clone(r.failed)
	r.mu.Unlock()
	var awaited []fax.ReceivedFax
	if r.onlyAwaited {
		if awaited, err = r.Ledger.AwaitingRouting(); len(awaited) == 0 {
			return nil, err
		}
	}
	peers, outclassed := r.Suited(ocrNodes)
	window := shareWindow
	if !r.shared {
		peers, window = nil, 1
	}
	mine := func(u *ledger.Unread) bool {
		if _, taken := r.busy.Load(u.Fax); taken || urgency(u) <= above ||
			r.onlyAwaited && !slices.ContainsFunc(awaited, func(f fax.ReceivedFax) bool { return f.ID == u.Fax }) {
			return false
		}
		if outclassed && !overdue(u, now) && !(r.onlyAwaited && now.Sub(u.Since.Time()) > routingPatience) {
			return false // its pages and text would cross a thin link
		}
		return failed[u.Fax].IsZero() && !u.Leased(r.Node, fax.At(now)) && (r.OCR || codesDue(u, len(ocrNodes) > 0, now))
	}
	for _, lane := range r.lanes {
		if lane == ledger.LaneExisting && (outclassed || !r.OCR && len(ocrNodes) > 0) {
			continue // none is ever overdue, and an import makes this lane long
		}
		found, err := r.Ledger.Unread(lane, window, mine)
		if err != nil {
			return nil, err
		}
		if u := choose(found, r.Node, peers, now); u != nil || above > 0 {
			return u, nil
		}
		if len(found) > 0 {
			r.pause = headStart
		}
	}
	if !slices.Contains(r.lanes, ledger.LaneExisting) {
		return nil, nil
	}
	due, err := r.Ledger.BackfillDue()
	if due {
		_, err = r.Propose(ctx, ledger.ReadExisting{Continue: true, Node: r.Node, At: fax.At(now)})
	}
	return nil, err
}

// codesDue reports whether a node without OCR should read u. If the cluster has nodes with OCR, it
// does so only when they are late with a new fax.
func codesDue(u *ledger.Unread, clusterHasOCR bool, now time.Time) bool {
	return !clusterHasOCR || !u.HasCodes && overdue(u, now)
}

// overdue reports whether the nodes that are better suited to read u are late with it.
func overdue(u *ledger.Unread, now time.Time) bool {
	waited := now.Sub(u.Since.Time())
	return u.Lane == ledger.LaneRouting && waited > routingPatience || u.Lane == ledger.LaneNew && waited > patience
}

// process reads a fax under a lease and records the result. It calls yield before each page.
func (r *runner) process(ctx context.Context, u ledger.Unread, yield func()) error {
	ctx, release, err := r.claim(ctx, u)
	if err != nil {
		return err
	}
	defer release()
	item, pages, err := r.item(u)
	if err != nil {
		return err
	}
	fetching := ctx
	if !r.onlyAwaited && u.Lane != ledger.LaneRouting {
		fetching = replica.InBackground(ctx)
	}
	reading := r.inherited(fetching, u, item)
	if reading == nil {
		if reading, err = r.read(fetching, u, item, pages.Hash, yield); err != nil {
			return err
		}
	}
	c := ledger.RecordReading{Fax: u.Fax, Received: u.Received, OCR: reading.OCR, Node: r.Node}
	if c.Document, _, err = r.Put(ctx, bytes.NewReader(search.EncodeReading(reading))); err != nil {
		return fmt.Errorf("cannot store the text: %w", err)
	}
	if r.OnRead != nil && len(reading.Pages) >= min(pages.Pages, fax.MaxReadPages) {
		if err := r.OnRead(ctx, item, reading); err != nil {
			return err
		}
	}
	_, err = r.Propose(ctx, withFindings(c, u, reading, time.Now()))
	return err
}

// withFindings returns c with the pages to turn, and with the time of a retry if pages have failed.
func withFindings(c ledger.RecordReading, u ledger.Unread, r *fax.Reading, now time.Time) ledger.RecordReading {
	c.At, c.Turns, c.Sideways = fax.At(now), u.Turns, make(fax.Rotation, len(r.Pages))
	for i, p := range r.Pages {
		if !p.Doubtful {
			if c.Sideways[i] = p.Sideways; p.Inverted {
				c.Inverted = append(c.Inverted, i+1)
			}
		}
		if p.Failed && u.Tries < len(retryDelays) {
			c.RetryAt = fax.At(now.Add(retryDelays[u.Tries]))
		}
	}
	c.Sideways = c.Sideways.Trimmed()
	return c
}

// claim takes the lease on u and renews it until release is called. The returned context ends if
// the lease is lost or the fax is deleted.
func (r *runner) claim(ctx context.Context, u ledger.Unread) (_ context.Context, release func(), err error) {
	renew := func(ctx context.Context) error {
		now := time.Now()
		_, err := r.Propose(ctx, ledger.ClaimReading{Fax: u.Fax, Received: u.Received, Node: r.Node, At: fax.At(now), Until: fax.At(now.Add(lease))})
		return err
	}
	if err := renew(ctx); err != nil {
		return nil, nil, err
	}
	leased, cancel := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for pause.For(leased, lease/3) == nil {
			if kind := fax.KindOf(renew(leased)); kind == fax.Conflict || kind == fax.NotFound {
				cancel()
			}
		}
	})
	return leased, func() { cancel(); renewing.Wait() }, nil
}

func (r *runner) item(u ledger.Unread) (_ fax.Item, pages fax.Document, err error) {
	if u.Received {
		f, err := r.Ledger.Received(u.Fax)
		return fax.Item{Received: &f}, f.Fax, err
	}
	j, err := r.Ledger.Job(u.Fax)
	return fax.Item{Job: &j}, j.Fax, err
}

// inherited returns the reading of a split-off fax if its original has been read, and otherwise nil.
func (r *runner) inherited(ctx context.Context, u ledger.Unread, item fax.Item) *fax.Reading {
	if len(u.Pages) == 0 || slices.Max(u.Pages) > fax.MaxReadPages || u.Turns+u.Tries > 0 {
		return nil
	}
	whole, err := r.Ledger.Received(item.Received.PartOf)
	if err != nil || whole.Reading == nil {
		return nil
	}
	source, err := r.Load(ctx, *whole.Reading)
	if err != nil || r.OCR && !source.OCR {
		return nil
	}
	part := &fax.Reading{OCR: source.OCR}
	for _, n := range u.Pages {
		part.Pages = append(part.Pages, *source.Page(n))
	}
	return part
}
