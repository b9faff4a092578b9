//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"
)

// Durations of process faults.
const (
	deadMost    = 3 * time.Second // between a kill and the restart
	frozenLeast = 300 * time.Millisecond
	frozenMost  = 15 * time.Second
	callWait    = 5 * time.Second // for a call to begin
	stopTime    = 15 * time.Second
)

// processFaults returns the faults of rows 1, 2 and 15, and dropped calls.
func processFaults() []fault {
	return []fault{
		{1, "kill-one", 4, func(ctx context.Context, s *injector) (string, error) { return s.kill(s.any()) }},
		{1, "kill-leader", 4, func(ctx context.Context, s *injector) (string, error) { return s.kill(s.leads()) }},
		{1, "kill-caller", 4, killCaller},
		{1, "kill-all", 2, func(ctx context.Context, s *injector) (string, error) { return s.kill(s.nodes...) }},
		{2, "freeze-one", 2, func(ctx context.Context, s *injector) (string, error) { return s.freeze(s.any()) }},
		{2, "freeze-leader", 2, func(ctx context.Context, s *injector) (string, error) { return s.freeze(s.leads()) }},
		{2, "freeze-two", 1, freezeTwo},
		{15, "restart-each", 1, restartEach},
		{rowLine, "line-drops", 3, lineDrops},
	}
}

// kill kills nodes with SIGKILL and restarts them.
func (s *injector) kill(nodes ...*node) (string, error) {
	return names(nodes), whileDead(nodes, sleeping(s.between(0, deadMost)))
}

// whileDead kills nodes, calls do and restarts them.
func whileDead(nodes []*node, do func() error) error {
	for _, n := range nodes {
		n.kill()
	}
	errs := []error{do()}
	for _, n := range nodes {
		errs = append(errs, n.start())
	}
	return errors.Join(errs...)
}

func sleeping(d time.Duration) func() error {
	return func() error {
		time.Sleep(d)
		return nil
	}
}

// caller waits until a node is in a call and returns the node and its line.
func (s *injector) caller() (*node, string, bool) {
	for end := time.Now().Add(callWait); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		lines := s.outside.calling(0)
		if len(lines) == 0 {
			continue
		}
		line := lines[s.rng.IntN(len(lines))]
		for _, n := range s.nodes {
			for l := range linesPerNode {
				if lineNumber(n.number, l+1) == line {
					return n, line, true
				}
			}
		}
	}
	return nil, "", false
}

// callTime is the duration, in line time, of a call of a few pages.
const callTime = 30 * time.Second

// letCallRun sleeps until a random point of a call.
func (s *injector) letCallRun() {
	time.Sleep(s.between(0, time.Duration(float64(callTime)/s.outside.speed)))
}

func killCaller(_ context.Context, s *injector) (string, error) {
	n, line, ok := s.caller()
	if !ok {
		return "no call in progress", nil
	}
	s.letCallRun()
	what, err := s.kill(n)
	return what + " with line " + line, err
}

// freeze suspends processes for a while, as in a VM migration.
func (s *injector) freeze(nodes ...*node) (string, error) {
	return s.freezeFor(s.frozenTime(), nodes...)
}

func (s *injector) frozenTime() time.Duration {
	most := frozenMost
	if s.rng.IntN(3) > 0 {
		most = 3 * time.Second
	}
	return s.between(frozenLeast, most)
}

func (s *injector) freezeFor(lasted time.Duration, nodes ...*node) (string, error) {
	return fmt.Sprintf("%s for %v", names(nodes), lasted.Round(time.Millisecond)), s.whileFrozen(nodes, sleeping(lasted))
}

// whileFrozen suspends nodes, calls do and resumes them.
func (s *injector) whileFrozen(nodes []*node, do func() error) error {
	var errs []error
	for _, n := range nodes {
		errs = append(errs, n.signal(syscall.SIGSTOP))
	}
	begun := s.history.now()
	errs = append(errs, do())
	for _, n := range nodes {
		errs = append(errs, n.signal(syscall.SIGCONT))
		s.history.add(func(h *history) { h.late = append(h.late, stall{At: begun, By: h.now() - begun, Node: n.name}) })
	}
	return errors.Join(errs...)
}

// freezeTwo freezes two nodes, a majority of three. Another node must still accept faxes.
func freezeTwo(ctx context.Context, s *injector) (what string, err error) {
	lasted, thawed := s.frozenTime(), make(chan struct{})
	go func() {
		defer close(thawed)
		what, err = s.freezeFor(lasted, s.nodes[0], s.nodes[1])
	}()
	s.acceptsFax(ctx, s.nodes[2], takenWithin)
	<-thawed
	return what, err
}

// restartEach performs a graceful rolling restart.
func restartEach(ctx context.Context, s *injector) (string, error) {
	for _, n := range s.nodes {
		if err := n.stop(stopTime); err != nil {
			return n.name, err
		}
		if err := n.start(); err != nil {
			return n.name, err
		}
		if err := s.awaitAllReady(ctx); err != nil {
			return n.name, err
		}
	}
	return names(s.nodes), nil
}

// lineDrops makes the exchange drop calls.
func lineDrops(_ context.Context, s *injector) (string, error) {
	for range 1 + s.rng.IntN(3) {
		_, line, ok := s.caller()
		if !ok {
			return "no call in progress", nil
		}
		s.letCallRun()
		s.history.add(func(h *history) { h.hungUp = append(h.hungUp, hangUp{line, h.now()}) })
		s.outside.exchange.Release(line)
	}
	return "calls were dropped", nil
}
