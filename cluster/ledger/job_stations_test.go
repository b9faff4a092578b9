package ledger

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

// Merge is independent of order and repetition.
func TestStationsMergeInAnyOrder(t *testing.T) {
	few := func(what string) *rapid.Generator[string] {
		return rapid.Map(rapid.IntRange(0, maxNames+8), func(n int) string { return fmt.Sprint(what, n) })
	}
	at := rapid.Map(rapid.IntRange(0, 20), func(n int) fax.Millis { return fax.Millis(n) })
	name := rapid.Custom(func(t *rapid.T) StationName {
		return StationName{few("name").Draw(t, "text"), at.Draw(t, "at"), rapid.Bool().Draw(t, "gone")}
	})
	trait := rapid.Custom(func(t *rapid.T) Trait {
		return Trait{few("trait").Draw(t, "name"), few("value").Draw(t, "value"), at.Draw(t, "at")}
	})
	lesson := rapid.Custom(func(t *rapid.T) Station {
		return Station{"1", rapid.SliceOfN(name, 0, maxNames).Draw(t, "names"), rapid.SliceOfN(trait, 0, maxTraits).Draw(t, "traits")}
	})
	property.Check(t, func(t *rapid.T) {
		lessons := rapid.SliceOfN(lesson, 1, 8).Draw(t, "lessons")
		all := Station{Number: "1"}
		for _, l := range lessons {
			all = all.Merge(l)
		}
		var other, apart Station
		for i, l := range rapid.Permutation(lessons).Draw(t, "another order") {
			if other.Number = "1"; i%2 == 0 {
				other = other.Merge(l).Merge(l)
			} else { // two partitioned nodes
				apart = apart.Merge(l)
			}
		}
		if other = other.Merge(apart); !reflect.DeepEqual(all, other) {
			t.Fatalf("in one order\n%+v\nin another\n%+v", all, other)
		}
	})
}

func TestUnexpectedStation(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	known := func(want ...string) {
		t.Helper()
		if s, err := l.Station("493001"); err != nil || !slices.Equal(s.Known(), want) {
			t.Errorf("known are %q, %v, want %q", s.Known(), err, want)
		}
	}
	held := func(id string) Finish {
		return Finish{Job: id, Attempt: 1, Node: "south", State: fax.Held, Status: 50, Reason: "somebody else", Remote: "SHOP", At: 2100,
			Stranger: &fax.Stranger{Name: "SHOP", Known: []string{"CLINIC"}}}
	}
	begin := func(id string) {
		t.Helper()
		j := job(id, "clerk", 2)
		j.Job.Number, j.Job.To = "+49 30 01", "493001"
		must(t, l, j)
		must(t, l, assign(id, 1))
	}
	must(t, l, Learn{Stations: []Station{{Number: "493001", Names: []StationName{{Text: "CLINIC", At: 9}}}}})
	known("CLINIC")

	begin("j")
	unasked := held("j")
	unasked.Stranger = nil
	refused(t, l, fax.Invalid, unasked)
	if j := must(t, l, held("j")).Job; j.State != fax.Held || j.Stranger == nil || j.Reason != "somebody else" {
		t.Errorf("held as %+v", j)
	}
	if got, want := kinds(t, l, "clerk"), "queued@north:0/2 held@south:0/2"; got != want {
		t.Errorf("events %s, want %s", got, want)
	}
	refused(t, l, fax.Conflict, assign("j", 2))
	known("CLINIC")
	if j := must(t, l, Direct{Job: "j", State: fax.Queued, By: "clerk", Node: "north", At: 3000}).Job; j.State != fax.Queued || j.Stranger != nil || j.Reason != "" {
		t.Errorf("resumed as %+v", j)
	}
	known("SHOP", "CLINIC")

	// Changing the number queues the job and records nothing about the old number.
	begin("k")
	must(t, l, held("k"))
	if j := must(t, l, ChangeJob{Job: "k", Number: &Goal{Number: "002", To: "002"}, By: "clerk", Node: "north", At: 3001}).Job; j.State != fax.Queued || j.Stranger != nil {
		t.Errorf("with another number it is %+v", j)
	}
	known("SHOP", "CLINIC")

	// A job that was cancelled meanwhile is not held.
	begin("c")
	must(t, l, Direct{Job: "c", State: fax.Cancelled, By: "clerk", Node: "north", At: 2050})
	if j := must(t, l, held("c")).Job; j.State != fax.Cancelled || j.Stranger != nil {
		t.Errorf("a cancelled one is %+v", j)
	}

	must(t, l, Learn{Stations: []Station{{Number: "493001", Names: []StationName{{Text: "SHOP", At: 4000, Gone: true}}}}})
	known("CLINIC")
	if reached, err := l.Reached([]string{"493002", "493001"}); err != nil || !slices.Equal(reached, []string{"493001"}) {
		t.Errorf("reached %q, %v", reached, err)
	}
	refused(t, l, fax.Invalid, Learn{Stations: []Station{{Number: ""}}})
	refused(t, l, fax.Invalid, Learn{Stations: []Station{{Number: "1", Traits: []Trait{{Name: "v17", Value: string(make([]byte, maxTrait+1))}}}}})
	refused(t, l, fax.TooLarge, Learn{Stations: make([]Station, MaxLessons+1)})
}

// The least recently updated station is evicted.
func TestStationsAreBounded(t *testing.T) {
	l := fresh(t)
	learn := func(number string, at fax.Millis) {
		must(t, l, Learn{Stations: []Station{{Number: number, Names: []StationName{{At: at}}}}})
	}
	learn("1", 10)
	learn("2", 20)
	learn("1", 30)
	if err := l.update(func(st state) error {
		return st.put(inMeta, []byte(keyStations), []byte(number64(MaxStations)))
	}); err != nil {
		t.Fatal(err)
	}
	learn("3", 5)
	if reached, err := l.Reached([]string{"1", "2", "3"}); err != nil || !slices.Equal(reached, []string{"1", "3"}) {
		t.Errorf("left are %q, %v", reached, err)
	}
}

// Resuming an order does not accept its unexpected stations. Each needs its own decision,
// and the order stalls when only such jobs remain.
func TestUnexpectedStationsInOrder(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Individual))
	must(t, l, broadcast("o", "ann", 2))
	id := fax.JobID("o", 0)
	must(t, l, assign(id, 1))
	must(t, l, Finish{Job: id, Attempt: 1, Node: "south", State: fax.Held, Reason: "SHOP", At: 2100, Stranger: &fax.Stranger{Name: "SHOP", Known: []string{"CLINIC"}}})
	if o := fax.OrderOf(orderJobs(t, l, "o")); o.Stranger != nil {
		t.Errorf("one fax still waits, and the order is held for %+v", o.Stranger)
	}
	resume := Direct{State: fax.Queued, By: "ann", Node: "north", At: 3000}
	must(t, l, DirectOrder{Order: "o", Direct: &resume})
	if j := orderJobs(t, l, "o")[0]; j.State != fax.Held || j.Stranger == nil {
		t.Errorf("with the order its stranger is accepted: %+v", j)
	}
	finish(t, l, "o", 1, fax.Done, "")
	if o := fax.OrderOf(orderJobs(t, l, "o")); o.State != fax.Held || o.Stranger == nil {
		t.Errorf("the order is %s, held for %+v", o.State, o.Stranger)
	}
	refused(t, l, fax.Conflict, DirectOrder{Order: "o", Direct: &resume})
	resume.Job = id
	if j := must(t, l, resume).Job; j.State != fax.Queued {
		t.Errorf("by itself it is %s", j.State)
	}
}

// BenchmarkReached looks up all numbers that differ from a new one by one digit, among
// 100,000 stations.
func BenchmarkReached(b *testing.B) {
	l := fresh(b)
	for first := 0; first < 100_000; first += MaxLessons {
		var c Learn
		for i := range MaxLessons {
			c.Stations = append(c.Stations, Station{Number: fmt.Sprintf("+4930%07d", 7*(first+i)), Names: []StationName{{At: 1}}})
		}
		must(b, l, c)
	}
	near := make([]string, 260)
	for i := range near {
		near[i] = fmt.Sprintf("+4930%07d", 997*i)
	}
	for b.Loop() {
		if _, err := l.Reached(near); err != nil {
			b.Fatal(err)
		}
	}
}
