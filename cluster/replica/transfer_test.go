package replica

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
)

const thinRate = 2000 // bytes per second

// A thinBranch is a node with a slow uplink and one document, among three fast sites.
type thinBranch struct {
	*testCluster
	t       *testing.T
	branch  *node
	link    *uplink
	content string
	doc     fax.Document
}

func withBranch(t *testing.T, size int, test func(thinBranch)) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.uplink("branch-1").rate.Store(thinRate)
		w.traits.Store("branch-1", Traits{Grade: 2})
		w.start(t, 2, "branch-1", "a-1", "b-1", "c-1")
		synctest.Wait()
		content := strings.Repeat("x", size)
		test(thinBranch{w, t, w.nodes["branch-1"], w.uplink("branch-1"), content, fax.Document{Hash: hashOf(content), Size: int64(size)}})
	})
}

func (b thinBranch) reference() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.needed[b.doc.Hash] = true
}

func (b thinBranch) put() {
	if _, copies, err := b.branch.Put(b.t.Context(), strings.NewReader(b.content)); copies != 2 || err != nil {
		b.t.Errorf("%d copies, %v", copies, err)
	}
}

func (b thinBranch) putLater() {
	if _, err := b.branch.PutLater(strings.NewReader(b.content)); err != nil {
		b.t.Error(err)
	}
}

func (b thinBranch) open(ctx context.Context, node string) {
	if r, err := b.nodes[node].Open(ctx, b.doc.Hash); err != nil {
		b.t.Error(err)
	} else {
		r.Close()
	}
}

// target returns the node that gets the second copy.
func (b thinBranch) target() string { return rank(b.doc.Hash, b.others("branch-1"))[0] }

func TestCopyCrossesLinkOnce(t *testing.T) {
	const size = 400_000 // takes several rounds of repair
	for name, c := range map[string]struct {
		size       int
		background float64 // share of the bytes
		story      func(thinBranch)
	}{
		"a quarter of an hour": {900 * thinRate, 0, thinBranch.put},
		"short, over a pooled connection": {maxShort, 0, func(b thinBranch) {
			b.branch.Replicated(b.t.Context(), b.doc.Hash)
			b.put()
		}},
		"during repair": {size, 0, func(b thinBranch) { b.reference(); b.put() }},
		"two callers":   {size, 0, func(b thinBranch) { go b.put(); b.put() }},
		"a caller times out and retries": {size, 0, func(b thinBranch) {
			ctx, cancel := context.WithTimeout(b.t.Context(), time.Minute)
			defer cancel()
			if _, _, err := b.branch.Put(ctx, strings.NewReader(b.content)); !errors.Is(err, context.DeadlineExceeded) {
				b.t.Error(err)
			}
			b.put()
		}},
		"an outage of the link": {size, 0, func(b thinBranch) {
			time.AfterFunc(60*time.Second, func() { b.link.paused.Store(true) })
			time.AfterFunc(70*time.Second, func() { b.link.paused.Store(false) })
			b.put()
		}},
		"deferred": {size, 1, func(b thinBranch) { b.putLater(); b.reference() }},
		"deferred, and wanted for a cache": {size, 1, func(b thinBranch) {
			b.putLater()
			b.reference()
			b.nodes[b.target()].Prefetch(b.t.Context(), []fax.Document{b.doc})
		}},
		"deferred, then needed": {size, 0.5, func(b thinBranch) {
			b.link.unbuffered.Store(true)
			b.putLater()
			b.reference()
			time.Sleep(size / thinRate / 2 * time.Second)
			b.put()
		}},
		"deferred, then opened at its target": {size, 0.5, func(b thinBranch) {
			b.link.unbuffered.Store(true)
			b.putLater()
			b.reference()
			time.Sleep(size / thinRate / 2 * time.Second)
			b.open(b.t.Context(), b.target())
		}},
		"fetched in the background, then opened": {900 * thinRate, 0.5, func(b thinBranch) {
			b.link.unbuffered.Store(true)
			b.branch.PutHere(strings.NewReader(b.content))
			b.reference()
			go b.open(pace.With(b.t.Context(), pace.Background), "a-1")
			time.Sleep(450 * time.Second)
			b.open(b.t.Context(), "a-1")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withBranch(t, c.size, func(b thinBranch) {
				c.story(b)
				time.Sleep(5 * time.Minute)
				b.wantPlaced(b.t, []string{b.doc.Hash}, 2, 2)
				for node := range b.nodes { // from the fast holder
					b.open(b.t.Context(), node)
				}
				sent, background := float64(b.link.sent.Load())/float64(c.size), float64(b.link.background.Load())/float64(c.size)
				if sent > 1.05 || background < c.background-0.1 || background > c.background+0.1 {
					b.t.Errorf("sent %.2f times, %.2f in the background; want 1 and %.2f", sent, background, c.background)
				}
			})
		})
	}
}

// A receiver that is lost after CopyTime is replaced, too.
func TestLongTransferFallsBack(t *testing.T) {
	withBranch(t, 200_000, func(b thinBranch) {
		target := b.nodes[b.target()]
		time.AfterFunc(2*CopyTime, func() { target.Close() })
		b.put()
	})
}

func TestDeferredCopyIsOwed(t *testing.T) {
	withBranch(t, 10_000, func(b thinBranch) {
		want := func(when string, copies, owed int) {
			time.Sleep(deferTime / 2)
			if n := b.branch.Owed(); n != owed || len(b.holders(b.doc.Hash)) != copies {
				b.t.Errorf("%s: %d documents owed, held by %v", when, n, b.holders(b.doc.Hash))
			}
		}
		fill := func(full bool) {
			for _, n := range b.nodes {
				n.full.Store(full)
			}
		}
		b.putLater()
		want("without a record", 1, 1)
		fill(true)
		b.reference()
		want("without space", 1, 1)
		fill(false)
		b.branch.Repair()
		want("with space", 2, 0)
	})
}

func TestTraitsChooseTheSecondCopy(t *testing.T) {
	for name, c := range map[string]struct{ chosen, other Traits }{
		"link":              {Traits{}, Traits{Grade: 1}},
		"space":             {Traits{}, Traits{Room: diskspace.Tight}},
		"link before space": {Traits{Room: diskspace.Tight}, Traits{Grade: 1}},
		"nearly full":       {Traits{Grade: 3}, Traits{Room: diskspace.Scarce}},
		"own site":          {Traits{Grade: 3, Room: diskspace.Scarce}, Traits{OwnSite: true}},
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				w.start(t, 2, "main-1", "main-2", "chosen-1", "other-1")
				w.traits.Store("chosen-1", c.chosen)
				w.traits.Store("other-1", c.other)
				hashes := w.putMany(t, "main-1")
				w.traits.Store("chosen-1", c.other) // stored copies stay where they are
				w.traits.Store("other-1", c.chosen)
				time.Sleep(3 * repairEvery)
				for _, hash := range hashes {
					if h := w.holders(hash); !slices.Equal(h, []string{"chosen-1", "main-1"}) {
						t.Fatalf("held by %v", h)
					}
				}
			})
		})
	}
}

// A node that keeps no copies for other sites does not make them wait, and has its own copied.
func TestOwnSite(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.traits.Store("branch-1", Traits{OwnSite: true})
		w.start(t, 2, "main-1", "branch-1")
		begun := time.Now()
		hashes := w.putMany(t, "main-1")
		waited := time.Since(begun)
		time.Sleep(3 * repairEvery)
		w.wantPlaced(t, hashes, 1, 1)
		if owed := w.nodes["main-1"].Owed(); waited > 0 || owed != 0 || w.atOneSite() != len(hashes) {
			t.Errorf("waited %v; %d owed, %d reported at one site", waited, owed, w.atOneSite())
		}
		putOne(t, w.nodes["branch-1"], "of the branch")
	})
}
