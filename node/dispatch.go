package node

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dispatch"
)

// openDocument implements dispatch.Config.Document.
func (n *Node) openDocument(ctx context.Context, doc fax.Document) (dispatch.Document, error) {
	f, err := n.faxes.Open(ctx, doc)
	if err != nil {
		return nil, err
	}
	return f, nil
}
