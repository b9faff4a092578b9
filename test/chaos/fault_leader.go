//go:build linux

package main

import (
	"context"
	"fmt"
	"time"
)

// Timing of faults on the leader's links.
const (
	halfLeast = 20 * time.Second
	halfMost  = 35 * time.Second

	takenWithin = 10 * time.Second // a node must accept a fax this soon, even if it reaches only followers

	handMost = 250 * time.Millisecond // from SIGTERM to cutting the leader's links
)

// leaderFaults returns the row 3 faults that affect the leader's links.
func leaderFaults() []fault {
	return []fault{
		{3, "half-cut", 3, halfCut},
		{3, "lost-hand-over", 3, lostHandOver},
	}
}

// halfCut cuts the link between the leader and one follower; both still reach the rest.
// Both must accept faxes throughout.
func halfCut(ctx context.Context, s *injector) (string, error) {
	leader, followers := s.leads(), s.followers()
	n := followers[s.rng.IntN(len(followers))]
	s.links([]*node{leader}, []*node{n}, cut)
	s.links([]*node{n}, []*node{leader}, cut)
	defer s.wire.Heal()
	begun, lasted := time.Now(), s.between(halfLeast, halfMost)
	taken := 0
	for time.Since(begun) < lasted {
		for _, at := range []*node{n, leader} {
			if s.acceptsFax(ctx, at, takenWithin) {
				taken++
			}
		}
		time.Sleep(s.between(0, time.Second))
	}
	return fmt.Sprintf("%s from the leader %s for %v, %d faxes submitted there", n.name, leader.name, lasted.Round(time.Millisecond), taken), nil
}

// acceptsFax submits a fax to n with retries and reports whether it was accepted. Exceeding
// the time limit is recorded in the history.
func (s *injector) acceptsFax(ctx context.Context, n *node, within time.Duration) bool {
	p := &user{addrs: []string{n.at(clientPort)}, account: clerkName(s.rng.IntN(clerks)), password: clerkPassword}
	defer p.logout()
	o, document, err := s.work.order(p.account, s.rng)
	if err != nil {
		return false
	}
	req, begun := o.first(), s.history.now()
	for !s.work.submit(ctx, p, o, &req, document) {
		taking, most := outage{begun, s.history.now()}, within
		s.history.add(func(h *history) {
			most = scaled(most, h.slow, taking)
			if taking.lasted() > most {
				h.shut = append(h.shut, submitOutage{n.name, s.playing, taking.lasted(), o.Answer})
			}
		})
		if taking.lasted() > most || !pause(ctx, time.Second/2) {
			return false
		}
	}
	return true
}

// lostHandOver stops the leader gracefully and drops its messages during the leadership
// transfer.
func lostHandOver(_ context.Context, s *injector) (string, error) {
	leader, others := s.leads(), s.followers()
	stopped := make(chan error, 1)
	go func() { stopped <- leader.stop(stopTime) }()
	after := s.between(0, handMost)
	time.Sleep(after)
	s.links([]*node{leader}, others, cut)
	if s.rng.IntN(2) == 0 {
		s.links(others, []*node{leader}, cut)
	}
	err := <-stopped
	s.wire.Heal()
	what := fmt.Sprintf("by %s, %v after SIGTERM", leader.name, after.Round(time.Millisecond))
	if err != nil {
		leader.kill()
	}
	if started := leader.start(); started != nil {
		return what, started
	}
	return what, err
}
