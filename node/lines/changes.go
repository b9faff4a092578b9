package lines

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// lineSet holds the running lines. Its maps are never modified once it is in use.
type lineSet struct {
	lines  map[string]*line
	trunks map[string]*trunk // lines with channels, by the name without a channel number
}

func (s *Lines) lines() map[string]*line { return s.set.Load().lines }

// channels returns the channels of the named trunk, or nil after Remove.
func (s *Lines) channels(name string) []*line {
	if t := s.set.Load().trunks[name]; t != nil {
		return t.channels
	}
	return nil
}

func (s *lineSet) clone() *lineSet { return &lineSet{maps.Clone(s.lines), maps.Clone(s.trunks)} }

// Add starts further lines and, unless it fails, takes ownership of their modems. All channels of
// a trunk must be added at once. Add must not be called during or after Close.
func (s *Lines) Add(added []Line) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	if s.quiesced {
		return errors.New("the node is stopping")
	}
	next, all := s.set.Load().clone(), slices.Clone(added)
	for _, l := range next.lines {
		all = append(all, l.Line)
	}
	if err := checkCount(all); err != nil {
		return err
	}
	fresh := make(map[string]*line)
	for _, l := range added {
		if next.lines[l.Name] != nil {
			return fmt.Errorf("two lines have the name %q; give each its own name", l.Name)
		}
		fresh[l.Name] = &line{Line: l, owner: s, dial: make(chan dialRequest), take: make(chan struct{}), wake: make(chan struct{}, 1),
			log: s.cfg.Log.With("line", l.Name), state: Down, since: fax.At(time.Now())}
		next.add(fresh[l.Name])
	}
	if err := s.restoreDrained(fresh); err != nil {
		return err
	}
	s.transcripts.grow(Kept(len(all)))
	s.spool.reserve.AtLeast(int64(len(all)) * reservePerChannel)
	s.set.Store(next)
	for _, l := range fresh {
		ctx, cancel := context.WithCancel(s.running)
		stopped := make(chan struct{})
		l.stop = func() { cancel(); <-stopped }
		s.done.Go(func() {
			defer close(stopped)
			l.run(ctx)
		})
	}
	return nil
}

// Retire makes the named trunk start and answer no more calls, and reports whether it is idle.
// Calls in progress continue without a time limit.
func (s *Lines) Retire(name string) (idle bool) {
	idle = true
	for _, l := range s.channels(name) {
		l.mu.Lock()
		l.retired, idle = true, idle && l.active == nil
		l.mu.Unlock()
		signal(l.wake)
	}
	return idle
}

// Remove closes the channels of a trunk that Retire has reported as idle. Their states are not
// published again.
func (s *Lines) Remove(name string) {
	s.changing.Lock()
	defer s.changing.Unlock()
	next := s.set.Load().clone()
	for _, l := range s.channels(name) {
		l.publishing.Lock()
		l.removed = true
		l.publishing.Unlock()
		l.stop()
		delete(next.lines, l.Name)
	}
	delete(next.trunks, name)
	s.set.Store(next)
}
