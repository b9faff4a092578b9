//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// Durations of network faults.
const (
	cutLeast = 500 * time.Millisecond
	cutMost  = 10 * time.Second
	flapTime = time.Second

	// Package cluster makes a node an island after eight seconds without a leader.
	islandLeast = 11 * time.Second
	islandMost  = 25 * time.Second
)

// networkFaults returns the faults of rows 3 to 5.
func networkFaults() []fault {
	return []fault{
		{3, "cut-leader", 3, func(_ context.Context, s *injector) (string, error) {
			return s.split([]*node{s.leads()}, s.followers(), cutMost)
		}},
		{3, "cut-one", 2, func(_ context.Context, s *injector) (string, error) {
			n := s.any()
			return s.split([]*node{n}, without(s.nodes, n), cutMost)
		}},
		{3, "cut-minority", 2, func(_ context.Context, s *injector) (string, error) {
			few := (len(s.nodes) - 1) / 2
			return s.split(s.nodes[:few], s.nodes[few:], cutMost)
		}},
		{3, "ring", 2, ring},
		{3, "one-way", 3, func(_ context.Context, s *injector) (string, error) { return s.oneWay(cutLeast, cutMost) }},
		{3, "flap", 2, flap},
		{3, "island", 2, func(_ context.Context, s *injector) (string, error) {
			n := s.any()
			return s.splitFor([]*node{n}, without(s.nodes, n), islandLeast, islandMost)
		}},
		{3, "one-way-island", 2, func(_ context.Context, s *injector) (string, error) { return s.oneWay(islandLeast, islandMost) }},
		{4, "bad-line", 3, badLink},
		{5, "no-udp", 2, noUDP},
		{5, "no-tcp", 2, noTCP},
	}
}

func without(nodes []*node, one *node) (others []*node) {
	for _, n := range nodes {
		if n != one {
			others = append(others, n)
		}
	}
	return others
}

// links applies change to each link from a node in some to a node in others.
func (s *injector) links(some, others []*node, change func(*netlab.Condition)) {
	for _, a := range some {
		for _, b := range others {
			if a != b {
				s.wire.Set(a.host.Addr, b.host.Addr, change)
			}
		}
	}
}

func cut(c *netlab.Condition) { c.Cut = true }

// split partitions two groups of nodes for a while. Clients still reach both.
func (s *injector) split(some, others []*node, most time.Duration) (string, error) {
	return s.splitFor(some, others, cutLeast, most)
}

func (s *injector) splitFor(some, others []*node, least, most time.Duration) (string, error) {
	s.links(some, others, cut)
	s.links(others, some, cut)
	lasted := s.between(least, most)
	time.Sleep(lasted)
	s.wire.Heal()
	return fmt.Sprintf("%s from %s for %v", names(some), names(others), lasted.Round(time.Millisecond)), nil
}

// ring connects each node only to its two neighbours. With three nodes, it cuts one link.
func ring(_ context.Context, s *injector) (string, error) {
	count := len(s.nodes)
	if count == 3 {
		s.links(s.nodes[:1], s.nodes[1:2], cut)
		s.links(s.nodes[1:2], s.nodes[:1], cut)
	}
	for i, a := range s.nodes {
		for j, b := range s.nodes {
			if d := (i - j + count) % count; d > 1 && d < count-1 {
				s.links([]*node{a}, []*node{b}, cut)
			}
		}
	}
	lasted := s.between(cutLeast, cutMost)
	time.Sleep(lasted)
	s.wire.Heal()
	return lasted.Round(time.Millisecond).String(), nil
}

// oneWay drops either the outbound or the inbound traffic of one node.
func (s *injector) oneWay(least, most time.Duration) (string, error) {
	n := s.any()
	what := n.name + " cannot send"
	if s.rng.IntN(2) == 0 {
		s.links([]*node{n}, without(s.nodes, n), cut)
	} else {
		s.links(without(s.nodes, n), []*node{n}, cut)
		what = n.name + " cannot receive"
	}
	lasted := s.between(least, most)
	time.Sleep(lasted)
	s.wire.Heal()
	return fmt.Sprintf("%s for %v", what, lasted.Round(time.Millisecond)), nil
}

// flap repeatedly partitions and reconnects a node, about once a second.
func flap(_ context.Context, s *injector) (string, error) {
	n := s.any()
	times := 2 + s.rng.IntN(4)
	for range times {
		if _, err := s.split([]*node{n}, without(s.nodes, n), flapTime); err != nil {
			return n.name, err
		}
		time.Sleep(flapTime)
	}
	return fmt.Sprintf("%s %d times", n.name, times), nil
}

// badLinks lists the ways to degrade links between nodes.
var badLinks = []struct {
	what string
	netlab.Condition
}{
	{"5 % loss", netlab.Condition{Loss: 0.05}},
	{"20 % loss", netlab.Condition{Loss: 0.2}},
	{"50 % loss", netlab.Condition{Loss: 0.5}},
	{"50 ms", netlab.Condition{Delay: 50 * time.Millisecond, Jitter: 20 * time.Millisecond}},
	{"200 ms", netlab.Condition{Delay: 200 * time.Millisecond, Jitter: 50 * time.Millisecond}},
	{"64 kbit/s", netlab.Condition{Rate: 64000}},
	{"MTU of 1280 bytes", netlab.Condition{MTU: 1280}},
	{"64 kbit/s, 200 ms, 5 % loss", netlab.Condition{Rate: 64000, Delay: 200 * time.Millisecond, Jitter: 50 * time.Millisecond, Loss: 0.05}},
}

// badLink degrades all links for a while. Afterwards address books must replicate as fast
// as before.
func badLink(ctx context.Context, s *injector) (string, error) {
	bad := badLinks[s.rng.IntN(len(badLinks))]
	what, err := s.everywhere(func(c *netlab.Condition) { *c = bad.Condition }, bad.what)
	return what, errors.Join(err, s.awaitBaselineSpeed(ctx))
}

// warnWithin is how soon nodes must warn of a network problem.
const warnWithin = 30 * time.Second

// noUDP blocks UDP between nodes until each warns about every peer. Gossip must stay as
// fast as before, and the warnings must clear when UDP is back.
func noUDP(ctx context.Context, s *injector) (string, error) {
	s.links(s.nodes, s.nodes, func(c *netlab.Condition) { c.NoUDP = true })
	defer s.wire.Heal()
	begun := time.Now()
	err := s.awaitWarnings(ctx, func(n *node, output string) bool {
		return !slices.ContainsFunc(without(s.nodes, n), func(other *node) bool {
			return !strings.Contains(output, fmt.Sprintf("UDP is blocked between node %s and %s at %s: open UDP port %d", n.name, other.name, other.at(clusterPort), clusterPort))
		})
	})
	what := fmt.Sprintf("UDP, warning after %v", time.Since(begun).Round(time.Millisecond))
	if err != nil {
		return what, fmt.Errorf("no warning about blocked UDP: %w", err)
	}
	if err := s.awaitBaselineSpeed(ctx); err != nil {
		return what, fmt.Errorf("without UDP: %w", err)
	}
	s.wire.Heal()
	if err := s.awaitWarnings(ctx, func(_ *node, output string) bool { return !strings.Contains(output, "UDP is blocked") }); err != nil {
		return what, fmt.Errorf("warning remains after UDP was unblocked: %w", err)
	}
	return what, nil
}

// noTCP blocks TCP between nodes until each warns that it has no quorum.
func noTCP(ctx context.Context, s *injector) (string, error) {
	s.links(s.nodes, s.nodes, func(c *netlab.Condition) { c.NoTCP = true })
	defer s.wire.Heal()
	begun := time.Now()
	err := s.awaitWarnings(ctx, func(n *node, output string) bool {
		return strings.Contains(output, fmt.Sprintf("node %s is cut off from the majority", n.name))
	})
	what := fmt.Sprintf("TCP, warning after %v", time.Since(begun).Round(time.Millisecond))
	if err != nil {
		return what, fmt.Errorf("no warning about blocked TCP: %w", err)
	}
	return what, nil
}

// awaitWarnings waits until the status warnings of every node satisfy fits.
func (s *injector) awaitWarnings(ctx context.Context, fits func(n *node, output string) bool) error {
	begun := s.history.now()
	for _, n := range s.nodes {
		for {
			r, err := s.report(n)
			output := strings.Join(r.Warnings, "\n")
			if err == nil && fits(n, output) {
				break
			}
			most := warnWithin
			s.history.add(func(h *history) { most = scaled(most, h.slow, outage{begun, h.now()}) })
			if s.history.now()-begun > most || !pause(ctx, time.Second/2) {
				return fmt.Errorf("after %v, the warnings of %s are %q (%v)", most, n.name, output, err)
			}
		}
	}
	return nil
}

// everywhere applies change to all links between nodes for a while.
func (s *injector) everywhere(change func(*netlab.Condition), what string) (string, error) {
	s.links(s.nodes, s.nodes, change)
	lasted := s.between(2*time.Second, 2*cutMost)
	time.Sleep(lasted)
	s.wire.Heal()
	return fmt.Sprintf("%s for %v", what, lasted.Round(time.Millisecond)), nil
}

// tunnelFaults returns the MTU black hole fault of row 5.
func tunnelFaults() []fault {
	return []fault{{5, "mute-tunnel", 2, muteTunnel}}
}

// blackHoleWarnWithin is how soon nodes must warn of links that drop large packets. Nodes
// probe one link at a time, each with a new connection.
const blackHoleWarnWithin = 2 * time.Minute

// muteTunnel silently drops large packets between nodes, as a misconfigured VPN does, until
// each node warns about every peer. The cluster must keep working with small packets.
func muteTunnel(ctx context.Context, s *injector) (string, error) {
	const most = 1340
	for _, n := range s.nodes { // after bad-line's small MTU, no packet would be large enough to drop
		if err := n.host.ForgetPathMTUs(); err != nil {
			return "", fmt.Errorf("%w: %w", errCannot, err)
		}
	}
	s.links(s.nodes, s.nodes, func(c *netlab.Condition) { c.MTU, c.Mute = most, true })
	defer s.wire.Heal()
	begun := time.Now()
	for _, n := range s.nodes {
		for {
			r, err := s.report(n)
			output := strings.Join(r.Warnings, "\n")
			if err == nil && !slices.ContainsFunc(without(s.nodes, n), func(other *node) bool {
				return !strings.Contains(output, fmt.Sprintf("large packets get lost between node %s and %s", n.name, other.name))
			}) {
				break
			}
			if time.Since(begun) > blackHoleWarnWithin || !pause(ctx, time.Second) {
				return "large packets", fmt.Errorf("%v after large packets were first dropped, the warnings of %s are %q (%v)", time.Since(begun).Round(time.Second), n.name, output, err)
			}
		}
	}
	what := fmt.Sprintf("large packets, warning after %v", time.Since(begun).Round(time.Second))
	if err := s.awaitBaselineSpeed(ctx); err != nil {
		return what, fmt.Errorf("with small packets: %w", err)
	}
	return what, nil
}
