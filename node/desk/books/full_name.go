package books

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// PersonName returns the full name of an account's person, or "" if there is none or the caller is
// signed out. Unlike FullName, it ignores the profile, in which a user could enter a colleague's name.
func (l Library) PersonName(_ context.Context, account string) string {
	if _, err := l.WhoFor(fax.ScopeInbox, 0); err != nil {
		return ""
	}
	a, _, _ := l.Ledger.Account(account) // a removed account has no full name
	return a.PersonName()
}

// FullName returns to an administrator the name of the person who has an account, or "". It comes
// from the account, or else from cover.name in the person's own profile.
func (l Library) FullName(_ context.Context, account string) (string, error) {
	if _, err := l.Who(fax.MayAdminister); err != nil {
		return "", err
	}
	a, _, err := l.Ledger.Account(account)
	switch {
	case err == nil && a.PersonName() != "":
		return a.PersonName(), nil
	case err != nil || l.all.records == nil:
		return "", err
	}
	own, err := l.all.records.Profile(a.Roams())
	return fax.Profile(own).Get("cover.name"), err
}
