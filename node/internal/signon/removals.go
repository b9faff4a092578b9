package signon

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// removal is a ledger.Removal of the person with the given ID.
type removal struct {
	id string
	ledger.Removal
}

// membership is that of the person with the given ID in a group.
type membership struct{ id, group string }

// hasShown reports whether the server is known to have replicated r.
func (v *view) hasShown(r removal) bool {
	return r.Read.Server == v.server || v.previous != nil && v.previous.shown[r]
}

// groupsOf returns the sorted groups that the server gives a person. A server gives back a
// membership only if it has shown its removal; each one that is withheld causes a warning.
func (v *view) groupsOf(entry directory.Person, known ledger.ExternalPerson, m directory.Membership) (groups, warnings []string) {
	groups = append(keptGroups(m, known), m.Of(entry)...)
	for _, r := range known.Removals {
		if i := slices.Index(groups, r.Group); i >= 0 && !v.hasShown(removal{entry.ID, r}) {
			groups = slices.Delete(groups, i, i+1)
			warnings = append(warnings, fmt.Sprintf("%s stays out of the group %q, because another directory server has shown the removal; "+
				"if that server is gone and the person belongs in the group, "+
				"remove the membership at the server whose groups count, wait for a synchronization, and add it again", entry.DN, r.Group))
		}
	}
	slices.Sort(groups)
	return groups, warnings
}

// noteRemovals compares the server's groups with the ledger's. It reports whether the server is ahead:
// it has just dropped a membership, or restored one whose removal it has reported.
func (p *plan) noteRemovals(people []directory.Person) (ahead bool) {
	p.listing.dropped, p.unseen = map[membership]bool{}, map[string][]string{}
	compared := p.previous != nil && p.previous.dropped != nil
	for _, entry := range people {
		known := p.known[entry.ID]
		for _, r := range known.Removals {
			key := removal{entry.ID, r}
			p.listing.shown[key] = p.hasShown(key) || p.members.Excludes(entry, r.Group)
			ahead = ahead || r.Read.Server == p.server && slices.Contains(p.members.Of(entry), r.Group)
		}
		for _, group := range known.MemberOf {
			key := membership{entry.ID, group}
			switch {
			case !p.members.Excludes(entry, group):
			case compared && slices.Contains(p.previous.members.Of(entry), group):
				p.listing.dropped[key], ahead = true, true
			case !compared, p.previous.dropped[key], known.Groups.Server == p.server:
				p.listing.dropped[key] = true
			default:
				p.unseen[entry.ID] = append(p.unseen[entry.ID], group)
			}
		}
	}
	return ahead
}
