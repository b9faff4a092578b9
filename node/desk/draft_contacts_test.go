package desk

import (
	"cmp"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func wantDraftTo(t *testing.T, v *Visit, want string) fax.Draft {
	t.Helper()
	d, err := v.Draft(t.Context(), "draft")
	if err != nil || d.To[0].Number != want {
		t.Fatalf("the draft goes to %v, %v; want %s", d.To, err, want)
	}
	return d
}

func TestDraftFollowsItsContact(t *testing.T) {
	d, _, _ := withBooks(t)
	clerk, other, ctx := d.VisitOf(login(t, d, "clerk")), d.VisitOf(login(t, d, "other")), t.Context()
	first, second, third := faxEntry("weber", "0401"), faxEntry("weber", "0402"), faxEntry("weber", "0403")
	editEntry(t, clerk, nil, first)
	open := fax.Draft{ID: "draft", To: []fax.Recipient{{Number: "0401", Name: "weber"}, {Number: "0555", Name: "weber"}}}
	if err := clerk.SaveDraft(ctx, open); err != nil {
		t.Fatal(err)
	}
	editEntry(t, clerk, first, second)
	if saved := wantDraftTo(t, clerk, "0402"); saved.To[1].Number != "0555" || saved.Note == "" {
		t.Errorf("a namesake has followed, or the note is missing: %+v", saved)
	}

	wantChoices := func(v *Visit, number string, want ...string) {
		t.Helper()
		if all, err := v.Doubts(ctx, []string{number}); err != nil || len(all) != 1 || !slices.Equal(all[0].Choices, want) {
			t.Errorf("%s causes the questions %+v, %v", number, all, err)
		}
	}
	if err := clerk.SaveDraft(ctx, open); err != nil { // a window that was left open
		t.Fatal(err)
	}
	wantChoices(clerk, "0401", "0402", "0401")

	if err := clerk.HandDraft(ctx, "draft", "other", ""); err != nil {
		t.Fatal(err)
	}
	editEntry(t, clerk, second, third)
	if err := other.SaveDraft(ctx, wantDraftTo(t, other, "0403")); err != nil {
		t.Fatal(err)
	}

	editEntry(t, clerk, third, nil)
	wantChoices(other, "0403", "0403")
	o := fax.Order{ID: "draft", Number: "0403", Upload: upload(t, d, other.Session(), "PAGE one")}
	_, err := other.Submit(ctx, o)
	wantKind(t, "a draft to a deleted contact", err, fax.Invalid)
	o.Confirm, o.Upload = []string{"0403"}, upload(t, d, other.Session(), "PAGE one")
	if j, err := other.Submit(ctx, o); err != nil || j.State != fax.Queued {
		t.Errorf("the confirmed draft is %s, %v", j.State, err)
	}
}

func TestDraftFollowsAnyNotation(t *testing.T) {
	for _, typed := range []string{"+49 341 4829175", "0341 4829175", "4829175"} {
		d, _, _ := withBooks(t)
		d.office.Numbers = leipzig
		clerk, first := d.VisitOf(login(t, d, "clerk")), faxEntry("weber", "+493414829175")
		editEntry(t, clerk, nil, first)
		if err := clerk.SaveDraft(t.Context(), fax.Draft{ID: "draft", To: []fax.Recipient{{Number: typed, Name: "weber"}}}); err != nil {
			t.Fatal(err)
		}
		editEntry(t, clerk, first, faxEntry("weber", "040 5550177"))
		wantDraftTo(t, clerk, "040 5550177")
	}
}

func TestDraftGetsTheAreaOfItsContact(t *testing.T) {
	_, w, clerk := withOldEntry(t)
	setOtherArea(w, "351")
	if err := clerk.SaveDraft(t.Context(), fax.Draft{ID: "draft", To: []fax.Recipient{{Number: "666 3177", Name: "weber"}}}); err != nil {
		t.Fatal(err)
	}
	editEntry(t, clerk, faxEntry("weber", "666 3177"), faxEntry("weber", "0341 6663177"))
	wantDraftTo(t, clerk, "0341 6663177")
}

// Release 0.9 stored drafts without links.
func TestUnlinkedDraftAsksAboutItsContact(t *testing.T) {
	d, w, _ := withBooks(t)
	clerk, ctx := d.VisitOf(login(t, d, "clerk")), t.Context()
	a, _, _ := w.ledger.Account("clerk")
	editEntry(t, clerk, nil, faxEntry("weber", "0401"))
	old := fax.Draft{ID: "draft", To: []fax.Recipient{{Number: "0401", Name: "weber"}}, Updated: now() - 60_000}
	w.must(ledger.PutDraft{Account: a.Name, Born: a.Born, Draft: old})
	w.upgrade()
	if all, err := clerk.Doubts(ctx, []string{"0401"}); err != nil || all != nil {
		t.Errorf("an unchanged contact causes the questions %+v, %v", all, err)
	}
	editEntry(t, clerk, faxEntry("weber", "0401"), faxEntry("weber", "0402"))
	if all, err := clerk.Doubts(ctx, []string{"0401"}); err != nil || len(all) != 1 || !slices.Equal(all[0].Choices, []string{"0402", "0401"}) {
		t.Errorf("a corrected contact causes the questions %+v, %v", all, err)
	}
	_, err := clerk.Submit(ctx, fax.Order{ID: "draft", Number: "0401", Upload: upload(t, d, clerk.Session(), "PAGE one")})
	wantKind(t, "sending without a choice", err, fax.Invalid)

	editEntry(t, clerk, faxEntry("weber", "0402"), nil)
	wantQuestion := func(v *Visit, after string, err error) {
		t.Helper()
		if all, doubtsErr := v.Doubts(ctx, []string{"0401"}); cmp.Or(err, doubtsErr) != nil || len(all) != 1 {
			t.Errorf("after %s, a deleted contact causes the questions %+v, %v", after, all, cmp.Or(err, doubtsErr))
		}
	}
	other := d.VisitOf(login(t, d, "other"))
	wantQuestion(clerk, "the upgrade", nil)
	wantQuestion(other, "a handover", clerk.HandDraft(ctx, "draft", "other", ""))
	wantQuestion(other, "a save", other.SaveDraft(ctx, wantDraftTo(t, other, "0401")))
}

func TestChangedContactRemovesSignature(t *testing.T) {
	f, ctx := newSignedForm(t), t.Context()
	fillBooks(t, f.d)
	editEntry(t, f.doctor, nil, faxEntry("weber", "0401"))
	f.order.ID, f.order.Marks[1].By = "draft", ""
	draft := draftOfOrder(f.order)
	draft.To = []fax.Recipient{{Number: "0401", Name: "weber"}}
	if err := cmp.Or(f.doctor.SaveDraft(ctx, draft), f.doctor.HandDraft(ctx, "draft", "clerk", "")); err != nil {
		t.Fatal(err)
	}
	if wantDraftTo(t, f.clerk, "0401").Signature == "" {
		t.Fatal("the draft is not signed")
	}
	editEntry(t, f.doctor, faxEntry("weber", "0401"), faxEntry("weber", "0402"))
	if wantDraftTo(t, f.clerk, "0402").Signature != "" {
		t.Error("the signature covers the new number")
	}
	f.order.Number, f.order.Marks[1].By = "0402", "admin"
	_, err := f.clerk.SubmitTold(ctx, f.order, nil)
	wantKind(t, "the signature for another number", err, fax.Invalid)
}

func TestDraftFromBeforeARestoreMayHaveBeenSent(t *testing.T) {
	d, w, _ := withBooks(t)
	w.upgrade()
	clerk := d.VisitOf(login(t, d, "clerk"))
	if err := clerk.SaveDraft(t.Context(), fax.Draft{ID: "draft", To: []fax.Recipient{{Number: "0401"}}}); err != nil {
		t.Fatal(err)
	}
	saved := wantDraftTo(t, clerk, "0401")
	w.must(ledger.SetAlarm{Source: fax.AlarmSource{Kind: fax.AlarmHistory}, ID: "a1", Text: "restored", At: saved.Updated + 1})
	if saved.MayHaveBeenSent() {
		t.Errorf("the note is %q before the restore", saved.Note)
	}
	wantDoubt := func(when string, v *Visit, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		if d := wantDraftTo(t, v, "0401"); !d.MayHaveBeenSent() {
			t.Errorf("the note is %q after %s", d.Note, when)
		}
	}
	other, ctx := d.VisitOf(login(t, d, "other")), t.Context()
	unmarked := fax.Draft{ID: "draft", To: saved.To}
	wantDoubt("the restore", clerk, nil)
	wantDoubt("a save", clerk, clerk.SaveDraft(ctx, unmarked))
	wantDoubt("a handover", other, clerk.HandDraft(ctx, "draft", "other", ""))
	wantDoubt("the colleague's save", other, other.SaveDraft(ctx, unmarked))
	wantDoubt("a recall", clerk, clerk.RecallDraft(ctx, "draft"))
}

func TestHandedDraftGoesToTheContactOfItsGiver(t *testing.T) {
	d, _, _ := withBooks(t)
	clerk, other, ctx := d.VisitOf(login(t, d, "clerk")), d.VisitOf(login(t, d, "other")), t.Context()
	editEntry(t, clerk, nil, faxEntry("weber", "0401"))
	editEntry(t, other, nil, faxEntry("weber", "0402"))
	editEntry(t, other, nil, faxEntry("stranger", "0405"))
	if err := clerk.SaveDraft(ctx, fax.Draft{ID: "draft", To: []fax.Recipient{{Number: "stranger"}}}); err != nil {
		t.Fatal(err)
	}
	wantKind(t, "handing over a name that only the colleague has", clerk.HandDraft(ctx, "draft", "other", ""), fax.Invalid)

	const extension = "0403 ext. 12"
	if err := clerk.SaveDraft(ctx, fax.Draft{ID: "draft", To: []fax.Recipient{{Number: "weber"}, {Number: extension}}}); err != nil {
		t.Fatal(err)
	}
	if err := clerk.HandDraft(ctx, "draft", "other", ""); err != nil {
		t.Fatal(err)
	}
	if handed := wantDraftTo(t, other, "0401"); handed.To[0].Name != "weber" || handed.To[1].Number != extension {
		t.Errorf("the colleague's draft goes to %v", handed.To)
	}
	editEntry(t, clerk, faxEntry("weber", "0401"), faxEntry("weber", "0404"))
	wantDraftTo(t, other, "0404")
	if err := clerk.RecallDraft(ctx, "draft"); err != nil {
		t.Fatal(err)
	}
	wantDraftTo(t, clerk, "0404")
}
