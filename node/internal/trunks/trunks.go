// Package trunks runs a node's SIP trunks as part of the cluster.
//
// Lines with the same trunk name share one account. The ledger lists those lines and names the
// holder, the one node that registers. The holder confirms its lease with a read barrier, which
// writes nothing, and gives up the registration if it cannot. The other nodes poll the holder and
// replace it with a compare-and-set in the ledger. Only elapsed time is compared, never clocks.
package trunks

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/lines"
)

// Method is the RPC with which a node polls a holder. The request is the trunk's name.
const Method = "trunk-service"

// Cluster gives access to the other nodes.
type Cluster interface {
	Trunks() ([]ledger.Trunk, error)
	Propose(ctx context.Context, c ledger.Command) (ledger.Result, error)
	// Fresh returns nil once the local ledger has everything committed before the call.
	Fresh(ctx context.Context) error
	// Understood reports whether all members support c.
	Understood(c ledger.Command) bool
	// Alone reports whether this node has no quorum.
	Alone() (since time.Time, alone bool)
	// Indispensable reports whether the other nodes cannot form a quorum without this one.
	Indispensable() bool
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
	// SetRefusal receives the response with which a line's trunk refuses all outgoing calls, or "".
	SetRefusal func(line, response string)
	Log        *slog.Logger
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
	done.Go(func() { m.watchRefusals(ctx) })
	s.done.Go(done.Wait)
}

// Remove is like Close for one line.
func (s *Supervisor) Remove(line string) {
	s.all()[line].stop()
	s.cfg.SetRefusal(line, "")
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

func (m *member) service() service {
	switch err := m.trunk.Err(); {
	case !m.InService(m.line):
		return resting
	case errors.Is(err, linekind.ErrConnecting):
		return connecting
	case err != nil:
		return faulty
	}
	return serving
}

// announce stores this node's lines in the ledger, and returns when that is done.
func (s *Supervisor) announce(ctx context.Context) {
	for warned := false; ; {
		c := ledger.SetTrunkLines{Node: s.cfg.Node}
		for line, m := range s.all() {
			c.Lines = append(c.Lines, ledger.TrunkLine{Trunk: m.info.Name, Node: c.Node, Line: line, Channels: m.info.Channels})
		}
		if s.cfg.Cluster.Understood(c) {
			if stored, err := s.cfg.Cluster.Trunks(); err == nil && (lists(stored, c) || s.cfg.propose(ctx, c) == nil) {
				return
			}
		} else if len(c.Lines) == 0 {
			return
		} else if !warned {
			warned = true
			s.cfg.Log.Warn("SIP trunks are not shared until all nodes are upgraded: each node registers and counts channels on its own")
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
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	r, err := c.Cluster.Propose(ctx, command)
	if err == nil && r.Err != nil {
		return r.Err
	}
	return err
}

// member is one of this node's lines on a trunk.
type member struct {
	*Config
	line  string
	trunk linekind.Trunk
	info  linekind.TrunkInfo
	stop  func() // ends the goroutines of the member, and waits for them

	active    bool      // the line registers and dials
	confirmed time.Time // start of the last read barrier that showed this node as the holder
	watch     standby
	theirs    service // the holder's, as last polled
}

func (m *member) run(ctx context.Context) {
	for {
		m.round(ctx)
		wait := interval
		if m.service() == connecting {
			wait /= 10
		}
		if pause.For(ctx, wait) != nil {
			break
		}
	}
	if t, _ := m.record(); t.Holder == m.Node && m.shared(t) {
		m.trunk.SetStandby(true)
		_ = m.propose(context.WithoutCancel(ctx), ledger.HoldTrunk{Trunk: t.Name, From: m.Node}) // otherwise the lease expires
	}
}

// record returns the ledger's record of the trunk, which is zero if there is none.
func (m *member) record() (ledger.Trunk, error) {
	all, err := m.Cluster.Trunks()
	if i := slices.IndexFunc(all, func(t ledger.Trunk) bool { return t.Name == m.info.Name }); i >= 0 {
		return all[i], nil
	}
	return ledger.Trunk{}, err
}

func (m *member) shared(t ledger.Trunk) bool {
	return slices.ContainsFunc(t.Lines, func(l ledger.TrunkLine) bool { return l.Node != m.Node })
}

func (m *member) round(ctx context.Context) {
	t, err := m.record()
	if err != nil {
		m.Log.Warn("cannot read the SIP trunks from the ledger; will retry", "line", m.line, "err", err)
		return
	}
	if active := !m.info.Registers || m.holds(ctx, t); active != m.active && ctx.Err() == nil {
		m.active = active
		m.trunk.SetStandby(!active)
		if m.info.Registers && m.shared(t) {
			m.Log.Info("the registration of a shared SIP trunk has moved to or from this node", "line", m.line, "here", active)
		}
	}
	overflow := modem.RefuseBusy
	if !m.InService(m.line) || m.shared(t) && !m.info.Registers {
		overflow = modem.RefuseUnavailable
	}
	m.trunk.SetOverflow(overflow)
	state := lines.TrunkState{Standby: !m.active}
	// A fault that the holder has too is reported by the holder alone.
	if err := m.trunk.Err(); errors.Is(err, linekind.ErrConnecting) {
		state.Fault = lines.FaultConnecting
	} else if err != nil && (m.active || m.theirs == serving) {
		state.Fault = err.Error()
	}
	m.SetState(m.line, state)
}

// holds reports whether this node holds the lease that lets it register trunk t with the SIP
// server. It renews the lease or takes it over as needed.
func (m *member) holds(ctx context.Context, t ledger.Trunk) bool {
	own := m.service()
	switch {
	case t.Name == "" && !m.Cluster.Understood(ledger.HoldTrunk{}):
		return true
	case t.Holder == m.Node:
		m.watch = standby{failed: own == faulty || own == connecting && m.watch.failed}
		if !m.shared(t) || m.Cluster.Indispensable() { // no other node can take over unnoticed
			m.confirmed = time.Now()
		} else {
			m.confirm(ctx)
		}
		return time.Since(m.confirmed) < leaseTime
	}
	m.confirmed, m.theirs = time.Time{}, m.poll(ctx, t.Holder)
	if m.watch.takesOver(time.Now(), t.Holder, m.theirs, own) {
		begun := time.Now()
		if m.propose(ctx, ledger.HoldTrunk{Trunk: m.info.Name, From: t.Holder, To: m.Node, At: fax.At(begun)}) == nil {
			m.confirmed = begun
			return true
		}
	}
	_, alone := m.Cluster.Alone()
	return alone && !m.shared(t) // a site keeps its own trunk without a quorum
}

// confirm renews the lease if a quorum still names this node as the holder.
func (m *member) confirm(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	begun := time.Now()
	if m.Cluster.Fresh(ctx) != nil {
		return
	}
	if t, _ := m.record(); t.Holder == m.Node {
		m.confirmed = begun
	}
}

func (m *member) poll(ctx context.Context, holder string) service {
	if holder == "" {
		return silent
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	response, err := m.Cluster.Call(ctx, holder, Method, []byte(m.info.Name))
	if err != nil {
		return silent
	}
	return service(response)
}
