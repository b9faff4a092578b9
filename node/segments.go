package node

import (
	"context"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/segments"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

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
