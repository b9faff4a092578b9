package desk

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// ward is a desk at which clerk and other are members of the department "ward".
type ward struct {
	*testCluster
	visits map[string]*Visit
}

func newWard(t *testing.T) ward { return openWard(t, false) }

// openWard is newWard, optionally with the rules of an old release; see testCluster.legacy.
func openWard(t *testing.T, legacy bool) ward {
	d, c, _ := withBooks(t)
	c.legacy = legacy
	w := ward{c, map[string]*Visit{}}
	for _, name := range []string{"admin", "clerk", "other", "reader"} {
		w.visits[name] = d.VisitOf(login(t, d, name))
	}
	if err := w.visits["admin"].PutDepartment(t.Context(), "ward", true, fax.DepartmentEdit{Members: []string{"clerk", "other"}}); err != nil {
		t.Fatal(err)
	}
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "mine", Node: "north", At: now() - 3, Name: "Court", Assigned: []string{"clerk"}}})
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "ours", Node: "north", At: now() - 2, Name: "Court", Departments: []string{"ward"}}})
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "stray", Node: "north", At: now() - 1}})
	submit(t, d, w.visits["clerk"].Session(), "letter")
	if _, err := w.visits["clerk"].Direct(t.Context(), "letter", fax.Cancelled); err != nil {
		t.Fatal(err)
	}
	return w
}

// find returns the sorted ids of the faxes that match q for an account.
func (w ward) find(account string, q fax.Query) (ids []string) {
	w.t.Helper()
	items, err := w.visits[account].SearchFaxes(w.t.Context(), q)
	if err != nil {
		w.t.Fatal(err)
	}
	for _, item := range items {
		ids = append(ids, item.Place().ID)
	}
	slices.Sort(ids)
	return ids
}

// trays describes an account's open, done and trashed faxes.
func (w ward) trays(account string, q fax.Query) string {
	var parts []string
	for _, tray := range []fax.Tray{fax.TrayOpen, fax.TrayDone, fax.TrayTrash} {
		q.Trays = []fax.Tray{tray}
		parts = append(parts, strings.Join(w.find(account, q), " "))
	}
	return strings.Join(parts, "|")
}

func (w ward) apply(account string, action fax.Action, id string) fax.Triaged {
	w.t.Helper()
	results, err := w.visits[account].Triage(w.t.Context(), action, []string{id})
	if err != nil {
		w.t.Fatal(err)
	}
	return results[0]
}

func TestTriage(t *testing.T) {
	w := newWard(t)
	for i, step := range []struct {
		who     string
		action  fax.Action
		id      string
		refused bool
		clerk   string // open|done|trash, afterwards
		other   string
	}{
		{"other", fax.ActionDone, "mine", true, "letter mine ours||", "ours||"},
		{"other", fax.ActionDone, "ours", false, "letter mine|ours|", "|ours|"},
		{"clerk", fax.ActionReopen, "ours", false, "letter mine ours||", "ours||"},
		{"clerk", fax.ActionTrash, "ours", true, "letter mine ours||", "ours||"},
		{"clerk", fax.ActionDiscard, "ours", true, "letter mine ours||", "ours||"},
		{"admin", fax.ActionDiscard, "ours", false, "letter mine||ours", "||ours"},
		{"clerk", fax.ActionErase, "ours", true, "letter mine||ours", "||ours"},
		{"admin", fax.ActionRestore, "ours", false, "letter mine ours||", "ours||"},
		{"clerk", fax.ActionTake, "ours", false, "letter mine ours||", "ours||"},
		{"other", fax.ActionTake, "ours", true, "letter mine ours||", "ours||"},
		{"clerk", fax.ActionRelease, "ours", false, "letter mine ours||", "ours||"},
		{"other", fax.ActionTake, "ours", false, "letter mine ours||", "ours||"},
		{"clerk", fax.ActionRelease, "mine", true, "letter mine ours||", "ours||"},
		{"clerk", fax.ActionErase, "mine", true, "letter mine ours||", "ours||"},
		{"clerk", fax.ActionDone, "mine", false, "letter ours|mine|", "ours||"},
		{"clerk", fax.ActionTrash, "mine", false, "letter ours||mine", "ours||"},
		{"clerk", fax.ActionRestore, "mine", false, "letter ours|mine|", "ours||"},
		{"clerk", fax.ActionTrash, "mine", false, "letter ours||mine", "ours||"},
		{"clerk", fax.ActionErase, "mine", false, "letter ours||", "ours||"},
		{"clerk", fax.ActionDone, "letter", false, "ours|letter|", "ours||"},
		{"clerk", fax.ActionTrash, "letter", false, "ours||letter", "ours||"},
		{"clerk", fax.ActionErase, "letter", false, "ours||", "ours||"},
	} {
		offered := slices.Contains(w.visits[step.who].Offered(t.Context(), step.id), step.action)
		r := w.apply(step.who, step.action, step.id)
		clerk, other := w.trays("clerk", fax.Query{}), w.trays("other", fax.Query{})
		if (r.Refused != "") != step.refused || r.Changed == step.refused || offered != r.Changed || clerk != step.clerk || other != step.other {
			t.Fatalf("step %d, %+v: offered %v, result %+v; clerk has %q, other has %q", i, step, offered, r, clerk, other)
		}
	}
	if got, want := w.trays("admin", fax.Query{All: true}), "mine ours stray||"; got != want {
		t.Errorf("everybody's list has %q, want %q: a clerk's own trash must not affect it", got, want)
	}
}

// A member may share a fax that somebody assigned with departments, but a department's fax only with people.
func TestTakenFaxCannotBePassedOn(t *testing.T) {
	w, ctx := newWard(t), t.Context()
	clerk := w.visits["clerk"]
	if r := w.apply("clerk", fax.ActionTake, "ours"); !r.Changed {
		t.Fatalf("take: %+v", r)
	}
	w.must(ledger.SplitFax{Fax: "ours", Pages: []int{1}, Part: "part", Document: fax.Document{Hash: strings.Repeat("a", 64), Size: 1, Pages: 1}})
	for _, id := range []string{"ours", "part"} {
		wantKind(t, id+" to a department", clerk.AssignTo(ctx, id, []string{"reader"}, []string{"ward"}), fax.NotAllowed)
		if err := clerk.AssignTo(ctx, id, []string{"other"}, nil); err != nil {
			t.Errorf("%s to a member: %v", id, err)
		}
		wantKind(t, id+" from that member", w.visits["other"].AssignTo(ctx, id, []string{"reader"}, []string{"ward"}), fax.NotAllowed)
	}
	w.apply("clerk", fax.ActionRelease, "ours")
	if err := w.visits["admin"].AssignTo(ctx, "ours", []string{"clerk"}, nil); err != nil {
		t.Fatal(err)
	}
	if err := clerk.Take(ctx, "ours"); err != nil {
		t.Fatal(err)
	}
	if err := clerk.AssignTo(ctx, "ours", []string{"reader"}, []string{"ward"}); err != nil {
		t.Errorf("an assigned fax cannot be passed on: %v", err)
	}
}

func TestRecall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWard(t)
		forward := func() {
			if err := w.visits["clerk"].AssignTo(t.Context(), "mine", []string{"other", "clerk"}, nil); err != nil {
				t.Fatal(err)
			}
		}
		forward()
		if r := w.apply("other", fax.ActionRecall, "mine"); r.Refused == "" {
			t.Error("the recipient recalled the assignment")
		}
		if r := w.apply("clerk", fax.ActionRecall, "mine"); !r.Changed || w.trays("other", fax.Query{}) != "ours||" || len(w.find("clerk", fax.Query{Own: true})) != 2 {
			t.Errorf("recall: %+v", r)
		}
		forward()
		w.apply("other", fax.ActionTrash, "mine")
		forward()
		if got := w.trays("other", fax.Query{}); got != "mine ours||" {
			t.Errorf("a fax that is forwarded again stays in the trash: %q", got)
		}
		if r := w.apply("clerk", fax.ActionRecall, "mine"); !r.Changed || w.trays("other", fax.Query{}) != "ours||mine" {
			t.Error("the recall did not leave the fax as the colleague had it before")
		}
		time.Sleep(11 * time.Minute)
		if r := w.apply("clerk", fax.ActionRecall, "mine"); r.Refused == "" {
			t.Error("an old assignment can be recalled")
		}
	})
}

func TestToDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWard(t)
		want := func(account, ids string) {
			t.Helper()
			if got := strings.Join(w.find(account, fax.Query{ToDo: true}), " "); got != ids {
				t.Errorf("%s has to do %q, want %q", account, got, ids)
			}
		}
		w.upgrade()
		want("reader", "stray")
		want("clerk", "mine ours")
		w.apply("clerk", fax.ActionRead, "mine")
		w.apply("other", fax.ActionRead, "ours")
		want("clerk", "mine ours")
		w.apply("other", fax.ActionTake, "ours")
		want("clerk", "mine")
		want("other", "ours")
		w.apply("reader", fax.ActionDone, "stray")
		w.apply("clerk", fax.ActionDone, "mine")
		want("clerk", "")
		want("reader", "")
		time.Sleep(31 * 24 * time.Hour)
		want("other", "ours")
	})
}

// TestCountsAgreeWithLists applies random actions, and compares each count with its list and each
// search with the unfiltered list. At the end, retention must still find every fax.
func TestCountsAgreeWithLists(t *testing.T) {
	w, random := newWard(t), rand.New(rand.NewPCG(1, 2))
	accounts, ids := []string{"admin", "clerk", "other", "reader"}, []string{"mine", "ours", "stray", "letter"}
	for range 150 {
		who, id, action := accounts[random.IntN(4)], ids[random.IntN(4)], fax.TriageActions[random.IntN(len(fax.TriageActions))]
		if action == fax.ActionErase {
			_ = w.visits[who].AssignTo(t.Context(), id, []string{accounts[random.IntN(4)]}, nil) // may be refused
		} else {
			w.apply(who, action, id)
		}
		counts, err := w.visits[who].Counts(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range counts {
			count := func(tray fax.Tray, unseen bool) int {
				return len(w.find(who, fax.Query{Own: !c.All && c.Department == "", All: c.All, Department: c.Department, Drawer: c.Drawer, Trays: []fax.Tray{tray}, Unseen: unseen}))
			}
			listed := fmt.Sprint(count(fax.TrayOpen, false), count(fax.TrayOpen, true), count(fax.TrayDone, false), count(fax.TrayTrash, false))
			if listed != fmt.Sprint(c.Total-c.Done, c.Unseen, c.Done, c.Trash) {
				t.Fatalf("after %s %s %s: the count is %+v, but the lists have %s", who, action, id, c, listed)
			}
		}
		want := slices.DeleteFunc(w.find(who, fax.Query{}), func(id string) bool { return id != "mine" && id != "ours" })
		if got := w.find(who, fax.Query{Words: "court"}); !slices.Equal(got, want) {
			t.Fatalf("after %s %s %s: the search finds %v, want %v", who, action, id, got, want)
		}
	}
	w.apply("admin", fax.ActionDiscard, "stray")
	w.apply("admin", fax.ActionDone, "letter")
	expired := 0
	for _, err := range w.ledger.Expired(now()+fax.Millis(48*time.Hour/time.Millisecond), &fax.RetentionChange{Days: 1}) {
		if expired++; err != nil {
			t.Fatal(err)
		}
	}
	if expired != len(ids) {
		t.Errorf("retention finds %d of %d faxes", expired, len(ids))
	}
}

func TestTakeBesideAnOutsider(t *testing.T) {
	w := newWard(t)
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "copied", Node: "north", At: now(), Departments: []string{"ward"}, Assigned: []string{"reader"}}})
	for _, step := range []struct {
		who, id string
		want    bool
	}{{"admin", "copied", false}, {"clerk", "copied", true}, {"other", "copied", false}, {"admin", "ours", true}, {"clerk", "ours", false}} {
		if r := w.apply(step.who, fax.ActionTake, step.id); r.Changed != step.want {
			t.Errorf("%s takes %s: %+v", step.who, step.id, r)
		}
	}
}

func TestToDoReadsPastALargeOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, c := setUp(t)
		clerk := login(t, d, "clerk")
		w := ward{c, map[string]*Visit{"clerk": d.VisitOf(clerk)}}
		for _, id := range []string{"older", "news", "single", "recall"} {
			time.Sleep(time.Second)
			if id == "older" || id == "single" {
				submit(t, d, clerk, id)
				continue
			}
			n := map[string]int{"news": 200, "recall": 150}[id]
			if _, err := w.visits["clerk"].SubmitOrder(t.Context(), fax.Order{ID: id, Upload: upload(t, d, clerk, "PAGE "+id)}, pharmacies(n), nil); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(2 * time.Hour)
		if got := w.find("clerk", fax.Query{ToDo: true}); len(got) != 4 || !slices.Contains(got, "single") {
			t.Errorf("To do has %q", got)
		}
	})
}
