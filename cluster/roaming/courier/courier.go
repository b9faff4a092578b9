// Package courier replicates roaming records between nodes. Updates spread by gossip, and a
// node requests any it has missed.
//
// A node forwards each update the first time it receives it. The writer also announces its
// latest sequence number a second time, because gossip alone occasionally misses one node
// in a hundred. An update that is lost or too large for a packet is only delayed: a node
// that sees a sequence number it lacks requests the gap, and every node periodically syncs
// with another (anti-entropy). Islands need no special handling.
//
// A large update is fetched through relays, so that it crosses a thin link once; see nextHop.
package courier

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// Limits.
const (
	MaxNews     = 1200 // bytes in a broadcast
	maxInbox    = 1024 // queued updates; more are dropped and left to anti-entropy
	maxWanted   = 256  // nodes with pending fetches
	maxAttempts = 10   // failed fetches before leaving a node to anti-entropy
	maxReturned = 3    // nodes to sync with when several come up at once
)

// Delays and timeouts.
const (
	syncEvery     = 15 * time.Second        // ±25% jitter
	fetchJitter   = 200 * time.Millisecond  // random delay, so that not all nodes fetch from the writer at once
	announceDelay = time.Second             // before the repeat announcement; missed updates arrive within three seconds
	fetchRetry    = 500 * time.Millisecond  // after a failed fetch
	returnGap     = 300 * time.Millisecond  // mean time between the nodes that sync with one that has come up
	returnSpread  = 2500 * time.Millisecond // limit for all of them
	callTimeout   = 10 * time.Second
)

// First is the first byte of a roaming broadcast.
const First = 'R'

// Config holds the store to replicate and the transport to use.
type Config struct {
	Name  string
	Store *roaming.Store
	// Major, if not nil, returns those of Others that a routine sync prefers.
	Major func() []string
	// Others returns the live nodes other than this one. Members also includes those that
	// are down.
	Others  func() []string
	Members func() []string
	// Place returns the site of a node and the grade of its link, which is 0 for the best ones. If it
	// is nil, all nodes are at one site.
	Place func(node string) (site string, grade int)
	// Call sends a request to a live node.
	Call func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	// CallUDP sends a request to a member without TCP, and fails by itself if the member is
	// silent. It may be nil.
	CallUDP func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	// Broadcast queues a message for all nodes, replacing any queued message with the same
	// name.
	Broadcast func(name string, message []byte) error
	// Changed is called with the keys of records changed by other nodes. It must not block.
	Changed func(keys []roaming.Key)
	// Alarm records an event for the administrator. It must not block.
	Alarm  func(what, object, detail string)
	Logger *slog.Logger
}

// Courier replicates one node's profiles and address books. It is safe for concurrent use.
type Courier struct {
	cfg         Config
	ctx         context.Context
	cancel      context.CancelFunc
	work        sync.WaitGroup
	inbox       chan roaming.Page
	wake        chan struct{}
	announce    chan struct{} // signals that a repeat announcement is due
	fetching    chan struct{} // held while a page of a large update is fetched
	clockOffset atomic.Int64  // how far the other nodes' clocks are ahead, in nanoseconds

	mu       sync.Mutex
	latest   map[roaming.Origin]uint64 // rank of the latest update from each log
	wanted   map[string]roaming.Vector // writes to fetch, by node
	returned []string                  // nodes that came up since the last sync
	seen     map[string]roaming.Vector // lower bound of each node's version vector
	udpUntil map[string]time.Time      // nodes whose requests skip TCP, and until when
	recheck  bool                      // compare digests soon
}

// Open starts a Courier, which runs until Close.
func Open(cfg Config) *Courier {
	if cfg.Place == nil {
		cfg.Place = func(string) (string, int) { return "", 0 }
	}
	c := &Courier{
		cfg:      cfg,
		inbox:    make(chan roaming.Page, maxInbox),
		wake:     make(chan struct{}, 1),
		announce: make(chan struct{}, 1),
		fetching: make(chan struct{}, 1),
		latest:   map[roaming.Origin]uint64{},
		wanted:   map[string]roaming.Vector{},
		seen:     map[string]roaming.Vector{},
		udpUntil: map[string]time.Time{},
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.work.Go(c.receiveLoop)
	c.work.Go(c.announceLoop)
	c.work.Go(c.syncLoop)
	c.work.Go(c.maintainLoop)
	c.work.Go(c.wipeLoop)
	if cfg.CallUDP != nil {
		c.work.Go(c.syncUnseenLoop)
	}
	return c
}

// Close stops the Courier. The store stays open.
func (c *Courier) Close() error {
	c.cancel()
	c.work.Wait()
	return nil
}

// Write applies local edits atomically and durably, then broadcasts them. It fails while this
// node's clock is so far ahead that other nodes would defer the edits.
func (c *Courier) Write(edits ...roaming.Edit) error {
	if off := time.Duration(c.clockOffset.Load()); off < -maxClockOffset {
		return fax.Errorf(fax.Unavailable, "the clock of node %s is %v ahead of the other nodes; ask an administrator to correct it, or log in at another node", c.cfg.Name, -off.Round(time.Second))
	}
	news, err := c.cfg.Store.Write(time.Now(), edits...)
	if err != nil {
		return err
	}
	c.publish(news)
	return nil
}

// Erase deletes all of an owner's records, for example when an account is deleted.
func (c *Courier) Erase(kind roaming.Kind, owner string) error {
	for {
		news, left, err := c.cfg.Store.Erase(time.Now(), kind, owner)
		if err != nil {
			return err
		}
		c.publish(news)
		if left == 0 {
			return nil
		}
	}
}

// Alive notifies the Courier that a node has come up.
func (c *Courier) Alive(node string) {
	c.mu.Lock()
	if len(c.returned) < maxWanted {
		c.returned = append(c.returned, node)
	}
	c.mu.Unlock()
	// Every node hears this at once, and their handshakes together would jam a thin link.
	crowd := max(len(c.cfg.Others())-maxReturned, 0)
	time.AfterFunc(rand.N(1+min(time.Duration(crowd)*returnGap, returnSpread)), c.wakeSync)
}

func (c *Courier) wakeSync() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// merged passes the keys changed by a merge to Config.Changed, and warns of wrong clocks and
// disk rollbacks.
func (c *Courier) merged(m roaming.Merged) {
	if len(m.Changed) > 0 {
		c.cfg.Changed(m.Changed)
	}
	for o, seq := range m.Held {
		c.cfg.Logger.Warn("profile and address book changes from another node are dated in the future and held back; check the clocks of both nodes", "peer", o.Node, "change", seq)
	}
	if m.Renewed {
		c.cfg.Alarm("roaming-renewed", c.cfg.Name, "other nodes have changes from this node that it has lost: its disk was rolled back to an old copy. It has started a new change log")
		c.mu.Lock()
		c.recheck = true
		c.mu.Unlock()
	}
}
