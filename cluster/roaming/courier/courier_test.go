package courier

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

type handler = func(ctx context.Context, from string, body []byte) ([]byte, error)

// testCluster is a set of nodes with lossy broadcasts and links that can be cut.
type testCluster struct {
	t     *testing.T
	dir   string
	names []string
	nodes map[string]*testNode

	mu   sync.Mutex
	lost float64
	ring bool            // broadcasts reach only the next node
	cut  map[string]bool // partitioned nodes

	carried map[string]int // bytes of requests and responses on each thin link, by site
}

type testNode struct {
	*Courier
	store   *roaming.Store
	answers map[string]handler

	mu      sync.Mutex
	changed int
	alarms  []string
}

func newTestCluster(t *testing.T, lost float64, names ...string) *testCluster {
	w := &testCluster{t: t, dir: t.TempDir(), names: names, nodes: map[string]*testNode{}, lost: lost, cut: map[string]bool{}}
	w.carried = map[string]int{}
	for _, name := range names {
		store, err := roaming.Open(filepath.Join(w.dir, name), name)
		if err != nil {
			t.Fatal(err)
		}
		w.nodes[name] = &testNode{store: store, answers: map[string]handler{}}
	}
	for _, name := range names {
		n := w.nodes[name]
		others := func() (others []string) {
			for _, other := range names {
				if other != name && w.linked(name, other) {
					others = append(others, other)
				}
			}
			return others
		}
		n.Courier = Open(Config{Name: name, Store: n.store, Others: others, Members: others, Call: w.from(name), Broadcast: w.broadcaster(name),
			Place:   placeByName,
			Changed: func(keys []roaming.Key) { n.mu.Lock(); n.changed += len(keys); n.mu.Unlock() },
			Alarm:   func(what, _, _ string) { n.mu.Lock(); n.alarms = append(n.alarms, what); n.mu.Unlock() },
			Logger:  slog.New(slog.DiscardHandler)})
		w.mu.Lock()
		n.Handle(func(method string, f handler) { n.answers[method] = f })
		w.mu.Unlock()
	}
	return w
}

func (w *testCluster) close() {
	for _, n := range w.nodes {
		n.Close()
		n.store.Close()
	}
}

func (w *testCluster) linked(a, b string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.cut[a] && !w.cut[b]
}

func (w *testCluster) isolate(node string, alone bool) {
	w.mu.Lock()
	w.cut[node] = alone
	w.mu.Unlock()
}

func (w *testCluster) from(name string) func(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	return func(ctx context.Context, node, method string, body []byte) ([]byte, error) {
		time.Sleep(5 * time.Millisecond) // network latency
		if !w.linked(name, node) {
			return nil, errors.New("nobody there")
		}
		w.mu.Lock()
		serve := w.nodes[node].answers[method]
		w.mu.Unlock()
		if serve == nil {
			return nil, fax.Errorf(fax.Unsupported, "unknown request")
		}
		response, err := serve(ctx, name, body)
		time.Sleep(w.carry(name, node, len(body)+len(response)))
		return response, cmp.Or(err, ctx.Err())
	}
}

func (w *testCluster) broadcaster(name string) func(string, []byte) error {
	return func(_ string, message []byte) error {
		if len(message) > MaxNews {
			return errors.New("it does not fit a packet")
		}
		for i, other := range w.names {
			w.mu.Lock()
			before := w.names[(i+len(w.names)-1)%len(w.names)]
			is := rand.Float64() >= w.lost && (!w.ring || before == name) && other != name && !w.cut[name] && !w.cut[other]
			w.mu.Unlock()
			if is {
				w.nodes[other].Hear(bytes.Clone(message))
			}
		}
		return nil
	}
}

func edit(id, field, value string) roaming.Edit {
	return roaming.Edit{Key: roaming.Key{Kind: roaming.Shared, Owner: "all", ID: id}, Set: map[string]string{field: value}}
}

// have reports whether an entry on a node has the given values.
func (w *testCluster) have(node, id string, want ...string) bool {
	r, _, err := w.nodes[node].store.Get(edit(id, "", "").Key)
	if err != nil {
		w.t.Fatal(err)
	}
	for i := 0; i < len(want); i += 2 {
		if r.Cells[want[i]].Value != want[i+1] {
			return false
		}
	}
	return true
}

// awaitConverged waits, in virtual time, until all nodes have the same records.
func (w *testCluster) awaitConverged(within time.Duration) {
	w.t.Helper()
	for end := time.Now().Add(within); ; time.Sleep(within / 100) {
		all := map[string]bool{}
		for _, n := range w.nodes {
			d, _, err := n.store.Digests()
			if err != nil {
				w.t.Fatal(err)
			}
			all[string(d)] = true
		}
		if len(all) == 1 {
			return
		}
		if time.Now().After(end) {
			w.t.Fatalf("after %v there are %d different states", within, len(all))
		}
	}
}

func (w *testCluster) write(node string, edits ...roaming.Edit) {
	w.t.Helper()
	if err := w.nodes[node].Write(edits...); err != nil {
		w.t.Fatal(err)
	}
}

// An update that fits in a packet arrives without a request. A larger one is fetched soon.
func TestBroadcast(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 0, "east", "north", "west")
		defer w.close()
		w.write("north", edit("1", "name", "Anna"))
		synctest.Wait()
		if !w.have("east", "1", "name", "Anna") || !w.have("west", "1", "name", "Anna") {
			t.Error("news that fits is not taken in")
		}
		var many []roaming.Edit
		for i := range 800 {
			many = append(many, edit(fmt.Sprint("m", i), "note", strings.Repeat("x", 900)))
		}
		w.write("north", many...)
		w.awaitConverged(time.Second)
		synctest.Wait()
		n := w.nodes["east"]
		if n.mu.Lock(); n.changed != 801 {
			t.Errorf("it is told of %d changes", n.changed)
		}
		n.mu.Unlock()
		w.nodes["east"].Hear([]byte{First, 9, 9})
		w.nodes["east"].Hear(bytes.Repeat([]byte{First}, MaxNews+1))
		if err := w.nodes["west"].Erase(roaming.Shared, "all"); err != nil {
			t.Fatal(err)
		}
		w.awaitConverged(time.Second)
		if n, err := w.nodes["east"].store.Count(roaming.Shared, "all"); n != 0 || err != nil {
			t.Errorf("%d entries are left: %v", n, err)
		}
	})
}

// Anti-entropy recovers from the loss of half of all broadcasts.
func TestLoss(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 0.5, "a", "b", "c", "d", "e")
		defer w.close()
		for i := range 40 {
			w.write(w.names[i%5], edit(fmt.Sprint(i%7), fmt.Sprint("f", i%3), fmt.Sprint(i)))
			time.Sleep(50 * time.Millisecond)
		}
		w.awaitConverged(3 * time.Minute)
	})
}

// An update is forwarded, once, to nodes that the writer cannot reach.
func TestForwarding(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 0, "a", "b", "c", "d", "e")
		defer w.close()
		w.ring = true
		w.write("b", edit("1", "name", "Anna"))
		synctest.Wait()
		if !w.have("a", "1", "name", "Anna") {
			t.Error("news is not passed on")
		}
	})
}

// An update whose broadcast is lost entirely arrives within three seconds.
func TestRepeatAnnouncement(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 1, "east", "north", "west")
		defer w.close()
		w.write("north", edit("1", "name", "Anna"))
		w.mu.Lock()
		w.lost = 0
		w.mu.Unlock()
		w.awaitConverged(3 * time.Second)
	})
}

// Both sides of a partition accept writes and converge afterwards.
func TestIsland(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 0, "east", "north", "west")
		defer w.close()
		w.write("north", edit("1", "name", "Anna"))
		w.awaitConverged(time.Second)
		w.isolate("west", true)
		w.write("west", edit("1", "fax", "1"), edit("2", "name", "Bo"))
		w.write("east", edit("1", "note", "ward 3"), edit("1", "name", "Anne"))
		time.Sleep(time.Hour)
		if w.have("north", "2", "name", "Bo") || !w.have("north", "1", "name", "Anne") {
			t.Error("an island is none")
		}
		w.isolate("west", false)
		for _, name := range w.names {
			w.nodes[name].Alive(map[bool]string{true: "west", false: "north"}[name != "west"])
		}
		w.awaitConverged(2 * time.Second)
		if !w.have("west", "1", "name", "Anne", "fax", "1", "note", "ward 3") || !w.have("east", "2", "name", "Bo") {
			t.Error("an edit is lost")
		}
	})
}

// A node that was offline for a year gets all new records and resurrects no deleted ones.
func TestLongOffline(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 0, "north", "west")
		defer w.close()
		w.write("north", edit("1", "name", "Anna"), edit("2", "name", "Bo"))
		w.awaitConverged(time.Second)
		w.isolate("west", true)
		w.write("north", roaming.Edit{Key: edit("1", "", "").Key, Drop: true})
		w.write("west", edit("3", "name", "Cy"))
		// The only members are the reachable nodes, so the tombstone is purged once those
		// have it.
		time.Sleep(roaming.KeepGone + 3*time.Hour)
		if p, err := w.nodes["north"].store.Page(time.Now(), roaming.Ask{}); err != nil || !p.Cut {
			t.Fatalf("the deletion is not forgotten: %v", err)
		}
		w.isolate("west", false)
		w.awaitConverged(time.Minute)
		if !w.have("west", "1", "name", "") || !w.have("north", "2", "name", "Bo", "name", "Bo") || !w.have("north", "3", "name", "Cy") {
			t.Error("something has come back, or is lost")
		}
	})
}

// A node with a large clock offset raises an alarm. It rejects writes while ahead but
// accepts them while behind.
func TestClock(t *testing.T) {
	t.Parallel() // disk-bound
	for _, c := range []struct {
		by   time.Duration
		want fax.Kind
	}{{-time.Hour, fax.Unavailable}, {-6 * time.Second, fax.Unavailable}, {time.Hour, fax.Internal}} {
		synctest.Test(t, func(t *testing.T) {
			w := newTestCluster(t, 0, "east", "north", "west")
			defer w.close()
			n := w.nodes["north"]
			n.Clock(c.by)
			n.Clock(c.by) // no second alarm
			err := n.Write(edit("1", "name", "Anna"))
			if (err != nil) != (c.want == fax.Unavailable) || err != nil && (fax.KindOf(err) != c.want || !strings.Contains(err.Error(), "ahead")) {
				t.Errorf("the others are at %v: %v", c.by, err)
			}
			if n.mu.Lock(); len(n.alarms) != 1 || n.alarms[0] != "clock-wrong" {
				t.Errorf("the others are at %v: alarms %q", c.by, n.alarms)
			}
			n.mu.Unlock()
			n.Clock(time.Second)
			if err := n.Write(edit("1", "name", "Anna")); err != nil {
				t.Errorf("the clock is nearly right again: %v", err)
			}
		})
	}
}

func TestNodesTakeTurnsWithOneThatHasComeUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 1, "a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l")
		defer w.close()
		returned, others := w.nodes["a"], w.names[1:]
		askedAfter := func(d time.Duration) int {
			time.Sleep(d)
			returned.Courier.mu.Lock()
			defer returned.Courier.mu.Unlock()
			return len(returned.seen)
		}
		for _, name := range others {
			w.nodes[name].Alive("a")
		}
		if early, all := askedAfter(250*time.Millisecond), askedAfter(2750*time.Millisecond); early == len(others) || all != len(others) {
			t.Errorf("of %d nodes, %d asked at once and %d within three seconds", len(others), early, all)
		}
	})
}
