package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func faxFor(id string, accounts ...string) Receive {
	return Receive{fax.ReceivedFax{ID: id, Node: "north", At: 5, Fax: fax.Document{Hash: hashOf(7), Pages: 1}, Assigned: accounts}}
}

// withLeaver returns a ledger in which every kind of reference points at the account lea.
func withLeaver(t *testing.T) *Ledger {
	l := fresh(t)
	hook := webhook("private", fax.EventReceived)
	hook.Destination.By = "lea/script"
	list := SubmitOrder{Submit: job("list", "lea", 1), To: []Leg{{Number: "11"}, {Number: "12"}}}
	list.Submit.Job.Order = &fax.Joined{Order: "list", Of: 2}
	for _, c := range []Command{
		account("admin", fax.Administrator), account("lea", fax.Administrator), account("sue", fax.Administrator), account("tom", 0),
		PutMailAccount{Mail: fax.MailAccount{Account: "lea", Address: "lea@example.org", Senders: []string{"copier@example.org"}}},
		PutMailAccount{Mail: fax.MailAccount{Account: "sue", Address: "sue@example.org"}},
		PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: []string{"lea", "tom"}}},
		PutBook{Name: "clinics", ID: "b", Editors: []string{"lea"}},
		PutAPIToken{Hash: hashOf(3), Token: fax.APIToken{Account: "lea", Name: "script", Scopes: fax.ScopeView}},
		PutRoute{Route: fax.Route{Number: "301", Accounts: []string{"lea"}}},
		PutRoute{Route: fax.Route{Number: "302", Accounts: []string{"lea", "sue"}}},
		PutRoutingRule{By: "admin", Rule: fax.RoutingRule{Name: "names", Accounts: []string{"lea", "tom"}, Mail: []string{"LEA@example.org"}, LinkOnly: true}},
		PutRoutingRule{By: "lea", Rule: fax.RoutingRule{Name: "saved", Mail: []string{"home@example.net"}, Forward: []string{"99"}, ForwardAs: "lea"}},
		PutRoutingRule{By: "lea", Rule: fax.RoutingRule{Name: "unrelated", Accounts: []string{"tom"}}},
		hook, faxFor("alone", "lea"), faxFor("shared", "lea", "tom"), faxFor("closed", "lea"),
		MoveFaxes{Faxes: []string{"closed"}, Action: fax.ActionDone, Account: "lea"},
		MoveFaxes{Faxes: []string{"shared"}, Action: fax.ActionDone, Account: "tom"},
		job("later", "lea", 1), list, Direct{Job: fax.JobID("list", 0), State: fax.Cancelled},
	} {
		must(t, l, c)
	}
	return l
}

func referencesTo(t *testing.T, l *Ledger, account string) string {
	t.Helper()
	lists, err := l.References(account)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, list := range lists {
		all = append(all, string(list.Kind)+":")
		for _, r := range list.Items {
			all = append(all, r.Name)
		}
	}
	return strings.Join(all, " ")
}

func ruleActions(l *Ledger) (all []string) {
	rules, _ := l.RoutingRules()
	for _, r := range rules {
		all = append(all, r.Actions())
	}
	return all
}

func TestOffboard(t *testing.T) {
	pending := "scheduled: later " + fax.JobID("list", 1)
	everything := "received: alone shared " + pending + " routes: 301 302 rules: names saved webhooks: private"
	for name, c := range map[string]struct {
		plan          fax.Offboarding
		lea, sue, tom string
		rules         []string
		later         fax.State
	}{
		"to a successor": {fax.Offboarding{Successor: "SUE"}, "", everything + " mail: sue@example.org", "rules: names unrelated departments: ward unstaffed: ward",
			[]string{"assign to tom, sue; mail a link to sue@example.org", "mail to home@example.net; forward as sue to 99", "assign to tom"}, fax.Queued},
		"without one": {fax.Offboarding{}, "", "routes: 302 mail: sue@example.org", "received: shared rules: names unrelated departments: ward unstaffed: ward",
			[]string{"assign to tom", "assign to tom"}, fax.Cancelled},
		"by kind": {fax.Offboarding{Successor: "tom", End: []fax.ReferenceKind{fax.RefWebhooks, fax.RefRules}, Keep: []fax.ReferenceKind{fax.RefScheduled, fax.RefBooks}},
			pending + " books: clinics", "routes: 302 mail: sue@example.org", "received: alone shared routes: 301 302 rules: names unrelated departments: ward unstaffed: ward",
			[]string{"assign to tom", "assign to tom"}, fax.Held},
	} {
		t.Run(name, func(t *testing.T) {
			l := withLeaver(t)
			if got, want := referencesTo(t, l, "LEA"), everything+" departments: ward books: clinics tokens: script mail: copier@example.org lea@example.org"; got != want {
				t.Fatalf("before:\n got %s\nwant %s", got, want)
			}
			for range 2 { // a repetition changes nothing
				must(t, l, Offboard{Name: "lea", Plan: c.plan, By: "admin", Node: "north", At: 2000})
				for account, want := range map[string]string{"lea": c.lea, "sue": c.sue, "tom": c.tom} {
					if got := referencesTo(t, l, account); got != want {
						t.Errorf("%s:\n got %s\nwant %s", account, got, want)
					}
				}
			}
			if got := ruleActions(l); !slices.Equal(got, c.rules) {
				t.Errorf("the rules are %q, want %q", got, c.rules)
			}
			if j, _ := l.Job("later"); j.State != c.later {
				t.Errorf("the scheduled fax is %s, want %s", j.State, c.later)
			}
			if a, _, _ := l.Account("lea"); !a.Blocked || a.Rights != 0 {
				t.Errorf("the account is %+v", a)
			}
		})
	}
}

func TestOffboardTransfersWholeOrders(t *testing.T) {
	l := withLeaver(t)
	must(t, l, Offboard{Name: "lea", Plan: fax.Offboarding{Successor: "sue"}})
	for account, want := range map[string]int{"lea": 0, "sue": 3} {
		if jobs, err := l.Jobs(JobFilter{Owner: account}); len(jobs) != want || err != nil {
			t.Errorf("%s has %d jobs, want %d: %v", account, len(jobs), want, err)
		}
	}
	// An island may report the leaver's submission later.
	if j := must(t, l, job("later", "lea", 1)).Job; j.Owner != "sue" {
		t.Errorf("a repeated submission yields %+v", j)
	}
}

func TestOffboardRefusals(t *testing.T) {
	l := withLeaver(t)
	must(t, l, account("gone", fax.Administrator))
	must(t, l, BlockAccount{Name: "gone", Blocked: true})
	for successor, kind := range map[string]fax.Kind{"lea": fax.Conflict, "gone": fax.Conflict, "nobody": fax.NotFound, "a/b": fax.Invalid} {
		refused(t, l, kind, Offboard{Name: "lea", Plan: fax.Offboarding{Successor: successor}})
	}
	needRights := []fax.ReferenceKind{fax.RefScheduled, fax.RefRules, fax.RefWebhooks}
	for i := range needRights {
		refused(t, l, fax.Conflict, Offboard{Name: "lea", Plan: fax.Offboarding{Successor: "tom", Keep: slices.Delete(slices.Clone(needRights), i, i+1)}})
	}
	refused(t, l, fax.Invalid, Offboard{Name: "lea", Plan: fax.Offboarding{End: []fax.ReferenceKind{"fax"}}})
	if _, err := l.References("nobody"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("an unknown account: %v", err)
	}
}

func TestOffboardRemovedAccount(t *testing.T) {
	l := withLeaver(t)
	must(t, l, DropAccount{Name: "lea", Hold: true})
	want := fmt.Sprint("received: alone shared scheduled: later ", fax.JobID("list", 1), " routes: 302 rules: saved webhooks: private mail: sue@example.org")
	must(t, l, Offboard{Name: "lea", Plan: fax.Offboarding{Successor: "sue"}})
	if got := referencesTo(t, l, "sue"); got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	if _, err := l.References("lea"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("afterwards: %v", err)
	}
}

func TestWebhookNeedsItsAdministrator(t *testing.T) {
	for name, c := range map[string]struct{ leave, resume []Command }{
		"blocked":  {[]Command{BlockAccount{Name: "lea", Blocked: true}}, []Command{BlockAccount{Name: "lea"}}},
		"demoted":  {[]Command{SetRights{Name: "lea", Rights: fax.IndividualReceived}}, []Command{SetRights{Name: "lea", Rights: fax.Administrator}}},
		"removed":  {[]Command{DropAccount{Name: "lea"}}, []Command{Offboard{Name: "lea", Plan: fax.Offboarding{Successor: "sue"}}}},
		"namesake": {[]Command{DropAccount{Name: "lea"}, AddAccount{Account: fax.Account{Name: "lea", Rights: fax.Administrator, Created: 99}, Hash: "x"}}, nil},
	} {
		l := withLeaver(t)
		expect := func(commands []Command, want int) {
			for _, c := range commands {
				must(t, l, c)
			}
			due, _ := l.Deliveries("", 100)
			due = slices.DeleteFunc(due, func(d Delivery) bool { return d.Kind != fax.KindWebhook })
			if hooks, _ := l.Destinations(); len(due) != want || hooks[0].Suspended != (want == 0) {
				t.Errorf("%s: %d events are due for %+v, want %d", name, len(due), hooks, want)
			}
		}
		expect(nil, 3)
		expect(append(c.leave, faxFor("meanwhile")), 0)
		if c.resume != nil {
			expect(c.resume, 4)
		}
	}
}

func TestBlockOutlastsTheProvider(t *testing.T) {
	l := fresh(t)
	must(t, l, account("admin", fax.Administrator))
	must(t, l, account("deputy", fax.Administrator))
	must(t, l, BlockAccount{Name: "deputy", Blocked: true})
	refused(t, l, fax.Conflict, BlockAccount{Name: "admin", Blocked: true})
	refused(t, l, fax.Conflict, DropAccount{Name: "admin"})

	ann, left := person("1", "ann"), person("1", "ann")
	left.Person.Disabled = true
	must(t, l, ann)
	must(t, l, BlockAccount{Name: "ann", Blocked: true})
	for i, commands := range [][]Command{{ann}, {left, ann}, {DropAccount{Name: "ann"}, ann}} {
		for _, c := range commands {
			must(t, l, c)
		}
		if absent, _ := l.Absence(); !linked(t, l, "1").Disabled() || !absent.Accounts["ann"] {
			t.Errorf("step %d lifts the block", i)
		}
	}
	must(t, l, BlockAccount{Name: "ann"})
	must(t, l, ann)
	if absent, _ := l.Absence(); linked(t, l, "1").Disabled() || absent.Accounts["ann"] {
		t.Error("the account stays blocked")
	}
}

// A refusal at an island takes effect there at once, and elsewhere unless the person has been
// admitted since.
func TestEndAccessAtAnIsland(t *testing.T) {
	jo := PutExternalAccount{Person: fax.External{Source: fax.SourceOIDC, ID: "1", Login: "jo"}}
	refusal := EndAccess{Source: fax.SourceOIDC, ID: "1", Since: 50, Node: "north", At: 50}
	disabled := func(l *Ledger) bool { a, _, _ := l.Account("jo"); return a.Disabled() }
	for signedOn, want := range map[fax.Millis]bool{40: true, 60: false} {
		north, south := fresh(t), fresh(t)
		must(t, north, jo)
		must(t, south, jo)
		cutOff(t, north).take(refusal)
		must(t, south, NoteSignOn{ID: "1", At: signedOn})
		data, _ := Encode(refusal)
		must(t, south, Import{Node: "north", Era: "e", First: 1, Commands: [][]byte{data}})
		if !disabled(north) || disabled(south) != want {
			t.Errorf("after a sign-on at %d: disabled at the island %t, after the merge %t", signedOn, disabled(north), disabled(south))
		}
	}
}
