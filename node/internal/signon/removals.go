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
				"to restore the membership, remove it, wait for a synchronization, and add it again", entry.DN, r.Group))
		}
	}
	slices.Sort(groups)
	return groups, warnings
}

// noteRemovals records which known removals the server has replicated. It reports whether the server
// has dropped a membership that the ledger still has.
func (p *plan) noteRemovals(people []directory.Person) (dropped bool) {
	for _, entry := range people {
		for _, r := range p.known[entry.ID].Removals {
			key := removal{entry.ID, r}
			p.listing.shown[key] = p.hasShown(key) || p.members.Excludes(entry, r.Group)
		}
		for _, group := range p.known[entry.ID].MemberOf {
			dropped = dropped || p.previous != nil && p.members.Excludes(entry, group) && slices.Contains(p.previous.members.Of(entry), group)
		}
	}
	return dropped
}
