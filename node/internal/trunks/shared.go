package trunks

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/queue"
)

// List describes the cluster's trunks, as far as this node has their state.
func (s *Set) List() ([]trunkstate.Trunk, error) {
	stored, storedErr := s.Stored.Snapshot()
	nodes, nodesErr := s.Cluster.Ledger().Nodes()
	records, err := s.Cluster.Ledger().Trunks()
	c := Inventory{Settings: stored.Values, Nodes: nodes, Trunks: records, Lines: s.Cluster.Presence().Lines()}
	all := c.List()
	for i := range all {
		all[i].Refused = s.Refused(all[i].Name)
	}
	return all, cmp.Or(storedErr, nodesErr, err)
}

// Shared returns the trunks that have more than one line.
func (s *Set) Shared() (shared []queue.Trunk) {
	all, err := s.Cluster.Ledger().Trunks()
	if err != nil {
		s.Log.Warn("cannot read the SIP trunks; their channel limits apply to each node separately", "err", err)
	}
	for i := range all {
		if len(all[i].Lines) > 1 {
			shared = append(shared, &all[i])
		}
	}
	return shared
}

// CheckLimit returns an error if answering on a channel of this node would exceed the limit
// of its trunk. It counts the calls known from gossip, so that no call waits for the cluster.
func (s *Set) CheckLimit(channel string) error {
	self := s.Cluster.Name()
	for _, t := range s.Shared() {
		if !t.Has(self, channel) {
			continue
		}
		inUse := 0
		for _, l := range s.Cluster.Presence().Lines() {
			if l.InCall() && t.Has(l.Node, l.Name) && (l.Node != self || l.Name != channel) {
				inUse++
			}
		}
		if inUse >= t.Limit() {
			return fmt.Errorf("all %d channels of the SIP trunk are in use in the cluster", t.Limit())
		}
	}
	return nil
}

// acquitInterval is the time between two checks of acquit.
const acquitInterval = 10 * time.Second

// acquit ends the suspicion of a shared trunk that has refused this node's calls, once it
// has recovered for another node. Calls that connect and then fail may do so at one site only.
func (s *Set) acquit(ctx context.Context) {
	for pause.For(ctx, acquitInterval) == nil {
		all, _ := s.Cluster.Ledger().Trunks() // Shared logs the error
		for _, t := range all {
			i := slices.IndexFunc(t.Lines, func(l ledger.TrunkLine) bool { return l.Node == s.Cluster.Name() })
			if i < 0 || len(t.Lines) == 1 {
				continue
			}
			f, suspect := s.control.History.Failure(t.Lines[i].Line, calls.Out)
			if !suspect || f.Status.OfLine() == status.LineSuspect {
				continue
			}
			recent, _ := s.control.Calls(ctx, calls.Filter{Direction: calls.Out, Limit: 20}) // fails only for an unknown line
			if good := recovery(t, recent.Calls, f.Status); good >= 0 {
				s.control.History.Acquit(t.Lines[i].Line, recent.Calls[good])
			}
		}
	}
}

// recovery returns the index of a good call on t by a node whose earlier call had the given failure, or -1.
// recent is sorted newest first. A node that never failed proves nothing: the carrier may know only its address.
func recovery(t ledger.Trunk, recent []calls.Call, failure status.Code) int {
	for i, good := range recent {
		failed := func(c calls.Call) bool { return c.Node == good.Node && c.Line == good.Line && c.Status == int(failure) }
		if good.Pages > 0 && t.Has(good.Node, good.Line) && slices.ContainsFunc(recent[i+1:], failed) {
			return i
		}
	}
	return -1
}
