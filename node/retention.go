package node

import (
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/retention"
)

func (n *Node) openRetention() {
	c := retention.Config{
		Node: n.cluster.Name(), Ledger: n.cluster.Ledger(), Leads: n.cluster.Leads, HasQuorum: n.cluster.HasQuorum, Clock: n.cluster.Clock, Propose: n.cluster.Propose, Log: n.log,
		NextSegment: n.archiver().Next, Merged: n.cluster.Merged,
	}
	n.conditions.Watch(fax.AlarmClock, "retention", c.Problem)
	n.repeat(c.Tasks()...)
	e := retention.Eraser{
		Ledger: c.Ledger, Propose: c.Propose, ExpireLog: n.cluster.ExpireLog, Leads: n.cluster.Leads,
		DropCalls: func(deleted func(string) bool) error {
			return errors.Join(n.lines.DropTranscripts(deleted), n.control.History.Drop(deleted))
		},
	}
	n.repeat(e.LedgerTask(), e.FilesTask())
}
