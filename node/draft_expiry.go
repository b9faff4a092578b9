package node

import (
	"context"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/retention"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

const (
	draftExpiryInterval = 10 * time.Minute
	maxDraftClockOffset = time.Hour // from the other nodes, as for retention
)

// openDraftExpiry records the date in dir, the node's directory, and on the leader deletes expired drafts.
func (n *Node) openDraftExpiry(dir string) {
	clock, first := retention.DraftClock{Path: filepath.Join(dir, "date.json")}, true
	n.repeat(task.Task{Name: "delete-expired-drafts", First: task.AtOnce, Every: draftExpiryInterval, Retry: time.Minute, Step: func(ctx context.Context) error {
		now := fax.At(time.Now())
		trusted, err := clock.Observe(now)
		if trusted && !first { // at the start, the clocks have not been compared
			err = n.expireDrafts(ctx, now)
		}
		first = false
		return err
	}})
}

func (n *Node) expireDrafts(ctx context.Context, now fax.Millis) error {
	if off := time.Duration(n.cluster.Clock().Off) * time.Millisecond; !n.cluster.Leads() || off.Abs() >= maxDraftClockOffset {
		return nil
	}
	drops, err := n.cluster.Ledger().ExpiredDrafts(now)
	for i := 0; err == nil && i < len(drops); i++ {
		_, err = n.cluster.Propose(ctx, drops[i])
	}
	return err
}
