package desk

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// A change to a group's rights applies to its members' sessions at once, even if made at
// another node.
func TestGroupRights(t *testing.T) {
	d, w := setUp(t)
	ctx := t.Context()
	admin, clerk := login(t, d, "admin"), login(t, d, "clerk")
	for what, do := range map[string]func(fax.Session) error{
		"list": func(s fax.Session) error { _, err := d.VisitOf(s).Groups(ctx); return err },
		"add": func(s fax.Session) error {
			return d.VisitOf(s).PutGroup(ctx, fax.Group{Name: "x", Rights: fax.Administrator}, true)
		},
		"change": func(s fax.Session) error { return d.VisitOf(s).PutGroup(ctx, fax.Group{Name: "x"}, false) },
		"remove": func(s fax.Session) error { return d.VisitOf(s).DropGroup(ctx, "x") },
		"set":    func(s fax.Session) error { return d.VisitOf(s).SetGroups(ctx, "clerk", []string{"administrator"}) },
		"add department": func(s fax.Session) error {
			return d.VisitOf(s).PutDepartment(ctx, "x", true, fax.DepartmentEdit{Supervisors: []string{"clerk"}})
		},
		"remove department": func(s fax.Session) error { return d.VisitOf(s).DropDepartment(ctx, "x", "") },
	} {
		wantKind(t, what, do(clerk), fax.NotAllowed)
	}
	if err := d.VisitOf(admin).PutGroup(ctx, fax.Group{Name: "Desk", Rights: fax.MaySeeAll | fax.MayAdminister}, true); err != nil {
		t.Fatal(err)
	}
	if err := d.VisitOf(admin).SetGroups(ctx, "clerk", []string{"desk", "supervisor"}); err != nil {
		t.Fatal(err)
	}
	accounts, err := d.VisitOf(clerk).Accounts(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range accounts {
		if a.Name == "Clerk" && (a.Own != fax.MaySend || a.Rights != fax.Supervisor|fax.MaySeeAll|fax.MayAdminister || len(a.Groups) != 2) {
			t.Errorf("the clerk is shown as %+v", a)
		}
	}
	w.behind = []ledger.Command{ledger.PutGroup{Group: fax.Group{Name: "desk", Rights: fax.MaySeeAll}, By: "admin", Node: "south", At: now()}}
	wantKind(t, "administration after the group lost it at another server", d.VisitOf(clerk).SetRights(ctx, "other", fax.Administrator), fax.NotAllowed)
	if _, err := d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{All: true}); err != nil {
		t.Error(err)
	}
	if err := d.VisitOf(admin).DropGroup(ctx, "DESK"); err != nil {
		t.Fatal(err)
	}
	_, err = d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{All: true})
	wantKind(t, "everybody's faxes after the group is gone", err, fax.NotAllowed)
	if err := d.VisitOf(admin).PutGroup(ctx, fax.Group{Name: "desk", Rights: fax.MaySeeAll}, true); err != nil {
		t.Fatal(err)
	}
	_, err = d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{All: true})
	wantKind(t, "everybody's faxes by another group of the name", err, fax.NotAllowed)
}

// TestDepartmentRights tries each department operation as each kind of account.
func TestDepartmentRights(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // a node waits for objects that it may not have yet
		d, w := setUp(t)
		ctx := t.Context()
		for name, groups := range map[string][]string{"member": nil, "seeing": {"department-member"}, "chief": nil, "stranger": {"supervisor"}, "sender": nil, "mate": nil} {
			hash, err := passwordHash()
			if err != nil {
				t.Fatal(err)
			}
			w.must(ledger.AddAccount{Account: fax.Account{Name: name, Rights: fax.Individual, Groups: groups}, Hash: hash, Node: "north"})
		}
		w.must(ledger.PutDepartment{Name: "Records", New: true, Edit: fax.DepartmentEdit{Members: []string{"member", "seeing", "sender", "mate"}, Supervisors: []string{"chief"}}, At: 1})
		w.must(ledger.PutDepartment{Name: "wards", New: true, Edit: fax.DepartmentEdit{Supervisors: []string{"stranger"}}, At: 1})
		doc := fax.Document{Hash: strings.Repeat("0a", 32), Size: 1, Pages: 1}
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "rrrrr", Node: "north", Line: "1", Fax: doc, At: 5, Departments: []string{"records"}}})
		w.must(ledger.Submit{Job: fax.Job{ID: "jjjjj", Owner: "sender", Number: "1", Source: doc, Fax: doc, State: fax.Queued, Submitted: 6, Home: "north"}})

		const none = fax.Kind(0)
		asks := map[string]func(context.Context, fax.Session) error{
			"drawer": func(ctx context.Context, s fax.Session) error {
				_, err := d.VisitOf(s).InboxOf(ctx, "records", 0)
				return err
			},
			"fax": func(_ context.Context, s fax.Session) error {
				a, _ := d.VisitOf(s).Account()
				_, err := sight.Of(d.office, a).Received("rrrr")
				return err
			},
			"sent": func(ctx context.Context, s fax.Session) error {
				_, err := d.VisitOf(s).Jobs(ctx, fax.JobFilter{Department: "records"})
				return err
			},
			"job": func(_ context.Context, s fax.Session) error {
				a, _ := d.VisitOf(s).Account()
				_, err := sight.Of(d.office, a).Job("jjjj")
				return err
			},
			"assign": func(ctx context.Context, s fax.Session) error {
				return d.VisitOf(s).Assign(ctx, "rrrrr", []string{"mate"})
			},
			"assign outside": func(ctx context.Context, s fax.Session) error {
				return d.VisitOf(s).Assign(ctx, "rrrrr", []string{"other"})
			},
			"pass on": func(ctx context.Context, s fax.Session) error {
				return d.VisitOf(s).AssignTo(ctx, "rrrrr", nil, []string{"records"})
			},
			"cancel": func(ctx context.Context, s fax.Session) error {
				_, err := d.VisitOf(s).Direct(ctx, "jjjjj", fax.Held)
				return err
			},
		}
		no, gone := fax.NotAllowed, fax.NotFound
		for who, want := range map[string]map[string]fax.Kind{
			"member":   {"drawer": none, "fax": none, "sent": no, "job": gone, "assign": none, "assign outside": none, "pass on": no, "cancel": gone},
			"seeing":   {"drawer": none, "fax": none, "sent": none, "job": none, "assign": none, "assign outside": none, "pass on": no, "cancel": no},
			"chief":    {"drawer": none, "fax": none, "sent": none, "job": none, "assign": none, "assign outside": none, "pass on": no, "cancel": no},
			"stranger": {"drawer": gone, "fax": gone, "sent": gone, "job": gone, "assign": gone, "assign outside": gone, "pass on": gone, "cancel": gone},
			"clerk":    {"drawer": gone, "fax": gone, "sent": gone, "job": gone, "assign": no, "assign outside": no, "pass on": no, "cancel": gone},
			"sender":   {"drawer": none, "fax": none, "sent": no, "job": none, "assign": none, "assign outside": none, "pass on": no, "cancel": none},
			"reader":   {"drawer": none, "fax": none, "sent": gone, "job": gone, "assign": none, "assign outside": none, "pass on": none, "cancel": gone},
			"admin":    {"drawer": none, "fax": none, "sent": none, "job": none, "assign": none, "assign outside": none, "pass on": none, "cancel": none},
		} {
			s := login(t, d, who)
			for what, ask := range asks {
				err := ask(ctx, s)
				if got := fax.KindOf(err); (err == nil) != (want[what] == none) || err != nil && got != want[what] {
					t.Errorf("%s as %s: %v, want %v", what, who, err, want[what])
				}
			}
		}

		// A member who leaves loses access, to earlier faxes too.
		s := login(t, d, "member")
		w.must(ledger.PutDepartment{Name: "records", Edit: fax.DepartmentEdit{Out: []string{"MEMBER"}}, At: 9})
		_, err := d.VisitOf(s).InboxOf(ctx, "records", 0)
		wantKind(t, "the drawer of a department that one has left", err, fax.NotFound)
	})
}

// An admin token offers no way to obtain a password or another token.
func TestScriptCannotEscalate(t *testing.T) {
	d, _ := setUp(t)
	ctx := t.Context()
	admin := login(t, d, "admin")
	secret, err := d.VisitOf(admin).NewAPIToken(ctx, fax.APIToken{Name: "nightly", Scopes: fax.KnownScopes})
	if err != nil {
		t.Fatal(err)
	}
	script, err := d.login(ctx, fax.Login{Token: secret, Remote: from})
	if err != nil {
		t.Fatal(err)
	}
	may := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	may("an account", d.VisitOf(script).AddAccount(ctx, "made", password, fax.Individual))
	may("rights", d.VisitOf(script).SetRights(ctx, "made", fax.IndividualReceived))
	may("a group", d.VisitOf(script).PutGroup(ctx, fax.Group{Name: "desk", Rights: fax.MaySend}, true))
	may("its rights", d.VisitOf(script).PutGroup(ctx, fax.Group{Name: "desk", Rights: fax.MaySeeAll}, false))
	may("membership", d.VisitOf(script).SetGroups(ctx, "made", []string{"desk", "supervisor"}))
	may("the rights that an administrator has", d.VisitOf(script).SetRights(ctx, "admin", fax.Administrator))
	_, err = d.login(ctx, fax.Login{Account: "made", Password: password, Remote: from})
	wantKind(t, "a login with the password that a script has chosen", err, fax.BadLogin)

	_, another := d.VisitOf(script).NewAPIToken(ctx, fax.APIToken{Name: "more", Scopes: fax.ScopeStatus})
	for what, err := range map[string]error{
		"another token":              another,
		"its own password":           d.VisitOf(script).SetPassword(ctx, "admin", password, "another password"),
		"its own password, reset":    d.VisitOf(script).ResetPassword(ctx, "admin", "another password", false),
		"another's password":         d.VisitOf(script).SetPassword(ctx, "clerk", "", "another password"),
		"another's password, reset":  d.VisitOf(script).ResetPassword(ctx, "clerk", "another password", true),
		"an administrator":           d.VisitOf(script).AddAccount(ctx, "boss", password, fax.MayAdminister),
		"the right to administer":    d.VisitOf(script).SetRights(ctx, "clerk", fax.Administrator),
		"a group of administrators":  d.VisitOf(script).PutGroup(ctx, fax.Group{Name: "bosses", Rights: fax.MayAdminister}, true),
		"a group that becomes one":   d.VisitOf(script).PutGroup(ctx, fax.Group{Name: "desk", Rights: fax.Administrator}, false),
		"membership of the standing": d.VisitOf(script).SetGroups(ctx, "clerk", []string{"Administrator"}),
	} {
		wantKind(t, what, err, fax.NotAllowed)
	}

	may("a password by a person", d.VisitOf(admin).ResetPassword(ctx, "made", password, false))
	login(t, d, "made")
}

// The scope admin alone does not let a script have faxes mailed or forwarded.
func TestScriptCannotExportFaxes(t *testing.T) {
	d, _ := setUp(t)
	ctx := t.Context()
	admin := d.VisitOf(login(t, d, "admin"))
	script := func(name string, scopes fax.Scopes) *Visit {
		secret, err := admin.NewAPIToken(ctx, fax.APIToken{Name: name, Scopes: fax.ScopeAdmin | scopes})
		if err != nil {
			t.Fatal(err)
		}
		v, err := d.Login(ctx, fax.Login{Token: secret, Remote: from})
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	sender, viewer := script("sender", fax.ScopeSend), script("viewer", fax.ScopeView)
	mailbox := fax.Target{Kind: fax.KindMail, Address: "script@example.org"}
	mails, forwards := fax.RoutingRule{Name: "mails", Mail: []string{mailbox.Address}}, fax.RoutingRule{Name: "forwards", Forward: []string{"+4533123456"}}

	wantKind(t, "a rule that mails, without view", sender.PutRoutingRule(ctx, mails), fax.NotAllowed)
	wantKind(t, "a rule that forwards, without view", sender.PutRoutingRule(ctx, forwards), fax.NotAllowed)
	wantKind(t, "a rule that forwards, without send", viewer.PutRoutingRule(ctx, forwards), fax.NotAllowed)
	wantKind(t, "a redirection without view", sender.RepeatDelivery(ctx, "none", mailbox), fax.NotAllowed)
	wantKind(t, "a redirection with view", viewer.RepeatDelivery(ctx, "none", mailbox), fax.NotFound)
	for _, v := range []*Visit{viewer, admin} {
		if err := v.PutRoutingRule(ctx, mails); err != nil {
			t.Errorf("a rule that mails: %v", err)
		}
	}
}

// Refused attempts to administer or to view another's fax are recorded; requests for
// nonexistent faxes are not.
func TestRefusalsAreRecorded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx := t.Context()
		clerk := login(t, d, "clerk")
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "others", Node: "north", Line: "1", At: 5, Assigned: []string{"other"}}})
		wantKind(t, "accounts", errorOf(d.VisitOf(clerk).Accounts(ctx)), fax.NotAllowed)
		for _, id := range []string{"others", "nosuch"} {
			_, _, err := d.VisitOf(clerk).OpenFax(ctx, id)
			wantKind(t, id, err, fax.NotFound)
		}
		entries, _, err := w.ledger.FindActivity(fax.ActivityFilter{What: "refused"})
		if err != nil || len(entries) != 2 || entries[0].Who != "Clerk" || entries[1].Object != "others" {
			t.Errorf("on record is %+v, %v", entries, err)
		}
	})
}

// No new name may look like a command-line option.
func TestNamesLikeOptions(t *testing.T) {
	d, _ := setUp(t)
	d.rules.Prepare = func(string, string) (string, error) { return "secret", nil }
	ctx := t.Context()
	admin := login(t, d, "admin")
	for what, err := range map[string]error{
		"account":    d.VisitOf(admin).AddAccount(ctx, "--help", password, 0),
		"group":      d.VisitOf(admin).PutGroup(ctx, fax.Group{Name: "-x"}, true),
		"department": d.VisitOf(admin).PutDepartment(ctx, "--help", true, fax.DepartmentEdit{}),
		"webhook":    errorOf(d.VisitOf(admin).AddDestination(ctx, fax.Destination{Name: "-w", Kind: fax.KindWebhook, Events: []fax.EventKind{fax.EventSent}})),
		"token":      errorOf(d.VisitOf(admin).NewAPIToken(ctx, fax.APIToken{Name: "-t", Scopes: fax.ScopeStatus})),
	} {
		wantKind(t, what, err, fax.Invalid)
	}
}

// SetDepartment removes a member that another node added and this node has not applied yet.
func TestReplaceDepartmentKeepsOmittedFields(t *testing.T) {
	w := newConfigured(t)
	w.apply("departments: [{name: lab, members: admin, station_id: '123', directory_group: Staff}]", false)
	if err := w.visit.ReplaceDepartment(t.Context(), "lab", fax.DepartmentEdit{Members: []string{"reception"}, StationID: new("")}); err != nil {
		t.Fatal(err)
	}
	if d, err := w.ledger.Department("lab"); err != nil || !slices.Equal(d.Members, []string{"reception"}) || d.StationID != "" || d.DirectoryGroup != "Staff" {
		t.Errorf("got %+v, %v", d, err)
	}
}

func TestSetDepartment(t *testing.T) {
	d, w := setUp(t)
	admin := d.VisitOf(login(t, d, "admin"))
	if err := admin.SetDepartment(t.Context(), "Wards", fax.Department{Members: []string{"clerk"}, Numbers: []string{"0301"}}); err != nil {
		t.Fatal(err)
	}
	w.behind = []ledger.Command{ledger.PutDepartment{Name: "Wards", Edit: fax.DepartmentEdit{Members: []string{"other"}}, By: "admin", Node: "south", At: now()}}
	if err := admin.SetDepartment(t.Context(), "wards", fax.Department{Members: []string{"clerk"}}); err != nil {
		t.Fatal(err)
	}
	if is, err := w.ledger.Department("wards"); err != nil || !slices.Equal(is.Members, []string{"Clerk"}) || len(is.Numbers) != 0 {
		t.Errorf("%+v, %v", is, err)
	}
	wantKind(t, "a department without a right", d.VisitOf(login(t, d, "clerk")).SetDepartment(t.Context(), "wards", fax.Department{}), fax.NotAllowed)
}
