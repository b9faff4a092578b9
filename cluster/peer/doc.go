// Package peer multiplexes gossip, Raft, blob, RPC and join streams between nodes over one
// mutual-TLS 1.3 port. The first byte of a connection selects the stream type.
//
// Every node has a certificate from the cluster's own CA, with the URI
// faxmesh://CLUSTER/node/NAME. Nodes authenticate each other by key: the name and
// fingerprint must match a member, whichever CA signed the certificate, so a node that was
// offline during a CA rotation can still connect. The CA is for clients and joining nodes.
// Joining is the only stream allowed without a certificate, and has its own low limits. An
// unauthenticated peer receives nothing beyond the TLS handshake; the reason for the
// rejection is logged.
//
// If the direct route to a member fails, a third member relays the end-to-end encrypted
// connection.
package peer

import "time"

// Port is the default cluster port, for both UDP and TCP.
const Port = 7487

// Proto is the first byte on a connection and selects the stream type.
type Proto byte

// Stream types. The values are part of the wire protocol: only add new ones.
const (
	Gossip  Proto = 'g' // memberlist streams
	Raft    Proto = 'r'
	Blob    Proto = 'b'
	Request Proto = 'q'
	Feed    Proto = 'f' // ledger feed for nodes outside the Raft group
	Backup  Proto = 'k' // full state, for a process with access to this node's directory
	Packets Proto = 'p' // gossip packets for nodes unreachable by UDP
	Relay   Proto = 'y' // any other stream, relayed to a third node
	Join    Proto = 'j' // the only stream without a client certificate
)

func (p Proto) String() string {
	switch p {
	case Gossip:
		return "gossip"
	case Raft:
		return "raft"
	case Blob:
		return "blob"
	case Request:
		return "request"
	case Feed:
		return "feed"
	case Backup:
		return "backup"
	case Packets:
		return "packets"
	case Relay:
		return "relay"
	case Join:
		return "join"
	}
	return "unknown"
}

// Connection limits.
const (
	HandshakeTime  = 5 * time.Second // from accept to the first byte
	MaxStrangers   = 128             // unauthenticated connections in total
	MaxPerAddress  = 32              // unauthenticated connections per address
	MaxConnections = 4096            // accepted connections in total
	MaxPerMember   = 128             // accepted connections per member
	MaxRelayed     = 256             // relayed connections per member, counted separately
	MaxJoining     = 16              // connections of joining nodes
	acceptQueue    = 32              // connections per stream type waiting for Accept
	keepAlive      = 25 * time.Second
)

// Request limits.
const (
	MaxBody   = 4 << 20          // bytes in a request or response body
	MaxMethod = 64               // bytes in a method name
	CallTime  = 30 * time.Second // timeout for a call, and for transferring one frame
	LateTime  = 5 * time.Second  // wait for a late response before closing its connection
	IdleTime  = 2 * time.Minute  // idle timeout of a pooled connection
	ReuseTime = IdleTime / 2     // how long a client keeps a pooled connection
	MaxCalls  = 48               // concurrent calls per node, well below MaxPerMember; others wait
	MaxDials  = 12               // concurrent dials per node, well below MaxPerAddress
	MaxIdle   = MaxCalls         // pooled connections per node; with fewer, most calls under load would need a handshake
)
