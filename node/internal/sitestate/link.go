package sitestate

import (
	"slices"
	"time"
)

// LinkState is the state of a site's connection to the other sites.
type LinkState int

// The states of a link.
const (
	Connected  LinkState = iota
	Slow                 // no server of the site responds promptly
	Unreliable           // connections fail in one direction, to some servers, or again and again
	CutOff               // the site's servers run without the cluster
	Isolated             // the observer reaches no other site: it is cut off, or they are down
	Silent               // no server can be reached: the site is either cut off or down
	Unknown              // the observer works alone, or gets no response from any other site
	DiskFault            // the site responds, but its servers are suspended
)

// Link describes a site's connection to the other sites.
type Link struct {
	State     LinkState
	RoundTrip time.Duration // to the nearest other site; 0 if it is not measured
	Failing   []string      // if Unreliable: the servers at the other end
	Out, In   bool          // a fax of this site is on another site's line, or the reverse
}

// Call is a fax that one server has accepted and one is sending.
type Call struct{ Accepted, Sending string }

// link returns the link of the site that has these servers.
func (c Cluster) link(servers []Server) (l Link) {
	here := func(name string) bool {
		return slices.ContainsFunc(servers, func(s Server) bool { return s.Node.Name == name })
	}
	live := filter(servers, func(s Server) bool { return s.Alive })
	beyond := filter(c.Servers, func(s Server) bool { return s.Alive && !here(s.Node.Name) })
	for _, s := range live {
		if s.Rate > 0 && (l.RoundTrip == 0 || s.RoundTrip < l.RoundTrip) {
			l.RoundTrip = s.RoundTrip
		}
		l.Failing = append(l.Failing, slices.DeleteFunc(slices.Clone(s.Failing), here)...)
	}
	slices.Sort(l.Failing)
	l.Failing = slices.Compact(l.Failing)
	prompt := func(s Server) bool {
		near := func(other Server) bool { return c.Far == nil || !c.Far(s.Node.Name, other.Node.Name) }
		return s.Responded && (len(beyond) == 0 || slices.ContainsFunc(beyond, near))
	}
	_, onlyVotersLack := MissingVoters(Statuses(c.Servers))
	switch {
	case len(live) == 0 && !onlyVotersLack && slices.ContainsFunc(beyond, func(s Server) bool { return s.Alone != 0 }):
		return Link{State: Unknown}
	case len(live) == 0:
		return Link{State: Silent}
	case !slices.ContainsFunc(live, Server.works):
		return Link{State: DiskFault}
	case len(beyond) > 0 && !slices.ContainsFunc(beyond, Server.works): // the link is not why this site works alone
	case !onlyVotersLack && !slices.ContainsFunc(live, func(s Server) bool { return !s.Apart() }):
		if len(beyond) == 0 {
			return Link{State: Isolated}
		}
		return Link{State: CutOff}
	case c.unanswered() && slices.ContainsFunc(live, func(s Server) bool { return s.Responded }):
		return Link{State: Isolated}
	case c.unanswered():
		return Link{State: Unknown}
	case len(l.Failing) > 0:
		l.State = Unreliable
	case !slices.ContainsFunc(live, prompt):
		l.State = Slow
	}
	for _, call := range c.Calls {
		l.Out = l.Out || here(call.Accepted) && !here(call.Sending)
		l.In = l.In || here(call.Sending) && !here(call.Accepted)
	}
	return l
}

// unanswered reports whether only the observer's site has responded, although several others count as live.
// The fault is then more likely its own than theirs.
func (c Cluster) unanswered() bool {
	live, responded := map[string]bool{}, map[string]bool{}
	for _, s := range filter(c.Servers, func(s Server) bool { return s.Alive }) {
		live[s.Node.Site] = true
		if s.Responded {
			responded[s.Node.Site] = true
		}
	}
	return len(live) > 2 && len(responded) == 1
}
