package ledger

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var (
	toFolder  = fax.Target{Kind: fax.KindFolder, Address: "records"}
	toMail    = fax.Target{Kind: fax.KindMail, Address: "ward@example.org"}
	toPrinter = fax.Target{Kind: fax.KindPrinter, Address: "hall", Node: "south"}
)

// queueLedger returns a ledger with the nodes north and south.
func queueLedger(t *testing.T) *Ledger {
	l := fresh(t)
	for i, name := range []string{"north", "south"} {
		must(t, l, PutNode{Node: fax.Node{Name: name, PeerAddr: "10.0.0.1:7487", ClientAddr: "10.0.0.1:7488", Fingerprint: hashOf(i)}})
	}
	return l
}

func receiveFor(id string, targets ...fax.Target) Receive {
	return Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: 5, Fax: fax.Document{Hash: hashOf(1), Pages: 1}, Targets: targets}}
}

// queueHas checks all deliveries, each written as "fax target at node state", and returns their
// ids in the order of want.
func queueHas(t *testing.T, l *Ledger, want ...string) (ids []string) {
	t.Helper()
	found, err := l.FindDeliveries(fax.DeliveryFilter{}, 100)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, d := range found {
		got = append(got, fmt.Sprintf("%s %s at %s %s", d.Event.Fax, d.Target, d.Node, d.State()))
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Fatalf("the queue has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for _, w := range want {
		ids = append(ids, found[slices.Index(got, w)].ID)
	}
	return ids
}

func TestTargetsOfAReceivedFax(t *testing.T) {
	l := queueLedger(t)
	again := toFolder
	again.Rule = "another rule"
	c := receiveFor("a", toFolder, again, toPrinter, fax.Target{Kind: fax.KindMail, Address: "a\nb"}, fax.Target{Kind: fax.KindFolder, Address: "x", Node: "gone"})
	if old := []fax.Node{{Knows: Revision3}}; KnownTo(old, c) || KnownTo(old, Deliver{Fax: c.Fax}) || Needs(encoded(t, Deliver{Fax: c.Fax})) < 120 {
		t.Error("an older node would get targets and drop them")
	}
	must(t, l, c)
	must(t, l, c)
	empty := receiveFor("empty", toFolder, toMail)
	empty.Fax.Fax = fax.Document{}
	must(t, l, empty)
	queueHas(t, l, "a folder records at north pending", "a printer south/hall at south pending", "a mail a\nb at north failed", "a folder gone/x at gone failed",
		"empty mail ward@example.org at north pending")
	if f, err := l.Received("a"); err != nil || f.Targets != nil {
		t.Errorf("the stored fax has the targets %v, %v", f.Targets, err)
	}
	for _, id := range []string{"a", "empty"} {
		must(t, l, DeleteFax{ID: id, Received: true, Node: "north", At: 6})
	}
	queueHas(t, l)
	if state := dump(t, l, false); strings.Contains(state, "msg_") {
		t.Errorf("deleted deliveries remain in\n%s", state)
	}
}

func TestRepeatRedirectCancel(t *testing.T) {
	l := queueLedger(t)
	must(t, l, receiveFor("a", toPrinter))
	id := queueHas(t, l, "a printer south/hall at south pending")[0]
	settle := func(node string, repeats int, failed bool) {
		must(t, l, SettleDelivery{ID: id, Repeats: repeats, Outcome: Outcome{Node: node, At: 6, Tries: 1, Failed: failed, Text: "said"}})
	}
	undelivered := func(want int) {
		t.Helper()
		if found, err := l.Undelivered(); err != nil || len(found) != want {
			t.Fatalf("undelivered are %+v, %v; want %d", found, err, want)
		}
	}
	settle("south", 0, true)
	queueHas(t, l, "a printer south/hall at south failed")
	undelivered(1)
	must(t, l, RepeatDelivery{ID: id, At: 7})
	settle("south", 0, true) // a late copy of the first outcome
	queueHas(t, l, "a printer south/hall at south pending")

	refused(t, l, fax.NotFound, RepeatDelivery{ID: "none"})
	refused(t, l, fax.NotFound, RepeatDelivery{ID: id, To: fax.Target{Kind: fax.KindFolder, Address: "x", Node: "gone"}})
	refused(t, l, fax.Invalid, RepeatDelivery{ID: id, To: fax.Target{Kind: fax.KindPrinter, Address: "-o"}})
	refused(t, l, fax.Invalid, RepeatDelivery{ID: id, To: fax.Target{Kind: fax.KindWebhook, Address: "archive"}})
	must(t, l, RepeatDelivery{ID: id, To: toFolder, At: 8})
	settle("south", 1, false) // the printer's outcome says nothing about the folder
	queueHas(t, l, "a folder records at north pending")
	settle("north", 2, true)
	must(t, l, CancelDelivery{ID: id, At: 9})
	queueHas(t, l, "a folder records at north cancelled")
	undelivered(0)
	refused(t, l, fax.Conflict, CancelDelivery{ID: id, At: 9})
	must(t, l, RepeatDelivery{ID: id, At: 10})
	settle("north", 3, false)
	queueHas(t, l, "a folder records at north delivered")
}

func TestMoveDeliveries(t *testing.T) {
	l := queueLedger(t)
	must(t, l, receiveFor("a", toFolder, toPrinter, toMail))
	ids := queueHas(t, l, "a folder records at north pending", "a printer south/hall at south pending", "a mail ward@example.org at north pending")
	must(t, l, MoveDeliveries{IDs: ids, From: "south", To: "north"})
	must(t, l, MoveDeliveries{IDs: ids, From: "north", To: "south"})
	must(t, l, SettleDelivery{ID: ids[0], Outcome: Outcome{Node: "north", At: 6, Failed: true}})
	must(t, l, SettleDelivery{ID: ids[2], Outcome: Outcome{Node: "north", At: 6}}) // a success counts from any node
	queueHas(t, l, "a folder records at south pending", "a printer south/hall at south pending", "a mail ward@example.org at south delivered")
	must(t, l, DropNode{Name: "south", By: "admin", At: 8})
	queueHas(t, l, "a folder records at  pending", "a printer south/hall at south failed", "a mail ward@example.org at south delivered")
}

func TestEndedDeliveriesAreBounded(t *testing.T) {
	l := fresh(t)
	err := l.view(func(st state) error {
		d := newDelta(st, 0)
		for i := range doneKept + 5 {
			d.retainDelivery(fax.Delivery{ID: fmt.Sprint(i), Target: toMail, Ended: 1})
		}
		if kept, indexed := len(d.keys(inDelivered, "")), len(d.keys(inDeliveryIndex, "")); kept != doneKept || indexed != 2*doneKept || d.indexedDelivery("4") != nil {
			t.Errorf("%d deliveries with %d index entries are retained", kept, indexed)
		}
		return d.fault
	})
	if err != nil {
		t.Fatal(err)
	}
}

// What an island has delivered is not delivered again after it rejoins.
func TestIslandDelivers(t *testing.T) {
	l := queueLedger(t)
	must(t, l, account("admin", fax.MayAdminister))
	must(t, l, webhook("archive", fax.EventReceived))
	must(t, l, MergeQueues{})
	must(t, l, receiveFor("before"))
	if err := l.OpenTail(filepath.Join(t.TempDir(), "tail"), "north", "e"); err != nil {
		t.Fatal(err)
	}
	var kept [][]byte
	try := func(c Command) {
		t.Helper()
		if r, ok, err := l.Try(uint64(len(kept)+1), c, func() error { return nil }); err != nil || !ok {
			t.Fatalf("%#v: %v, %v", c, r.Err, err)
		}
		kept = append(kept, encoded(t, c))
	}
	try(receiveFor("a", toFolder))
	own, err := l.Deliveries("north", 0)
	events, err2 := l.IslandEvents(10)
	if err != nil || err2 != nil || len(own) != 1 || len(events) != 1 {
		t.Fatalf("the island has %+v and %+v: %v, %v", own, events, err, err2)
	}
	for _, d := range append(own, events...) {
		try(d.Noted(Outcome{Node: "north", At: 6, Tries: 1}))
	}
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	must(t, l, receiveFor("meanwhile"))
	must(t, l, Import{Node: "north", Era: "e", First: 1, Commands: kept, At: 10})
	queueHas(t, l, "a folder records at north delivered", "a webhook archive at  delivered", "before webhook archive at  pending", "meanwhile webhook archive at  pending")
}

// The file was written by the second release. It has two pending prints of fax a, a failed event
// for a, and an event for b that awaits its third attempt.
func TestMergeQueuesOfTheSecondRelease(t *testing.T) {
	packed, err := os.Open("testdata/two-queues.db.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(unpacked)
	path := filepath.Join(t.TempDir(), "ledger.db")
	if err != nil || os.WriteFile(path, data, 0o600) != nil {
		t.Fatal("cannot unpack the ledger:", err)
	}
	l := openAt(t, path)
	want := []string{"a printer ward at north pending", "a printer south/archive at south pending", "a webhook Archive at  failed", "b webhook Archive at  pending"}
	ids := queueHas(t, l, want...)
	before, err := l.Deliveries("north", 10)
	if needed, _ := l.NeedsMerge(); err != nil || !needed {
		t.Fatalf("needs a merge: %v, %v", needed, err)
	}

	must(t, l, MergeQueues{})
	must(t, l, MergeQueues{})
	after, err := l.Deliveries("north", 10)
	if needed, _ := l.NeedsMerge(); err != nil || needed || len(after) != 2 || !slices.Equal(queueHas(t, l, want...), ids) {
		t.Fatalf("after the merge: %+v, %v, %v", after, needed, err)
	}
	if after[0].Event.ID != ids[0] || after[0].Key() != before[0].Key() || after[0].Receiver() != before[0].Receiver() {
		t.Errorf("the print %+v has become %+v, so its marker file would not prevent a second copy", before[0], after[0])
	}
	if e := after[1].Event; e.ID != "msg_555bca39811475813f7658b4" || e.Tries != 2 || e.Next != 99 || after[1].Secret != "s" {
		t.Errorf("the pending event has become %+v", after[1])
	}
	for _, d := range before { // attempts that were under way during the merge
		must(t, l, d.Noted(Outcome{Node: "north", At: 100, Tries: 3}))
	}
	must(t, l, RepeatDelivery{ID: ids[2], At: 101})
	later := receiveFor("c")
	later.Fax.Departments = []string{"wards"}
	must(t, l, later)
	ids = queueHas(t, l, "c printer ward at north pending", "a printer ward at north delivered", "a printer south/archive at south pending",
		"a webhook Archive at  pending", "b webhook Archive at  delivered", "c webhook Archive at  pending")
	must(t, l, CancelDelivery{ID: ids[0], At: 102}) // possible only in the one queue
}
