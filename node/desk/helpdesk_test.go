package desk

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// withHelpdesk makes clerk, a member of ward, its helpdesk.
func withHelpdesk(t *testing.T) (*Visit, *Desk, *testCluster) {
	d, w := setUp(t)
	for name, rights := range map[string]fax.Rights{"nurse": fax.MaySend, "mate": 0, "both": 0, "chemist": 0, "head": 0, "seer": fax.MaySeeAll, "grouped": 0, "peer": fax.MayHelpdesk} {
		w.must(ledger.AddAccount{Account: fax.Account{Name: name, Rights: rights}, Hash: "none", Node: "north"})
	}
	w.must(ledger.SetGroups{Name: "grouped", Groups: []string{"administrator"}})
	w.must(ledger.BlockAccount{Name: "grouped", Blocked: true})
	w.must(ledger.PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: strings.Fields("clerk nurse mate both seer grouped peer"), Supervisors: []string{"head"}}})
	w.must(ledger.PutDepartment{Name: "pharmacy", New: true, Edit: fax.DepartmentEdit{Members: []string{"both", "chemist"}}})
	w.must(ledger.SetRights{Name: "clerk", Rights: fax.MaySend})
	w.must(ledger.SetHelpdesk{Name: "clerk", Departments: []string{"WARD"}})
	return d.VisitOf(login(t, d, "clerk")), d, w
}

func TestHelpdeskRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, _, w := withHelpdesk(t)
		ctx := t.Context()
		for name, want := range map[string]fax.Kind{
			"chemist": fax.NotFound, "admin": fax.NotFound, "nobody": fax.NotFound,
			"clerk": fax.NotAllowed, "both": fax.NotAllowed, "head": fax.NotAllowed, "seer": fax.NotAllowed, "grouped": fax.NotAllowed, "peer": fax.NotAllowed,
		} {
			wantKind(t, "reset "+name, v.ResetPassword(ctx, name, "a temporary secret", false, false), want)
			wantKind(t, "block "+name, v.BlockAccount(ctx, name, true), want)
			wantKind(t, "unlock "+name, v.Unlock(ctx, name), want)
			wantKind(t, "offboard "+name, errorOf(v.Offboard(ctx, name, fax.Offboarding{})), want)
		}
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "stray", Node: "north", At: 1, Assigned: []string{"mate"}, Departments: []string{"pharmacy"}}})
		wantKind(t, "another department's fax", errorOf(v.Offboard(ctx, "mate", fax.Offboarding{Successor: "nurse"})), fax.Conflict)
		for _, successor := range []string{"CLERK", "chemist"} {
			wantKind(t, "the successor "+successor, errorOf(v.Offboard(ctx, "nurse", fax.Offboarding{Successor: successor})), fax.Conflict)
		}
		for what, err := range map[string]error{
			"a right that it lacks": v.AddAccount(ctx, "new", password, fax.MaySeeAll),
			"another helpdesk":      v.AddAccount(ctx, "new", password, fax.MayHelpdesk),
			"another department":    v.AddPerson(ctx, fax.NewAccount{Name: "new", Password: password, Departments: []string{"ward", "pharmacy"}}),
			"more departments":      v.SetHelpdesk(ctx, "clerk", []string{"pharmacy"}),
			"a mail address":        v.PutMailAccount(ctx, fax.MailAccount{Account: "nurse", Address: "clerk@example.org"}),
			"a second factor":       v.RemoveTOTP(ctx, "nurse", ""),
			"unblocking":            v.BlockAccount(ctx, "nurse", false),
		} {
			wantKind(t, what, err, fax.NotAllowed)
		}
		w.must(ledger.DropDepartment{Name: "ward"})
		w.must(ledger.PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: []string{"nurse"}}})
		wantKind(t, "a new department of the same name", v.BlockAccount(ctx, "nurse", true), fax.NotAllowed)
	})
}

func TestHelpdeskManagesItsPeople(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, d, _ := withHelpdesk(t)
		ctx := t.Context()
		for _, err := range []error{
			v.AddAccount(ctx, "new", "a temporary secret", fax.MaySend),
			v.ResetPassword(ctx, "nurse", "a temporary secret", false, false),
			errorOf(v.Offboard(ctx, "mate", fax.Offboarding{Successor: "head"})),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		accounts, err := v.AccountsAfter(ctx, "head", 2)
		if err != nil || len(accounts) != 2 || accounts[0].Name != "new" || !accounts[0].MustChange || !accounts[1].MustChange {
			t.Errorf("want new and nurse with temporary passwords, got %+v, %v", accounts, err)
		}
		for name, want := range map[string]string{"nurse": "was reset", "head": "new was added"} {
			events, err := d.office.Ledger.Events(name, 0, 0)
			if !slices.ContainsFunc(events, func(e fax.Event) bool { return e.By == "Clerk" && strings.Contains(e.Text, want) }) {
				t.Errorf("%s was notified of %v, %v", name, events, err)
			}
		}
	})
}
