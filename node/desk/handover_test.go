package desk

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// signedForm is the draft "form", a copy of the fax "letter" that the administrator has signed and
// handed to the clerk.
type signedForm struct {
	d             *Desk
	w             *testCluster
	clerk, doctor *Visit
	order         fax.Order // sends the draft as it is
}

func draftOfOrder(o fax.Order) fax.Draft {
	marks, _ := json.Marshal(o.Marks)
	d := fax.Draft{ID: o.ID, Fields: []fax.DraftField{{Name: "original", Value: o.Original}, {Name: "basis", Value: o.Basis},
		{Name: "only", Value: o.Layout.Or0().Pages}, {Name: "marks", Value: string(marks)}}}
	d.To = []fax.Recipient{{Number: o.Number}}
	if o.Cover != nil {
		d.Fields = append(d.Fields, fax.DraftField{Name: "message", Value: o.Cover.Comments})
	}
	if o.Upload != "" {
		d.Documents = []fax.DraftDocument{{Upload: o.Upload}}
	}
	return d
}

func newSignedForm(t *testing.T) (f signedForm) {
	f.d, f.w = withMarks(t)
	ctx, session := t.Context(), login(t, f.d, "admin")
	f.clerk, f.doctor = f.d.VisitOf(login(t, f.d, "clerk")), f.d.VisitOf(session)
	receiveLetter(t, f.w)
	f.order = fax.Order{ID: "form", Number: "0301234567", Original: "letter",
		Marks: []fax.Mark{{Kind: fax.MarkText, Page: 3, X: 100, Y: 5, Text: "2.5 mg"}, {Kind: fax.MarkSignature, Page: 3, X: 20, Y: 10}}}
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	check(f.doctor.SetSignature(ctx, upload(t, f.d, session, "Dr Berg\n")))
	p, err := f.doctor.PreviewMarks(ctx, f.order)
	check(err)
	f.order.Basis = p.Canvas.Basis
	check(f.doctor.SaveDraft(ctx, draftOfOrder(f.order)))
	check(f.doctor.HandDraft(ctx, "form", "clerk", "Please send this"))
	f.order.Marks[1].By = "admin"
	return f
}

func TestHandedSignatureIsSent(t *testing.T) {
	f, ctx := newSignedForm(t), t.Context()
	f.order.Marks[0].Width = 14
	unchanged := draftOfOrder(f.order)
	unchanged.To = []fax.Recipient{{Number: "030 123-4567"}}
	if err := f.clerk.SaveDraft(ctx, unchanged); err != nil {
		t.Fatal(err)
	}
	replies, _ := f.doctor.Replies(ctx, "letter")
	if len(replies) != 1 || replies[0].By != "Clerk" || replies[0].From != "admin" || replies[0].State != "" || replies[0].ID != "" {
		t.Errorf("while the clerk has the draft, the replies are %+v", replies)
	}
	j, err := f.clerk.SubmitTold(ctx, f.order, nil)
	if err != nil || !j.Signed || j.Fax.Pages != 3 {
		t.Fatalf("the fax is %+v, %v", j, err)
	}
	if history, _ := f.clerk.History(ctx, j.ID); history[0].What != "sign" || history[0].Who != "admin" {
		t.Errorf("the history is %v", history)
	}
	if err := f.clerk.DiscardDraft(ctx, "form"); err != nil {
		t.Fatal(err)
	}
	if left, _ := f.doctor.HandedDrafts(ctx); len(left) > 0 {
		t.Errorf("the giver still has %+v", left)
	}
	if replies, _ = f.clerk.Replies(ctx, "letter"); len(replies) != 1 || replies[0].State != fax.Queued || replies[0].ID != j.ID {
		t.Errorf("the replies are %+v", replies)
	}
}

func TestChangeRemovesHandedSignature(t *testing.T) {
	ground.Long(t)
	for name, change := range map[string]func(*testing.T, *signedForm){
		"text":           func(_ *testing.T, f *signedForm) { f.order.Marks[0].Text = "25 mg" },
		"moved":          func(_ *testing.T, f *signedForm) { f.order.Marks[1].X++ },
		"pages left out": func(_ *testing.T, f *signedForm) { f.order.Layout = &fax.Layout{Pages: "3"} },
		"enclosure":      func(t *testing.T, f *signedForm) { f.order.Upload = upload(t, f.d, f.clerk.Session(), "Report\n") },
		"turned": func(t *testing.T, f *signedForm) {
			if err := f.clerk.RotatePages(t.Context(), "letter", []int{3}, 180); err != nil {
				t.Fatal(err)
			}
		},
		"taken back": func(t *testing.T, f *signedForm) {
			if err := f.doctor.RecallDraft(t.Context(), "form"); err != nil {
				t.Fatal(err)
			}
		},
		"signature removed": func(t *testing.T, f *signedForm) {
			if err := f.doctor.SetSignature(t.Context(), ""); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			f, ctx := newSignedForm(t), t.Context()
			change(t, &f)
			for _, when := range []string{"unsaved", "saved"} {
				if p, err := f.clerk.PreviewMarks(ctx, f.order); err != nil || p.Canvas.Marks[1].Kind != fax.MarkSignHere {
					t.Errorf("%s, the preview has %+v, %v", when, p.Canvas.Marks, err)
				}
				if err := f.clerk.SaveDraft(ctx, draftOfOrder(f.order)); err != nil {
					t.Fatal(err)
				}
			}
			_, err := f.clerk.SubmitTold(ctx, f.order, nil)
			wantKind(t, "sending", err, fax.Invalid)
		})
	}
}

func TestHandedSignatureCoversRecipientsAndCover(t *testing.T) {
	for name, change := range map[string]func(*fax.Order){
		"recipient": func(o *fax.Order) { o.Number = "0307654321" },
		"cover":     func(o *fax.Order) { o.Cover = &fax.Cover{Comments: "Double the dose"} },
	} {
		t.Run(name, func(t *testing.T) {
			f, ctx := newSignedForm(t), t.Context()
			_, err := f.clerk.SubmitOrder(ctx, f.order, []fax.Recipient{{Number: f.order.Number}, {Number: "0307654321"}}, nil)
			wantKind(t, "sending to a second recipient", err, fax.Invalid)
			change(&f.order)
			_, err = f.clerk.SubmitTold(ctx, f.order, nil)
			wantKind(t, "sending without saving", err, fax.Invalid)
			if err := f.clerk.SaveDraft(ctx, draftOfOrder(f.order)); err != nil {
				t.Fatal(err)
			}
			if p, err := f.clerk.PreviewMarks(ctx, f.order); err != nil || p.Canvas.Marks[1].Kind != fax.MarkSignHere {
				t.Errorf("the preview has %+v, %v", p.Canvas.Marks, err)
			}
		})
	}
}

func TestSignedDraftNeedsNumbers(t *testing.T) {
	f, ctx := newSignedForm(t), t.Context()
	fillBooks(t, f.d)
	f.order.ID, f.order.Number, f.order.Marks[1].By = "second", "Pharmacies", ""
	if err := f.doctor.SaveDraft(ctx, draftOfOrder(f.order)); err != nil {
		t.Fatal(err)
	}
	wantKind(t, "handing over", f.doctor.HandDraft(ctx, "second", "clerk", ""), fax.Invalid)
}

func TestHandingGrantsNothing(t *testing.T) {
	f, ctx := newSignedForm(t), t.Context()
	f.w.must(ledger.AddAccount{Account: fax.Account{Name: "porter", Rights: fax.MaySend}, Hash: mustHash(t, "three unrelated words"), Node: "north"})
	wantKind(t, "handing to an outsider", f.clerk.HandDraft(ctx, "form", "porter", ""), fax.NotAllowed)

	// What the clerk adds is gone when the draft returns.
	f.order.Upload = upload(t, f.d, f.clerk.Session(), "Private\n")
	if err := f.clerk.SaveDraft(ctx, draftOfOrder(f.order)); err != nil {
		t.Fatal(err)
	}
	f.w.must(ledger.DropAccount{Name: "clerk", Node: "north"})
	back, err := f.doctor.Draft(ctx, "form")
	if err != nil || !back.Handover.Is(fax.HandoverReturned) || len(back.Documents) > 0 || !strings.Contains(back.Field("marks"), `"signature"`) {
		t.Errorf("after the colleague has left, the draft is %+v, %v", back, err)
	}
	f.w.must(ledger.DeleteFax{ID: "letter", Received: true, Node: "north"})
	_, err = f.doctor.Draft(ctx, "form")
	wantKind(t, "the draft of a deleted fax", err, fax.NotFound)
}

func TestDocumentsFollowMarkedCopy(t *testing.T) {
	d, w := withMarks(t)
	ctx, s := t.Context(), login(t, d, "clerk")
	clerk := d.VisitOf(s)
	receiveLetter(t, w)
	o := fax.Order{ID: "copy", Number: "0301234567", Original: "letter", Layout: &fax.Layout{Pages: "3"}, Defaults: &fax.Defaults{},
		Marks: []fax.Mark{{Kind: fax.MarkRedact, Page: 3, X: 100, Y: 20, Width: 20, Height: 5}}}
	alone, err := clerk.PreviewMarks(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	o.Basis, o.Upload, o.More = alone.Canvas.Basis, upload(t, d, s, "Report\fPage two\n"), []string{upload(t, d, s, "Results\n")}
	_, err = clerk.SubmitTold(ctx, o, nil)
	wantKind(t, "a black box on blank paper", err, fax.Unredacted)
	o.AllowUnredacted = true
	j, err := clerk.SubmitTold(ctx, o, nil)
	if err != nil || j.Fax.Pages != 4 || j.Original != "letter" || len(j.Sources()) != 1 {
		t.Fatalf("the fax is %+v, %v", j, err)
	}
	if !storedPages(t, w, j.Fax)[0].Equal(storedPages(t, w, alone.Pages)[0]) {
		t.Error("the documents have changed the marked page")
	}
	if want := fmt.Sprintf("a black box on page %d covers nothing; check its position", 3); !slices.Contains(j.Notes, want) {
		t.Errorf("the notes are %q", j.Notes)
	}
	o.Upload = upload(t, d, s, "Another report\n")
	_, err = clerk.SubmitTold(ctx, o, nil)
	wantKind(t, "another document under the same ID", err, fax.Conflict)
}

func TestPreparerOpensReply(t *testing.T) {
	f, ctx := newSignedForm(t), t.Context()
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	check(f.clerk.HandDraft(ctx, "form", "admin", ""))
	f.order.Marks[1].By = ""
	check(f.doctor.SaveDraft(ctx, draftOfOrder(f.order)))
	send := func(id string, visible bool) {
		t.Helper()
		f.order.ID = id
		_, err := f.doctor.SubmitTold(ctx, f.order, nil)
		check(err)
		if _, _, _, err := f.clerk.Peek(ctx, id); (err == nil) != visible {
			t.Errorf("opening %s: %v", id, err)
		}
	}
	send("formal", false)
	send("form", true)
	_, err := f.clerk.Direct(ctx, "form", fax.Cancelled)
	wantKind(t, "stopping the reply", err, fax.NotAllowed)

	f.order.ID = "undone"
	check(f.doctor.Unsend(ctx, "form", new(draftOfOrder(f.order))))
	send("undone", true)

	f.order = fax.Order{ID: "letter-back", Number: "0307654321", InReplyTo: "letter", Upload: upload(t, f.d, f.clerk.Session(), "Thanks\n")}
	check(f.clerk.SaveDraft(ctx, draftOfOrder(f.order)))
	check(f.clerk.HandDraft(ctx, f.order.ID, "admin", ""))
	send(f.order.ID, true)
	if replies, _ := f.clerk.Replies(ctx, "letter"); !slices.ContainsFunc(replies, func(r fax.Reply) bool { return r.ID == f.order.ID }) {
		t.Errorf("the reply without marks is not among %+v", replies)
	}

	check(f.doctor.AssignTo(ctx, "letter", []string{"admin"}, nil))
	check(f.doctor.Withdraw(ctx, "letter", []string{"clerk"}, nil))
	_, err = f.clerk.Job(ctx, "undone")
	wantKind(t, "without the original", err, fax.NotFound)
}
