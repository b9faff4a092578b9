package lines

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// A drained line starts no call and does not wait for rings. Once idle, it is published as
// Down with a fault that fax.LineState.Drained recognizes, so that leaders of every release
// move its work to other lines.

// ErrDrained is the error in the report of a call that was not made because its line is
// drained.
var ErrDrained = errors.New("the line is drained")

const (
	drainedFile = "drained" // in Config.Dir: the names of the drained lines, one per text line
	allLines    = "*"       // in drainedFile: lines that are added later are drained too
	// deliverGrace is how long Quiesce waits for the delivery of received faxes.
	deliverGrace = 10 * time.Second
	deliverPoll  = 20 * time.Millisecond
)

// activeCall is the call in progress on a line.
type activeCall struct {
	hangUp context.CancelFunc
	ended  chan struct{}
	limit  *time.Timer // calls hangUp; nil unless the line is drained
}

func (c *activeCall) cancelLimit() {
	if c != nil && c.limit != nil {
		c.limit.Stop()
	}
}

// Drain takes the named lines out of service until Resume is called, also across restarts.
// A name selects a line with all its channels; no names select all lines, and those added before the
// next Resume. Calls in progress continue, and are hung up after limit. Drain does not wait for them.
func (s *Lines) Drain(limit time.Duration, names ...string) error {
	return s.setDrained(true, limit, names)
}

// Resume returns drained lines to service. The names select lines as for Drain.
func (s *Lines) Resume(names ...string) error { return s.setDrained(false, 0, names) }

func (s *Lines) setDrained(drained bool, limit time.Duration, names []string) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	chosen, err := s.choose(names)
	if err != nil {
		return err
	}
	var stored []string
	all := drained && (len(names) == 0 || s.allDrained)
	if all {
		stored = append(stored, allLines+"\n")
	}
	for name, l := range s.lines() {
		l.mu.Lock()
		if chosen[name] == nil && l.drained || chosen[name] != nil && drained {
			stored = append(stored, name+"\n")
		}
		l.mu.Unlock()
	}
	slices.Sort(stored)
	if err := durable.WriteFile(filepath.Join(s.cfg.Dir, drainedFile), []byte(strings.Join(stored, "")), 0o600); err != nil {
		return fmt.Errorf("cannot store the list of drained lines; no line was changed: %w", err)
	}
	s.allDrained = all
	for _, l := range chosen {
		l.mu.Lock()
		l.drained = drained
		if l.active.cancelLimit(); drained && l.active != nil {
			l.active.limit = time.AfterFunc(limit, l.active.hangUp)
		}
		l.mu.Unlock()
		signal(l.wake)
	}
	return nil
}

// choose returns the selected lines, keyed by name. See Drain for how names selects them.
func (s *Lines) choose(names []string) (map[string]*line, error) {
	if len(names) == 0 {
		return s.lines(), nil
	}
	chosen := make(map[string]*line)
	for _, name := range names {
		found := false
		for channel, l := range s.lines() {
			if fax.OnLine(strings.ToLower(name), strings.ToLower(channel)) {
				chosen[channel], found = l, true
			}
		}
		if !found {
			return nil, s.unknownLine(name)
		}
	}
	return chosen, nil
}

func (s *Lines) unknownLine(name string) error {
	known := slices.Sorted(maps.Keys(s.lines()))
	if len(known) == 0 {
		return fax.Errorf(fax.NotFound, "node %s has no line %q", s.cfg.Node, name)
	}
	return fax.Errorf(fax.NotFound, "node %s has no line %q; its lines are: %s", s.cfg.Node, name, strings.Join(known, ", "))
}

// restoreDrained marks those of the new lines that were drained when they last ran, or all
// of them if the whole node is drained.
func (s *Lines) restoreDrained(fresh map[string]*line) error {
	text, err := os.ReadFile(filepath.Join(s.cfg.Dir, drainedFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot read the list of drained lines: %w", err)
	}
	stored := make(map[string]bool)
	for name := range strings.Lines(string(text)) {
		stored[strings.TrimSpace(name)] = true
	}
	s.allDrained = stored[allLines]
	for name, l := range fresh {
		if s.allDrained || stored[name] {
			l.drained = true
			l.log.Warn("the line is " + fax.FaultDrained)
		}
	}
	return nil
}

// Drained reports whether the named line starts no new calls, because of Drain, Retire or Quiesce.
func (s *Lines) Drained(name string) bool {
	l := s.lines()[name]
	return l != nil && l.drainFault() != ""
}

// Quiesce prepares for Close. It drains all lines, but unlike Drain not across restarts. It then
// waits until their calls have ended and the received faxes are delivered, or until ctx is done,
// and returns the number of calls still in progress.
func (s *Lines) Quiesce(ctx context.Context) (unfinished int) {
	s.changing.Lock()
	s.quiesced = true
	s.changing.Unlock()
	var calls []*activeCall
	for _, l := range s.lines() {
		l.mu.Lock()
		if l.stopping = true; l.active != nil {
			calls = append(calls, l.active)
		}
		l.mu.Unlock()
		signal(l.wake)
	}
	for _, c := range calls {
		select {
		case <-c.ended:
		case <-ctx.Done():
			unfinished++
		}
	}
	ctx, cancel := context.WithTimeout(ctx, deliverGrace)
	defer cancel()
	for ctx.Err() == nil && len(s.spool.ready()) > 0 {
		time.Sleep(deliverPoll)
	}
	return unfinished
}

// drainFault returns the fault to publish for a drained line, or "" if l is in service.
func (l *line) drainFault() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.drained:
		return fax.FaultDrained
	case l.stopping:
		return fax.FaultStopping
	case l.retired:
		return fax.FaultRetired
	}
	return ""
}

// beginCall registers a call and returns its context and a function to call when it has
// ended. ok is false if the line is drained.
func (l *line) beginCall(ctx context.Context) (_ context.Context, end func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.drained || l.stopping || l.retired {
		return nil, nil, false
	}
	ctx, cancel := context.WithCancel(ctx)
	c := &activeCall{hangUp: cancel, ended: make(chan struct{})}
	l.active = c
	return ctx, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.active = nil
		c.cancelLimit()
		cancel()
		close(c.ended)
	}, true
}

// rest keeps a drained line idle, refusing dial requests, until it is resumed or ctx is done. On
// resuming it resets the modem, which may have been replaced or have buffered old rings.
func (l *line) rest(ctx context.Context) error {
	stop := l.declineRings(ctx, errNotServing)
	defer stop()
	for fault := l.drainFault(); fault != ""; fault = l.drainFault() {
		if l.snapshot().Fault != fault {
			l.enterWithFault(Down, "", fault)
		}
		select {
		case d := <-l.dial:
			d.refuseDrained()
		case <-l.wake:
		case <-ctx.Done():
			return nil
		}
	}
	stop()
	return l.reset(ctx)
}

func (d dialRequest) refuseDrained() {
	d.report <- modem.Report{Status: status.Glare, Err: ErrDrained}
}
