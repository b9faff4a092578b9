package position

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters of the check for a diverged ledger.
const (
	checkInterval  = 10 * time.Second
	divergedChecks = 2 // consecutive checks that must find divergence
)

// compare checks whether a peer's ledger hash at position p equals this node's at the same
// log index.
func (x *Exchange) compare(p Position) Agreement {
	chain, ok := x.cfg.Ledger.ChainAt(p.Index)
	switch {
	case !ok || p.Index == 0:
		return Unknown
	case hex.EncodeToString(chain[:]) == p.Chain:
		return Same
	}
	return Differs
}

// With reports whether this node's ledger matches a peer's at the log position p, in its log and,
// if both have a state digest, in its state.
func (x *Exchange) With(p Position) Agreement {
	if x.stateWith(p) == Differs {
		return Differs
	}
	return x.logWith(p)
}

// logWith reports whether this node's chain hash matches a peer's at the log position p. If this
// node has no hash for that position, it returns p.Yours, the result of the same comparison
// made by the peer.
func (x *Exchange) logWith(p Position) Agreement {
	if a := x.compare(p); a != Unknown {
		return a
	}
	return p.Yours
}

// compareRecord checks whether this node's activity record has the last entry of a peer's.
func (x *Exchange) compareRecord(p Position) Agreement {
	switch own, err := x.cfg.Ledger.ActivityMark(p.Record.Seq); {
	case err != nil || own.At == 0 || p.Record.At == 0:
		return Unknown
	case own == p.Record:
		return Same
	}
	return Differs
}

// Forked reports whether this node and a peer have each recorded activity that the other lacks.
func (x *Exchange) Forked(p Position) bool {
	return x.logWith(p) != Same && (p.YourRecord == Differs || x.compareRecord(p) == Differs)
}

// LogDiffers reports whether this node and a peer are known to have applied different entries.
func (x *Exchange) LogDiffers(p Position) bool { return x.logWith(p) == Differs }

// Watch stops this node if its ledger diverges from the others, so that a disk, memory or
// software fault does not spread. It also keeps StateFault up to date.
func (x *Exchange) Watch(ctx context.Context) {
	found := 0
	for pause.For(ctx, checkInterval) == nil {
		s := x.survey(ctx)
		x.Keep()
		x.checkState(s)
		if !x.astray(s) {
			found = 0
			continue
		}
		if found++; found == divergedChecks {
			x.cfg.Astray(fmt.Sprintf("the ledger of node %s has diverged from the other nodes (entry %d): "+
				"they were rolled back, or its disk or memory is failing. "+
				"Run faxmeshd remove %s on another node, check the machine, "+
				"and join again with --fresh, which hands over its faxes",
				x.cfg.ID.Name, s.index, x.cfg.ID.Name))
			return
		}
	}
}

// LooksAstray reports whether this node's ledger has diverged from the voters' ledgers, and
// the log index compared.
func (x *Exchange) LooksAstray(ctx context.Context) (index uint64, differs bool) {
	s := x.survey(ctx)
	return s.index, x.astray(s)
}

// survey holds the positions of the other live voters.
type survey struct {
	index             uint64 // this node's last applied entry
	isVoter, isLeader bool   // this node's role
	members, asked    int
	positions         map[string]Position // of those that responded
}

func (x *Exchange) survey(ctx context.Context) (s survey) {
	var voters []string
	for _, m := range x.cfg.Status() {
		if s.members++; m.Voter {
			s.isVoter = s.isVoter || m.Name == x.cfg.ID.Name
			if m.Alive && m.Name != x.cfg.ID.Name {
				voters = append(voters, m.Name)
			}
		}
	}
	if s.asked = len(voters); s.asked > 0 {
		s.index, _ = x.cfg.Ledger.Applied()
		s.positions = x.Ask(ctx, voters, Wait)
		s.isLeader = x.cfg.Raft().IsLeader()
	}
	return s
}

func (x *Exchange) astray(s survey) bool {
	var verdicts []Agreement
	for _, p := range s.positions {
		if p.SoleVoter != "" || x.Forked(p) {
			return false // the leader decides between the two histories
		}
		verdicts = append(verdicts, x.logWith(p))
	}
	return diverged(s.isVoter, s.isLeader, s.asked, verdicts)
}

// diverged reports whether more voters disagree with this node's ledger than agree. Of the
// voterCount voters asked, verdicts has the result for each that responded. This node, if a
// voter, counts as agreeing. A tie counts as divergence only if this node is not the leader and
// every voter was compared.
func diverged(isVoter, isLeader bool, voterCount int, verdicts []Agreement) bool {
	count := func(a Agreement) int {
		return len(slices.DeleteFunc(slices.Clone(verdicts), func(s Agreement) bool { return s != a }))
	}
	same, differ := count(Same), count(Differs)
	if isVoter {
		same++
	}
	return differ > same || differ > 0 && differ == same && !isLeader && count(Unknown) == 0 && len(verdicts) == voterCount
}
