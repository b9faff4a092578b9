package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// withImports returns a ledger with a clerk and a webhook, and imports of the fax "f" and the job "j".
func withImports(t *testing.T, tray fax.Tray, state fax.State) (*Ledger, []ImportFax) {
	l, pages := fresh(t), fax.Document{Hash: hashOf(1), Pages: 1}
	must(t, l, putNode("north", Newest))
	born := must(t, l, account("clerk", fax.Administrator)).Index
	must(t, l, OfferReading{Node: "north", OCR: true})
	must(t, l, PutDestination{Destination: fax.Destination{Name: "hook", Kind: fax.KindWebhook, Address: "https://records.example/",
		Events: []fax.EventKind{fax.EventReceived, fax.EventSent, fax.EventFailed, fax.EventText, fax.EventComment}}})
	must(t, l, SetRetention{Change: fax.RetentionChange{Days: 10}, At: 9 * retentionDay})
	imports := []ImportFax{
		{Received: &fax.ReceivedFax{ID: "f", Imported: "1", At: retentionDay, Fax: pages, Tray: tray, Assigned: []string{"clerk"}}, Note: strings.Repeat("€", 1000)},
		{Job: &fax.Job{ID: "j", Imported: "2", Owner: "clerk", Submitted: retentionDay, Updated: retentionDay, Fax: pages, Tray: tray, State: state}, Born: born},
	}
	for _, c := range append(imports, imports...) {
		must(t, l, c)
	}
	return l, imports
}

func TestImportedFaxesAreSilent(t *testing.T) {
	for _, state := range []fax.State{fax.Done, fax.Undone} {
		l, _ := withImports(t, fax.TrayOpen, state)
		queued, _ := l.Unread(LaneExisting, 9, func(*Unread) bool { return true })
		if p, _ := l.ReadingProgress(); len(queued) != 2 || p.Pending != 0 || !p.Running {
			t.Errorf("queued at low priority: %v, with the progress %+v", queued, p)
		}
		must(t, l, RecordReading{Fax: "f", Received: true, OCR: true, Document: fax.Document{Hash: hashOf(2)}})
		neglected, _ := l.Neglected(2*retentionDay, 0)
		deliveries, _ := query(l.view, func(d *delta) int { return d.size(inDeliveries, "") })
		if events := kinds(t, l, "clerk"); events != "" || len(neglected)+deliveries > 0 {
			t.Errorf("events %q, %d deliveries, escalations %v", events, deliveries, neglected)
		}
	}
}

func TestImportedFaxesStayDeleted(t *testing.T) {
	l, imports := withImports(t, fax.TrayDone, fax.Done)
	if c, _ := l.Comments("f"); len(c) != 2 || c[0].Text+c[1].Text != imports[0].Note {
		t.Errorf("the note became %v", c)
	}
	check := func(want fax.ImportOutcome, each int) {
		t.Helper()
		for _, id := range []string{"f", "j"} {
			if got, err := l.ImportOutcome(id, 0, nil); got != want {
				t.Errorf("%s is %s, %v; want %s", id, got, err, want)
			}
		}
		counts, _ := l.Counts("clerk", []Cabinet{{}, {All: true}})
		for _, n := range counts {
			if (n.Drawer == fax.Sent || n.Drawer == fax.Received) && (n.Total != each || n.Done != each || n.Unseen != 0) {
				t.Errorf("%+v; want %d done", n, each)
			}
		}
	}
	check(fax.ImportPresent, 1)
	must(t, l, Purge{Received: []string{"f"}, Jobs: []string{"j"}, At: 11 * retentionDay}) // their age counts from their own time
	for month := range fax.Millis(24) {
		must(t, l, ConfirmMerged{Node: "north", At: month * 30 * retentionDay})
	}
	must(t, l, ExpireTombstones{Refs: []string{refReceived + "f", refJob + "j"}})
	for _, c := range imports {
		must(t, l, c)
	}
	check(fax.ImportDeleted, 0)
	imports[1].Job.State = fax.Queued
	refused(t, l, fax.Invalid, imports[1])
}

func TestFilingHastensTheReadingOfAnImportedFax(t *testing.T) {
	l, _ := withImports(t, fax.TrayOpen, fax.Done)
	must(t, l, FinishUpgrade{Level: Revision8})
	records := fax.FilingDestination{Name: "records", Kind: fax.KindFolder, Address: "records", Everybody: true}
	must(t, l, PutFilingDestination{Destination: FilingDestination{FilingDestination: records}})
	c := FileFax{ID: "1", Worker: Worker{Account: "clerk"}, By: "clerk", Papers: []StoredPaper{{Destination: "records"}}}
	c.Fax, c.Papers[0].ID, c.Papers[0].Pages = "f", "f", []int{1}
	must(t, l, c)
	for lane, want := range map[Lane]string{LaneNewReceived: "f", LaneExisting: "j"} {
		if queued, _ := l.Unread(lane, 9, func(*Unread) bool { return true }); len(queued) != 1 || queued[0].Fax != want {
			t.Errorf("lane %s has %+v", lane, queued)
		}
	}
}
