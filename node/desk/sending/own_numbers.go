package sending

import (
	"cmp"
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// FindOwnNumbers returns up to limit fax numbers of colleagues and departments whose name contains
// text. It omits blocks and unconfirmed numbers, which may not reach their owner. Visitors find none.
func (s Sending) FindOwnNumbers(_ context.Context, text string, limit int) (found []fax.Recipient, err error) {
	a, err := s.Who(fax.MaySend)
	if err != nil || a.Visitor {
		return nil, err
	}
	owners, err := s.Ledger.NumberOwners()
	for _, o := range owners {
		if !o.Confirmed() || strings.HasSuffix(o.Number, "*") || len(found) == limit {
			continue
		}
		name := o.Department
		if name == "" {
			owner, _, err := s.Ledger.Account(o.Account)
			if err != nil || owner.Disabled() {
				continue
			}
			name = cmp.Or(owner.PersonName(), owner.Name)
		}
		if strings.Contains(fax.Fold(name+"\n"+o.Name()), fax.Fold(text)) {
			found = append(found, fax.Recipient{Number: o.Number, Name: name})
		}
	}
	return found, err
}
