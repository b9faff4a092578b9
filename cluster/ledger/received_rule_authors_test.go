package ledger

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestRuleOfBlockedAuthorWaits(t *testing.T) {
	rule := fax.RoutingRule{Name: "home", Mail: []string{"home@example.net"}, Forward: []string{"99"}, ForwardAs: "admin"}
	other := fax.RoutingRule{Name: "home", Mail: []string{"ward@example.org"}}
	received := faxFor("in")
	received.Fax.Targets, _ = rule.Targets()
	received.Fax.Forwards = []fax.Forward{{Rule: "home", Account: "admin", Number: "99"}}
	upgrade, block := FinishUpgrade{At: 1, Level: Revision10}, BlockAccount{Name: "lea", Blocked: true}
	handOver := Offboard{Name: "lea", Plan: fax.Offboarding{Successor: "admin"}}
	const waits, released, flows = "failed held", "pending held", "pending queued"
	for name, c := range map[string]struct {
		before, island, after []Command
		want                  string // the states of the mail and of the forward
	}{
		"enabled":                {before: steps(upgrade, received), want: flows},
		"blocked":                {before: steps(upgrade, block, received), want: waits},
		"beside an older node":   {before: steps(block, received), want: flows},
		"blocked before upgrade": {before: steps(block, upgrade, received), want: flows},
		"saved again":            {before: steps(upgrade, block, received, PutRoutingRule{By: "admin", Rule: rule}), want: released},
		"unblocked":              {before: steps(upgrade, block, received, BlockAccount{Name: "lea"}), want: released},
		"handed over":            {before: steps(upgrade, block, received, handOver), want: released},
		"another receiver":       {before: steps(upgrade, block, received, PutRoutingRule{By: "admin", Rule: other}), want: waits},
		"offboarded":             {before: steps(upgrade, block, received, Offboard{Name: "lea"}), want: waits},
		"cut off, knowing":       {before: steps(upgrade, block), island: steps(received), want: waits},
		"cut off, not knowing":   {before: steps(upgrade), island: steps(received), after: steps(block), want: flows},
	} {
		p := &partition{Ledger: routingLedger(t), t: t}
		p.commit(account("lea", fax.Administrator), PutRoutingRule{By: "lea", Rule: rule})
		p.commit(c.before...)
		if c.island != nil {
			backlog := p.offline("north", c.island...)
			p.commit(c.after...)
			p.merge("north", backlog)
		}
		mail, _ := p.Ledger.UnfinishedDeliveries("in")
		j, _ := p.Ledger.Job(activity.ForwardID("in", "99"))
		if len(mail) != 1 || fmt.Sprint(mail[0].State(), " ", j.State) != c.want {
			t.Errorf("%s: the mail is %+v and the forward %s, want %s", name, mail, j.State, c.want)
		}
	}
}

func TestUpgradeAsksOnceAboutUnknownAddresses(t *testing.T) {
	l := withLeaver(t)
	rule := func(name, address string) Command {
		return PutRoutingRule{By: "admin", Rule: fax.RoutingRule{Name: name, Mail: []string{address}}}
	}
	for _, step := range []struct {
		c    Command
		want string
	}{
		{rule("old", "gone@example.org"), "[]"},
		{FinishUpgrade{At: 1, Level: Revision10}, "[gone@example.org home@example.net]"},
		{rule("new", "pharmacy@example.org"), "[gone@example.org home@example.net]"},
		{rule("old", "gone@example.org"), "[home@example.net]"},
		{SetAlarm{Source: UnconfirmedAddressesAlarm, Text: "home@example.net", ID: "a"}, "[home@example.net]"},
		{AcknowledgeAlarm{ID: "a", At: 5}, "[]"},
		{FinishUpgrade{At: 9, Level: Revision10}, "[]"},
	} {
		must(t, l, step.c)
		if got, err := l.UnconfirmedAddresses(); fmt.Sprint(got) != step.want || err != nil {
			t.Errorf("after %+v: %v (%v), want %s", step.c, got, err, step.want)
		}
	}
}
