package desk

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func (w ward) applyIn(account string, list fax.List, action fax.Action, id string) fax.Triaged {
	w.t.Helper()
	results, err := w.visits[account].TriageIn(w.t.Context(), list, action, []string{id})
	if err != nil {
		w.t.Fatal(err)
	}
	return results[0]
}

// holders describes who has a fax and in which tray, ending with the list of everybody's faxes.
func (w ward) holders(id string) string {
	w.t.Helper()
	items, err := w.visits["admin"].SearchFaxes(w.t.Context(), fax.Query{All: true, Drawer: fax.Received, Trays: []fax.Tray{fax.TrayOpen, fax.TrayDone, fax.TrayTrash}})
	if err != nil {
		w.t.Fatal(err)
	}
	var parts []string
	for _, item := range items {
		if f := item.Received; f.ID == id {
			for _, h := range append(f.AllHolders(), fax.Holder{Name: "all", Tray: f.Tray}) {
				parts = append(parts, strings.TrimSuffix(h.Label()+":"+string(h.Tray), ":"))
			}
		}
	}
	return strings.ToLower(strings.Join(parts, " "))
}

func TestTriageInLists(t *testing.T) {
	type step struct {
		who    string
		list   fax.List
		action fax.Action
		want   string // the holders afterwards, or "refused"
	}
	for name, steps := range map[string][]step{
		"done": {
			{"clerk", "@ward", fax.ActionDone, "@ward:done @lab all"},
			{"clerk", "@WARD", fax.ActionReopen, "@ward @lab all"},
			{"clerk", fax.ListVisible, fax.ActionDone, "refused"},
			{"other", "@lab", fax.ActionDone, "refused"},
			{"other", fax.ListAll, fax.ActionDone, "refused"},
			{"admin", fax.ListAll, fax.ActionDone, "@ward @lab all:done"},
			{"admin", "@lab", fax.ActionDone, "@ward @lab:done all:done"},
			{"clerk", fax.ListVisible, fax.ActionDone, "@ward:done @lab:done all:done"},
			{"clerk", "", fax.ActionReopen, "@ward @lab all:done"},
		},
		"taken": {
			{"other", "@ward", fax.ActionTake, "other @ward @lab all"},
			{"other", "@ward", fax.ActionDone, "other:done @ward:done @lab all"},
			{"other", "@ward", fax.ActionReopen, "other @ward @lab all"},
			{"clerk", "@ward", fax.ActionTake, "refused"},
			{"other", fax.ListOwn, fax.ActionDone, "other:done @ward @lab all"},
			{"clerk", "@ward", fax.ActionTake, "other:done clerk @ward @lab all"},
			{"clerk", "@ward", fax.ActionRelease, "other:done @ward @lab all"},
			{"other", fax.ListOwn, fax.ActionTrash, "other:trash @ward @lab all"},
			{"clerk", "@ward", fax.ActionTake, "other:trash clerk @ward @lab all"},
			{"other", fax.ListVisible, fax.ActionErase, "clerk @ward @lab all"},
		},
		"a department's trash": {
			{"other", "@ward", fax.ActionTrash, "refused"},
			{"clerk", "@lab", fax.ActionTrash, "@ward @lab:trash all"},
			{"clerk", fax.ListVisible, fax.ActionRestore, "@ward @lab all"},
			{"clerk", "@lab", fax.ActionTrash, "@ward @lab:trash all"},
			{"clerk", fax.ListVisible, fax.ActionErase, "@ward all"},
			{"admin", "@ward", fax.ActionTrash, "@ward:trash all:trash"},
			{"other", fax.ListVisible, fax.ActionRestore, "refused"},
			{"admin", fax.ListVisible, fax.ActionErase, ""},
		},
		"restored": {
			{"other", "", fax.ActionTake, "other @ward @lab all"},
			{"admin", fax.ListAll, fax.ActionTrash, "other:trash @ward:trash @lab:trash all:trash"},
			{"other", "", fax.ActionRestore, "other @ward:trash @lab:trash all"},
			{"admin", "", fax.ActionErase, "refused"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWard(t)
			w.must(ledger.PutDepartment{Name: "lab", New: true, Edit: fax.DepartmentEdit{Supervisors: []string{"clerk"}}})
			w.must(ledger.AssignFax{ID: "ours", Departments: []string{"lab"}})
			for i, s := range steps {
				before := w.holders("ours")
				r := w.applyIn(s.who, s.list, s.action, "ours")
				got := w.holders("ours")
				if r.Refused != "" && got == before {
					got = "refused"
				}
				if got != s.want || s.action == fax.ActionErase && r.ForAll != (got == "") {
					t.Fatalf("step %d, %+v: got %q, %+v", i, s, got, r)
				}
			}
		})
	}
}

// An older release leaves a restored fax in everybody's trash, and so does a concurrent restore.
func TestEraseSparesFaxOutsideTrash(t *testing.T) {
	w := newWard(t)
	w.apply("admin", fax.ActionDiscard, "mine")
	w.must(ledger.MoveFaxes{Faxes: []string{"mine"}, Action: fax.ActionRestore, Account: "clerk"})
	if r := w.apply("admin", fax.ActionErase, "mine"); !strings.Contains(r.Refused, "Clerk") {
		t.Errorf("erase: %+v, want a refusal that names clerk", r)
	}
	r, err := w.Propose(t.Context(), ledger.EraseFax{DeleteFax: ledger.DeleteFax{ID: "mine", Received: true}, Trashed: true})
	if got := w.holders("mine"); got != "clerk all:trash" {
		t.Errorf("the holders are %q after %+v, %v", got, r, err)
	}
}

func TestExcerptWaitsOnlyForItsRecipients(t *testing.T) {
	w := newWard(t)
	w.must(ledger.SplitFax{Fax: "ours", Pages: []int{1}, Part: "part", Document: fax.Document{Hash: strings.Repeat("a", 64), Size: 1, Pages: 1}, Accounts: []string{"reader"}, Track: true})
	if got, want := w.holders("part"), "reader @ward:done all"; got != want {
		t.Errorf("the holders are %q, want %q", got, want)
	}
}

func TestTakingBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := newWard(t), t.Context()
		clerk, other := w.visits["clerk"], []string{"other"}
		for _, err := range []error{clerk.AssignTo(ctx, "ours", other, nil), clerk.Withdraw(ctx, "ours", other, nil), clerk.AssignTo(ctx, "ours", other, nil),
			w.visits["admin"].AssignTo(ctx, "stray", other, nil)} {
			if err != nil {
				t.Fatal(err)
			}
		}
		wantKind(t, "taking back from the department", clerk.Withdraw(ctx, "ours", nil, []string{"ward"}), fax.NotAllowed)
		w.applyIn("admin", fax.ListAll, fax.ActionDone, "stray")
		time.Sleep(time.Hour)
		wantKind(t, "taking back later, without the right", clerk.Withdraw(ctx, "ours", other, nil), fax.NotAllowed)
		if r := w.apply("admin", fax.ActionRecall, "stray"); !r.Changed || w.holders("stray") != "all" {
			t.Errorf("recall with the right: %+v; the holders are %q", r, w.holders("stray"))
		}
	})
}
