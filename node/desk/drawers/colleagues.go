package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// Assignees returns up to limit names that text may mean and to which the caller may assign a
// received fax; see search.NameMatcher. The names of departments come first and start with @.
// An account also matches by its full name.
func (d Drawers) Assignees(ctx context.Context, id, text string, limit int) (names []string, err error) {
	if _, err := d.ReceivedFax(ctx, id); err != nil {
		return nil, err
	}
	departments, err := d.Ledger.Departments()
	if err != nil {
		return nil, err
	}
	accounts, err := d.Ledger.Accounts()
	if err != nil {
		return nil, err
	}
	fits := search.NameMatcher(text)
	offer := func(name, fullName string, accounts, departments []string) {
		if len(names) < limit && fits(name+" "+fullName) {
			if err := d.checkRecipient(ctx, id, accounts, departments); err == nil {
				names = append(names, name)
			}
		}
	}
	for _, department := range departments {
		offer("@"+department.Name, "", nil, []string{department.Name})
	}
	for _, a := range slices.DeleteFunc(accounts, func(a fax.Account) bool { return a.Visitor }) {
		offer(a.Name, a.PersonName(), []string{a.Name}, nil)
	}
	return names, nil
}

// LeaveOf returns the current leave of a colleague, which is zero if the colleague is not away.
func (d Drawers) LeaveOf(_ context.Context, colleague string) (fax.Deputy, error) {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil || a.Visitor {
		return fax.Deputy{}, err
	}
	leave, err := d.Ledger.Deputy(colleague)
	if !leave.Covers(access.Now()) {
		return fax.Deputy{}, err
	}
	return leave, err
}
