package replica

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// file returns the path of a document on the node.
func (n *node) file(hash string) string { return filepath.Join(n.dir, hash[:2], hash[2:4], hash) }

// Surplus copies are removed after a while, one node at a time, and only after other nodes
// have verified theirs.
func TestTrim(t *testing.T) {
	now := time.Now() // the clock of the files
	withCluster(t, func(t *testing.T, w *testCluster) { testTrim(t, w, now) })
}

func testTrim(t *testing.T, w *testCluster, now time.Time) {
	w.start(t, 2, "north", "south", "west", "east")
	content := bytes.Repeat([]byte("a page "), 1000)
	doc, copies, err := w.nodes["north"].Put(t.Context(), bytes.NewReader(content))
	if err != nil || copies != 2 {
		t.Fatal(copies, err)
	}
	w.mu.Lock()
	w.needed[doc.Hash] = true
	w.mu.Unlock()
	for _, n := range w.nodes { // read the document on every node
		r, err := n.Open(t.Context(), doc.Hash)
		if err != nil {
			t.Fatal(err)
		}
		r.Close()
	}
	trim := func(at time.Time, after func(n *node)) (given int) {
		t.Helper()
		for _, n := range w.nodes {
			n.cfg.Store.Touched() // as collect would have done
		}
		for _, n := range w.nodes {
			trimmed, err := n.trim(t.Context(), at)
			if err != nil {
				t.Fatal(err)
			}
			given += trimmed
			synctest.Wait() // until damaged copies are replaced
			if after != nil {
				after(n)
			}
		}
		return given
	}
	later := now.Add(TrimAfter + time.Hour)
	if given := trim(now, nil); given != 0 || len(w.holders(doc.Hash)) != 4 {
		t.Errorf("%d copies were given up at once", given)
	}
	w.mu.Lock()
	w.away = []string{"far"}
	w.mu.Unlock()
	if given := trim(later, nil); given != 0 {
		t.Errorf("%d copies were given up while a member was away", given)
	}
	w.mu.Lock()
	w.away = nil
	delete(w.needed, doc.Hash)
	w.mu.Unlock()
	if given := trim(later, nil); given != 0 {
		t.Errorf("%d copies of what no record names were given up; that is collect's", given)
	}
	w.mu.Lock()
	w.needed[doc.Hash] = true
	w.mu.Unlock()

	// Corrupt copies on the nodes being relied on are detected and replaced before
	// trimming.
	ranked := rank(doc.Hash, []string{"north", "south", "west", "east"})
	for _, name := range ranked[:2] {
		if err := os.WriteFile(w.nodes[name].file(doc.Hash), make([]byte, len(content)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for range 4 {
		trim(later, func(*node) {
			if n := len(w.holders(doc.Hash)); n < 2 {
				t.Fatalf("%d copies are left", n)
			}
		})
	}
	if n := len(w.holders(doc.Hash)); n != 2 {
		t.Errorf("%d copies are left, want 2", n)
	}
	for _, name := range ranked[:2] {
		if err := w.nodes[name].cfg.Store.Verify(doc.Hash, func(int) error { return nil }); err != nil {
			t.Errorf("the copy of %s: %v", name, err)
		}
	}
	// A trimmed document is fetched again on demand.
	r, err := w.nodes[ranked[3]].Open(t.Context(), doc.Hash)
	if err != nil {
		t.Fatal(err)
	}
	r.Close()
}

// One round removes all surplus copies, also beyond the first batch.
func TestTrimKeepsUp(t *testing.T) {
	later := time.Now().Add(TrimAfter + time.Hour)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 1, "north", "south")
		north, south, surplus := w.nodes["north"], w.nodes["south"], 0
		synctest.Wait()
		for i := range maxScan + 500 {
			content := fmt.Append(nil, "text ", i)
			hash, holders := fmt.Sprintf("%x", sha256.Sum256(content)), []*node{north}
			if i%6 == 0 && rank(hash, []string{"north", "south"})[0] == "south" {
				holders, surplus = append(holders, south), surplus+1
			}
			for _, n := range holders {
				if err := errors.Join(os.MkdirAll(filepath.Dir(n.file(hash)), 0o700), os.WriteFile(n.file(hash), content, 0o600)); err != nil {
					t.Fatal(err)
				}
			}
			w.mu.Lock()
			w.needed[hash] = true
			w.mu.Unlock()
		}
		if trimmed, err := north.trim(t.Context(), later); trimmed != surplus || err != nil {
			t.Errorf("removed %d of %d surplus copies: %v", trimmed, surplus, err)
		}
	})
}
