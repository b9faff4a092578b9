//go:build linux

package main

import (
	"context"
	"net/netip"
	"path/filepath"
	"time"
)

// Writes need a quorum. Time in which most nodes are frozen, dead or partitioned is not the
// product's fault and does not count as an outage. Counting resumes as soon as a majority
// is running and connected, even before the nodes notice.

// majorityPoll is the interval between checks for a possible quorum.
const majorityPoll = 50 * time.Millisecond

// quorumPossible reports whether some group of working nodes, connected directly or
// indirectly, could hold a quorum. The voters are unknown, so it assumes the most
// favourable placement.
func quorumPossible(works []bool, reach func(i, j int) bool) bool {
	seen := make([]bool, len(works))
	var together func(i int) int
	together = func(i int) (count int) {
		if seen[i] || !works[i] {
			return 0
		}
		seen[i], count = true, 1
		for j := range works {
			if j != i && reach(i, j) && reach(j, i) {
				count += together(j)
			}
		}
		return count
	}
	for i := range works {
		if together(i) > votersOf(len(works))/2 {
			return true
		}
	}
	return false
}

// watchMajority records the periods without a possible quorum until ctx is done.
func (c *cluster) watchMajority(ctx context.Context) {
	for was := true; pause(ctx, majorityPoll); {
		is := c.quorumPossible()
		c.history.add(func(h *history) {
			switch now := h.now(); {
			case is:
			case was:
				h.noMajority = append(h.noMajority, outage{now, now})
			default:
				h.noMajority[len(h.noMajority)-1].to = now
			}
		})
		was = is
	}
}

func (c *cluster) quorumPossible() bool {
	c.mu.Lock()
	nodes := c.nodes
	c.mu.Unlock()
	if len(nodes) == 2 { // only the leader votes
		works, _ := c.leads().works()
		return works
	}
	var works []bool
	var at []netip.Addr
	for _, n := range nodes {
		if !n.expelled.Load() {
			is, addr := n.works()
			works, at = append(works, is), append(at, addr)
		}
	}
	return quorumPossible(works, func(i, j int) bool { return c.wire.Passes(at[i], at[j]) })
}

// works reports whether the node is running, not frozen and has a working disk, and returns
// its address.
func (n *node) works() (is bool, at netip.Addr) {
	n.mu.Lock()
	is, at = n.proc != nil && !n.proc.hasEnded() && !n.frozen, n.host.Addr
	n.mu.Unlock()
	return is && n.disk.healthy() && !exists(n.ballast()), at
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
