//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Limits of the faults of slow machines.
const (
	slowFlushLeast, slowFlushMost = 100 * time.Millisecond, 500 * time.Millisecond
	slowLeast, slowMost           = 15 * time.Second, 30 * time.Second // duration of a fault
	diskPauseMost                 = time.Minute
	starvedLeast, starvedMost     = 300 * time.Millisecond, 1200 * time.Millisecond // one pause of a process

	// backWithin is how soon after such a fault every node must commit writes again.
	backWithin = 10 * time.Second
	// relaxTime is how long nodes keep their longer timeouts.
	relaxTime = 32 * time.Second
)

// slowFaults returns the faults of overbooked virtual machines: slow and pausing disks (row 7)
// and too little processor time (row 2).
func slowFaults() []fault {
	leader := func(s *injector) []*node { return []*node{s.leads()} }
	all := func(s *injector) []*node { return s.nodes }
	return []fault{
		{7, "disk-slow-leader", 1, tolerated((*injector).slowDisks, leader, relaxTime)},
		{7, "disk-slow-all", 1, tolerated((*injector).slowDisks, all, relaxTime)},
		{7, "disk-pauses-leader", 1, tolerated((*injector).pauseDisks, leader, 0)},
		{7, "disk-pauses-all", 1, tolerated((*injector).pauseDisks, all, 0)},
		{2, "starve-leader", 1, tolerated((*injector).starve, leader, relaxTime)},
		{2, "starve-all", 1, tolerated((*injector).starve, all, relaxTime)},
	}
}

// tolerated returns a fault that applies inject to the chosen nodes. No process may exit, and
// every node must be back in service within backWithin. The nodes keep longer timeouts
// for the duration relax.
func tolerated(inject func(*injector, []*node) (string, error), choose func(*injector) []*node, relax time.Duration) func(context.Context, *injector) (string, error) {
	return func(ctx context.Context, s *injector) (string, error) {
		before := map[*node]*process{}
		for _, n := range s.nodes {
			before[n] = n.current()
		}
		nodes := choose(s)
		what, err := inject(s, nodes)
		what = names(nodes) + " " + what
		if err != nil {
			return what, err
		}
		if relax > 0 {
			s.relaxed = time.Now().Add(relax)
		}
		took, err := s.awaitService(ctx)
		if what += fmt.Sprint(", back after ", took); err != nil {
			return what, err
		}
		for n, p := range before {
			if p.hasEnded() {
				return what, fmt.Errorf("%s exited by itself, dropping its calls", n.name)
			}
		}
		return what, nil
	}
}

// awaitService waits until every node commits a write, and fails if that takes longer than
// backWithin.
func (s *injector) awaitService(ctx context.Context) (took time.Duration, err error) {
	healed := s.history.now()
	err = s.everyNodeCommits(ctx)
	recovery, limit := outage{healed, s.history.now()}, backWithin
	s.recoveries[s.playing] = append(s.recoveries[s.playing], recovery.lasted().Milliseconds())
	s.history.add(func(h *history) { limit = scaled(limit, h.slow, recovery) })
	if err == nil && recovery.lasted() > limit {
		err = fmt.Errorf("not every node was back in service within %v", limit)
	}
	return recovery.lasted().Round(time.Millisecond), err
}

// slowDisks delays every flush of nodes for a while.
func (s *injector) slowDisks(nodes []*node) (string, error) {
	each, lasted := s.between(slowFlushLeast, slowFlushMost), s.between(slowLeast, slowMost)
	for _, n := range nodes {
		n.disk.delay.Store(int64(each))
		defer n.disk.delay.Store(0)
	}
	time.Sleep(lasted)
	return fmt.Sprintf("at %v a flush for %v", each.Round(time.Millisecond), lasted.Round(time.Millisecond)), nil
}

// pauseDisks blocks the flushes of nodes, as a snapshot of shared storage does.
func (s *injector) pauseDisks(nodes []*node) (string, error) {
	lasted := s.between(2*time.Second, diskPauseMost)
	for _, n := range nodes {
		n.disk.setHang(true)
		defer n.disk.setHang(false)
	}
	time.Sleep(lasted)
	return fmt.Sprint("for ", lasted.Round(time.Millisecond)), nil
}

// starve stops each of nodes again and again, on a schedule of its own, as an overbooked host
// does. The processes run for about a third of the time.
func (s *injector) starve(nodes []*node) (string, error) {
	stopped, lasted := s.between(starvedLeast, starvedMost), s.between(slowLeast, slowMost)
	end := time.Now().Add(lasted)
	results := make(chan error)
	for _, n := range nodes {
		running := s.between(stopped/3, 2*stopped/3)
		go func() {
			var err error
			for err == nil && time.Now().Before(end) {
				time.Sleep(running)
				_, err = s.freezeFor(stopped, n)
			}
			results <- err
		}()
	}
	var errs []error
	for range nodes {
		errs = append(errs, <-results)
	}
	return fmt.Sprintf("stopped for %v at a time for %v", stopped.Round(time.Millisecond), lasted.Round(time.Millisecond)), errors.Join(errs...)
}
