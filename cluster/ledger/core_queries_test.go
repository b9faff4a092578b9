package ledger

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Paging lists all accounts, even while accounts are added and removed.
func TestAccountsAfter(t *testing.T) {
	l := fresh(t)
	for _, name := range []string{"Σίσυφος", "anna", "Anna 2", "anna2", "BERT", "zoë", "ab", "a"} {
		must(t, l, account(name, fax.Individual))
	}
	all, err := l.Accounts()
	if err != nil || len(all) != 8 {
		t.Fatal(all, err)
	}
	for size := 1; size <= len(all)+1; size++ {
		var got []fax.Account
		for last := ""; ; last = got[len(got)-1].Name {
			part, err := l.AccountsAfter(last, size)
			if err != nil {
				t.Fatal(err)
			}
			if got = append(got, part...); len(part) < size {
				break
			}
		}
		if !reflect.DeepEqual(got, all) {
			t.Errorf("in parts of %d: %v, want %v", size, got, all)
		}
	}
	last := all[3].Name
	must(t, l, DropAccount{Name: last, By: "x", Node: "north", At: 1})
	if rest, err := l.AccountsAfter(last, 100); err != nil || !reflect.DeepEqual(rest, all[4:]) {
		t.Errorf("after an account that is gone: %v, %v", rest, err)
	}
}

// Each job is counted once in its current state, even with an overlay.
func TestTally(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	for i := range 6 {
		must(t, l, job(fmt.Sprint("agreed", i), "clerk", 1))
	}
	must(t, l, assign("agreed0", 1))
	must(t, l, Direct{Job: "agreed1", State: fax.Held, By: "clerk", Node: "north", At: 2})
	is := func(when string, want Tally) {
		t.Helper()
		if got, err := l.Tally(); err != nil || got != want {
			t.Errorf("%s: %+v, %v; want %+v", when, got, err, want)
		}
	}
	is("agreed", Tally{Queued: 4, Held: 1, Running: 1})
	i := cutOff(t, l)
	for _, c := range sending("alone0") {
		i.take(c)
	}
	i.take(aloneJob("alone1", 1))
	is("cut off", Tally{Queued: 5, Held: 1, Running: 1})
	must(t, l, aloneJob("alone1", 1)) // the majority now has the job and changes it
	must(t, l, Direct{Job: "alone1", State: fax.Cancelled, By: "clerk", Node: "north", At: 3})
	jobs, err := l.Jobs(JobFilter{States: []fax.State{fax.Queued}})
	if err != nil {
		t.Fatal(err)
	}
	is("when the tail is older", Tally{Queued: len(jobs), Held: 1, Running: 1})
}
