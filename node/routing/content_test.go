package routing

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestContentConditions(t *testing.T) {
	reading := ReadingOf(fax.RoutingCall{Text: "Städtisches LABOR:\nstat-request 検 査結果 gastro-\nenterology Meyer-\nLandau pre- op", Code: "LAB-7"})
	reading.Pages[0].Codes = append([]fax.Code{{Value: "x"}, {Value: "10A\x1d17"}}, reading.Pages[0].Codes...)
	for _, c := range []struct {
		code, text string
		want       bool
	}{
		{"LAB-7", "", true}, {"LAB*", "", true}, {"LAB", "", false}, {"lab-7", "", false},
		{"", "STÄDTISCHES labor", true}, {"", "labor stat request", true}, {"", "lab", false}, {"", "lab*", true}, {"", "request stat", false},
		{"", "検査", true}, {"x", "other", false}, {"10A17", "", true},
		{"", "gastroenterology", true}, {"", "Meyer-Landau", true}, {"", "preop", false}, {"", "stadtisches", true}, {"", "Méyer", true},
	} {
		rule := fax.RoutingRule{Name: "lab", Accounts: []string{"lab"}}
		if c.code != "" {
			rule.Codes = []string{c.code}
		}
		if c.text != "" {
			rule.Texts = []string{c.text}
		}
		if d := (Rules{List: NewList([]fax.RoutingRule{rule})}).Decide(Call{Reading: reading}); len(d.Rules) > 0 != c.want || d.Wait != 0 {
			t.Errorf("%+v: %+v", c, d)
		}
	}
}

func TestOnlyRulesThatMayApplyWait(t *testing.T) {
	rules := Rules{List: NewList([]fax.RoutingRule{
		{Name: "first", Subaddresses: []string{"1"}},
		{Name: "lab", Subaddresses: []string{"1", "2"}, Codes: []string{"*"}},
		{Name: "slow", Subaddresses: []string{"3"}, Texts: []string{"a"}, Wait: 90},
		{Name: "junk", Junk: true},
	})}
	for subaddress, want := range map[string]int{"1": 0, "2": fax.DefaultRuleWait, "3": 90, "4": 0} {
		if d := rules.Decide(Call{Subaddress: subaddress}); d.Wait != want {
			t.Errorf("sub-address %s: %+v, want a wait of %d", subaddress, d, want)
		}
	}
}

// A search lists these as near matches.
func TestRulesIgnoreNearMatches(t *testing.T) {
	rules := Rules{List: NewList([]fax.RoutingRule{{Name: "text", Texts: []string{"Müller"}}, {Name: "code", Codes: []string{"LAB-1207"}}})}
	if d := rules.Decide(Call{Reading: ReadingOf(fax.RoutingCall{Text: "Miiller Miller", Code: "LAB-12O7"})}); len(d.Rules) > 0 {
		t.Errorf("the rules %v apply", d.Rules)
	}
}

func TestSettled(t *testing.T) {
	code, text := fax.RoutingRule{Name: "code", Codes: []string{"LAB*"}}, fax.RoutingRule{Name: "text", Texts: []string{"urgent"}}
	for name, c := range map[string]struct {
		rules []fax.RoutingRule
		read  fax.RoutingCall // the first page, without complete OCR
		pages int
		want  bool
	}{
		"the code is there":       {[]fax.RoutingRule{code, text}, fax.RoutingCall{Code: "LAB-7"}, 9, true},
		"the code may follow":     {[]fax.RoutingRule{code}, fax.RoutingCall{Code: "x"}, 9, false},
		"no page has the code":    {[]fax.RoutingRule{code}, fax.RoutingCall{}, 1, true},
		"an earlier rule on text": {[]fax.RoutingRule{text, code}, fax.RoutingCall{Code: "LAB-7"}, 1, false},
		"the text is there":       {[]fax.RoutingRule{text, code}, fax.RoutingCall{Text: "urgent"}, 9, true},
	} {
		f := fax.ReceivedFax{Fax: fax.Document{Pages: c.pages}}
		if got := (Rules{List: NewList(c.rules)}).Settled(f, Call{Reading: ReadingOf(c.read)}); got != c.want {
			t.Errorf("%s: settled is %v", name, got)
		}
	}
}
