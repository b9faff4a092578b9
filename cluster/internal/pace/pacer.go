package pace

import (
	"context"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
	"golang.org/x/time/rate"
)

const (
	roundTime    = 50 * time.Millisecond // minimum for a round that does not use up its window
	probeTimeout = 3 * time.Second
	trickleTime  = time.Second * minChunk / minRate // the longest that a chunk yields to the foreground
)

// Config connects a Pacer to its node. Rates are in bytes per second, and 0 means no limit.
type Config struct {
	// Probe makes one round trip to a peer, and returns the result of the peer's Pacer.Allow.
	Probe func(ctx context.Context, peer string) (allowed int, err error)
	// Limit returns this node's rate limit for each direction.
	Limit func() int
}

// Pacer schedules one node's transfers. It is safe for concurrent use.
type Pacer struct {
	cfg    Config
	ctx    context.Context
	cancel context.CancelFunc
	work   sync.WaitGroup
	limit  *rate.Limiter

	mu      sync.Mutex // also guards the paths
	paths   map[string]*path
	urgent  int                  // sum of path.urgent
	senders map[string]time.Time // see Allow
}

// path holds the state that the transfers to one peer share.
type path struct {
	controller
	limit  *rate.Limiter                 // set by the peer
	turns  [Background + 1]chan struct{} // the writers of a class take turns
	urgent int                           // foreground writes in progress
	passed int                           // foreground bytes in this round
	asked  bool                          // a probe has ended since the path was idle, so limit is up to date
	spent  chan struct{}                 // signals that the window is used up
	news   chan struct{}                 // closed at the next round; nil while no probes run
}

// New returns a Pacer, which sends probes only during transfers.
func New(cfg Config) *Pacer {
	ctx, cancel := context.WithCancel(context.Background())
	return &Pacer{cfg: cfg, ctx: ctx, cancel: cancel, limit: rate.NewLimiter(rate.Inf, maxChunk), paths: map[string]*path{}, senders: map[string]time.Time{}}
}

// Close stops the probes. Writes that are held back fail.
func (p *Pacer) Close() error {
	p.mu.Lock()
	p.cancel()
	p.mu.Unlock()
	p.work.Wait()
	return nil
}

// Allow answers a peer's probe with its share of this node's rate limit.
func (p *Pacer) Allow(peer string) int {
	limit := p.cfg.Limit()
	p.mu.Lock()
	defer p.mu.Unlock()
	for other, probed := range p.senders {
		if time.Since(probed) > time.Second {
			delete(p.senders, other)
		}
	}
	p.senders[peer] = time.Now()
	return limit / len(p.senders)
}

func (p *Pacer) path(peer string) *path {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.paths[peer] == nil {
		to := &path{limit: rate.NewLimiter(rate.Inf, maxChunk), spent: make(chan struct{}, 1)}
		for class := range to.turns {
			to.turns[class] = make(chan struct{}, 1)
		}
		p.paths[peer] = to
	}
	return p.paths[peer]
}

// wait blocks until some of n bytes may be sent to peer, and returns their number.
func (p *Pacer) wait(ctx context.Context, peer string, class Class, n int) (int, error) {
	to := p.path(peer)
	setLimit(p.limit, p.cfg.Limit())
	select {
	case to.turns[class] <- struct{}{}:
		defer func() { <-to.turns[class] }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	for since := time.Now(); ctx.Err() == nil; {
		granted, delay, news := p.take(peer, to, class, n, since)
		if granted > 0 {
			now := time.Now()
			return granted, pause.For(ctx, max(p.limit.ReserveN(now, granted).Delay(), to.limit.ReserveN(now, granted).Delay()))
		}
		select {
		case <-time.After(delay):
		case <-news:
		case <-ctx.Done():
		}
	}
	return 0, ctx.Err()
}

func (p *Pacer) countUrgent(peer string, n int) {
	to := p.path(peer)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.urgent += n
	to.urgent += n
}

// take grants bytes to a writer whose turn began at since, or returns when to try again.
func (p *Pacer) take(peer string, to *path, class Class, n int, since time.Time) (granted int, delay time.Duration, news <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if to.news == nil && p.ctx.Err() == nil {
		to.news = make(chan struct{})
		to.begin(now)
		p.work.Go(func() { p.probe(peer, to) })
	}
	// Short chunks let the receiver see progress under a low limit.
	limit := min(p.limit.Limit(), to.limit.Limit())
	n = min(n, int(min(maxChunk, max(minChunk, float64(limit)*roundTime.Seconds()))))
	switch {
	case class == Foreground:
		if to.asked || to.passed < maxChunk {
			granted = n
			to.passed += n
		}
	case to.urgent > 0 || p.urgent > 0 && p.limit.Limit() != rate.Inf:
		delay = trickleTime - now.Sub(since)
		if delay <= 0 {
			granted = min(n, minChunk)
		}
	default:
		granted, delay = to.take(now, n)
	}
	if granted == 0 && delay == 0 {
		delay = probeTimeout
		select {
		case to.spent <- struct{}{}:
		default:
		}
	}
	return granted, delay, to.news
}

// probe runs the rounds of a path until it is idle.
func (p *Pacer) probe(peer string, to *path) {
	timeouts := 0
	for busy := true; busy && p.ctx.Err() == nil; busy = p.nextRound(to) {
		over, spent := time.After(roundTime), to.spent
		ctx, cancel := context.WithTimeout(p.ctx, probeTimeout)
		allowed, err := p.cfg.Probe(ctx, peer)
		p.mu.Lock()
		switch {
		case err == nil:
			timeouts = 0
			to.observe(time.Now())
			setLimit(to.limit, allowed)
		case ctx.Err() == nil:
			spent = nil // the window stays, and a quick failure must not speed up the rounds
		case timeouts > 0: // the link is too bad to measure, but transfers must still finish
			to.window = minRate * probeTimeout.Seconds()
		default:
			timeouts++
		}
		p.mu.Unlock()
		cancel()
		select {
		case <-over:
		case <-spent:
		case <-p.ctx.Done():
		}
	}
}

// nextRound wakes the waiting writers, and begins a round unless the last one was empty.
func (p *Pacer) nextRound(to *path) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	close(to.news)
	select {
	case <-to.spent:
	default:
	}
	busy := to.current.sent > 0 || to.passed > 0
	to.news, to.passed, to.asked = nil, 0, busy
	if busy {
		to.news = make(chan struct{})
		to.begin(time.Now())
	}
	return busy
}

func setLimit(l *rate.Limiter, perSecond int) {
	if perSecond <= 0 {
		l.SetLimit(rate.Inf)
	} else {
		l.SetLimit(rate.Limit(max(perSecond, minRate)))
	}
}
