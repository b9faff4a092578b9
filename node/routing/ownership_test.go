package routing

import (
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func withNumber(number string, owned bool, rules ...rule) Rules {
	r := listOf(rules...)
	r.Routes = []fax.Route{{Number: number, Accounts: one("ida"), Owned: owned}}
	r.Owners = fax.NumberOwners(r.Routes, nil, rules)
	return r.Indexed()
}

func outcome(r Rules) string {
	d := r.Decide(mondayCall)
	return fmt.Sprint(slices.Sorted(slices.Values(d.Accounts)), len(d.Targets))
}

func TestOwnerAndRules(t *testing.T) {
	desk := one("desk")
	for _, c := range []struct {
		rule         rule
		owned, plain string // accounts, and the number of deliveries
	}{
		{rule{Called: one("55501*"), Accounts: desk, Printers: desk}, "[ida] 0", "[desk] 1"},
		{rule{Called: one("0305550100..0305550199"), Accounts: desk}, "[ida] 0", "[desk] 0"},
		{rule{Lines: one("north/*"), Accounts: desk}, "[ida] 0", "[desk] 0"},
		{rule{Called: one("55501*"), Accounts: desk, Continue: true}, "[desk ida] 0", "[desk] 0"},
		{rule{Called: one("55501*"), Folders: desk}, "[ida] 1", "[ida] 1"},
		{rule{Accounts: desk}, "[desk ida] 0", "[desk] 0"},
		{rule{Called: one("5550123"), Accounts: desk}, "[desk] 0", "[desk] 0"},
		{rule{Callers: one("040*"), Accounts: desk}, "[desk] 0", "[desk] 0"},
		{rule{Stations: one("City*"), Junk: true}, "[] 0", "[] 0"},
	} {
		for _, number := range []string{"+49305550123", "0305550123", "5550123", "123", "030555012*"} {
			if owned, plain := outcome(withNumber(number, true, c.rule)), outcome(withNumber(number, false, c.rule)); owned != c.owned || plain != c.plain {
				t.Errorf("%s with %s: %s if owned, else %s; want %s and %s", number, c.rule.Conditions(), owned, plain, c.owned, c.plain)
			}
		}
	}
	r := withNumber("5550123", true, rule{Called: one("55501*"), Accounts: desk})
	if reason := r.Explain(mondayCall).Steps[0].Reason; reason != "matches, but the number has an owner" {
		t.Errorf("the block's rule: %s", reason)
	}
	if r.Absent.Accounts = map[string]bool{"ida": true}; outcome(r.Indexed()) != "[desk] 0" {
		t.Errorf("a leaver's number does not return to its block: %s", outcome(r.Indexed()))
	}
}

// The rule that release 0.5 stored for a person ends the search, except for the rules for every fax.
func TestPersonalRule(t *testing.T) {
	for name, want := range map[string]string{"ida": "[ida] 1", "ida 2": "[ida] 1", "confidential": "[ida] 0"} {
		r := listOf(rule{Name: name, Called: one("5550123"), Accounts: one("ida")}, rule{Folders: one("archive"), Continue: true}, rule{Accounts: one("desk"), Printers: one("hall")})
		if got := outcome(r); got != want {
			t.Errorf("rule %s: got %s, want %s", name, got, want)
		}
	}
}

func TestDefaultPlace(t *testing.T) {
	rules := []rule{{Name: "copy", Continue: true}, {Name: "ward"}, {Name: "adverts", Junk: true}, {Name: "lab"}}
	for r, want := range map[*rule]int{
		{Continue: true}: 2, {Continue: true, Accounts: one("audit")}: 4,
		{}: 0, {Continue: true, Hours: "Mon"}: 0, {Continue: true, Name: "Lab"}: 0,
	} {
		if got := DefaultPlace(rules, *r); got != want {
			t.Errorf("%+v goes to %d, want %d", *r, got, want)
		}
	}
}

func TestLists(t *testing.T) {
	r := withNumber("0305550123", true, rule{Called: one("620")}, rule{Called: one("+4989*"), Stations: one("x")}, rule{Folders: one("archive")})
	for called, want := range map[string]bool{"+49305550123": true, "49305550123": true, "620": true, "0895550100": true, "123": false, "0305550124": false} {
		if r.Lists(Call{Called: called, Line: "+49305550100"}) != want {
			t.Errorf("%s is listed: %t", called, !want)
		}
	}
}

func TestOwnerOfTheMainNumber(t *testing.T) {
	const main, leavers, free = "0305550100", "0305550101", "0305550199"
	for _, c := range []struct {
		called string
		owned  bool
		want   string
	}{
		{"+49305550100", true, "dora"}, {"100", true, "dora"}, {"", true, "dora"},
		{free, true, "desk"}, {leavers, true, "desk"}, {free, false, "dora"},
	} {
		r := Rules{Absent: Absence{Accounts: map[string]bool{"cara": true}}, Routes: []fax.Route{
			{Accounts: one("desk")}, {Number: main, Accounts: one("dora"), Owned: c.owned}, {Number: leavers, Accounts: one("cara"), Owned: true}}}
		if got := r.Indexed().Decide(Call{Called: c.called, Line: "+49305550100"}).Accounts; !slices.Equal(got, one(c.want)) {
			t.Errorf("%+v: the fax goes to %v", c, got)
		}
	}
}
