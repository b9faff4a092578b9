package trunks

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/linecontrol"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/linekind"
)

const (
	openRetry  = 10 * time.Second       // between attempts to open a trunk
	retirePoll = 200 * time.Millisecond // between checks whether the calls on an outdated trunk have ended
)

// SetConfig configures OpenSet. All fields are required.
type SetConfig struct {
	Cluster    *cluster.Cluster
	Dialling   *dialling.Service
	Conditions *alarm.Conditions
	Stored     *nodesettings.Store
	Settings   func() Settings             // returns those in force
	Reloaded   <-chan struct{}             // signals a change of Settings
	CatchUp    func(context.Context) error // puts all committed settings into force
	Stopping   func() bool                 // reports that no trunk may be opened any more
	Log        *slog.Logger
}

// Settings lists the trunks that a node opens.
type Settings []Spec

// Spec describes one trunk.
type Spec struct {
	dialling.Line        // without Modem and Trunk
	Digest        string // changes with the trunk's settings
	Open          func() (linekind.Trunk, error)
	Probe         func(context.Context) []linekind.Check // see linekind.Kind.Probe; may be nil
}

// digest returns the digest of a trunk's settings, and whether the trunk is configured.
func (all Settings) digest(line string) (string, bool) {
	for _, t := range all {
		if t.Name == line {
			return t.Digest, true
		}
	}
	return "", false
}

// Set keeps a node's open trunks in step with its Settings. A trunk whose settings have changed
// takes no new call, and is closed or reopened when its last call has ended.
type Set struct {
	SetConfig
	control    *linecontrol.Service
	supervisor *Supervisor

	mu     sync.Mutex           // guards writes to states, and reads outside follow
	states map[string]openState // by line name
}

// OpenSet opens the trunks, and returns those that are ready for package lines. They register after Supervise.
func OpenSet(cfg SetConfig) (s *Set, opened []dialling.Line) {
	s = &Set{SetConfig: cfg, states: map[string]openState{}}
	s.openMissing(cfg.Settings(), func(l dialling.Line) error {
		opened = append(opened, l)
		return nil
	})
	return s, opened
}

// Supervise puts the trunks among the open lines into service. The caller must then call Run.
func (s *Set) Supervise(control *linecontrol.Service) {
	s.control = control
	s.supervisor = Start(Config{
		Node:         s.Cluster.Name(),
		Cluster:      trunkCluster{s.Cluster},
		InService:    control.InService,
		SetState:     control.Lines.SetTrunk,
		SetDisplaced: s.setDisplaced,
		Refused:      s.lastCallRefused,
		Log:          s.Log,
	})
	for _, l := range s.Dialling.Table().Lines {
		if l.Trunk != nil {
			s.supervise(l)
		}
	}
	Method.Handle(s.Cluster, s.supervisor.Handle)
}

// Run follows the settings and the ledger until ctx is done, and then gives up the registrations.
func (s *Set) Run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { s.follow(ctx) })
	running.Go(func() { s.acquit(ctx) })
	s.shareLessons(ctx)
	running.Wait()
	s.supervisor.Close()
}

// openState is the result of opening a trunk.
type openState struct {
	digest   string // of the settings that were used
	trunk    linekind.Trunk
	err      error
	retryAt  time.Time // after an error
	retiring bool
}

// Close closes the trunks. Their lines must be closed first.
func (s *Set) Close() (err error) {
	for _, state := range s.states {
		if state.trunk != nil {
			err = errors.Join(err, state.trunk.Close())
		}
	}
	return err
}

func (s *Set) state(line string) openState {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.states[line]
}

// setState records the state of a line, and raises or ends its alarm.
func (s *Set) setState(line string, state openState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if state.err == nil {
		s.Conditions.Clear(fax.AlarmGateway, line)
	} else {
		s.Conditions.Raise(fax.AlarmGateway, line, fmt.Sprintf("cannot open the SIP trunk: %v; the node keeps retrying", state.err))
		if s.states[line].err == nil {
			s.Log.Error("cannot open a SIP trunk; will retry", "line", line, "err", state.err)
		}
	}
	s.states[line] = state
	if state.trunk == nil && state.err == nil {
		delete(s.states, line)
	}
}

func (s *Set) follow(ctx context.Context) {
	for ctx.Err() == nil && !s.Stopping() {
		cfg, wait := s.Settings(), openRetry
		if !s.closeOutdated(cfg) {
			wait = retirePoll
		}
		s.openMissing(cfg, s.attach)
		s.supervisor.Announce()
		select {
		case <-s.Reloaded:
		case <-time.After(wait):
		case <-ctx.Done():
		}
	}
}

// closeOutdated closes the trunks that cfg changes or removes. It returns false if one is still in a call.
func (s *Set) closeOutdated(cfg Settings) (done bool) {
	done = true
	for line, state := range s.states {
		switch digest, configured := cfg.digest(line); {
		case configured && digest == state.digest && !state.retiring:
		case state.trunk == nil:
			s.setState(line, openState{})
		case s.control.Lines.Retire(line):
			s.supervisor.Remove(line)
			s.control.Remove(line)
			s.unwatchGuard(line)
			s.Log.Info("closed a SIP trunk whose settings have changed", "line", line, "err", state.trunk.Close())
			s.setState(line, openState{})
		default:
			state.retiring, done = true, false
			s.setState(line, state)
		}
	}
	return done
}

// openMissing opens the trunks of cfg that are not open, and passes each to use.
func (s *Set) openMissing(cfg Settings, use func(dialling.Line) error) {
	for _, t := range cfg {
		if state := s.states[t.Name]; state.trunk != nil || time.Now().Before(state.retryAt) {
			continue
		}
		state := openState{digest: t.Digest, retryAt: time.Now().Add(openRetry)}
		if t.Trunk, state.err = t.Open(); state.err == nil {
			if state.err = use(t.Line); state.err == nil {
				state.trunk = t.Trunk
			} else {
				state.err = errors.Join(state.err, t.Trunk.Close())
			}
		}
		s.setState(t.Name, state)
	}
}

// attach puts an open trunk into service on a running node.
func (s *Set) attach(l dialling.Line) error {
	err := s.control.Add(l)
	if err == nil {
		s.supervise(l)
	}
	return err
}

func (s *Set) supervise(l dialling.Line) {
	if t, ok := l.Trunk.(linekind.OverflowReporter); ok {
		t.OnOverflow(func(ring modem.Ring) { s.control.Lines.Overflow(l.Name, ring) })
	}
	if t, ok := l.Trunk.(Guarded); ok {
		s.allowDowngrade(l.Trunk.Info().Name, t)
		s.watchGuard(l.Name, l.Trunk.Info().Name, t)
	}
	if t, ok := l.Trunk.(Learner); ok {
		s.LoadLessons(t) // before the trunk registers
	}
	if err := s.InitLessons(l); err != nil {
		s.Log.Warn("cannot tell whether the trunk is new; its caller ID stays in From", "line", l.Name, "err", err)
	}
	s.supervisor.Add(l.Name, l.Trunk)
}

// trunkCluster implements Cluster.
type trunkCluster struct{ *cluster.Cluster }

func (c trunkCluster) Trunks() ([]ledger.Trunk, error) { return c.Ledger().Trunks() }

func (c trunkCluster) Alive() []string {
	return slices.DeleteFunc(c.Presence().Alive(), c.CutOff)
}

func (s *Set) lastCallRefused(line string) bool {
	f, _ := s.control.History.Failure(line, calls.Out)
	return f.Status == status.TrunkRefused
}

func (s *Set) setDisplaced(line string, displaced bool) {
	subject := calls.IncomingPrefix + line + "/registration"
	if !displaced {
		s.Conditions.Clear(fax.AlarmLine, subject)
		return
	}
	s.Conditions.Raise(fax.AlarmLine, subject,
		fmt.Sprintf("line %s of node %s sends faxes but receives none, because its registration is refused; a server that is cut off may hold it",
			line, s.Cluster.Name()))
}
