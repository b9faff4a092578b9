package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestOneOfTwoTakesAFax(t *testing.T) {
	l := fresh(t)
	take := func(id, who string) TakeFax {
		return TakeFax{AssignFax{ID: id, Accounts: []string{who}, Node: "north"}}
	}
	must(t, l, account("ann", fax.Individual))
	must(t, l, account("bob", fax.Individual))
	must(t, l, Receive{Fax: fax.ReceivedFax{ID: "a", Node: "north"}})
	must(t, l, take("a", "ann"))
	must(t, l, take("a", "Ann"))
	refused(t, l, fax.Conflict, take("a", "bob"))
	refused(t, l, fax.NotFound, take("b", "bob"))
}

// The first release would reject an unknown scope and drop the Damaged field.
func TestNewFieldsWaitForAllNodes(t *testing.T) {
	for old, all := range map[bool][]Command{
		true:  {PutAPIToken{Token: fax.APIToken{Scopes: fax.ScopeSend}}, Receive{Fax: fax.ReceivedFax{BadRows: 1}}},
		false: {PutAPIToken{Token: fax.APIToken{Scopes: fax.ScopeBooks}}, Receive{Fax: fax.ReceivedFax{Damaged: []fax.Damage{{Page: 1}}}}},
	} {
		for _, c := range all {
			if data, err := Encode(c); err != nil || Needs(data) <= Baseline != old {
				t.Errorf("%+v needs %d, %v", c, Needs(data), err)
			}
		}
	}
}
