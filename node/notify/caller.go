package notify

import (
	"container/list"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Timeouts and limits of a callback connection.
const (
	DialTimeout = 5 * time.Second
	AckTimeout  = 10 * time.Second // without any acknowledgement; the connection is then closed
	idleTimeout = 20 * time.Second // idle timeout, unless the slot is needed sooner
	GiveUp      = 5 * time.Minute  // older events have been delivered by another route
	minBackoff  = time.Second      // backoff after the first failure
	maxBackoff  = 5 * time.Minute
	firstBatch  = 8 // events sent along with the handshake, in a few packets
)

// caller delivers one session's events to its notification port. Its goroutine and
// connection exist only while events are pending, and briefly afterwards.
type caller struct {
	n         *Notifier
	session   presence.Session
	ctx       context.Context
	stop      context.CancelFunc
	changed   chan struct{} // signaled when events are queued or acknowledged
	evict     chan struct{} // signaled when the pool needs the connection's slot
	idleEntry *list.Element // entry in the pool's idle list, guarded by the pool's mutex

	mu       sync.Mutex
	queue    []fax.Event // unacknowledged events, in order
	sent     int         // number of queued events sent on the current connection
	due      time.Time   // deadline for the next acknowledgement; zero if none is pending
	running  bool
	failures int
	retryAt  time.Time // earliest time of the next dial

	causes *causes // belongs to the session, which outlives its callers
}

func newCaller(n *Notifier, p presence.Session, known *causes) *caller {
	ctx, stop := context.WithCancel(n.ctx)
	return &caller{n: n, session: p, causes: known, ctx: ctx, stop: stop, changed: make(chan struct{}, 1), evict: make(chan struct{}, 1)}
}

func (c *caller) log() *slog.Logger {
	return c.n.cfg.Log.With("account", c.session.Account, "session", c.session.Key(), "peer", c.session.Addr.String(), "via", "callback")
}

func (c *caller) enqueue(e fax.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.queue) >= MaxPending {
		c.queue = slices.Delete(c.queue, 0, 1) // the fallback route still has it
		c.sent = max(c.sent-1, 0)
	}
	c.queue = append(c.queue, e)
	signal(c.changed)
	if !c.running && c.ctx.Err() == nil {
		c.running = true
		c.n.done.Go(c.run)
	}
}

// acked dequeues events that the client has acknowledged or that another node will deliver.
func (c *caller) acked(seqs []uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	kept := c.queue[:0:0]
	sent := 0
	for i, e := range c.queue {
		if slices.Contains(seqs, e.Seq) {
			continue
		}
		if i < c.sent {
			sent++
		}
		kept = append(kept, e)
	}
	if len(kept) < len(c.queue) {
		c.due = time.Time{}
	}
	c.queue, c.sent = kept, sent
	signal(c.changed)
}

// signal wakes the goroutine that waits on c, unless a signal is pending.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// run delivers events until the queue is empty. After a failed callback it hands the events to
// another node or to the client's own connection, or retries if neither is possible.
func (c *caller) run() {
	for {
		pending, pause, more := c.pending()
		switch {
		case !more:
			return
		case pause <= 0 && !c.hasAllowed(): // nothing left to deliver
		case pause <= 0:
			c.dial(len(pending))
		case c.n.handOff(c.session.Key(), c.session.Node, pending):
			c.acked(pending)
		default:
			c.wait(pause)
		}
	}
}

// pending returns the sequence numbers of the queued events and the time until the next
// retry. If the queue is empty, more is false and the delivery goroutine must exit.
func (c *caller) pending() (seqs []uint64, pause time.Duration, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	oldest := fax.At(time.Now().Add(-GiveUp))
	c.queue = slices.DeleteFunc(c.queue, func(e fax.Event) bool { return e.At < oldest })
	if len(c.queue) == 0 || c.ctx.Err() != nil {
		c.queue, c.running = nil, false
		return nil, 0, false
	}
	for _, e := range c.queue {
		seqs = append(seqs, e.Seq)
	}
	return seqs, time.Until(c.retryAt), true
}

// hasAllowed drops the events that the client may not see and reports whether any remain.
func (c *caller) hasAllowed() bool {
	c.mu.Lock()
	all := slices.Clone(c.queue)
	c.mu.Unlock()
	return len(c.filterAllowed(all)) > 0
}

// filterAllowed returns the events that the client may see now and removes the others from
// the queue.
func (c *caller) filterAllowed(events []fax.Event) []fax.Event {
	if len(events) == 0 {
		return nil
	}
	allowed, err := c.n.cfg.Hears(c.session, events)
	if err != nil {
		c.log().Error("cannot check the client's access rights; its events will be delivered by another route instead of its notification port", "events", len(events), "err", err)
		allowed = nil
	}
	if len(allowed) < len(events) {
		var denied []uint64
		for _, e := range events {
			if !slices.ContainsFunc(allowed, func(h fax.Event) bool { return h.Seq == e.Seq }) {
				denied = append(denied, e.Seq)
			}
		}
		c.acked(denied)
	}
	return allowed
}

// wait blocks until the event queue changes or timeout passes.
func (c *caller) wait(timeout time.Duration) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-c.changed: // everything may have been acknowledged
	case <-c.ctx.Done():
	}
}

// dial connects to the client and delivers the queued events. On failure it schedules a
// retry with exponential backoff.
func (c *caller) dial(eventCount int) {
	err := c.connect()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sent, c.due = 0, time.Time{}
	if err == nil || c.ctx.Err() != nil {
		c.failures = 0
		return
	}
	pause := min(minBackoff<<min(c.failures, 20), maxBackoff)
	c.failures++
	c.retryAt = time.Now().Add(pause)
	c.diagnose(err, eventCount, pause)
}

// connect dials the client and delivers the queued events. It returns nil when the
// connection has been idle for a while or the pool evicts it.
func (c *caller) connect() error {
	if err := c.n.cfg.MayDial(c.session.Addr, c.session.Node); err != nil {
		return &forbiddenError{err}
	}
	c.mu.Lock()
	suspect := c.failures > 0
	c.mu.Unlock()
	dialed, release, err := c.n.pool.acquire(c.ctx, suspect)
	if err != nil {
		return err
	}
	defer release()
	link, err := c.call()
	dialed()
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.failures = 0
	c.mu.Unlock()
	if err := c.serve(link); err != nil {
		return &unresponsiveError{err}
	}
	return nil
}

// call connects to the client's notification port, with mutual authentication, and sends
// the first batch of queued events.
func (c *caller) call() (*wire.Link, error) {
	var frames []wire.Frame
	events, _ := c.next(firstBatch)
	if len(events) > 0 {
		var err error
		if frames, err = wire.Pushes(events); err != nil {
			return nil, err
		}
	}
	link, err := dialCallback(c.ctx, c.n.cfg.Dial, c.session.Addr, wire.CallbackTLS(c.n.cfg.Certificate(), c.session.Fingerprint),
		wire.Hello{Secret: c.n.cfg.Secret(c.session.ID), Node: c.n.cfg.Node}, frames...)
	if err == nil {
		c.logDelivered(events)
	}
	return link, err
}

// serve sends queued events while a second goroutine reads acknowledgements.
func (c *caller) serve(link *wire.Link) error {
	var reading sync.WaitGroup
	reading.Go(func() { c.read(link) })
	err := c.send(link)
	if err == nil {
		_ = link.Drain() // everything was acknowledged
	} else {
		_ = link.Close()
	}
	reading.Wait()
	return err
}

func (c *caller) send(link *wire.Link) error {
	for {
		events, due := c.next(MaxPending)
		if len(events) > 0 {
			if err := c.write(link, events); err != nil {
				return err
			}
		}
		wait := idleTimeout
		waiting := !due.IsZero()
		switch {
		case waiting:
			wait = time.Until(due)
		case !c.n.pool.markIdle(c):
			return nil
		}
		over, err := c.pause(link, wait, waiting)
		c.n.pool.markBusy(c)
		if over || err != nil {
			return err
		}
	}
}

// pause blocks until the event queue changes or the callback connection should be closed. If
// awaitingAck is true, timeout limits the wait for an acknowledgement; otherwise it is the
// idle timeout.
func (c *caller) pause(link *wire.Link, timeout time.Duration, awaitingAck bool) (shouldClose bool, err error) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-c.changed:
		return false, nil
	case <-c.evict:
		return c.idle(), nil
	case <-timer.C:
		if awaitingAck {
			return true, errors.New("timeout waiting for the client's acknowledgement")
		}
		return c.idle(), nil
	case <-link.Done():
		if c.idle() {
			return true, nil
		}
		return true, fmt.Errorf("connection closed: %w", link.Err())
	case <-c.ctx.Done():
		return true, c.ctx.Err()
	}
}

// next returns up to limit unsent events and marks them as sent. due is the deadline for
// the next acknowledgement, or zero if none is pending.
func (c *caller) next(limit int) (events []fax.Event, due time.Time) {
	c.mu.Lock()
	to := min(c.sent+limit, len(c.queue))
	events = slices.Clone(c.queue[c.sent:to])
	c.sent = to
	c.mu.Unlock()
	events = c.filterAllowed(events)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.due.IsZero() && c.sent > 0 {
		c.due = time.Now().Add(AckTimeout)
	}
	return events, c.due
}

func (c *caller) idle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.queue) == 0
}

func (c *caller) write(link *wire.Link, events []fax.Event) error {
	frames, err := wire.Pushes(events)
	if err != nil {
		return err
	}
	for _, f := range frames {
		if err := link.Send(c.ctx, f); err != nil {
			return fmt.Errorf("send events: %w", err)
		}
	}
	c.logDelivered(events)
	return nil
}

func (c *caller) logDelivered(events []fax.Event) { c.n.recordDelivery(c.log(), events) }

func (n *Notifier) recordDelivery(log *slog.Logger, events []fax.Event) {
	for _, e := range events {
		log.Info("notified", "event", string(e.Kind), "fax", e.Fax, "seq", e.Seq, "handled_by", e.Node)
		if n.cfg.Told != nil {
			n.cfg.Told(time.Since(e.At.Time()))
		}
	}
}

func (c *caller) read(link *wire.Link) {
	for {
		f, err := link.Read()
		if err != nil {
			_ = link.Close()
			return
		}
		var seqs wire.Seqs
		if f.Type != wire.ACK || wire.CheckThenDecode(f.Payload, &seqs) != nil {
			c.log().Warn("unexpected frame from client; expected an acknowledgement", "frame", f.Type.String())
			_ = link.Close()
			return
		}
		c.n.ack(c.session.Key(), seqs.Seqs)
		c.n.forwardAcks(c.session, seqs.Seqs)
	}
}
