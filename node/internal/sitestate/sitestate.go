// Package sitestate describes the cluster's sites, and predicts the effect of losing one.
package sitestate

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// Cluster is one node's view of the cluster. It refers to sites by ID.
type Cluster struct {
	Sites    fax.Sites
	Servers  []Server
	Trunks   []trunkstate.Trunk
	Plan     []fax.PlanRule
	Calls    []Call
	Refusals []string // of a server without a quorum
	Warnings []string // about the votes
	// Direct reports whether two servers reach each other without a relay. Nil means that all do.
	Direct func(a, b string) bool
	// Far reports whether the round trip between two servers is very long. Nil means that none is.
	Far func(a, b string) bool
}

// Server is the state of a member.
type Server struct {
	fax.NodeStatus
	RoundTrip time.Duration // to the nearest other site
	Rate      int64         // estimated upstream in bytes per second; 0 if the link is not measured
	Detached  bool          // it responds, but is not connected to the leader
	Failing   []string      // the servers to or from which its connections keep failing
	Collects  bool          // it is at a branch, and gets the second copies of the only main site

	Responded bool // the following fields are valid
	Version   string
	Owed      int // documents that it has yet to copy elsewhere
	SendsMail bool
}

// Apart reports whether the server runs without the cluster.
func (s Server) Apart() bool { return s.Detached || s.Alone != 0 }

// works reports whether the server runs, and is not suspended because of its disk.
func (s Server) works() bool { return s.Alive && s.Room != presence.NoRoom }

// Site is the state of a site.
type Site struct {
	Name    string // "" for the servers without a site
	Branch  bool
	Servers []Server
	Link    Link
	Outage  Outage

	ClusterWarnings []string // Cluster.Warnings, the same for every site
}

// List returns the sites, followed by the servers without one, if any.
func (c Cluster) List() (list []Site) {
	for _, site := range append(slices.Clone(c.Sites), fax.Site{}) {
		servers := filter(c.Servers, func(s Server) bool { return site.HasName(s.Node.Site) })
		if site.ID != "" || len(servers) > 0 {
			list = append(list, Site{site.Name, site.Branch, servers, c.link(servers), c.Outage(site), c.Warnings})
		}
	}
	return list
}

func filter(servers []Server, keep func(Server) bool) []Server {
	return slices.DeleteFunc(slices.Clone(servers), func(s Server) bool { return !keep(s) })
}
