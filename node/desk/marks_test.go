package desk

import (
	"image"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

func withMarks(t *testing.T) (*Desk, *testCluster) {
	d, w := setUp(t)
	drawRealPages(t, d)
	return d, w
}

func TestMarkedCopy(t *testing.T) {
	d, w := withMarks(t)
	ctx, whole, clerk := t.Context(), receiveLetter(t, w), d.VisitOf(login(t, d, "clerk"))
	o := fax.Order{ID: "copy", Number: "0301234567", Original: "letter", Layout: &fax.Layout{Pages: "2-3"}, AllowUnredacted: true,
		Marks: []fax.Mark{{Kind: fax.MarkRedact, Page: 3, X: 25.4, Y: 12.7, Width: 25.4, Height: 12.7}}}
	before, err := clerk.PreviewMarks(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	if err := clerk.RotatePages(ctx, "letter", []int{3}, 180); err != nil {
		t.Fatal(err)
	}
	o.Basis = before.Canvas.Basis
	_, err = clerk.SubmitTold(ctx, o, nil)
	wantKind(t, "a page that was turned after the preview", err, fax.Invalid)

	p, err := clerk.PreviewMarks(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	o.Basis = p.Canvas.Basis
	j, err := clerk.SubmitTold(ctx, o, nil)
	if err != nil || j.Fax != p.Pages || j.Source.Hash != j.Fax.Hash || j.Original != "letter" {
		t.Fatalf("the copy is %+v, %v; want the pages of the preview %v and nothing else", j, err, p.Pages)
	}
	sent := storedPages(t, w, j.Fax)
	if !sent[0].Equal(storedPages(t, w, whole)[1]) {
		t.Error("a page without marks has changed")
	}
	// The square of the turned page is in the bottom right corner.
	if ink := inkOf(sent[1]); ink.Min.X != 200 || ink.Min.Y < 97 || ink.Min.Y > 98 || ink.Max != image.Pt(1728, 300) {
		t.Errorf("the marked page has ink in %v", ink)
	}
	if history, _ := clerk.History(ctx, "letter"); len(history) == 0 || history[0].What != "mark" || history[0].Detail != j.ID {
		t.Errorf("the history of the original is %v", history)
	}
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "secret", Node: "north", Line: "1", At: 6, Fax: whole}})
	o.ID, o.Original = "other", "secret"
	_, err = clerk.PreviewMarks(ctx, o)
	wantKind(t, "somebody else's fax", err, fax.NotFound)
}

// Marks are placed on the page as it is shown, whose corner square has moved with the rotation.
func TestMarksOnSidewaysPage(t *testing.T) {
	for _, degrees := range []int{90, 270} {
		d, w := withMarks(t)
		ctx, clerk := t.Context(), d.VisitOf(login(t, d, "clerk"))
		receiveLetter(t, w)
		if err := clerk.RotatePages(ctx, "letter", []int{3}, degrees); err != nil {
			t.Fatal(err)
		}
		o := fax.Order{ID: "copy", Number: "0301234567", Original: "letter", Layout: &fax.Layout{Pages: "3"}}
		shown, err := clerk.PreviewMarks(ctx, o)
		if err != nil {
			t.Fatal(err)
		}
		plain, size := storedPages(t, w, shown.Pages)[0], shown.Canvas.Pages[0]
		square := inkOf(plain)
		if top := square.Max.Y < plain.Height/2; square.Empty() || top != (degrees == 90) || plain.Height <= 300 {
			t.Fatalf("turned by %d degrees, the page is %d high and has its square at %v", degrees, plain.Height, square)
		}
		mmX, mmY := size.Width/float64(plain.Width), size.Height/float64(plain.Height)
		box := square.Inset(-8).Intersect(image.Rect(0, 0, plain.Width, plain.Height))
		o.Basis, o.Marks = shown.Canvas.Basis, []fax.Mark{{Kind: fax.MarkRedact, Page: 3,
			X: float64(box.Min.X) * mmX, Y: float64(box.Min.Y) * mmY, Width: float64(box.Dx()) * mmX, Height: float64(box.Dy()) * mmY}}
		j, err := clerk.SubmitTold(ctx, o, nil)
		if err != nil {
			t.Fatal(err)
		}
		sent := storedPages(t, w, j.Fax)[0]
		if ink := inkOf(sent); sent.Height != plain.Height || !box.In(ink) || !ink.In(box.Inset(-8)) {
			t.Errorf("turned by %d degrees, the page has ink in %v, want %v", degrees, ink, box)
		}
	}
}

func TestRedactedFileIsNotStored(t *testing.T) {
	d, w := withMarks(t)
	ctx, s := t.Context(), login(t, d, "clerk")
	clerk := d.VisitOf(s)
	send := func(text string) (fax.Job, error) {
		return clerk.SubmitTold(ctx, fax.Order{Key: "once", Number: "0301234567", Upload: upload(t, d, s, text), Cover: &fax.Cover{Subject: "Results"},
			Marks: []fax.Mark{{Kind: fax.MarkRedact, Page: 1, Width: 500, Height: 500}}}, nil)
	}
	j, err := send("Maria Example\n")
	if err != nil {
		t.Fatal(err)
	}
	j.Source.Pages = 1
	for _, doc := range []fax.Document{j.Source, j.Fax} {
		if page := storedPages(t, w, doc)[doc.Pages-1]; slices.Min(page.Pix) != 0xff {
			t.Errorf("the last page of %v is not black", doc)
		}
	}
	if again, err := send("Maria Example\n"); err != nil || again.ID != j.ID {
		t.Errorf("a retry returned %s, %v", again.ID, err)
	}
	_, err = send("Marco Example\n")
	wantKind(t, "another file under the same key", err, fax.Conflict)

	restore := fax.Draft{ID: "undone", Documents: []fax.DraftDocument{{Upload: "a"}, {Upload: "b"}}, Fields: []fax.DraftField{{Name: "marks", Value: "[]"}}}
	if err := clerk.Unsend(ctx, j.ID, &restore); err != nil {
		t.Fatal(err)
	}
	if draft, err := clerk.Draft(ctx, "undone"); err != nil || len(draft.Fields) != 0 || len(draft.Documents) != 1 || draft.Documents[0].Document.Hash != j.Source.Hash {
		t.Errorf("the draft of the undone fax is %+v, %v", draft, err)
	}
}

// The draft would have the finished pages as an ordinary document, which a call sends without the warning.
func TestUndoKeepsTheWarningOfAnIncompleteFax(t *testing.T) {
	d, w := withMarks(t)
	ctx, s := t.Context(), login(t, d, "clerk")
	clerk, cut := d.VisitOf(s), incomplete("cut", "clerk")
	cut.Fax = receiveLetter(t, w)
	w.must(ledger.Receive{Fax: cut})
	j, err := clerk.SubmitTold(ctx, fax.Order{ID: "reply", Number: "0301234567", Original: "cut", Upload: upload(t, d, s, "Note\n")}, nil)
	if err != nil {
		t.Fatal(err)
	}
	restore := fax.Draft{ID: "undone", Documents: []fax.DraftDocument{{Upload: "a"}}, Fields: []fax.DraftField{{Name: "original", Value: "cut"}}}
	wantKind(t, "restoring the draft", clerk.Unsend(ctx, j.ID, &restore), fax.Conflict)
	if j, err = clerk.Job(ctx, j.ID); err != nil || j.State != fax.Cancelled || len(forwarded.Inherited(j.Notes)) != 1 {
		t.Errorf("the undone fax is %+v, %v", j, err)
	}
}

func TestSignatureBelongsToItsOwner(t *testing.T) {
	for name, takeOver := range map[string][]ledger.Command{
		"namesake": {
			ledger.DropAccount{Name: "clerk", Node: "north"},
			ledger.AddAccount{
				Account: fax.Account{Name: "clerk", Rights: fax.Individual},
				Hash:    mustHash(t, "three unrelated words"),
				Node:    "north",
			},
		},
		"password reset": {ledger.SetPassword{Name: "clerk", Hash: mustHash(t, "three unrelated words"), By: "admin", Node: "north"}},
	} {
		t.Run(name, func(t *testing.T) {
			d, w := withMarks(t)
			ctx, s := t.Context(), login(t, d, "clerk")
			clerk, admin := d.VisitOf(s), d.VisitOf(login(t, d, "admin"))
			receiveLetter(t, w)
			if err := clerk.SetSignature(ctx, upload(t, d, s, "M. Clerk\n")); err != nil {
				t.Fatal(err)
			}
			o := fax.Order{ID: "signed", Number: "0301234567", Original: "letter", Marks: []fax.Mark{{Kind: fax.MarkSignature, Page: 3, X: 20, Y: 10}}}
			_, err := admin.SubmitTold(ctx, o, nil)
			wantKind(t, "an administrator signs", err, fax.NotFound)
			if j, err := clerk.SubmitTold(ctx, o, nil); err != nil || !j.Signed || inkOf(storedPages(t, w, j.Fax)[2]).Dx() < 400 {
				t.Fatalf("the signed fax is %+v, %v", j, err)
			}
			if history, _ := clerk.History(ctx, "signed"); len(history) == 0 || history[0].What != "sign" {
				t.Errorf("the history is %v", history)
			}
			owner, _ := clerk.Account()
			for _, c := range takeOver {
				w.must(c)
			}
			successor, _, _ := d.office.Ledger.Account("clerk")
			for _, a := range []fax.Account{owner, successor} {
				_, err = d.office.Ledger.Signature(a)
				wantKind(t, "the signature afterwards", err, fax.NotFound)
			}
		})
	}
}
