package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// personName returns the name by which colleagues know an account. Administration pages use fullName.
func (r *request) personName(account string) string {
	name, ok := r.personNames[account]
	if !ok {
		name = cmp.Or(r.visit.PersonName(r.Context(), account), account)
	}
	if r.personNames != nil {
		r.personNames[account] = name
	}
	return name
}

// actorName names the actor of an entry. current does so unless the account has been removed, because
// its name may be somebody else's then.
func (r *request) actorName(e fax.Activity, current func(account string) string) string {
	if !e.Former {
		return current(e.Who)
	}
	return strings.TrimSpace(e.Actor().FullName + " " + r.T("(deleted account %s)", e.Who))
}

// withPersonNames replaces the accounts in the detail of an assignment or withdrawal, such as
// "to anna, ben; department records", with the names that their people had then.
func (r *request) withPersonNames(e fax.Activity) fax.Activity {
	if e.What != "assign" && e.What != "withdraw" {
		return e
	}
	preposition, rest, _ := strings.Cut(e.Detail, " ")
	accounts, _, _ := strings.Cut(rest, ";")
	names := strings.Split(accounts, ", ")
	for i, account := range names {
		if k := slices.IndexFunc(e.People(), func(p fax.Participant) bool { return fax.Fold(p.Account) == fax.Fold(account) }); k >= 0 {
			names[i] = cmp.Or(e.People()[k].FullName, account)
		}
	}
	e.Detail = preposition + " " + strings.Join(names, ", ") + rest[len(accounts):]
	return e
}
