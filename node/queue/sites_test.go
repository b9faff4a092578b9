package queue

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Extension 412 in Berlin is never dialled in Boston, regardless of dial rules and free
// lines.
func TestSites(t *testing.T) {
	line := func(node, site, state string) fax.LineState {
		return fax.LineState{Node: node, Name: "1", Site: site, State: state}
	}
	call := func(id, site string) fax.Job {
		return fax.Job{ID: id, Number: "412", To: "412", Site: site, State: fax.Queued, Home: "b1", Submitted: 1}
	}
	rules := legacyPlan(fax.DialRule{Prefix: "4", Node: "us"})
	for _, c := range []struct {
		what  string
		lines []fax.LineState
		job   fax.Job
		want  string // node that calls
		waits string
	}{
		{"at home", []fax.LineState{line("b1", "Berlin", free), line("us", "Boston", free)}, call("a", "Berlin"), "b1", ""},
		{"another node of the site", []fax.LineState{line("b1", "Berlin", "sending"), line("b2", "Berlin", free), line("us", "Boston", free)}, call("a", "Berlin"), "b2", ""},
		{"no line free there", []fax.LineState{line("b1", "Berlin", "sending"), line("us", "Boston", free)}, call("a", "Berlin"), "", "none is free there"},
		{"no line there", []fax.LineState{line("us", "Boston", free)}, call("a", "Berlin"), "", "Berlin has no line, or its servers are down"},
		{"a broken line there", []fax.LineState{line("b1", "Berlin", down), line("us", "Boston", free)}, call("a", "Berlin"), "", "none is free there"},
		{"a number for all", []fax.LineState{line("b1", "Berlin", free), line("us", "Boston", free)}, call("a", ""), "us", ""},
	} {
		var idle []Line
		for _, l := range c.lines {
			if l.State == free {
				idle = append(idle, Line{l.Node, l.Name})
			}
		}
		others := fax.Job{ID: "z", Number: "0999", State: fax.Queued, Home: "us", Submitted: 2}
		got := NewPlan(now, nil, idle).In(SitesOf(c.lines)).Assign(waiting(now, 0, c.job, others), rules)
		node := ""
		for _, a := range got {
			if a.Job == "a" {
				node = a.Line.Node
			}
		}
		if node != c.want || len(got) == 0 { // if this job waits, the other one is called
			t.Errorf("%s: %+v, want a call by %q", c.what, got, c.want)
		}
		if waits := NewView(now, rules, c.lines).Waits(&c.job); !strings.Contains(waits, c.waits) || c.waits == "" && waits != "" {
			t.Errorf("%s: it waits for %q, want %q", c.what, waits, c.waits)
		}
	}
}
