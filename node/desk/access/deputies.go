package access

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// CheckDeputy returns the deputy of an account as it is stored. The zero value, which ends a leave, is valid.
func (o *Office) CheckDeputy(account string, deputy fax.Deputy) (fax.Deputy, error) {
	if deputy == (fax.Deputy{}) {
		return deputy, nil
	}
	to, err := o.accountCalled(naming.Composed(deputy.Account))
	switch {
	case err != nil:
		return deputy, err
	case fax.Fold(to.Name) == fax.Fold(account) || to.Visitor || to.Program || to.Disabled():
		return deputy, fax.Errorf(fax.Invalid, "the account %s cannot be the deputy; choose another colleague", to.Name)
	case deputy.Until <= max(deputy.From, Now()):
		return deputy, fax.Errorf(fax.Invalid, "the last day must not be in the past or before the first day")
	}
	deputy.Account = to.Name
	return deputy, nil
}

// accountCalled returns the account with the given name, or else the only enabled one with that full name.
func (o *Office) accountCalled(name string) (fax.Account, error) {
	a, _, missing := o.Ledger.Account(name)
	if missing == nil || name == "" {
		return a, missing
	}
	accounts, err := o.Ledger.Accounts()
	accounts = slices.DeleteFunc(accounts, func(a fax.Account) bool { return a.Disabled() || fax.Fold(a.PersonName()) != fax.Fold(name) })
	switch {
	case err != nil:
		return a, err
	case len(accounts) > 1:
		return a, fax.Errorf(fax.Invalid, "several people are called %s; enter the name for signing in", name)
	case len(accounts) == 0:
		return a, missing
	}
	return accounts[0], nil
}
