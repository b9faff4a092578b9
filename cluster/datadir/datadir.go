// Package datadir defines the layout of a node's data directory, and checks whether a node
// may be created or started in it.
package datadir

import (
	"io"
	"log/slog"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Entries of a data directory.
const (
	Own    = "cluster"     // the node's cluster state
	New    = "cluster.new" // staging directory, renamed to Own when complete
	Former = "former"      // data of retired nodes; see Retire
	Spool  = "spool"       // received pages not yet filed
)

// Entries of the Own directory.
const (
	Identity     = "identity"
	Members      = "members.json"
	Addresses    = "addresses.json" // last known IP addresses of host names
	Ledger       = "ledger.db"
	Log          = "raft" // Raft log
	Journal      = "journal"
	Documents    = "documents"
	DocumentsKey = "documents.key"
	Cache        = "cache"        // documents that this node's users may need at an island
	TextIndex    = "index"        // search index of fax text
	Users        = "users.json"   // accounts that have recently used this node
	Orphans      = "orphans.json" // when each unreferenced document was first seen
	Roaming      = "roaming.db"
	Island       = "island" // backlog of commands accepted without a quorum
	IslandShown  = "island.db"
	Kept         = "kept" // backlog of commands queued by Keep
	Heard        = "heard.json"
	Settings     = "settings.json" // copy of the settings that the cluster stores for this node
	Backups      = "backups.json"  // where the scheduled backups are
	Damaged      = "damaged"       // the last damaged copy of each file

	stoppedFile = "stopped.json"
)

// Node holds a node's settings, for operations on its data directory while it is stopped.
type Node struct {
	Dir         string
	Name        string
	Site        string
	NoVote      bool
	PeerAddr    string       // address that peers dial
	ClientAddr  string       // address that clients dial
	ProbeListen string       // where Join listens to prove that PeerAddr is reachable; "" skips the test
	FileRules   io.Writer    // if set, Join writes the admitting node's file rules to it; see cluster.MethodFileRules
	Plain       bool         // do not encrypt documents on disk
	Network     peer.Network // used to reach peers
	Logger      *slog.Logger
}

// Own returns the subdirectory that holds the node's cluster state.
func (n Node) Own() string { return filepath.Join(n.Dir, Own) }
