package web

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// fakeProofs holds the proofs of a fakeDesk, and the requests that it has received.
type fakeProofs struct {
	list    []calls.Proof
	started []string
	saved   []fax.SettingEdit
}

func (o *fakeDesk) LineProofs(context.Context) ([]calls.Proof, error) { return o.proofs.list, nil }

func (o *fakeDesk) ProveLine(_ context.Context, name, outside string) (string, error) {
	o.proofs.started = append(o.proofs.started, name+" "+outside)
	return "p2", nil
}

func (o *fakeDesk) ChangeSettings(_ context.Context, edits []fax.SettingEdit) (fax.SettingsChange, error) {
	o.proofs.saved = append(o.proofs.saved, edits...)
	return fax.SettingsChange{}, nil
}

func TestProofPage(t *testing.T) {
	row := calls.ProofRow{
		Node:      "north",
		Verdict:   calls.Failed,
		Dialled:   "+14155550100",
		WentOut:   true,
		CameInAt:  "south",
		Called:    "4155550100",
		Caller:    "+14155550100",
		Media:     "T.38",
		Rate:      14400,
		Identical: new(true),
		Text:      "The call failed with the present settings, and succeeded with DIALFORMAT=plus.",
		Detail:    hostile,
		Setting:   "LINE1.DIALFORMAT",
		Remedy:    []fax.SettingEdit{{Name: "LINE1.DIALFORMAT", Value: "plus"}},
	}
	d := &fakeDesk{rights: fax.MayAdminister}
	d.proofs.list = []calls.Proof{
		{Name: "annex/line2", Verdict: calls.Untested},
		{Name: "fax@pbx", ID: "p1", Started: 1e12, Verdict: calls.Failed, Rows: []calls.ProofRow{row}},
	}
	d.proofs.list[1].Claims = []calls.Claim{{State: calls.Proven, At: 1e12}, {State: calls.Disproven, At: 1e12}, {State: calls.NotTried}}
	b := signedInAt(t, fakeLogin{d})
	page := b.get(testFaxPath).Body.String()
	for _, want := range []string{
		"and back: proven · ", "Out to the world: failed · ", "In from the world: not tried<",
		"may cost money", "Test failed", ">south<", "14400 bit/s", "Identical", row.Text, "LINE1.DIALFORMAT=plus",
	} {
		if !strings.Contains(page, want) || strings.Contains(page, hostile) {
			t.Errorf("the page lacks %q, or has a script", want)
		}
	}
	b.post(testFaxPath, url.Values{"line": {"fax@pbx"}, "save": {"an earlier proof"}})
	b.post(testFaxPath, url.Values{"line": {"fax@pbx"}, "save": {"p1"}})
	b.post(testFaxPath, url.Values{"line": {"annex/line2"}, "number": {"0405550199"}})
	if !slices.Equal(d.proofs.saved, row.Remedy) || !slices.Equal(d.proofs.started, []string{"annex/line2 0405550199"}) {
		t.Errorf("saved %+v and started %q", d.proofs.saved, d.proofs.started)
	}
	d.proofs.list[1].Rows[0].Verdict = calls.Passed
	if !strings.Contains(b.get(testFaxPath).Body.String(), "Outside calls have failed") {
		t.Error("a passed call under a failed claim is not explained")
	}
}

func TestOutsideProofNamesNextStep(t *testing.T) {
	d := &fakeDesk{rights: fax.MayAdminister}
	d.proofs.list = []calls.Proof{{
		ID:      "p1",
		Outside: "0403",
		Verdict: calls.Partial,
		Rows:    []calls.ProofRow{{Verdict: calls.Partial, Dialled: "0403", WentOut: true}},
		Claims:  []calls.Claim{{State: calls.NotTried}, {State: calls.Proven}, {State: calls.NotTried}},
	}}
	page := signedInAt(t, fakeLogin{d}).get(testFaxPath).Body.String()
	for text, want := range map[string]bool{"have one sent back": true, "in part": false, ">No<": false, "and back: not": false} {
		if strings.Contains(page, text) != want {
			t.Errorf("the page has %q: %t", text, !want)
		}
	}
}

func TestChecklistCountsEarlierFaxes(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Administrator)
	done := func() bool { return strings.Contains(b.get(setupPath).Body.String(), `step-fax" class="done"`) }
	before := done()
	c.PutJob(fax.Job{ID: "sent", Owner: "clerk", State: fax.Done, Fax: fax.Document{Pages: 1}}, []byte("page"))
	if before || !done() {
		t.Errorf("the step is done before a fax: %t, and after it: %t", before, done())
	}
}
