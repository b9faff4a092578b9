package replica

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
)

func (w *testCluster) branchList() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.branches
}

func (w *testCluster) setBranches(nodes ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.branches = nodes
}

func (w *testCluster) foreign(n *node) func(context.Context) ([]string, error) {
	return func(context.Context) (hashes []string, _ error) {
		for hash, origin := range w.origins.Range {
			if siteOf(origin.(string)) != siteOf(n.name) && n.cfg.Store.Has(hash.(string)) {
				hashes = append(hashes, hash.(string))
			}
		}
		return hashes, nil
	}
}

func (w *testCluster) wantHolders(t *testing.T, hashes []string, want string) {
	t.Helper()
	for _, hash := range hashes {
		if got := strings.Join(w.holders(hash), " "); got != want {
			t.Fatalf("held by %s, want %s", got, want)
		}
	}
}

// watchSites lets five minutes pass, in which no document may be at fewer than two sites.
func (w *testCluster) watchSites(t *testing.T, hashes []string) {
	t.Helper()
	for range 300 {
		time.Sleep(time.Second)
		synctest.Wait()
		for _, hash := range hashes {
			if w.sitesWith(hash) < 2 {
				t.Fatalf("held only by %v", w.holders(hash))
			}
		}
	}
}

// The branches are y and x, in that order. Each document comes from a-1.
func TestBranchesRankLast(t *testing.T) {
	for _, c := range []struct {
		name            string
		copies          int
		nodes           string
		traits          map[string]Traits
		want, collector string
	}{
		{"second main site", 2, "a-1 b-1 x-1 y-1", nil, "a-1 b-1", ""},
		{"poor main server", 2, "a-1 b-1 x-1 y-1", map[string]Traits{"b-1": {Grade: 2, Room: diskspace.Scarce}}, "a-1 b-1", ""},
		{"full main server", 2, "a-1 b-1 x-1 y-1", map[string]Traits{"b-1": {Room: diskspace.Full}}, "a-1 y-1", "y-1"},
		{"unwilling main server", 2, "a-1 b-1 x-1 y-1", map[string]Traits{"b-1": {OwnSite: true}}, "a-1 y-1", "y-1"},
		{"one main site", 2, "a-1 a-2 x-1 y-1", nil, "a-1 y-1", "y-1"},
		{"links do not change the order", 2, "a-1 x-1 y-1", map[string]Traits{"y-1": {Grade: 1}}, "a-1 y-1", "y-1"},
		{"nearly full branch", 2, "a-1 x-1 y-1", map[string]Traits{"y-1": {Room: diskspace.Scarce}}, "a-1 x-1", "x-1"},
		{"unwilling branch", 2, "a-1 x-1 y-1", map[string]Traits{"y-1": {OwnSite: true}}, "a-1 x-1", "x-1"},
		{"no willing branch", 2, "a-1 y-1", map[string]Traits{"y-1": {OwnSite: true}}, "a-1", ""},
		{"third copy", 3, "a-1 a-2 x-1 y-1", nil, "a-1 y-1 a-2", "y-1"},
		{"one copy", 1, "a-1 x-1 y-1", nil, "a-1", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			nodes, sites := strings.Fields(c.nodes), map[string]string{}
			for _, n := range nodes {
				sites[n] = siteOf(n)
			}
			r := &Replica{cfg: Config{
				Name:     "a-1",
				Copies:   c.copies,
				Members:  func() []string { return nodes[1:] },
				Sites:    func() map[string]string { return sites },
				Traits:   func(n string) Traits { return c.traits[n] },
				Branches: func() []string { return []string{"y-1", "x-1"} },
			}}
			for _, hash := range strings.Split("0123456789abcdef", "") {
				if got := strings.Join(r.placement().fill(hash, nodes[:1], nodes), " "); got != c.want {
					t.Fatalf("placed on %s, want %s", got, c.want)
				}
			}
			if got := r.Collector(); got != c.collector {
				t.Errorf("the collector is %q, want %q", got, c.collector)
			}
		})
	}
}

func TestBranchStandsInForMainSite(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.setBranches("y-1", "x-1")
		w.start(t, 2, "a-1", "a-2", "x-1", "y-1")
		hashes := w.putMany(t, "a-1")
		w.watchSites(t, hashes)
		w.wantHolders(t, hashes, "a-1 y-1")

		// Two copies at one main site do not replace the branch's.
		w.start(t, 2, "b-1")
		w.nodes["b-1"].full.Store(true)
		w.watchSites(t, hashes)
		w.wantHolders(t, hashes, "a-1 a-2 y-1")

		w.nodes["b-1"].full.Store(false)
		w.watchSites(t, hashes)
		w.wantHolders(t, hashes, "a-1 a-2 b-1")
	})
}

// The only intact copy may be the one at the new branch.
func TestNewBranchVacates(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "a-1", "x-1")
		hashes := w.putMany(t, "a-1")
		w.start(t, 2, "b-1")
		w.watchSites(t, hashes)
		w.wantHolders(t, hashes, "a-1 x-1")

		if err := os.WriteFile(w.nodes["a-1"].file(hashes[0]), []byte("rotten"), 0o600); err != nil {
			t.Fatal(err)
		}
		w.cutOff.Store(true)
		w.setBranches("x-1")
		time.Sleep(5 * time.Minute)
		w.wantHolders(t, hashes[1:], "a-1 x-1")

		w.cutOff.Store(false)
		w.watchSites(t, hashes)
		w.wantHolders(t, hashes, "a-1 b-1")
		if err := w.nodes["a-1"].cfg.Store.Verify(hashes[0], func(int) error { return nil }); err != nil {
			t.Error(err)
		}
	})
}

func TestBranchKeepsItsOwnDocuments(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.setBranches("y-1", "x-1")
		w.start(t, 2, "a-1", "b-1", "x-1", "y-1")
		hashes := w.putMany(t, "x-1")
		w.watchSites(t, hashes)
		for _, hash := range hashes {
			if h := w.holders(hash); len(h) != 2 || h[1] != "x-1" {
				t.Fatalf("held by %v, want x-1 and a main server", h)
			}
		}
	})
}

// A main server that has relied on the branch's copy may be removing its own.
func TestVacateKeepsPinnedCopy(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.setBranches("x-1")
		w.start(t, 2, "a-1", "b-1", "x-1")
		hashes := w.putMany(t, "x-1")
		time.Sleep(time.Second)
		x := w.nodes["x-1"]
		x.cfg.Store.Touch(hashes[0])
		if err := x.vacate(t.Context(), slices.Clone(hashes), time.Now()); err != nil {
			t.Fatal(err)
		}
		w.wantHolders(t, hashes[:1], "a-1 b-1 x-1")
		w.wantHolders(t, hashes[1:], "a-1 b-1")
	})
}

func TestTrimDoesNotWaitForBranch(t *testing.T) {
	later := time.Now().Add(TrimAfter + time.Hour)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 1, "a-1", "b-1")
		hashes := w.putMany(t, "a-1")
		for _, hash := range hashes {
			if err := w.nodes["b-1"].fetchOnce(t.Context(), hash); err != nil {
				t.Fatal(err)
			}
		}
		w.mu.Lock()
		w.away = []string{"x-1"}
		w.mu.Unlock()
		trim := func() {
			for _, n := range w.nodes {
				n.cfg.Store.Touched()
				if _, err := n.trim(t.Context(), later); err != nil {
					t.Fatal(err)
				}
			}
		}
		trim()
		w.wantPlaced(t, hashes, 2, 2)
		w.setBranches("x-1")
		trim()
		w.wantPlaced(t, hashes, 1, 1)
	})
}

func TestOneMainServerRanksFirst(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "a-1", "b-1", "x-1", "y-1")
		for mains, branches := range map[string][]string{"a-1 b-1": {"x-1", "y-1"}, "a-1 b-1 x-1 y-1": {"a-1", "b-1", "x-1", "y-1"}} {
			w.setBranches(branches...)
			for _, hash := range strings.Split("0123456789abcdef", "") {
				for name, n := range w.nodes {
					if got, want := n.RanksFirst(hash), name == rank(hash, strings.Fields(mains))[0]; got != want {
						t.Errorf("with the branches %v, %s ranks first for %s: %v", branches, name, hash, got)
					}
				}
			}
		}
	})
}
