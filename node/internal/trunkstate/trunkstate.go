// Package trunkstate describes the cluster's SIP trunks to the front ends.
package trunkstate

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// State is the condition of a Trunk or a Server.
type State string

// The values of State.
const (
	Working     State = "working"
	Suspect     State = "suspect" // outgoing calls keep failing
	Down        State = "down"
	Unused      State = "unused"      // of a Trunk: it is stored, but no server runs it
	Standby     State = "standby"     // of a Server: another holds the registration
	Unreachable State = "unreachable" // of a Server
)

// Trunk is one account at a carrier or PBX.
type Trunk struct {
	Name    string
	Section string           // such as LINE1; "" if the trunk is only in the servers' files
	Scope   fax.SettingScope // for which the account is stored
	State   State
	Fault   string // the cause of Down, if it is known
	Holder  string // the node that registers, as last committed; "" without registration
	Servers []Server
	Refused []Refused // sorted by address
}

// Refused is a call to one of a trunk's numbers that a node has ignored, because it came from an unknown address.
type Refused struct {
	Node, Address, Number string
	At                    fax.Millis // later calls update it only every few days
}

// Server is a node with a line on a trunk.
type Server struct {
	Node, Line string
	State      State
	Fault      string // the cause of Down
}

// Carried reports whether c was a call on t.
func (t Trunk) Carried(c calls.Call) bool {
	return slices.ContainsFunc(t.Servers, func(s Server) bool { return s.Node == c.Node && s.Line == c.Line })
}

// Add adds a server. A trunk has the state of its best server.
func (t *Trunk) Add(s Server) {
	t.Servers = append(t.Servers, s)
	switch {
	case s.State == Working, s.State == Suspect && t.State == Down:
		t.State, t.Fault = s.State, ""
	case t.State == Down && t.Fault == "":
		t.Fault = s.Fault
	}
}
