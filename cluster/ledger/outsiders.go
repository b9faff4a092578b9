package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// An outsider is a person who has a received fax only because somebody sent it to them, and who is in none of its
// departments. Since Revision9, an outsider whose task has ended does not follow the fax into a part or to another
// department.

// outsiders returns the outsiders of the fax. A part may have inherited some without their links.
func (g *taskGraph) outsiders() []owner {
	inherits := g.f.PartOf != "" && len(g.d.existingDepartments(g.f.recipients())) > 0
	return filter(g.f.recipients(), func(o owner) bool {
		return o.isPerson() && len(g.teamsOf(o)) == 0 && !g.f.isDeputy(o.Name) && (inherits || len(g.questionsTo(o)) > 0)
	})
}

// formerOutsiders returns the outsiders of f who neither hold nor await a task. It omits the account by, those
// whose deputy that is, and their askers, who get the tasks that by makes.
func (d *delta) formerOutsiders(f *receivedRecord, by string) []owner {
	if !d.usesRevision9() {
		return nil
	}
	v := d.viewOf(f, Worker{Account: by})
	involved := slices.Clone(v.people)
	for _, l := range v.linksAbove(v.people...) {
		involved = append(involved, l.from)
	}
	return filter(v.outsiders(), func(o owner) bool { return !v.isOpen(o) && !containsOwner(involved, o) && !containsOwner(v.away, o) })
}

// Outsiders returns the outsiders of a received fax from whom a member of its departments may take it back. It omits
// those who work on it for somebody else.
func (l *Ledger) Outsiders(id, member string) ([]string, error) {
	return query(l.view, func(d *delta) []string {
		f := load[receivedRecord](d, inReceived, id)
		if f == nil {
			return nil
		}
		v := d.viewOf(f, Worker{Account: member})
		others := filter(v.homes(), func(home owner) bool { return !containsOwner(v.teams, home) && !home.is(v.self) })
		return namesOf(filter(v.outsiders(), func(o owner) bool {
			forOthers := slices.ContainsFunc(v.linksAbove(o), func(l taskLink) bool { return containsOwner(others, l.from) })
			return len(v.teams) > 0 && !(v.isOpen(o) && forOthers)
		}))
	})
}

// withdrawParts takes the parts of f from those of its former outsiders who got them only with f.
func (c WithdrawFax) withdrawParts(d *delta, f *receivedRecord, outsiders []owner) {
	for _, e := range d.timelineOf(refReceived + f.ID).Entries {
		for _, id := range e.Parts {
			part, t := load[receivedRecord](d, inReceived, id), d.timelineOf(refReceived+id)
			inherited := func(o owner) bool {
				named := func(e timelineEntry) bool { return e.Action == fax.ActionSend && fax.Names(e.To, o.Name) && !e.Undone }
				return part != nil && part.isFor(o) && !d.inTeam(part, o) && !slices.ContainsFunc(t.Entries, named)
			}
			if names := namesOf(filter(outsiders, inherited)); len(names) > 0 {
				_, _ = WithdrawFax{ID: id, Accounts: names, Reopen: true, By: c.By, Node: c.Node, At: c.At}.apply(d) // they all have the part
			}
		}
	}
}
