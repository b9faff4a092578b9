// Package trunks runs a node's SIP trunks as part of the cluster.
//
// A Set opens and reopens the trunks as their settings change, shares their lessons and diagnoses
// them. Its Supervisor decides which node registers.
//
// Lines with the same trunk name share one account. The ledger lists those lines and names the
// holder, the one node that registers. The other nodes poll the holder and replace it with a
// compare-and-set in the ledger. Only elapsed time is compared, never clocks.
//
// In a partition, each side registers once. The nodes without a quorum agree on that without the
// ledger: a node stands in unless it reaches a working one that ranks before it. After the merge,
// it withdraws as soon as the holder works.
package trunks

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/lines"
)

// Method is the RPC with which a node polls a holder. The request is the trunk's name.
const Method rpc.Method[[]byte, []byte] = "trunk-service"

// Cluster gives access to the other nodes.
type Cluster interface {
	Trunks() ([]ledger.Trunk, error)
	Propose(ctx context.Context, c ledger.Command) (ledger.Result, error)
	// Fresh returns nil once the local ledger has everything committed before the call.
	Fresh(ctx context.Context) error
	// Alone reports whether this node has no quorum.
	Alone() (since time.Time, alone bool)
	// Alive returns the nodes that can be reached, and are connected to the leader if there is one.
	Alive() []string
	// Rejected reports whether the other nodes no longer accept this one as a member.
	Rejected() bool
	Call(ctx context.Context, node, method string, body []byte) ([]byte, error)
}

// Config configures Start. All fields are required.
type Config struct {
	Node    string
	Cluster Cluster
	// InService reports whether the node can take calls on a line.
	InService func(line string) bool
	// SetState publishes the state of a line.
	SetState func(line string, state lines.TrunkState)
	// SetDisplaced receives whether a line dials although its registration is refused.
	SetDisplaced func(line string, displaced bool)
	// Refused reports whether the server did not permit the last call of a line.
	Refused func(line string) bool
	Log     *slog.Logger
}

// Supervisor keeps the registrations and states of a node's trunks up to date.
type Supervisor struct {
	cfg     Config
	running context.Context // ends with Close
	stop    context.CancelFunc
	done    sync.WaitGroup
	changed chan struct{} // signalled by Announce

	mu      sync.Mutex
	members map[string]*member // by line name
}

// Start starts a Supervisor. A node without trunks needs one too, to remove its former trunks
// from the ledger.
func Start(cfg Config) *Supervisor {
	ctx, stop := context.WithCancel(context.Background())
	s := &Supervisor{cfg: cfg, running: ctx, stop: stop, changed: make(chan struct{}, 1), members: map[string]*member{}}
	s.done.Go(func() {
		for {
			select {
			case <-s.changed:
				s.announce(ctx)
			case <-ctx.Done():
				return
			}
		}
	})
	return s
}

// Add starts supervising the trunk of a line.
func (s *Supervisor) Add(line string, t linekind.Trunk) {
	ctx, cancel := context.WithCancel(s.running)
	var done sync.WaitGroup
	m := &member{Config: &s.cfg, line: line, trunk: t, info: t.Info(), stop: func() { cancel(); done.Wait() }}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.members[line] = m
	done.Go(func() { m.run(ctx) })
	s.done.Go(done.Wait)
}

// Remove is like Close for one line.
func (s *Supervisor) Remove(line string) {
	s.all()[line].stop()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.members, line)
}

// Announce updates the ledger's list of this node's lines in the background. Call it after a series
// of Add and Remove.
func (s *Supervisor) Announce() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

func (s *Supervisor) all() map[string]*member {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.members)
}

// Close gives up the registrations, so that other nodes take over at once. It does not close the
// trunks.
func (s *Supervisor) Close() {
	s.stop()
	s.done.Wait()
}

// Handle serves the RPC named by the constant Method. It responds with this node's ability to take
// calls on the SIP trunk name.
func (s *Supervisor) Handle(_ context.Context, _ string, name []byte) ([]byte, error) {
	for _, m := range s.all() {
		if m.info.Name == string(name) {
			return []byte(m.service()), nil
		}
	}
	return []byte(resting), nil
}

// announce stores this node's lines in the ledger, and returns when that is done.
func (s *Supervisor) announce(ctx context.Context) {
	for {
		c := ledger.SetTrunkLines{Node: s.cfg.Node}
		for line, m := range s.all() {
			c.Lines = append(c.Lines, ledger.TrunkLine{Trunk: m.info.Name, Node: c.Node, Line: line, Channels: m.info.Channels})
		}
		if stored, err := s.cfg.Cluster.Trunks(); err == nil && (lists(stored, c) || s.cfg.propose(ctx, c) == nil) {
			return
		}
		if pause.For(ctx, interval) != nil {
			return
		}
	}
}

// lists reports whether stored already lists exactly the lines in c for c's node.
func lists(stored []ledger.Trunk, c ledger.SetTrunkLines) bool {
	found := 0
	for _, t := range stored {
		for _, l := range t.Lines {
			if l.Node != c.Node {
				continue
			}
			if found++; !slices.Contains(c.Lines, l) {
				return false
			}
		}
	}
	return found == len(c.Lines)
}

func (c *Config) propose(ctx context.Context, command ledger.Command) error {
	ctx, cancel := context.WithTimeout(ctx, rpc.Limit(c.Cluster, "", askTimeout))
	defer cancel()
	r, err := c.Cluster.Propose(ctx, command)
	if err == nil && r.Err != nil {
		return r.Err
	}
	return err
}
