package consensus

import (
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/delay"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/hashicorp/raft"
)

// Stream provides authenticated connections between nodes. Nodes are dialled by name,
// because their addresses can change at any time.
type Stream interface {
	// Accept returns the next incoming stream.
	Accept() (net.Conn, error)
	// Dial opens a stream to a node.
	Dial(node string, timeout time.Duration) (net.Conn, error)
	// Close unblocks Accept.
	Close() error
}

// transport is Raft's network transport over a Stream, with ordered heartbeats and commit
// notification.
type transport struct {
	*raft.NetworkTransport
	streams   *streams
	notifier  *commitNotifier
	acks      *ackTracker
	responses *responseTimes

	catchUpClass func(raft.ServerID) pace.Class
	secondTurn   *atomic.Pointer[time.Time] // see awaitSecondTurn
}

func newTransport(cfg Config, log *logger) transport {
	s := newStreams(cfg.Stream, cfg.Name)
	t := transport{streams: s, NetworkTransport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream:          s,
		MaxPool:         maxPool,
		MaxRPCsInFlight: 1, // no pipelining: a follower that stalls in a pipeline is never served again (hashicorp/raft#612)
		Timeout:         cfg.Timeouts.Stream,
		Logger:          log,
	})}
	t.TimeoutScale = minTransferBytes
	t.responses = &responseTimes{peers: map[raft.ServerID]*delay.Window{}}
	t.catchUpClass = func(raft.ServerID) pace.Class { return pace.Foreground }
	t.acks = newAckTracker()
	t.secondTurn = new(atomic.Pointer[time.Time])
	t.notifier = newCommitNotifier(t.acks.wrap(t.NetworkTransport.AppendEntries))
	return t
}

func (t transport) AppendEntries(id raft.ServerID, at raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	send := func() error { return t.notifier.forward(id, at, q, a) }
	if len(q.Entries) > 0 { // the duration depends on the size
		t.streams.classes.Store(at, t.classOf(id, q))
		return send()
	}
	return t.responses.measure(id, send)
}

// minTransferBytes is how much of a snapshot must be transferred per Timeouts.Stream. A 64
// kbit/s connection suffices.
const minTransferBytes = 32 << 10

// SetHeartbeatHandler ignores the handler, so that heartbeats go through Raft's main loop.
// Otherwise a new leader's heartbeat could raise the term while the loop still acts as leader,
// and two nodes could permanently hold different commands at the same index and term
// (hashicorp/raft#695).
func (transport) SetHeartbeatHandler(func(raft.RPC)) {}

// Close does nothing. Raft calls it at every shutdown, but the connections must survive a
// restart of Raft.
func (transport) Close() error { return nil }

// shut closes all streams and waits for their readers.
func (t transport) shut() error {
	t.notifier.close()
	err := t.NetworkTransport.Close()
	t.CloseStreams()
	t.streams.cut()
	t.streams.busy.Wait()
	t.notifier.busy.Wait()
	return err
}

// nodeAddr is a node name used as a net.Addr.
type nodeAddr string

func (nodeAddr) Network() string  { return "faxmesh" }
func (a nodeAddr) String() string { return string(a) }

// streams adapts a Stream to raft.StreamLayer. It tracks open connections, because Raft's
// transport leaves accepted ones open, and can still dial, after it is closed.
type streams struct {
	Stream
	name    nodeAddr
	classes sync.Map // see outgoing

	mu      sync.Mutex
	open    map[net.Conn]bool // true for accepted connections
	muted   bool              // outgoing connections are blocked
	blocked map[reason]bool   // reasons for which traffic is blocked
	end     chan struct{}     // closed when traffic is blocked
	busy    sync.WaitGroup    // counts open accepted connections
	ended   chan struct{}     // signals that an accepted connection has ended
}

// reason is a cause for blocking traffic.
type reason int

const (
	byFence reason = iota // the node has failed or is suspended
	byEnd                 // Raft is shutting down
)

func newStreams(s Stream, name string) *streams {
	return &streams{Stream: s, name: nodeAddr(name), open: map[net.Conn]bool{}, blocked: map[reason]bool{}, end: make(chan struct{}), ended: make(chan struct{}, 1)}
}

func (s *streams) Addr() net.Addr { return s.name }

// Dial opens a connection to a node. It gives up at once if traffic is blocked while it
// dials.
func (s *streams) Dial(node raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	s.mu.Lock()
	end, muted := s.end, s.muted
	s.mu.Unlock()
	if muted || s.isCut() {
		return nil, net.ErrClosed
	}
	type result struct {
		conn net.Conn
		err  error
	}
	dialled := make(chan result, 1)
	go func() {
		conn, err := s.Stream.Dial(string(node), timeout)
		dialled <- result{conn, err}
	}()
	select {
	case r := <-dialled:
		if r.err != nil {
			return nil, r.err
		}
		return s.keep(outgoing{r.conn, node, &s.classes}, false)
	case <-end:
		go func() {
			if r := <-dialled; r.err == nil {
				_ = r.conn.Close() // unused
			}
		}()
		return nil, net.ErrClosed
	}
}

func (s *streams) Accept() (net.Conn, error) {
	for {
		conn, err := s.Stream.Accept()
		if err != nil {
			return nil, err
		}
		if kept, err := s.keep(conn, true); err == nil {
			return kept, nil
		} // otherwise traffic is blocked, possibly only for now
	}
}

func (s *streams) isCut() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.blocked) > 0
}

func (s *streams) keep(conn net.Conn, accepted bool) (net.Conn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.blocked) > 0 || s.muted && !accepted {
		_ = conn.Close() // unused
		return nil, net.ErrClosed
	}
	s.open[conn] = accepted
	if accepted {
		s.busy.Add(1)
	}
	return &stream{Conn: conn, from: s, accepted: accepted}, nil
}

// block stops all traffic until unblock is called with the same reason.
func (s *streams) block(why reason) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.blocked) == 0 {
		close(s.end)
	}
	s.blocked[why] = true
	for conn := range s.open {
		_ = conn.SetDeadline(time.Unix(1, 0)) // takes effect immediately, even if Close is slow
	}
	for conn := range s.open {
		_ = conn.Close() // the connection's user gets the error
	}
	clear(s.open)
}

// unblock removes one reason for blocking traffic. Traffic resumes when none is left.
func (s *streams) unblock(why reason) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.blocked[why] {
		return
	}
	delete(s.blocked, why)
	if len(s.blocked) == 0 {
		s.end = make(chan struct{})
	}
}

// mute blocks or unblocks this node's outgoing Raft requests. Incoming requests are still accepted
// and wait to be handled: rejecting them would make the leader back off, and delay catching up.
func (s *streams) mute(muted bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.muted = muted
	for conn, accepted := range s.open {
		if muted && !accepted {
			_ = conn.Close() // the connection's user gets the error
		}
	}
}

// cut blocks all Raft traffic after a disk failure, until mend is called.
func (s *streams) cut()  { s.block(byFence) }
func (s *streams) mend() { s.unblock(byFence) }

// stream is a tracked connection. Its user must still close it, even if streams has already
// done so.
type stream struct {
	net.Conn
	from     *streams
	accepted bool
	once     sync.Once
}

func (c *stream) Close() error {
	err := c.Conn.Close()
	c.once.Do(func() {
		c.from.mu.Lock()
		delete(c.from.open, c.Conn)
		c.from.mu.Unlock()
		if c.accepted {
			c.from.busy.Done()
			select {
			case c.from.ended <- struct{}{}:
			default:
			}
		}
	})
	return err
}

// Nobody returns a placeholder Raft network layer for a node without peers.
func Nobody() Stream { return nobody{make(chan struct{})} }

type nobody struct{ done chan struct{} }

func (n nobody) Accept() (net.Conn, error) {
	<-n.done
	return nil, net.ErrClosed
}

func (n nobody) Close() error {
	select {
	case <-n.done:
	default:
		close(n.done)
	}
	return nil
}

func (n nobody) Dial(string, time.Duration) (net.Conn, error) {
	return nil, errors.New("no other nodes")
}
