package ledger

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// An account has a fax as a member if it took the fax, or was given it, while in one of the fax's
// departments. Unlike other assignments, such a one ends with the membership.

// stamp states who made a change, at which node and when.
type stamp struct {
	by, node string
	at       fax.Millis
}

func (s stamp) entry(what, object, detail string) fax.Activity {
	return fax.Activity{At: s.at, Who: who(s.by, s.node), Node: s.node, What: what, Object: object, Detail: detail}
}

// hasAsMember also recognizes the assignments of earlier releases, which stored no AsMembers.
func (f *receivedRecord) hasAsMember(o owner) bool {
	return fax.Names(f.AsMembers, o.Name) || f.isClaimant(o.Name) || fax.Fold(f.Taker) == fax.Fold(o.Name)
}

func (f *receivedRecord) isClaimant(name string) bool {
	return fax.Names(f.CoClaimants, name) || fax.Fold(f.Claimant) == fax.Fold(name)
}

// existingDepartments returns the departments among cabinets that have not been removed.
func (d *delta) existingDepartments(cabinets []owner) (found []*departmentRecord) {
	for _, o := range cabinets {
		if name, ok := o.departmentName(); ok {
			if r := load[departmentRecord](d, inDepartments, fax.Fold(name)); r != nil && r.Born == o.Born {
				found = append(found, r)
			}
		}
	}
	return found
}

// DepartmentsOfFax returns the departments of a received or outgoing fax that still exist.
func (l *Ledger) DepartmentsOfFax(id string) ([]string, error) {
	return query(l.view, func(d *delta) []string {
		var cabinets []owner
		if f := load[receivedRecord](d, inReceived, id); f != nil {
			cabinets = f.owners()
		} else if j := load[jobRecord](d, inJobs, id); j != nil {
			cabinets = j.owners()
		}
		return namesOfDepartments(d.existingDepartments(cabinets))
	})
}

// inTeam reports whether an account is a member of one of the departments of f.
func (d *delta) inTeam(f *receivedRecord, o owner) bool {
	return slices.ContainsFunc(d.existingDepartments(f.owners()), func(r *departmentRecord) bool { return r.indexOf(o) >= 0 })
}

// admit returns those of the accounts that c adds to f, and notes those that get it as members. They
// must still be in one of the fax's departments; a merge skips and reports one who is not.
func (c AssignFax) admit(d *delta, f *receivedRecord, accounts []owner) (added []owner, err error) {
	author := d.actor(actionOf(c).account())
	for _, o := range accounts {
		// At a merge, the memberships that the author saw decide.
		member := (d.merging() || d.inTeam(f, o)) && d.saw("worker", f.ID, o.prefix())
		reason := fax.ConflictChanged
		if member && o.is(author) && d.saw("departments", f.ID, fmt.Sprint(f.DepBorn)) {
			reason = fax.ConflictAccount // the fax has not moved, so only the author can have
		}
		switch {
		case f.isFor(o) && (!f.isDeputy(o.Name) || o.is(author)): // only somebody else can give a deputy the fax for good
		case !d.usesRevision6() || !member && !c.Claim && !(o.is(author) && f.isClaimant(o.Name)):
			added = append(added, o)
		case d.inTeam(f, o):
			added, f.AsMembers = append(added, o), append(f.AsMembers, o.Name)
		case d.merging():
			d.conflict(reason, f.ID)
			f.forget(o)
			d.store(inReceived, f.ID, *f)
		default:
			return nil, fax.Errorf(fax.Conflict, "the account %s is no longer in the department of this fax", o.Name)
		}
	}
	f.Deputies = slices.DeleteFunc(f.Deputies, func(x deputation) bool { return fax.Names(namesOf(added), x.Deputy.Name) })
	return added, nil
}

// editFaxesOf calls edit for each received fax in some trays of an account, and stores those for which
// it returns true.
func (d *delta) editFaxesOf(account owner, in []fax.Tray, edit func(*receivedRecord) bool) {
	for _, t := range in {
		prefix := drawerPrefix(account.tray(t))
		for _, key := range d.keys(inDrawers, prefix) {
			if f := load[receivedRecord](d, inReceived, key[len(prefix)+8:]); f != nil {
				if before := f.location(); edit(f) {
					d.storeMoved(f, before)
				}
			}
		}
	}
}
