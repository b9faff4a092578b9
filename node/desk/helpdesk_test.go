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
			wantKind(t, "reset "+name, v.ResetPassword(ctx, name, "a temporary secret", false), want)
			wantKind(t, "block "+name, v.BlockAccount(ctx, name, true), want)
			wantKind(t, "the deputy of "+name, v.SetDeputyOf(ctx, name, fax.Deputy{}), want)
			wantKind(t, "unlock "+name, v.Unlock(ctx, name), want)
			wantKind(t, "offboard "+name, errorOf(v.Offboard(ctx, name, fax.Offboarding{})), want)
		}
		for _, successor := range []string{"CLERK", "chemist"} {
			wantKind(t, "the successor "+successor, errorOf(v.Offboard(ctx, "nurse", fax.Offboarding{Successor: successor})), fax.Conflict)
			wantKind(t, "the deputy "+successor, v.SetDeputyOf(ctx, "nurse", fax.Deputy{Account: successor, Until: now() + 1000}), fax.Conflict)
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
			v.AddPerson(ctx, fax.NewAccount{Name: "new", FullName: "New Nurse", Password: "a temporary secret", Mail: "new@example.org"}),
			v.SetDeputyOf(ctx, "nurse", fax.Deputy{Account: "new nurse", Until: now() + 1000}),
			v.ResetPassword(ctx, "nurse", "a temporary secret", false),
			errorOf(v.Offboard(ctx, "mate", fax.Offboarding{Successor: "head"})),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		if deputy, covers, err := v.DeputyOf(ctx, "nurse"); deputy.Account != "new" || !covers {
			t.Errorf("after a password reset, the deputy is %+v, %v", deputy, err)
		}
		if m, err := d.office.Ledger.MailAccount("new"); m.Address != "new@example.org" || !m.Link {
			t.Errorf("the new person's mail settings are %+v, %v", m, err)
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

func TestAuditorHoldsFaxes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, _, w := withHelpdesk(t)
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "case", Node: "north", At: 1}})
		w.must(ledger.SetRights{Name: "clerk", Rights: fax.MayAudit})
		wantKind(t, "holding a hidden fax", v.PutRetentionHold(t.Context(), "case", ""), fax.NotFound)
		w.must(ledger.SetRights{Name: "clerk", Rights: fax.MayAudit | fax.MaySeeAll})
		err := v.PutRetentionHold(t.Context(), "case", "")
		if holds, listErr := v.RetentionHolds(t.Context()); len(holds) != 1 {
			t.Errorf("holds: %v, %v, %v", holds, err, listErr)
		}
		wantKind(t, "releasing", v.DropRetentionHold(t.Context(), "case"), fax.NotAllowed)
	})
}

func TestOnlyAdministratorsSubscribeToAlarms(t *testing.T) {
	_, d, w := withHelpdesk(t)
	admin := d.VisitOf(login(t, d, "admin"))
	subscribe := func(address string) error {
		return admin.PutMailAccount(t.Context(), fax.MailAccount{Account: "clerk", Address: address, Notify: []string{fax.MailAlarms}})
	}
	wantKind(t, "a helpdesk", subscribe("it@example.org"), fax.Invalid)
	w.must(ledger.SetRights{Name: "clerk", Rights: fax.MayAdminister})
	wantSuccess(t, "an administrator", subscribe("it@example.org"))
	w.must(ledger.SetRights{Name: "clerk", Rights: fax.MaySend})
	wantSuccess(t, "a former administrator's new address", subscribe("clerk@example.org"))
}
