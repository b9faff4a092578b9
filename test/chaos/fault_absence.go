//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"
)

// absenceTime is how long a node is out of service. It exceeds every timeout that decides on a peer.
const absenceTime = 25 * time.Second

// absence takes a node out of service, and returns the function that brings it back.
type absence func(ctx context.Context, s *injector, n *node) (end func() error, err error)

// absenceFaults returns the faults that take the leader, or another node, out of service.
func absenceFaults() (all []fault) {
	follower := func(s *injector) *node { return s.followers()[0] }
	for _, a := range []struct {
		name  string
		begin absence
	}{{"hung", hungDisk}, {"full", fullDisk}, {"read-only", readOnlyDisk}, {"silent", silence}, {"stopped", plannedStop}} {
		all = append(all,
			fault{rowLasting, "absent-" + a.name + "-leader", 1, absent(a.begin, (*injector).leads)},
			fault{rowLasting, "absent-" + a.name + "-follower", 1, absent(a.begin, follower)})
	}
	return all
}

// absent returns a fault during which the other nodes must accept each fax within takenWithin.
func absent(begin absence, choose func(*injector) *node) func(context.Context, *injector) (string, error) {
	return func(ctx context.Context, s *injector) (string, error) {
		n := choose(s)
		end, err := begin(ctx, s, n)
		if err != nil {
			return n.name, err
		}
		longest, err := s.keepFaxing(ctx, without(s.nodes, n))
		what := fmt.Sprintf("%s; the longest submission took %v", n.name, longest.Round(time.Millisecond))
		return what, errors.Join(err, end(), s.everyNodeCommits(ctx))
	}
}

// keepFaxing submits faxes at the nodes in turn for absenceTime, and returns the longest wait.
func (s *injector) keepFaxing(ctx context.Context, nodes []*node) (time.Duration, error) {
	var waits []time.Duration
	for until := time.Now().Add(absenceTime); time.Now().Before(until); time.Sleep(faxPause) {
		n, begun := nodes[len(waits)%len(nodes)], s.history.now()
		accepted := s.acceptsFax(ctx, n, takenWithin)
		wait, limit := outage{begun, s.history.now()}, takenWithin
		s.history.add(func(h *history) { limit = scaled(limit, h.slow, wait) })
		if !accepted || wait.lasted() > limit {
			return wait.lasted(), fmt.Errorf("%s is healthy, but accepted no fax within %v", n.name, limit)
		}
		waits = append(waits, wait.lasted())
	}
	return slices.Max(waits), nil
}

func hungDisk(_ context.Context, _ *injector, n *node) (func() error, error) {
	n.disk.setHang(true)
	return func() error {
		n.disk.setHang(false)
		return nil
	}, nil
}

func fullDisk(_ context.Context, _ *injector, n *node) (func() error, error) {
	return func() error { return os.Remove(n.ballast()) }, ballast(n)
}

// readOnlyDisk fails all flushes, as ext4 does once an error has made it read-only. The repair is a
// reboot, which loses the unflushed writes.
func readOnlyDisk(_ context.Context, s *injector, n *node) (func() error, error) {
	n.disk.setFail(syscall.EROFS)
	return func() error {
		n.kill()
		n.disk.setFail(0)
		_, err := n.disk.loseUnflushed(s.fork())
		return errors.Join(err, n.start())
	}, nil
}

func silence(_ context.Context, s *injector, n *node) (func() error, error) {
	thawed := make(chan error, 1)
	go func() {
		_, err := s.freezeFor(absenceTime, n)
		thawed <- err
	}()
	return func() error { return <-thawed }, nil
}

// plannedStop also requires that the other nodes keep their quorum.
func plannedStop(ctx context.Context, s *injector, n *node) (func() error, error) {
	if err := n.stop(stopTime); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, backWithin)
	defer cancel()
	return func() error { return n.start() }, without(s.nodes, n)[0].awaitCommit(ctx)
}
