// Package gossip broadcasts messages between nodes and detects node failures, using
// hashicorp/memberlist.
//
// Packets are encrypted with the cluster's gossip key and sent over UDP, or over the peer
// port if UDP is blocked. Streams use the mutually authenticated peer port. Gossip is not
// authoritative: a holder of the key is trusted only about liveness, line states and
// address books, and only members' names are accepted.
package gossip

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
)

// Limits.
const (
	MaxBroadcast = 1200 // bytes; memberlist would silently never send a message too large for a packet
	maxQueued    = 4096 // outgoing broadcasts; the oldest are dropped and repaired by the next state exchange
	maxInbox     = 1024 // received messages awaiting Merge; further ones are dropped and repaired likewise
)

// Intervals and timeouts.
const (
	pushPullInterval = 10 * time.Second // full state exchange with one peer, which repairs missed broadcasts
	rejoinInterval   = 3 * time.Second  // between attempts to contact unseen members
	rejoinBatch      = 3                // members contacted per attempt
	leaveTimeout     = 2 * time.Second  // for announcing that this node is leaving
	streamTimeout    = 10 * time.Second
	reclaimTime      = time.Second // before a dead node's name may reappear at another address
)

// Streams provides gossip connections on the peer port.
type Streams interface {
	net.Listener
	// DialNode connects to a member by name.
	DialNode(ctx context.Context, node string) (net.Conn, error)
}

// Packets is a UDP socket, normally a *net.UDPConn.
type Packets interface {
	ReadFromUDPAddrPort(b []byte) (n int, from netip.AddrPort, err error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (n int, err error)
	Close() error
}

// Config configures a Gossip.
type Config struct {
	Name      string
	Cluster   string         // authenticated with each packet
	Keys      [][]byte       // 32 bytes each; the first encrypts, all decrypt
	Advertise netip.AddrPort // where other nodes send packets
	Packets   Packets        // closed by Close
	Streams   Streams        // closed by Close
	Detour    Streams        // carries packets when UDP is blocked; optional; closed by Close

	// Peers returns the host:port of every other member, or "" where it is unknown.
	Peers func() map[string]string
	// Resolve returns the IP address and port for a host:port with a host name. It must not
	// block. If nil, only members with numeric addresses are contacted.
	Resolve func(addr string) (netip.AddrPort, bool)
	// Claim is called with each address that gossip reports for a member. It must not block,
	// and may be nil.
	Claim func(node, addr string)
	// Meta receives the value that a node, which may be this one, has passed to SetMeta. It must
	// not block, and may be nil.
	Meta func(node string, meta []byte)
	// Handlers serves requests that arrive through Call, by method.
	Handlers map[string]Handler
	// Member reports whether node is a cluster member.
	Member func(node string) bool
	// State returns the full state for an exchange. Merge applies a broadcast or a peer's
	// state. Alive is called when a node goes up or down and must not block.
	State  func() []byte
	Merge  func(message []byte)
	Alive  func(node string, alive bool)
	Links  *connectivity.Table // may be nil
	Logger *slog.Logger
	// Warn logs warnings that unauthenticated packets can trigger, and must be
	// rate-limited. If nil, Logger is used, at one per second with a burst of ten.
	Warn func(what string, args ...any)
}

// Gossip is a running member of the gossip pool.
type Gossip struct {
	cfg     Config
	list    *memberlist.Memberlist
	ring    *memberlist.Keyring
	queue   memberlist.TransmitLimitedQueue
	routes  *routes
	calls   *calls
	inbox   chan []byte
	meta    atomic.Value // []byte
	nodes   atomic.Int64
	dropped atomic.Int64
	ctx     context.Context
	cancel  context.CancelFunc
	work    sync.WaitGroup
	once    sync.Once
}

// Open starts gossip. Until Close, it keeps contacting members that are not known to be
// alive.
func Open(cfg Config) (*Gossip, error) {
	if len(cfg.Keys) == 0 {
		return nil, errors.New("cannot start the gossip protocol: no encryption key given") // memberlist would send plaintext
	}
	g := &Gossip{cfg: cfg, inbox: make(chan []byte, maxInbox), routes: &routes{to: map[string]*route{}}, calls: newCalls()}
	g.routes.addrs.refresh(cfg)
	g.ctx, g.cancel = context.WithCancel(context.Background())
	g.queue.NumNodes = func() int { return int(g.nodes.Load()) }
	tr := newTransport(cfg, g.routes)
	mc := memberlist.DefaultLANConfig()
	g.queue.RetransmitMult = mc.RetransmitMult
	mc.Name = cfg.Name
	mc.Label = cfg.Cluster
	ring, err := memberlist.NewKeyring(cfg.Keys, cfg.Keys[0])
	if err != nil {
		g.cancel()
		return nil, fmt.Errorf("cannot start the gossip protocol: %w", err)
	}
	g.ring, mc.Keyring = ring, ring
	mc.EnableCompression = false // not worth exposing a decompressor to the network
	mc.PushPullInterval = 0      // see pushPull
	mc.DeadNodeReclaimTime = reclaimTime
	mc.TCPTimeout = streamTimeout
	mc.RequireNodeNames = true
	mc.BindAddr, mc.BindPort = cfg.Advertise.Addr().String(), int(cfg.Advertise.Port())
	mc.AdvertisePort = mc.BindPort
	mc.Transport = tr
	mc.Delegate, mc.Events, mc.Alive = (*delegate)(g), (*delegate)(g), (*delegate)(g)
	mc.Logger = newLogger(cfg.Logger, cfg.Warn)
	tr.start()
	list, err := memberlist.Create(mc)
	if err != nil {
		g.cancel()
		tr.Shutdown()
		return nil, fmt.Errorf("cannot start the gossip protocol: %w", err)
	}
	g.list = list
	g.work.Go(g.merge)
	g.work.Go(g.rejoin)
	g.work.Go(g.pushPull)
	g.work.Go(g.refreshAddresses)
	if cfg.Detour != nil {
		g.work.Go(g.probeLoop)
	}
	return g, nil
}

// SetKeys replaces the gossip keys. Outgoing messages are encrypted with the first key;
// incoming ones must use one of the keys.
func (g *Gossip) SetKeys(keys [][]byte) error {
	if len(keys) == 0 {
		return errors.New("cannot set the gossip encryption keys: none given")
	}
	for _, k := range keys {
		if err := g.ring.AddKey(k); err != nil {
			return fmt.Errorf("cannot add a gossip encryption key: %w", err)
		}
	}
	// Move the keys to be removed to the end of the ring. Removing any other key would
	// modify the slice under a concurrent decryption.
	for _, k := range slices.Backward(keys) {
		if err := g.ring.UseKey(k); err != nil {
			return fmt.Errorf("cannot activate a gossip encryption key: %w", err)
		}
	}
	for _, k := range slices.Backward(slices.Clone(g.ring.GetKeys())[len(keys):]) {
		if err := g.ring.RemoveKey(k); err != nil {
			return fmt.Errorf("cannot remove a gossip encryption key: %w", err)
		}
	}
	return nil
}

// Broadcast queues a message for all nodes. It replaces any queued message with the same
// name.
//
// A message may miss a node even if no packet is lost: memberlist attaches it to the next few
// packets, whatever their destination, and those include the probes of a blocked UDP port.
// Callers repeat their messages or repair the gap.
func (g *Gossip) Broadcast(name string, message []byte) error {
	if len(message) > MaxBroadcast {
		return fmt.Errorf("gossip broadcast %q too large for one packet: %d bytes, limit %d", name, len(message), MaxBroadcast)
	}
	g.queue.QueueBroadcast(&broadcast{name, message})
	g.queue.Prune(maxQueued)
	return nil
}

// SetMeta publishes up to 512 bytes about this node, which also reach nodes that start later.
func (g *Gossip) SetMeta(meta []byte) {
	g.meta.Store(meta)
	_ = g.list.UpdateNode(time.Nanosecond) // only the wait for the broadcast times out
}

// Waiting returns the number of broadcasts queued for transmission or retransmission.
func (g *Gossip) Waiting() int { return g.queue.NumQueued() }

// Dropped returns the number of received messages dropped because the inbox was full.
func (g *Gossip) Dropped() int64 { return g.dropped.Load() }

// merge processes the received gossip messages that NotifyMsg has queued.
func (g *Gossip) merge() {
	for {
		select {
		case msg := <-g.inbox:
			if len(msg) > 0 && msg[0] == callTag {
				g.receiveFragment(msg)
			} else {
				g.cfg.Merge(msg)
			}
		case <-g.ctx.Done():
			return
		}
	}
}

// Leave announces that this node is shutting down, so that peers need not wait for failure
// detection.
func (g *Gossip) Leave() error {
	if err := g.list.Leave(leaveTimeout); err != nil {
		return fmt.Errorf("leave gossip: %w", err)
	}
	return nil
}

// Close stops gossip. Unless Leave was called first, peers see a crash.
func (g *Gossip) Close() error {
	var err error
	g.once.Do(func() {
		g.cancel()
		err = g.list.Shutdown() // closes the transport
		g.work.Wait()
	})
	if err != nil {
		return fmt.Errorf("stop gossip: %w", err)
	}
	return nil
}

type broadcast struct {
	name    string
	message []byte
}

func (b *broadcast) Name() string    { return b.name }
func (b *broadcast) Message() []byte { return b.message }
func (b *broadcast) Finished()       {}
func (b *broadcast) Invalidates(other memberlist.Broadcast) bool {
	o, ok := other.(*broadcast)
	return ok && o.name == b.name
}

// delegate implements memberlist's callbacks. They run under memberlist's locks and in its
// receive loop, so they must not block or call memberlist.
type delegate Gossip

func (d *delegate) NodeMeta(int) []byte {
	meta, _ := d.meta.Load().([]byte)
	return meta
}

func (d *delegate) NotifyMsg(msg []byte) {
	select {
	case d.inbox <- append([]byte(nil), msg...): // memberlist reuses msg
	default:
		d.dropped.Add(1)
	}
}

func (d *delegate) GetBroadcasts(overhead, limit int) [][]byte {
	return d.queue.GetBroadcasts(overhead, limit)
}

func (d *delegate) LocalState(bool) []byte { return d.cfg.State() }

func (d *delegate) MergeRemoteState(state []byte, _ bool) { d.cfg.Merge(state) }

var errNotMember = errors.New("not a member of this cluster")

// NotifyAlive rejects nodes that are not members.
func (d *delegate) NotifyAlive(n *memberlist.Node) error {
	if n.Name == d.cfg.Name {
		return nil
	}
	if !d.cfg.Member(n.Name) {
		return fmt.Errorf("node %q: %w", n.Name, errNotMember)
	}
	if d.cfg.Claim != nil {
		d.cfg.Claim(n.Name, n.Address())
	}
	return nil
}

func (d *delegate) NotifyJoin(n *memberlist.Node) {
	d.nodes.Add(1)
	if n.Name != d.cfg.Name {
		d.routes.add(n.Name, n.Address())
	}
	d.NotifyUpdate(n)
	d.notify(n, true)
}

func (d *delegate) NotifyLeave(n *memberlist.Node) {
	d.nodes.Add(-1)
	d.routes.remove(n.Name)
	d.notify(n, false)
}

func (d *delegate) NotifyUpdate(n *memberlist.Node) {
	if d.cfg.Meta != nil {
		d.cfg.Meta(n.Name, n.Meta)
	}
}

func (d *delegate) notify(n *memberlist.Node, alive bool) {
	if n.Name != d.cfg.Name {
		d.cfg.Alive(n.Name, alive)
	}
}
