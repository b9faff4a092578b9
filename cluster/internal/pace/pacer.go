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
	trickleTime  = time.Second * minChunk / minRate // the longest that a chunk yields to a higher class
)

// Config connects a Pacer to its node. Rates are in bytes per second, and 0 means no limit.
type Config struct {
	// Probe makes one round trip to a peer.
	Probe func(ctx context.Context, peer string) (Response, error)
	// Limit returns this node's rate limit for each direction.
	Limit func() int
}

// Response is the result of a probe.
type Response struct {
	Limit int // from the peer's Pacer.Allow
	// Lag is how long either end has to wait for a processor. That delays probes too, but is no
	// reason to keep a person waiting.
	Lag time.Duration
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
	limit  *rate.Limiter              // set by the peer
	turns  [Control + 1]chan struct{} // the writers of a class take turns
	urgent int                        // waiting writers other than Background
	spent  chan struct{}              // signals that the window is used up
	news   chan struct{}              // closed at the next round; nil while no probes run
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
	if class != Background {
		p.countUrgent(to, 1)
		defer p.countUrgent(to, -1)
	}
	select {
	case to.turns[class] <- struct{}{}:
		defer func() { <-to.turns[class] }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	for since := time.Now(); ctx.Err() == nil; {
		granted, delay, news := p.take(peer, to, class, n, since)
		switch now := time.Now(); {
		case granted > 0 && class == Control:
			return granted, nil
		case granted > 0:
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

func (p *Pacer) countUrgent(to *path, n int) {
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
	if class == Background && (to.urgent > 0 || p.urgent > 0 && p.limit.Limit() != rate.Inf) {
		if delay = trickleTime - now.Sub(since); delay > 0 {
			return 0, delay, to.news
		}
		return min(n, minChunk), 0, nil
	}
	if granted, delay = to.take(now, class, n); granted == 0 && delay == 0 {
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
		response, err := p.cfg.Probe(ctx, peer)
		p.mu.Lock()
		switch {
		case err == nil:
			timeouts, to.lag = 0, response.Lag
			to.observe(time.Now())
			setLimit(to.limit, response.Limit)
		case ctx.Err() == nil:
			spent = nil // the window stays, and a quick failure must not speed up the rounds
		case timeouts > 0: // the link is too bad to measure, but transfers must still finish
			to.window = minRate * probeTimeout.Seconds()
		default:
			timeouts++
		}
		p.mu.Unlock()
		cancel()
		setLimit(p.limit, p.cfg.Limit())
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
	if to.news = nil; to.current.sent > 0 {
		to.news = make(chan struct{})
		to.begin(time.Now())
	}
	return to.news != nil
}

func setLimit(l *rate.Limiter, perSecond int) {
	if perSecond <= 0 {
		l.SetLimit(rate.Inf)
	} else {
		l.SetLimit(rate.Limit(max(perSecond, minRate)))
	}
}
