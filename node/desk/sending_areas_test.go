package desk

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/numbering"
)

var leipzig = locatedNumbers{numbering.Place{Country: "DE", Area: "341", Extensions: 4}}

// setOtherArea gives the cluster a node with a German area code.
func setOtherArea(w *testCluster, area string) {
	w.must(ledger.PutNode{Node: fax.Node{Name: "south", Fingerprint: strings.Repeat("c", 64), Knows: ledger.Newest, Location: fax.Location{Country: "DE", Area: area}}})
}

func TestDraftKeepsItsArea(t *testing.T) {
	d, w := setUp(t)
	d.office.Numbers = leipzig
	clerk := d.VisitOf(login(t, d, "clerk"))
	for _, area := range []string{"", "341", "351"} { // a site in another area may join before the draft is sent
		setOtherArea(w, area)
		var typed, want []fax.Recipient
		for number, completed := range map[string]string{
			"482 9175":        "+493414829175",
			"Fax: 4829175":    "+493414829175",
			"48291":           "+4934148291",
			"4829175,12":      "+493414829175,12",
			"4829175,{1234}#": "+493414829175,{1234}#",

			"0341 4829175": "", "+49 341 4829175": "", "4711": "", "116117": "", "03514": "", "+": "", "": "",
			"Anna": "", "Fax 20245": "", "group:4829175:": "", "reply:4829175": "",
		} {
			typed = append(typed, fax.Recipient{Number: number, Name: "Ward"})
			want = append(want, fax.Recipient{Number: cmp.Or(completed, number), Name: "Ward"})
		}
		if err := clerk.SaveDraft(t.Context(), fax.Draft{ID: "draft", To: typed}); err != nil {
			t.Fatal(err)
		}
		if saved, err := clerk.Draft(t.Context(), "draft"); err != nil || !slices.Equal(saved.To, want) {
			t.Errorf("beside area %q: saved %v, %v; want %v", area, saved.To, err, want)
		}
	}
}

func TestSignedDraftWithLocalNumber(t *testing.T) {
	f, ctx := newSignedForm(t), t.Context()
	for _, c := range []struct{ signedBeside, sentFrom string }{{"351", "351"}, {"341", "341"}} {
		setOtherArea(f.w, c.signedBeside)
		f.doctor.Sending.Numbers = leipzig
		f.order.ID, f.order.Number, f.order.Marks[1].By = c.sentFrom, "4829175", ""
		if err := cmp.Or(f.doctor.SaveDraft(ctx, draftOfOrder(f.order)), f.doctor.HandDraft(ctx, f.order.ID, "clerk", "")); err != nil {
			t.Fatal(err)
		}
		setOtherArea(f.w, "30")
		f.clerk.Sending.Numbers = locatedNumbers{numbering.Place{Country: "DE", Area: c.sentFrom}}
		handed, err := f.clerk.Draft(ctx, f.order.ID)
		if err := cmp.Or(err, f.clerk.SaveDraft(ctx, handed)); err != nil {
			t.Fatal(err)
		}
		f.order.Number, f.order.Marks[1].By = handed.To[0].Number, "admin"
		if j, err := f.clerk.SubmitTold(ctx, f.order, nil); err != nil || !j.Signed || j.To != "+493414829175" {
			t.Errorf("%+v: sent to %s, signed %t, %v", c, j.To, j.Signed, err)
		}
	}
}

// faxEntry returns an entry whose ID and name are name.
func faxEntry(name string, numbers ...string) *fax.Entry {
	e := &fax.Entry{ID: name, Name: name}
	for _, n := range numbers {
		e.Numbers = append(e.Numbers, fax.Reachable{Number: n, Kind: fax.FaxNumber})
	}
	return e
}

func editEntry(t *testing.T, v *Visit, was, now *fax.Entry) {
	t.Helper()
	if err := v.EditBook(t.Context(), "", []fax.EntryChange{{Was: was, Now: now}}); err != nil {
		t.Fatal(err)
	}
}

func wantNumber(t *testing.T, v *Visit, name, want string) {
	t.Helper()
	if to, err := v.Resolve(t.Context(), name); err != nil || len(to) != 1 || to[0].Number != want {
		t.Errorf("%s resolves to %v, %v; want %s", name, to, err, want)
	}
}

func TestEntryGetsItsArea(t *testing.T) {
	d, _, _ := withBooks(t)
	editEntry(t, d.VisitOf(login(t, d, "clerk")), nil, faxEntry("old", "6663177"))
	d.office.Numbers = locatedNumbers{numbering.Place{Country: "DE", Area: "341"}}
	clerk := d.VisitOf(login(t, d, "clerk"))
	for i, c := range []struct{ typed, want string }{
		{"482 9175", "+493414829175"},
		{"4711", "4711"},
		{"030 4829175", "030 4829175"},
	} {
		name := fmt.Sprint("entry", i)
		editEntry(t, clerk, nil, faxEntry(name, c.typed))
		wantNumber(t, clerk, name, c.want)
		if imported, _, err := clerk.NumberInCountry(t.Context(), c.typed, ""); imported != c.want {
			t.Errorf("an import stores %s as %s, %v", c.typed, imported, err)
		}
	}
	noted := faxEntry("old", "6663177")
	noted.Notes = "edited at any site"
	editEntry(t, clerk, faxEntry("old", "6663177"), noted)
	wantNumber(t, clerk, "old", "6663177")
}

// withOldEntry returns a clerk in Leipzig, whose entry "weber" has no area code and is chosen in the group "doctors".
func withOldEntry(t *testing.T) (*Desk, *testCluster, *Visit) {
	d, w, _ := withBooks(t)
	clerk := d.VisitOf(login(t, d, "clerk"))
	editEntry(t, clerk, nil, faxEntry("weber", "666 3177"))
	group := fax.BookGroupChange{ID: "doctors", Name: new("doctors"), Add: []fax.Member{{Entry: "weber", Number: "666 3177"}}}
	if err := clerk.EditBookGroup(t.Context(), "", group); err != nil {
		t.Fatal(err)
	}
	north := fax.Node{Name: "north", Fingerprint: strings.Repeat("b", 64), Knows: ledger.Newest, Location: fax.Location(leipzig.Place)}
	w.must(ledger.PutNode{Node: north})
	d.office.Numbers = leipzig
	return d, w, d.VisitOf(login(t, d, "clerk"))
}

func TestOldEntriesAreCompleted(t *testing.T) {
	d, _, clerk := withOldEntry(t)
	for _, other := range []numbering.Place{{Country: "DE", Area: "351"}, {Country: "DE"}, {}} {
		open, err := d.CompleteNumbers(t.Context(), numbering.Areas{leipzig.Place, other}, true)
		if err != nil || !slices.Equal(open, []string{"666 3177 (Clerk)"}) {
			t.Errorf("beside %v, the ambiguous entries are %q, %v", other, open, err)
		}
		wantNumber(t, clerk, "weber", "666 3177")
	}
	if open, err := d.CompleteNumbers(t.Context(), numbering.Areas{leipzig.Place}, true); err != nil || open != nil {
		t.Errorf("in one area, the ambiguous entries are %q, %v", open, err)
	}
	wantNumber(t, clerk, "weber", "+493416663177")
	wantNumber(t, clerk, "doctors", "+493416663177")
}

func TestSenderChoosesTheArea(t *testing.T) {
	const here, there = "+493416663177", "+493516663177"
	d, w, clerk := withOldEntry(t)
	ctx := t.Context()
	if all, err := clerk.Doubts(ctx, []string{"6663177"}); err != nil || all != nil {
		t.Errorf("one area causes the questions %+v, %v", all, err)
	}
	setOtherArea(w, "351")
	all, err := clerk.Doubts(ctx, []string{"6663177", "8880102", "4711", there})
	if err != nil || len(all) != 1 || !slices.Equal(all[0].Choices, []string{here, there}) {
		t.Errorf("two areas cause the questions %+v, %v", all, err)
	}
	if to, _, err := clerk.ResolveNumber(ctx, "666 3177", ""); to != "666 3177" {
		t.Errorf("a list decides on %s, %v", to, err)
	}
	draft := fax.Draft{ID: "draft", To: []fax.Recipient{{Number: "666 3177", Name: "weber"}}}
	if err := clerk.SaveDraft(ctx, draft); err != nil {
		t.Fatal(err)
	}
	wantDraftTo(t, clerk, "666 3177")

	order := func(id string, confirm ...string) fax.Order {
		return fax.Order{ID: id, Number: "6663177", Confirm: confirm, Upload: upload(t, d, clerk.Session(), "PAGE one")}
	}
	if j, err := clerk.Submit(ctx, order("chosen", there)); err != nil || j.State != fax.Queued || j.To != there {
		t.Errorf("the fax with a choice is %s, to %s, %v", j.State, j.To, err)
	}
	if j, err := clerk.Submit(ctx, order("national", "0351 6663177")); err != nil || j.State != fax.Queued || j.To != there {
		t.Errorf("the fax with a choice in national form is %s, to %s, %v", j.State, j.To, err)
	}
	if j, err := clerk.Submit(ctx, order("script", "6663177")); err != nil || !j.NeedsArea() {
		t.Errorf("the unattended fax is %s, %v", j.State, err)
	}
	if count, err := clerk.CountInbox(ctx); err != nil || count == (fax.InboxCount{}) {
		t.Errorf("the held fax is not in its sender's inbox: %+v, %v", count, err)
	}
	_, err = clerk.ChangeJob(ctx, "script", fax.JobChange{Number: "6663177"})
	wantKind(t, "a correction without an area", err, fax.Invalid)
	if j, err := clerk.ChangeJob(ctx, "script", fax.JobChange{Number: there}); err != nil || j.State != fax.Queued || j.Reason != "" {
		t.Errorf("the corrected fax is %s (%s), %v", j.State, j.Reason, err)
	}

	if _, err := clerk.Submit(ctx, order("stopped")); err != nil {
		t.Fatal(err)
	}
	if j, err := clerk.Direct(ctx, "stopped", fax.Cancelled); err != nil || j.To != "" {
		t.Fatalf("the stopped fax has the guess %q, %v", j.To, err)
	}
	_, err = clerk.Resend(ctx, "stopped", fax.Order{ID: "guessed"})
	wantKind(t, "a resend without an area", err, fax.Invalid)
	if j, err := clerk.Resend(ctx, "stopped", fax.Order{ID: "resent", Number: there}); err != nil || j.To != there {
		t.Errorf("the resend goes to %s, %v", j.To, err)
	}

	to := []fax.Recipient{{Number: "030 5550102"}, {Number: "6663177"}}
	wantStates := func(id string, want ...fax.State) {
		if _, err := clerk.SubmitOrder(ctx, order(id), to, nil); err != nil {
			t.Fatal(err)
		}
		for i := range want {
			if j, err := clerk.Job(ctx, fax.JobID(id, i)); j.State != want[i] {
				t.Errorf("%s: the fax to %s is %s, %v", id, j.Number, j.State, err)
			}
		}
	}
	wantStates("order", fax.Queued, fax.Held)
	w.must(ledger.PutNode{Node: fax.Node{Name: "west", Fingerprint: strings.Repeat("d", 64), Knows: ledger.Revision9}})
	wantStates("upgrade", fax.Held, fax.Held)
}
