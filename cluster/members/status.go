package members

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Status is a member's record and its state as seen by this node.
type Status struct {
	fax.Node
	Alive     bool // this node can reach it
	Running   bool // gossip shows that it runs, even if this node cannot reach it
	Congested bool // it is not Alive, because its round trip is too long
	Resting   bool // its disk is full or stalled
	Departing bool // it is stopping, or its disk is nearly full
	Branch    bool // its site is a branch
	Voter     bool
	Standby   bool // a Raft non-voter
	Leader    bool
	Link      connectivity.Link
}

// Role is a node's role in replication.
type Role string

// Node roles.
const (
	Leader   Role = "leader"
	Voter    Role = "voter"
	Standby  Role = "stand-by" // Raft non-voter, promoted when a voter is needed
	Follower Role = "follower" // receives the ledger via the feed
)

// Role returns the member's role.
func (m Status) Role() Role {
	switch {
	case m.Leader:
		return Leader
	case m.Voter:
		return Voter
	case m.Standby:
		return Standby
	}
	return Follower
}

// Replaced reports whether member has replaced the node with identity id: it has the same
// name, another key and a later join time. The time matters because a rejoined node's outdated
// ledger still lists its predecessor.
func Replaced(id *peer.Identity, member fax.Node) bool {
	return !id.Holds(member.Fingerprint) && member.Joined > fax.At(id.Signed())
}
