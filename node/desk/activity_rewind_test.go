package desk

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A cursor without a chain hash is refused after a recovery until its reader has passed that entry.
func TestActivityCursorWithoutChain(t *testing.T) {
	d, w := setUp(t)
	v := d.VisitOf(login(t, d, "admin"))
	expect := func(f fax.ActivityFilter, gone bool) {
		t.Helper()
		if _, _, err := v.Activity(t.Context(), f); (err != nil) != gone || gone && fax.KindOf(err) != fax.Gone {
			t.Errorf("%+v: %v", f, err)
		}
	}
	w.must(ledger.PutNode{Node: fax.Node{Name: "north", Fingerprint: strings.Repeat("a", 64), Knows: ledger.Newest}})
	for range 2 {
		before, _, _ := w.ledger.ActivityEnd()
		w.must(ledger.Recover{Survivor: "north", At: now()})
		for range 3 {
			w.must(ledger.Note{Activity: fax.Activity{Who: "admin", Node: "north", What: "restore", Object: "fax"}})
		}
		last, _, _ := w.ledger.ActivityEnd()
		w.must(ledger.PassRewind("admin/other", last, "north", now()))
		expect(fax.ActivityFilter{After: last - 1}, true)
		expect(fax.ActivityFilter{Newest: true}, false)
		expect(fax.ActivityFilter{After: before - 1, Limit: 1}, false)
		expect(fax.ActivityFilter{After: last - 1}, true)
		expect(fax.ActivityFilter{After: before}, false)
		expect(fax.ActivityFilter{After: last - 1}, false)
	}
}
