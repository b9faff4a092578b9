package queue

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

const now = fax.Millis(1_000_000)

func queued(id, number string, submitted fax.Millis) fax.Job {
	return fax.Job{ID: id, Number: number, Submitted: submitted, State: fax.Queued, Home: "north"}
}

func with(p fax.Priority, j fax.Job) fax.Job {
	j.Effort = &fax.Effort{Priority: p}
	return j
}

func running(id, number, node, line string) fax.Job {
	j := queued(id, number, 0)
	j.State, j.Tries = fax.Sending, 1
	j.Last = &fax.Attempt{Number: 1, Node: node, Line: line, Until: now}
	return j
}

// legacyPlan returns a dial plan that has only legacy dial rules.
func legacyPlan(rules ...fax.DialRule) *dialplan.Plan {
	return dialplan.New(dialplan.Source{Older: rules})
}

// waiting returns a Waiting that holds jobs at the given time.
func waiting(now fax.Millis, elapsed time.Duration, jobs ...fax.Job) *Waiting {
	w := NewWaiting()
	w.Turn(now, elapsed)
	for i := range jobs {
		w.Put(&jobs[i])
	}
	return w
}

func TestAssign(t *testing.T) {
	rules := legacyPlan(fax.DialRule{Prefix: "2", Node: "south"})
	later := queued("later", "7", 1)
	later.NotBefore = now + 1
	due := queued("due", "7", 1)
	due.NotBefore, due.Tries = now, 3
	held := queued("held", "7", 1)
	held.State = fax.Held
	patience := fax.Millis(Patience.Milliseconds())
	for _, c := range []struct {
		name string
		jobs []fax.Job
		free []Line
		want []Assignment
	}{
		{"nothing to do", nil, []Line{{"north", "1"}}, nil},
		{"no line", []fax.Job{queued("a", "1", 1)}, nil, nil},
		{"oldest first", []fax.Job{queued("b", "1", 2), queued("a", "3", 1)}, []Line{{"north", "1"}},
			[]Assignment{{"a", 1, Line{"north", "1"}, "", ""}}},
		{"same age by id", []fax.Job{queued("b", "1", 1), queued("a", "3", 1)}, []Line{{"north", "1"}},
			[]Assignment{{"a", 1, Line{"north", "1"}, "", ""}}},
		{"urgent before all others", []fax.Job{queued("a", "1", 1), with(fax.Urgent, queued("c", "3", 3)), with(fax.Urgent, queued("b", "4", 9))}, []Line{{"north", "1"}, {"north", "2"}},
			[]Assignment{{"c", 1, Line{"north", "1"}, "", ""}, {"b", 1, Line{"north", "2"}, "", ""}}},
		{"urgent to a number before others to it", []fax.Job{queued("a", "1", 1), with(fax.Urgent, queued("b", "1", 2))}, []Line{{"north", "1"}},
			[]Assignment{{"b", 1, Line{"north", "1"}, "", ""}}},
		{"low lets others go first", []fax.Job{with(fax.Low, queued("a", "1", 1)), queued("b", "3", patience)}, []Line{{"north", "1"}},
			[]Assignment{{"b", 1, Line{"north", "1"}, "", ""}}},
		{"but not for ever", []fax.Job{with(fax.Low, queued("a", "1", 1)), queued("b", "3", 2+patience)}, []Line{{"north", "1"}},
			[]Assignment{{"a", 1, Line{"north", "1"}, "", ""}}},
		{"dial rule", []fax.Job{queued("a", "2-0", 1)}, []Line{{"north", "1"}, {"south", "9"}, {"south", "8"}},
			[]Assignment{{"a", 1, Line{"south", "8"}, "", ""}}},
		{"dial rule waits, others do not", []fax.Job{queued("a", "20", 1), queued("b", "3", 2)}, []Line{{"north", "1"}},
			[]Assignment{{"b", 1, Line{"north", "1"}, "", ""}}},
		{"home first", []fax.Job{queued("a", "1", 1)}, []Line{{"east", "1"}, {"east", "2"}, {"north", "1"}},
			[]Assignment{{"a", 1, Line{"north", "1"}, "", ""}}},
		{"else the idlest", []fax.Job{queued("a", "1", 1)}, []Line{{"east", "1"}, {"west", "1"}, {"west", "2"}},
			[]Assignment{{"a", 1, Line{"west", "1"}, "", ""}}},
		{"idlest by name", []fax.Job{queued("a", "1", 1)}, []Line{{"west", "1"}, {"east", "1"}},
			[]Assignment{{"a", 1, Line{"east", "1"}, "", ""}}},
		{"one call to a number", []fax.Job{queued("a", "1-1", 1), queued("b", "11", 2), queued("c", "12", 3)},
			[]Line{{"north", "1"}, {"north", "2"}},
			[]Assignment{{"a", 1, Line{"north", "1"}, "", ""}, {"c", 1, Line{"north", "2"}, "", ""}}},
		{"number being called", []fax.Job{running("r", "11", "south", "1"), queued("a", "1.1", 1)}, []Line{{"north", "1"}}, nil},
		{"line said free but given", []fax.Job{running("r", "5", "north", "1"), queued("a", "1", 1)}, []Line{{"north", "1"}}, nil},
		{"a line named twice is one", []fax.Job{queued("a", "1", 1), queued("b", "3", 2)}, []Line{{"north", "1"}, {"north", "1"}},
			[]Assignment{{"a", 1, Line{"north", "1"}, "", ""}}},
		{"not before its time", []fax.Job{later, held}, []Line{{"north", "1"}}, nil},
		{"at its time", []fax.Job{due}, []Line{{"north", "1"}}, []Assignment{{"due", 4, Line{"north", "1"}, "", ""}}},
	} {
		if got := NewPlan(now, c.jobs, c.free).Assign(waiting(now, 0, c.jobs...), rules); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

// An island sends the jobs it accepted on its own lines, and other nodes skip them.
func TestIslandPlan(t *testing.T) {
	own, other := queued("own", "21", 2), queued("other", "4", 1)
	own.Alone = "north"
	jobs, free := []fax.Job{own, other}, []Line{{"north", "1"}, {"south", "1"}}
	rules := legacyPlan(fax.DialRule{Prefix: "2", Node: "south"})
	if got := NewPlan(now, nil, free).Alone("north").Assign(waiting(now, 0, jobs...), rules); !slices.Equal(got, []Assignment{{"own", 1, Line{"north", "1"}, "", ""}}) {
		t.Errorf("cut off: %v", got)
	}
	if got := NewPlan(now, nil, free).Assign(waiting(now, 0, jobs...), rules); !slices.Equal(got, []Assignment{{"other", 1, Line{"north", "1"}, "", ""}}) {
		t.Errorf("the others: %v", got)
	}
}

// A rule for a node without lines falls through after dialplan.DownFor, and the assignment
// says why.
func TestAbsent(t *testing.T) {
	rules := legacyPlan(fax.DialRule{Prefix: "2", Node: "west"}, fax.DialRule{Prefix: "21", Node: "south"})
	job := []fax.Job{queued("a", "211", 1)}
	const start = 7 * time.Hour // the observer's uptime
	const wait = dialplan.DownFor * time.Second
	absent, w := Absent{}, waiting(now, 0, job...)
	lines := []fax.LineState{{Node: "north", Name: "1"}, {Node: "west", Name: "1", State: "sending"}}
	free := []Line{{"north", "1"}, {"west", "1"}}
	for _, c := range []struct {
		after time.Duration
		clock fax.Millis // clock error
		lines []fax.LineState
		free  []Line
		node  string // the node that dials, or ""
		note  bool
	}{
		{0, 0, lines, free, "", false},
		{1, 20 * 365 * 24 * 3600_000, lines, free, "", false}, // clock jumps do not shorten the wait
		{2, -20 * 365 * 24 * 3600_000, lines, free, "", false},
		{wait - 1, 0, lines, free, "", false},
		{wait, 0, lines, free, "west", true},
		{wait, -3600_000, lines, free, "west", true}, // setting the clock back does not lengthen it
		{wait, 0, lines[:1], free[:1], "", false},    // west has just gone too
		{2 * wait, 0, lines[:1], free[:1], "north", true},
		{2 * wait, 0, append(lines, fax.LineState{Node: "south", Name: "1", State: down}), free, "west", true},   // south is back, but its line is down
		{2 * wait, 0, append(lines, fax.LineState{Node: "south", Name: "1", State: "sending"}), free, "", false}, // south is busy
		{9 * wait, 0, append(lines, fax.LineState{Node: "south", Name: "1"}), append(free, Line{"south", "1"}), "south", false},
		{9 * wait, 0, lines, free, "", false}, // gone again: the wait restarts
	} {
		absent.See(now+c.clock, start+c.after, rules, c.lines)
		got := NewPlan(now, nil, c.free).Without(absent, start+c.after).Assign(w, rules)
		node, note := "", ""
		if len(got) == 1 {
			node, note = got[0].Node, got[0].Note
		}
		if node != c.node || (note != "") != c.note || c.note && !strings.Contains(note, "south") {
			t.Errorf("after %v: %+v, want %q", c.after, got, c.node)
		}
	}
}

// For any queue, no number is called twice, no line is used twice, rules are obeyed, and
// every job that could have a line gets one.
func TestAssignInvariants(t *testing.T) {
	rules := legacyPlan(fax.DialRule{Prefix: "2", Node: "south"}, fax.DialRule{Prefix: "3", Node: "gone"})
	property.Check(t, func(t *rapid.T) {
		var jobs []fax.Job
		for i := range rapid.IntRange(0, 12).Draw(t, "jobs") {
			j := queued(string(rune('a'+i)), rapid.SampledFrom([]string{"1", "2", "21", "3", "4"}).Draw(t, "number"), fax.Millis(i%3))
			if rapid.Bool().Draw(t, "running") {
				j = running(j.ID, j.Number, rapid.SampledFrom(nodes).Draw(t, "node"), "1")
			}
			jobs = append(jobs, j)
		}
		var free []Line
		for _, n := range nodes {
			for _, l := range []string{"1", "2"}[:rapid.IntRange(0, 2).Draw(t, n)] {
				free = append(free, Line{n, l})
			}
		}
		numbers, lines, given := map[string]bool{}, map[Line]bool{}, map[string]bool{}
		byID := map[string]fax.Job{}
		for _, j := range jobs {
			byID[j.ID] = j
			if j.State.Running() {
				numbers[j.Number] = true
				lines[Line{j.Last.Node, j.Last.Line}] = true
			}
		}
		assigned := NewPlan(now, jobs, free).Assign(waiting(now, 0, jobs...), rules)
		for _, a := range assigned {
			j := byID[a.Job]
			if numbers[j.Number] || lines[a.Line] || !slices.Contains(free, a.Line) || j.State != fax.Queued {
				t.Fatalf("%+v for %+v: number or line is in use", a, j)
			}
			if j.Number[0] == '2' && a.Node != "south" || j.Number[0] == '3' {
				t.Fatalf("%+v breaks the dial rule of %s", a, j.Number)
			}
			numbers[j.Number], lines[a.Line], given[a.Job] = true, true, true
		}
		for _, j := range jobs {
			if j.State != fax.Queued || given[j.ID] || numbers[j.Number] || j.Number[0] == '3' {
				continue
			}
			for _, l := range free {
				if !lines[l] && (j.Number[0] != '2' || l.Node == "south") {
					t.Fatalf("job %+v waits although %v is free", j, l)
				}
			}
		}
	})
}

func TestNext(t *testing.T) {
	a, b := queued("a", "1", 1), queued("b", "2", 1)
	a.NotBefore, b.NotBefore = now+50, now+20
	past := queued("c", "3", 1)
	if wait, ok := waiting(now, 0, a, past, b).Next(); !ok || wait != 20*time.Millisecond {
		t.Errorf("Next = %v, %v", wait, ok)
	}
	if _, ok := waiting(now, 0, past).Next(); ok {
		t.Error("a job that waits for a line only has no time")
	}
}
