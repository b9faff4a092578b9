package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestIslandConfirmsNumber(t *testing.T) {
	p := newPartition(t)
	for _, number := range []string{"0301", "0302"} {
		p.commit(PutRoute{Route: fax.Route{Number: number, Accounts: []string{"anna"}, Owned: true, Unconfirmed: true}})
	}
	backlog := p.offline("west", ConfirmNumber{Number: "0301", Node: "west"}, ConfirmNumber{Number: "0302", Node: "west"})
	p.commit(PutRoute{Route: fax.Route{Number: "0302"}})
	p.merge("west", backlog)
	routes, err := p.Ledger.Routes()
	if err != nil || len(routes) != 1 || routes[0].Unconfirmed {
		t.Errorf("the routes are %+v (%v)", routes, err)
	}
}
