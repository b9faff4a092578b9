package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// OriginName returns the argument of Origin for a session or API token that began at the named node. If that node
// has been removed since, it is NAME@TIME, with the time of the removal, because another node may take the name.
func (l *Ledger) OriginName(name string, began fax.Millis) string {
	for _, r := range l.removals(name) {
		if began != 0 && r.At >= began {
			return r.originName()
		}
	}
	return name
}

func (r Removed) originName() string { return fmt.Sprintf("%s@%d", r.Name, r.At) }

// removals returns the removals of a name or OriginName that have recorded a site or location, oldest first.
func (l *Ledger) removals(name string) []Removed {
	removed, _ := l.Removed() // nothing can be submitted either if the ledger is unreadable
	removed = slices.DeleteFunc(removed, func(r Removed) bool {
		return r.Name != name && r.originName() != name || r.Site == "" && r.Location.IsZero()
	})
	slices.SortFunc(removed, func(a, b Removed) int { return cmp.Compare(a.At, b.At) })
	return removed
}

// Origin returns the site and location of the sessions and API tokens that began at the named node. Those of a
// removed node stay with its site, and follow the site's location unless its servers differ in that.
// The result is zero if the site is unknown, or the ledger cannot be read.
func (l *Ledger) Origin(name string) fax.Node {
	if n, err := l.Node(name); err == nil || name == "" {
		return n
	}
	removed := l.removals(name)
	members, err := l.Nodes()
	if len(removed) == 0 || err != nil {
		return fax.Node{}
	}
	last := removed[len(removed)-1]
	if n, err := l.Node(last.Name); err == nil && n.Site == "" && last.Site == "" { // a replacement in a cluster without sites
		return n
	}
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
