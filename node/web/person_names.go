package web

import (
	"cmp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// personName returns the name by which colleagues know an account. Administration pages use fullName.
func (r *request) personName(account string) string {
	return cmp.Or(r.visit.PersonName(r.Context(), account), account)
}

// withPersonNames replaces the accounts in the detail of an assignment or withdrawal, such as
// "to anna, ben; department records".
func (r *request) withPersonNames(e fax.Activity) fax.Activity {
	if e.What != "assign" && e.What != "withdraw" {
		return e
	}
	preposition, rest, _ := strings.Cut(e.Detail, " ")
	accounts, _, _ := strings.Cut(rest, ";")
	names := strings.Split(accounts, ", ")
	for i, account := range names {
		names[i] = r.personName(account)
	}
	e.Detail = preposition + " " + strings.Join(names, ", ") + rest[len(accounts):]
	return e
}
