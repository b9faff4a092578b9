// Package clock measures round-trip times to other nodes and the offset of their clocks.
package clock

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters of the round-trip measurement.
const (
	probeInterval = 3 * time.Second
	probeTimeout  = 2 * time.Second // per call
	probeCount    = 3               // calls per measurement; the first may include a handshake
	maxSamples    = 8               // measurements kept per node
)

// Method is the echo RPC, which responds immediately.
const Method = "echo"

// Answer handles the clock RPC (Method) by returning the local time.
func Answer(context.Context, string, []byte) ([]byte, error) { return wallNow(), nil }

// Run measures clock offsets and round-trip times until ctx is done. It adapts the Raft
// timeouts to the round-trip times.
func (c *Clocks) Run(ctx context.Context) {
	measured := roundTrips{}
	for round := 0; pause.For(ctx, probeInterval) == nil; round++ {
		voters := c.cfg.Voters()
		if self := c.cfg.ID.Name; len(voters) == 0 && c.cfg.Links.Spares(self, self, round) {
			continue
		}
		measured.retain(voters)
		ahead := map[string]time.Duration{}
		for _, name := range voters {
			trip, off, ok := c.measure(ctx, name)
			if !ok {
				continue
			}
			measured.add(name, trip)
			if off != nil {
				ahead[name] = *off
			}
		}
		if len(voters) == 0 { // this node follows via the feed, or is the only voter
			others := c.cfg.Links.BestFirst(c.cfg.Others())
			for _, name := range others[:min(probeCount, len(others))] {
				if _, off, ok := c.measure(ctx, name); ok && off != nil {
					ahead[name] = *off
				}
			}
		}
		c.report(ahead)
		longest, ok := measured.longest()
		if !ok {
			continue
		}
		if err := c.cfg.Pace(longest); err != nil {
			c.cfg.Logger.Warn("cannot adapt the Raft timeouts to the network's round-trip times", "err", err)
		}
	}
}

// measure returns the shortest of several round trips to node and, if the node reports its
// time, its clock offset.
func (c *Clocks) measure(ctx context.Context, node string) (shortest time.Duration, ahead *time.Duration, ok bool) {
	timeout := probeTimeout
	if c.cfg.Slack != nil {
		timeout += c.cfg.Slack(node)
	}
	for range probeCount {
		callCtx, cancel := context.WithTimeout(ctx, timeout)
		begun := time.Now()
		resp, err := c.cfg.Call(callCtx, node, Method, nil)
		took := time.Since(begun)
		cancel()
		if err != nil {
			return 0, nil, false
		}
		if !ok || took < shortest {
			shortest, ok = took, true
			if off, tells := clockOff(resp, begun, took); tells {
				ahead = &off
			}
		}
	}
	return shortest, ahead, ok
}

type roundTrips map[string][]time.Duration

func (t roundTrips) add(node string, trip time.Duration) {
	all := append(t[node], trip)
	t[node] = all[max(0, len(all)-maxSamples):]
}

func (t roundTrips) retain(nodes []string) {
	maps.DeleteFunc(t, func(node string, _ []time.Duration) bool { return !slices.Contains(nodes, node) })
}

// longest returns the round-trip time to the farthest node. For each node it uses the
// shortest measurement, because the longer ones include jitter.
func (t roundTrips) longest() (farthest time.Duration, ok bool) {
	for _, all := range t {
		farthest, ok = max(farthest, slices.Min(all)), true
	}
	return farthest, ok
}
