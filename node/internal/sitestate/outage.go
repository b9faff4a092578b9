package sitestate

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// Outage is the effect of separating a site from the others, while the servers and lines that are
// down stay down. It assumes that each side still reaches its carrier, PBX and mail server.
type Outage struct {
	Total  bool // no other site has a working server
	Others Side // whether the site is lost or cut off
	Inside Side // if it is cut off

	Refusals []string // on each side that has no quorum

	// If it is lost:
	Numbers   []string // are no longer answered; a line without a number is given as NODE/LINE
	Documents int      // may have no copy elsewhere
}

// Side lists the services that stop on one side of a partition.
type Side struct {
	NoQuorum   bool
	NoMail     bool     // only the other side can send mail
	CannotSend []string // servers whose faxes find no line or no disk space
	Rules      []string // dial plan rules whose faxes wait for lines that this side lacks
}

// Outage predicts the effect of losing a site, or the connection to it.
func (c Cluster) Outage(site fax.Site) Outage {
	inside := filter(c.Servers, func(s Server) bool { return s.Alive && site.HasName(s.Node.Site) })
	others := filter(c.Servers, func(s Server) bool { return s.Alive && !site.HasName(s.Node.Site) })
	o := Outage{Total: !slices.ContainsFunc(others, Server.works), Others: c.side(others, inside), Inside: c.side(inside, others)}
	o.Refusals = c.Refusals
	for _, s := range inside {
		o.Documents += s.Owed
	}
	remaining := c.lines(others)
	for _, l := range c.lines(inside) {
		replaces := func(other line) bool {
			return l.trunk != "" && other.trunk == l.trunk || strings.HasPrefix(l.Number, "+") && other.Number == l.Number
		}
		if number := cmp.Or(l.Number, l.Node+"/"+l.Name); !slices.ContainsFunc(remaining, replaces) && !slices.Contains(o.Numbers, number) {
			o.Numbers = append(o.Numbers, number)
		}
	}
	return o
}

// side predicts the state of the servers here without those beyond.
func (c Cluster) side(here, beyond []Server) (side Side) {
	mails := func(s Server) bool { return s.SendsMail }
	dials := func(l line) bool { return l.State != "answer-only" }
	led := c.withQuorum(filter(here, Server.works))
	side.NoQuorum = len(led) == 0
	side.NoMail = slices.ContainsFunc(beyond, mails) && !slices.ContainsFunc(here, mails)
	near := c.lines(led)
	for _, s := range here {
		usable := near
		if !slices.ContainsFunc(led, func(l Server) bool { return l.Node.Name == s.Node.Name }) { // an island has only its own lines
			usable = c.lines([]Server{s})
		}
		if !slices.ContainsFunc(usable, dials) || !(presence.Load{Room: s.Room}).Stores() {
			side.CannotSend = append(side.CannotSend, s.Node.Name)
		}
	}
	if side.NoQuorum { // an island does not wait for the lines that a rule names
		return side
	}
	var nodes []fax.Node
	for _, s := range c.Servers {
		nodes = append(nodes, s.Node)
	}
	for _, r := range dialplan.New(dialplan.Source{Rules: c.Plan, Nodes: nodes}).Rules() {
		named := func(l line) bool { return dials(l) && r.Places.Has(l.Node, l.Name, l.Site) }
		if r.NamesLines() && !r.Gone && r.Down == fax.Stay && !slices.ContainsFunc(near, named) {
			side.Rules = append(side.Rules, r.Name)
		}
	}
	return side
}

// withQuorum returns those of the servers that would have a leader, if there were no others. A
// server reaches its leader directly or through one relay.
func (c Cluster) withQuorum(servers []Server) (led []Server) {
	votes := func(s Server) bool { return s.Voter }
	direct := func(a, b Server) bool {
		return c.Direct == nil || a.Node.Name == b.Node.Name || c.Direct(a.Node.Name, b.Node.Name)
	}
	for _, leader := range filter(servers, votes) {
		reached := filter(servers, func(s Server) bool {
			return slices.ContainsFunc(servers, func(relay Server) bool { return direct(leader, relay) && direct(relay, s) })
		})
		if 2*len(filter(reached, votes)) > len(filter(c.Servers, votes)) && len(reached) > len(led) {
			led = reached
		}
	}
	return led
}

// line is a line with the name of its trunk, if it has one.
type line struct {
	fax.LineState
	trunk string
}

// lines returns the lines of servers that work, or would work after taking over their trunk.
func (c Cluster) lines(servers []Server) (lines []line) {
	for _, s := range filter(servers, Server.works) {
		for _, state := range s.Lines {
			l := line{LineState: state}
			l.Site = s.Node.Site
			for _, t := range c.Trunks {
				if i := slices.IndexFunc(t.Servers, func(at trunkstate.Server) bool { return at.Node == l.Node && at.Line == l.Name }); i >= 0 {
					if l.trunk = t.Name; t.Servers[i].State == trunkstate.Standby {
						l.State = "free"
					}
				}
			}
			if l.State != "down" {
				lines = append(lines, l)
			}
		}
	}
	return lines
}
