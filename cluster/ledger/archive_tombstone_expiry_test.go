package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestTombstoneExpiry(t *testing.T) {
	ground.Long(t)
	const deleted = 10 // day
	for name, test := range map[string]struct {
		away, back, removed int // days: south is absent from away until back, or is removed
		want                int // the day on which the tombstone expires
	}{
		"all nodes present":            {want: deleted + 91},
		"away since before":            {away: 5, back: 300, want: 303},
		"away since after":             {away: 50, back: 300, want: 301},
		"away long after":              {away: 102, back: 999, want: deleted + 91},
		"removed while away":           {away: 5, back: 999, removed: 200, want: 200 + 365},
		"removed before it has merged": {away: 1, back: 999, removed: 2, want: 2 + 365},
	} {
		l := fresh(t)
		south := putNode("south", Newest)
		south.Node.Fingerprint = hashOf(2)
		must(t, l, putNode("north", Newest))
		must(t, l, south)
		must(t, l, receivedOn(0, "f"))
		must(t, l, DeleteFax{ID: "f", Received: true, At: deleted * retentionDay})
		today := 0
		for kept := true; kept && today < 600; kept, _ = l.Deleted("f", true) {
			today++
			now := fax.Millis(today) * retentionDay
			must(t, l, ConfirmMerged{Node: "north", At: now})
			if today == test.removed {
				must(t, l, DropNode{Name: "south", At: now})
			} else if today < test.away || today >= test.back {
				must(t, l, ConfirmMerged{Node: "south", At: now})
			}
			must(t, l, ExpireTombstones{Refs: []string{refReceived + "f"}})
		}
		if horizon, _ := l.TombstoneHorizon(); today != test.want || horizon != deleted*retentionDay || !l.AnyDeleted() {
			t.Errorf("%s: the tombstone expired on day %d, with the horizon %d; want day %d", name, today, horizon, test.want)
		}
	}
}

func TestOnlyFinishedSeriesExpire(t *testing.T) {
	l := fresh(t)
	must(t, l, putNode("north", Newest))
	for _, era := range []string{"finished", "current"} {
		must(t, l, Import{Node: "north", Era: era, First: 1, Commands: [][]byte{encoded(t, Note{Activity: fax.Activity{What: "view"}})}})
	}
	for today := range fax.Millis(100) {
		must(t, l, ConfirmMerged{Node: "north", Eras: []string{"current"}, At: (today + 1) * retentionDay})
		finished, _ := l.Imported("north", "finished")
		if current, _ := l.Imported("north", "current"); current != 2 || (finished == 1) != (today > 90) {
			t.Fatalf("day %d: the counters are %d and %d", today, finished, current)
		}
	}
}
