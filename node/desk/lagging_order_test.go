package desk

import (
	"context"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// laggingCluster commits orders without applying them at this node.
type laggingCluster struct{ *testCluster }

func (w laggingCluster) Propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	if _, order := c.(ledger.SubmitOrder); order {
		return ledger.Result{}, nil
	}
	return w.testCluster.Propose(ctx, c)
}

func TestOrderIsConfirmedBeforeItIsApplied(t *testing.T) {
	d, w := setUp(t)
	d.office.Cluster = laggingCluster{w}
	s, err := d.login(t.Context(), fax.Login{Account: "clerk", Password: password, Remote: from, Client: "test"})
	if err != nil {
		t.Fatal(err)
	}
	to := []fax.Recipient{{Number: "0301234567"}, {Number: "0301234568"}}
	j, err := d.VisitOf(s).SubmitOrder(t.Context(), fax.Order{ID: "order", Upload: upload(t, d, s, "PAGE one")}, to, nil)
	if err != nil || j.ID != "order" || j.State != fax.Queued || j.Tally == nil {
		t.Errorf("%+v, %v", j, err)
	}
}
