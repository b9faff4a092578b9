package propose

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// callLeader sends a request to leader, and abandons it once another node has been elected. A
// leader that lost power closes no connection, so the request would otherwise outlast the election.
func (p *Proposer) callLeader(ctx context.Context, leader, method string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watch := time.AfterFunc(maxBackoff, func() { // most requests end sooner, and need no goroutine
		for pause.For(ctx, maxBackoff) == nil {
			if current := p.cfg.Leader(); current != "" && current != leader {
				cancel()
			}
		}
	})
	defer watch.Stop()
	return p.cfg.Call(ctx, leader, method, body)
}
