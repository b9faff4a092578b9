package desk

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/drawing"
	"github.com/faxmesh/faxmesh/test/ground"
)

// drawRealPages replaces the fake renderer of d.
func drawRealPages(t *testing.T, d *Desk) {
	covers, err := cover.Open("", nil)
	if err != nil {
		t.Fatal(err)
	}
	drawer := drawing.Open(drawing.Config{Cache: t.TempDir(), Scratch: t.TempDir(), Covers: covers, Log: quiet})
	t.Cleanup(func() { drawer.Close() })
	d.pages.Drawer = drawer
}

// jobOrFatal returns a function that fails the test unless a call has returned a job.
func jobOrFatal(t *testing.T) func(fax.Job, error) fax.Job {
	return func(j fax.Job, err error) fax.Job {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return j
	}
}

func TestCorrectedNumberIsOnTheCover(t *testing.T) {
	const wrong, right = "0301111111", "0302222222"
	d, w := setUp(t)
	drawRealPages(t, d)
	letter := receiveLetter(t, w)
	session := login(t, d, "clerk")
	ctx, job, clerk, admin := t.Context(), jobOrFatal(t), d.VisitOf(session), d.VisitOf(login(t, d, "admin"))
	text := fax.Cover{FromName: "Clerk", Subject: "Results"}
	told := func(j fax.Job) bool { return strings.Contains(strings.Join(j.Notes, " "), "still shows the old one") }
	// check compares the pages of got with those that old would have had with the right number.
	check := func(old, got fax.Job, name string) {
		t.Helper()
		named, want := text, fax.Job{Fax: old.Source, Submitted: old.Submitted}
		named.ToName = name
		if err := d.pages.AddCover(ctx, fax.Order{ID: old.ID, Number: right, Cover: &named}, &want); err != nil {
			t.Fatal(err)
		}
		pages := storedPages(t, w, got.Fax)
		if !reflect.DeepEqual(pages[0], storedPages(t, w, want.Fax)[0]) || told(got) {
			t.Errorf("%s has the wrong cover page; its notes are %q", got.ID, got.Notes)
		}
		if !reflect.DeepEqual(pages[1:], storedPages(t, w, old.Fax)[1:]) {
			t.Errorf("the other pages of %s have changed", got.ID)
		}
	}
	correct := func(id string) fax.Job { return job(clerk.ChangeJob(ctx, id, fax.JobChange{Number: right})) }

	reply := job(clerk.Submit(ctx, fax.Order{ID: "reply", Number: wrong, Original: "letter", Cover: &text}))
	job(clerk.Direct(ctx, "reply", fax.Cancelled))
	again := job(clerk.Resend(ctx, "reply", fax.Order{ID: "again"}))
	job(clerk.Direct(ctx, "again", fax.Cancelled))
	fyi := job(clerk.Resend(ctx, "again", fax.Order{ID: "fyi", Number: "0305555555", Copy: true, Cover: &fax.Cover{Comments: "FYI copy"}}))
	if fyi.ResendOf != "" || !reflect.DeepEqual(storedPages(t, w, fyi.Fax)[1:], storedPages(t, w, again.Fax)) {
		t.Error("a copy for a third party counts as a correction")
	}
	check(again, job(admin.Resend(ctx, "again", fax.Order{ID: "colleague", Number: right, Cover: &fax.Cover{}})), "")
	if job(clerk.Job(ctx, "reply")).Fax != reply.Fax {
		t.Error("the failed fax has changed")
	}

	pending := job(clerk.Resend(ctx, "letter", fax.Order{ID: "pending", Number: wrong, Cover: &text}))
	job(clerk.ChangeJob(ctx, "pending", fax.JobChange{Number: "0303333333"}))
	changed := correct("pending")
	check(pending, changed, "")
	var kept []string
	for hash := range w.ledger.DocumentHashes("") {
		kept = append(kept, hash)
	}
	if !slices.Contains(kept, changed.Fax.Hash) {
		t.Error("the corrected pages would be deleted")
	}

	to := []fax.Recipient{{Number: "0304444444", Name: "Ada"}, {Number: wrong, Name: "Ben"}}
	job(clerk.SubmitOrder(ctx, fax.Order{ID: "order", Original: "letter", Cover: &text}, to, nil))
	second := job(clerk.Job(ctx, fax.JobID("order", 1)))
	check(second, correct(second.ID), "Ben")

	alone := job(clerk.Submit(ctx, fax.Order{ID: "alone", Number: wrong, CoverOnly: true, Cover: &text}))
	if j := correct("alone"); j.Fax == alone.Fax || j.Fax.Pages != 1 || told(j) {
		t.Errorf("a cover page without a document became %+v", j)
	}
	bare := job(clerk.Submit(ctx, fax.Order{ID: "bare", Number: wrong, Upload: upload(t, d, session, "Dear colleague")}))
	if j := correct("bare"); j.Fax != bare.Fax || told(j) {
		t.Errorf("a fax without a cover page became %+v", j)
	}
	w.must(ledger.Submit{Job: fax.Job{ID: "older", Owner: "Clerk", Home: "north", Number: wrong, Source: letter, Fax: reply.Fax}})
	if j := correct("older"); j.Fax != reply.Fax || !told(j) {
		t.Errorf("a fax of an earlier release became %+v", j)
	}
}

func TestMemberCorrectsSignedReply(t *testing.T) {
	ground.Long(t)
	synctest.Test(t, func(t *testing.T) {
		w, ctx, job := newPreparedForm(t), t.Context(), jobOrFatal(t)
		w.succeed(w.visits["clerk"].HandOver(ctx, "form", "doctor", ""))
		w.order.Cover = &fax.Cover{Subject: "Dose"}
		before := storedPages(t, w.testCluster, job(w.visits["doctor"].Submit(ctx, w.order)).Fax)
		w.tell("doctor fails")
		after := storedPages(t, w.testCluster, job(w.visits["other"].Resend(ctx, "form", fax.Order{ID: "again", Number: "0307654321"})).Fax)
		if reflect.DeepEqual(before[0], after[0]) || !reflect.DeepEqual(before[1:], after[1:]) {
			t.Error("the cover page must change, and no other")
		}
	})
}
