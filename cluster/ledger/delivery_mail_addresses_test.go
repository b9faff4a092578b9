package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestLeaversAddress(t *testing.T) {
	block := BlockAccount{Name: "lea", Blocked: true}
	keepRules := Offboard{Name: "lea", Plan: fax.Offboarding{Keep: []fax.ReferenceKind{fax.RefRules}}}
	handOver := Offboard{Name: "lea", Plan: fax.Offboarding{Successor: "sue"}}
	shared := PutMailAccount{Mail: fax.MailAccount{Account: "tom", Address: "lea@example.org"}}
	alias := PutRoutingRule{By: "admin", Rule: fax.RoutingRule{Name: "names", Mail: []string{"copier@example.org"}}}
	for name, c := range map[string]struct {
		commands []Command
		left     bool
		rule     string // the end of the first rule's actions
	}{
		"enabled":               {nil, false, "LEA@example.org"},
		"blocked":               {[]Command{block}, true, "LEA@example.org"},
		"unblocked":             {[]Command{keepRules, BlockAccount{Name: "lea"}}, false, "LEA@example.org"},
		"mail settings ended":   {[]Command{keepRules}, true, "LEA@example.org"},
		"handed over later":     {[]Command{keepRules, handOver}, true, "sue@example.org"},
		"a second address":      {[]Command{alias, handOver}, true, "sue@example.org"},
		"shared with colleague": {[]Command{shared, handOver}, false, "LEA@example.org"},
		"removed":               {[]Command{keepRules, DropAccount{Name: "lea", Hold: true}}, false, "assign to tom"},
		"removed by a release":  {[]Command{block, DropAccount{Name: "lea"}}, false, "LEA@example.org"},
	} {
		l := withLeaver(t)
		for _, command := range c.commands {
			must(t, l, command)
		}
		left, err := l.LeaversAddress("Lea@example.org")
		if rule := ruleActions(l)[0]; err != nil || left != c.left || !strings.HasSuffix(rule, c.rule) {
			t.Errorf("%s: left is %t (%v), and the rule is %q", name, left, err, rule)
		}
	}
}

func TestAddressFromTheDirectory(t *testing.T) {
	l := withLeaver(t)
	ann := person("1", "ann")
	ann.Person.Mail = "ann@example.org"
	must(t, l, ann)
	must(t, l, PutMailAccount{Mail: fax.MailAccount{Account: "ann", Address: "other@example.org", Senders: []string{ann.Person.Mail}}})
	must(t, l, PutRoutingRule{By: "admin", Rule: fax.RoutingRule{Name: "names", Mail: []string{ann.Person.Mail}}})
	ann.Person.Disabled = true
	must(t, l, ann)
	if left, err := l.LeaversAddress(ann.Person.Mail); !left {
		t.Errorf("a disabled person's address gets mail (%v)", err)
	}
	must(t, l, Offboard{Name: "ann", Plan: fax.Offboarding{Successor: "sue"}})
	if rule := ruleActions(l)[0]; rule != "mail to sue@example.org" {
		t.Errorf("after the handover the rule is %q", rule)
	}
}

func TestAlarmAsksAboutFormerAddresses(t *testing.T) {
	const address = "lea@example.com"
	rule := PutRoutingRule{Rule: fax.RoutingRule{Name: "copy", Mail: []string{address}}}
	remove := DropAccount{Name: "lea", Hold: true}
	var destination PutFilingDestination
	destination.Destination.FilingDestination = fax.FilingDestination{Name: "letters", Kind: fax.KindMail, Address: address, Everybody: true}
	giveUp := PutMailAccount{Mail: fax.MailAccount{Account: "lea"}}
	for name, c := range map[string]struct {
		steps       []Command
		asks, stops bool
	}{
		"options changed":    {[]Command{mailTo("lea", fax.MailSent)}, false, false},
		"address removed":    {[]Command{giveUp, remove}, true, false},
		"in a destination":   {[]Command{DropRoutingRule{Name: "copy"}, destination, giveUp, remove}, true, false},
		"address changed":    {[]Command{PutMailAccount{Mail: fax.MailAccount{Account: "lea", Address: "new@example.com"}}, remove}, true, false},
		"account removed":    {[]Command{remove}, false, true},
		"rule applied again": {[]Command{remove, rule}, true, true},
	} {
		l := fresh(t)
		for _, step := range append([]Command{FinishUpgrade{Level: Revision10}, account("lea", fax.Individual), mailTo("lea"), rule}, c.steps...) {
			must(t, l, step)
		}
		check := func(asks, stops bool) {
			t.Helper()
			asked, _ := l.UnconfirmedAddresses()
			if left, _ := l.LeaversAddress(address); (len(asked) > 0) != asks || left != stops {
				t.Errorf("%s: the alarm asks about %q, and the mail is stopped: %t", name, asked, left)
			}
		}
		check(c.asks, c.stops)
		must(t, l, SetAlarm{Source: UnconfirmedAddressesAlarm, ID: "a1", Text: "addresses (1): a" + address + "; remove them"})
		must(t, l, AcknowledgeAlarm{ID: "a1"})
		check(c.asks, c.stops) // the alarm had not named this address
		must(t, l, SetAlarm{Source: UnconfirmedAddressesAlarm, ID: "a1", Text: "addresses (1): " + address + "; remove them"})
		must(t, l, AcknowledgeAlarm{ID: "a1"})
		check(false, c.stops && !c.asks)
	}
}
