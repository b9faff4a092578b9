package feed

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// noPeers is the consensus.Stream of a single node.
type noPeers struct{ closed chan struct{} }

func (n noPeers) Accept() (net.Conn, error) {
	<-n.closed
	return nil, net.ErrClosed
}

func (n noPeers) Dial(string, time.Duration) (net.Conn, error) {
	return nil, errors.New("nobody there")
}

func (n noPeers) Close() error {
	close(n.closed)
	return nil
}

// openFeed returns the feed of a one-node cluster whose ledger has the given number of
// notes.
func openFeed(t *testing.T, notes int) *Feed {
	t.Helper()
	dir := t.TempDir()
	l, err := ledger.Open(filepath.Join(dir, "ledger.db"), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	node, err := consensus.Open(consensus.Config{
		Name:    "north",
		Dir:     filepath.Join(dir, "raft"),
		Machine: consensus.OverLedger(l),
		Stream:  noPeers{make(chan struct{})},
		Logger:  slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { node.Close() })
	if err := node.Bootstrap(); err != nil {
		t.Fatal(err)
	}
	for leads := range node.Leadership() {
		if leads {
			break
		}
	}
	for i := range notes {
		data, err := ledger.Encode(ledger.Note{Activity: fax.Activity{At: 1, Who: "clerk", What: fmt.Sprint(t.Name(), " ", notes, " ", i)}})
		if err == nil {
			_, err = node.Apply(t.Context(), data)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	f := Open(Config{Name: "north", Agreement: node, Ledger: l, Listener: idleListener{make(chan struct{})}, Others: func() []string { return nil }, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(func() { f.Close() })
	return f
}

// idleListener is a listener that never accepts a connection.
type idleListener struct{ closed chan struct{} }

func (d idleListener) Accept() (net.Conn, error) {
	<-d.closed
	return nil, net.ErrClosed
}

func (d idleListener) Addr() net.Addr { return nil }

func (d idleListener) Close() error {
	close(d.closed)
	return nil
}

// If the log has been compacted, a snapshot is sent. It replaces a ledger with a different
// history.
func TestSnapshotFallback(t *testing.T) {
	from, to := openFeed(t, 20), openFeed(t, 3)
	for _, c := range []struct {
		why  string
		feed func(net.Conn) error
	}{
		{"entries", func(conn net.Conn) error { _, err := from.sendAfter(conn, 1); return err }},
		{"state", func(conn net.Conn) error { _, err := from.sendSnapshot(conn); return err }},
	} {
		near, far := net.Pipe()
		fed := make(chan error, 1)
		go func() {
			fed <- c.feed(far)
			far.Close()
		}()
		var failure error
		for failure == nil {
			var kind byte
			var content []byte
			if kind, content, failure = receive(near, new(upstream)); failure == nil && c.why == "state" {
				failure = to.handleFrame(near, kind, content)
			}
		}
		if err := <-fed; err != nil {
			t.Errorf("%s: %v, %v", c.why, err, failure)
		}
	}
	index, chain := from.cfg.Ledger.Applied()
	if gotIndex, gotChain := to.cfg.Ledger.Applied(); gotIndex != index || gotChain != chain {
		t.Errorf("fed with the whole it stands at %d, not %d", gotIndex, index)
	}
}

// A follower receives the leader's name, the entries it lacks and then new entries.
func TestFollowerIsFed(t *testing.T) {
	from := openFeed(t, 5)
	near, far := net.Pipe()
	fed := make(chan error, 1)
	go func() { fed <- from.serveFollower(far) }()
	if err := peer.WriteFrame(near, binary.BigEndian.AppendUint64(nil, 0)); err != nil {
		t.Fatal(err)
	}
	var follower upstream
	got := uint64(0)
	for index, _ := from.cfg.Ledger.Applied(); got < index; {
		kind, content, err := receive(near, new(upstream))
		if err != nil {
			t.Fatal(err)
		}
		switch kind {
		case kindStatus:
			follower.update(&status{Leader: "north"})
		case kindBatch:
			entries, err := decodeEntries(content)
			if err != nil {
				t.Fatal(err)
			}
			got = entries[len(entries)-1].Index
		default:
			t.Fatalf("a frame of kind %q", kind)
		}
	}
	if n, fresh := follower.current(); !fresh || n.Leader != "north" {
		t.Errorf("told %+v, %v", n, fresh)
	}
	near.Close()
	if err := <-fed; err == nil {
		t.Error("a follower that has gone is fed on")
	}
}

func TestFrames(t *testing.T) {
	entries := []consensus.Entry{{Index: 1, Data: []byte("one")}, {Index: 1 << 40, Data: nil}, {Index: 3, Data: bytes.Repeat([]byte{7}, consensus.MaxCommand)}}
	got, err := decodeEntries(encodeEntries(entries))
	if err != nil || len(got) != len(entries) {
		t.Fatalf("%d entries, %v", len(got), err)
	}
	for i := range got {
		if got[i].Index != entries[i].Index || !bytes.Equal(got[i].Data, entries[i].Data) {
			t.Errorf("entry %d: %+v", i, got[i])
		}
	}
	for why, bad := range map[string][]byte{
		"cut":      encodeEntries(entries[:1])[:13],
		"head":     {0, 0, 0},
		"too long": encodeEntries([]consensus.Entry{{Index: 1, Data: make([]byte, consensus.MaxCommand+1)}}),
		"too many": bytes.Repeat(encodeEntries([]consensus.Entry{{Index: 1}}), maxBatch+1),
		"a lie":    {0, 0, 0, 0, 0, 0, 0, 1, 0xff, 0xff, 0xff, 0xff, 1},
	} {
		if _, err := decodeEntries(bad); !errors.Is(err, errFrame) {
			t.Errorf("%s: %v", why, err)
		}
	}
}

// A malformed frame ends the feed on either side.
func TestMalformedFrames(t *testing.T) {
	f := openFeed(t, 1)
	for why, frame := range map[string][]byte{"nothing": {}, "an unknown kind": {'x'}, "no JSON": {kindStatus, '{'},
		"no leader": []byte("n{}"), "half an entry": {kindBatch, 1}, "no snapshot": append([]byte{kindSnapshot}, "noise"...)} {
		near, far := net.Pipe()
		go func() {
			if peer.WriteFrame(far, frame) == nil {
				_ = send(far, kindSnapshot, nil)
			}
			far.Close()
		}()
		kind, content, err := receive(near, new(upstream))
		if err == nil {
			err = f.handleFrame(near, kind, content)
		}
		if err == nil {
			t.Errorf("%s is taken", why)
		}
		near.Close()
	}
	near, far := net.Pipe()
	defer near.Close()
	go func() { _ = peer.WriteFrame(near, []byte("not eight bytes")) }() // the write may be cut short
	if err := f.serveFollower(far); err == nil {
		t.Error("a hello that is none is answered")
	}
	if err := f.cfg.Agreement.(*consensus.Node).Err(); err != nil {
		t.Errorf("the node has failed: %v", err)
	}
}

// A catch-up is paced to its end, and a follower that is up to date is not.
func TestBatchClass(t *testing.T) {
	class := pace.Foreground
	for i, c := range []struct {
		lag  uint64
		size int
		want pace.Class
	}{
		{maxBatch + 1, maxPart, pace.Background},
		{10, maxPart, pace.Background},
		{1, 500, pace.Foreground},
		{10, maxPart, pace.Foreground},
	} {
		class = batchClass(class, c.lag, c.size)
		if class != c.want {
			t.Errorf("batch %d has class %d, want %d", i, class, c.want)
		}
	}
}
