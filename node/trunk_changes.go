package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// TrunkConfig describes a SIP trunk that the node opens itself.
type TrunkConfig struct {
	Line  // without Modem and Trunk
	Open  func() (linekind.Trunk, error)
	Probe func(context.Context) []linekind.Check // see linekind.Kind.Probe; may be nil
}

// retirePoll is the time between checks whether the calls on an outdated trunk have ended.
const retirePoll = 200 * time.Millisecond

// trunkSet keeps the open trunks in step with Config.Trunks. A trunk whose settings have changed
// takes no new call, and is closed or reopened when its last call has ended.
type trunkSet struct {
	node       *Node
	parts      *parts
	supervisor *trunks.Supervisor

	mu     sync.Mutex            // guards writes to states, and reads outside run
	states map[string]trunkState // by line name
}

// trunkState is the result of opening a trunk.
type trunkState struct {
	digest   string // of the settings that were used
	trunk    linekind.Trunk
	err      error
	retryAt  time.Time // after an error
	retiring bool
}

// trunkDigest returns the digest of a trunk's settings, and whether the trunk is configured.
func (c *Config) trunkDigest(line string) (string, bool) {
	return c.Digests[strings.ToUpper(line)], slices.ContainsFunc(c.Trunks, func(t TrunkConfig) bool { return t.Name == line })
}

// openTrunkSet opens the trunks in Config.Trunks, and returns those that are ready for package lines.
func (n *Node) openTrunkSet(p *parts) (opened []dialling.Line) {
	n.trunks = &trunkSet{node: n, parts: p, states: map[string]trunkState{}}
	n.closers = append(n.closers, n.trunks.close)
	n.trunks.openMissing(n.config(), func(l dialling.Line) error {
		opened = append(opened, l)
		return nil
	})
	return opened
}

func (s *trunkSet) close() (err error) {
	for _, state := range s.states {
		if state.trunk != nil {
			err = errors.Join(err, state.trunk.Close())
		}
	}
	return err
}

func (s *trunkSet) state(line string) trunkState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.states[line]
}

// setState records the state of a line, and raises or ends its alarm.
func (s *trunkSet) setState(line string, state trunkState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if state.err == nil {
		s.node.conditions.Clear(fax.AlarmGateway, line)
	} else {
		s.node.conditions.Raise(fax.AlarmGateway, line, fmt.Sprintf("cannot open the SIP trunk: %v; the node keeps retrying", state.err))
		if s.states[line].err == nil {
			s.node.log.Error("cannot open a SIP trunk; will retry", "line", line, "err", state.err)
		}
	}
	if s.states[line] = state; state.trunk == nil && state.err == nil {
		delete(s.states, line)
	}
}

func (s *trunkSet) run(ctx context.Context) {
	changed := s.node.live.changes()
	for ctx.Err() == nil && !s.node.stopping.Load() {
		cfg, wait := s.node.config(), settingsRetry
		if !s.closeOutdated(cfg) {
			wait = retirePoll
		}
		s.openMissing(cfg, s.attach)
		s.supervisor.Announce()
		select {
		case <-changed:
		case <-time.After(wait):
		case <-ctx.Done():
		}
	}
}

// closeOutdated closes the trunks that cfg changes or removes. It returns false if one is still in a call.
func (s *trunkSet) closeOutdated(cfg *Config) (done bool) {
	done = true
	for line, state := range s.states {
		switch digest, configured := cfg.trunkDigest(line); {
		case configured && digest == state.digest && !state.retiring:
		case state.trunk == nil:
			s.setState(line, trunkState{})
		case s.node.lines.Retire(line):
			s.supervisor.Remove(line)
			s.node.control.Remove(line)
			s.node.log.Info("closed a SIP trunk whose settings have changed", "line", line, "err", state.trunk.Close())
			s.setState(line, trunkState{})
		default:
			state.retiring, done = true, false
			s.setState(line, state)
		}
	}
	return done
}

// openMissing opens the trunks of cfg that are not open, and passes each to use.
func (s *trunkSet) openMissing(cfg *Config, use func(dialling.Line) error) {
	for _, t := range cfg.Trunks {
		if state := s.states[t.Name]; state.trunk != nil || time.Now().Before(state.retryAt) {
			continue
		}
		state := trunkState{retryAt: time.Now().Add(settingsRetry)}
		state.digest, _ = cfg.trunkDigest(t.Name)
		if t.Trunk, state.err = t.Open(); state.err == nil {
			if state.err = use(dialling.Line(t.Line)); state.err == nil {
				state.trunk = t.Trunk
			} else {
				state.err = errors.Join(state.err, t.Trunk.Close())
			}
		}
		s.setState(t.Name, state)
	}
}

// attach puts an open trunk into service on a running node.
func (s *trunkSet) attach(l dialling.Line) error {
	err := s.node.control.Add(l)
	if err == nil {
		s.supervise(l)
	}
	return err
}

func (s *trunkSet) supervise(l dialling.Line) {
	if t, ok := l.Trunk.(linekind.OverflowReporter); ok {
		t.OnOverflow(func(ring modem.Ring) { s.node.lines.Overflow(l.Name, ring) })
	}
	if t, ok := l.Trunk.(learner); ok {
		s.node.loadLessons(t) // before the trunk registers
	}
	if err := s.node.initLessons(l); err != nil {
		s.node.log.Warn("cannot tell whether the trunk is new; its caller ID stays in From", "line", l.Name, "err", err)
	}
	s.supervisor.Add(l.Name, l.Trunk)
}
