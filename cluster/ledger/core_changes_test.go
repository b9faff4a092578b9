package ledger

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// follower tracks jobs through ChangedJobs, rereading all when it must.
type follower struct {
	l     *Ledger
	last  uint64
	jobs  map[string]fax.State
	whole int
}

func (f *follower) follow(t *testing.T) {
	t.Helper()
	jobs, last, known, err := f.l.ChangedJobs(f.last)
	if err != nil {
		t.Fatal(err)
	}
	if f.last = last; !known {
		f.whole++
		f.jobs = map[string]fax.State{}
		if jobs, err = f.l.Jobs(JobFilter{}); err != nil {
			t.Fatal(err)
		}
	}
	for _, j := range jobs {
		f.jobs[j.ID] = j.State
	}
}

// check compares the tracked jobs with the ledger's.
func (f *follower) check(t *testing.T, when string) {
	t.Helper()
	f.follow(t)
	jobs, err := f.l.Jobs(JobFilter{})
	if err != nil {
		t.Fatal(err)
	}
	if len(jobs) != len(f.jobs) {
		t.Errorf("%s: %d jobs are followed, of %d", when, len(f.jobs), len(jobs))
	}
	for _, j := range jobs {
		if f.jobs[j.ID] != j.State {
			t.Errorf("%s: job %s is followed as %q and is %q", when, j.ID, f.jobs[j.ID], j.State)
		}
	}
}

// A subscriber to ChangedJobs stays in sync and rereads everything only when necessary.
func TestChangedJobs(t *testing.T) {
	ground.Long(t)
	l := fresh(t)
	f := &follower{l: l}
	f.check(t, "at first")
	index := uint64(0)
	apply := func(commands ...Command) {
		t.Helper()
		var entries []Entry
		for _, c := range commands {
			data, err := Encode(c)
			if err != nil {
				t.Fatal(err)
			}
			index++
			entries = append(entries, Entry{index, data})
		}
		if _, err := l.ApplyBatch(entries); err != nil {
			t.Fatal(err)
		}
	}
	apply(job("a", "clerk", 1), job("b", "clerk", 1), Direct{Job: "a", State: fax.Held, At: 1})
	f.check(t, "after three commands")
	note, err := Encode(job("c", "clerk", 1))
	if err != nil {
		t.Fatal(err)
	}
	apply(Once{Node: "north", Run: 1, Seq: 1, Open: 1, Command: note})
	apply(Note{Activity: fax.Activity{At: 1, Who: "clerk", What: "look"}}, Direct{Job: "nobody", State: fax.Held, At: 1})
	if jobs, _, known, err := l.ChangedJobs(f.last); len(jobs) != 1 || !known || err != nil || jobs[0].ID != "c" {
		t.Errorf("changed: %v, %v, %v", jobs, known, err)
	}
	f.check(t, "after a numbered one")
	if f.whole != 1 {
		t.Errorf("all was read %d times", f.whole)
	}

	i := cutOff(t, l)
	f.check(t, "cut off")
	i.take(aloneJob("alone", 1))
	if jobs, _, known, _ := l.ChangedJobs(f.last); !known || len(jobs) != 1 {
		t.Errorf("alone changed: %v", jobs)
	}
	f.check(t, "alone")
	if err := l.Rebase(1, nil, 0); err != nil {
		t.Fatal(err)
	}
	f.check(t, "with nothing of it left")
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	f.check(t, "ashore")

	var many []Command
	for n := range ChangesKept + 2 { // the first command is a no-op
		many = append(many, Direct{Job: "b", State: []fax.State{fax.Held, fax.Queued}[n%2], At: 1})
	}
	before := f.whole
	apply(many[1 : ChangesKept+1]...)
	f.check(t, "after as many changes as are kept")
	if f.whole != before {
		t.Error("as many as are kept are too many")
	}
	apply(many...)
	f.check(t, "after more than are kept")
	if f.whole != before+1 {
		t.Error("too many changes were followed")
	}

	s, err := l.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	other := fresh(t)
	g := &follower{l: other}
	g.check(t, "empty")
	var stream bytes.Buffer
	if _, err := s.WriteTo(&stream); err != nil {
		t.Fatal(err)
	}
	s.Release()
	if err := other.Restore(&stream); err != nil {
		t.Fatal(err)
	}
	g.check(t, "after a snapshot")
	if len(g.jobs) == 0 {
		t.Error("nothing was restored")
	}
}

// The change log deduplicates ids and rejects future change numbers.
func TestChanges(t *testing.T) {
	var c changeLog
	if _, last, known := c.since(0); last != 0 || !known {
		t.Error("there was no change, and nothing to be missed")
	}
	c.note([]string{"a", "b", "a"})
	if ids, last, known := c.since(1); !slices.Equal(ids, []string{"a", "b"}) || last != 3 || !known {
		t.Error(ids, last, known)
	}
	if _, _, known := c.since(4); known {
		t.Error("what is to come is known")
	}
	for n := range 3 * ChangesKept {
		c.note([]string{fmt.Sprint(n)})
	}
	if _, _, known := c.since(c.last - ChangesKept - 1); known {
		t.Error("more is known than is kept")
	}
	ids, _, known := c.since(c.last - ChangesKept)
	if !known || len(ids) != ChangesKept {
		t.Error(len(ids), known)
	}
	c.reset()
	if _, last, known := c.since(c.last - 1); known || last != c.last {
		t.Error("a loss is not noticed")
	}
}

// ChangedEvents reports exactly the accounts with new events, including on an island.
func TestChangedEvents(t *testing.T) {
	l := fresh(t)
	_, last, known := l.ChangedEvents(0)
	if known {
		t.Error("whoever begins knows all already")
	}
	index := uint64(0)
	apply := func(c Command) {
		t.Helper()
		data, err := Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		index++
		if r, err := l.ApplyBatch([]Entry{{index, data}}); err != nil || r[0].Err != nil {
			t.Fatal(err, r[0].Err)
		}
	}
	changed := func(want ...string) {
		t.Helper()
		var got []string
		if got, last, known = l.ChangedEvents(last); !known || !slices.Equal(got, want) {
			t.Errorf("changed: %q, known %v; want %q", got, known, want)
		}
	}
	for _, name := range []string{"Clerk", "boss"} {
		apply(AddAccount{Account: fax.Account{Name: name, Rights: fax.Individual}, Hash: "$argon2id$x"})
	}
	changed()
	apply(job("a", "Clerk", 1))
	apply(job("b", "Clerk", 1))
	apply(Receive{Fax: fax.ReceivedFax{ID: "r", Node: "north", At: 1, Assigned: []string{"boss"}}})
	changed("boss", "clerk")
	apply(Note{Activity: fax.Activity{At: 1, Who: "clerk", What: "look"}})
	changed()
	i := cutOff(t, l)
	if _, last, known = l.ChangedEvents(last); known {
		t.Error("a tail began and nobody has to look again")
	}
	i.take(Receive{Fax: fax.ReceivedFax{ID: "s", Node: "north", At: 1, Assigned: []string{"boss"}}})
	changed("boss")
}

// The commit hook receives complete events before readers see them.
func TestCommitHook(t *testing.T) {
	l := fresh(t)
	must(t, l, AddAccount{Account: fax.Account{Name: "boss", Rights: fax.Individual}, Hash: "$argon2id$x"})
	var told []fax.Event
	l.Foretell(func(events []fax.Event) {
		if last, err := l.LastEvent("boss"); err != nil || last != uint64(len(told)) {
			t.Errorf("readers see event %d, %v, when %d were told before", last, err, len(told))
		}
		told = append(told, events...)
	})
	must(t, l, Note{Activity: fax.Activity{At: 1, Who: "boss", What: "look"}})
	for _, id := range []string{"a", "b"} {
		must(t, l, Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: 1, Assigned: []string{"boss"}}})
	}
	events, err := l.Events("boss", 0, 0)
	if err != nil || len(events) != 2 || len(told) != 2 || told[0] != events[0] || told[1] != events[1] {
		t.Errorf("told %+v; there are %+v, %v", told, events, err)
	}
}
