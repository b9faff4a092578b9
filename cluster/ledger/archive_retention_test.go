package ledger

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func receivedOn(day int, id string, departments ...string) Receive {
	return Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: fax.Millis(day) * retentionDay, Departments: departments,
		Fax: fax.Document{Hash: fmt.Sprintf("%064x", id), Size: 10, Pages: 1}}}
}

func keepFor(department string, days int) SetRetention {
	return SetRetention{Change: fax.RetentionChange{Department: department, Days: days}, Node: "north"}
}

// expiredOn lists the expired faxes, with a * after those under a hold.
func expiredOn(t *testing.T, l *Ledger, day int, change *fax.RetentionChange) string {
	t.Helper()
	var ids []string
	for f, err := range l.Expired(fax.Millis(day)*retentionDay, change) {
		if err != nil {
			t.Fatal(err)
		}
		if f.Held {
			f.ID += "*"
		}
		ids = append(ids, f.ID)
	}
	slices.Sort(ids)
	return strings.Join(ids, " ")
}

func TestRetentionPeriods(t *testing.T) {
	l := fresh(t)
	for _, name := range []string{"short", "long", "ever", "plain"} {
		must(t, l, PutDepartment{Name: name, New: true})
		must(t, l, receivedOn(0, name, name))
	}
	must(t, l, receivedOn(0, "none"))
	must(t, l, receivedOn(0, "short-long", "short", "long"))
	must(t, l, receivedOn(0, "short-plain", "short", "plain"))
	must(t, l, account("clerk", fax.Individual))
	must(t, l, job("pending", "clerk", 1))
	must(t, l, job("ended-late", "clerk", 1))
	must(t, l, Direct{Job: "ended-late", State: fax.Cancelled, At: 50 * retentionDay})
	check := func(day int, change *fax.RetentionChange, want string) {
		t.Helper()
		if got := expiredOn(t, l, day, change); got != want {
			t.Errorf("day %d with %+v: expired %q, want %q", day, change, got, want)
		}
	}
	check(9999, nil, "")
	must(t, l, keepFor("SHORT", 10))
	check(9999, nil, "short")
	for department, days := range map[string]int{"": 90, "long": 200, "ever": 0} {
		must(t, l, keepFor(department, days))
	}
	check(9, nil, "")
	check(10, nil, "short")
	check(90, nil, "none plain short short-plain")
	check(9999, nil, "ended-late long none plain short short-long short-plain")
	check(10, &fax.RetentionChange{Department: "long", Days: 5}, "long short short-long")
	check(90, &fax.RetentionChange{Department: "ever", Remove: true}, "ever none plain short short-plain")

	// A deleted department's faxes keep its period, which a namesake does not inherit.
	must(t, l, DropDepartment{Name: "long"})
	must(t, l, PutDepartment{Name: "long", New: true})
	must(t, l, receivedOn(0, "namesake", "long"))
	check(90, nil, "namesake none plain short short-plain")
	if rules, err := l.RetentionRules(); err != nil || len(rules) != 4 || rules[0].Days != 90 || !rules[2].Former || rules[3].Former {
		t.Errorf("rules %+v, %v", rules, err)
	}
	remove := SetRetention{Change: fax.RetentionChange{Department: "long", Remove: true}}
	must(t, l, remove)
	check(90, nil, "long namesake none plain short short-long short-plain")
	refused(t, l, fax.NotFound, remove)
	refused(t, l, fax.NotFound, keepFor("nobody", 1))
	refused(t, l, fax.Invalid, keepFor("", -1))
}

// Purge deletes only faxes that are expired when it is applied, and leaves the state that a
// manual deletion leaves.
func TestPurge(t *testing.T) {
	purged, deleted := fresh(t), fresh(t)
	now := 100 * retentionDay
	for _, l := range []*Ledger{purged, deleted} {
		born := must(t, l, account("clerk", fax.Individual)).Index
		for _, c := range []Command{
			receivedOn(0, "old"), receivedOn(0, "held"), receivedOn(99, "new"), job("j", "clerk", 1), job("pending", "clerk", 1),
			Direct{Job: "j", State: fax.Cancelled}, MarkFax{Faxes: []string{"old", "j"}, Account: "clerk", Born: born, Seen: true},
			keepFor("", 90), HoldFax{Hold: fax.RetentionHold{Fax: "held"}},
		} {
			must(t, l, c)
		}
	}
	if got := expiredOn(t, purged, 100, nil); got != "held* j old" {
		t.Errorf("expired: %s", got)
	}
	must(t, purged, Purge{Received: []string{"old", "old", "held", "new", "unknown"}, Jobs: []string{"j", "pending"}, Node: "north", At: now})
	must(t, deleted, DeleteFax{ID: "old", Received: true, At: now})
	must(t, deleted, DeleteFax{ID: "j", Account: "clerk", At: now})
	records := func(l *Ledger) []string {
		return slices.DeleteFunc(strings.Split(dump(t, l, false), "\n"), func(line string) bool { return strings.Contains(line, "activity") })
	}
	if got, want := records(purged), records(deleted); !slices.Equal(got, want) {
		t.Errorf("after the purge:\n%s\nafter deletion:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if last, err := VerifyActivity(purged.WholeActivity()); err != nil || last.What != "purge" || last.Object != "j" || last.Detail != "older than 90 days" {
		t.Errorf("last activity %+v, %v", last, err)
	}
}

// Neither a node with a date in the past nor a move to a shorter period makes a fax expire at once.
func TestAgeFloor(t *testing.T) {
	l, now := fresh(t), 100*retentionDay
	for _, c := range []Command{
		account("clerk", fax.Individual), PutDepartment{Name: "short", New: true}, PutDepartment{Name: "ever", New: true},
		receivedOn(0, "withdrawn", "ever"), receivedOn(50, "assigned"), receivedOn(50, "lengthened", "short"),
		keepFor("short", 10), keepFor("ever", 0), SetRetention{Change: fax.RetentionChange{Days: 90}, At: now - 1}, Purge{At: now}, Purge{At: 1},
		receivedOn(0, "misdated"), job("job", "clerk", 1), Direct{Job: "job", State: fax.Cancelled},
		WithdrawFax{ID: "withdrawn", Departments: []string{"ever"}, At: now},
		AssignFax{ID: "assigned", Departments: []string{"short"}, At: now},
		WithdrawFax{ID: "lengthened", Departments: []string{"short"}, At: now},
	} {
		must(t, l, c)
	}
	for day, want := range map[int]string{109: "", 110: "assigned", 189: "assigned lengthened", 190: "assigned job lengthened misdated withdrawn"} {
		if got := expiredOn(t, l, day, nil); got != want {
			t.Errorf("day %d: expired %q, want %q", day, got, want)
		}
	}
}

// A fax that a user has just restored or split off does not expire at once.
func TestAgeOfRestoredAndSplitFaxes(t *testing.T) {
	l, now := fresh(t), 100*retentionDay
	junk := receivedOn(50, "restored")
	junk.Fax.Junk = true
	split := func(id string) SplitFax {
		return SplitFax{Fax: id, Pages: []int{1}, Part: "of-" + id, Document: junk.Fax.Fax, At: now}
	}
	for _, c := range []Command{
		PutDepartment{Name: "short", New: true}, PutDepartment{Name: "ever", New: true},
		junk, receivedOn(0, "held"), receivedOn(0, "orphan", "ever"), receivedOn(50, "plain"),
		keepFor("short", 10), keepFor("ever", 0), keepFor("", 90), HoldFax{Hold: fax.RetentionHold{Fax: "held"}}, DropDepartment{Name: "ever"},
		RestoreFax{Fax: fax.ReceivedFax{ID: "restored", Departments: []string{"short"}}, At: now}, split("held"), split("orphan"), split("plain"),
	} {
		must(t, l, c)
	}
	for day, want := range map[int]string{109: "held*", 140: "held* of-plain plain restored", 190: "held* of-held of-orphan of-plain plain restored"} {
		if got := expiredOn(t, l, day, nil); got != want {
			t.Errorf("day %d: expired %q, want %q", day, got, want)
		}
	}
}

// A part with an order's id would share the order's hold.
func TestSplitRefusesIDOfOrder(t *testing.T) {
	l, whole := fresh(t), receivedOn(0, "whole")
	for _, c := range []Command{account("ann", fax.Individual), broadcast("o", "ann", 2), whole} {
		must(t, l, c)
	}
	refused(t, l, fax.Exists, SplitFax{Fax: "whole", Pages: []int{1}, Part: "o", Document: whole.Fax.Fax})
}

func TestRetentionHoldPreventsDeletion(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, job("j", "clerk", 1))
	must(t, l, Direct{Job: "j", State: fax.Cancelled})
	must(t, l, receivedOn(0, "r"))
	refused(t, l, fax.NotFound, HoldFax{Hold: fax.RetentionHold{Fax: "unknown"}})
	for _, del := range []DeleteFax{{ID: "j"}, {ID: "r", Received: true}} {
		release := HoldFax{Hold: fax.RetentionHold{Fax: del.ID}, Release: true}
		refused(t, l, fax.NotFound, release)
		must(t, l, HoldFax{Hold: release.Hold})
		refused(t, l, fax.Conflict, del)
		refused(t, l, fax.Conflict, EraseFax{DeleteFax: del})
		must(t, l, release)
		must(t, l, del)
	}
}

// Shrink returns the space of purged faxes. The result equals a twin that was never shrunk.
func TestShrink(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ledger.db")
	l, twin := openAt(t, path), fresh(t)
	both := func(commands ...Command) {
		index, _ := l.Applied()
		var batch []Entry
		for i, c := range commands {
			data, err := Encode(c)
			if err != nil {
				t.Fatal(err)
			}
			batch = append(batch, Entry{index + 1 + uint64(i), data})
		}
		for _, l := range []*Ledger{l, twin} {
			if _, err := l.ApplyBatch(batch); err != nil {
				t.Fatal(err)
			}
		}
	}
	const faxes = MaxList + 200
	commands := []Command{keepFor("", 1)}
	for i := range faxes {
		r := receivedOn(0, fmt.Sprint("f", i))
		r.Fax.Reason = strings.Repeat("x", fax.MaxReason)
		commands = append(commands, r)
	}
	both(commands...)
	ids := strings.Fields(expiredOn(t, l, 1, nil))
	if len(ids) != faxes {
		t.Fatalf("%d faxes have expired, want %d", len(ids), faxes)
	}
	for batch := range slices.Chunk(ids[100:], MaxPurge) {
		both(Purge{Received: batch, At: retentionDay})
	}
	before, _ := l.Usage()
	err := l.Shrink(t.Context())
	if after, _ := l.Usage(); err != nil || after.Size > before.Size/2 {
		t.Errorf("shrunk from %+v to %+v: %v", before, after, err)
	}
	both(receivedOn(1, "afterwards"))
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if dump(t, openAt(t, path), true) != dump(t, twin, true) {
		t.Error("the shrunk ledger differs from its twin")
	}
}
