package notify

import (
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxCommitted limits the queue of committed events. Further events are delivered once they
// are in the ledger.
const maxCommitted = 1024

// committedQueue holds events that are committed but not yet in this node's ledger.
// Dialling early overlaps the connection setup with the ledger write, which takes about as
// long.
type committedQueue struct {
	mu     sync.Mutex
	events []fax.Event
}

// Foretold queues events that are committed but not yet written to this node's ledger, so
// that callbacks can start early.
func (n *Notifier) Foretold(events []fax.Event) {
	n.committed.mu.Lock()
	room := maxCommitted - len(n.committed.events)
	n.committed.events = append(n.committed.events, events[:min(room, len(events))]...)
	n.committed.mu.Unlock()
	signal(n.wakeup)
}

func (f *committedQueue) take() []fax.Event {
	f.mu.Lock()
	defer f.mu.Unlock()
	events := f.events
	f.events = nil
	return events
}

// callCommittedLocked starts early callbacks for events that are committed but not yet in
// this node's ledger. It skips comment events, whose access check needs the ledger.
func (n *Notifier) callCommittedLocked() {
	for _, e := range n.committed.take() {
		for s := range n.accounts[fax.Fold(e.Account)] {
			if e.Kind == fax.EventComment || !n.dialsFirst(s, e) || e.Seq <= s.seen || len(s.called) >= MaxPending {
				continue
			}
			s.called = append(s.called, e.Seq)
			n.callLocked(s, e)
		}
	}
}

// wasCalled reports whether the callback for event seq was started early, before the event
// reached this node's ledger. It then drops the records of early callbacks up to seq.
func (s *session) wasCalled(seq uint64) bool {
	was := slices.Contains(s.called, seq)
	s.called = slices.DeleteFunc(s.called, func(c uint64) bool { return c <= seq })
	return was
}
