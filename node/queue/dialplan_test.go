package queue

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

// With any dial plan, no number has two calls at once, no line is assigned twice, and no
// fax waits while a free line may call it.
func TestPlannedInvariants(t *testing.T) {
	sites := Sites{"north": "A", "south": "B", "west": "B"}
	property.Check(t, func(t *rapid.T) {
		rules := anyPlan(t)
		var jobs []fax.Job
		var idle []Line
		var lines []fax.LineState
		dialled, used := map[string]bool{}, map[Line]bool{}
		for i := range rapid.IntRange(0, 12).Draw(t, "jobs") {
			j := queued(string(rune('a'+i)), rapid.SampledFrom([]string{"1", "2", "21", "3", "11", "31"}).Draw(t, "number"), now-fax.Millis(1000*(i%4)))
			j.To, j.Site = j.Number+rapid.SampledFrom([]string{"", ",,1", ",,2"}).Draw(t, "extension"), rapid.SampledFrom([]string{"", "", "A"}).Draw(t, "site")
			if rapid.IntRange(0, 3).Draw(t, "running") == 0 {
				j.State, j.Tries, j.Last = fax.Sending, 1, &fax.Attempt{Number: 1, Node: "gone", Line: j.ID, To: rapid.SampledFrom([]string{"", "3", "+11"}).Draw(t, "to")}
				dialled[Telephone(cmp.Or(j.Last.To, j.To))] = true
			}
			jobs = append(jobs, j)
		}
		for _, n := range nodes {
			for _, l := range []string{"1", "2"} {
				state := rapid.SampledFrom([]string{free, free, down, answerOnly, "sending"}).Draw(t, n+l)
				if lines = append(lines, fax.LineState{Node: n, Name: l, Site: sites[n], State: state}); state == free {
					idle = append(idle, Line{n, l})
				}
			}
		}
		absent := Absent{}
		absent.See(now, 0, rules, lines)
		p := NewPlan(now, jobs, idle).Without(absent, rapid.SampledFrom([]time.Duration{0, time.Second, time.Minute}).Draw(t, "gone for")).In(sites)
		given := map[string]bool{}
		for _, a := range p.Assign(waiting(now, 0, jobs...), rules) {
			i := slices.IndexFunc(jobs, func(j fax.Job) bool { return j.ID == a.Job })
			to := Telephone(cmp.Or(a.To, jobs[i].To))
			if dialled[to] || used[a.Line] || !slices.Contains(idle, a.Line) {
				t.Fatalf("%+v dials %s a second time, or on a line that is in use", a, to)
			}
			dialled[to], used[a.Line], given[a.Job] = true, true, true
		}
		for _, j := range jobs {
			path := rules.Path(called(&j), j.Site)
			if j.State != fax.Queued || given[j.ID] || p.calling[called(&j)] || slices.ContainsFunc(path.Numbers(), func(n string) bool { return p.calling[n] }) {
				continue
			}
			if c := p.choose(&path, j.Home, waitedFor(now, &j)); c.line != (Line{}) && first(jobs, &j) {
				t.Fatalf("%+v waits although %v may call it", j, c.line)
			}
		}
	})
}

// first reports whether j is the next job for its number.
func first(jobs []fax.Job, j *fax.Job) bool {
	return !slices.ContainsFunc(jobs, func(o fax.Job) bool {
		return o.State == fax.Queued && called(&o) == called(j) && o.Site == j.Site && cmp.Or(cmp.Compare(o.Submitted, j.Submitted), cmp.Compare(o.ID, j.ID)) < 0
	})
}
