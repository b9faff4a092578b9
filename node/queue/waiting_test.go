package queue

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

// assignSlowly is a simple reference implementation of Assign that scans all jobs.
func (p *Plan) assignSlowly(jobs []fax.Job, rules *dialplan.Plan) (out []Assignment) {
	jobs = slices.Clone(jobs)
	slices.SortFunc(jobs, func(a, b fax.Job) int {
		urgent := map[fax.Priority]int{fax.Urgent: -1}
		return cmp.Or(cmp.Compare(urgent[a.Effort.Level()], urgent[b.Effort.Level()]), cmp.Compare(a.Submitted, b.Submitted), cmp.Compare(a.ID, b.ID))
	})
	first := map[groupKey]bool{}
	for _, j := range jobs {
		key := groupKey{j.Alone, called(&j), j.Site}
		if j.State != fax.Queued || j.NotBefore > p.now || j.Alone != p.alone || first[key] {
			continue
		}
		first[key] = true
		path := rules.Path(key.number, key.site)
		if p.calling[key.number] || slices.ContainsFunc(path.Numbers(), func(n string) bool { return p.calling[n] }) {
			continue
		}
		c := p.choose(&path, j.Home, waitedFor(p.now, &j))
		if c.line == (Line{}) {
			continue
		}
		p.lines.take(c.line)
		p.calling[key.number], p.calling[c.step.Number] = true, true
		a := Assignment{Job: j.ID, Attempt: j.Tries + 1, Line: c.line, Note: c.note(p.absent)}
		if c.step.Number != key.number {
			a.To = c.step.Number
		}
		out = append(out, a)
	}
	return out
}

// anyPlan generates a dial plan for the numbers and nodes of TestWaiting.
func anyPlan(t *rapid.T) *dialplan.Plan {
	var from dialplan.Source
	begins := []string{"", "1", "2", "21"}
	for range rapid.IntRange(0, 3).Draw(t, "dial rules") {
		from.Older = append(from.Older, fax.DialRule{Prefix: rapid.SampledFrom(begins).Draw(t, "prefix"), Node: rapid.SampledFrom(nodes).Draw(t, "node")})
	}
	wait := rapid.SampledFrom([]int{fax.Stay, 0, 1, 2})
	for range rapid.IntRange(0, 3).Draw(t, "rules") {
		r := fax.PlanRule{Numbers: rapid.SampledFrom(begins).Draw(t, "begins") + "*", Down: wait.Draw(t, "down"), Busy: wait.Draw(t, "busy"), Closed: wait.Draw(t, "closed")}
		switch rapid.IntRange(0, 3).Draw(t, "lines") {
		case 0:
			r.Node = rapid.SampledFrom(nodes).Draw(t, "node")
		case 1:
			r.Site = rapid.SampledFrom([]string{"A", "B"}).Draw(t, "site")
		case 2:
			r.Lines = []string{rapid.SampledFrom(nodes).Draw(t, "node") + "/1"}
		}
		if rapid.IntRange(0, 3).Draw(t, "rewrites") == 0 {
			r.Rewrite = rapid.SampledFrom([]string{"1*", "21*", "3", "+1*"}).Draw(t, "rewrite")
		}
		r.Inside = rapid.SampledFrom([]string{"", "", "A"}).Draw(t, "inside")
		from.Rules = append(from.Rules, r)
	}
	return dialplan.New(from)
}

var nodes = []string{"north", "south", "west"}

// After any changes to jobs, calls, rules, nodes and time, the incremental index gives the
// same assignments as a full scan.
func TestWaiting(t *testing.T) {
	sites := Sites{"north": "A", "south": "B", "west": "B"}
	property.Check(t, func(t *rapid.T) {
		w, jobs, at := NewWaiting(), map[string]fax.Job{}, now
		since := func(at fax.Millis) time.Duration { return time.Duration(at) * time.Millisecond }
		rules := legacyPlan()
		w.Turn(at, since(at))
		working := map[string]bool{"north": true, "south": true, "west": true}
		absent := Absent{}
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			switch rapid.IntRange(0, 9).Draw(t, "step") {
			case 0:
				at += fax.Millis(rapid.SampledFrom([]int{0, 5, 400, 1000, 1700}).Draw(t, "time"))
			case 1:
				rules = anyPlan(t)
			case 2:
				node := rapid.SampledFrom(nodes).Draw(t, "absent")
				working[node] = !working[node]
			case 3:
				id := rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "dropped")
				delete(jobs, id)
				w.Drop(id)
			default:
				j := queued(rapid.StringMatching("[a-h]").Draw(t, "job"), rapid.SampledFrom([]string{"1", "1-0", "2", "21", "3"}).Draw(t, "number"), now-fax.Millis(rapid.IntRange(0, 3).Draw(t, "age")))
				j = with(rapid.SampledFrom([]fax.Priority{fax.Normal, fax.Urgent}).Draw(t, "priority"), j)
				j.Home = rapid.SampledFrom(nodes).Draw(t, "home")
				j.NotBefore = at + fax.Millis(rapid.IntRange(-10, 10).Draw(t, "due"))
				switch rapid.IntRange(0, 7).Draw(t, "kind") {
				case 0:
					j.State = fax.Held
				case 1:
					j.Alone = "north"
				case 2, 3:
					j = running(j.ID, j.Number, rapid.SampledFrom(nodes).Draw(t, "by"), rapid.SampledFrom([]string{"1", "2"}).Draw(t, "line"))
					j.Last.To = rapid.SampledFrom([]string{"", "21", "+11"}).Draw(t, "rewritten")
				case 4:
					j.Site = rapid.SampledFrom([]string{"A", "B"}).Draw(t, "of")
				}
				jobs[j.ID] = j
				w.Put(&j)
			}
			w.Turn(at, since(at))
			var free []Line
			var lines []fax.LineState
			for _, n := range nodes {
				if !working[n] {
					continue
				}
				lines = append(lines, fax.LineState{Node: n, Name: "1", Site: sites[n]}, fax.LineState{Node: n, Name: "2", Site: sites[n]})
				for _, l := range []string{"1", "2"}[:rapid.IntRange(0, 2).Draw(t, n)] {
					free = append(free, Line{n, l})
				}
			}
			absent.See(at, since(at), rules, lines)
			all := slices.Collect(maps.Values(jobs))
			plan := func() *Plan { return NewPlan(at, all, free).Without(absent, since(at)).In(sites) }
			fast, slow := plan(), plan()
			if rapid.Bool().Draw(t, "alone") {
				fast, slow = fast.Alone("north"), slow.Alone("north")
			}
			if got, want := fast.Assign(w, rules), slow.assignSlowly(all, rules); !slices.Equal(got, want) {
				t.Fatalf("of %+v with %v free by %+v without %v: %v, want %v", all, free, rules, absent, got, want)
			}
			queuedNow := 0
			for _, j := range all {
				if j.State == fax.Queued {
					queuedNow++
				}
			}
			if w.Len() != queuedNow {
				t.Fatalf("%d jobs are followed, %d are queued", w.Len(), queuedNow)
			}
		}
		for id := range jobs {
			w.Drop(id)
		}
		if len(w.jobs)+len(w.groups)+len(w.lanes)+len(w.parked)+len(w.later.items)+len(w.early.items)+len(w.moving.items) != 0 {
			t.Fatalf("something is left: %+v", w)
		}
	})
}

// BenchmarkChange adds and assigns one job while others wait for a node's only line, for a
// number being called, or for their send time.
func BenchmarkChange(b *testing.B) {
	for _, others := range []int{10, 10_000, 100_000} {
		b.Run(fmt.Sprint(others), func(b *testing.B) {
			w := NewWaiting()
			w.Turn(now, 0)
			for i := range others {
				j := queued(fmt.Sprint("w", i), fmt.Sprint(i%3, i/3), fax.Millis(i))
				switch i % 3 {
				case 0:
					j.NotBefore = now + 1 + fax.Millis(i)
				case 1:
					j.Number = "1"
				}
				w.Put(&j)
			}
			call := []fax.Job{running("r", "1", "north", "1")}
			rules := legacyPlan(fax.DialRule{Prefix: "2", Node: "south"})
			free := []Line{{"north", "2"}}
			j := queued("new", "4", now)
			NewPlan(now, call, nil).Assign(w, rules) // the first plan rebuilds the lanes
			b.ReportAllocs()
			for b.Loop() {
				w.Put(&j)
				if got := NewPlan(now, call, free).Assign(w, rules); len(got) != 1 {
					b.Fatal(got)
				}
				w.Drop(j.ID)
			}
		})
	}
}
