// Package trunkstate describes the cluster's SIP trunks, from the stored settings, the ledger and
// the states of the lines.
package trunkstate

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/queue"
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
}

// Server is a node with a line on a trunk.
type Server struct {
	Node, Site, Line string
	State            State
	Fault            string // the cause of Down
}

// Carried reports whether c was a call on t.
func (t Trunk) Carried(c calls.Call) bool {
	return slices.ContainsFunc(t.Servers, func(s Server) bool { return s.Node == c.Node && s.Line == c.Line })
}

// Survives reports whether a server outside site runs t, or can take it over.
func (t Trunk) Survives(site string) bool {
	return slices.ContainsFunc(t.Servers, func(s Server) bool {
		return fax.Fold(s.Site) != fax.Fold(site) && s.State != Down && s.State != Unreachable
	})
}

// Cluster is the input of List.
type Cluster struct {
	Settings []ledger.SettingValue // sorted by Key
	Nodes    []fax.Node
	Trunks   []ledger.Trunk
	Lines    []fax.LineState // of the live nodes
}

// List returns the trunks that servers run, followed by the unused ones.
func (c Cluster) List() (all []Trunk) {
	lines, used := fax.MergeChannels(c.Lines), map[account]bool{}
	for _, record := range c.Trunks {
		t := Trunk{Name: record.Name, Holder: record.Holder, State: Down}
		for _, l := range record.Lines {
			a := c.accountOf(l.Node, strings.ToUpper(l.Line))
			if used[a] = true; t.Section == "" {
				t.Section, t.Scope = a.section, a.scope
			}
			t.add(c.server(l, lines))
		}
		all = append(all, t)
	}
	return append(all, c.unused(used)...)
}

// add adds a server. A trunk has the state of its best server.
func (t *Trunk) add(s Server) {
	t.Servers = append(t.Servers, s)
	switch {
	case s.State == Working, s.State == Suspect && t.State == Down:
		t.State, t.Fault = s.State, ""
	case t.State == Down && t.Fault == "":
		t.Fault = s.Fault
	}
}

func (c Cluster) server(l ledger.TrunkLine, lines []fax.LineState) Server {
	s := Server{Node: l.Node, Site: c.siteOf(l.Node), Line: l.Line, State: Working}
	switch i := slices.IndexFunc(lines, func(x fax.LineState) bool { return x.Node == l.Node && x.Name == l.Line }); {
	case i < 0:
		s.State = Unreachable
	case lines[i].State == "down":
		s.State, s.Fault = Down, lines[i].Fault
	case lines[i].Fault == fax.FaultStandby:
		s.State = Standby
	case lines[i].Fault == queue.FaultSuspect:
		s.State = Suspect
	}
	return s
}

// AfterTakeover returns lines as they will be once a node on standby has replaced each holder that
// is lost or drained. A holder that reports a fault stays: a node that could do better would have
// replaced it within seconds.
func AfterTakeover(trunks []ledger.Trunk, lines []fax.LineState) []fax.LineState {
	lines = slices.Clone(lines)
	for _, t := range trunks {
		stays := func(l fax.LineState) bool {
			lost := l.State == "down" && (l.Fault == "" || l.Drained())
			return l.Node == t.Holder && t.Has(l.Node, l.Name) && !lost
		}
		if slices.ContainsFunc(lines, stays) {
			continue
		}
		for i, l := range lines {
			if l.Fault == fax.FaultStandby && t.Has(l.Node, l.Name) {
				lines[i].State, lines[i].Fault = "free", ""
			}
		}
	}
	return lines
}
