package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// hospital returns a ledger in which doctor is in psychiatry with nurse, and in surgery with surgeon.
func hospital(t *testing.T) *Ledger {
	l := fresh(t)
	must(t, l, FinishUpgrade{})
	for _, name := range []string{"doctor", "nurse", "surgeon", "porter"} {
		must(t, l, account(name, fax.Individual))
	}
	for name, head := range map[string]string{"psychiatry": "nurse", "surgery": "surgeon"} {
		must(t, l, PutDepartment{Name: name, New: true, Edit: fax.DepartmentEdit{Members: []string{"doctor"}, Supervisors: []string{head}}})
	}
	return l
}

func personalOn(day int, id, account string) Receive {
	c := receivedOn(day, id)
	c.Fax.Assigned = []string{account}
	return c
}

// openFor lists the accounts and departments for which a fax is open.
func openFor(t *testing.T, l *Ledger, id string) string {
	t.Helper()
	f, err := l.Received(id)
	if err != nil {
		t.Fatal(err)
	}
	var labels []string
	for _, h := range f.AllHolders() {
		if h.Tray == fax.TrayOpen {
			labels = append(labels, h.Label())
		}
	}
	return strings.Join(labels, " ")
}

var departures = map[string]Command{
	"move":     PutDepartment{Name: "psychiatry", Edit: fax.DepartmentEdit{Out: []string{"doctor"}}, Node: "north", At: 5 * retentionDay},
	"block":    BlockAccount{Name: "doctor", Blocked: true, Node: "north", At: 5 * retentionDay},
	"offboard": Offboard{Name: "doctor", Plan: fax.Offboarding{Successor: "surgeon"}, Node: "north", At: 5 * retentionDay},
	"remove":   DropAccount{Name: "doctor", Hold: true, Node: "north", At: 5 * retentionDay},
}

func TestDepartmentsFaxReturns(t *testing.T) {
	for name, departure := range departures {
		l := hospital(t)
		must(t, l, receivedOn(1, "taken", "psychiatry"))
		must(t, l, TakeFax{AssignFax{ID: "taken", Accounts: []string{"doctor"}, By: "doctor", Track: true}})
		must(t, l, MoveFaxes{Faxes: []string{"taken"}, Action: fax.ActionTrash, Account: "nurse", Departments: true})
		must(t, l, personalOn(1, "own", "doctor"))
		pending := job("pending", "doctor", 1)
		pending.Chosen, pending.Job.Departments = true, []string{"psychiatry"}
		must(t, l, pending)
		must(t, l, departure)

		if got := openFor(t, l, "taken"); got != "@psychiatry" {
			t.Errorf("%s: the department's fax is open for %q", name, got)
		}
		if got := openFor(t, l, "own"); (got == "surgeon") != (name == "offboard") {
			t.Errorf("%s: the personal fax is open for %q", name, got)
		}
		if j, err := l.Job("pending"); j.Owner != "doctor" || (j.State == fax.Held) == (name == "move") {
			t.Errorf("%s: the department's pending fax is %s for %s, %v", name, j.State, j.Owner, err)
		}
		entries, _, err := l.FindActivity(fax.ActivityFilter{Account: "doctor", What: "leave-department", Limit: 1})
		if left := len(entries) == 1 && entries[0].Detail == "psychiatry"; left == (name == "block") {
			t.Errorf("%s: the record has %v, %v", name, entries, err)
		}
	}
}

func TestMoverLosesForwardedCopies(t *testing.T) {
	l := hospital(t)
	must(t, l, receivedOn(1, "in", "psychiatry"))
	for _, id := range []string{"letter", "copy", "pending"} {
		submit := job(id, "doctor", 1)
		submit.Chosen, submit.Job.Departments = true, []string{"psychiatry"}
		if id == "letter" {
			must(t, l, submit)
		} else {
			must(t, l, Resend{Of: "in", Submit: submit})
		}
		if id != "pending" {
			must(t, l, Direct{Job: id, State: fax.Cancelled})
		}
	}
	must(t, l, departures["move"])
	for _, id := range []string{"letter", "copy", "pending"} {
		if _, err := l.JobOf("doctor", id); (err != nil) != (id == "copy") {
			t.Errorf("the sender opens %s: %v", id, err)
		}
		if j, err := l.JobIn([]string{"psychiatry"}, id); j.Owner != "doctor" {
			t.Errorf("the department opens %s: %+v, %v", id, j, err)
		}
	}
}

func TestPersonalFaxesKeepTheirPeriod(t *testing.T) {
	changes := []Command{
		WithdrawFax{ID: "own", Accounts: []string{"doctor"}},
		AssignFax{ID: "own", Departments: []string{"surgery"}},
		DropDepartment{Name: "psychiatry", At: 5 * retentionDay},
	}
	for _, departure := range departures {
		changes = append(changes, departure)
	}
	for _, change := range changes {
		l := hospital(t)
		for department, days := range map[string]int{"": 90, "psychiatry": 3650, "surgery": 10} {
			must(t, l, keepFor(department, days))
		}
		must(t, l, personalOn(1, "own", "doctor"))
		must(t, l, personalOn(1, "other", "surgeon"))
		sent := job("sent", "doctor", 1)
		sent.Chosen = true
		must(t, l, sent)
		must(t, l, Direct{Job: "sent", State: fax.Cancelled})
		must(t, l, change)
		must(t, l, Purge{Received: []string{"own"}, Jobs: []string{"sent"}, At: 3000 * retentionDay})
		for day, want := range map[int]string{89: "", 3000: "other", 3700: "other own sent"} {
			if got := expiredOn(t, l, day, nil); got != want {
				t.Errorf("after %+v, on day %d: expired %q, want %q", change, day, got, want)
			}
		}
	}
}

func TestPeriodAfterAMove(t *testing.T) {
	l := hospital(t)
	must(t, l, keepFor("", 90))
	must(t, l, keepFor("psychiatry", 3650))
	must(t, l, personalOn(1, "before", "doctor"))
	must(t, l, departures["move"])
	must(t, l, personalOn(6, "after", "doctor"))
	var got []string
	for f := range l.Expired(9999*retentionDay, nil) {
		got = append(got, fmt.Sprintf("%s of %s: %q %d", f.ID, f.Owners, f.Rule, f.Days))
	}
	if want := []string{`before of doctor: "psychiatry" 3650`, `after of doctor: "" 90`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for day, want := range map[fax.Millis]fax.ImportOutcome{1: fax.ImportNew, 6: fax.ImportExpired} {
		if got, err := l.ImportOutcomeFor("old", day*retentionDay, 200*retentionDay, nil, []string{"doctor"}); got != want {
			t.Errorf("importing a fax of day %d: %s, %v", day, got, err)
		}
	}
}

func TestPassedOnFaxArrives(t *testing.T) {
	for _, pass := range []Command{
		TransferFax{ID: "f", From: "psychiatry", To: "surgery", By: "nurse", Node: "north", At: 40 * retentionDay},
		AssignFax{ID: "f", Departments: []string{"surgery"}, By: "nurse", Node: "north", At: 40 * retentionDay},
	} {
		l := hospital(t)
		read := func(name string) {
			a, _, _ := l.Account(name)
			must(t, l, MarkFax{Faxes: []string{"f"}, Account: name, Born: a.Born, Seen: true})
		}
		wantReminders := func(day fax.Millis, want int) {
			t.Helper()
			if found, err := l.Neglected(day*retentionDay, (day-14)*retentionDay); len(found) != want {
				t.Errorf("%T: on day %d, the neglected faxes are %v, %v", pass, day, found, err)
			}
		}
		must(t, l, PutDepartment{Name: "surgery", Edit: fax.DepartmentEdit{Printer: new("theatre")}})
		must(t, l, receivedOn(1, "f", "psychiatry"))
		must(t, l, TellSupervisors{Faxes: []Neglected{{"f", NeedReader}}})
		must(t, l, pass)
		read("nurse") // a read mark may be committed late
		if prints, err := l.Deliveries("north", 0); len(prints) != 1 || prints[0].To() != "theatre" {
			t.Errorf("%T: the prints are %v, %v", pass, prints, err)
		}
		wantReminders(14, 0)
		wantReminders(41, 1)
		read("surgeon")
		wantReminders(41, 0)
	}
}

func TestFaxPassedBackArrivesAgain(t *testing.T) {
	l := hospital(t)
	must(t, l, MergeQueues{})
	must(t, l, PutDepartment{Name: "surgery", Edit: fax.DepartmentEdit{Printer: new("theatre")}})
	must(t, l, receivedOn(1, "f", "surgery"))
	surgeon, _, _ := l.Account("surgeon")
	must(t, l, MarkFax{Faxes: []string{"f"}, Account: "surgeon", Born: surgeon.Born, Seen: true})
	must(t, l, TransferFax{ID: "f", From: "surgery", To: "psychiatry", By: "surgeon", Node: "north", At: 2 * retentionDay})
	must(t, l, TransferFax{ID: "f", From: "psychiatry", To: "surgery", By: "nurse", Node: "north", At: 3 * retentionDay})
	prints, err := l.Deliveries("north", 0)
	if len(prints) != 2 || prints[0].Key() == prints[1].Key() {
		t.Errorf("the prints are %v, %v; want two with different keys", prints, err)
	}
	unread, err := l.Neglected(4*retentionDay, 0)
	if len(unread) != 1 {
		t.Errorf("the neglected faxes are %v, %v; want one", unread, err)
	}
}

func TestNextDeputyGetsWaitingFaxes(t *testing.T) {
	l := hospital(t)
	name := func(person, deputy string) {
		leave := fax.Deputy{Account: deputy, From: 2 * retentionDay, Until: 9 * retentionDay}
		must(t, l, SetDeputy{Account: person, Deputy: leave, By: "admin", At: 3 * retentionDay})
	}
	wantUncovered := func(want string) {
		t.Helper()
		if found, err := l.Uncovered(4 * retentionDay); found["nurse"].Account != want {
			t.Errorf("uncovered: %v, %v; want the deputy %q", found, err, want)
		}
	}
	must(t, l, personalOn(1, "earlier", "nurse"))
	name("nurse", "doctor")
	wantUncovered("")
	if lists, err := l.References("doctor"); lists[len(lists)-1].Kind != fax.RefDeputies {
		t.Errorf("the deputy's references are %v, %v", lists, err)
	}
	must(t, l, departures["offboard"])
	must(t, l, personalOn(3, "waiting", "nurse"))
	wantUncovered("doctor")
	name("nurse", "porter")
	wantUncovered("")
	if got := openFor(t, l, "earlier") + "; " + openFor(t, l, "waiting"); got != "nurse; nurse porter" {
		t.Errorf("the faxes are open for %s", got)
	}
	name("porter", "surgeon")
	wantUncovered("porter")
	must(t, l, Offboard{Name: "porter", Plan: fax.Offboarding{Successor: "surgeon"}, By: "admin"})
	if got := openFor(t, l, "waiting"); strings.Contains(got, "surgeon") {
		t.Errorf("the deputy's successor has the fax: it is open for %s", got)
	}
}

func TestUnattended(t *testing.T) {
	leave := func(person string) Command {
		return SetDeputy{Account: person, Deputy: fax.Deputy{Account: "porter", From: 2 * retentionDay, Until: 9 * retentionDay}}
	}
	edit := func(e fax.DepartmentEdit) Command { return PutDepartment{Name: "psychiatry", Edit: e} }
	for name, c := range map[string]struct {
		commands []Command
		day      fax.Millis
		want     string
	}{
		"one is present":       {[]Command{leave("nurse")}, 4, ""},
		"both are away":        {[]Command{leave("nurse"), leave("doctor")}, 4, "psychiatry"},
		"before the absence":   {[]Command{leave("nurse"), leave("doctor")}, 1, ""},
		"after the absence":    {[]Command{leave("nurse"), leave("doctor")}, 10, ""},
		"the other is blocked": {[]Command{leave("nurse"), departures["block"]}, 6, "psychiatry"},
		"the deputy joins":     {[]Command{leave("nurse"), leave("doctor"), edit(fax.DepartmentEdit{Members: []string{"porter"}})}, 4, ""},
		"faxes are printed":    {[]Command{leave("nurse"), leave("doctor"), edit(fax.DepartmentEdit{Printer: new("ward")})}, 4, ""},
		"no members":           {[]Command{edit(fax.DepartmentEdit{Out: []string{"nurse", "doctor"}})}, 4, ""},
	} {
		l := hospital(t)
		for _, command := range c.commands {
			must(t, l, command)
		}
		got, err := l.Unattended(c.day * retentionDay)
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, %v; want %q", name, got, err, c.want)
		}
	}
}

// A cut-off site may give a fax to a member who has been blocked meanwhile.
func TestBlockedMemberLeavesFaxToDepartment(t *testing.T) {
	l := hospital(t)
	must(t, l, departures["block"])
	c := receivedOn(6, "late", "psychiatry")
	c.Fax.Assigned = []string{"doctor"}
	must(t, l, c)
	inbox := Inbox{Account: "nurse", Received: []Cabinet{{Department: "psychiatry"}}, Now: 7 * retentionDay}
	n, err := l.CountInbox(t.Context(), inbox)
	if err != nil || n.Total != 1 {
		t.Errorf("the department's inbox has %d faxes, %v; want 1", n.Total, err)
	}
}

func TestReturningDeputyGetsMissedFaxes(t *testing.T) {
	const now = 3 * retentionDay
	block := func(off bool) Command { return BlockAccount{Name: "locum", Blocked: off, At: now} }
	disable := func(off bool) Command {
		person := fax.External{Source: fax.SourceDirectory, ID: "1", Login: "locum", Disabled: off}
		return PutExternalAccount{Person: person, At: now}
	}
	for _, suspend := range []func(bool) Command{block, disable} {
		for _, upgraded := range []bool{false, true} {
			l, want := hospital(t), "nurse"
			if upgraded {
				must(t, l, FinishUpgrade{Level: Revision8})
				want = "nurse locum"
			}
			must(t, l, disable(false))
			leave := fax.Deputy{Account: "locum", From: 2 * retentionDay, Until: 9 * retentionDay}
			must(t, l, SetDeputy{Account: "nurse", Deputy: leave, At: now})
			must(t, l, suspend(true))
			must(t, l, personalOn(3, "missed", "nurse"))
			must(t, l, suspend(false))
			got := openFor(t, l, "missed")
			if got != want {
				t.Errorf("after %T, the fax is open for %q, want %q", suspend(false), got, want)
			}
		}
	}
}

func TestEntriesIdentifyPeople(t *testing.T) {
	l := hospital(t)
	must(t, l, SetFullName{Name: "porter", FullName: "Night Porter"})
	must(t, l, personalOn(1, "f", "porter"))
	view := l.Identify(fax.Activity{Who: "porter/app", Node: "south", What: "view", Object: "f"})
	must(t, l, DropAccount{Name: "porter"})
	must(t, l, account("porter", fax.Individual))
	must(t, l, Note{view}) // from a cut-off site
	view.Values = nil
	must(t, l, Note{view})
	entries, _, err := l.FindActivity(fax.ActivityFilter{Account: "PORTER", Object: "f"})
	var got []string
	for _, a := range entries {
		got = append(got, fmt.Sprintf("%s %q %t %d", a.What, a.Actor().FullName, l.ByFormer(a), len(a.People())))
	}
	if want := []string{`receive "" false 1`, `view "Night Porter" true 0`, `view "" false 0`}; !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// Log entries from before the upgrade must queue no event, as on a node of release 0.7.
func TestReturnedFaxIsWithdrawn(t *testing.T) {
	for name, departure := range departures {
		for level, want := range map[int]string{0: "", Revision8: "tracker: withdrawn of open"} {
			l := hospital(t)
			must(t, l, FinishUpgrade{Level: level})
			must(t, l, account("admin", fax.Administrator))
			must(t, l, webhook("tracker", fax.EventWithdrawn))
			for _, id := range []string{"open", "done"} {
				must(t, l, receivedOn(1, id, "psychiatry"))
				must(t, l, TakeFax{AssignFax{ID: id, Accounts: []string{"doctor"}, By: "doctor", Track: true}})
			}
			must(t, l, MoveFaxes{Faxes: []string{"done"}, Action: fax.ActionDone, Account: "doctor", Departments: true})
			must(t, l, departure)
			if got := waits(t, l); got != want {
				t.Errorf("%s at level %d queues %q, want %q", name, level, got, want)
			}
		}
	}
}
