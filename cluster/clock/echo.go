// Package clock measures round-trip times to other nodes and the offset of their clocks.
package clock

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters of the round-trip measurement.
const (
	probeInterval = 3 * time.Second
	probeTimeout  = 2 * time.Second // per call
	probeCount    = 3               // calls per measurement; the first may include a handshake
)

// Method is the echo RPC, which responds immediately.
const Method = "echo"

// Answer handles the clock RPC (Method) by returning the local time.
func Answer(context.Context, string, []byte) ([]byte, error) { return wallNow(), nil }

// Run measures clock offsets and round-trip times until ctx is done.
func (c *Clocks) Run(ctx context.Context) {
	for round := 0; pause.For(ctx, probeInterval) == nil; round++ {
		voters := c.cfg.Voters()
		if len(voters) == 0 && c.cfg.Links.Idles(c.cfg.ID.Name, round) {
			continue
		}
		var trips []time.Duration
		ahead := map[string]time.Duration{}
		for _, name := range voters {
			trip, off, ok := c.measure(ctx, name)
			if !ok {
				continue
			}
			trips = append(trips, trip)
			if c.cfg.Measured != nil {
				c.cfg.Measured(name, trip)
			}
			if off != nil {
				ahead[name] = *off
			}
		}
		if len(voters) == 0 { // this node follows via the feed, or is the only voter
			others := slices.Concat(c.cfg.Links.Split(c.cfg.ID.Name, c.cfg.Links.BestFirst(c.cfg.Others())))
			for _, name := range others[:min(probeCount, len(others))] {
				if _, off, ok := c.measure(ctx, name); ok && off != nil {
					ahead[name] = *off
				}
			}
		}
		c.report(ahead)
		if c.cfg.Pace == nil || len(trips) == 0 {
			continue
		}
		if err := c.cfg.Pace(slices.Max(trips)); err != nil {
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
