// Package carrier replicates the presence table between nodes. Changes spread by gossip,
// and a node requests any it has missed.
//
// A node forwards each change the first time it receives it. Shortly after a change the
// originating node also announces its version, because gossip alone occasionally misses one
// node in a hundred. When changes come faster than gossip can carry them, as when thousands
// log in at once, only versions are announced and the changes are fetched in batches.
// Anti-entropy also exchanges only versions.
package carrier

import (
	"context"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Limits.
const (
	maxQueued     = 256 // queued broadcasts at which only versions are announced
	maxIdleRounds = 10  // fruitless fetch rounds before leaving it to anti-entropy
	fanout        = 8   // concurrent fetches; larger clusters first ask a random node
	maxStale      = presence.MaxNodes
)

// Delays and timeouts.
const (
	announceDelay = time.Second            // between a change and the version announcement
	fetchDelay    = 200 * time.Millisecond // minimum wait, randomly up to doubled: the missing change may be in flight
	fetchRetry    = 500 * time.Millisecond // between fetches while changes are missing
	callTimeout   = 10 * time.Second
)

// methodPresence is the RPC that fetches missing changes.
const methodPresence = "presence"

// Config holds the table to replicate and the transport to use.
type Config struct {
	Name  string
	Table *presence.Table
	// Others returns the live nodes other than this one.
	Others func() []string
	// Call sends a request to a live node.
	Call func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	// Broadcast queues a message for all nodes, replacing any queued message with the same
	// name. Waiting returns the queue length.
	Broadcast func(name string, message []byte) error
	Waiting   func() int
	// Changed is called when the table's visible state changes. It must not block.
	Changed func()
	// Deprecated: Upgraded is ignored.
	Upgraded func() bool
	Logger   *slog.Logger
}

// Carrier replicates one node's presence table. It is safe for concurrent use.
type Carrier struct {
	cfg      Config
	ctx      context.Context
	cancel   context.CancelFunc
	work     sync.WaitGroup
	announce chan struct{} // signals that a version announcement is due
	wake     chan struct{} // signals that changes are missing

	mu    sync.Mutex
	stale map[string]bool // nodes whose changes should be fetched
}

// Open starts a Carrier, which runs until Close.
func Open(cfg Config) *Carrier {
	c := &Carrier{cfg: cfg, announce: make(chan struct{}, 1), wake: make(chan struct{}, 1), stale: map[string]bool{}}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.work.Go(c.announceLoop)
	c.work.Go(c.fetchLoop)
	return c
}

// Close stops the Carrier.
func (c *Carrier) Close() error {
	c.cancel()
	c.work.Wait()
	return nil
}

// Handle registers the Carrier's RPC handler.
func (c *Carrier) Handle(handle func(method string, f func(ctx context.Context, from string, body []byte) ([]byte, error))) {
	handle(methodPresence, func(_ context.Context, _ string, body []byte) ([]byte, error) {
		answer, err := c.cfg.Table.Answer(body)
		if err != nil {
			return nil, fax.Errorf(fax.Invalid, "%v", err)
		}
		return answer, nil
	})
}

// Tell broadcasts a change to one of this node's presence entries, identified by key. A nil
// change is ignored.
func (c *Carrier) Tell(key string, change []byte) {
	if change == nil {
		return
	}
	c.cfg.Changed()
	if c.cfg.Waiting() < maxQueued {
		c.broadcast(c.cfg.Name+" "+key, change)
	} else {
		c.broadcast(c.cfg.Name, c.cfg.Table.Told())
	}
	signal(c.announce)
}

func (c *Carrier) broadcast(name string, message []byte) {
	if err := c.cfg.Broadcast("presence "+name, message); err != nil {
		c.cfg.Logger.Warn("cannot broadcast a change of session or line status; other nodes will fetch the change later", "err", err)
	}
}

func (c *Carrier) announceLoop() {
	for {
		select {
		case <-c.announce:
		case <-c.ctx.Done():
			return
		}
		if pause.For(c.ctx, announceDelay) != nil {
			return
		}
		c.broadcast(c.cfg.Name, c.cfg.Table.Told())
	}
}

// Hear merges a gossip message from another node into the presence table. It does not
// block.
func (c *Carrier) Hear(message []byte) {
	news, err := c.cfg.Table.Merge(message)
	if err != nil {
		c.cfg.Logger.Debug("presence message rejected", "err", err)
		return
	}
	if news.Changed {
		c.cfg.Changed()
	}
	if news.Anew {
		signal(c.announce)
	}
	if news.Behind {
		signal(c.wake)
	}
	if news.Fresh {
		c.forward(message)
	}
}

// forward rebroadcasts another node's presence change or version announcement, and ignores
// other messages.
func (c *Carrier) forward(message []byte) {
	node, what, ok := presence.Topic(message)
	if !ok || node == c.cfg.Name || what != "" && c.cfg.Waiting() >= maxQueued {
		return
	}
	name := node
	if what != "" {
		name += " " + what
	}
	c.broadcast(name, message)
}

// Alive notifies the Carrier that node has come up.
func (c *Carrier) Alive(node string) {
	c.mu.Lock()
	if len(c.stale) < maxStale {
		c.stale[node] = true
	}
	c.mu.Unlock()
	signal(c.wake)
}

func (c *Carrier) fetchLoop() {
	for {
		select {
		case <-c.wake:
		case <-c.ctx.Done():
			return
		}
		wait := fetchDelay + rand.N(fetchDelay)
		for idle := 0; idle < maxIdleRounds && pause.For(c.ctx, wait) == nil; wait = fetchRetry*3/4 + rand.N(fetchRetry/2) {
			stale := c.staleNodes()
			if len(stale) == 0 {
				break
			}
			if c.fetchParts(stale, idle > 0) {
				idle = 0
			} else {
				idle++
			}
		}
		if c.ctx.Err() != nil {
			return
		}
	}
}

// staleNodes returns the live nodes whose presence entries are incomplete or missing here.
func (c *Carrier) staleNodes() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, node := range c.cfg.Table.Behind() {
		c.stale[node] = true
	}
	stale := slices.Collect(maps.Keys(c.stale))
	clear(c.stale)
	others := c.cfg.Others()
	return slices.DeleteFunc(stale, func(n string) bool { return !slices.Contains(others, n) })
}

// fetchParts fetches the missing presence changes of staleNodes and reports whether any were
// applied. It asks each of those nodes if the cluster is small or askDirectly is set, and
// otherwise one random peer.
func (c *Carrier) fetchParts(staleNodes []string, askDirectly bool) (changed bool) {
	others := c.cfg.Others()
	if len(others) > fanout && !askDirectly {
		return c.fetchFrom(others[rand.N(len(others))], staleNodes)
	}
	var asking sync.WaitGroup
	var mu sync.Mutex
	slots := make(chan struct{}, fanout)
	for _, node := range staleNodes {
		slots <- struct{}{}
		asking.Go(func() {
			defer func() { <-slots }()
			if c.fetchFrom(node, []string{node}) {
				mu.Lock()
				changed = true
				mu.Unlock()
			}
		})
	}
	asking.Wait()
	return changed
}

func (c *Carrier) fetchFrom(node string, about []string) (changed bool) {
	ctx, cancel := context.WithTimeout(c.ctx, callTimeout)
	defer cancel()
	answer, err := c.cfg.Call(ctx, node, methodPresence, c.cfg.Table.Ask(about...))
	if err == nil {
		var news presence.News
		if news, err = c.cfg.Table.Merge(answer); news.Changed {
			c.cfg.Changed()
			changed = true
		}
	}
	if err != nil && c.ctx.Err() == nil {
		c.cfg.Logger.Debug("presence request failed", "peer", node, "err", err)
	}
	return changed
}

func signal(ch chan<- struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}
