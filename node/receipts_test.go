package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/signed"
	"github.com/faxmesh/faxmesh/test/ground"
)

// receipt checks that a receipt signed by another node has the calling node's details and
// the hashes of the downloadable pages.
func (w *testCluster) receipt(t *testing.T) {
	reception, elsewhere, records := w.login("north", "reception"), w.login("west", "reception"), w.login("west", "records")
	job := send(t, reception, "0301", 3)
	until(t, reception, job.ID, fax.EventSent)
	until(t, elsewhere, job.ID, fax.EventSent) // a node catches up only with what the asking client has seen
	for _, form := range []string{fax.ReceiptPDF, fax.ReceiptText} {
		file := must(elsewhere.Receipt(testContext(t), job.ID, form))(t)
		r := must(signed.Check(file))(t)
		if standard := strings.Contains(string(file), "/Type/Sig"); standard != (form == fax.ReceiptPDF) {
			t.Errorf("the %s has a standard signature: %v", form, standard)
		}
		if len(r.Changes) > 0 || r.Node != "west" || r.Fingerprint() != reception.Fingerprint() {
			t.Errorf("the %s is by %s under %s: %+v", form, r.Node, r.Fingerprint(), r.Changes)
		}
		for i, page := range fetch(t, reception, job.ID) {
			if want := fmt.Sprintf("%6d  %x\n", i+1, page.Sum()); !strings.Contains(r.Text, want) {
				t.Errorf("%q is not in\n%s", want, r.Text)
			}
		}
		if strings.Contains(r.Text, "not known") || strings.Contains(r.Text, "not confirmed") || !strings.Contains(r.Text, "south, ") {
			t.Errorf("the %s says\n%s", form, r.Text)
		}
	}
	if _, err := records.Receipt(testContext(t), job.ID, fax.ReceiptText); fax.KindOf(err) != fax.NotFound {
		t.Errorf("records gets the receipt of reception's fax: %v", err)
	}
}

// The receipt of a resend that continues an interrupted fax covers the pages of both calls.
func TestReceiptOfResend(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		const pages = 6
		admin := w.login("north", "admin")
		first := send(t, admin, "0301", pages)
		until(t, admin, first.ID, fax.EventPage)
		must(admin.Direct(testContext(t), first.ID, fax.Cancelled))(t)
		time.Sleep(time.Minute) // virtual: the call ends, and the two submission times differ
		if first = must(admin.Job(testContext(t), first.ID))(t); first.Confirmed == 0 || first.Confirmed == pages {
			t.Fatalf("%d of %d pages were confirmed before the cancellation", first.Confirmed, pages)
		}
		second := must(admin.Resend(testContext(t), first.ID, fax.Order{}))(t)
		until(t, admin, second.ID, fax.EventSent)

		r := must(signed.Check(must(admin.Receipt(testContext(t), second.ID, fax.ReceiptText))(t)))(t)
		wanted := []string{"Delivered", "Call 1", "Call 2", "Submitted             " + first.Submitted.Time().Format(time.DateTime)}
		for i, page := range fetch(t, admin, second.ID) {
			wanted = append(wanted, fmt.Sprintf("%6d  %x\n", i+1, page.Sum()))
		}
		for _, want := range wanted {
			if !strings.Contains(r.Text, want) {
				t.Errorf("%q is not in\n%s", want, r.Text)
			}
		}
		if strings.Contains(r.Text, "not known") || strings.Contains(r.Text, "not confirmed") {
			t.Errorf("a page has no proof:\n%s", r.Text)
		}
	})
}
