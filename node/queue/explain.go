package queue

import (
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// assumedOutage is how long TestNumber assumes that failed lines have been down: longer
// than any rule waits.
const assumedOutage = (fax.MaxPlanWait + 1) * time.Second

// Test describes how a new fax would be routed with the current rules and lines.
type Test struct {
	Rules  []fax.RuleTest
	Call   fax.CallTest
	Number string         // the number that the line dials
	Way    string         // see dialplan.Path
	Lines  dialplan.Lines // the set of lines from which the line was chosen
}

// TestNumber runs a number through the dial plan and explains the effect of each rule. home
// is the node that would accept the fax; alone is true if it has no quorum.
func TestNumber(now fax.Millis, rules *dialplan.Plan, lines []fax.LineState, number, site, home string, alone bool) Test {
	v := newView(now, rules, lines, assumedOutage)
	if alone {
		v.Alone(home)
	}
	path := rules.Path(number, site)
	c := v.plan.choose(&path, home, 0)
	t := Test{Number: c.step.Number, Way: path.Way, Call: fax.CallTest{Node: c.line.Node, Line: c.line.Name}}
	switch {
	case c.line != (Line{}):
		t.Call.Note = c.note(v.plan.absent)
	case v.none != "":
		t.Call.Waits = v.none
	default:
		t.Call.Waits = c.waits(0, v.plan.sites, rules.Sites())
	}
	if t.Lines = (dialplan.Lines{Node: c.line.Node}); c.step.Rule != nil {
		t.Lines = c.step.Places
	}
	for _, r := range rules.Test(number, site) {
		says := r.Says
		if says == "" {
			says = c.explain(r.Rule, &path)
		}
		t.Rules = append(t.Rules, fax.RuleTest{Rule: rules.Sites().Named(r.PlanRule), Matches: r.Matches, Says: says})
	}
	return t
}

// explain describes for users what the matching dial rule r did in the choice of a line.
func (c *choice) explain(r *dialplan.Rule, path *dialplan.Path) string {
	for _, p := range c.skipped {
		if p.Rule != r {
			continue
		}
		text := fmt.Sprintf("%s: %s.", capitalize(r.Places.String()), troubles[p.trouble])
		switch after := r.After(p.trouble); {
		case c.alone:
			return text + " This node has no quorum and uses its own lines."
		case r.Gone:
			return fmt.Sprintf("%s is no longer in the cluster: the next rule is tried.", capitalize(r.Places.String()))
		case after == fax.Stay:
			return text + " The fax waits for these lines."
		case after == 0:
			return text + " The next rule is tried."
		default:
			return fmt.Sprintf("%s The next rule is tried after %d seconds.", text, after)
		}
	}
	if c.step.Rule == r {
		if c.line == (Line{}) {
			return "This rule's lines are used for the number."
		}
		return fmt.Sprintf("Line %s/%s would make the call.", c.line.Node, c.line.Name)
	}
	for _, s := range path.Steps {
		if s.Rule == r {
			return "This rule is not used: an earlier rule handles the number."
		}
	}
	return "An earlier rule already tried the same lines."
}

// Without returns a copy of lines in which every line in the set gone is marked as down.
func Without(lines []fax.LineState, gone dialplan.Lines) []fax.LineState {
	rest := make([]fax.LineState, len(lines))
	for i, l := range lines {
		if rest[i] = l; gone.Has(l.Node, l.Name, l.Site) {
			rest[i].State, rest[i].Fault = down, ""
		}
	}
	return rest
}
