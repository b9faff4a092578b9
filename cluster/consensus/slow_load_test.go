package consensus

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// If all disks become slow at once under load, the leader stays in office and keeps committing.
func TestSlowDisksUnderLoad(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	for _, write := range []time.Duration{260 * ms, 600 * ms, 700 * ms, 800 * ms, 950 * ms, 2 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			sites, disks := faultyCluster(t, newNetwork())
			defer stopAll(t, sites)
			term := leaderOf(t, sites).raft().CurrentTerm()
			for name, percent := range map[string]time.Duration{"north": 97, "south": 100, "west": 103} { // not in lockstep
				disks[name].inject(func(d *faultyDisk) { d.slow = write * percent / 100 })
			}
			ctx, cancel := context.WithTimeout(t.Context(), 30*write)
			defer cancel()
			var mu sync.Mutex
			var gap time.Duration
			last := time.Now()
			change := func(s *site) {
				if _, err := s.Verified(ctx); err != nil {
					return
				}
				if _, err := s.Apply(ctx, note(t, "change")); err != nil {
					return
				}
				mu.Lock()
				defer mu.Unlock()
				gap, last = max(gap, time.Since(last)), time.Now()
			}
			var clients sync.WaitGroup
			leader := leaderOf(t, sites)
			clients.Go(func() { // calls report their pages however long a commit takes
				for ; ctx.Err() == nil; time.Sleep(write / 3) {
					clients.Go(func() { _, _ = leader.Apply(ctx, note(t, "page")) })
				}
			})
			for _, s := range sites {
				for i := range uint64(3) {
					clients.Go(func() {
						for rng := rand.New(rand.NewPCG(i, 0)); ctx.Err() == nil; change(s) {
							time.Sleep(time.Duration(rng.Int64N(int64(2 * write))))
						}
					})
				}
			}
			<-ctx.Done()
			ended := time.Now()
			clients.Wait()
			gap = max(gap, ended.Sub(last))
			if elections := leaderOf(t, sites).raft().CurrentTerm() - term; elections > 0 || gap > 8*write {
				t.Errorf("at %v a write: %d elections, and no commit for %v", write, elections, gap)
			}
		})
	}
}
