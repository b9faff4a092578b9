package ledger

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func routingLedger(t *testing.T) *Ledger {
	l := fresh(t)
	must(t, l, account("admin", fax.Administrator))
	must(t, l, account("Ana", fax.Individual))
	return l
}

func ruleSummary(t *testing.T, l *Ledger) string {
	t.Helper()
	rules, err := l.RoutingRules()
	if err != nil {
		t.Fatal(err)
	}
	var text []string
	for _, r := range rules {
		text = append(text, fmt.Sprintf("%d %s: %s", r.Place, r.Name, r.Actions()))
	}
	return strings.Join(text, " | ")
}

func TestOrphanedRules(t *testing.T) {
	l := routingLedger(t)
	miller := person("1", "miller")
	miller.Grants = &fax.Grants{Groups: []string{"administrator"}}
	must(t, l, miller)
	disabled := miller
	disabled.Person.Disabled = true
	mails := fax.RoutingRule{Name: "mails", Mail: []string{"m@example.org"}, Accounts: []string{"ana"}}
	forwards := fax.RoutingRule{Name: "forwards", Forward: []string{"+49891"}, ForwardAs: "miller"}
	for _, step := range []struct {
		c    Command
		want string
	}{
		{PutRoutingRule{Rule: mails, By: "miller/script"}, "map[]"},
		{PutRoutingRule{Rule: forwards, By: "admin"}, "map[]"},
		{PutRoutingRule{Rule: fax.RoutingRule{Name: "assigns", Accounts: []string{"admin"}}, By: "miller"}, "map[]"},
		{disabled, "map[miller:[forwards mails]]"},
		{miller, "map[]"},
		{DropAccount{Name: "ana"}, "map[]"}, // rewrites the rule
		{DropAccount{Name: "miller"}, "map[miller:[mails]]"},
		{account("miller", fax.Administrator), "map[miller:[mails]]"},
		{PutRoutingRule{Rule: fax.RoutingRule{Name: "mails", Mail: mails.Mail}, By: "admin"}, "map[]"},
	} {
		must(t, l, step.c)
		if got, err := l.OrphanedRules(); fmt.Sprint(got) != step.want || err != nil {
			t.Errorf("after %+v: %v (%v), want %s", step.c, got, err, step.want)
		}
	}
}

func TestRoutingRuleList(t *testing.T) {
	l := routingLedger(t)
	must(t, l, PutDepartment{Name: "Lab", New: true})
	must(t, l, account("mute", fax.MaySeeReceived))
	ana := fax.RoutingRule{Name: "a", Accounts: []string{"ana"}, Departments: []string{"lab"}, Forward: []string{"+49891"}, ForwardAs: "ANA"}
	const a, j = "a: assign to Ana; assign to department Lab; forward as Ana to +49891", "j: file as junk"
	for _, step := range []struct {
		c    Command
		want string
	}{
		{PutRoutingRule{Rule: ana}, "1 " + a},
		{PutRoutingRule{Rule: fax.RoutingRule{Name: "j", Junk: true, Place: 1}}, "1 " + j + " | 2 " + a},
		{PutRoutingRule{Rule: fax.RoutingRule{Name: "j", Junk: true}}, "1 " + j + " | 2 " + a},
		{MoveRoutingRule{Name: "J", Place: 9}, "1 " + a + " | 2 " + j},
		{DropRoutingRule{Name: "j"}, "1 " + a},
		{DropDepartment{Name: "lab"}, "1 a: assign to Ana; forward as Ana to +49891"},
		{DropAccount{Name: "ana"}, "1 a: forward as a removed account (fails) to +49891"},
	} {
		version := l.Ways()
		must(t, l, step.c)
		if got := ruleSummary(t, l); got != step.want || l.Ways() == version {
			t.Errorf("after %+v: %q, want %q; version changed: %v", step.c, got, step.want, l.Ways() != version)
		}
	}
	for kind, rules := range map[fax.Kind][]fax.RoutingRule{
		fax.NotFound: {ana, {Name: "x", Departments: []string{"lab"}}, {Name: "x", Lines: []string{"mars/line1"}}, {Name: "x", Printers: []string{"mars/hall"}}},
		fax.Invalid:  {{}, {Name: "x", Junk: true, Folders: []string{"f"}}, {Name: "x", LinkOnly: true}, {Name: "x", Forward: []string{"1"}, ForwardAs: "mute"}},
	} {
		for _, r := range rules {
			refused(t, l, kind, PutRoutingRule{Rule: r})
		}
	}
	refused(t, l, fax.NotFound, MoveRoutingRule{Name: "j", Place: 1})
	refused(t, l, fax.NotFound, DropRoutingRule{Name: "j"})
}

func routedFax(id string, at fax.Millis) fax.ReceivedFax {
	return fax.ReceivedFax{ID: id, Node: "north", Line: "line1", At: at, Fax: fax.Document{Hash: hashOf(7), Size: 9, Pages: 1}}
}

func TestJunkIsKeptAside(t *testing.T) {
	l := routingLedger(t)
	check := func(when string, inbox, junk int) {
		t.Helper()
		all, _ := l.ReceivedAll(Page{})
		aside, _ := l.Junk(Page{})
		counts, _ := l.Counts("admin", []Cabinet{{All: true}})
		total := 0
		for _, n := range counts {
			total += n.Total
		}
		if len(all) != inbox || total != inbox || len(aside) != junk {
			t.Errorf("%s: %d listed, %d counted, %d junk; want %d and %d", when, len(all), total, len(aside), inbox, junk)
		}
	}
	for _, id := range []string{"restored", "assigned", "deleted", "old"} {
		f := routedFax(id, 5)
		f.Junk = true
		must(t, l, Receive{Fax: f})
	}
	check("on arrival", 0, 4)
	if got := kinds(t, l, "admin"); got != "" {
		t.Errorf("junk raised the events %q", got)
	}
	restore := RestoreFax{Fax: fax.ReceivedFax{ID: "restored", Assigned: []string{"ana"}}, Node: "north", At: 9}
	must(t, l, restore)
	refused(t, l, fax.Conflict, restore)
	if got := kinds(t, l, "Ana"); got != "received@north:1/1" {
		t.Errorf("events after the restore: %q", got)
	}
	must(t, l, AssignFax{ID: "assigned", Accounts: []string{"ana"}})
	must(t, l, DeleteFax{ID: "deleted", Received: true})
	check("at the end", 2, 1)
	expired := 0
	for _, err := range l.Expired(9*retentionDay, &fax.RetentionChange{Days: 1}) {
		if expired++; err != nil {
			t.Fatal(err)
		}
	}
	if expired != 3 {
		t.Errorf("%d faxes expire, want 3 including the junk", expired)
	}
}

// A loop through another system shows as similar faxes in quick succession.
func TestForwardOnceAndHoldSeries(t *testing.T) {
	l := routingLedger(t)
	const queued = "queued@north:0/1"
	forward := func(i int, at fax.Millis, account string) string {
		f := routedFax(fmt.Sprint("f", i), at)
		f.Forwards = []fax.Forward{{Rule: "r", Account: account, Number: "+49891234"}}
		before := kinds(t, l, "Ana")
		must(t, l, Receive{Fax: f})
		return strings.TrimSpace(strings.TrimPrefix(kinds(t, l, "Ana"), before))
	}
	for i := range maxSimilar {
		if first, again := forward(i, 1, "ana"), forward(i, 1, "ana"); first != queued || again != "" {
			t.Fatalf("fax %d: events %q, and %q when it is filed again", i, first, again)
		}
	}
	if got := forward(100, 2, "ana"); !strings.HasPrefix(got, queued+" held@") {
		t.Errorf("one more: %q", got)
	}
	if got := forward(101, 2+similarWindow, "ana"); got != queued {
		t.Errorf("an hour later: %q", got)
	}
	forward(102, 3, "")
	if _, err := l.Received("f102"); err != nil {
		t.Errorf("a fax whose forward has no account: %v", err)
	}
}

func TestRoutedFaxNeedsUpgradedNodes(t *testing.T) {
	old := []fax.Node{{Knows: 94}}
	for _, f := range []fax.ReceivedFax{{Subaddress: "1"}, {Junk: true}, {Rules: []string{"r"}}, {Forwards: []fax.Forward{{}}}} {
		if KnownTo(old, Receive{Fax: f}) || KnownTo(old, Deliver{Fax: f}) {
			t.Errorf("an older node would get %+v", f)
		}
	}
}
