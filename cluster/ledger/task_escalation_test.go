package ledger

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A neglected fax is escalated once, batched with others, to its department's supervisors
// or else to administrators who may see it. Viewed and resent faxes are not escalated.
func TestNeglected(t *testing.T) {
	l := fresh(t)
	for name, rights := range map[string]fax.Rights{"ann": fax.Individual, "bob": fax.Individual, "chief": fax.Individual, "boss": fax.Administrator, "keeper": fax.MayAdminister} {
		must(t, l, account(name, rights))
	}
	must(t, l, PutDepartment{Name: "records", New: true, Edit: fax.DepartmentEdit{Members: []string{"ann"}, Supervisors: []string{"chief"}}, By: "boss", Node: "north", At: 1})
	sent := func(id, owner, number string) {
		s := job(id, owner, 1)
		s.Job.Number, s.Job.Fax.Hash = number, hashOf(len(id)+int(id[0]))
		must(t, l, s)
	}
	fail := func(id string) {
		must(t, l, assign(id, 1))
		must(t, l, Finish{Job: id, Attempt: 1, Node: "south", State: fax.Undone, Reason: "The number is busy.", At: 2100})
	}
	for _, j := range []struct{ id, owner string }{{"lost", "ann"}, {"again", "ann"}, {"looked", "ann"}, {"alone", "bob"}} {
		sent(j.id, j.owner, "0301")
		fail(j.id)
	}
	sent("waits", "ann", "0302")
	next := job("once-more", "ann", 1)
	next.Job.Number, next.Job.Fax.Hash, next.Job.Submitted = "0301", hashOf(len("again")+'a'), 3000
	must(t, l, Resend{Of: "again", Submit: next})
	ann, _, err := l.Account("ann")
	if err != nil {
		t.Fatal(err)
	}
	must(t, l, MarkFax{Account: "ann", Born: ann.Born, Faxes: []string{"looked"}, Seen: true, Node: "north", At: 2200})
	must(t, l, Receive{Fax: fax.ReceivedFax{ID: "letter", Node: "north", Line: "1", Remote: "0399", At: 2000, Fax: fax.Document{Hash: hashOf(9), Size: 1, Pages: 1}, Departments: []string{"records"}}})

	find := func(before fax.Millis) []Neglected {
		t.Helper()
		found, err := l.Neglected(before, 0)
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
	if found := find(900); len(found) > 0 {
		t.Errorf("too early, %v are found", found)
	}
	found := find(2500)
	if got, want := fmt.Sprint(found), "[{waits 3} {alone 1} {lost 1} {letter 4}]"; got != want {
		t.Errorf("found are %s, want %s", got, want)
	}
	told := func(name string) (texts []string) {
		t.Helper()
		events, err := l.Events(name, 0, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range events {
			if e.Kind == fax.EventNeglected {
				texts = append(texts, e.Text)
			}
		}
		return texts
	}
	tell := TellSupervisors{Faxes: found, Node: "north", At: 9000}
	must(t, l, tell)
	must(t, l, tell) // as if from another leader
	const summary = "3 faxes need a person in records: waits to 0302 waits for a line; lost to 0301 has failed: The number is busy; letter from 0399 is unread."
	if got := told("chief"); len(got) != 1 || !strings.HasPrefix(got[0], summary) {
		t.Errorf("the supervisor is told %q", got)
	}
	if got := told("boss"); len(got) != 1 || !strings.HasPrefix(got[0], "a fax needs a person: alone to 0301") {
		t.Errorf("the administrator is told %q", got)
	}
	for _, name := range []string{"ann", "bob", "keeper"} {
		if got := told(name); len(got) > 0 {
			t.Errorf("%s is told %q", name, got)
		}
	}
	if found := find(2500); len(found) > 0 {
		t.Errorf("%v are found again", found)
	}
	fail("waits") // a different Need
	if found := find(2500); len(found) != 1 || found[0].Need != NeedFailed {
		t.Errorf("after it has failed %v are found", found)
	}
	must(t, l, DeleteFax{ID: "lost", By: "ann", Account: "ann", Node: "north", At: 9000})
	if left := dump(t, l, false); strings.Contains(left, needKey("jlost")[2:]+`"`) {
		t.Error("what was told of a deleted fax is still noted")
	}
	refused(t, l, fax.Invalid, TellSupervisors{})
}

// The escalation text lists as many faxes as fit, and the longest list fits in a command.
func TestManyNeglected(t *testing.T) {
	l := openAt(t, filepath.Join(t.TempDir(), "ledger.db"))
	must(t, l, account("boss", fax.Administrator))
	for i := range 60 {
		must(t, l, Receive{Fax: fax.ReceivedFax{ID: fmt.Sprintf("letter%02d", i), Node: "north", Line: "1", At: 2000, Fax: fax.Document{Hash: hashOf(9), Size: 1, Pages: 1}}})
	}
	found, err := l.Neglected(3000, 0)
	if err != nil || len(found) != 60 {
		t.Fatal(len(found), err)
	}
	must(t, l, TellSupervisors{Faxes: found, Node: "north", At: 9000})
	events, err := l.Events("boss", 0, 0)
	if err != nil || len(events) == 0 {
		t.Fatal(events, err)
	}
	e := events[len(events)-1]
	if len(e.Text) > fax.MaxReason || !strings.HasPrefix(e.Text, "60 faxes need a person: letter59 ") || !strings.Contains(e.Text, " more. See: ") {
		t.Errorf("told is %q", e.Text)
	}
	var most TellSupervisors
	for range MaxNeglected {
		most.Faxes = append(most.Faxes, Neglected{strings.Repeat("a", maxID), NeedFailed})
	}
	must(t, l, most)
}
