// Package delivery runs the queue for everything that leaves the cluster: received faxes and
// events for printers, folders, mail addresses and webhooks.
//
// A delivery stays in the ledger until its outcome is recorded, so it survives the loss of
// a node. One node is responsible for it at a time; Handover passes it on. Each receiver gets one
// delivery at a time. Temporary failures are retried with backoff, and while a receiver is
// unavailable all its deliveries wait. Each Kind defines its transport and retry schedule.
// A delivery that has certainly not arrived is first offered to the other nodes.
//
// Where duplicates matter, as in printing, the node writes marker files before and after
// each delivery, so that a restart or a lost response repeats nothing. Only a crash between
// the two markers leaves the outcome unknown. The delivery is then repeated and recorded as
// a possible duplicate.
package delivery

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const (
	idle      = time.Hour
	readRetry = 5 * time.Second // delay after a failed ledger read
	// restFactor is the pause after reading the queue, as a multiple of the time that the read took.
	// It bounds the processor time that a long queue costs on a busy ledger.
	restFactor = 4
	maxRest    = time.Second
)

// Cluster is the part of the cluster that the queue uses.
type Cluster interface {
	// Deliveries returns this node's pending deliveries, in order for each receiver. Watch
	// signals when they may have changed.
	Deliveries(ctx context.Context) ([]ledger.Delivery, error)
	Watch() (bell <-chan struct{}, stop func())
	// WritePDF writes the pages of a fax.
	WritePDF(ctx context.Context, p ledger.Print, w io.Writer) error
	Propose(ctx context.Context, c ledger.Command) (ledger.Result, error)
}

// Config configures a Runner.
type Config struct {
	Node    string
	Cluster Cluster
	Network Network // if nil, a failed delivery stays at this node
	Dir     string  // directory for marker files
	Scratch string  // directory for temporary files
	Program Program // print command; default: CUPS lp
	Log     *slog.Logger

	Faxes Faxes
	Job   func(id string) (fax.Job, error) // looks up an outgoing fax; if nil, webhooks do not describe faxes
	// Filings lists the filings of a received fax, for webhooks. It may be nil.
	Filings func(id string) ([]fax.Filing, error)
	// Unseal decrypts the authorization header of a webhook. If it is nil, such a webhook gets no requests.
	Unseal func(sealed []byte, binding string) (string, error)
	// Text returns the text of a received fax for a folder, after a bounded wait. It may be nil.
	Text  func(ctx context.Context, id string) fax.FaxText
	Kinds map[string]Kind // by name, in addition to printers and webhooks
	// Disclose, if set, records that a delivery hands out content of its fax. An error fails the attempt.
	Disclose func(ledger.Delivery) error
	// Current, if set, reports whether this node should still deliver an event as it was listed. It is checked
	// between the events of a series.
	Current func(ledger.Delivery) bool
}

// Runner processes the delivery queue until it is closed.
type Runner struct {
	cfg      Config
	kinds    map[string]Kind
	cancel   context.CancelFunc
	done     sync.WaitGroup
	results  chan []result
	failures sync.Map // until when this node declines a target, by fax.Target.String

	// Owned by Handover:
	stranded map[string]time.Time // since when each delivery has been seen at a node that cannot make it, by ID

	// Owned by the run goroutine:
	tries      map[string]retryState // by Delivery.Key
	receivers  map[string]receiver   // by Delivery.Receiver
	running    map[string]int        // number of attempts in progress, by kind
	pruned     time.Time
	unreadable bool // the last read of the queue failed
}

// Open starts a Runner.
func Open(cfg Config) (*Runner, error) {
	if len(cfg.Program) == 0 {
		cfg.Program = cups
	}
	if err := durable.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("cannot create the directory that tracks deliveries: %w", err)
	}
	kinds := map[string]Kind{fax.KindPrinter: printers(cfg.Program, cfg.Scratch), fax.KindWebhook: webhooks}
	maps.Copy(kinds, cfg.Kinds)
	ctx, cancel := context.WithCancel(context.Background())
	r := &Runner{
		cfg:       cfg,
		kinds:     kinds,
		cancel:    cancel,
		results:   make(chan []result),
		tries:     map[string]retryState{},
		receivers: map[string]receiver{},
		running:   map[string]int{},
	}
	if cfg.Network != nil {
		r.serve()
	}
	changed, stop := cfg.Cluster.Watch()
	r.done.Go(func() {
		defer stop()
		r.run(ctx, changed)
	})
	return r, nil
}

// Close cancels deliveries in progress and waits for them to stop.
func (r *Runner) Close() {
	r.cancel()
	r.done.Wait()
}

func (r *Runner) run(ctx context.Context, changed <-chan struct{}) {
	for {
		start := time.Now()
		again := time.NewTimer(r.round(ctx))
		rested := time.Now().Add(min(restFactor*time.Since(start), maxRest))
		select {
		case <-changed:
			again.Reset(time.Until(rested))
			select {
			case <-again.C:
			case got := <-r.results:
				r.handleResults(got)
			case <-ctx.Done():
			}
		case <-again.C:
		case got := <-r.results:
			r.handleResults(got)
		case <-ctx.Done():
		}
		if again.Stop(); ctx.Err() != nil {
			return
		}
	}
}

// round starts the deliveries that are due and returns the time until the next check.
func (r *Runner) round(ctx context.Context) (wait time.Duration) {
	if time.Since(r.pruned) > MarksKept/60 {
		r.pruned = time.Now()
		r.pruneMarkers()
		r.failures.Clear()
	}
	waiting, err := r.cfg.Cluster.Deliveries(ctx)
	if wait = idle; err != nil {
		if ctx.Err() == nil && !r.unreadable {
			r.cfg.Log.Warn("cannot read the pending deliveries; will retry", "err", err)
		}
		wait = readRetry
	} else {
		r.forget(waiting)
	}
	r.unreadable = err != nil
	for to, list := range r.byReceiver(waiting) {
		state, k := r.receivers[to], r.kinds[list[0].Kind]
		if state.busy || r.running[list[0].Kind] >= cmp.Or(k.Parallel, defaultParallel) {
			continue
		}
		for _, d := range list {
			t, known := r.tries[d.Key()]
			if t.requeued != d.Event.Requeued && t.response == "" {
				state.next, known = time.Time{}, false // an administrator wants an attempt now
			}
			if !known {
				r.tries[d.Key()] = restoreState(to, d)
			}
		}
		series, next := k.choose(list, r.tries, state, time.Now())
		if len(series) == 0 {
			wait = min(wait, next)
			continue
		}
		state.busy = true
		r.running[series[0].Kind]++
		r.receivers[to] = state
		unsent := slices.DeleteFunc(list, func(d ledger.Delivery) bool { return r.tries[d.Key()].response != "" })
		for i := range series {
			series[i].unsent = unsent
		}
		r.done.Go(func() {
			select {
			case r.results <- r.attemptSeries(ctx, k, series, state):
			case <-ctx.Done():
			}
		})
	}
	return wait
}

// byReceiver groups pending deliveries by receiver. It omits those that this node is not
// configured for, unless they are tied to a specific node.
func (r *Runner) byReceiver(waiting []ledger.Delivery) map[string][]ledger.Delivery {
	lists := map[string][]ledger.Delivery{}
	for _, d := range waiting {
		if t := d.Target(); t.Node != "" || r.kinds[d.Kind].serves(t) {
			lists[d.Receiver()] = append(lists[d.Receiver()], d)
		}
	}
	return lists
}

// forget drops the retry state of deliveries that are no longer pending. It keeps successes
// that the ledger has not recorded yet.
func (r *Runner) forget(waiting []ledger.Delivery) {
	there := make(map[string]bool, len(waiting))
	for _, d := range waiting {
		there[d.Key()] = true
	}
	for key, t := range r.tries {
		if !there[key] && (t.recorded || t.response == "") {
			delete(r.tries, key)
		}
	}
}

func (r *Runner) handleResults(series []result) {
	for _, got := range series {
		r.tries[got.Key()] = got.try
		if isTest(got.Delivery) && got.try.response != "" {
			r.release(got.Delivery)
		}
	}
	got := series[len(series)-1]
	to := got.Receiver()
	before := r.receivers[to]
	r.running[got.Kind]--
	if got.receiver.failed > 0 {
		got.receiver.busy = false
		r.receivers[to] = got.receiver
		return
	}
	delete(r.receivers, to)
	if before.failed > 0 { // the receiver has recovered
		r.release(got.Delivery)
	}
}

// release makes the other deliveries to the receiver of answered due. Only a test releases an event a second time.
func (r *Runner) release(answered ledger.Delivery) {
	to, own := answered.Receiver(), answered.Key()
	for key, t := range r.tries {
		if t.to == to && key != own && t.response == "" && (!t.alone || isTest(answered)) {
			t.next, t.alone = time.Time{}, t.failed > 0 && mayUpsetReceiver(answered)
			r.tries[key] = t
		}
	}
}
