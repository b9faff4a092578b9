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

// mayTakeBack reports whether the homes may take the fax from an outsider: one of them has it, and the outsider is not
// working on it for another home.
func (g *taskGraph) mayTakeBack(homes []owner, outsider owner) bool {
	others := filter(g.homes(), func(home owner) bool { return !containsOwner(homes, home) })
	forOthers := slices.ContainsFunc(g.linksAbove(outsider), func(l taskLink) bool { return containsOwner(others, l.from) })
	return slices.ContainsFunc(homes, g.has) && !(g.isOpen(outsider) && forOthers)
}

// Outsiders returns the accounts from which a member may take back a received fax of the member's departments.
func (l *Ledger) Outsiders(id, member string) ([]string, error) {
	return query(l.view, func(d *delta) []string {
		f := load[receivedRecord](d, inReceived, id)
		if f == nil {
			return nil
		}
		v := d.viewOf(f, Worker{Account: member})
		return namesOf(filter(v.outsiders(), func(o owner) bool { return v.mayTakeBack(v.teams, o) }))
	})
}

// withdrawParts takes the parts of f from those outsiders among accounts who got them only with f. It does so as far as
// the author's departments, or else the other recipients of f, may take each part back.
func (c WithdrawFax) withdrawParts(d *delta, f *receivedRecord, accounts []owner) {
	v := d.viewOf(f, Worker{Account: actionOf(c).account()})
	outsiders, homes := v.outsiders(), v.teams
	if len(homes) == 0 {
		homes = filter(f.recipients(), func(o owner) bool { return !containsOwner(outsiders, o) })
	}
	for _, e := range d.timelineOf(refReceived + f.ID).Entries {
		for _, id := range e.Parts {
			part, t := load[receivedRecord](d, inReceived, id), d.timelineOf(refReceived+id)
			if part == nil {
				continue
			}
			inherited := func(o owner) bool {
				sent := func(e timelineEntry) bool { return e.Action == fax.ActionSend && fax.Names(e.To, o.Name) && !e.Undone }
				return containsOwner(outsiders, o) && part.isFor(o) && !d.inTeam(part, o) && !slices.ContainsFunc(t.Entries, sent)
			}
			names := namesOf(filter(accounts, func(o owner) bool { return inherited(o) && v.graphOf(part).mayTakeBack(homes, o) }))
			if len(names) > 0 {
				_, _ = WithdrawFax{ID: id, Accounts: names, Reopen: true, By: c.By, Node: c.Node, At: c.At}.apply(d) // they all have it
			}
		}
	}
}
