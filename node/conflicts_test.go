package node

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Two members take one fax on two sides. Each is told, nobody else but the administrator is, and
// neither gains the right to pass the fax on.
func TestTakenOnBothSides(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{after: 3 * time.Second}, func(t *testing.T, w *testCluster) {
		ctx, members := testContext(t), []string{"anna", "bert", "cora"}
		admin := w.login("north", "admin")
		for _, name := range members {
			if err := admin.AddAccount(ctx, name, password, fax.DepartmentMember); err != nil {
				t.Fatal(err)
			}
		}
		for _, c := range []ledger.Command{
			ledger.PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: members}},
			ledger.Receive{Fax: fax.ReceivedFax{ID: "referral", Node: "north", At: fax.At(time.Now()), Departments: []string{"ward"}}},
		} {
			must(w.nodes["north"].Cluster().Propose(ctx, c))(t)
		}
		stop := func(names ...string) {
			for _, name := range names {
				if err := w.nodes[name].Close(); err != nil {
					t.Fatal(err)
				}
			}
		}
		take := func(node, account string) {
			c := w.login(node, account)
			defer c.Close()
			if got := must(c.Triage(testContext(t), fax.ActionTake, []string{"referral"}))(t); !got[0].Changed {
				t.Fatalf("%s cannot take the fax: %+v", account, got)
			}
		}
		admin.Close()
		stop("south", "west")
		waitFor(t, "north is an island", func() bool { _, alone := w.nodes["north"].Cluster().Alone(); return alone })
		take("north", "anna")
		stop("north")
		w.open("south")
		w.open("west")
		waitFor(t, "a leader", func() bool { return w.nodes["south"].Cluster().IsLeader() || w.nodes["west"].Cluster().IsLeader() })
		take("south", "bert")
		w.open("north")

		admin = w.login("south", "admin")
		waitFor(t, "the merge", func() bool { return len(must(admin.Conflicts(testContext(t)))(t)) == 2 })
		ctx = testContext(t)
		var listed []string
		for _, m := range must(api.Survey(ctx, w.nodes["south"].desk.VisitOf(admin.Session()), time.Now()))(t).Matters {
			if m.What == attention.Conflict && m.Name == "referral" {
				listed = append(listed, m.Conflict)
			}
		}
		cora := w.login("south", "cora")
		if got := must(cora.Conflicts(ctx))(t); len(listed) != 2 || len(got) != 0 || fax.KindOf(cora.DismissConflict(ctx, listed[0])) != fax.NotFound {
			t.Fatalf("%v need attention, and a third member sees %v", listed, got)
		}
		for account, other := range map[string]string{"anna": "bert", "bert": "anna"} {
			c := w.login("south", account)
			got := must(c.Conflicts(ctx))(t)
			if len(got) != 1 || got[0].Reason != fax.ConflictTaken || strings.Join(got[0].Names, " ") != other {
				t.Fatalf("%s sees %+v", account, got)
			}
			if err := c.AssignTo(ctx, "referral", []string{"admin"}, []string{"ward"}); fax.KindOf(err) != fax.NotAllowed {
				t.Errorf("%s shares the fax with a department: %v", account, err)
			}
			if err := c.DismissConflict(ctx, got[0].ID); err != nil {
				t.Error(err)
			}
		}
		if got := must(admin.Conflicts(ctx))(t); len(got) != 0 {
			t.Errorf("after the dismissals: %+v", got)
		}
	})
}
