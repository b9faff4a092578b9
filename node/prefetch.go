package node

import (
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/node/internal/prefetch"
)

// openPrefetch starts caching documents for this node's users. The desk calls the returned
// function for each account that makes a request.
func (n *Node) openPrefetch(cfg Config) (used func(fax.Account)) {
	users := prefetch.OpenUsers(filepath.Join(cfg.Cluster.Dir, datadir.Own, datadir.Users))
	n.background(prefetch.Config{
		Ledger: n.cluster.Ledger(), Users: users, Changed: n.cluster.StateChanged, Prefetch: n.cluster.Blobs().Prefetch, Tasks: n.tasks,
	}.Run)
	return users.Note
}
