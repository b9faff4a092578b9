package desk

import (
	"cmp"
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
	for area, several := range map[string]bool{"": false, "341": false, "0341": false, "351": true} {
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
			if several {
				number = cmp.Or(completed, number)
			}
			want = append(want, fax.Recipient{Number: number, Name: "Ward"})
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

func TestEntryWithoutAreaCode(t *testing.T) {
	d, w, _ := withBooks(t)
	d.office.Numbers = leipzig
	clerk, ctx := d.VisitOf(login(t, d, "clerk")), t.Context()
	for name, number := range map[string]string{"mine": "666 3177", "full": "0341 7770102", "ward": "4711"} {
		if err := clerk.EditBook(ctx, "", []fax.EntryChange{{Now: &fax.Entry{ID: name, Name: name, Numbers: []fax.Reachable{{Number: number, Kind: fax.FaxNumber}}}}}); err != nil {
			t.Fatal(err)
		}
	}
	w.must(ledger.PutSetting{Setting: fax.ClusterSetting{Name: "near-numbers", Value: "off"}, Node: "north"})
	const warning = "The address book entry mine has no area code. From this site, the fax goes to +493416663177."
	for _, c := range []struct{ area, number, want string }{
		{"341", "666 3177", ""},
		{"351", "666 3177", warning},
		{"351", "6663177,{1234}", warning},
		{"351", "+493416663177", warning}, // as a draft has it
		{"351", "0351 6663177", ""},
		{"351", "7770102", ""},
		{"351", "8880102", ""},
		{"351", "4711", ""},
	} {
		setOtherArea(w, c.area)
		if all, err := clerk.Doubts(ctx, []string{c.number}); err != nil || len(all) != min(len(c.want), 1) || len(all) > 0 && all[0].Why != c.want {
			t.Errorf("%+v: %+v, %v", c, all, err)
		}
	}
	j, err := clerk.Submit(ctx, fax.Order{ID: "script", Number: "6663177", Upload: upload(t, d, clerk.Session(), "PAGE one")})
	if err != nil || !slices.Contains(j.Notes, warning) {
		t.Errorf("an unconfirmed fax has the notes %q, %v", j.Notes, err)
	}
}
