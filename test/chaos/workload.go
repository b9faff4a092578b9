//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Workload parameters.
const (
	clerks         = 3
	maxPages       = 4
	requestTimeout = 15 * time.Second       // timeout of one request
	submitFirst    = 400 * time.Millisecond // minimum pause between a clerk's submissions
	submitSpread   = 2600                   // maximum random addition, in ms
	orderTries     = 4                      // attempts per submission
)

// workload runs the clients.
type workload struct {
	cluster  *cluster
	history  *history
	rivals   *rivals
	eventLog *eventLog
	curfew   *curfew
	seed     uint64
	numbers  atomic.Int64
	done     sync.WaitGroup
}

// user is a client that logs in again when its session ends.
type user struct {
	addrs             []string
	account, password string
	client            *clientlib.Client
}

// user returns a user whose address list is rotated by n, so that users start at different
// nodes.
func (w *workload) user(n int, account, password string) *user {
	addrs := w.cluster.addrs()
	n %= len(addrs)
	return &user{addrs: append(addrs[n:len(addrs):len(addrs)], addrs[:n]...), account: account, password: password}
}

// session returns the user's client, logging in if necessary.
func (p *user) session(ctx context.Context) (*clientlib.Client, error) {
	if p.client != nil && p.client.Err() == nil {
		return p.client, nil
	}
	p.logout()
	c, err := login(ctx, p.addrs, p.account, p.password)
	if err != nil {
		return nil, err
	}
	p.client = c
	return c, nil
}

func (p *user) logout() {
	if p.client != nil {
		p.client.Close()
		p.client = nil
	}
}

// begin creates the accounts and runs the clients until ctx is done.
func (w *workload) begin(ctx context.Context) error {
	admin, err := login(ctx, w.cluster.addrs(), adminName, adminPassword)
	if err != nil {
		return err
	}
	for i := range clerks {
		if err := admin.AddAccount(ctx, clerkName(i), clerkPassword, fax.Individual); err != nil {
			return fmt.Errorf("create clerk account: %w", err)
		}
	}
	w.done.Go(func() {
		defer admin.Close()
		w.cluster.followLeader(ctx, admin)
	})
	w.cluster.joined = func(n *node) {
		p := newProbe(n, w.history)
		w.done.Go(func() { p.run(ctx) })
	}
	for _, n := range w.cluster.nodes {
		w.cluster.joined(n)
	}
	for i := range clerks {
		rng := rand.New(rand.NewPCG(w.seed, 100+uint64(i)))
		w.done.Go(func() { w.clerk(ctx, w.user(i, clerkName(i), clerkPassword), rng) })
	}
	w.followEvents(ctx)
	return w.rivals.begin(ctx, w)
}

// followEvents polls the accounts' events in the background until ctx is done.
func (w *workload) followEvents(ctx context.Context) {
	for _, p := range w.pollers() {
		w.done.Go(func() { w.eventLog.follow(ctx, p) })
	}
}

// pollers returns a new user for each account whose events are checked.
func (w *workload) pollers() []*user {
	all := []*user{w.user(0, adminName, adminPassword)}
	for i := range clerks {
		all = append(all, w.user(i+1, clerkName(i), clerkPassword))
	}
	return all
}

const clerkPassword = "battery staple"

func clerkName(i int) string { return fmt.Sprintf("clerk%d", i+1) }

// clerk submits faxes until ctx is done.
func (w *workload) clerk(ctx context.Context, p *user, rng *rand.Rand) {
	defer p.logout()
	for pause(ctx, submitFirst+time.Duration(rng.IntN(submitSpread))*time.Millisecond) && w.curfew.wait(ctx) {
		o, document, err := w.order(p.account, rng)
		req := o.first()
		for try := 0; err == nil && try < orderTries && ctx.Err() == nil; try++ {
			// Resubmitting is idempotent.
			if w.submit(ctx, p, o, &req, document) {
				break
			}
			pause(ctx, time.Second)
		}
		if c, err := p.session(ctx); err == nil {
			asking, cancel := context.WithTimeout(ctx, requestTimeout)
			_, _ = c.Jobs(asking, fax.JobFilter{Limit: 20}) // adds read load
			w.tryForbidden(asking, c, o.Job)
			cancel()
		}
	}
}

// tryForbidden tries to create an account without the right to do so. The checks fail if
// the account exists at the end.
func (w *workload) tryForbidden(ctx context.Context, c *clientlib.Client, name string) {
	name = "forbidden-" + name
	if err := c.AddAccount(ctx, name, clerkPassword, fax.Administrator); err == nil || fax.KindOf(err) == fax.NotAllowed {
		w.history.add(func(h *history) { h.refused = append(h.refused, name) })
	}
}

// order creates a fax without submitting it.
func (w *workload) order(owner string, rng *rand.Rand) (o *order, document []byte, err error) {
	o = &order{Job: clientlib.NewID(), Fax: rng.Uint64(), Pages: 1 + rng.IntN(maxPages), Owner: owner, At: w.history.now()}
	// The unique number identifies the fax at the exchange.
	o.Number = fmt.Sprintf("%s%d%06d", machinePrefix, w.numbers.Add(1), rng.IntN(1_000_000))
	w.history.add(func(h *history) { h.orders[o.Job] = o })
	document, err = letter(o.Fax, o.Pages)
	return o, document, err
}

// first returns the request for the first submission.
func (o *order) first() fax.Order {
	return fax.Order{ID: o.Job, Number: o.Number, Title: "letter.tif"}
}

// submit reports whether o was accepted. If there was no response, it updates req for the
// retry.
func (w *workload) submit(ctx context.Context, p *user, o *order, req *fax.Order, document []byte) bool {
	asking, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c, err := p.session(asking)
	if err == nil {
		_, err = c.Submit(asking, *req, bytes.NewReader(document), int64(len(document)), nil)
	}
	var unanswered *clientlib.Unanswered
	if errors.As(err, &unanswered) {
		*req = unanswered.Order
	}
	w.history.add(func(*history) {
		o.Acked = o.Acked || err == nil
		if err != nil {
			o.Answer = err.Error()
		}
	})
	return err == nil
}

// pause sleeps for d. It returns false if ctx is done first.
func pause(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
