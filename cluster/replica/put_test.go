package replica

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestRequiredCopies(t *testing.T) {
	for _, c := range []struct {
		copies, others int
		cutOff         bool
		want           int
	}{
		{2, 0, false, 1}, {2, 1, false, 2}, {2, 9, false, 2}, {3, 1, false, 2}, {1, 9, false, 1},
		{2, 9, true, 1}, {9, 8, false, 9}, {0, 3, false, 1},
	} {
		if got := requiredCopies(c.copies, c.others, c.cutOff); got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}

// addDownMember adds a member that is down.
func (w *testCluster) addDownMember(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.away = append(w.away, name)
}

// preferred returns content for which node ranks before other.
func preferred(node, other string) string {
	for i := 0; ; i++ {
		content := strings.Repeat("x", i+1)
		if rank(hashOf(content), []string{node, other})[0] == node {
			return content
		}
	}
}

// hashOf returns the document hash of content.
func hashOf(content string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(content))) }

// If the first-ranked node fails for any reason, the next one gets the copy.
func TestPutFallsBackToNextNode(t *testing.T) {
	for what, spoil := range map[string]func(*testing.T, *testCluster){
		"full": func(t *testing.T, w *testCluster) { w.nodes["west"].full.Store(true) },
		"dead": func(t *testing.T, w *testCluster) { w.nodes["west"].Close() },
		"away": func(t *testing.T, w *testCluster) { w.remove("west"); w.addDownMember("west") },
		"hanging": func(t *testing.T, w *testCluster) {
			w.nodes["west"].Close()
			mute, err := w.host.Listen("127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { mute.Close() })
			w.mu.Lock()
			w.nodes["west"] = &node{name: "west", listen: mute} // accepts connections but never responds
			w.mu.Unlock()
		},
	} {
		t.Run(what, func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				w.start(t, 2, "north", "south", "west")
				content := preferred("west", "south")
				spoil(t, w)
				doc, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader(content))
				if err != nil || copies != 2 {
					t.Fatalf("%d copies, %v", copies, err)
				}
				for _, name := range []string{"north", "south"} {
					if !w.nodes[name].cfg.Store.Has(doc.Hash) {
						t.Errorf("%s has none", name)
					}
				}
			})
		})
	}
}

// Put fails with advice if no other node can store the document, and succeeds once there is
// space.
func TestPutRefusesTooFewCopies(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north", "south", "west")
		w.nodes["south"].full.Store(true)
		w.nodes["west"].Close()
		_, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("x"))
		if copies != 1 || fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "only 1 of the 2 required nodes") || !strings.Contains(err.Error(), "retry") {
			t.Errorf("%d copies, %v", copies, err)
		}
		w.cutOff.Store(true) // on an island the local copy is enough
		if _, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("x")); copies != 1 || err != nil {
			t.Errorf("cut off: %d copies, %v", copies, err)
		}
		w.cutOff.Store(false)
		w.nodes["south"].full.Store(false)
		if _, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("x")); copies != 2 || err != nil {
			t.Errorf("with room: %d copies, %v", copies, err)
		}
	})
}

// With three copies on three nodes both peers are needed. A peer that frees space while Put
// waits is retried.
func TestPutWaitsForRoom(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 3, "north", "south", "west")
		w.nodes["south"].full.Store(true)
		type result struct {
			copies int
			err    error
		}
		done := make(chan result)
		go func() {
			_, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("x"))
			done <- result{copies, err}
		}()
		time.Sleep(time.Second)
		if h := w.holders(hashOf("x")); !slices.Contains(h, "west") {
			t.Errorf("held by %v", h)
		}
		w.nodes["south"].full.Store(false)
		if r := <-done; r.copies != 3 || r.err != nil {
			t.Errorf("%+v", r)
		}
	})
}

// One copy is enough as soon as the only peer is known to be unable to store.
func TestPutWithoutAnAblePeer(t *testing.T) {
	const known = 4 * time.Second
	for what, c := range map[string]struct {
		wait  time.Duration
		spoil func(*testCluster)
	}{
		"down":    {0, func(w *testCluster) { w.remove("south"); w.addDownMember("south") }},
		"refuses": {0, func(w *testCluster) { w.nodes["south"].full.Store(true) }},
		"suspended": {known, func(w *testCluster) {
			w.nodes["south"].Close()
			time.AfterFunc(known, func() { w.suspended.Store("south") })
		}},
		"awaited": {known, func(w *testCluster) {
			w.remove("south")
			w.addDownMember("south")
			begun := time.Now()
			w.nodes["north"].cfg.Awaited = func(string) bool { return time.Since(begun) < known }
		}},
	} {
		t.Run(what, func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				w.start(t, 2, "north", "south")
				c.spoil(w)
				begun := time.Now()
				_, copies, err := w.nodes["north"].Put(t.Context(), strings.NewReader("x"))
				if took := time.Since(begun); copies != 1 || err != nil || took < c.wait || took > c.wait+copyRetry {
					t.Errorf("%d copies after %v, want 1 after %v; %v", copies, took, c.wait, err)
				}
			})
		})
	}
}

func TestPutEndsWithItsContext(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north", "south")
		w.nodes["south"].Close()
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() {
			_, _, err := w.nodes["north"].Put(ctx, strings.NewReader("x"))
			done <- err
		}()
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

// A new short document travels with the request. Any other is offered first.
func TestPutSendsShortDocumentsUnasked(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.start(t, 2, "north", "west")
		for i, c := range []struct {
			node, content string
			unasked       bool
		}{
			{"north", "short", true}, {"north", "short", false}, {"west", "other", true},
			{"north", strings.Repeat("x", maxShort), true}, {"north", strings.Repeat("x", maxShort+1), false},
		} {
			doc, short, err := w.nodes[c.node].putLocal(strings.NewReader(c.content), new(bytes.Buffer))
			if err != nil || doc.Hash != hashOf(c.content) || (short != nil) != c.unasked {
				t.Errorf("case %d: %+v, %d bytes to send, %v", i, doc, len(short), err)
			}
		}
		north, west, longest := w.nodes["north"], w.nodes["west"], strings.Repeat("y", maxShort)
		if err := north.send(t.Context(), "west", fax.Document{Hash: hashOf(longest)}, []byte("altered")).wait(t.Context()); !errors.Is(err, errRefused) || west.cfg.Store.Has(hashOf(longest)) {
			t.Errorf("content that does not match its hash: %v", err)
		}
		if err := north.send(t.Context(), "west", fax.Document{Hash: hashOf(longest)}, []byte(longest)).wait(t.Context()); err != nil || !west.cfg.Store.Has(hashOf(longest)) {
			t.Errorf("the longest short document: %v", err)
		}
	})
}
