package node

import (
	"context"
	"time"
)

// Interval and timeout of the leader's sweep for the data of deleted accounts and address
// books.
const (
	sweepEvery   = 10 * time.Minute
	sweepTimeout = 5 * time.Minute
)

// openRoaming tells the desk about profiles and address books that other nodes change, and
// starts maintainRoaming.
func (n *Node) openRoaming() {
	n.cluster.Roaming().Tell(n.desk.RoamingChanged)
	n.closers = append(n.closers, closeFunc(func() { n.cluster.Roaming().Tell(nil) }))
	n.background(n.maintainRoaming)
}

// maintainRoaming keeps the indexes of large address books current and, on the leader,
// erases the data of deleted accounts.
func (n *Node) maintainRoaming(ctx context.Context) {
	every := time.NewTicker(sweepEvery)
	defer every.Stop()
	for {
		if err := n.desk.IndexBooks(ctx); err != nil && ctx.Err() == nil {
			n.log.Warn("cannot index the shared address books; will retry", "err", err)
		}
		select {
		case <-every.C:
		case <-ctx.Done():
			return
		}
		if !n.cluster.IsLeader() {
			continue
		}
		within, cancel := context.WithTimeout(ctx, sweepTimeout)
		if err := n.desk.SweepOrphans(within); err != nil && ctx.Err() == nil {
			n.log.Warn("cannot erase the data of deleted accounts; will retry", "err", err)
		}
		cancel()
	}
}
