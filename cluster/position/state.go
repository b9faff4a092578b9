package position

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// Nodes with the same log can still differ in state, if their releases apply an entry
// differently. A majority does not show which state is right, so no node stops: those in the
// minority raise an alarm. Nodes of releases without a state digest are not compared.

// stateAt returns the hex digest of this node's state at a log index, or "" if it is not known.
func (x *Exchange) stateAt(index uint64) string {
	digest, ok := x.cfg.Ledger.StateAt(index)
	if !ok {
		return ""
	}
	return hex.EncodeToString(digest[:])
}

// compareState checks whether a peer's state at position p equals this node's after the same
// entries.
func (x *Exchange) compareState(p Position) Agreement {
	switch own := x.stateAt(p.Index); {
	case own == "" || p.State == "" || x.compare(p) != Same:
		return Unknown
	case own == p.State:
		return Same
	}
	return Differs
}

// stateWith is like logWith, for the state that the entries have produced.
func (x *Exchange) stateWith(p Position) Agreement {
	if a := x.compareState(p); a != Unknown {
		return a
	}
	return p.YourState
}

// stateCheck holds the result of the latest conclusive comparison of states.
type stateCheck struct {
	mu      sync.Mutex
	differs []string // the voters with another state, if this node is in the minority
}

// checkState compares this node's state with the voters'. Without anything to compare, as on an
// island, the last result stands, unless no other member is left.
func (x *Exchange) checkState(s survey) {
	var verdicts []Agreement
	var differs []string
	for name, p := range s.positions {
		verdict := x.stateWith(p)
		if verdict != Unknown {
			verdicts = append(verdicts, verdict)
		}
		if verdict == Differs {
			differs = append(differs, name)
		}
	}
	if len(verdicts) == 0 && s.members > 1 {
		return
	}
	if slices.Sort(differs); !diverged(s.isVoter, s.isLeader, len(verdicts), verdicts) {
		differs = nil
	}
	x.state.mu.Lock()
	defer x.state.mu.Unlock()
	if differs != nil && x.state.differs == nil {
		x.cfg.Logger.Error("this node's ledger state differs from that of other nodes, although the log is the same", "peers", differs, "entry", s.index)
	}
	x.state.differs = differs
}

// StateFault describes how this node's state differs from the other nodes', or returns "". It
// does not block.
func (x *Exchange) StateFault() string {
	x.state.mu.Lock()
	defer x.state.mu.Unlock()
	if x.state.differs == nil {
		return ""
	}
	return fmt.Sprintf("node %s has applied the same changes as %s, but its data differs, "+
		"so users may get different answers there; "+
		"back up both sides, then remove the node and join it again with --fresh",
		x.cfg.ID.Name, strings.Join(x.state.differs, ", "))
}
