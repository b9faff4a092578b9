package history

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Reasons for being inactive.
var (
	Trial        = fax.DeclareMessage("inactive-trial", "this copy of the cluster is a trial")
	originalRuns = fax.DeclareMessage("inactive-original", "node %s of the original cluster was found running at %s")
	replaced     = fax.DeclareMessage("inactive-replaced", "the cluster was restored on another machine while this one was off")
	rivalRuns    = fax.DeclareMessage("rival-runs", "a restored copy of this cluster was active on another machine within the last minute")
)

// probeTimeout limits the search for the original, which delays a start.
const probeTimeout = 2 * time.Second

// noticeTime is the time within which a restored cluster reaches a former machine, with room for retries.
const noticeTime = time.Minute

// findRunning names one of the nodes that completes a handshake with its key, or returns "".
func findRunning(ctx context.Context, network peer.Network, id *peer.Identity, nodes ...ledger.Removed) string {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	found := make([]string, len(nodes))
	var probes sync.WaitGroup
	for i, n := range nodes {
		probes.Go(func() {
			if conn, err := peer.DialNode(ctx, network, id, n.PeerAddr, n.Name, n.Fingerprint, peer.Request); err == nil {
				conn.Close()
				found[i] = originalRuns.With(n.Name, n.PeerAddr).String()
			}
		})
	}
	probes.Wait()
	return cmp.Or(found...)
}

// Examine reports whether this machine is a copy that must stay apart from the other members. It
// becomes one if trial is set, or if the node already runs at addr, its last known address. Call
// Examine before opening the cluster port.
func Examine(ctx context.Context, node datadir.Node, id *peer.Identity, addr string, trial bool) (apart bool, err error) {
	s, err := readState(node.Own())
	if err != nil || s.Inactive != "" {
		return true, err
	}
	s.Original = cmp.Or(s.Original, addr)
	if s.Inactive = findRunning(ctx, node.Network, id, s.original(id)); trial {
		s.Inactive = Trial.With().String()
	}
	if s.Inactive == "" {
		return false, nil
	}
	now := fax.At(time.Now())
	s.Doubt = s.Doubt.merge(Doubt{Cause: s.Inactive, Since: cmp.Or(s.Ran, now), Until: now, Scope: Reverted})
	return true, s.write(node.Own())
}

func (s state) original(id *peer.Identity) ledger.Removed {
	return ledger.Removed{Name: id.Name, PeerAddr: s.Original, Fingerprint: id.Fingerprint()}
}

// Original describes a running node of the cluster from which this one was restored or cloned, or
// returns "". ownAddr is this node's address.
func (g *Guard) Original(ctx context.Context, ownAddr string) (string, error) {
	removed, err := g.Ledger.Removed()
	var nodes []ledger.Removed
	for _, r := range removed {
		if r.Era > 0 && r.PeerAddr != "" {
			nodes = append(nodes, r)
		}
	}
	if s := g.current(); s.Original != "" && s.Original != ownAddr {
		nodes = append(nodes, s.original(g.ID))
	}
	return findRunning(ctx, g.Node.Network, g.ID, nodes...), err
}

// Inactive returns why this machine or its cluster must not act on the outside world, or "".
func (g *Guard) Inactive() string {
	a, _ := g.Ledger.Activation() // damage stops the node anyway
	return cmp.Or(g.current().Inactive, a.Inactive)
}

// Replaced makes this machine inactive if it was off when a restored cluster took over. A cluster
// that ran at that time, or has been back for noticeTime, is in service and does not give way.
func (g *Guard) Replaced(since fax.Millis) error {
	err := g.update(func(s *state) { s.Rival = fax.At(time.Now()) })
	if g.lastRan == 0 || since < g.lastRan || since > g.begun || time.Since(g.begun.Time()) > noticeTime || g.Inactive() != "" {
		return err
	}
	return g.SetApart(replaced.With().String())
}

// SetApart makes this machine inactive, but not its cluster.
func (g *Guard) SetApart(reason string) error {
	d := g.doubt(Reverted, "%s", reason)
	return g.update(func(s *state) { s.Inactive, s.Doubt = d.Cause, s.Doubt.merge(d) })
}

// Rival describes a restored cluster that is active beside this machine, or returns "". It does not block.
func (g *Guard) Rival() string {
	if time.Since(g.current().Rival.Time()).Abs() > noticeTime {
		return ""
	}
	return rivalRuns.With().String()
}

// Outdated records outside evidence that the cluster has had a later state than its ledger.
func (g *Guard) Outdated(cause string) error { return g.add(g.doubt(All, "%s", cause)) }

// SetInactive makes the cluster inactive for a reason or, if that is "", activates it and this machine.
func (g *Guard) SetInactive(ctx context.Context, by, reason string) error {
	a, err := g.Ledger.Activation()
	if err == nil && (a.Unchecked || a.Inactive != reason) {
		a.Inactive, a.Unchecked, a.Since = reason, false, fax.At(time.Now())
		err = g.Queue.Commit(ctx, ledger.SetActivation{To: a, By: by, Node: g.ID.Name})
	}
	if err != nil || reason != "" || g.current().Inactive == "" {
		return err
	}
	g.Island.Note("activate", g.ID.Name, by)
	return g.update(func(s *state) { s.Inactive = "" })
}
