package replica

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/peer"
)

// countingDialer records the connections it dials.
type countingDialer struct {
	dial func(context.Context, string) (net.Conn, error)
	mu   sync.Mutex
	made []net.Conn
}

func (c *countingDialer) Dial(ctx context.Context, node string) (net.Conn, error) {
	conn, err := c.dial(ctx, node)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.made = append(c.made, conn)
	return conn, err
}

// pair starts two nodes and counts north's connections to south.
func (w *testCluster) pair(t *testing.T) (north *node, dialled *countingDialer) {
	t.Helper()
	w.start(t, 2, "north", "south")
	north = w.nodes["north"]
	dialled = &countingDialer{dial: w.dial}
	north.cfg.Dial = dialled.Dial
	return north, dialled
}

func putOne(t *testing.T, n *node, content string) {
	t.Helper()
	if _, copies, err := n.Put(t.Context(), bytes.NewReader([]byte(content))); err != nil || copies != 2 {
		t.Fatalf("%q: %d copies, %v", content, copies, err)
	}
}

// One connection carries successive uploads, downloads and queries.
func TestConnIsReused(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north, dialled := w.pair(t)
		for _, content := range []string{"one", "two", "one", ""} {
			putOne(t, north, content)
		}
		doc, err := w.nodes["south"].cfg.Store.Put(bytes.NewReader([]byte("of the south")))
		if err != nil {
			t.Fatal(err)
		}
		if err := north.receive(t.Context(), north.cfg.Store, "south", newTransfer(doc.Hash, fetching, "", 0)); err != nil {
			t.Fatal(err)
		}
		if has, err := north.query(t.Context(), opHas, "south", []string{doc.Hash}); err != nil || !has[0] {
			t.Fatal(has, err)
		}
		if len(dialled.made) != 1 {
			t.Errorf("%d connections were dialled", len(dialled.made))
		}
	})
}

// A pooled connection closed by a restarted node is replaced.
func TestDeadConnIsReplaced(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north, dialled := w.pair(t)
		putOne(t, north, "before")
		south := w.nodes["south"]
		south.Replica.mu.Lock()
		for conn := range south.serving {
			conn.Close()
		}
		south.Replica.mu.Unlock()
		putOne(t, north, "after")
		if len(dialled.made) != 2 {
			t.Errorf("%d connections were dialled", len(dialled.made))
		}
	})
}

// A refusal is a response: the operation is not retried and the connection is not reused.
func TestRefusalIsNotRetried(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north, dialled := w.pair(t)
		putOne(t, north, "before")
		w.nodes["south"].full.Store(true)
		_, copies, err := north.Put(t.Context(), strings.NewReader("refused"))
		if copies != 1 || err != nil || len(dialled.made) != 1 {
			t.Errorf("%d copies over %d connections, %v", copies, len(dialled.made), err)
		}
		w.nodes["south"].full.Store(false)
		putOne(t, north, "after")
		if len(dialled.made) != 2 {
			t.Errorf("%d connections were dialled", len(dialled.made))
		}
	})
}

// Idle connections do not block new ones.
func TestIdleConnsAreEvicted(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north, _ := w.pair(t)
		ask := append([]byte{opHas}, make([]byte, hashLen)...)
		for i := range maxServing + 10 {
			conn, err := w.dial(t.Context(), "south")
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			if err := peer.WriteFrame(conn, ask); err != nil {
				t.Fatal(err)
			}
			if code, _, err := readResponse(conn); err != nil || code != codeDone {
				t.Fatalf("connection %d: %d, %v", i+1, code, err)
			}
		}
		putOne(t, north, "there is room")
		south := w.nodes["south"]
		south.Replica.mu.Lock()
		defer south.Replica.mu.Unlock()
		if len(south.serving) > maxServing {
			t.Errorf("%d connections are served", len(south.serving))
		}
	})
}

// Pooled connections are limited in number and lifetime, and are closed with the Replica.
func TestPoolLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := connPool{idle: map[string][]*idleConn{}}
		closed := func(c net.Conn) bool {
			return errors.Is(c.SetDeadline(time.Time{}), io.ErrClosedPipe)
		}
		var all []net.Conn
		for range maxIdle + 1 {
			here, there := net.Pipe()
			defer there.Close()
			all = append(all, here)
			l.put("south", here)
		}
		if !closed(all[maxIdle]) || len(l.idle["south"]) != maxIdle {
			t.Errorf("%d are kept", len(l.idle["south"]))
		}
		if got := l.take("south"); got != all[maxIdle-1] || l.take("west") != nil {
			t.Error("not the one used last")
		}
		time.Sleep(idleTime)
		synctest.Wait()
		if len(l.idle) != 0 || !closed(all[0]) || closed(all[maxIdle-1]) || l.take("south") != nil {
			t.Errorf("%d are kept for too long", len(l.idle["south"]))
		}
		l.put("south", all[maxIdle-1])
		l.close()
		if !closed(all[maxIdle-1]) {
			t.Error("one outlives the end")
		}
		late, there := net.Pipe()
		defer there.Close()
		if l.put("south", late); !closed(late) {
			t.Error("one is kept after the end")
		}
	})
}
