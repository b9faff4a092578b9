package node

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

// watchLeaves takes the faxes from the deputies of people who are back. An island does so for itself.
func (n *Node) watchLeaves() {
	n.repeat(task.Task{Name: "end-absences", Every: time.Minute, Step: n.endLeaves, When: func() bool {
		return n.cluster.IsIsland() || n.cluster.Leads()
	}})
}

func (n *Node) endLeaves(ctx context.Context) error {
	c := ledger.EndLeaves{Node: n.Name(), At: fax.At(time.Now())}
	over, err := n.cluster.Ledger().LeaveOver(c.At)
	if over {
		_, err = n.cluster.Propose(ctx, c)
	}
	return err
}
