package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Origin returns the site and location of the sessions and API tokens that began at the named node. Those of a
// removed node stay with its site, and follow the site's location unless its servers differ in that.
// The result is zero if the site is unknown, or the ledger cannot be read.
func (l *Ledger) Origin(name string) fax.Node {
	if n, err := l.Node(name); err == nil || name == "" {
		return n
	}
	removed, removedErr := l.Removed()
	members, membersErr := l.Nodes()
	removed = slices.DeleteFunc(removed, func(r Removed) bool { return r.Name != name || r.Site == "" && r.Location.IsZero() })
	if len(removed) == 0 || cmp.Or(removedErr, membersErr) != nil {
		return fax.Node{}
	}
	last := slices.MaxFunc(removed, func(a, b Removed) int { return cmp.Compare(a.At, b.At) })
	if now := locationsAt(last.Site, members); len(now) == 1 && !last.OwnLocation {
		last.Location = now[0]
	}
	return fax.Node{Name: name, Site: last.Site, Location: last.Location}
}

// locationsAt returns the distinct locations that the servers of a named site have published.
func locationsAt(site string, members []fax.Node) (locations []fax.Location) {
	for _, n := range members {
		if site != "" && fax.Fold(n.Site) == fax.Fold(site) && !n.Location.IsZero() && !slices.Contains(locations, n.Location) {
			locations = append(locations, n.Location)
		}
	}
	return locations
}
