package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// notifyPart is one scenario of the notification benchmark.
type notifyPart struct {
	flag, name string
	victim     func(leader, nodes int) int // the node to freeze; nil for none
}

// notifyParts lists the values of -parts that measure events.
var notifyParts = []notifyPart{
	{"undisturbed", "undisturbed", nil},
	{"follower", "a follower frozen", func(leader, nodes int) int { return (leader + 1) % nodes }},
	{"leader", "the leader frozen", func(leader, _ int) int { return leader }},
}

// eventSystem is a running cluster of faxmesh or of its peer. Nodes are identified by their index.
type eventSystem interface {
	leader(ctx context.Context) (int, error)
	// publisher opens a connection that creates events at a node.
	publisher(ctx context.Context, node int) (publisher, error)
	// restart starts a killed node and waits until it has rejoined.
	restart(ctx context.Context, node int) error
}

type publisher struct {
	publish func(ctx context.Context, session int, text string) error // returns once the event is committed
	close   func()
}

// eventRun measures one system with one number of sessions.
type eventRun struct {
	notifyOptions
	name   string
	system eventSystem
	nodes  *nodes // the system's processes
	tally  *tally
	out    io.Writer
}

// eventResult holds the measurements of an eventRun.
type eventResult struct {
	idleKiB float64               // of the nodes' memory per session; meaningful if notifyOptions.rest is set
	memory  float64               // MiB in all nodes after the logins
	parts   map[string]partResult // by notifyPart.flag
	browser []bar
}

type partResult struct {
	p50, p99, most        float64 // ms from the request to the client's handler
	callableP99, otherP99 float64 // the same for the sessions that nodes can and cannot call
	lost, doubled, failed int
	cpu                   spent // per event
}

func (r *eventRun) printf(format string, args ...any) {
	fmt.Fprintf(r.out, "%s, %d sessions: %s\n", r.name, r.sessions, fmt.Sprintf(format, args...))
}

// measure runs the selected parts. The sessions log in again for each, so that every node starts
// with a third of them.
func (r *eventRun) measure(ctx context.Context) (result eventResult, err error) {
	empty, err := r.nodes.idleMemory(ctx, r.rest)
	if err != nil {
		return result, err
	}
	result.parts = map[string]partResult{}
	for _, part := range notifyParts {
		if !slices.Contains(r.parts, part.flag) {
			continue
		}
		crowds, err := r.nodes.crowds(ctx, r.notifyOptions, r.tally)
		if err == nil && len(result.parts) == 0 {
			result.memory, err = r.nodes.idleMemory(ctx, r.rest)
			result.idleKiB = (result.memory - empty) * 1024 / float64(r.sessions)
		}
		if err == nil {
			result.parts[part.flag], err = r.measurePart(ctx, part, crowds)
		}
		for _, p := range crowds {
			p.end()
		}
		if err != nil {
			return result, fmt.Errorf("%s, %s: %w", r.name, part.name, err)
		}
	}
	return result, nil
}

func (r *eventRun) measurePart(ctx context.Context, part notifyPart, crowds []*crowd) (p partResult, err error) {
	time.Sleep(loginSettling)
	victim := -1
	if part.victim != nil {
		leader, err := r.system.leader(ctx)
		if err != nil {
			return p, err
		}
		victim = part.victim(leader, len(r.nodes.all))
	}
	before := r.nodes.spent(crowds)
	if p.failed, err = r.generateEvents(ctx, part.name, victim); err != nil {
		return p, err
	}
	r.tally.settle(ctx, part.name, lossTimeout)
	if victim < 0 {
		p.cpu = r.nodes.spent(crowds).perEvent(before, r.events())
	}
	p.lost, p.doubled = r.tally.judge(part.name)
	called := r.tally.sinceRequest(part.name, callable)
	others := r.tally.sinceRequest(part.name, func(session int) bool { return !callable(session) })
	if len(called) == 0 || len(others) == 0 {
		return p, fmt.Errorf("too few of %d events were delivered", r.events())
	}
	took := slices.Sorted(slices.Values(slices.Concat(called, others)))
	p.callableP99, p.otherP99 = percentileMs(called, 99), percentileMs(others, 99)
	p.p50, p.p99, p.most = percentileMs(took, 50), percentileMs(took, 99), percentileMs(took, 100)
	r.printf("%s: p50 %.1f ms, p99 %.1f ms, most %.1f ms from the request; of %d events, %d failed, %d lost, %d doubled",
		part.name, p.p50, p.p99, p.most, r.events(), p.failed, p.lost, p.doubled)
	r.printf("%s: routes %v", part.name, r.tally.routes(part.name))
	if victim >= 0 {
		r.nodes.all[victim].proc.kill()
		err = r.system.restart(ctx, victim)
	}
	return p, err
}

// generateEvents creates events at random live nodes for random sessions, and freezes victim, if
// any, after a fifth of them. It returns the number of failed requests, whose outcome is unknown.
// An event's latency counts from its scheduled time, so a stalled system cannot hide a delay by
// slowing the requests down.
func (r *eventRun) generateEvents(ctx context.Context, part string, victim int) (failed int, err error) {
	var live, survivors []publisher
	for i := range adminsPerNode * len(r.nodes.all) {
		node := i % len(r.nodes.all)
		p, err := r.system.publisher(ctx, node)
		if err != nil {
			return 0, err
		}
		defer p.close()
		if live = append(live, p); node != victim {
			survivors = append(survivors, p)
		}
	}
	var mu sync.Mutex
	var lastErr error
	var requests sync.WaitGroup
	slots := make(chan struct{}, maxInFlight)
	begun := time.Now()
	for n := 0; n < r.events() && ctx.Err() == nil; n++ {
		if n == r.events()/5 && victim >= 0 {
			if err := r.nodes.all[victim].proc.freeze(); err != nil {
				return 0, err
			}
			live = survivors
		}
		due := begun.Add(time.Duration(n) * time.Second / time.Duration(r.rate))
		time.Sleep(time.Until(due))
		text, p := fmt.Sprintf("%s %d", part, n), live[rand.IntN(len(live))]
		session := rand.IntN(r.sessions)
		r.tally.begin(part, text, session, due)
		slots <- struct{}{}
		requests.Go(func() {
			defer func() { <-slots }()
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			err := p.publish(ctx, session, text)
			if err == nil {
				r.tally.committed(text)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			failed, lastErr = failed+1, err
		})
	}
	requests.Wait()
	if lastErr != nil {
		r.printf("%s: last failed request: %v", part, lastErr)
	}
	return failed, ctx.Err()
}
