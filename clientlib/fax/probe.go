package fax

import (
	"fmt"
	"net/netip"
)

// Reach is the outcome of a node's attempt to connect to a client's notification port.
type Reach string

// Probe outcomes.
const (
	ReachOpen      Reach = "open"        // connected and mutually authenticated
	ReachRefused   Reach = "refused"     // connection refused
	ReachSilent    Reach = "silent"      // connection timed out
	ReachNoWay     Reach = "unreachable" // host or network unreachable
	ReachStranger  Reach = "stranger"    // something other than the client answered
	ReachForbidden Reach = "not-dialled" // nodes do not connect to such addresses
	ReachUnasked   Reach = "unasked"     // the probing node could not be contacted
)

// Probe is the result of a test connection from a node to a client's notification port.
type Probe struct {
	Node    string `msgpack:"d" json:"node"`           // the node that connected
	Seen    string `msgpack:"s" json:"seen"`           // the client's host:port as seen by the session's node
	Dialled string `msgpack:"a" json:"dialled"`        // the host:port that was dialled
	Reach   Reach  `msgpack:"r" json:"reach"`          // outcome: open, refused, silent, unreachable, stranger, not-dialled or unasked
	Took    int64  `msgpack:"m" json:"took_ms"`        // duration in ms
	Text    string `msgpack:"x,omitempty" json:"text"` // the system's error message
	Got     Millis `msgpack:"g,omitempty" json:"-"`    // when the request arrived, by the node's clock
	Left    Millis `msgpack:"l,omitempty" json:"-"`    // when the response was sent, by the node's clock
}

// Missing explains why a node could not connect to clientAddr, and names the firewall rule or
// port mapping that is needed. It returns "" for ReachOpen.
func (r Reach) Missing(node string, clientAddr netip.AddrPort) string {
	rule := fmt.Sprintf("from %s to %s, TCP port %d", node, clientAddr.Addr(), clientAddr.Port())
	switch r {
	case ReachOpen:
		return ""
	case ReachRefused:
		return fmt.Sprintf("%s refused the connection to TCP port %d: "+
			"if it is a router, map that port to the client's machine; "+
			"if it is the client's machine, its firewall rejects the connection or the client has exited. "+
			"Allow traffic %s",
			clientAddr.Addr(), clientAddr.Port(), rule)
	case ReachSilent:
		return fmt.Sprintf("the connection to %s timed out: a firewall drops it, or a router has no mapping for the port. Allow traffic %s", clientAddr, rule)
	case ReachNoWay:
		return fmt.Sprintf("%s is unreachable: a route is missing, or a firewall rejects the connection. Allow traffic %s", clientAddr.Addr(), rule)
	case ReachStranger:
		return fmt.Sprintf("something other than the client answers at %s: "+
			"the port is mapped to another machine or program. "+
			"Map TCP port %d of %s to the port that the client listens on",
			clientAddr, clientAddr.Port(), clientAddr.Addr())
	case ReachForbidden:
		return fmt.Sprintf("nodes refuse to connect to the client address %s: choose another notification port, or log in from an address that identifies the same machine for all nodes", clientAddr)
	case ReachUnasked:
		return fmt.Sprintf("the node that you are logged in to could not contact node %s: check the ports between the nodes, UDP and TCP 7487", node)
	}
	return fmt.Sprintf("the connection to %s ended with an unknown result (%s): this client may be older than the node", clientAddr, string(r))
}
