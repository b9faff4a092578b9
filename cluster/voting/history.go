package voting

import (
	"time"

	"github.com/faxmesh/faxmesh/cluster/voters"
)

const (
	apartAfter = 3 * time.Second // before a leader that is far from a majority hands over
	failedFor  = 5 * time.Second // before a change relies again on a node with which one has failed
	// A node that has yielded to another and leads again keeps the leadership for yieldInterval,
	// since the other may keep failing. After a failed attempt it waits yieldRetry.
	yieldInterval = 10 * time.Minute
	yieldRetry    = time.Minute
)

// history holds the leader's earlier observations and changes.
type history struct {
	seen       liveness
	staysUntil time.Time
	promoted   string // the node that the last change promoted, or ""
	failed     string // the last node that failed to take a vote or the leadership
	failedAt   time.Time
}

// annotate sets the fields of nodes that depend on the past.
func (h *history) annotate(nodes []voters.Node, now time.Time) {
	for i := range nodes {
		n := &nodes[i]
		n.Since = h.seen.since(n.Name, n.Alive && !n.Resting && !n.Departing, now)
		n.Stays = now.Before(h.staysUntil)
		n.Failed = n.Name == h.failed && now.Sub(h.failedAt) < failedFor
		if n.Leader && h.seen.since(ownLinks, !n.Far, now) < apartAfter { // the nodes may still be finding each other
			n.Apart, n.Far = false, false
		}
	}
}

// record notes the result of a change.
func (h *history) record(change voters.Change, name string, ok bool, now time.Time) {
	switch {
	case change == voters.Lead && ok:
		h.staysUntil = now.Add(yieldInterval)
	case change == voters.Lead, change == voters.Demote && name == h.promoted:
		h.staysUntil = now.Add(yieldRetry)
	}
	if !ok && (change == voters.Lead || change == voters.Promote) {
		h.failed, h.failedAt = name, now
	}
	h.promoted = ""
	if change == voters.Promote {
		h.promoted = name
	}
}

// liveness records when this leader saw each node come up or go down.
type liveness map[string]observation

// ownLinks is the key in liveness for the leader's connection to a majority. It is not a valid node name.
const ownLinks = ""

type observation struct {
	alive bool
	at    time.Time
}

// since records whether the named node is alive and returns how long it has been in that
// state.
func (s liveness) since(name string, alive bool, now time.Time) time.Duration {
	before, ok := s[name]
	if !ok || before.alive != alive {
		before = observation{alive, now}
		s[name] = before
	}
	return now.Sub(before.at)
}
