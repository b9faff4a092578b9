//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Timing of a duplicate submission.
const (
	// aloneWait is for a partitioned node to become an island. That takes 8 s, or up to 22 s
	// while an earlier fault keeps the node's timeouts at their maximum.
	aloneWait     = 30 * time.Second
	lostReplyWait = 2 * time.Second  // how long the client waits for the lost response
	maxChunks     = 3                // chunks that still reach the client after its upload
	resubmitTime  = 30 * time.Second // to resubmit to the majority
)

// twiceFaults returns the duplicate submission faults of row 3.
func twiceFaults() []fault {
	return []fault{
		{3, "twice", 2, func(ctx context.Context, s *injector) (string, error) { return s.twice(ctx, false) }},
		{3, "twice-kill", 2, func(ctx context.Context, s *injector) (string, error) { return s.twice(ctx, true) }},
	}
}

// twice partitions a node (sometimes two of five), submits a fax there and drops the
// response. If kill is set, it kills the node during the call. It then resubmits the same
// request to the majority.
func (s *injector) twice(ctx context.Context, kill bool) (what string, err error) {
	islands, rest := []*node{s.any()}, s.nodes
	rest = without(rest, islands[0])
	if len(rest) > 3 && s.rng.IntN(2) == 0 {
		islands = append(islands, rest[s.rng.IntN(len(rest))])
		rest = without(rest, islands[1])
	}
	for _, n := range islands {
		others := without(s.nodes, n)
		s.links([]*node{n}, others, cut)
		s.links(others, []*node{n}, cut)
	}
	defer func() {
		for _, n := range islands {
			if kill && n.current() != nil {
				select {
				case <-n.current().ended:
					err = errors.Join(err, n.start())
				default:
				}
			}
		}
		s.wire.Heal()
	}()
	o, document, err := s.work.order(clerkName(s.rng.IntN(clerks)), s.rng)
	if err != nil {
		return names(islands), err
	}
	req := o.first()
	for _, n := range islands {
		var output string
		if req, output, err = s.submitDroppingReply(ctx, n, o, req, document); err != nil {
			return names(islands), err
		}
		what += output + ", "
	}
	if kill {
		s.letCallRun()
		for _, n := range islands {
			n.kill()
		}
		what += "killed, "
	}
	if s.rng.IntN(2) == 0 { // otherwise the majority gets it before the partition heals
		s.letCallRun()
	}
	if o.Acked { // a client that got a response does not resubmit
		return what + "not resubmitted", nil
	}
	p := &user{account: o.Owner, password: clerkPassword}
	for _, n := range rest {
		p.addrs = append(p.addrs, n.at(clientPort))
	}
	defer p.logout()
	asking, cancel := context.WithTimeout(ctx, resubmitTime)
	defer cancel()
	for !s.work.submit(asking, p, o, &req, document) {
		if !pause(asking, time.Second) {
			return what, fmt.Errorf("the majority did not accept job %s within %v", o.Job, resubmitTime)
		}
	}
	s.letCallRun()
	return fmt.Sprintf("%sresubmitted to the majority with Asked=%q", what, req.Asked), nil
}

// submitDroppingReply submits o to n once n is an island, and drops the responses after a
// random number of chunks. It returns the request to use for the retry.
func (s *injector) submitDroppingReply(ctx context.Context, n *node, o *order, req fax.Order, document []byte) (next fax.Order, output string, err error) {
	if o.Acked {
		return req, n.name + " was skipped", nil
	}
	c, relay, err := s.loginAtIsland(ctx, n, o.Owner)
	if err != nil {
		return req, "", err
	}
	defer relay.Close()
	defer c.Close()
	asking, cancel := context.WithCancel(ctx)
	defer cancel()
	chunks := s.rng.IntN(maxChunks + 1)
	_, err = c.Submit(asking, req, bytes.NewReader(document), int64(len(document)), func(sent int64) {
		if sent == int64(len(document)) {
			relay.dropResponses(chunks)
			time.AfterFunc(lostReplyWait, cancel)
		}
	})
	var unanswered *clientlib.Unanswered
	switch {
	case errors.As(err, &unanswered):
		return unanswered.Order, fmt.Sprintf("responses of %s dropped after %d chunks", n.name, chunks), nil
	case err == nil:
		s.history.add(func(*history) { o.Acked = true })
		return req, n.name + " responded", nil
	}
	return req, fmt.Sprintf("submit to %s failed: %v", n.name, err), nil
}

// loginAtIsland logs account in at n, through a relay, as soon as n is an island.
func (s *injector) loginAtIsland(ctx context.Context, n *node, account string) (*clientlib.Client, *relay, error) {
	ctx, cancel := context.WithTimeout(ctx, aloneWait)
	defer cancel()
	for {
		r, err := newRelay(n.at(clientPort))
		if err != nil {
			return nil, nil, err
		}
		c, err := login(ctx, []string{r.addr()}, account, clerkPassword)
		if err == nil && c.Session().Alone && c.Session().Home == n.name {
			return c, r, nil
		}
		if c != nil {
			c.Close()
		}
		r.Close()
		if !pause(ctx, time.Second) {
			return nil, nil, fmt.Errorf("%s did not become an island within %v: %v", n.name, aloneWait, err)
		}
	}
}
