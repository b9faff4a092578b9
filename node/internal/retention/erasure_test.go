package retention

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// A fax that was deleted before a node leads is erased once it does, and later ones at once.
func TestErasureWaitsForTheLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t, 0)
		commentAndDelete := func(id string) {
			o.receive(id, fax.Document{Hash: strings.Repeat("a", 64), Size: 1, Pages: 1})
			now := fax.At(time.Now())
			o.must(ledger.CommentFax{Fax: id, Comment: fax.Comment{ID: "c", By: "chief", Text: "Biopsy", At: now}, Node: "north"},
				ledger.DeleteFax{ID: id, Received: true, Node: "north", At: now})
		}
		expect := func(after time.Duration, quoted bool) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			events, err := o.Ledger.Events("reception", 0, 0)
			if got := slices.ContainsFunc(events, func(e fax.Event) bool { return strings.Contains(e.Text, "Biopsy") }); err != nil || got != quoted {
				t.Errorf("an event quotes the comment: %t, want %t (%v)", got, quoted, err)
			}
		}
		var leads atomic.Bool
		ctx, cancel := context.WithCancel(t.Context())
		defer synctest.Wait()
		defer cancel()
		go chore.Runner{}.Run(ctx, Eraser{Ledger: o.Ledger, Leads: leads.Load, Propose: o.Propose}.LedgerChore())

		commentAndDelete("before")
		expect(time.Hour, true)
		leads.Store(true)
		expect(deletionCheck, false)
		commentAndDelete("after")
		expect(deletionCheck, false)
	})
}

func TestFilesAreCleanedPeriodically(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(t, 0)
		var passes atomic.Int32
		var broken atomic.Bool
		var faults alarm.Conditions
		ctx, cancel := context.WithCancel(t.Context())
		defer synctest.Wait()
		defer cancel()
		go chore.Runner{Log: o.Log, Conditions: &faults}.Run(ctx, Eraser{Ledger: o.Ledger,
			DropCalls: func(deleted func(string) bool) error {
				if !deleted("gone") || deleted("kept") {
					t.Error("the wrong calls are dropped")
				}
				return nil
			},
			ExpireLog: func(context.Context, time.Duration) error {
				if passes.Add(1); broken.Load() {
					return errors.New("disk fault")
				}
				return nil
			},
		}.FilesChore())
		expect := func(after time.Duration, want int32, alarm bool) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			if text := fmt.Sprint(faults.Current()); passes.Load() != want || strings.Contains(text, "disk fault") != alarm {
				t.Errorf("%d passes with the fault %q, want %d", passes.Load(), text, want)
			}
		}

		for _, id := range []string{"gone", "kept"} {
			o.receive(id, fax.Document{Hash: strings.Repeat("a", 64), Size: 1, Pages: 1})
		}
		expect(firstClean+time.Second, 0, false)
		o.must(ledger.DeleteFax{ID: "gone", Received: true, Node: "north", At: fax.At(time.Now())})
		expect(cleanInterval, 1, false)
		broken.Store(true)
		expect(cleanInterval, 2, false)
		expect(retryDelay, 3, true)
		broken.Store(false)
		expect(retryDelay, 4, false)
	})
}
