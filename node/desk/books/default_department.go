package books

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// AccountsWithoutDefault lists for an administrator the accounts that may send, are in several
// departments, and have no valid fax.DepartmentSetting. Their faxes are personal unless they choose.
func (l Library) AccountsWithoutDefault(context.Context) (names []string, err error) {
	if _, err := l.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	departments, err := l.Ledger.Departments()
	memberOf := map[string][]string{}
	for _, d := range departments {
		for _, name := range d.Members {
			memberOf[name] = append(memberOf[name], d.Name)
		}
	}
	maps.DeleteFunc(memberOf, func(_ string, in []string) bool { return len(in) < 2 })
	for _, name := range slices.Sorted(maps.Keys(memberOf)) {
		a, chosen, err := l.defaultDepartment(name)
		if err != nil {
			return nil, err
		}
		if a.Rights.Has(fax.MaySend) && !a.Disabled() && chosen != fax.Personally && !fax.Names(memberOf[name], chosen) {
			names = append(names, name)
		}
	}
	return names, err
}

func (l Library) defaultDepartment(account string) (fax.Account, string, error) {
	a, _, err := l.Ledger.Account(naming.Composed(account))
	p, profileErr := l.all.ProfileOf(a)
	return a, naming.Composed(p.Get(fax.DepartmentSetting)), cmp.Or(err, profileErr)
}

// DefaultDepartment returns an account's fax.DepartmentSetting to an administrator.
func (l Library) DefaultDepartment(_ context.Context, account string) (string, error) {
	if _, err := l.Who(fax.MayAdminister); err != nil {
		return "", err
	}
	_, chosen, err := l.defaultDepartment(account)
	return chosen, err
}

// SetDefaultDepartment lets an administrator change an account's fax.DepartmentSetting.
func (l Library) SetDefaultDepartment(ctx context.Context, account, department string) error {
	by, err := l.Administrator(ctx)
	if err != nil {
		return err
	}
	a, _, err := l.Ledger.Account(naming.Composed(account))
	if err == nil {
		err = l.setProfile(a, []fax.Setting{{Key: fax.DepartmentSetting, Value: department}})
	}
	if err == nil {
		l.Note(fax.Activity{At: access.Now(), Who: by.By(), Node: l.Node, What: "set-default-department", Object: a.Name, Detail: department})
	}
	return err
}
