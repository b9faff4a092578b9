package desk

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	export "github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

func TestLongListIsOneEntry(t *testing.T) {
	d, w := setUp(t)
	items := make([]fax.Item, 300)
	for i := range items {
		items[i].Received = &fax.ReceivedFax{ID: fmt.Sprintf("%016d", i), Snippet: &fax.Snippet{Match: "a diagnosis"}}
	}
	d.office.DiscloseItems(fax.Account{Name: "clerk"}, disclosure.Found, items, false)
	entries, _, err := w.ledger.FindActivity(fax.ActivityFilter{What: export.Search})
	if err != nil || len(entries) != 1 || len(export.Subjects(entries[0])) != 240 {
		t.Fatalf("got %+v, %v; want one entry with 240 faxes", entries, err)
	}
	for i, item := range items {
		if recorded := export.Concerns(entries[0], item.Received.ID); recorded != (item.Snippet() != nil) {
			t.Errorf("fax %d has the passage %v, and recorded is %v", i, item.Snippet(), recorded)
		}
	}
}

// The fax is forwarded by a rule, arrives inside the cluster, is split, sent on, and marked.
func TestReportFollowsEveryKindOfCopy(t *testing.T) {
	t.Run("by texts", func(t *testing.T) { testCopies(t, false) })
	t.Run("by values", func(t *testing.T) { testCopies(t, true) })
}

func testCopies(t *testing.T, upgraded bool) {
	d, w := setUp(t)
	w.legacy = !upgraded
	if upgraded {
		w.must(ledger.FinishUpgrade{})
	}
	ctx, admin := t.Context(), d.VisitOf(login(t, d, "admin"))
	doc, forward := fax.Document{Hash: strings.Repeat("0", 64), Size: 1, Pages: 2}, export.ForwardID("letter", "0302")
	submit := func(id, original string) ledger.Submit {
		return ledger.Submit{Job: fax.Job{ID: id, Owner: "admin", Number: "0399", Home: "north", Fax: doc, Source: doc, Original: original}}
	}
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "letter", Node: "north", Line: "1", Caller: "+49305550100", Fax: doc, Forwards: []fax.Forward{{Rule: "r", Account: "admin", Number: "0302"}}}})
	w.must(ledger.Deliver{Job: forward, To: "0302", Node: "north", Fax: fax.ReceivedFax{ID: "inside", Node: "north", Line: "1"}})
	w.must(ledger.SplitFax{Fax: "inside", Part: "part", Pages: []int{1}, Document: fax.Document{Hash: doc.Hash, Size: 1, Pages: 1}, Node: "north"})
	w.must(ledger.Resend{Of: "part", Submit: submit("resent", "")})
	w.must(submit("marked", "resent"))
	w.must(submit("unrelated", ""))
	for _, id := range []string{"letter", "marked", "unrelated"} {
		if err := admin.Viewed(ctx, id); err != nil {
			t.Fatal(err)
		}
	}
	if history, err := admin.History(ctx, "letter"); err != nil || len(history) != 3 || history[1].What != "resend" || history[1].Detail != "" {
		t.Errorf("the history is %+v, %v; want the forward without its number", history, err)
	}
	w.must(ledger.DeleteFax{ID: "letter", Received: true, Node: "north"})
	w.must(ledger.DeleteFax{ID: "inside", Received: true, Node: "north"})
	for _, q := range []disclosure.Query{{Faxes: []string{"letter"}}, {Number: "030 5550100"}} {
		report, err := admin.Disclosures(ctx, q)
		var got []string
		for _, x := range report.Rows {
			got = append(got, fmt.Sprint(x.What, " ", x.Object, "<", x.CopyOf, " ", x.Deleted))
		}
		want := []string{"resend letter< true", "sent " + forward + "<letter false", "split inside<letter true", "resend part<letter false",
			"mark resent<letter false", "view letter< true", "view marked<letter false"}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%+v: got %q, %v; want %q", q, got, err, want)
		}
	}
}
