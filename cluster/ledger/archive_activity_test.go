package ledger

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestFindActivity(t *testing.T) {
	l := openAt(t, filepath.Join(t.TempDir(), "ledger.db"))
	for i, a := range []fax.Activity{
		{Who: "Clerk", What: "login", Object: ""},
		{Who: "clerk", What: "submit", Object: "aa11"},
		{Who: "admin", What: "set-rights", Object: "clerk"},
		{Who: "north", What: "sent", Object: "aa11"},
		{Who: "other", What: "submit", Object: "bb22"},
		{Who: "other", What: "login"},
	} {
		a.At, a.Node = fax.Millis(1000*(i+1)), "north"
		must(t, l, Note{Activity: a})
	}
	for what, c := range map[string]struct {
		f    fax.ActivityFilter
		want []uint64
		more uint64
	}{
		"all":            {fax.ActivityFilter{}, []uint64{1, 2, 3, 4, 5, 6}, 0},
		"newest":         {fax.ActivityFilter{Newest: true, Limit: 2}, []uint64{6, 5}, 5},
		"newest further": {fax.ActivityFilter{Newest: true, Before: 5}, []uint64{4, 3, 2, 1}, 0},
		"after the end":  {fax.ActivityFilter{Newest: true, Before: 100, After: 4}, []uint64{6, 5}, 0},
		"page":           {fax.ActivityFilter{After: 1, Limit: 2}, []uint64{2, 3}, 3},
		"range":          {fax.ActivityFilter{After: 2, Before: 5}, []uint64{3, 4}, 0},
		"account":        {fax.ActivityFilter{Account: "CLERK"}, []uint64{1, 2, 3}, 0},
		"kind":           {fax.ActivityFilter{What: "login"}, []uint64{1, 6}, 0},
		"fax":            {fax.ActivityFilter{Object: "aa"}, []uint64{2, 4}, 0},
		"time":           {fax.ActivityFilter{From: 2000, Until: 4000}, []uint64{2, 3}, 0},
		"all at once":    {fax.ActivityFilter{From: 1500, Account: "other", What: "submit", Object: "bb22"}, []uint64{5}, 0},
		"nothing":        {fax.ActivityFilter{After: ^uint64(0)}, nil, 0},
	} {
		entries, more, err := l.FindActivity(c.f)
		var got []uint64
		for _, a := range entries {
			got = append(got, a.Seq)
		}
		if err != nil || !slices.Equal(got, c.want) || more != c.more {
			t.Errorf("%s: %v, more %d, %v; want %v, more %d", what, got, more, err, c.want, c.more)
		}
	}
	seq, end, err := l.ActivityEnd()
	upTo, upToErr := l.ActivityUpTo(6)
	if err != nil || upToErr != nil || seq != 6 || end != upTo {
		t.Errorf("the record ends with %d, %s (%v); entry 6 has %s (%v)", seq, end, err, upTo, upToErr)
	}
	if start, err := l.ActivityUpTo(0); err != nil || start != activity.Start {
		t.Errorf("before the first entry: %s, %v", start, err)
	}
	if _, err := l.ActivityUpTo(7); fax.KindOf(err) != fax.NotFound {
		t.Errorf("after the last entry: %v", err)
	}
}

// A search for a rare entry stops at MaxSearch and can be continued.
func TestFindActivityStopsAtLimit(t *testing.T) {
	ground.Bulk(t)
	l := openAt(t, filepath.Join(t.TempDir(), "ledger.db"))
	const n = MaxSearch + 10
	var entries []Entry
	for i := range n {
		data, err := Encode(Note{Activity: fax.Activity{At: 1, Who: "other", Node: "north", What: "view"}})
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, Entry{Index: uint64(i + 1), Data: data})
	}
	if _, err := l.ApplyBatch(entries); err != nil {
		t.Fatal(err)
	}
	found, more, err := l.FindActivity(fax.ActivityFilter{Account: "nobody"})
	if err != nil || len(found) != 0 || more != MaxSearch {
		t.Errorf("the first search: %d found, more %d, %v", len(found), more, err)
	}
	if _, more, err = l.FindActivity(fax.ActivityFilter{Account: "nobody", After: more}); err != nil || more != 0 {
		t.Errorf("the second search: more %d, %v", more, err)
	}
}

// The chain hash distinguishes histories that lead to the same state.
func TestChainHoldsWholeHistory(t *testing.T) {
	first, second := account("a", fax.Individual), account("b", fax.Individual)
	bad := Command(assign("nothing", 1))
	chains := map[[32]byte]string{}
	for name, history := range map[string][]Command{
		"a, b": {first, second}, "b, a": {second, first}, "a": {first}, "b": {second},
		"a, refused": {first, bad}, "refused, a": {bad, first}, "refused": {bad},
	} {
		l := fresh(t)
		for _, c := range history {
			do(t, l, c)
		}
		_, chain := l.Applied()
		if other, ok := chains[chain]; ok {
			t.Errorf("the histories %q and %q have one chain value", name, other)
		}
		chains[chain] = name
	}
}

func TestVerifyActivityFindsTampering(t *testing.T) {
	l := fresh(t)
	for i := range 5 {
		must(t, l, Note{fax.Activity{At: fax.Millis(i), Who: "clerk", What: "login", Object: "\xff" + strings.Repeat("x", 2000)}})
	}
	honest, err := l.Activity(0, 0)
	if err != nil {
		t.Fatal(err)
	}
	verify := func(entries []fax.Activity) error {
		_, err := VerifyActivity(func(yield func(fax.Activity, error) bool) {
			for _, a := range entries {
				if !yield(a, nil) {
					return
				}
			}
		})
		return err
	}
	if err := verify(honest); err != nil {
		t.Fatalf("the honest record: %v", err)
	}
	for name, tamper := range map[string]func(a []fax.Activity) []fax.Activity{
		"time":     func(a []fax.Activity) []fax.Activity { a[2].At++; return a },
		"who":      func(a []fax.Activity) []fax.Activity { a[2].Who = "other"; return a },
		"moved":    func(a []fax.Activity) []fax.Activity { a[2].Who, a[2].Node = "", "clerk"; return a },
		"what":     func(a []fax.Activity) []fax.Activity { a[4].What = "logout"; return a },
		"detail":   func(a []fax.Activity) []fax.Activity { a[0].Detail = "x"; return a },
		"removed":  func(a []fax.Activity) []fax.Activity { return append(a[:2], a[3:]...) },
		"no head":  func(a []fax.Activity) []fax.Activity { return a[1:] },
		"swapped":  func(a []fax.Activity) []fax.Activity { a[1], a[2] = a[2], a[1]; return a },
		"repeated": func(a []fax.Activity) []fax.Activity { return append(a, a[4]) },
		"chain":    func(a []fax.Activity) []fax.Activity { a[3].Chain = a[2].Chain; return a },
	} {
		if err := verify(tamper(append([]fax.Activity(nil), honest...))); err == nil {
			t.Errorf("not found: %s", name)
		}
	}
}

func TestEventsAreTrimmed(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	const more = 7
	for i := range EventsKept + more {
		must(t, l, job(fmt.Sprint("j", i), "clerk", 1))
	}
	events, err := l.Events("CLERK", 0, 0)
	if err != nil || len(events) != EventsKept || events[0].Seq != more+1 || events[len(events)-1].Fax != fmt.Sprint("j", EventsKept+more-1) {
		t.Errorf("%d events from %d on, %v", len(events), events[0].Seq, err)
	}
	if last, err := l.LastEvent("Clerk"); err != nil || last != EventsKept+more {
		t.Errorf("the last event is %d, %v", last, err)
	}
	if rest, err := l.Events("clerk", EventsKept+more-2, 1); err != nil || len(rest) != 1 || rest[0].Seq != EventsKept+more-1 {
		t.Errorf("the next after the last but two: %+v, %v", rest, err)
	}
	if none, err := l.Events("clerk", ^uint64(0), 0); err != nil || len(none) != 0 {
		t.Errorf("after the end of all numbers: %v, %v", none, err)
	}
	must(t, l, DropAccount{Name: "clerk"})
	must(t, l, account("clerk", fax.Individual))
	if left, err := l.Events("clerk", 0, 0); err != nil || len(left) != 0 {
		t.Errorf("the next of the name reads %d events, %v", len(left), err)
	}
}

// A corrupt record stops the node and is not treated as missing.
func TestDamagedStateStopsTheNode(t *testing.T) {
	for in, c := range map[bucket]struct {
		key     string
		command Command
	}{
		inAccounts: {"clerk", SetPassword{Name: "clerk", Hash: "$new"}},
		inJobs:     {"j", assign("j", 1)},
		inEventSeq: {"clerk", Direct{Job: "j", State: fax.Cancelled}},
		inMeta:     {keyActivity, Note{}},
	} {
		l := fresh(t)
		must(t, l, account("clerk", fax.Individual))
		must(t, l, job("j", "clerk", 1))
		if err := l.update(func(st state) error { return st.put(in, []byte(c.key), []byte{0xc1}) }); err != nil {
			t.Fatal(err)
		}
		before := dump(t, l, true)
		data, err := Encode(c.command)
		if err != nil {
			t.Fatal(err)
		}
		index, _ := l.Applied()
		if results, err := l.ApplyBatch([]Entry{{index + 1, data}}); err == nil {
			t.Errorf("with a damaged record in %s: %+v", in, results)
		}
		if dump(t, l, true) != before {
			t.Errorf("a batch that failed on %s left something behind", in)
		}
	}
}

func TestSingleRecordReads(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, job("j", "clerk", 1))
	must(t, l, PutNode{fax.Node{Name: "north", Fingerprint: hashOf(1)}})
	must(t, l, Receive{fax.ReceivedFax{ID: "r", Node: "north"}})
	for name, c := range map[string]struct{ there, missing, empty error }{
		"job":      {errOf(l.Job("j")), errOf(l.Job("k")), errOf(l.Job(""))},
		"node":     {errOf(l.Node("north")), errOf(l.Node("south")), errOf(l.Node(""))},
		"received": {errOf(l.Received("r")), errOf(l.Received("s")), errOf(l.Received(""))},
	} {
		if c.there != nil || fax.KindOf(c.missing) != fax.NotFound || fax.KindOf(c.empty) != fax.NotFound {
			t.Errorf("%s: %v, missing %v, empty %v", name, c.there, c.missing, c.empty)
		}
	}
	if nodes, err := l.Nodes(); err != nil || len(nodes) != 1 {
		t.Errorf("nodes %v, %v", nodes, err)
	}
}

func errOf[T any](_ T, err error) error { return err }

// mayMatch never rejects an entry that matches.
func TestMayMatchHasNoFalseNegatives(t *testing.T) {
	ground.Bulk(t)
	r := rand.New(rand.NewPCG(1, 2))
	names := []string{"", "clerk", "Clerk", "CLERK/nightly", "clerks", "Straße 7", "STRAßE 7", "ΟΔΥΣΣΕΎΣ", "Οδυσσεύς", "K\u212a", "kk", "aa11", "aa"}
	times := []fax.Millis{0, 1, 127, 128, 255, 256, 65535, 65536, 1 << 31, 1 << 32, 1_700_000_000_000}
	pick := func() string { return names[r.IntN(len(names))] }
	entries, glanced, found := ground.Size(10_000, 50_000), 0, 0
	for range entries {
		a := fax.Activity{Seq: r.Uint64N(1 << 40), At: times[r.IntN(len(times))], Who: pick(), Node: "north", What: pick(), Object: pick(), Detail: pick(), Chain: "c"}
		f := fax.ActivityFilter{Account: pick(), From: times[r.IntN(len(times))], Until: times[r.IntN(len(times))]}
		if r.IntN(2) == 0 {
			f.What, f.Object = pick(), pick()
		}
		data, err := marshal(a)
		if err != nil {
			t.Fatal(err)
		}
		if _, ok := peek(data); ok {
			glanced++
		}
		if MatchesActivity(f, a) {
			found++
			if !mayMatch(f, fax.Fold(f.Account), data) {
				t.Fatalf("%+v is passed over by %+v", a, f)
			}
		}
		for cut := range data { // truncated entries must not panic
			peek(data[:cut])
		}
	}
	if glanced != entries || found < entries/50 {
		t.Errorf("%d entries were read at a glance, %d were to be found", glanced, found)
	}
}

// BenchmarkFindRare searches 100,000 activity entries for an account that has none.
func BenchmarkFindRare(b *testing.B) {
	l := fresh(b)
	entries := make([]Entry, 100_000)
	for i := range entries {
		data, err := Encode(Note{Activity: fax.Activity{At: 1_700_000_000_000, Who: "other", Node: "north", What: "view", Object: "06ha0l9u5m9tu7bnchqnei5as0"}})
		if err != nil {
			b.Fatal(err)
		}
		entries[i] = Entry{Index: uint64(i + 1), Data: data}
	}
	if _, err := l.ApplyBatch(entries); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		for more := uint64(0); ; {
			found, next, err := l.FindActivity(fax.ActivityFilter{Account: "nobody", After: more})
			if err != nil || len(found) > 0 {
				b.Fatal(found, err)
			}
			if more = next; more == 0 {
				break
			}
		}
	}
}
