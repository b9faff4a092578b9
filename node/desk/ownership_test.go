package desk

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func (w ward) succeed(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w ward) wantAssigned(id string, want ...string) {
	w.t.Helper()
	f, err := w.visits["admin"].ReceivedFax(w.t.Context(), id)
	if err != nil || !slices.Equal(f.Assigned, want) {
		w.t.Errorf("%s is assigned to %v (%v), want %v", id, f.Assigned, err, want)
	}
}

func TestWorkEndsWithMembership(t *testing.T) {
	anna := func(departments ...string) ledger.Command {
		c := directoryPerson("1", "anna")
		c.Grants = &fax.Grants{Departments: departments}
		return c
	}
	for name, leave := range map[string]ledger.Command{
		"by hand":            ledger.PutDepartment{Name: "ward", Edit: fax.DepartmentEdit{Out: []string{"anna"}}},
		"in the directory":   anna(),
		"department removed": ledger.DropDepartment{Name: "ward"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWard(t)
			w.must(anna("ward"))
			w.succeed(w.visits["clerk"].Assign(t.Context(), "ours", []string{"anna"}))
			w.succeed(w.visits["clerk"].Assign(t.Context(), "mine", []string{"anna"}))
			w.succeed(w.visits["admin"].AssignTo(t.Context(), "stray", nil, []string{"ward"}))
			w.succeed(w.visits["admin"].Assign(t.Context(), "stray", []string{"anna"}))
			w.must(leave)
			w.wantAssigned("stray")
			w.wantAssigned("ours")
			w.wantAssigned("mine", "Clerk", "anna")
			if !slices.Contains(append(w.find("other", fax.Query{ToDo: true}), w.find("reader", fax.Query{ToDo: true})...), "ours") {
				t.Error("the fax is in nobody's To do")
			}
		})
	}
}

func TestSupervisorTakesAndWithdraws(t *testing.T) {
	w, ctx := newWard(t), t.Context()
	w.must(ledger.PutDepartment{Name: "ward", Edit: fax.DepartmentEdit{Supervisors: []string{"clerk"}}})
	chief, outsider := w.visits["clerk"], []string{"reader"}
	w.succeed(chief.Take(ctx, "ours"))
	wantKind(t, "sharing a taken fax with a department", chief.AssignTo(ctx, "ours", outsider, []string{"ward"}), fax.NotAllowed)
	w.succeed(w.visits["admin"].Assign(ctx, "ours", outsider))
	w.succeed(chief.Withdraw(ctx, "ours", outsider, nil))

	w.must(ledger.PutDepartment{Name: "lab", New: true, Edit: fax.DepartmentEdit{Members: outsider}})
	w.succeed(w.visits["admin"].AssignTo(ctx, "ours", outsider, []string{"lab"}))
	wantKind(t, "withdrawing another department's work", chief.Withdraw(ctx, "ours", outsider, nil), fax.NotAllowed)
	wantKind(t, "passing on another department's fax", chief.PassOn(ctx, "ours", "lab", "ward"), fax.NotAllowed)
	w.succeed(chief.AssignTo(ctx, "ours", nil, []string{"lab"}))
	w.wantAssigned("ours", "reader")
}

func TestAssignerGainsNoSight(t *testing.T) {
	w, ctx := newWard(t), t.Context()
	w.must(ledger.SetRights{Name: "clerk", Rights: fax.MayAssign})
	w.succeed(w.visits["other"].SetDeputy(ctx, fax.Deputy{Account: "clerk", Until: now() + 1e6}))
	clerk := w.visits["clerk"]
	wantKind(t, "taking", clerk.Take(ctx, "stray"), fax.NotAllowed)
	wantKind(t, "to oneself", clerk.Assign(ctx, "stray", []string{"CLERK"}), fax.NotAllowed)
	wantKind(t, "to one's department", clerk.AssignTo(ctx, "stray", nil, []string{"ward"}), fax.NotAllowed)
	wantKind(t, "to the person whose deputy one is", clerk.Assign(ctx, "stray", []string{"other"}), fax.NotAllowed)
	w.must(ledger.PutDepartment{Name: "lab", New: true})
	w.succeed(clerk.AssignTo(ctx, "stray", []string{"reader"}, []string{"lab"}))
	wantKind(t, "passing on to one's department", clerk.PassOn(ctx, "stray", "lab", "ward"), fax.NotAllowed)
}

func TestDeputyOfALeave(t *testing.T) {
	w, ctx := newWard(t), t.Context()
	clerk, from, until := w.visits["clerk"], now()+1e6, now()+2e6
	wantKind(t, "oneself", clerk.SetDeputy(ctx, fax.Deputy{Account: "clerk", Until: until}), fax.Invalid)
	wantKind(t, "an end before the start", clerk.SetDeputy(ctx, fax.Deputy{Account: "other", From: until, Until: from}), fax.Invalid)
	w.succeed(clerk.SetDeputy(ctx, fax.Deputy{Account: "other", From: from, Until: until}))
	if events, err := w.ledger.Events("other", 0, 100); !slices.ContainsFunc(events, func(e fax.Event) bool { return e.Kind == fax.EventMessage && e.By == "Clerk" }) {
		t.Errorf("the deputy has no notice among %+v, %v", events, err)
	}
	for id, at := range map[string]fax.Millis{"before": from - 1, "during": from, "after": until} {
		w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: at, Assigned: []string{"clerk"}}})
	}
	w.wantAssigned("before", "Clerk")
	w.wantAssigned("during", "Clerk", "other")
	w.wantAssigned("after", "Clerk")
	history, err := clerk.History(ctx, "during")
	if err != nil || !slices.ContainsFunc(history, func(e fax.Activity) bool { return e.Detail == "Clerk -> other" }) {
		t.Errorf("the history is %v, %v", history, err)
	}
	_, err = w.visits["admin"].Offboard(ctx, "other", fax.Offboarding{Successor: "admin"})
	w.succeed(err)
	w.wantAssigned("during", "Clerk", "other") // a deputy's successor does not get the absent person's fax

	w.succeed(clerk.SetDeputy(ctx, fax.Deputy{Account: "reader", Until: until}))
	w.succeed(w.visits["admin"].Assign(ctx, "stray", []string{"clerk"}))
	w.wantAssigned("stray", "Clerk", "reader")
	w.must(ledger.SetPassword{Name: "clerk", Hash: "reset", By: "admin"})
	w.wantAssigned("stray", "Clerk")
}

func TestDefaultDepartmentIsChecked(t *testing.T) {
	clerk := newWard(t).visits["clerk"]
	for name, valid := range map[string]bool{"Ward": true, "-": true, "": true, "wrad": false} {
		if err := clerk.SetProfile(t.Context(), []fax.Setting{{Key: fax.DepartmentSetting, Value: name}}); (err == nil) != valid {
			t.Errorf("%q: %v", name, err)
		}
	}
}
