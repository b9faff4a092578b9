package clientlib

import (
	"context"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Via is the route by which an event arrived.
type Via string

// The routes.
const (
	ViaCallback   Via = "callback"   // a node sent it to the Listener
	ViaConnection Via = "connection" // a node sent it over the client's connection
	ViaCatchUp    Via = "catch-up"   // the client fetched it after missing it
)

// Delivery is an event and the route by which it first arrived.
type Delivery struct {
	Event fax.Event
	Via   Via
	Node  string // the sender's name, from its certificate
}

const (
	maxWaiting  = 1024                   // buffered events, not counting the next in sequence
	gapWait     = 300 * time.Millisecond // delay before a missing event is fetched
	maxCatchUps = 60                     // catch-up attempts before a missing event is skipped
	maxHistory  = 4096                   // tentative events stored for deduplication, and as many committed ones
)

// feed sorts and deduplicates an account's events, which can arrive repeatedly and out of
// order. It delivers each event once, in sequence order. If its buffer is full, it leaves
// events unacknowledged and fetches them later.
//
// Tentative events, sent by a node without quorum, are delivered on arrival. Of an event's
// tentative and committed forms, only the first to arrive is delivered.
type feed struct {
	out      chan Delivery
	wake     chan struct{} // capacity 1; signals a state change
	acks     chan struct{} // capacity 1; wakes Client.acknowledge
	caughtUp chan struct{} // closed when the first catch-up request has finished

	caughtUpOnce sync.Once

	mu        sync.Mutex
	started   bool
	next      uint64 // sequence number of the next event to deliver
	known     uint64 // highest sequence number received
	waiting   map[uint64]Delivery
	committed history
	tentative tentativeEvents
	unacked   []uint64
	catchUpState
}

type catchUpState struct {
	behind   bool // there may be events that no node will push
	inFlight bool // a request is in flight
	failed   bool // the last request failed
	attempts int  // requests since the last delivery
}

func newFeed() *feed {
	return &feed{out: make(chan Delivery), wake: make(chan struct{}, 1), acks: make(chan struct{}, 1),
		caughtUp: make(chan struct{}), waiting: map[uint64]Delivery{}}
}

// history is a set of the latest events, without regard to their sequence numbers.
type history struct {
	seen  map[uint64]bool // by identityHash
	order []uint64        // keys of seen, oldest first
}

var identitySeed = maphash.MakeSeed()

func identityHash(e fax.Event) uint64 { return maphash.Comparable(identitySeed, e.Identity()) }

func (y *history) has(e fax.Event) bool { return y.seen[identityHash(e)] }

func (y *history) add(e fax.Event) {
	if len(y.order) == maxHistory {
		delete(y.seen, y.order[0])
		y.order = y.order[1:]
	}
	if y.seen == nil {
		y.seen = map[uint64]bool{}
	}
	id := identityHash(e)
	y.seen[id] = true
	y.order = append(y.order, id)
}

type tentativeEvents struct {
	history
	newest uint64 // the node's newest at login; events up to it are not delivered
	queue  []Delivery
}

// queued reports whether the tentative form of e is waiting for delivery.
func (y *tentativeEvents) queued(e fax.Event) bool {
	return slices.ContainsFunc(y.queue, func(d Delivery) bool { return d.Event.Identity() == e.Identity() })
}

// take queues an uncommitted event for delivery, unless it is a duplicate. It returns false if
// the queue is full and the node must resend the event.
func (y *tentativeEvents) take(d Delivery) bool {
	old := d.Event.Seq <= y.newest && d.Event.SameTail(y.newest)
	switch {
	case y.has(d.Event):
		return true
	case len(y.queue) >= maxWaiting && !old:
		return false
	}
	y.add(d.Event)
	if !old {
		y.queue = append(y.queue, d)
	}
	return true
}

// start sets the sequence numbers of the last events that the client has seen. It also
// schedules a fetch of newer events, because events that occur just after login are not
// pushed.
func (f *feed) start(lastCommitted, lastUncommitted uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.started, f.next, f.known, f.behind = true, lastCommitted+1, lastCommitted, true
	f.tentative.newest = lastUncommitted
	signal(f.wake)
}

// resume schedules a fetch of any events that the client missed while it was disconnected. The
// arguments are the latest event numbers at the node that the client has reconnected to.
func (f *feed) resume(lastCommitted, lastUncommitted uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if lastCommitted >= f.next || lastUncommitted != 0 {
		f.behind = true
		signal(f.wake)
	}
}

func (f *feed) requestCatchUp() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.behind = true
	signal(f.wake)
}

func (f *feed) newest() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.known
}

// offer queues incoming events for delivery to the application and returns the sequence
// numbers to acknowledge.
func (f *feed) offer(events []fax.Event, via Via, node string) []uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.started {
		return nil
	}
	taken := make([]uint64, 0, len(events))
	for _, e := range events {
		if e.Tentative() {
			if f.committed.has(e) || f.tentative.take(Delivery{Event: e, Via: via, Node: node}) {
				taken = append(taken, e.Seq)
			} else {
				f.behind = true
			}
			continue
		}
		f.known = max(f.known, e.Seq)
		_, twice := f.waiting[e.Seq]
		switch {
		case twice || e.Seq < f.next:
		case len(f.waiting) >= maxWaiting && e.Seq != f.next:
			f.behind = true
			continue
		default:
			f.waiting[e.Seq] = Delivery{Event: e, Via: via, Node: node}
			f.committed.add(e)
		}
		taken = append(taken, e.Seq)
	}
	signal(f.wake)
	if via != ViaCallback { // callbacks are acknowledged to the caller, which informs the home node
		// Dropping old acknowledgements only causes redelivery.
		f.unacked = append(f.unacked, taken...)
		f.unacked = f.unacked[max(0, len(f.unacked)-maxWaiting):]
		signal(f.acks)
	}
	return taken
}

// run delivers events to f.out until ctx is done, then closes f.out. It calls fetchMissed to
// fill gaps in the sequence.
func (f *feed) run(ctx context.Context, fetchMissed func(ctx context.Context, after uint64) ([]fax.Event, string, error)) {
	var wg sync.WaitGroup
	defer close(f.out)
	defer wg.Wait()
	gap := time.NewTimer(gapWait)
	defer gap.Stop()
	armed := true
	for {
		d, ready, question := f.nextStep()
		var out chan<- Delivery
		if ready {
			out = f.out
		}
		if question.now {
			wg.Go(func() { f.catchUp(ctx, question.after, fetchMissed) })
		}
		if question.later && !armed {
			gap.Reset(gapWait)
			armed = true
		}
		select {
		case out <- d:
			f.delivered(d.Event.Seq)
		case <-f.wake:
		case <-gap.C:
			armed = false
			if question.later {
				f.requestCatchUp()
			}
		case <-ctx.Done():
			return
		}
	}
}

// catchUpPlan says when to fetch missed events: immediately, or after a delay if they have
// still not arrived.
type catchUpPlan struct {
	now, later bool
	after      uint64
}

// nextStep returns the next event to deliver, whether there is one, and when to fetch missed
// events.
func (f *feed) nextStep() (Delivery, bool, catchUpPlan) {
	f.mu.Lock()
	defer f.mu.Unlock()
	d, ready := f.waiting[f.next]
	for ready && f.tentative.has(d.Event) {
		if f.tentative.queued(d.Event) { // later events must not overtake it
			d = f.tentative.queue[0]
			break
		}
		delete(f.waiting, f.next)
		f.next, f.attempts = f.next+1, 0
		d, ready = f.waiting[f.next]
	}
	missing := !ready && len(f.waiting) > 0
	if !ready && len(f.tentative.queue) > 0 {
		d, ready = f.tentative.queue[0], true
	}
	var q catchUpPlan
	switch {
	case !f.started || f.inFlight:
	case f.behind && (!ready || len(f.waiting) < maxWaiting):
		f.behind, f.inFlight, f.failed = false, true, false
		q = catchUpPlan{now: true, after: f.next - 1}
	case f.failed || missing:
		q.later = true
	}
	return d, ready, q
}

func (f *feed) delivered(seq uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.tentative.queue) > 0 && f.tentative.queue[0].Event.Seq == seq {
		f.tentative.queue = f.tentative.queue[1:]
		return
	}
	delete(f.waiting, seq)
	f.next, f.attempts = max(f.next, seq+1), 0
}

func (f *feed) catchUp(ctx context.Context, afterSeq uint64, fetchMissed func(context.Context, uint64) ([]fax.Event, string, error)) {
	events, node, err := fetchMissed(ctx, afterSeq)
	if err == nil {
		f.offer(events, ViaCatchUp, node)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.inFlight, f.failed = false, err != nil
	f.attempts++
	if err == nil {
		f.settleLocked(afterSeq, slices.DeleteFunc(events, fax.Event.Tentative))
	}
	f.caughtUpOnce.Do(func() { close(f.caughtUp) })
	signal(f.wake)
}

// settleLocked handles the response to a request for missed events. A full batch triggers
// another request. A gap in the sequence is skipped if its events have expired on the node, or
// after maxCatchUps empty responses.
func (f *feed) settleLocked(afterSeq uint64, events []fax.Event) {
	f.behind = f.behind || len(events) == wire.MaxEvents
	moved := f.next != afterSeq+1
	if len(f.waiting) == 0 || moved || len(events) == 0 && f.attempts < maxCatchUps {
		return
	}
	f.next = slices.Min(slices.Collect(maps.Keys(f.waiting)))
}

// toAck waits for unacknowledged events and returns a batch of their sequence numbers, or
// false once ctx is done.
func (f *feed) toAck(ctx context.Context) ([]uint64, bool) {
	for {
		f.mu.Lock()
		n := min(len(f.unacked), wire.MaxSeqs)
		seqs := f.unacked[:n:n]
		f.unacked = f.unacked[n:]
		f.mu.Unlock()
		if n > 0 {
			return seqs, true
		}
		select {
		case <-f.acks:
		case <-ctx.Done():
			return nil, false
		}
	}
}

func signal(ch chan<- struct{}) {
	select {
	case ch <- struct{}{}:
	default: // already signalled
	}
}
