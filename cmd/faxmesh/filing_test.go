package main

import (
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// settle waits for a pending delivery, and confirms or refuses it: settle [REASON].
func (s *fixture) settle(ts *testscript.TestScript, _ bool, args []string) {
	admin, err := s.cluster.Desk.At("north").Real().Login(s.t.Context(), fax.Login{Account: "admin", Password: "correct horse"})
	ts.Check(err)
	var pending []fax.Delivery
	s.until(ts, "a delivery is queued", func() bool {
		pending, err = admin.FindDeliveries(s.t.Context(), fax.DeliveryFilter{State: fax.DeliveryPending})
		ts.Check(err)
		return len(pending) > 0
	})
	outcome := ledger.Outcome{At: fax.At(time.Now()), Node: pending[0].Node, Failed: len(args) > 0, Text: strings.Join(args, " ")}
	s.cluster.Desk.Apply(ledger.SettleDelivery{ID: pending[0].ID, Outcome: outcome})
}
