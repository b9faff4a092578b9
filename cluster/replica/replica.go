// Package replica replicates fax documents across nodes. A document counts as safe once it
// has the configured number of copies, at two sites if two are reachable. It is fetched from
// another node on demand, and re-replicated when nodes are lost.
package replica

import (
	"context"
	"iter"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
)

// Limits and timeouts.
const (
	stallTime  = 30 * time.Second // without any progress
	maxServing = 128              // incoming connections
	maxAsk     = 1024             // hashes per query
	inFlight   = 8                // documents copied at once in the background; short ones cannot fill a link one by one
)

// Config holds the local store and the means to reach other nodes.
type Config struct {
	Name   string
	Store  *blob.Store
	Copies int // target number of copies, including this node's
	// Cache, if not nil, holds the documents passed to Prefetch, up to CacheLimit bytes.
	Cache      *blob.Store
	CacheLimit func() int64
	Listener   net.Listener
	Dial       func(ctx context.Context, node string) (net.Conn, error)
	// Others returns the live nodes other than this one. Members also includes those that
	// are down.
	Others  func() []string
	Members func() []string
	// Sites returns the site of each member, including this node. If it is nil, all nodes are
	// at one site.
	Sites func() map[string]string
	// Suspended, if not nil, reports whether a live node has a full or stalled disk.
	Suspended func(node string) bool
	// Awaited, if not nil, reports whether a member may be live although Others does not list it yet.
	Awaited func(node string) bool
	// Deprecated: Upgraded and Paced are ignored.
	Upgraded, Paced func() bool
	// Traits, if not nil, describes a member or this node.
	Traits func(node string) Traits
	// Branches, if not nil, returns the members at branches, which may include this node. They get
	// copies in that order, and only if the main sites cannot take them.
	Branches func() []string
	// Foreign returns the locally stored documents that only the records of other sites reference.
	// It is required if Branches is set.
	Foreign func(ctx context.Context) ([]string, error)
	// Alone reports whether this node has no quorum.
	Alone   func() bool
	Records Records
	// Archived, if not nil, reports whether a document is in the object store, and needs no copies.
	Archived func(hash string) bool
	// Admit returns an error if this node cannot store a copy of the given size in bytes.
	Admit func(size int64) error
	// Alarm records an event for the administrator. It must not block.
	Alarm  func(what, hash, detail string)
	Ages   string // file in which garbage collection stores the ages of orphans
	Logger *slog.Logger
}

// Records reports which documents the cluster's records reference.
type Records interface {
	// Needed yields the hashes of referenced documents in order, starting after the given
	// hash, or at the beginning for "". It includes records that so far exist only on this
	// node.
	Needed(after string) iter.Seq2[string, error]
	// Named reports whether a record references the document.
	Named(hash string) (bool, error)
	// Confirm records that documents are about to be removed. When it returns nil, this
	// node has all records created before the call.
	Confirm(ctx context.Context, detail string) error
}

// Replica manages one node's document copies. It is safe for concurrent use.
type Replica struct {
	cfg    Config
	ctx    context.Context
	cancel context.CancelFunc
	work   sync.WaitGroup
	wake   chan struct{}
	owed   chan struct{} // signalled when Put leaves a document under-replicated
	later  chan struct{} // signalled while documents are deferred

	pool    connPool
	archive atomic.Pointer[Archive]

	damaged chan string // hashes of quarantined documents
	misses  chan string // see Misses

	prefetching sync.Mutex      // held by Prefetch
	cached      map[string]bool // hashes in the cache; nil until the first Prefetch

	mu              sync.Mutex
	closed          bool
	serving         map[net.Conn]bool      // true while idle
	transfers       map[string][]*transfer // by hash
	deferred        map[string]time.Time   // when PutLater stored each document that awaits its copy
	backlog         map[string]bool        // documents that the latest round of repair has not copied yet
	underReplicated map[string]struct{}    // documents stored by Put with too few copies or sites
	census          census
	rounds          rounds
}

// Open starts serving this node's documents and maintaining their copies, until Close.
func Open(cfg Config) *Replica {
	r := &Replica{cfg: cfg, wake: make(chan struct{}, 1), owed: make(chan struct{}, 1), damaged: make(chan string, maxDamaged), misses: make(chan string, maxAsk), census: census{},
		pool: connPool{idle: map[string][]*idleConn{}}, serving: map[net.Conn]bool{}, transfers: map[string][]*transfer{},
		later: make(chan struct{}, 1), deferred: map[string]time.Time{}, underReplicated: map[string]struct{}{}, rounds: newRounds()}
	cfg.Store.OnDamage(r.noteDamage)
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.work.Go(r.accept)
	r.work.Go(r.repairLoop)
	r.work.Go(r.deferredLoop)
	r.work.Go(r.replaceLoop)
	r.work.Go(r.scrubLoop)
	r.work.Go(r.collectLoop)
	r.work.Go(r.vacateLoop)
	return r
}

// Close stops serving and repairing.
func (r *Replica) Close() error {
	r.cancel()
	r.cfg.Listener.Close()
	r.mu.Lock()
	r.closed = true
	for c := range r.serving {
		c.Close()
	}
	r.mu.Unlock()
	r.pool.close()
	r.work.Wait()
	return nil
}

func (r *Replica) markUnderReplicated(hash string, lacks bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !lacks {
		delete(r.underReplicated, hash)
		delete(r.backlog, hash)
	} else if len(r.underReplicated) < maxUnderReplicated { // the regular scan finds the rest
		r.underReplicated[hash] = struct{}{}
	}
}

// placement returns the placement rule for copies that this node makes among the current members.
func (r *Replica) placement() placement {
	var sites map[string]string
	if r.cfg.Sites != nil {
		sites = r.cfg.Sites()
	}
	p := placement{copies: r.cfg.Copies, site: func(node string) string { return sites[node] }, home: sites[r.cfg.Name]}
	p.traits = make(map[string]Traits, len(sites))
	if r.cfg.Traits != nil {
		for node := range sites {
			p.traits[node] = r.cfg.Traits(node)
		}
	}
	if r.cfg.Branches != nil {
		for i, node := range r.cfg.Branches() {
			t := p.traits[node]
			t.branch = i + 1
			p.traits[node] = t
		}
	}
	return p
}

// Collector returns the branch server that gets second copies because no other main site takes
// them, or "" if there is none. It disregards which members are down.
func (r *Replica) Collector() string {
	return r.placement().collector(slices.Sorted(slices.Values(append(slices.Clone(r.cfg.Members()), r.cfg.Name))))
}

// spread copies a local document to candidates until p is satisfied or no candidate is left,
// and returns the nodes that received it.
func (r *Replica) spread(ctx context.Context, p placement, hash string, holders, candidates []string) (added []string) {
	for ctx.Err() == nil {
		node, ok := p.next(hash, slices.Concat(holders, added), candidates)
		if !ok {
			break
		}
		size, err := r.cfg.Store.Size(hash)
		if err != nil {
			break // quarantined meanwhile
		}
		candidates = except(candidates, node)
		if err := r.send(ctx, node, fax.Document{Hash: hash, Size: size}, nil).wait(ctx); err != nil {
			r.cfg.Logger.Warn("cannot copy a document to another node", "peer", node, "hash", hash, "err", err)
			continue
		}
		added = append(added, node)
	}
	return added
}

// inParallel calls do for each of the items in order, with up to inFlight calls at a time.
func inParallel[T any](items []T, do func(T)) {
	var calls sync.WaitGroup
	slots := make(chan struct{}, inFlight)
	for _, item := range items {
		slots <- struct{}{}
		calls.Go(func() {
			do(item)
			<-slots
		})
	}
	calls.Wait()
}
