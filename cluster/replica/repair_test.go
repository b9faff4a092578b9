package replica

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A member that is down counts as a holder for AwayTime, then as lost. A removed member
// counts as lost at once.
func TestAbsent(t *testing.T) {
	members := []string{"south", "west", "east"}
	r := &Replica{cfg: Config{Members: func() []string { return members }}, rounds: newRounds()}
	begin := time.Unix(1_000_000, 0)
	for _, c := range []struct {
		after  time.Duration
		others string
		want   int
	}{
		{0, "south west east", 0},
		{time.Minute, "south", 2},
		{2 * time.Minute, "south east", 1},
		{10 * time.Minute, "south", 2}, // east is down again, so its timer restarts
		{AwayTime + time.Minute, "south", 1},
		{AwayTime + 10*time.Minute, "south", 0},
		{AwayTime + 11*time.Minute, "", 1},
	} {
		if got := len(r.absent(strings.Fields(c.others), begin.Add(c.after))); got != c.want {
			t.Errorf("after %v with %q: %d away, want %d", c.after, c.others, got, c.want)
		}
	}
	members = []string{"west"}
	if got := len(r.absent([]string{"west"}, begin.Add(time.Hour))); got != 0 {
		t.Errorf("%d removed members are away", got)
	}
}

// An incomplete round is retried with backoff, a limited number of times. When the possible
// holders change, the whole list is scanned without delay.
func TestNextRound(t *testing.T) {
	r := newRounds()
	r.fastPasses = 2
	for i, c := range []struct {
		from, to string
		left     bool
		least    time.Duration
		behind   string
	}{
		{"", "5", false, repairNext, "5"},
		{"5", "", true, repairRetry, "5"},
		{"5", "", true, 2 * repairRetry, "5"},
		{"5", "", false, repairNext, ""},
		{"", "5", true, repairRetry, ""},
		{"", "5", true, 2 * repairRetry, ""},
		{"", "5", true, 4 * repairRetry, ""},
		{"", "5", true, 8 * repairRetry, ""},
		{"", "5", true, 16 * repairRetry, ""},
		{"", "5", true, repairNext, "5"},
		{"5", "", false, repairEvery * 3 / 4, ""},
		{"", "5", false, repairEvery * 3 / 4, "5"},
	} {
		r.cursor = c.to
		wait := r.next(c.from, c.left)
		if wait < c.least || wait > c.least*5/3 || r.cursor != c.behind {
			t.Errorf("round %d: goes on in %v after %q, want %v after %q", i, wait, r.cursor, c.least, c.behind)
		}
	}
}

// A node that could not store its copies at first gets them soon after it recovers.
func TestRepairRetriesSoon(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north")
		synctest.Wait() // or its first round could reach south before that is full
		doc, _, err := w.nodes["north"].Put(t.Context(), strings.NewReader("a page"))
		if err != nil {
			t.Fatal(err)
		}
		w.mu.Lock()
		w.needed[doc.Hash] = true
		w.mu.Unlock()
		w.start(t, 2, "south")
		w.nodes["south"].full.Store(true)
		w.nodes["north"].Repair()
		time.Sleep(20 * time.Second) // the extra rounds after a Put and a join are over
		before := w.nodes["south"].rejected.Load()
		w.nodes["north"].Repair()
		wait(t, "south is asked", func() bool { return w.nodes["south"].rejected.Load() > before })
		w.nodes["south"].full.Store(false)
		time.Sleep(5 * time.Second) // a routine round is at least 45 s away
		if h := w.holders(doc.Hash); len(h) != 2 {
			t.Errorf("held by %v, want both nodes", h)
		}
	})
}

// wait lets background work run in virtual time until a condition holds.
func wait(t *testing.T, what string, so func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !so(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal(what)
		}
	}
}

// Scrubbing finds a corrupt copy, records it and replaces it from another node. An
// unreferenced document is not refetched. Loss of the last copy is reported.
func TestScrubReplacesDamage(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north", "south")
		synctest.Wait() // let the loops start; they then stay idle for a while
		north := w.nodes["north"]
		put := func(content string, copies int) string {
			doc, err := north.cfg.Store.Put(strings.NewReader(content))
			if err == nil && copies > 1 {
				err = north.send(t.Context(), "south", doc, nil).wait(t.Context())
			}
			if err != nil {
				t.Fatal(err)
			}
			w.mu.Lock()
			if content != "unnamed" {
				w.needed[doc.Hash] = true
			}
			w.mu.Unlock()
			return doc.Hash
		}
		good, bad, unnamed, last := put("good", 2), put("bad", 2), put("unnamed", 2), put("last", 1)
		for _, hash := range []string{bad, unnamed, last} {
			if err := os.WriteFile(filepath.Join(north.dir, hash[:2], hash[2:4], hash), []byte("rotten"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := north.scrub(t.Context(), max(bad, last)); err != nil { // reaches the other by wrapping around
			t.Fatal(err)
		}
		want := []string{"document-damaged " + bad, "document-damaged " + unnamed, "document-damaged " + last, "document-lost " + last}
		slices.Sort(want)
		synctest.Wait()
		got := north.alarmed()
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("alarms %q, want %q", got, want)
		}
		if r, err := north.cfg.Store.Open(bad); err != nil {
			t.Error(err)
		} else if content, err := io.ReadAll(r); string(content) != "bad" || err != nil {
			t.Errorf("%q, %v", content, err)
		}
		if !north.cfg.Store.Has(good) || north.cfg.Store.Has(unnamed) || north.cfg.Store.Has(last) {
			t.Error("good is gone, or what cannot or need not be had is there")
		}
	})
}

// A running node replaces a corrupt copy that nobody reads.
func TestScrubRepeats(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north", "south")
		synctest.Wait() // the scrub at startup is over
		north := w.nodes["north"]
		doc, _, err := north.Put(t.Context(), strings.NewReader("a page"))
		if err != nil {
			t.Fatal(err)
		}
		w.mu.Lock()
		w.needed[doc.Hash] = true
		w.mu.Unlock()
		file := filepath.Join(north.dir, doc.Hash[:2], doc.Hash[2:4], doc.Hash)
		if err := os.WriteFile(file, []byte("a pagE"), 0o600); err != nil {
			t.Fatal(err)
		}
		time.Sleep(scrubEvery + time.Minute)
		if content, err := os.ReadFile(file); err != nil || string(content) != "a page" {
			t.Errorf("the copy holds %q, %v; want the original", content, err)
		}
	})
}

// A node with a full disk keeps its documents but takes no new copy, which goes to the next
// node.
func TestFullNodeTakesNoCopies(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north", "south", "west")
		w.nodes["south"].full.Store(true)
		for i := range 10 {
			doc, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader(strings.Repeat("x", i)))
			if err != nil || copies != 2 {
				t.Fatal(copies, err)
			}
			if h := w.holders(doc.Hash); !slices.Equal(h, []string{"north", "west"}) {
				t.Errorf("held by %v", h)
			}
		}
		w.nodes["west"].full.Store(true)
		if _, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("y")); err != nil || copies != 1 {
			t.Errorf("all others are full: %d copies, %v", copies, err)
		}
		if _, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("xxx")); err != nil || copies != 2 {
			t.Errorf("a document that west has: %d copies, %v", copies, err)
		}
	})
}

// An existing copy counts only if it is intact.
func TestDamagedCopyIsSentAgain(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north", "south")
		doc, _, err := w.nodes["north"].Put(t.Context(), strings.NewReader("a page"))
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(w.nodes["south"].dir, doc.Hash[:2], doc.Hash[2:4], doc.Hash)
		if err := os.WriteFile(file, []byte("a pagE"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("a page")); err != nil || copies != 2 {
			t.Fatal(copies, err)
		}
		if got, err := os.ReadFile(file); string(got) != "a page" || err != nil {
			t.Errorf("%q, %v", got, err)
		}
	})
}
