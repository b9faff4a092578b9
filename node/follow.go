package node

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// settingsRetry is the time between attempts to open a port or file that the settings name.
const settingsRetry = 10 * time.Second

// liveConfig holds the configuration in force. A component either reads it for each operation, or
// subscribes to the sections of the settings that it depends on.
type liveConfig struct {
	current atomic.Pointer[Config]

	mu          sync.Mutex // serializes changes
	subscribers []subscriber
	confined    bool
}

type subscriber struct {
	sections []string // empty means every reload
	apply    func(*Config)
}

// config returns the configuration in force. Callers share it and must not modify it.
func (n *Node) config() *Config { return n.live.current.Load() }

// update puts next into force, except for the node's identity and ports, and notifies the subscribers.
func (l *liveConfig) update(next *Config) {
	l.mu.Lock()
	defer l.mu.Unlock()
	old := l.current.Load()
	c := *next
	c.Cluster, c.ClientNetwork, c.Station, c.Web, c.IPP, c.Follow = old.Cluster, old.ClientNetwork, old.Station, old.Web, old.IPP, old.Follow
	c.Cluster.Site = next.Cluster.Site
	c.Values = cmp.Or(c.Values, old.Values)
	if l.confined {
		c = c.inward()
	}
	l.current.Store(&c)
	changed := func(section string) bool { return c.Digests[section] != old.Digests[section] }
	for _, s := range l.subscribers {
		if len(s.sections) == 0 || slices.ContainsFunc(s.sections, changed) {
			s.apply(&c)
		}
	}
}

// confine limits this and every later configuration to Config.inward.
func (l *liveConfig) confine() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.confined = true
	l.current.Store(new(l.current.Load().inward()))
}

// subscribe calls apply now, and whenever one of the sections changes. apply must not block.
func (l *liveConfig) subscribe(apply func(*Config), sections ...string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.subscribers = append(l.subscribers, subscriber{sections, apply})
	apply(l.current.Load())
}

// changes returns a channel that is signalled after each later change of one of the sections.
func (l *liveConfig) changes(sections ...string) <-chan struct{} {
	changed := make(chan struct{}, 1)
	l.subscribe(func(*Config) {
		select {
		case changed <- struct{}{}:
		default:
		}
	}, sections...)
	<-changed
	return changed
}

// follow runs a service with the configuration in force, and replaces it whenever one of the
// sections changes. start sets the service up, and runs its goroutines in wg until ctx is done.
// Two instances never overlap, and one that is slow to stop delays no other service.
// An inactive node does not run the service.
func (n *Node) follow(start func(ctx context.Context, cfg *Config, wg *sync.WaitGroup), sections ...string) {
	if n.inactive == "" {
		n.followInward(start, sections...)
	}
}

// followInward is follow for a service that an inactive node needs too. It must change nothing outside.
func (n *Node) followInward(start func(ctx context.Context, cfg *Config, wg *sync.WaitGroup), sections ...string) {
	changed := n.live.changes(sections...)
	launch := func() (stop func()) {
		ctx, cancel := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		start(ctx, n.config(), &wg)
		return func() { cancel(); wg.Wait() }
	}
	stop := launch()
	n.background(func(ctx context.Context) {
		for {
			select {
			case <-changed:
			case <-ctx.Done():
			}
			if stop(); ctx.Err() != nil {
				return
			}
			stop = launch()
		}
	})
}
