package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A webhook gets the events of every fax by the right of the administrator who added it. That
// right is checked for each delivery. While it is missing the events stay queued, so that a
// successor loses none.
//
// A webhook may instead belong to an application. It then gets only the events of the faxes that this
// account sees, and alarms only with the right to audit.

// suspended reports whether the author of a webhook is no longer an enabled administrator or application.
func (d *delta) suspended(r webhookRecord) bool {
	if r.Owner() == "" {
		return false
	}
	a := load[accountRecord](d, inAccounts, fax.Fold(r.Owner()))
	if a == nil || a.Born != r.Born && (r.Born != 0 || a.Account.Created > r.At) { // removed, or a namesake
		return true
	}
	return a.Account.Disabled() || !a.Account.Program && !d.rights(a).Has(fax.MayAdminister)
}

// owningProgram returns the application's account whose sight limits a webhook, or nil. Callbacks need no
// limit, because the sender of each fax asks for them.
func (d *delta) owningProgram(r webhookRecord) *accountRecord {
	if r.Born == 0 || r.Callbacks {
		return nil
	}
	a := load[accountRecord](d, inAccounts, fax.Fold(r.Owner()))
	if a == nil || a.Born != r.Born || !a.Account.Program {
		return nil
	}
	return a
}

// programSees reports whether a stored fax is within the access of an application, even while that is blocked.
func (d *delta) programSees(a *accountRecord, id string) bool {
	rights := a.Account.Rights
	if f := load[receivedRecord](d, inReceived, id); f != nil {
		return rights&(fax.MaySeeReceived|fax.MaySeeAll) != 0 || containsOwner(f.recipients(), a.owner()) || d.inTeam(f, a.owner())
	}
	j := load[jobRecord](d, inJobs, id)
	return j != nil && (rights.Has(fax.MaySeeAll) || j.owner().is(a.owner()) || rights.Has(fax.MaySendForOthers) && j.hasAgent(a.Born))
}

// programSaw is programSees for the state before the command.
func (d *delta) programSaw(a *accountRecord, id string) bool {
	return d.before().programSees(a, id)
}

// ownerMayGet reports whether the owner of a webhook may get an event.
func (d *delta) ownerMayGet(r webhookRecord, e fax.Event) bool {
	a := d.owningProgram(r)
	switch {
	case a == nil:
		return true
	case e.Kind.AboutAlarm():
		return a.Account.Rights.Has(fax.MayAudit)
	case e.Kind == fax.EventWithdrawn, e.Kind == fax.EventDeleted:
		return d.programSaw(a, e.Fax) && !d.programSees(a, e.Fax)
	}
	return d.programSees(a, e.Fax) && (e.AnswerTo == "" || d.programSees(a, e.AnswerTo))
}

// addressAll returns queued events with the details of their webhook.
func (d *delta) addressAll(r webhookRecord, events []Delivery) []Delivery {
	a := d.owningProgram(r)
	for i, one := range events {
		one.Hidden = a != nil && !d.programSees(a, one.Fax()) || r.Department != "" && !r.covers(d.departmentsOfFax(one.Fax()))
		one.Event.Event = d.currentEvent(one.Event.Event)
		if one.Hidden {
			one.Event.Event = one.Event.Event.WithoutComment(fax.OmittedComment)
		}
		one.Deleted = load[deletedRecord](d, inDeleted, refJob+one.Event.Event.Fax).resultFor(r)
		events[i] = r.address(one)
	}
	return events
}

// dropWebhooksOfProgram removes the webhooks of an application that is being deleted. Nothing would limit them.
func (d *delta) dropWebhooksOfProgram(a *accountRecord, s stamp) error {
	for _, r := range all[webhookRecord](d, inWebhooks) {
		if a.Account.Program && r.Born == a.Born {
			if _, err := (DropDestination{Name: r.Name, By: s.by, Node: s.node, At: s.at}).apply(d); err != nil {
				return err
			}
		}
	}
	return nil
}

// WebhooksOfProgram returns the names of the webhooks that belong to the named application.
func (l *Ledger) WebhooksOfProgram(account string) ([]string, error) {
	return query(l.view, func(d *delta) (names []string) {
		for _, r := range all[webhookRecord](d, inWebhooks) {
			if d.owningProgram(r) != nil && fax.Fold(r.Owner()) == fax.Fold(account) {
				names = append(names, r.Name)
			}
		}
		return names
	})
}

// activeWebhooks returns the webhooks that are not suspended.
func (d *delta) activeWebhooks() []webhookRecord {
	return slices.DeleteFunc(all[webhookRecord](d, inWebhooks), d.suspended)
}

// OrphanedDestinations returns the suspended webhooks: those whose account is
// disabled, removed or no longer an administrator.
func (l *Ledger) OrphanedDestinations() (orphans []fax.Destination, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, r := range all[webhookRecord](d, inWebhooks) {
			if d.suspended(r) {
				r.By, r.Program = r.Owner(), d.owningProgram(r) != nil
				orphans = append(orphans, r.Destination)
			}
		}
	})
	return orphans, err
}
