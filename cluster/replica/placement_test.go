package replica

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// siteOf returns the site of a test node: "main" for "main-1", and "" for a name without a dash.
func siteOf(node string) string {
	return node[:max(strings.Index(node, "-"), 0)]
}

func (w *testCluster) sites() map[string]string {
	sites := map[string]string{}
	for _, name := range w.members("") {
		sites[name] = siteOf(name)
	}
	return sites
}

// sitesWith returns the number of sites that store a document.
func (w *testCluster) sitesWith(hash string) int {
	sites := map[string]bool{}
	for _, name := range w.holders(hash) {
		sites[siteOf(name)] = true
	}
	return len(sites)
}

// putMany stores 16 referenced documents through a node and returns their hashes.
func (w *testCluster) putMany(t *testing.T, node string) (hashes []string) {
	t.Helper()
	synctest.Wait() // a first repair round that began before all nodes existed would add copies
	for i := range 16 {
		doc, _, err := w.nodes[node].Put(t.Context(), strings.NewReader(fmt.Sprint("page ", i)))
		if err != nil {
			t.Fatal(err)
		}
		w.origins.Store(doc.Hash, node)
		w.mu.Lock()
		w.needed[doc.Hash] = true
		w.mu.Unlock()
		hashes = append(hashes, doc.Hash)
	}
	return hashes
}

func (w *testCluster) atOneSite() (documents int) {
	for _, n := range w.nodes {
		documents += n.AtOneSite()
	}
	return documents
}

func (w *testCluster) wantPlaced(t *testing.T, hashes []string, copies, sites int) {
	t.Helper()
	for _, hash := range hashes {
		if h := w.holders(hash); len(h) != copies || w.sitesWith(hash) != sites {
			t.Fatalf("held by %v, want %d copies at %d sites", h, copies, sites)
		}
	}
}

func TestPlacementNext(t *testing.T) {
	for _, c := range []struct {
		copies                    int
		holders, candidates, want string
	}{
		{2, "a-1", "a-2 a-3 b-1", "b-1"},
		{2, "a-1", "a-1 a-2", "a-2"},
		{2, "a-1 a-2", "a-3 b-1", "b-1"},
		{2, "a-1 a-2", "a-3", ""},
		{2, "a-1 b-1", "a-2 c-1", ""},
		{3, "a-1 b-1", "a-2", "a-2"},
		{1, "a-1", "b-1", ""},
		{2, "", "a-1", "a-1"},
	} {
		for hash := range 20 {
			got, _ := placement{copies: c.copies, site: siteOf}.next(fmt.Sprint(hash), strings.Fields(c.holders), strings.Fields(c.candidates))
			if got != c.want {
				t.Fatalf("%+v: %q", c, got)
			}
		}
	}
}

func TestPutUsesTwoSites(t *testing.T) {
	for _, copies := range []int{2, 3} {
		t.Run(fmt.Sprint(copies), func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				w.start(t, copies, "main-1", "main-2", "main-3", "main-4", "east-1")
				w.wantPlaced(t, w.putMany(t, "main-1"), copies, 2)
			})
		})
	}
}

// A full node at the other site does not block submissions. Their documents are counted until
// repair has copied them there, and trimming then removes a copy at the crowded site.
func TestRepairMovesCopyToSecondSite(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "main-1", "main-2", "east-1")
		w.nodes["east-1"].full.Store(true)
		begun := time.Now()
		hashes := w.putMany(t, "main-1")
		if took := time.Since(begun); took >= copyRetry {
			t.Errorf("Put waited %v for a full node", took)
		}
		w.wantPlaced(t, hashes, 2, 1)
		time.Sleep(2 * repairEvery)
		if n := w.atOneSite(); n != len(hashes) {
			t.Errorf("%d documents are counted at one site, want %d", n, len(hashes))
		}
		w.nodes["east-1"].full.Store(false)
		time.Sleep(3 * repairEvery)
		w.wantPlaced(t, hashes, 3, 2)
		if n := w.atOneSite(); n != 0 {
			t.Errorf("%d documents are still counted at one site", n)
		}
		for _, n := range w.nodes {
			n.cfg.Store.Touched()
		}
		for _, n := range w.nodes {
			if _, err := n.trim(t.Context(), time.Now().AddDate(100, 0, 0)); err != nil {
				t.Fatal(err)
			}
		}
		w.wantPlaced(t, hashes, 2, 2)
	})
}

// Put waits for a slow node at the other site, unless that node is known to be suspended.
func TestPutWaitsForSecondSite(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "main-1", "main-2")
		mute, err := w.host.Listen("127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer mute.Close()
		w.mu.Lock()
		w.nodes["east-1"] = &node{name: "east-1", listen: mute}
		w.mu.Unlock()
		for _, want := range []time.Duration{stallTime, hedgeDelay} {
			begun := time.Now()
			_, copies, err := w.nodes["main-1"].Put(t.Context(), strings.NewReader(want.String()))
			if took := time.Since(begun); copies != 2 || err != nil || took < want || took > want+copyRetry {
				t.Errorf("%d copies after %v, want 2 after %v; %v", copies, took, want, err)
			}
			w.suspended.Store("east-1")
		}
	})
}

// Documents from the time of one site get a copy at a new site, even while a third is down.
func TestRepairUsesNewSite(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "main-1", "main-2")
		hashes := w.putMany(t, "main-1")
		time.Sleep(2 * repairEvery)
		if n := w.atOneSite(); n != 0 {
			t.Errorf("a cluster with one site counts %d documents", n)
		}
		w.addDownMember("west-1")
		w.start(t, 2, "east-1")
		time.Sleep(2 * repairEvery)
		w.wantPlaced(t, hashes, 3, 2)
	})
}

// An island's documents reach another site when it reconnects.
func TestIslandDocumentsReachSecondSite(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "main-1", "main-2")
		w.addDownMember("west-1")
		w.cutOff.Store(true)
		hashes := w.putMany(t, "main-1")
		time.Sleep(2 * repairOwed)
		w.wantPlaced(t, hashes, 2, 1)
		w.start(t, 2, "east-1")
		w.nodes["main-1"].Repair()
		time.Sleep(2 * repairSoon)
		w.wantPlaced(t, hashes, 3, 2)
	})
}

// The restart of the node with the second site's copies causes no copying until AwayTime.
func TestRestartCausesNoCopies(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "main-1", "main-2", "east-1")
		hashes := w.putMany(t, "main-1")
		w.addDownMember("east-1")
		w.remove("east-1")
		w.start(t, 2, "west-1")
		time.Sleep(AwayTime - repairEvery)
		w.wantPlaced(t, hashes, 1, 1)
		time.Sleep(4 * repairEvery)
		w.wantPlaced(t, hashes, 2, 2)
	})
}

func TestHandOverKeepsTwoSites(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "main-1", "main-2", "east-1")
		hashes := w.putMany(t, "main-1")
		for _, hash := range hashes {
			if err := w.nodes["main-2"].fetchOnce(t.Context(), hash); err != nil {
				t.Fatal(err)
			}
		}
		w.start(t, 2, "west-1")
		if alone, err := w.nodes["east-1"].HandOver(t.Context()); alone != 0 || err != nil {
			t.Fatal(alone, err)
		}
		for _, hash := range hashes {
			if h := w.holders(hash); !slices.Contains(h, "west-1") {
				t.Fatalf("held by %v", h)
			}
		}
	})
}

func TestCensusReplacesRanges(t *testing.T) {
	c := census{}
	c.set("", "5", 1)
	c.set("5", "a", 2)
	c.set("a", "", 4)
	c.set("", "6", 8) // documents were deleted, so the round got further
	c.set("6", "", 16)
	if got := (&Replica{census: c}).AtOneSite(); got != 24 {
		t.Errorf("%d documents, want 24", got)
	}
}
