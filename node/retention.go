package node

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/retention"
	"github.com/faxmesh/faxmesh/node/internal/segments"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

func (n *Node) openRetention(cfg Config) {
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
	n.repeat(e.LedgerTask(), e.FilesTask(), c.DraftTask(cfg.Cluster.Dir))
}

func (n *Node) archiver() segments.Archiver {
	c := n.cluster
	return segments.Archiver{Node: c.Name(), ClusterID: c.ID(), Certificate: c.Certificate, Ledger: c.Ledger(), Put: n.putSegment}
}

// putSegment stores a segment of the activity record. Unlike a fax, a segment can wait, so it is
// not accepted with fewer copies or sites than a healthy cluster gives it.
func (n *Node) putSegment(ctx context.Context, content io.Reader) (fax.Document, error) {
	doc, _, err := n.cluster.Blobs().Put(ctx, content)
	if err == nil && !n.cluster.Blobs().Replicated(ctx, doc.Hash) {
		err = fmt.Errorf("%w: too few nodes or sites can store a copy now", task.ErrPostponed)
	}
	return doc, err
}
