package books

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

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
