//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Timing of the loss of a site.
const (
	spreadTime    = 2 * time.Minute  // for the voters to spread over the sites
	afterLossTime = 10 * time.Second // of load before the lost nodes are removed
)

// parseSites returns the site of each node for a layout such as 2+1+1.
func parseSites(layout string) (sites []string, err error) {
	var sizes []int
	for word := range strings.SplitSeq(layout, "+") {
		n, err := strconv.Atoi(word)
		if err != nil || n < 1 || n > 2 {
			return nil, fmt.Errorf("-sites %s: a site has 1 or 2 nodes", layout)
		}
		sizes = append(sizes, n)
		sites = append(sites, slices.Repeat([]string{fmt.Sprint("site", len(sizes))}, n)...)
	}
	if len(sizes) < 3 || len(sites) > maxNodes || sizes[0] < slices.Max(sizes) {
		return nil, fmt.Errorf("-sites %s: name at least three sites, the largest first, with at most %d nodes", layout, maxNodes)
	}
	return sites, nil
}

// siteLoss is the outcome of losing a site.
type siteLoss struct {
	Layout string `json:"layout"`
	// Accepted and Received count the faxes that were opened at every surviving node.
	Accepted int `json:"accepted_opened"`
	Received int `json:"received_opened"`
	// Unfiled counts the incoming faxes that were still in the spools of the lost nodes.
	Unfiled int `json:"unfiled"`
	// Interrupted counts the jobs that the lost nodes may have been sending. They are cancelled.
	Interrupted int `json:"interrupted"`
}

// fault returns the fault that destroys the first site after the workload has run for load.
func (l *siteLoss) fault(load time.Duration) fault {
	return fault{13, "lose-site", 1, func(ctx context.Context, s *injector) (string, error) {
		pause(ctx, load)
		if err := s.awaitSpreadVoters(ctx); err != nil {
			return "", err
		}
		site := slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return n.site != s.sites[0] })
		return names(site), l.lose(ctx, s, site)
	}}
}

// lose kills the nodes of a site during their calls and never starts them again. The others must
// open every fax, and agree to remove the lost nodes without --force.
func (l *siteLoss) lose(ctx context.Context, s *injector, site []*node) error {
	for _, n := range site {
		n.kill()
	}
	accepted := slices.DeleteFunc(s.history.all(), func(o order) bool { return !o.Acked })
	for _, n := range site {
		unfiled, err := n.unfiled()
		if err != nil {
			return err
		}
		l.Unfiled += unfiled
		s.retire(n)
	}
	if err := s.everyNodeCommits(ctx); err != nil {
		return err
	}
	for _, n := range s.nodes {
		if err := asAdmin(ctx, n, func(c *clientlib.Client) error { return l.openAll(ctx, c, accepted) }); err != nil {
			return fmt.Errorf("at %s: %w", n.name, err)
		}
	}
	pause(ctx, afterLossTime)
	for _, n := range site {
		if err := removeNow(ctx, n, s.nodes[0]); err != nil {
			return err
		}
	}
	if err := s.settled(ctx, s.nodes[0], s.nodes); err != nil {
		return err
	}
	return asAdmin(ctx, s.nodes[0], func(c *clientlib.Client) error { return l.cancelInterrupted(ctx, c, site) })
}

func asAdmin(ctx context.Context, n *node, do func(*clientlib.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c, err := login(ctx, []string{n.at(clientPort)}, adminName, adminPassword)
	if err != nil {
		return err
	}
	defer c.Close()
	return do(c)
}

// awaitSpreadVoters waits until the quorum no longer depends on one site.
func (s *injector) awaitSpreadVoters(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, spreadTime)
	defer cancel()
	for {
		r, err := s.report(s.leads())
		depends := slices.ContainsFunc(r.Warnings, func(w string) bool { return strings.Contains(w, "the quorum depends on") })
		if err == nil && !depends && r.voters() == votersOf(len(s.nodes)) {
			return nil
		}
		if !pause(ctx, time.Second) {
			return errors.Join(err, fmt.Errorf("the voters have not spread over the sites: %v", r.Members))
		}
	}
}

// openAll downloads the pages of the accepted faxes and of all received ones.
func (l *siteLoss) openAll(ctx context.Context, c *clientlib.Client, accepted []order) error {
	received, err := allReceived(ctx, c)
	if err != nil {
		return err
	}
	var ids []string
	for _, o := range accepted {
		ids = append(ids, o.Job)
	}
	for _, f := range received {
		ids = append(ids, f.ID)
	}
	var failures []error
	for _, id := range ids {
		fetching, cancel := context.WithTimeout(ctx, fetchTime)
		if _, err := c.Fetch(fetching, id, io.Discard); err != nil {
			failures = append(failures, fmt.Errorf("fax %s: %w", id, err))
		}
		cancel()
	}
	if len(failures) > 0 {
		return fmt.Errorf("%d of %d faxes do not open: %w", len(failures), len(ids), errors.Join(failures...))
	}
	if l.Accepted == 0 { // the later nodes list these received faxes too
		l.Accepted, l.Received = len(accepted), len(received)
	}
	return nil
}

// cancelInterrupted cancels the jobs whose outcome only the lost nodes knew, as their senders
// would after asking the receivers.
func (l *siteLoss) cancelInterrupted(ctx context.Context, c *clientlib.Client, site []*node) error {
	jobs, err := c.Jobs(ctx, fax.JobFilter{All: true, Drawer: fax.Pending})
	if err != nil {
		return err
	}
	for _, j := range jobs {
		atSite := j.State.Running() && j.Last != nil && slices.ContainsFunc(site, func(n *node) bool { return n.name == j.Last.Node })
		if !atSite && j.State != fax.Held {
			continue
		}
		if _, err := c.Direct(ctx, j.ID, fax.Cancelled); err != nil {
			return err
		}
		l.Interrupted++
	}
	return nil
}
