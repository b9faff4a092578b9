package reading

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// One node takes a new fax at once. Any other does so soon, because the first may be busy, dead or of release 0.6.
func TestEachFaxHasOneFirstReader(t *testing.T) {
	nodes, now := []string{"a", "b", "c", "d", "e", "f"}, time.Unix(1e9, 0)
	taken := map[string]int{}
	for i := range 1200 {
		queue, takers := []ledger.Unread{{Fax: fmt.Sprint(i), Since: fax.At(now)}}, 0
		for _, node := range nodes {
			if choose(queue, node, nodes, now) != nil {
				taken[node]++
				takers++
			}
			if choose(queue, node, nodes, now.Add(2*time.Second)) == nil || choose(queue, node, nodes, now.Add(-time.Hour)) == nil {
				t.Fatalf("%s stays idle while fax %d waits", node, i)
			}
		}
		if takers != 1 {
			t.Fatalf("%d nodes claim fax %d at once", takers, i)
		}
	}
	for _, n := range taken {
		if n > 240 {
			t.Errorf("the shares are %v", taken)
		}
	}
}

func TestParallelFaxes(t *testing.T) {
	for _, c := range []struct{ usable, cores, want int }{{1, 1, 1}, {2, 2, 2}, {1, 8, 1}, {4, 8, 3}, {64, 64, maxParallel}} {
		if got := parallelFaxes(c.usable, c.cores); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestThrottleHoldsNeitherTesseractNorCodes(t *testing.T) {
	page := printed(t, referral, 0)
	synctest.Test(t, func(t *testing.T) {
		gate, begun := newThrottle(2), time.Now()
		read := gate.reader(slog.Default(), func(context.Context, []byte, int) ([]byte, error) {
			time.Sleep(time.Second)
			return []byte(tsv(20, 95)), nil
		})
		gate.enter()
		time.AfterFunc(time.Second, gate.leave)
		var reading sync.WaitGroup
		for _, want := range []time.Duration{0, 2 * time.Second, 2 * time.Second} {
			reading.Go(func() {
				_, err := read(t.Context(), page, Options{CodesOnly: want == 0})
				if took := time.Since(begun); err != nil || took != want {
					t.Errorf("a page took %v, want %v: %v", took, want, err)
				}
			})
		}
		reading.Wait()
	})
}
