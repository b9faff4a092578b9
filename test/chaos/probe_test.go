//go:build linux

package main

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/test/ground"
)

// startProbe returns a test cluster of one node, and a probe of that node that is not yet running.
func startProbe(t *testing.T) (*clienttest.Cluster, *probe) {
	c := clienttest.Start(t, "n1")
	c.Desk.AddPerson(adminName, adminPassword, fax.Administrator)
	p := &probe{name: "n1", number: 1, addr: c.Addrs()[0], options: trusting(), history: newHistory()}
	t.Cleanup(p.disconnect)
	return c, p
}

func TestProbeKeepsSession(t *testing.T) {
	cluster, p := startProbe(t)
	reconnect := func() (sessionID string) {
		t.Helper()
		p.disconnect()
		c, err := p.connect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return c.Session().ID
	}
	first := reconnect()
	if reconnect() != first {
		t.Error("the probe logged in again after a lost connection")
	}

	p.disconnect()
	cluster.Desk.Void(adminName)
	if _, err := p.connect(t.Context()); fax.KindOf(err) != fax.BadLogin {
		t.Fatalf("resuming a revoked session: got %v, want a refusal", err)
	}
	if reconnect() == first {
		t.Error("the probe kept a revoked session")
	}
}

func TestProbeCountsOnlyCommittedWrites(t *testing.T) {
	cluster, p := startProbe(t)
	c, err := p.connect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cluster.Desk.Fail(wire.CmdPutDialRule, fax.Errorf(fax.Unavailable, "no quorum"))
	for want := range 2 { // the first is refused
		p.write(t.Context(), c, fax.DialRule{Prefix: "07", Node: p.name})
		if got := len(p.history.writes); got != want {
			t.Errorf("attempt %d: %d writes are recorded, want %d", want+1, got, want)
		}
	}
}

// slowConn delays every write by more than probeTime while slow is set.
type slowConn struct {
	net.Conn
	slow *atomic.Bool
}

func (c slowConn) Write(data []byte) (int, error) {
	if c.slow.Load() {
		time.Sleep(probeTime + probeEvery)
	}
	return c.Conn.Write(data)
}

// TestProbeCountsSlowWrites checks that a cluster that commits slowly does not count as unavailable.
func TestProbeCountsSlowWrites(t *testing.T) {
	ground.Long(t)
	_, p := startProbe(t)
	var slow atomic.Bool
	p.options.Dial = func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := dialBriefly(ctx, addr)
		return slowConn{conn, &slow}, err
	}
	if _, err := p.connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	slow.Store(true)

	ctx, stop := context.WithTimeout(t.Context(), 2*requestTimeout)
	defer stop()
	go func() {
		defer stop()
		defer slow.Store(false)
		for writes := 0; writes == 0 && pause(ctx, probeEvery); {
			p.history.add(func(h *history) { writes = len(h.writes) })
		}
	}()
	p.run(ctx)
	if len(p.history.writes) == 0 {
		t.Error("no write is recorded")
	}
}
