package ledger

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// accountActions are the actions whose object is an account.
var accountActions = strings.Fields(`
	add-account drop-account block-account unblock-account disable-account sync-account offboard
	link-account unlink-account prepare-link sign-on-refused sign-on-expired
	set-password unlock set-totp drop-totp add-api-token drop-api-token end-tokens
	set-rights set-groups set-helpdesk set-full-name set-mail set-signature remove-signature
	join-department leave-department set-default-department set-deputy end-deputy report-disclosures`)

// person returns the identity of an account for the activity record.
func (d *delta) person(o owner) fax.Participant {
	p := fax.Participant{Account: o.Name, ID: o.Born}
	if r := load[accountRecord](d, inAccounts, fax.Fold(o.Name)); r != nil && r.Born == o.Born {
		p.FullName = r.Account.PersonName()
	}
	return p
}

// identify returns the values of a, completed with its actor, the account that is its object, and
// the other people whom it concerns. It returns nil if there are none, or before Revision7.
func (d *delta) identify(a fax.Activity, people []owner) *fax.ActivityValues {
	if !d.usesRevision7() {
		return nil
	}
	v := *cmp.Or(a.Values, &fax.ActivityValues{})
	if v.Actor.ID == 0 && a.Who != a.Node {
		name, _, _ := strings.Cut(a.Who, "/")
		if actor := d.actor(name); actor.Born != 0 {
			v.Actor = d.person(actor)
		}
	}
	if len(v.People) == 0 && slices.Contains(accountActions, a.What) {
		people = append([]owner{d.owner(a.Object)}, people...)
	}
	for i, o := range people[:min(len(people), fax.MaxAssign)] {
		if o.Born != 0 && !containsOwner(people[:i], o) {
			v.People = append(v.People, d.person(o))
		}
	}
	if a.Values == nil && v.Actor.ID == 0 && len(v.People) == 0 {
		return nil
	}
	return &v
}

// Identify returns a with the people whom its names mean at this node now. Call it for an entry that is
// committed later, when a name may be somebody else's.
func (l *Ledger) Identify(a fax.Activity) fax.Activity {
	a.Values, _ = query(l.view, func(d *delta) *fax.ActivityValues { return d.identify(a, nil) }) // otherwise the commit does it
	return a
}

// ByFormer reports whether the account that acted in a has been removed, so that its name may be
// somebody else's. Of an entry without values, it can tell only if a later account has the name.
func (l *Ledger) ByFormer(a fax.Activity) bool {
	name, _, _ := strings.Cut(a.Who, "/")
	r, err := read[accountRecord](l, inAccounts, fax.Fold(name), "account", name)
	if id := a.Actor().ID; id != 0 {
		return id != r.Born
	}
	return err == nil && a.Who != a.Node && a.At < r.Account.Created
}

// accountsNamed returns the accounts that have the names now.
func (d *delta) accountsNamed(names ...string) (accounts []owner) {
	for _, name := range names {
		accounts = append(accounts, d.owner(name))
	}
	return accounts
}

// sender returns the account that submitted j.
func (j *jobRecord) sender() owner {
	if len(j.Formers) > 0 {
		return j.Formers[0]
	}
	return j.owner()
}

// recordCall records the end of a call or internal delivery of j, which concerns its sender.
func (d *delta) recordCall(j *jobRecord, s stamp, what, detail string) {
	entry := s.entry(what, j.ID, detail)
	entry.Values = &fax.ActivityValues{Number: j.Number, Pages: j.Confirmed, Copy: j.ReceivedAs}
	d.record(entry, j.sender())
}
