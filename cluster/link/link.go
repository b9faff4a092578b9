// Package link diagnoses why peers are unreachable and works around path MTU black holes.
//
// A peer that does not respond is probed, and the diagnosis appears in the status report.
// If only large packets are lost, this node switches to small TCP segments for that peer.
package link

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/path"
	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Probe timing and limits.
const (
	probeInterval         = 10 * time.Second
	handshakeRounds       = 4  // rounds over which every responsive member gets a new handshake
	maxHandshakesPerRound = 3  // a handshake costs a millisecond
	coldStride            = 18 // rounds between the checks of minor links, if each needs a handshake
	maxConcurrentProbes   = 8
	connectTimeout        = 3 * time.Second
	confirmAfter          = 6 * time.Second // longer than a stopping node waits for its last dial
)

// Obstacle classifies why a peer is unreachable.
type Obstacle int

// Kinds of obstacle.
const (
	Nothing    Obstacle = iota
	Silence             // no response at the address
	Refusal             // the peer responds but does not accept this node as a member
	Stranger            // another service responds, or the peer has a different key
	BadAddress          // the peer's name cannot be resolved, or it advertises a wrong address
	NoTCP               // the peer responds over UDP only
)

// Hindrance is the diagnosis for an unreachable peer.
type Hindrance struct {
	What Obstacle
	Addr string
	Why  string
}

// Config holds the node's identity and its access to peers.
type Config struct {
	ID      *peer.Identity
	Site    string
	Network peer.Network
	Real    bool // Network is the host's real network
	Members *members.Book

	// Resolving wraps each network that is dialled, to resolve host names. It may be nil.
	Resolving func(peer.Network) peer.Network
	Starved   func() bool // reports whether this process gets too little processor time; required if Real

	Others func() []string // live peers
	Ask    func(ctx context.Context, nodes []string, wait time.Duration) map[string]position.Position
	AskOne func(ctx context.Context, node string) (position.Position, error)
	Ping   func(node string) bool // reports whether node responds over UDP
	Links  *connectivity.Table    // may be nil
	Logger *slog.Logger

	// Dialled receives the outcome of each routine handshake; see peer.Config. It may be nil.
	Dialled func(node string, begun time.Time, direct bool, err error)
}

// Links tracks the state of the routes to peers. It is safe for concurrent use.
type Links struct {
	cfg Config

	narrowPaths

	mu    sync.Mutex
	found map[string]Hindrance // by node
}

// New returns a monitor of the connections to other nodes. Call Run to start it.
func New(cfg Config) *Links {
	if cfg.Resolving == nil {
		cfg.Resolving = func(n peer.Network) peer.Network { return n }
	}
	cfg.Network = cfg.Resolving(cfg.Network)
	return &Links{cfg: cfg, found: map[string]Hindrance{}, narrowPaths: narrowPaths{paths: map[string]narrowPath{}, wake: make(chan struct{}, 1)}}
}

// Hinders returns the last known reason why node is unreachable.
func (l *Links) Hinders(node string) Hindrance {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.found[node]
}

func (l *Links) set(node string, h Hindrance) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if h.What == NoTCP && l.found[node].What != NoTCP {
		l.cfg.Logger.Warn("the other node responds over UDP but not over TCP; open the TCP port in the firewall", "peer", node, "addr", h.Addr)
	}
	if l.found[node] = h; h.What == Nothing {
		delete(l.found, node)
	}
}

// forget drops the recorded connection problems of former members.
func (l *Links) forget(isMember func(string) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.found, func(node string, _ Hindrance) bool { return !isMember(node) })
}

// Run diagnoses unreachable members and probes for MTU problems until ctx is done.
func (l *Links) Run(ctx context.Context) {
	var suspects sync.WaitGroup
	defer suspects.Wait()
	suspects.Go(func() { l.probeSuspects(ctx) })
	for round, turn := 0, 0; pause.For(ctx, probeInterval) == nil; round++ {
		others, alive := l.cfg.Members.Others(), l.cfg.Others()
		major, minor := l.cfg.Links.Split(l.cfg.ID.Name, others)
		skips := l.cfg.Links.Skips(l.cfg.ID.Name, others, round, minorStride(minor))
		asked := slices.DeleteFunc(slices.Clone(others), func(node string) bool {
			return skips[node] && slices.Contains(alive, node) && l.Hinders(node).What == Nothing
		})
		responses := l.cfg.Ask(ctx, asked, position.Wait)
		var probes sync.WaitGroup
		slots := make(chan struct{}, maxConcurrentProbes)
		probe := func(do func()) {
			slots <- struct{}{}
			probes.Go(func() { do(); <-slots })
		}
		for _, node := range asked {
			if _, answers := responses[node]; answers {
				l.set(node, Hindrance{})
				continue // an existing connection may still fail for large transfers; see below
			}
			probe(func() { l.set(node, confirm(ctx, func() Hindrance { return l.diagnose(ctx, node) })) })
		}
		member := func(name string) bool { return slices.Contains(others, name) }
		l.forget(member)
		for addr, n := range l.due(member, time.Now()) {
			probe(func() {
				if err := l.handshake(ctx, l.cfg.Network, n.node); err == nil && l.setNarrow(addr, narrowPath{}) {
					l.cfg.Logger.Info("large packets reach the other node again", "peer", n.node, "addr", addr)
				} else if err != nil {
					n.probed = time.Now()
					l.setNarrow(addr, n)
				}
			})
		}
		for range min((len(major)+handshakeRounds-1)/handshakeRounds, maxHandshakesPerRound) {
			turn++
			i, lap := turn%len(major), turn/len(major)
			node := major[i]
			if l.cfg.Links.Spares(l.cfg.ID.Name, node, lap+i) { // not all nodes in the same lap
				continue
			}
			addr, _, _ := l.cfg.Members.Locate(node)
			if _, answers := responses[node]; (answers || !slices.Contains(asked, node)) && l.segment(addr) == 0 {
				probe(func() {
					begun := time.Now()
					err := l.handshake(ctx, l.cfg.Network, node)
					if l.cfg.Dialled != nil {
						l.cfg.Dialled(node, begun, true, err)
					}
					if path.Swallowed(err) {
						l.probeMTU(ctx, node, addr)
					}
				})
			}
		}
		probes.Wait()
	}
}

// minorStride returns the number of rounds from one turn of minor links to the next. If a lap outlasts
// the pooled connections, each check needs a handshake, which costs as much as seven checks.
func minorStride(minor []string) int {
	if time.Duration(connectivity.Lap(minor))*probeInterval < peer.ReuseTime {
		return 1
	}
	return coldStride
}

// handshake connects to a member over the given network, authenticates it and disconnects.
func (l *Links) handshake(ctx context.Context, network peer.Network, node string) error {
	addr, fingerprint, _ := l.cfg.Members.Locate(node)
	conn, err := peer.DialNode(ctx, network, l.cfg.ID, addr, node, fingerprint, peer.Request)
	if err == nil {
		conn.Close()
	}
	return err
}

// confirm repeats a diagnosis whose remedy is to join again. A peer that is just stopping closes
// connections as one does that has removed this node.
func confirm(ctx context.Context, diagnose func() Hindrance) Hindrance {
	h := diagnose()
	if (h.What == Refusal || h.What == Stranger) && pause.For(ctx, confirmAfter) == nil {
		return diagnose()
	}
	return h
}

func (l *Links) diagnose(ctx context.Context, node string) Hindrance {
	addr, _, ok := l.cfg.Members.Locate(node)
	if !ok {
		return Hindrance{}
	}
	h := Hindrance{Addr: addr}
	connecting, cancel := context.WithTimeout(ctx, connectTimeout)
	raw, err := l.cfg.Network.Dial(connecting, addr)
	cancel()
	if err != nil {
		h.What, h.Why = Silence, err.Error()
		if dns := (*net.DNSError)(nil); errors.As(err, &dns) {
			h.What = BadAddress
		} else if l.cfg.Ping(node) {
			h.What = NoTCP
		}
		return h
	}
	raw.Close()
	err = l.handshake(ctx, l.cfg.Network, node)
	switch {
	case err == nil:
		if _, err := l.cfg.AskOne(ctx, node); err != nil && ctx.Err() == nil {
			h.What, h.Why = obstacleOf(err), err.Error()
		}
	case !path.Swallowed(err):
		h.What, h.Why = Stranger, err.Error()
	default:
		h.What, h.Why = Silence, err.Error()
		l.probeMTU(ctx, node, addr)
	}
	return h
}

// obstacleOf classifies the error of an RPC to a peer that accepts connections. A peer that
// does not consider this node a member closes the connection; an overloaded one times out.
func obstacleOf(err error) Obstacle {
	switch {
	case errors.Is(err, peer.ErrUnsent), errors.Is(err, context.DeadlineExceeded):
		return Silence
	case errors.Is(err, peer.ErrUnanswered):
		return Refusal
	}
	return Nothing
}

// Around returns the live peers that could relay traffic to node: first those at a third site,
// then those at the target's site, then those at the local site. In each group, the best connected
// come first.
func (l *Links) Around(node string) []string {
	there, _ := l.cfg.Members.Find(node)
	rank := func(name string) int {
		switch n, _ := l.cfg.Members.Find(name); n.Site {
		case l.cfg.Site:
			return 2
		case there.Site:
			return 1
		}
		return 0
	}
	others := l.cfg.Others()
	rand.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] }) // spread the load
	slices.SortStableFunc(l.cfg.Links.BestFirst(others), func(a, b string) int { return rank(a) - rank(b) })
	return others
}
