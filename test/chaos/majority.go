//go:build linux

package main

import (
	"context"
	"net/netip"
	"path/filepath"
	"slices"
	"time"
)

// Writes need a quorum. Time in which most main nodes are frozen, dead or partitioned is not the
// product's fault and does not count as an outage. Counting resumes as soon as a majority
// is running and connected, even before the nodes notice. A planned stop excuses nothing while
// another node works, because the votes must move first.

// majorityPoll is the interval between checks for a possible quorum.
const majorityPoll = 50 * time.Millisecond

// condition is the state of a node, as far as the quorum is concerned.
type condition int

const (
	working condition = iota
	stopped           // as planned
	failed            // dead, frozen or without a working disk
)

// view is the state of the cluster's members at one moment.
type view struct {
	nodes  []condition
	mains  int // the first nodes; the others are at branches
	leader int // index of the last known leader
	reach  func(i, j int) bool
}

// quorumPossible reports whether some group of working nodes, connected directly or indirectly,
// could hold a quorum. Of several voters it assumes the most favourable placement among the main nodes.
func (v view) quorumPossible() bool {
	if votersOf(v.mains) == 1 { // only the leader votes
		return v.leader < len(v.nodes) && v.nodes[v.leader] == working
	}
	seen := make([]bool, len(v.nodes))
	var together func(i int) int
	together = func(i int) (mains int) {
		if seen[i] || v.nodes[i] != working {
			return 0
		}
		seen[i] = true
		if i < v.mains {
			mains = 1
		}
		for j := range v.nodes {
			if j != i && v.reach(i, j) && v.reach(j, i) {
				mains += together(j)
			}
		}
		return mains
	}
	for i := range v.nodes {
		if together(i) > votersOf(v.mains)/2 {
			return true
		}
	}
	return false
}

// keepsQuorumOf reports whether a quorum that existed before must still exist despite planned stops:
// no further node has failed, and a node works that every working or stopped node can reach.
func (v view) keepsQuorumOf(before view) bool {
	if len(v.nodes) != len(before.nodes) || !slices.Contains(v.nodes, stopped) {
		return false
	}
	successor := slices.Index(v.nodes, working)
	if successor < 0 {
		return false
	}
	for i, c := range v.nodes {
		if c == failed && before.nodes[i] != failed || c != failed && !(v.reach(i, successor) && v.reach(successor, i)) {
			return false
		}
	}
	return true
}

// watchMajority records the periods without a possible quorum until ctx is done.
func (c *cluster) watchMajority(ctx context.Context) {
	for was, before := true, c.view(); pause(ctx, majorityPoll); {
		v := c.view()
		is := v.quorumPossible() || was && v.keepsQuorumOf(before)
		c.history.add(func(h *history) {
			switch now := h.now(); {
			case is:
			case was:
				h.noMajority = append(h.noMajority, outage{now, now})
			default:
				h.noMajority[len(h.noMajority)-1].to = now
			}
		})
		was, before = is, v
	}
}

func (c *cluster) view() view {
	c.mu.Lock()
	nodes := slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return n.expelled.Load() })
	c.mu.Unlock()
	v := view{mains: len(mainNodes(nodes)), leader: max(slices.Index(nodes, c.leads()), 0)}
	var at []netip.Addr
	for _, n := range nodes {
		is, addr := n.condition()
		v.nodes, at = append(v.nodes, is), append(at, addr)
	}
	v.reach = func(i, j int) bool { return c.wire.Passes(at[i], at[j]) }
	return v
}

// condition returns the node's condition and its address.
func (n *node) condition() (condition, netip.Addr) {
	n.mu.Lock()
	runs, planned, at := n.proc != nil && !n.proc.hasEnded() && !n.frozen, n.stopped, n.host.Addr
	n.mu.Unlock()
	switch {
	case !n.disk.healthy() || exists(n.ballast()):
		return failed, at
	case runs:
		return working, at
	case planned:
		return stopped, at
	}
	return failed, at
}

// ballast returns the path of the file that fills the node's disk.
func (n *node) ballast() string { return filepath.Join(n.place, "ballast") }

// healthy reports whether flushes currently succeed.
func (d *disk) healthy() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hang == nil && d.fail == 0
}

// withMajority returns the parts of o in which a quorum was possible, in order, and the
// duration of the rest.
func (o outage) withMajority(none []outage) (parts []outage, without time.Duration) {
	from := o.from
	for _, n := range none {
		n.from, n.to = max(n.from, from), min(n.to, o.to)
		if n.from >= n.to {
			continue
		}
		parts, without = append(parts, outage{from, n.from}), without+n.lasted()
		from = n.to
	}
	return append(parts, outage{from, o.to}), without
}
