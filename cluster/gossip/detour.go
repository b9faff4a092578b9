package gossip

import (
	"bufio"
	"context"
	"encoding/binary"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Firewalls often pass TCP but block UDP. memberlist then sees every node as alive, through
// its TCP probes, while its broadcasts are lost. So each live node is also probed over UDP
// only. If those probes fail but TCP works, packets for that node take a detour over TCP
// until UDP recovers.

// Parameters of the UDP probe.
const (
	probeInterval   = 8 * time.Second
	pingInterval    = 900 * time.Millisecond
	probePings      = 5 // attempts per probe, to tolerate packet loss
	maxFailedProbes = 3 // consecutive failures before the detour starts: 29 seconds at most, 61 on a thin link
)

// detourQueue is the number of packets queued per detour. Further packets are dropped.
const detourQueue = 256

// routes records how packets reach each live node. It is safe for concurrent use.
type routes struct {
	addrs addresses

	mu sync.Mutex
	to map[string]*route
}

type route struct {
	addr     string // UDP address
	failures int    // consecutive failed probes
	detour   chan []byte
	end      context.CancelFunc // stops the detour; nil if there is none
}

// add records a node's UDP address, replacing any earlier one.
func (w *routes) add(node, addr string) {
	w.remove(node)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.to[node] = &route{addr: addr}
}

func (w *routes) remove(node string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if old := w.to[node]; old != nil && old.end != nil {
		old.end()
	}
	delete(w.to, node)
}

// divert queues a packet for the TCP fallback to node. It returns false if node is reached
// over UDP.
func (w *routes) divert(node string, packet []byte) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	to := w.to[node]
	if to == nil || to.end == nil {
		return false
	}
	select {
	case to.detour <- append([]byte(nil), packet...): // memberlist reuses the buffer
	default:
	}
	return true
}

// recordProbe records whether a UDP probe reached node. It returns begin=true if packets to
// node should switch to TCP, and ended=true if they have just switched back to UDP.
func (w *routes) recordProbe(node string, probed *route, reached bool) (begin, ended bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.to[node] != probed {
		return false, false // the node has left
	}
	if !reached {
		probed.failures++
		return probed.end == nil && probed.failures >= maxFailedProbes, false
	}
	probed.failures = 0
	if probed.end == nil {
		return false, false
	}
	probed.end()
	probed.end, probed.detour = nil, nil
	return false, true
}

// startDetour diverts a node's packets to the detour channel, to be sent over TCP. cancel is
// called when UDP works again. It returns false if the node has left.
func (w *routes) startDetour(node string, nodeRoute *route, detour chan []byte, cancel context.CancelFunc) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.to[node] != nodeRoute {
		return false
	}
	nodeRoute.detour, nodeRoute.end = detour, cancel
	return true
}

// Detours returns the UDP addresses of the nodes that are unreachable over UDP. Their
// packets are sent over TCP.
func (g *Gossip) Detours() map[string]string {
	g.routes.mu.Lock()
	defer g.routes.mu.Unlock()
	all := map[string]string{}
	for node, w := range g.routes.to {
		if w.end != nil {
			all[node] = g.routes.addrs.of(node, w.addr)
		}
	}
	return all
}

func (g *Gossip) probeLoop() {
	tick := time.NewTicker(probeInterval)
	defer tick.Stop()
	for round := 0; ; round++ {
		select {
		case <-tick.C:
		case <-g.ctx.Done():
			return
		}
		skips := g.cfg.Links.Skips(g.cfg.Name, slices.Collect(maps.Keys(g.routes.addrs.all())), round, 1)
		g.routes.mu.Lock()
		all := maps.Clone(g.routes.to)
		maps.DeleteFunc(all, func(node string, to *route) bool { return to.failures == 0 && skips[node] })
		g.routes.mu.Unlock()
		var looks sync.WaitGroup
		for node, to := range all {
			looks.Go(func() { g.probe(node, to) })
		}
		looks.Wait()
	}
}

// Ping reports whether a member responds over UDP, even if it is not known to be alive. It
// takes a few seconds to fail.
func (g *Gossip) Ping(node string) bool {
	addr := g.routes.addrs.of(node, "")
	return addr != "" && g.ping(node, addr)
}

// ping accepts a late response to any of its packets. memberlist's own ping allows only for a LAN.
func (g *Gossip) ping(node, addr string) bool {
	key, arrived, end := g.calls.begin(node)
	defer end()
	to, echo := memberlist.Address{Addr: udpOnly(addr).String(), Name: node}, fragment{kindEcho, key.id, 0, 1, g.cfg.Name, nil}
	for try := 0; try < probePings && g.ctx.Err() == nil; try++ {
		_ = g.list.SendToAddress(to, echo.encode()) // like any lost packet
		select {
		case <-arrived:
			return true
		case <-time.After(pingInterval):
		case <-g.ctx.Done():
		}
	}
	return false
}

func (g *Gossip) probe(node string, to *route) {
	begin, ended := g.routes.recordProbe(node, to, g.ping(node, g.routes.addrs.of(node, to.addr)))
	if ended {
		g.cfg.Logger.Info("UDP traffic to the other node works again", "peer", node, "addr", to.addr)
	}
	if !begin || g.ctx.Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(g.ctx, streamTimeout)
	defer cancel()
	conn, err := g.cfg.Detour.DialNode(ctx, node)
	if err != nil {
		return // TCP fails too; memberlist will notice
	}
	leading, end := context.WithCancel(g.ctx)
	packets := make(chan []byte, detourQueue)
	if !g.routes.startDetour(node, to, packets, end) {
		end()
		conn.Close()
		return
	}
	g.work.Go(func() { g.runDetour(leading, node, conn, packets) })
	g.cfg.Logger.Warn("UDP to or from a peer is blocked; falling back to TCP, which is slower: allow UDP on the cluster port in both directions in all firewalls",
		"peer", node, "open", "UDP "+to.addr)
}

// runDetour forwards gossip packets to node over TCP until ctx is done, reconnecting after
// errors.
func (g *Gossip) runDetour(ctx context.Context, node string, conn net.Conn, packets <-chan []byte) {
	for err := error(nil); ; {
		if err == nil {
			writePackets(ctx, conn, packets)
		}
		if pause.For(ctx, time.Second) != nil {
			return
		}
		dialling, cancel := context.WithTimeout(ctx, streamTimeout)
		conn, err = g.cfg.Detour.DialNode(dialling, node) // packets may be dropped meanwhile
		cancel()
	}
}

// writePackets writes packets, each with a two-byte length prefix, until the connection
// fails or ctx is done.
func writePackets(ctx context.Context, conn net.Conn, packets <-chan []byte) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	for {
		select {
		case packet := <-packets:
			frame := append(binary.BigEndian.AppendUint16(nil, uint16(len(packet))), packet...)
			_ = conn.SetWriteDeadline(time.Now().Add(streamTimeout)) // on a closed connection the Write fails too
			if _, err := conn.Write(frame); err != nil {
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// udpOnly is an address that bypasses the TCP fallback.
type udpOnly string

const udpOnlySuffix = "/udp" // follows the port

func (s udpOnly) String() string { return string(s) + udpOnlySuffix }

// acceptDetours accepts TCP connections that carry peers' packets.
func (t *transport) acceptDetours() {
	for {
		conn, err := t.cfg.Detour.Accept()
		if err != nil {
			return
		}
		t.work.Go(func() { t.readPackets(conn) })
	}
}

func (t *transport) readPackets(conn net.Conn) {
	over := make(chan struct{})
	defer close(over)
	t.work.Go(func() {
		select {
		case <-t.done:
		case <-over:
		}
		conn.Close()
	})
	from := bufio.NewReaderSize(conn, maxPacket)
	for {
		var head [2]byte
		if _, err := io.ReadFull(from, head[:]); err != nil {
			return
		}
		length := binary.BigEndian.Uint16(head[:])
		if length > maxPacket {
			return // larger than any memberlist packet
		}
		packet := make([]byte, length)
		if _, err := io.ReadFull(from, packet); err != nil {
			return
		}
		t.deliver(&memberlist.Packet{Buf: packet, From: conn.RemoteAddr(), Timestamp: time.Now()})
	}
}

// send sends a packet to dst over UDP, or over TCP if UDP is blocked.
func (t *transport) send(packet []byte, dst memberlist.Address) (time.Time, error) {
	if addr, ok := strings.CutSuffix(dst.Addr, udpOnlySuffix); ok {
		return t.WriteTo(packet, addr)
	}
	if t.routes.divert(dst.Name, packet) {
		return time.Now(), nil
	}
	return t.WriteTo(packet, t.routes.addrs.of(dst.Name, dst.Addr))
}
