package link

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/path"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// reprobeInterval is the time between checks whether full-size packets pass again.
const reprobeInterval = 2 * time.Minute

// narrowPath is a network path that drops large packets.
type narrowPath struct {
	node      string
	segment   int       // TCP segment size that works
	since     time.Time // when small segments were first used
	confirmed bool      // confirmed by a probe
	probed    time.Time
}

// narrowPaths holds the network paths that need small TCP segments. It is safe for
// concurrent use.
type narrowPaths struct {
	mu    sync.Mutex
	paths map[string]narrowPath // by address
	wake  chan struct{}         // signals a new suspected path
}

// segment returns the maximum segment size for addr, or 0 for the default.
func (n *narrowPaths) segment(addr string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.paths[addr].segment
}

// setNarrow stores the TCP segment size for addr; 0 restores the default. It reports
// whether the change should be logged.
func (n *narrowPaths) setNarrow(addr string, p narrowPath) (changed bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	was := n.paths[addr]
	if p.segment == 0 {
		delete(n.paths, addr)
		return was.confirmed
	}
	if p.since = was.since; p.since.IsZero() {
		p.since = time.Now()
	}
	n.paths[addr] = p
	return p.confirmed && (!was.confirmed || was.segment != p.segment)
}

// suspect records that addr seems reachable only with small packets.
func (n *narrowPaths) suspect(node, addr string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, known := n.paths[addr]; known {
		return
	}
	n.paths[addr] = narrowPath{node: node, segment: path.Least, since: time.Now()}
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// due returns the network paths whose known MTU problem is due for another probe. It drops
// paths to non-members.
func (n *narrowPaths) due(isMember func(string) bool, now time.Time) map[string]narrowPath {
	n.mu.Lock()
	defer n.mu.Unlock()
	maps.DeleteFunc(n.paths, func(_ string, w narrowPath) bool { return !isMember(w.node) })
	due := maps.Clone(n.paths)
	maps.DeleteFunc(due, func(_ string, w narrowPath) bool { return !w.confirmed || now.Sub(w.probed) < reprobeInterval })
	return due
}

// suspected returns the paths with a suspected but unprobed MTU problem.
func (n *narrowPaths) suspected() map[string]narrowPath {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := maps.Clone(n.paths)
	maps.DeleteFunc(all, func(_ string, w narrowPath) bool { return w.confirmed })
	return all
}

// Since returns, for each peer with an MTU problem, when this node switched to small TCP
// segments.
func (n *narrowPaths) Since() map[string]time.Time {
	n.mu.Lock()
	defer n.mu.Unlock()
	since := make(map[string]time.Time, len(n.paths))
	for _, w := range n.paths {
		since[w.node] = w.since
	}
	return since
}

// Warnings returns a warning for each confirmed MTU problem.
func (l *Links) Warnings() (warnings []string) {
	l.narrowPaths.mu.Lock()
	defer l.narrowPaths.mu.Unlock()
	for _, addr := range slices.Sorted(maps.Keys(l.paths)) {
		if n := l.paths[addr]; n.confirmed {
			warnings = append(warnings, fmt.Sprintf("large packets get lost between node %s and %s, at %s: %s. "+
				"Until this is fixed, the nodes use small packets",
				l.cfg.ID.Name, n.node, addr, path.Advice(n.segment)))
		}
	}
	return warnings
}

// Network returns a network that dials with smaller TCP segments for peers with MTU problems.
func (l *Links) Network() peer.Network { return adaptiveNetwork{l.cfg.Network, l} }

type adaptiveNetwork struct {
	peer.Network
	links *Links
}

func (f adaptiveNetwork) Dial(ctx context.Context, addr string) (net.Conn, error) {
	if s := f.links.segment(addr); s > 0 {
		return f.links.cfg.Resolving(Small(s)).Dial(ctx, addr)
	}
	return f.Network.Dial(ctx, addr)
}

// Small is the host's network with TCP segments limited to the given size.
type Small int

// Listen always fails: this network only dials.
func (Small) Listen(string) (net.Listener, error) { return nil, errors.ErrUnsupported }

// Dial opens a TCP connection with a reduced segment size.
func (s Small) Dial(ctx context.Context, addr string) (net.Conn, error) {
	return path.Dialer(int(s)).DialContext(ctx, "tcp", addr)
}

// Narrow returns the hook that switches peer connections to small TCP segments after MTU
// problems, or nil on a simulated network.
func (l *Links) Narrow() peer.Narrow {
	if !l.cfg.Real {
		return nil
	}
	return l
}

// Small returns a network that dials with TCP segments small enough for any path.
func (l *Links) Small() peer.Network { return l.cfg.Resolving(Small(path.Least)) }

// Suspect makes connections to node use small TCP segments until a probe shows whether
// large packets are really lost.
func (l *Links) Suspect(node string) {
	if addr, _, ok := l.cfg.Members.Locate(node); ok {
		l.suspect(node, addr)
	}
}

func (l *Links) probeSuspects(ctx context.Context) {
	for {
		select {
		case <-l.wake:
		case <-ctx.Done():
			return
		}
		var probes sync.WaitGroup
		for addr, n := range l.suspected() {
			probes.Go(func() {
				if !l.probeMTU(ctx, n.node, addr) && ctx.Err() == nil {
					l.setNarrow(addr, narrowPath{})
				}
			})
		}
		probes.Wait()
	}
}

// probeMTU reports whether a peer's connections stall because large packets are lost.
func (l *Links) probeMTU(ctx context.Context, node, addr string) bool {
	if !l.cfg.Real || l.cfg.Starved() { // handshakes of a starved process time out at any size
		return false
	}
	segment := path.Widest(ctx, func(ctx context.Context, segment int) bool {
		return l.handshake(ctx, l.cfg.Resolving(Small(segment)), node) == nil
	})
	if segment == 0 || !path.Swallowed(l.handshake(ctx, l.cfg.Network, node)) { // the peer was only slow
		return false
	}
	control, cancel := context.WithTimeout(ctx, peer.HandshakeTime/2)
	defer cancel()
	if l.handshake(control, Small(segment), node) != nil || l.cfg.Starved() { // small packets fare no better
		return false
	}
	if l.setNarrow(addr, narrowPath{node: node, segment: segment, confirmed: true, probed: time.Now()}) {
		l.cfg.Logger.Warn("large packets get lost on the path to a peer (MTU black hole); switching to small packets", "peer", node, "addr", addr, "segment", segment, "do", path.Advice(segment))
	}
	return true
}
