//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Parameters for removing a partitioned site.
const (
	siteFaxes     = 3                // submitted there before the removal, and again after it
	siteMergeTime = 90 * time.Second // for the site's island work to reach the others
)

// siteFaults returns the row 13 fault that removes a site.
func siteFaults() []fault {
	return []fault{{13, "remove-cut-off", 2, removeCutOff}}
}

// removeCutOff partitions a site and removes its nodes, which keep accepting and receiving
// faxes. When the partition heals, the nodes learn of their removal and rejoin. Nothing may
// be lost.
func removeCutOff(ctx context.Context, s *injector) (string, error) {
	site, rest := []*node(nil), s.nodes
	for _, i := range s.rng.Perm(len(s.nodes))[:(len(s.nodes)-1)/2] {
		site = append(site, s.nodes[i])
		rest = without(rest, s.nodes[i])
	}
	what := names(site)
	s.links(site, rest, cut)
	s.links(rest, site, cut)
	defer s.wire.Heal()
	if err := s.awaitIslands(ctx, site); err != nil {
		return what, err
	}
	orders := s.submitAll(ctx, site)
	for _, n := range site {
		if err := removeNow(ctx, n, rest[0]); err != nil {
			return what, fmt.Errorf("remove partitioned node %s: %w", n.name, err)
		}
	}
	orders = append(orders, s.submitAll(ctx, site)...)
	s.letCallRun()
	for _, n := range site {
		n.disableRestart()
		n.clearOutput()
	}
	s.wire.Heal()
	for _, n := range site {
		if err := n.awaitRemovedExit(removedExitTime); err != nil {
			return what, err
		}
		if err := s.join(ctx, n, rest, "--fresh"); err != nil {
			return what, err
		}
		rest = append(rest, n)
	}
	if err := s.settled(ctx, rest[0], s.nodes); err != nil {
		return what, err
	}
	known, err := s.awaitJobs(ctx, rest[0], orders)
	return fmt.Sprintf("%s, %d faxes submitted there, %d known to the others", what, len(orders), known), err
}

// awaitIslands waits until each node of site is an island.
func (s *injector) awaitIslands(ctx context.Context, site []*node) error {
	for _, n := range site {
		c, relay, err := s.loginAtIsland(ctx, n, clerkName(0))
		if err != nil {
			return err
		}
		c.Close()
		relay.Close()
	}
	return nil
}

// submitAll submits a few faxes to each node and returns the accepted ones.
func (s *injector) submitAll(ctx context.Context, at []*node) (taken []*order) {
	for _, n := range at {
		p := &user{addrs: []string{n.at(clientPort)}, account: clerkName(s.rng.IntN(clerks)), password: clerkPassword}
		for range siteFaxes {
			if o, err := s.submitOnce(ctx, p); err == nil && o.Acked {
				taken = append(taken, o)
			}
		}
		p.logout()
	}
	return taken
}

// submitOnce submits one fax as p, without retries.
func (s *injector) submitOnce(ctx context.Context, p *user) (*order, error) {
	o, document, err := s.work.order(p.account, s.rng)
	if err != nil {
		return o, err
	}
	req := o.first()
	s.work.submit(ctx, p, o, &req, document)
	return o, nil
}

// awaitRemovedExit waits until a removed node exits by itself.
func (n *node) awaitRemovedExit(within time.Duration) error {
	select {
	case <-n.current().ended:
	case <-time.After(within):
		return fmt.Errorf("removed node %s is still running %v after the partition healed", n.name, within)
	}
	if !n.hasLogged(logLeft) {
		return fmt.Errorf("removed node %s exited without logging %q", n.name, logLeft)
	}
	return nil
}

// awaitJobs waits until node at has the jobs of all orders and returns how many it has. The
// final checks report missing jobs.
func (s *injector) awaitJobs(ctx context.Context, at *node, orders []*order) (count int, err error) {
	ctx, cancel := context.WithTimeout(ctx, siteMergeTime)
	defer cancel()
	p := &user{addrs: []string{at.at(clientPort)}, account: adminName, password: adminPassword}
	defer p.logout()
	for {
		count = 0
		c, err := p.session(ctx)
		if err == nil {
			for _, o := range orders {
				if _, err := c.Job(ctx, o.Job); err == nil {
					count++
				}
			}
		}
		if count == len(orders) {
			return count, nil
		}
		if !pause(ctx, time.Second) {
			return count, errors.Join(err)
		}
	}
}
