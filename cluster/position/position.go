// Package position lets nodes exchange their log positions and ledger hashes. A node uses
// them to detect that its ledger has diverged or that its data directory was rolled back.
package position

import (
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
)

// Method is the RPC that returns a node's Position. The request is empty or holds the
// caller's own Position.
const Method = "position"

// Position is a node's own report of its progress in the Raft log.
type Position struct {
	Index  uint64 `json:"index"`  // last entry applied to the ledger
	Chain  string `json:"chain"`  // hex SHA-256 hash chain up to Index
	Logged uint64 `json:"logged"` // last entry in the Raft log
	Term   uint64 `json:"term"`
	Leader string `json:"leader"` // as known to the node
	Run    uint64 `json:"run"`    // random ID of the node's process
	Ring   uint64 `json:"ring"`   // index of the entry that holds the node's gossip keys
	Trust  uint64 `json:"trust"`  // index of the entry that holds the node's session key and CA generations
	// Clock is the node's current time, or 0 if its version does not report it.
	Clock fax.Millis `json:"clock,omitempty"`
	// Version is the node's release, or "" if that release does not report it.
	Version string `json:"version,omitempty"`
	// Yours is the node's verdict on the caller's position.
	Yours Agreement `json:"yours,omitempty"`
	// State is the hex digest of the ledger's state at Index, or "" if the node has none.
	State string `json:"state1,omitempty"`
	// YourState is the node's verdict on the caller's State.
	YourState Agreement `json:"your_state,omitempty"`
	// Before is the furthest position the node has seen from earlier runs of the caller.
	Before consensus.Standpoint `json:"before"`
	// Record is the last entry of the node's activity record, and YourRecord its verdict on the
	// caller's. Like the four fields after them, they are zero from a release before 0.5.
	Record     ledger.ActivityMark `json:"record,omitzero"`
	YourRecord Agreement           `json:"your_record,omitempty"`
	SoleVoter  string              `json:"sole_voter,omitempty"`  // see consensus.Node.SoleVoter
	Started    fax.Millis          `json:"started,omitempty"`     // when the node started
	RolledBack bool                `json:"rolled_back,omitempty"` // the node has just found that it was rolled back
	Doubts     bool                `json:"doubts,omitempty"`      // the node may be about to hold the queue
	// Health is the state of the node's machine.
	Health Health `json:"health,omitzero"`
	// Routes says how the node reaches the others. It is nil from a release before 0.7.
	Routes members.Routes `json:"routes,omitzero"`
	// SoleSince is the term in which the node became the only voter, or 0. Like Stopping, it is zero from a release before 0.8.
	SoleSince uint64 `json:"sole_since,omitempty"`
	// Stopping means that the node is departing: it has begun a planned stop, or its disk is nearly full.
	Stopping bool `json:"stopping,omitempty"`
	// Offers means that the node leads, and is about to promote a standby. It is false from a release before 0.9.
	Offers bool `json:"offers,omitempty"`
	// Abstains means that the node would not exchange votes with the caller yet; see Exchange.MayVote.
	// It is false from a release before 0.9.
	Abstains bool `json:"abstains,omitempty"`

	Took  time.Duration `json:"-"` // round-trip time
	Ahead time.Duration `json:"-"` // offset of the node's clock from ours; meaningless without Clock
}

// Agreement is the result of comparing two nodes' hash chains or states.
type Agreement string

// Results of a comparison.
const (
	Unknown Agreement = ""
	Same    Agreement = "same"
	Differs Agreement = "differs"
)
