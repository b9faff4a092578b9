package node

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/node/internal/task"
)

// Interval and timeout of the leader's sweep for the data of deleted accounts and address
// books.
const (
	sweepEvery   = 10 * time.Minute
	sweepTimeout = 5 * time.Minute
)

// openRoaming tells the desk about profiles and address books that other nodes change, and
// starts their housekeeping.
func (n *Node) openRoaming() {
	n.cluster.Roaming().Tell(n.desk.RoamingChanged)
	n.closers = append(n.closers, closeFunc(func() { n.cluster.Roaming().Tell(nil) }))
	n.repeat(
		task.Task{Name: "index-address-books", First: task.AtOnce, Every: sweepEvery, Step: n.desk.IndexBooks},
		task.Task{Name: "erase-deleted-accounts", When: n.cluster.Leads, Every: sweepEvery, Step: func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, sweepTimeout)
			defer cancel()
			return n.desk.SweepOrphans(ctx)
		}})
}
