package handover

import (
	"context"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

func TestLostDecisions(t *testing.T) {
	cluster, agree := ledgertest.Open(t)
	retired, agreeThere := ledgertest.Open(t)
	apply := func(to func(context.Context, ledger.Command) (ledger.Result, error), commands ...ledger.Command) {
		for _, c := range commands {
			if _, err := to(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		}
	}
	var shared []ledger.Command
	for _, name := range []string{"leaver", "returner"} {
		shared = append(shared, ledger.AddAccount{Account: fax.Account{Name: name}, Hash: "x"}, ledger.Receive{Fax: fax.ReceivedFax{ID: "fax" + name, Node: "west", At: 1}})
	}
	shared = append(shared, ledger.BlockAccount{Name: "returner", Blocked: true, By: "admin"})
	apply(agree, append(shared, ledger.BlockAccount{Name: "returner", By: "admin"})...)
	apply(agreeThere, append(shared,
		ledger.HoldFax{Hold: fax.RetentionHold{Fax: "faxleaver", By: "admin"}},
		ledger.BlockAccount{Name: "leaver", Blocked: true, By: "admin"},
		ledger.BlockNumber{Number: fax.BlockedNumber{Number: "+49401", By: "admin"}, Node: "west"},
		ledger.Note{Activity: fax.Activity{Who: "leaver", What: "view", Object: "faxleaver"}},
		ledger.DeleteFax{ID: "faxreturner", Received: true, By: "admin", Node: "west"})...)
	for range 2 { // as after a crash
		h := &handover{Machine: New(Config{Ledger: cluster, Agree: agree}), f: &formerNode{ledger: retired, id: &peer.Identity{Name: "west"}}}
		for _, step := range []func(context.Context) error{h.readLostEntries, h.repeatProtections, h.importLostEntries} {
			if err := step(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if len(h.sum.Applied) != 3 || !slices.Equal(h.sum.Decisions, []string{"delete faxreturner by admin"}) {
			t.Errorf("summary: %+v", h.sum)
		}
	}
	for what, want := range map[string]int{"view": 1, "lost-entry": 4, "delete": 0, "retention-hold": 1, "block-number": 1} {
		if entries, _, err := cluster.FindActivity(fax.ActivityFilter{What: what}); len(entries) != want {
			t.Errorf("%d entries %s, %v; want %d", len(entries), what, err, want)
		}
	}
	for name, want := range map[string]bool{"leaver": true, "returner": false} {
		if a, _, err := cluster.Account(name); err != nil || a.Blocked != want {
			t.Errorf("%s is blocked: %v, %v", name, a.Blocked, err)
		}
	}
}
