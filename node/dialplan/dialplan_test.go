package dialplan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// describePath lists the nodes or lines for a number in order, each with its rewritten
// number if any, and then the fallback.
func describePath(p *Plan, number, site string) string {
	path := p.Path(number, site)
	var steps []string
	for _, s := range append(path.Steps, path.Rest) {
		text := "rest"
		if s.Rule != nil {
			text = strings.TrimPrefix(strings.TrimPrefix(s.Places.String(), "the node "), "the ")
		}
		if s.Number != number {
			text += "=" + s.Number
		}
		if s.Site != "" {
			text += "@" + s.Site
		}
		steps = append(steps, text)
	}
	return strings.Join(steps, " ")
}

// Among legacy dial rules the longest prefix wins, in any notation.
func TestLegacyRules(t *testing.T) {
	rules := []fax.DialRule{
		{Prefix: "+49", Node: "south"},
		{Prefix: "+49 (30)", Node: "berlin"},
		{Prefix: "+49-30-1", Node: "mitte"},
		{Prefix: "+49301", Node: "second"},
		{Prefix: "*", Node: "star"},
	}
	everything := append([]fax.DialRule{{Node: "all"}}, rules...)
	for _, c := range []struct {
		rules  []fax.DialRule
		number string
		want   string
	}{
		{rules, "+4989123", "south rest"},
		{rules, "+493055", "berlin south rest"},
		{rules, "+4930155", "mitte second berlin south rest"},
		{rules, "+493", "south rest"},
		{rules, "+4", "rest"},
		{rules, "49301", "rest"},
		{rules, "*21#", "star rest"},
		{rules, "00493055", "berlin south rest"},
		{[]fax.DialRule{{Prefix: "0045", Node: "north"}}, "+4533", "north rest"},
		{[]fax.DialRule{{Prefix: "00", Node: "abroad"}}, "+4533", "abroad rest"},
		{nil, "1", "rest"},
		{everything, "+44", "all rest"},
		{everything, "+4930", "berlin south all rest"},
	} {
		if got := describePath(New(Source{Older: c.rules}), c.number, ""); got != c.want {
			t.Errorf("%s goes to %q, want %q", c.number, got, c.want)
		}
	}
}

func TestPath(t *testing.T) {
	stay := func(r fax.PlanRule) fax.PlanRule { r.Down, r.Busy, r.Closed = DownFor, fax.Stay, fax.Stay; return r }
	for _, c := range []struct {
		what   string
		rules  []fax.PlanRule
		number string
		site   string
		want   string
	}{
		{"the order counts, not the length", []fax.PlanRule{{Numbers: "+49*", Node: "a"}, {Numbers: "+4930*", Node: "b"}}, "+493012", "", "a b old rest"},
		{"older rules stand behind", []fax.PlanRule{{Numbers: "+45*", Node: "a"}}, "+493012", "", "old rest"},
		{"a digit each", []fax.PlanRule{{Numbers: "+4930??", Node: "a"}, {Numbers: "+4930???", Node: "b"}, {Numbers: "+49?01*", Node: "c"}}, "+493012", "", "a c old rest"},
		{"any line ends it", []fax.PlanRule{{Numbers: "+4930*"}, {Numbers: "+49*", Node: "a"}}, "+493012", "", "rest"},
		{"rewritten for the lines of the rule alone", []fax.PlanRule{{Numbers: "+4930*", Node: "a", Rewrite: "+4989*"}, {Numbers: "+49*", Node: "b"}}, "+493012", "", "a=+498912 b old rest"},
		{"rewritten for all below", []fax.PlanRule{{Numbers: "+4930*", Rewrite: "+4589*"}, {Numbers: "+49*", Node: "a"}, {Numbers: "+45*", Node: "b"}}, "+493012", "", "b=+458912 rest=+458912"},
		{"what ? stood for is kept", []fax.PlanRule{{Numbers: "+4930??", Rewrite: "+45*"}}, "+493012", "", "rest=+4512"},
		{"one number for all", []fax.PlanRule{{Numbers: "+4930*", Rewrite: "+451"}}, "+493012", "", "rest=+451"},
		{"an extension is no public number", []fax.PlanRule{{Numbers: "4*", Node: "a"}}, "412", "Berlin", "rest@Berlin"},
		{"and is matched as one", []fax.PlanRule{{Numbers: "4*", Node: "a", Inside: "Berlin"}, {Numbers: "4*", Node: "b", Inside: "Bonn"}}, "412", "Berlin", "a@Berlin rest@Berlin"},
		{"from outside it has another number", []fax.PlanRule{{Numbers: "4??", Inside: "Berlin", Rewrite: "+49304*"}}, "412", "Berlin", "old=+4930412 rest=+4930412"},
		{
			"there as an extension, elsewhere as a telephone",
			[]fax.PlanRule{
				{Numbers: "4??", Inside: "Berlin", Site: "Berlin"},
				{Numbers: "4??", Inside: "Berlin", Rewrite: "+49304*"},
			},
			"412",
			"Berlin",
			"site Berlin@Berlin old=+4930412 rest=+4930412",
		},
		{"the same lines are asked once", []fax.PlanRule{{Numbers: "+4930*", Lines: []string{"a/1", "b/1"}}, {Numbers: "+49*", Lines: []string{"b/1", "a/1"}}}, "+493012", "", "lines a/1, b/1 old rest"},
	} {
		rules := slices.Clone(c.rules)
		for i := range rules {
			rules[i] = stay(rules[i])
		}
		if got := describePath(New(Source{Rules: rules, Older: []fax.DialRule{{Prefix: "+493", Node: "old"}}}), c.number, c.site); got != c.want {
			t.Errorf("%s: %q, want %q", c.what, got, c.want)
		}
	}
}

// Path.Way is equal exactly for numbers with the same lines and fall-through settings.
func TestWays(t *testing.T) {
	p := New(Source{Rules: []fax.PlanRule{
		{Numbers: "1*", Node: "a", Busy: 1}, {Numbers: "2*", Node: "a", Busy: 2}, {Numbers: "3*", Node: "a", Busy: 1},
		{Numbers: "4*", Node: "a", Busy: 1, Closed: 1}, {Numbers: "5*", Node: "a", Busy: 1, Rewrite: "+1*"},
	}})
	of := func(n string) string { path := p.Path(n, ""); return path.Way }
	if of("1") != of("3") {
		t.Error("rules that differ in their numbers only make different ways")
	}
	seen := map[string]string{}
	for _, n := range []string{"1", "2", "4", "5", "6"} {
		if other, twice := seen[of(n)]; twice {
			t.Errorf("%s and %s have the same way", n, other)
		}
		seen[of(n)] = n
	}
}

// A rule for a removed node falls through at once.
func TestRemovedNode(t *testing.T) {
	p := New(Source{Nodes: []fax.Node{{Name: "a", Site: "A"}}, Rules: []fax.PlanRule{
		{Numbers: "1", Node: "a", Busy: fax.Stay}, {Numbers: "1", Site: "A", Busy: fax.Stay}, {Numbers: "1", Lines: []string{"b/1", "a/1"}, Busy: fax.Stay},
		{Numbers: "1", Node: "b", Busy: fax.Stay}, {Numbers: "1", Site: "B", Busy: fax.Stay}, {Numbers: "1", Lines: []string{"b/1", "aa/1"}, Busy: fax.Stay},
	}})
	for i, r := range p.Rules() {
		if gone := i > 2; r.Gone != gone || (r.After(Busy) == 0) != gone {
			t.Errorf("%+v: gone %v", r.PlanRule, r.Gone)
		}
	}
}

// BenchmarkPath looks up a number among many rules.
func BenchmarkPath(b *testing.B) {
	for _, n := range []int{10, 10_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var older []fax.DialRule
			for i := range n {
				older = append(older, fax.DialRule{Prefix: fmt.Sprint("+49", i), Node: "a"})
			}
			p := New(Source{Older: older})
			b.ReportAllocs()
			for b.Loop() {
				p.Path("+4930555010", "")
			}
		})
	}
}
