package node

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/internal/textindex"
)

// openTextIndex opens the search index of fax text and starts updating it.
func (n *Node) openTextIndex(cfg Config) (*search.TextIndex, error) {
	index, err := search.OpenTextIndex(filepath.Join(cfg.Cluster.Dir, datadir.Own, datadir.TextIndex), n.cluster.Blobs().AtRest)
	if err != nil {
		return nil, fmt.Errorf("open the search index: %w", err)
	}
	n.repeat(textindex.Config{
		Ledger: n.cluster.Ledger(), Index: index, Changed: n.cluster.StateChanged, Log: n.log,
		Load: func(ctx context.Context, hash string) (search.Text, error) {
			return pages.LoadText(replica.InBackground(ctx), n.faxes.Blobs, hash)
		},
	}.Task())
	return index, nil
}
