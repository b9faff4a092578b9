package desk

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func recipients(numbers ...string) (to []fax.Recipient) {
	for _, n := range numbers {
		to = append(to, fax.Recipient{Number: n, Name: "of " + n})
	}
	return to
}

// fail fails a job of an order with no page sent.
func (w *testCluster) fail(job string) {
	w.t.Helper()
	w.must(ledger.Assign{Job: job, Attempt: 1, Node: "north", Line: "1", At: 10, Until: 100})
	w.must(ledger.Finish{Job: job, Attempt: 1, Node: "north", State: fax.Undone, Reason: "The number is busy.", At: 20})
}

// An order has one document and one job per number. Commands for the order apply to all its
// jobs.
func TestOrderToSeveral(t *testing.T) {
	d, w := setUp(t)
	ctx, clerk, other := t.Context(), login(t, d, "clerk"), login(t, d, "other")
	order := fax.Order{ID: "news", Upload: upload(t, d, clerk, "PAGE news"), Title: "news"}
	to := recipients("0301", "0302", "(0301)", "0303")
	for range 2 { // the response was lost and the client retries
		o, err := d.VisitOf(clerk).SubmitOrder(ctx, order, to, nil)
		if err != nil {
			t.Fatal(err)
		}
		if o.ID != "news" || o.Number != "3 numbers" || o.State != fax.Queued || o.Tally.Waiting != 3 || !strings.Contains(strings.Join(o.Notes, ""), "0301 and (0301) are the same number") {
			t.Errorf("the order is %+v, %+v", o, o.Tally)
		}
	}
	jobs, err := d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{Order: "news"})
	if err != nil || len(jobs) != 3 || jobs[0].Fax.Hash != jobs[2].Fax.Hash || jobs[2].Number != "0303" {
		t.Fatalf("its jobs are %+v, %v", jobs, err)
	}
	if all, err := d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{}); err != nil || len(all) != 3 {
		t.Errorf("there are %d jobs, %v", len(all), err)
	}

	_, err = d.VisitOf(other).Job(ctx, "news")
	wantKind(t, "the order of somebody else", err, fax.NotFound)
	_, err = d.VisitOf(other).Jobs(ctx, fax.JobFilter{Order: "news"})
	wantKind(t, "the jobs of somebody else", err, fax.NotFound)
	_, err = d.VisitOf(other).Direct(ctx, "news", fax.Cancelled)
	wantKind(t, "the end of another's order", err, fax.NotFound)
	_, err = d.VisitOf(other).SubmitOrder(ctx, fax.Order{ID: "news", Upload: "none"}, to, nil)
	wantKind(t, "an order under another's id", err, fax.Exists)

	if o, err := d.VisitOf(clerk).Direct(ctx, "news", fax.Held); err != nil || o.State != fax.Held {
		t.Errorf("held, it is %+v, %v", o, err)
	}
	if o, err := d.VisitOf(clerk).Direct(ctx, "news", fax.Queued); err != nil || o.State != fax.Queued {
		t.Errorf("resumed, it is %+v, %v", o, err)
	}
	later := now() + 1_000_000
	if o, err := d.VisitOf(clerk).ChangeJob(ctx, "news", fax.JobChange{NotBefore: &later}); err != nil || o.NotBefore != later {
		t.Errorf("changed, it is %+v, %v", o, err)
	}
	_, err = d.VisitOf(clerk).ChangeJob(ctx, "news", fax.JobChange{Number: "0309"})
	wantKind(t, "one number for all", err, fax.Invalid)
	_, err = d.VisitOf(clerk).Delete(ctx, "news", false)
	wantKind(t, "the deletion of what waits", err, fax.Conflict)

	_, err = d.VisitOf(clerk).Resend(ctx, "news", fax.Order{ID: "again"})
	wantKind(t, "sending again what has not failed", err, fax.Conflict)
	w.fail("newsx001")
	w.fail("newsx003")
	if o, err := d.VisitOf(clerk).Job(ctx, "news"); err != nil || o.Tally.String() != "failed 2, waiting 1" {
		t.Errorf("with two failures it is %v, %v", o.Tally, err)
	}
	for range 2 {
		if o, err := d.VisitOf(clerk).Resend(ctx, "news", fax.Order{ID: "again"}); err != nil || o.ID != "again" || o.Number != "2 numbers" {
			t.Errorf("sent again, it is %+v, %v", o, err)
		}
	}
	_, err = d.VisitOf(clerk).Resend(ctx, "news", fax.Order{ID: "twice"})
	wantKind(t, "a second resend of the order", err, fax.Duplicate)
	_, err = d.VisitOf(clerk).Resend(ctx, "newsx003", fax.Order{ID: "twice"})
	wantKind(t, "a second resend of one of its faxes", err, fax.Duplicate)
	if o, err := d.VisitOf(clerk).Job(ctx, "news"); err != nil || !o.Resent.Active() {
		t.Errorf("the order links to %+v, %v", o.Resent, err)
	}
	if o, err := d.VisitOf(clerk).Resend(ctx, "news", fax.Order{ID: "twice", Duplicate: true}); err != nil || o.Number != "2 numbers" {
		t.Errorf("confirmed, it is %+v, %v", o, err)
	}
	if jobs, err := d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{Order: "again"}); err != nil || len(jobs) != 2 || jobs[1].Number != "0303" {
		t.Errorf("what has failed is sent again as %+v, %v", jobs, err)
	}
	if o, err := d.VisitOf(clerk).Direct(ctx, "again", fax.Cancelled); err != nil || o.State != fax.Cancelled {
		t.Errorf("cancelled, it is %+v, %v", o, err)
	}
	if _, err := d.VisitOf(clerk).Delete(ctx, "again", false); err != nil {
		t.Error(err)
	}
	_, err = d.VisitOf(clerk).Job(ctx, "again")
	wantKind(t, "what is deleted", err, fax.NotFound)
}

// Equivalent numbers yield one fax, and a single failed job is resent as a plain fax.
func TestOrderOfOneNumber(t *testing.T) {
	d, w := setUp(t)
	ctx, clerk := t.Context(), login(t, d, "clerk")
	order := fax.Order{ID: "news", Upload: upload(t, d, clerk, "PAGE news")}
	if o, err := d.VisitOf(clerk).SubmitOrder(ctx, order, recipients("0301", "03 01"), nil); err != nil || o.Number != "1 number" {
		t.Fatalf("%+v, %v", o, err)
	}
	w.fail("newsx001")
	if j, err := d.VisitOf(clerk).Resend(ctx, "news", fax.Order{ID: "again"}); err != nil || j.Tally != nil || j.Number != "0301" || j.Order != nil {
		t.Errorf("sent again, it is %+v, %v", j, err)
	}
}

// Each recipient gets a cover page with their own name and number.
func TestCoversOfAnOrder(t *testing.T) {
	d, _ := setUp(t)
	ctx, clerk := t.Context(), login(t, d, "clerk")
	var numbers []string
	for i := range 30 {
		numbers = append(numbers, fmt.Sprintf("03%02d", i))
	}
	order := fax.Order{ID: "news", Upload: upload(t, d, clerk, "PAGE news"), Cover: &fax.Cover{Subject: "News"}}
	if _, err := d.VisitOf(clerk).SubmitOrder(ctx, order, recipients(numbers...), nil); err != nil {
		t.Fatal(err)
	}
	jobs, err := d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{Order: "news"})
	if err != nil || len(jobs) != len(numbers) {
		t.Fatal(len(jobs), err)
	}
	for i, j := range jobs {
		_, r, err := d.VisitOf(clerk).OpenFax(ctx, j.ID)
		if err != nil {
			t.Fatal(err)
		}
		pages, err := io.ReadAll(r)
		r.Close()
		if want := fmt.Sprintf("COVER %s true {ToName:of %[1]s ", numbers[i]); err != nil || !strings.HasPrefix(string(pages), want) || j.Fax.Pages != 2 {
			t.Errorf("the pages to %s are %.60q, %v", numbers[i], pages, err)
		}
	}
	order.ID, order.Cover = "refused", &fax.Cover{Subject: "refuse"}
	order.Upload = upload(t, d, clerk, "PAGE news")
	_, err = d.VisitOf(clerk).SubmitOrder(ctx, order, recipients(numbers...), nil)
	wantKind(t, "a cover page that cannot be made", err, fax.Unsupported)
}

// An order is accepted whole or not at all, and the error lists all its problems.
func TestOrdersRefused(t *testing.T) {
	d, _ := setUp(t)
	ctx, clerk := t.Context(), login(t, d, "clerk")
	order := fax.Order{ID: "news", Upload: upload(t, d, clerk, "PAGE news")}
	_, err := d.VisitOf(clerk).SubmitOrder(ctx, order, recipients("0301", "y", "x"), nil)
	wantKind(t, "numbers that are none", err, fax.Invalid)
	if !strings.Contains(fmt.Sprint(err), `"y"`) || !strings.Contains(fmt.Sprint(err), `"x"`) {
		t.Errorf("not all that is wrong is named: %v", err)
	}
	_, err = d.VisitOf(clerk).SubmitOrder(ctx, order, nil, nil)
	wantKind(t, "no number", err, fax.Invalid)
	_, err = d.VisitOf(clerk).SubmitOrder(ctx, order, make([]fax.Recipient, fax.MaxOrder+1), nil)
	wantKind(t, "too many numbers", err, fax.Invalid)
	if jobs, err := d.VisitOf(clerk).Jobs(ctx, fax.JobFilter{}); err != nil || len(jobs) > 0 {
		t.Errorf("something of it is taken: %+v, %v", jobs, err)
	}
}
