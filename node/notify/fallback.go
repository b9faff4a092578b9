package notify

import (
	"container/heap"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// route is a way to deliver an event to a client: a callback or the client's own
// connection. Routes are tried in order.
type route uint8

const (
	viaHandler    route = iota // the node that handled the fax dials
	viaHome                    // the session's home node dials
	viaConnection              // over the client's own connection to its home node
)

func (w route) ackTimeout() time.Duration {
	if w == viaConnection {
		return 0
	}
	return Patience
}

// fallback holds a client's own connection and its unacknowledged events. It exists only on
// the node where the client is logged in. The Notifier's mutex guards it.
type fallback struct {
	send    func([]fax.Event) error
	waiting []waiting // in order
	early   []uint64  // acknowledged before this node saw them
	relayed []uint64  // failed on their first route before this node saw them
}

// waiting is an unacknowledged event and its current route.
type waiting struct {
	event fax.Event
	on    route
	until time.Time // deadline for moving to the next route
}

// push is a batch of events to send over a client's own connection.
type push struct {
	session presence.Session
	last    *fallback
	events  []fax.Event
}

// Attach registers a client's own connection as the last resort for delivering events. lastSeq
// is the last event that the client has. send must not block for long. A later Attach for the
// same client replaces this one.
func (n *Notifier) Attach(sessionID, clientID, account string, lastSeq uint64, send func([]fax.Event) error) (detach func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	key := presence.Key(sessionID, clientID)
	s := n.sessions[key]
	if s == nil {
		s = &session{seen: lastSeq}
		s.ID, s.Run, s.Account, s.Node = sessionID, clientID, account, n.cfg.Node
		if p, there := n.cfg.Presence.Session(key); there {
			s.Session = p
		}
		n.addLocked(s)
	}
	s.seen = min(s.seen, lastSeq)
	n.dirty[fax.Fold(s.Account)] = true
	last := &fallback{send: send}
	s.fallback = last
	signal(n.wakeup)
	return func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		if s.fallback != last {
			return
		}
		s.fallback = nil
		if _, there := n.cfg.Presence.Session(key); !there && n.sessions[key] == s {
			n.unlistLocked(s, time.Now())
		}
	}
}

// Ack records that a client has received events, by callback or over its own connection.
func (n *Notifier) Ack(sessionID, clientID string, seqs []uint64) {
	n.ack(presence.Key(sessionID, clientID), seqs)
}

func (n *Notifier) ack(key string, seqs []uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sessions[key]
	if s == nil {
		return
	}
	if s.fallback != nil {
		s.fallback.early = appendUnseen(s.fallback.early, seqs, s.seen)
		s.fallback.waiting = slices.DeleteFunc(s.fallback.waiting, func(w waiting) bool { return slices.Contains(seqs, w.event.Seq) })
	}
	if s.caller != nil {
		s.caller.acked(seqs)
	}
}

// Relayed takes over the delivery of events that another node could not deliver. It is
// called on the node where the client is logged in.
func (n *Notifier) Relayed(clientKey string, seqs []uint64) error {
	if len(seqs) > MaxPending {
		return fax.Errorf(fax.TooLarge, "too many events relayed at once: %d, limit %d", len(seqs), MaxPending)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sessions[clientKey]
	if s == nil || s.fallback == nil {
		return fax.Errorf(fax.NotFound, "the client of session %.64q is not connected to node %s", clientKey, n.cfg.Node)
	}
	n.escalateLocked(s, seqs, viaHandler)
	return nil
}

// handOff passes events on after this node's callback failed: to loginNode or, if that is this
// node, to the client's own connection. It reports whether it succeeded.
func (n *Notifier) handOff(clientKey, loginNode string, seqs []uint64) bool {
	if loginNode != n.cfg.Node {
		ctx, cancel := context.WithTimeout(n.ctx, Patience)
		defer cancel()
		err := n.cfg.Relay(ctx, loginNode, clientKey, seqs)
		if err != nil {
			n.cfg.Log.Warn("cannot relay undelivered events to the node where the client logged in", "session", clientKey, "home", loginNode, "events", len(seqs), "err", err)
		}
		return err == nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sessions[clientKey]
	if s == nil || s.fallback == nil {
		return false
	}
	n.escalateLocked(s, seqs, viaHome)
	return true
}

// escalateLocked moves the events seqs to the delivery route after failedRoute, without
// waiting for their timeout. Events that this node does not have yet are moved when they
// arrive.
func (n *Notifier) escalateLocked(s *session, seqs []uint64, failedRoute route) {
	now := time.Now()
	s.fallback.relayed = appendUnseen(s.fallback.relayed, seqs, s.seen)
	for i := range s.fallback.waiting {
		if w := &s.fallback.waiting[i]; w.on == failedRoute && slices.Contains(seqs, w.event.Seq) {
			w.until = now
			n.wakeLocked(s, now)
		}
	}
	signal(n.wakeup)
}

func appendUnseen(noted, seqs []uint64, seen uint64) []uint64 {
	for _, seq := range seqs {
		if seq > seen && len(noted) < MaxPending {
			noted = append(noted, seq)
		}
	}
	return noted
}

func (l *fallback) add(e fax.Event, on route, until time.Time) {
	had, relayed := slices.Contains(l.early, e.Seq), slices.Contains(l.relayed, e.Seq)
	past := func(seq uint64) bool { return seq <= e.Seq }
	l.early, l.relayed = slices.DeleteFunc(l.early, past), slices.DeleteFunc(l.relayed, past)
	if had {
		return
	}
	if relayed {
		until = time.Time{}.Add(1) // in the past
	}
	if len(l.waiting) >= MaxPending {
		l.waiting = slices.Delete(l.waiting, 0, 1) // the client notices the gap and requests the event
	}
	l.waiting = append(l.waiting, waiting{e, on, until})
}

// next returns the earliest deadline, or zero if no events are waiting.
func (l *fallback) next() (at time.Time) {
	for _, w := range l.waiting {
		if at.IsZero() || w.until.Before(at) {
			at = w.until
		}
	}
	return at
}

// due moves events whose acknowledgement has timed out to their next delivery route. It
// returns the events that this node must now deliver by callback, and those to push over
// the client's own connection. Pushed events are no longer tracked.
func (l *fallback) due(now time.Time, callable bool) (calls, pushes []fax.Event) {
	kept := l.waiting[:0]
	for _, w := range l.waiting {
		switch {
		case w.until.After(now):
		case w.on == viaHandler && callable:
			calls = append(calls, w.event)
			w.on, w.until = viaHome, now.Add(viaHome.ackTimeout())
		default:
			pushes = append(pushes, w.event)
			continue
		}
		kept = append(kept, w)
	}
	clear(l.waiting[len(kept):])
	l.waiting = kept
	return calls, pushes
}

// pushRetry is the delay before retrying a push to a congested connection.
const pushRetry = time.Second

func (n *Notifier) push(p push) {
	log := n.cfg.Log.With("account", p.session.Account, "session", p.session.Key(), "via", "own connection")
	allowed, err := n.cfg.Hears(p.session, p.events)
	if err != nil {
		log.Error("cannot check the client's access rights; will retry the notification", "events", len(p.events), "err", err)
		n.requeue(p)
		return
	}
	if p.events = allowed; len(allowed) == 0 {
		return
	}
	err = p.last.send(p.events)
	if errors.Is(err, wire.ErrSlow) {
		n.requeue(p)
	}
	if err != nil {
		log.Warn("cannot push events over the client's connection; the client will fetch them when it reconnects", "events", len(p.events), "err", err)
		return
	}
	n.recordDelivery(log, p.events)
}

func (n *Notifier) requeue(p push) {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := n.sessions[p.session.Key()]
	if s == nil || s.fallback != p.last {
		return
	}
	again := make([]waiting, 0, len(p.events)+len(p.last.waiting))
	for _, e := range p.events {
		again = append(again, waiting{e, viaConnection, time.Now().Add(pushRetry)})
	}
	again = append(again, p.last.waiting...)
	p.last.waiting = again[max(0, len(again)-MaxPending):]
	n.wakeLocked(s, p.last.next())
	signal(n.wakeup)
}

// wake is a session's next acknowledgement deadline in the timer heap. It is stale, and
// ignored, if it differs from session.wake.
type wake struct {
	at time.Time
	s  *session
}

// wakes is a min-heap of deadlines.
type wakes []wake

func (w wakes) Len() int           { return len(w) }
func (w wakes) Less(i, j int) bool { return w[i].at.Before(w[j].at) }
func (w wakes) Swap(i, j int)      { w[i], w[j] = w[j], w[i] }
func (w *wakes) Push(x any)        { *w = append(*w, x.(wake)) }

func (w *wakes) Pop() any {
	old := *w
	last := old[len(old)-1]
	old[len(old)-1] = wake{}
	*w = old[:len(old)-1]
	return last
}

// next returns the time until the earliest deadline, at most maxPollInterval.
func (w wakes) next(now time.Time) time.Duration {
	if len(w) == 0 {
		return maxPollInterval
	}
	return min(maxPollInterval, max(0, w[0].at.Sub(now)))
}

// wakeLocked schedules a check for a session's unacknowledged events. It does nothing if
// deadline is zero or an earlier check is scheduled.
func (n *Notifier) wakeLocked(s *session, deadline time.Time) {
	if deadline.IsZero() || !s.wake.IsZero() && !deadline.Before(s.wake) {
		return
	}
	s.wake = deadline
	heap.Push(&n.wakes, wake{deadline, s})
}

// dueLocked retries the events that clients have not acknowledged in time. After another
// node's callback, this node calls the client itself. After this node's callback, it returns
// the events for sending over the client's own connection.
func (n *Notifier) dueLocked(now time.Time) (pushes []push) {
	for len(n.wakes) > 0 && !n.wakes[0].at.After(now) {
		w := heap.Pop(&n.wakes).(wake)
		s := w.s
		if !s.wake.Equal(w.at) {
			continue
		}
		s.wake = time.Time{}
		if !s.graceEnd.IsZero() {
			n.unlistLocked(s, now)
		}
		if s.fallback == nil {
			continue
		}
		calls, events := s.fallback.due(now, s.callable())
		for _, e := range calls {
			n.callLocked(s, e)
		}
		if len(events) > 0 {
			pushes = append(pushes, push{s.Session, s.fallback, events})
		}
		n.wakeLocked(s, s.fallback.next())
	}
	return pushes
}
