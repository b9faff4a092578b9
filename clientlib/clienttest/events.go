package clienttest

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// stream holds an account's events, both injected and real, in one sequence.
type stream struct {
	events  []fax.Event
	expired uint64 // events up to this number have expired
	acked   map[uint64]int
	seen    uint64 // newest event number seen in a request
}

func (s *stream) last() uint64 { return s.expired + uint64(len(s.events)) }

// connection is a client connection that receives events and notices.
type connection struct {
	account string
	push    func([]fax.Event) error
	warn    func(fax.Notice) error
}

func (d *Desk) streamLocked(account string) *stream {
	key := fax.Fold(account)
	if d.streams[key] == nil {
		d.streams[key] = &stream{acked: map[uint64]int{}}
	}
	return d.streams[key]
}

// Record stores an event without notifying clients and returns it with its sequence number.
func (d *Desk) Record(e fax.Event) fax.Event {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.streamLocked(e.Account)
	e.Seq = s.last() + 1
	if e.At == 0 {
		e.At = fax.At(time.Now())
	}
	s.events = append(s.events, e)
	return e
}

// Publish stores an event, pushes it to the account's connections and returns it with its
// sequence number.
func (d *Desk) Publish(e fax.Event) fax.Event {
	e = d.Record(e)
	d.Push(e)
	return e
}

// Push sends an event to the account's connections without storing it.
func (d *Desk) Push(e fax.Event) {
	for _, c := range d.connectionsOf(e.Account) {
		if c.push != nil {
			_ = c.push([]fax.Event{e}) // the connection may have just closed
		}
	}
}

func (d *Desk) connectionsOf(account string) (all []*connection) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for c := range d.connections {
		if fax.Fold(c.account) == fax.Fold(account) {
			all = append(all, c)
		}
	}
	return all
}

func (d *Desk) connect(c *connection) (hangUp func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.connections[c] = true
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.connections, c)
	}
}

// Forget deletes an account's events up to lastSeq, as if they had expired.
func (d *Desk) Forget(account string, lastSeq uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.streamLocked(account)
	s.events = slices.Clone(s.events[lastSeq-s.expired:])
	s.expired = lastSeq
}

// WaitAcked waits until a client acknowledges an event over its connection.
func (d *Desk) WaitAcked(ctx context.Context, name string, seq uint64) error {
	for {
		d.mu.Lock()
		n, changed := d.streamLocked(name).acked[seq], d.changed
		d.mu.Unlock()
		if n > 0 {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("no client has acknowledged event %d: %w", seq, ctx.Err())
		}
	}
}

// Seen returns the highest event number that the account's clients have reported in a
// request.
func (d *Desk) Seen(name string) uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.streamLocked(name).seen
}

// Asked reports whether a session's latest client has made its first request for missed events. Tests
// of pushed events should wait for this, because that request would also return the events
// stored with Record.
func (d *Desk) Asked(sessionID string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	v := d.lastVisit[sessionID]
	return d.loggingIn == 0 && v != nil && v.fetched
}

// Warn sends a notice to the clients of an account.
func (d *Desk) Warn(name string, n fax.Notice) (warned int, err error) {
	for _, c := range d.connectionsOf(name) {
		if c.warn != nil {
			warned++
			err = cmp.Or(err, c.warn(n))
		}
	}
	return warned, err
}

// Callback returns the address at which a session's client listens for events; ok is false if
// there is none.
func (d *Desk) Callback(sessionID string) (addr netip.AddrPort, cb fax.Callback, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range d.online {
		if s.ID == sessionID && s.Addr.IsValid() {
			return s.Addr, fax.Callback{Port: s.Addr.Port(), Fingerprint: s.Fingerprint}, true
		}
	}
	return netip.AddrPort{}, fax.Callback{}, false
}

// SessionOf returns an account's newest session, or the zero value.
func (d *Desk) SessionOf(name string) fax.Session {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.newest[fax.Fold(name)]
}

type notifier struct{ d *Desk }

// Attach registers push to receive the events passed to Publish.
func (n notifier) Attach(_, _, account string, _ uint64, push func([]fax.Event) error) (detach func()) {
	return n.d.connect(&connection{account: account, push: push})
}

// Ack records that a client has acknowledged events.
func (n notifier) Ack(session, _ string, seqs []uint64) {
	n.d.mu.Lock()
	defer n.d.mu.Unlock()
	s := n.d.streamLocked(n.d.sessions[session].Account)
	for _, seq := range seqs {
		s.acked[seq]++
	}
	close(n.d.changed)
	n.d.changed = make(chan struct{})
}
