// Package linecontrol connects a node's telephone lines to the cluster: it publishes their states,
// lists their calls, raises an alarm for a line whose calls keep failing, and drains lines on request.
//
// Package lines makes the calls, and package trunks adds what only SIP trunks need.
package linecontrol

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/callhistory"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/internal/recording"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/node/metrics"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Config configures Open. All fields are required.
type Config struct {
	Cluster    *cluster.Cluster
	Dialling   *dialling.Service // its table lists the lines to open
	Conditions *alarm.Conditions
	Dir        string // the node's data directory
	// Deliver stores a received fax in the cluster.
	Deliver func(context.Context, fax.ReceivedFax, modem.Pages) error
	// Incoming implements lines.Config.Incoming.
	Incoming func(id string, ring modem.Ring, rep modem.Report) (test bool)
	// MayAnswerOn returns an error if a channel must refuse an incoming call.
	MayAnswerOn func(channel string) error
	Counts      *metrics.Since
	// DrainLimit returns how long calls may continue on a drained line by default.
	DrainLimit func() time.Duration
	Log        *slog.Logger
}

// Service holds the open lines of a node, with the history and the recordings of their calls.
type Service struct {
	Config
	Lines    *lines.Lines
	History  *callhistory.History
	Recorder *recording.Recorder
	evidence evidence

	// answersOnly is set while the node awaits an upgrade of others, so that their leader assigns it no calls.
	answersOnly atomic.Bool
}

// Open starts the lines, which then own their modems, and serves the other nodes' requests about them.
// The caller runs FollowRelease and the Recorder's chore. It closes Lines before it waits for the Recorder.
func Open(cfg Config) (_ *Service, err error) {
	s := &Service{Config: cfg}
	c, table := cfg.Cluster, cfg.Dialling.Table()
	hooks := callhistory.Hooks{OrderOf: s.orderOf, Changed: func() { s.Lines.Republish() }}
	s.History, err = callhistory.Open(filepath.Join(cfg.Dir, "calls"), lines.Kept(len(table.Channels)), hooks)
	if err != nil {
		return nil, fmt.Errorf("cannot open the list of calls: %w", err)
	}
	s.evidence.load(filepath.Join(cfg.Dir, "calls", "claims.json"))
	s.Recorder = recording.Open(recording.Config{
		Node:     c.Name(),
		Dir:      filepath.Join(cfg.Dir, "calls", "recordings"),
		KeyDir:   filepath.Join(cfg.Dir, datadir.Own, "recording-key"),
		Admit:    c.Blobs().Admit,
		Deleted:  s.faxDeleted,
		HasTrunk: s.hasTrunk,
		Involves: s.callInvolves,
		Log:      cfg.Log,
	})
	s.Lines, err = lines.Open(lines.Config{
		Node:        c.Name(),
		Station:     cfg.Dialling.Settings().Station,
		Dir:         cfg.Dir,
		Lines:       forLines(table.Channels),
		NewID:       func() string { return ids.New(time.Now()) },
		Publish:     s.publish,
		Alarm:       s.noteFault,
		Deliver:     cfg.Deliver,
		MayAnswer:   s.mayAnswer,
		MayAnswerOn: cfg.MayAnswerOn,
		Called:      cfg.Counts.Called,
		Ended:       s.recordCall,
		Incoming:    cfg.Incoming,
		Record:      s.Recorder.Begin,
		Seal:        c.Blobs().AtRest,
		Log:         cfg.Log,
	})
	if err != nil {
		return nil, fmt.Errorf("open lines: %w", err)
	}
	recording.Method.Handle(c, s.Recorder.Serve)
	methodDrainFor.Handle(c, s.handleDrainFor)
	s.serveCalls(table.Lines)
	c.Leaver().Remains(func() string {
		if held := s.Lines.Undelivered(); held > 0 {
			return fmt.Sprintf("%d received faxes that are not yet stored in the cluster", held)
		}
		return ""
	})
	return s, nil
}

// forLines converts channels for package lines.
func forLines(channels []dialling.Line) []lines.Line {
	list := make([]lines.Line, len(channels))
	for i, l := range channels {
		list[i] = lines.Line{
			Name:    l.Name,
			Number:  l.Number,
			Kind:    l.Kind,
			Duty:    l.Duty,
			Modem:   l.Modem,
			Station: l.Station,
			OnTrunk: l.Trunk != nil,
		}
	}
	return list
}

// Add puts an open trunk into service on a running node.
func (s *Service) Add(l dialling.Line) error {
	before, channels := s.Dialling.Table(), dialling.Channels([]dialling.Line{l})
	if _, taken := before.Line(l.Name); taken {
		return fmt.Errorf("%s is a modem until the node restarts", l.Name)
	}
	s.Dialling.SetLines(append(slices.Clip(before.Lines), l), slices.Concat(before.Channels, channels))
	if err := s.Lines.Add(forLines(channels)); err != nil {
		s.Dialling.SetLines(before.Lines, before.Channels)
		return err
	}
	s.History.Grow(lines.Kept(len(before.Channels) + len(channels)))
	s.watchCalls(l)
	return nil
}

// Remove undoes Add for an idle trunk.
func (s *Service) Remove(line string) {
	s.unwatchCalls(line)
	s.Lines.Remove(line)
	before := s.Dialling.Table()
	onLine := func(l dialling.Line) bool { return fax.OnLine(line, l.Name) }
	for _, channel := range before.Channels {
		if onLine(channel) {
			s.Cluster.Show().DropLine(channel.Name)
		}
	}
	s.Dialling.SetLines(slices.DeleteFunc(slices.Clone(before.Lines), onLine), slices.DeleteFunc(slices.Clone(before.Channels), onLine))
}

// InService reports whether the node can take calls on a line.
func (s *Service) InService(line string) bool {
	return s.Lines.InService(line) && s.mayAnswer() == nil && !s.Cluster.Resting(s.Cluster.Name())
}

// mayAnswer refuses incoming calls while the node is leaving the cluster. A fax received
// after the node has handed over its data would be confirmed to the sender and then lost.
func (s *Service) mayAnswer() error {
	if s.Cluster.Leaver().Now() {
		return errors.New("this node is leaving the cluster")
	}
	return nil
}

// publish gossips the state of a line. The line's number is made canonical, so that faxes to
// it can be recognized.
func (s *Service) publish(l fax.LineState) {
	if l.Fault == "" && l.State != lines.Down && s.Standing(l.Name) == queue.Suspect {
		l.Fault = queue.FaultSuspect
	}
	if l.State == "free" && s.answersOnly.Load() {
		l.State = "answer-only"
	}
	l.Number = s.Dialling.Canonical(l.Number)
	s.Log.Debug("line", "line", l.Name, "state", l.State, "job", l.Job)
	if err := s.Cluster.Show().SetLine(l); err != nil {
		s.Log.Warn("cannot publish the state of a telephone line to other nodes", "line", l.Name, "err", err)
	}
}

// FollowRelease publishes the lines again whenever the node begins or ceases to await an upgrade
// of others, until ctx is done.
func (s *Service) FollowRelease(ctx context.Context) {
	changed, stop := s.Cluster.StateChanged()
	defer stop()
	for {
		awaits := s.Cluster.AwaitsUpgrade()
		if s.answersOnly.Swap(awaits) != awaits {
			s.Lines.Republish()
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// noteFault adds a line's failure or recovery to the activity record.
func (s *Service) noteFault(_ context.Context, a lines.Alarm) error {
	what := "line-up"
	if a.Down {
		what = "line-down"
	}
	return s.Cluster.Keep(ledger.Note{Activity: fax.Activity{
		At:     a.At,
		Who:    s.Cluster.Name(),
		Node:   s.Cluster.Name(),
		What:   what,
		Object: a.Line,
		Detail: a.Cause,
	}})
}

func (s *Service) faxDeleted(id string) bool {
	job, _ := s.Cluster.Ledger().Deleted(id, false) // the ledger reports its own damage
	received, _ := s.Cluster.Ledger().Deleted(id, true)
	return job || received
}

func (s *Service) hasTrunk(pattern string) bool {
	return slices.ContainsFunc(fax.MergeChannels(s.Lines.States()), func(l fax.LineState) bool {
		return l.Kind == "sip" && recording.Selects(pattern, s.Cluster.Name(), l.Name)
	})
}

// callInvolves reports whether number is the calling or called number of c.
func (s *Service) callInvolves(c calls.Call, number string) bool {
	numbers := []string{c.Number, c.Called}
	if j, err := s.Cluster.Ledger().Job(c.Fax); err == nil { // the dial string may have a prefix
		numbers = append(numbers, j.Called())
	}
	self, _ := s.Cluster.Ledger().Node(s.Cluster.Name()) // without a location, numbers match as written
	return slices.ContainsFunc(numbers, func(dialled string) bool {
		main, _, _ := strings.Cut(dialled, ",")
		return match.Announced(numbering.Place(self.Location), main).Score(number) != match.None
	})
}
