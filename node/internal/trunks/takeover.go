package trunks

import (
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Timing of takeovers.
const (
	interval      = time.Second      // between rounds
	askTimeout    = 2 * time.Second  // for each request to the cluster
	yieldAfter    = 5 * time.Second  // for a holder that reports a fault
	standInAfter  = 10 * time.Second // for which an island reaches no node that registers
	takeoverAfter = 18 * time.Second // for a holder that is silent, or still connecting
	mergeTime     = 30 * time.Second // within which the other side withdraws after a partition
)

// service is a node's ability to take the calls of a trunk.
type service string

const (
	silent     service = ""           // the node does not respond
	serving    service = "serving"    // its trunk works
	connecting service = "connecting" // its trunk awaits the server's first response
	faulty     service = "faulty"     // its trunk is down
	resting    service = "resting"    // its line is drained, or the node cannot store faxes
)

// standby is the memory with which a node decides to take over a trunk's registration.
type standby struct {
	holder  string    // the node being watched
	seen    time.Time // when the holder last served, or became the holder
	reached time.Time // when this node last reached the server
	// failed is set if the trunk was down when this node last held it, and no holder has served
	// since. It stops nodes from taking turns with, for example, a wrong password.
	failed bool
}

// takesOver reports whether this node should take over a SIP trunk's registration from the node
// holder ("" if there is none). theirs and own are the ability of holder and of this node to take
// calls. It records when holder was last seen working.
func (s *standby) takesOver(now time.Time, holder string, theirs, own service) bool {
	if holder != s.holder || theirs == serving {
		s.holder, s.seen = holder, now
	}
	if own != faulty || s.reached.IsZero() {
		s.reached = now
	}
	// If the trunk fails on standby too, the cause was the network and not the account.
	s.failed = s.failed && theirs != serving && now.Sub(s.reached) < yieldAfter
	overdue := now.Sub(s.seen) >= takeoverAfter || theirs == faulty && now.Sub(s.seen) >= yieldAfter
	switch {
	case own == resting:
		return false
	case holder == "", theirs == resting:
		return true
	case theirs == faulty, theirs == connecting:
		return overdue && own == serving && !s.failed
	}
	return overdue
}

// standsIn reports whether a node without a quorum should register. theirs is the best service
// among its seniors.
func (s *standby) standsIn(now time.Time, theirs service) bool {
	if theirs == serving || theirs == faulty && s.failed {
		s.seen = now
	}
	return now.Sub(s.seen) >= standInAfter
}

// seniors returns the nodes of t that rank before node: the holder, and then the others by name.
func seniors(t ledger.Trunk, node string) (ahead []string) {
	for _, l := range t.Lines {
		if node != t.Holder && (l.Node == t.Holder || l.Node < node) {
			ahead = append(ahead, l.Node)
		}
	}
	return ahead
}
