package attention

import (
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestList(t *testing.T) {
	const hour = 60 * 60 * 1000
	now := fax.Millis(100 * hour)
	job := func(id string, state fax.State, submitted fax.Millis, document string) fax.Job {
		return fax.Job{ID: id, Number: "0301", State: state, Submitted: submitted, Updated: submitted, Fax: fax.Document{Hash: document, Pages: 1}}
	}
	later := job("later", fax.Queued, now-9*hour, "d")
	later.NotBefore = now + hour
	nodes := []fax.NodeStatus{
		{
			Node:  fax.Node{Name: "north"},
			Alive: true,
			Lines: []fax.LineState{
				{
					Node:  "north",
					Name:  "line1",
					State: "down",
					Since: now - 1,
					Fault: "no answer: check power",
					Heard: now - 100*hour,
				},
				{Node: "north", Name: "line2", State: "free"},
			},
		},
		{Node: fax.Node{Name: "south"}},
		{Node: fax.Node{Name: "west"}, Alive: true, Lines: []fax.LineState{{Node: "west", Name: "line1", State: "down", Fault: fax.FaultDrained}}},
	}
	jobs := []fax.Job{
		job("failed", fax.Undone, now-8*hour, "a"), job("failed", fax.Undone, now-8*hour, "a"),
		job("again", fax.Undone, now-7*hour, "b"), job("sent", fax.Done, now-6*hour, "b"), job("before", fax.Done, now-9*hour, "b"),
		job("stuck", fax.Queued, now-2*hour, "c"), job("new", fax.Queued, now-hour/2, "c"), later,
		job("held", fax.Held, now-3*hour, "c"), job("calls", fax.Sending, now-9*hour, "c"),
	}
	for id, state := range map[string]fax.State{"corrected": fax.Done, "failed twice": fax.Undone} {
		j := job(id, fax.Undone, now-7*hour, "e")
		j.Resent = &fax.Resent{ID: "next", Number: "0302", State: state}
		jobs = append(jobs, j)
	}
	for _, node := range []string{"north", "south"} {
		j := job("call at "+node, fax.Sending, now-hour, "f")
		j.Last = &fax.Attempt{Node: node}
		jobs = append(jobs, j)
	}
	faxes := []fax.ReceivedFax{{ID: "nobody's", At: now - 4*hour}, {ID: "anna's", Assigned: []string{"anna"}}, {ID: "ward's", Departments: []string{"ward"}},
		{ID: "unread", At: now - 5*hour, Departments: []string{"ward"}, Unread: true}, {ID: "fresh", At: now - hour, Assigned: []string{"anna"}, Unread: true}}
	var got []string
	for _, m := range List(now, nodes, jobs, faxes, 4*time.Hour) {
		got = append(got, m.What+" "+m.Name)
	}
	want := []string{"node south", "failed failed", "failed failed twice", "unread unread", "unassigned nobody's", "held held", "stuck stuck", "stuck call at south", "line north/line1"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
