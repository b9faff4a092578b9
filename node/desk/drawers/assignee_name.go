package drawers

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AssigneeName returns the name under which to show an account, or a department if name starts with
// @. It fails unless the caller may assign the received fax id to it.
func (d Drawers) AssigneeName(ctx context.Context, id, name string) (string, error) {
	if _, err := d.WhoFor(fax.ScopeAssign, 0); err != nil {
		return "", err
	}
	shown, accounts, departments, err := d.findAssignee(name)
	if err != nil {
		return "", err
	}
	if err := d.checkRecipient(ctx, id, accounts, departments); err != nil {
		return "", err
	}
	return shown, nil
}

func (d Drawers) findAssignee(name string) (shown string, accounts, departments []string, err error) {
	if name, ok := strings.CutPrefix(name, "@"); ok {
		department, err := d.Ledger.Department(name)
		return "@" + department.Name, nil, []string{name}, err
	}
	a, _, err := d.Ledger.Account(name)
	shown = a.Name
	if a.PersonName() != "" {
		shown = a.PersonName() + " (" + a.Name + ")"
	}
	return shown, []string{name}, nil, err
}
