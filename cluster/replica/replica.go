// Package replica replicates fax documents across nodes. A document counts as safe once it
// has the configured number of copies, at two sites if two are reachable. It is fetched from
// another node on demand, and re-replicated when nodes are lost.
package replica

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"golang.org/x/time/rate"
)

// Limits and timeouts.
const (
	opTime     = 10 * time.Minute // to transfer one document to one node
	stallTime  = 30 * time.Second // without any progress
	maxServing = 128              // incoming connections
	maxAsk     = 1024             // hashes per query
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
	// Upgraded, if not nil, reports whether all nodes accept a short document with the request
	// to store it.
	Upgraded func() bool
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

	pool    connPool
	archive atomic.Pointer[Archive]

	damaged chan string // hashes of quarantined documents
	misses  chan string // see Misses

	prefetching sync.Mutex      // held by Prefetch
	cached      map[string]bool // hashes in the cache; nil until the first Prefetch

	mu              sync.Mutex
	closed          bool
	serving         map[net.Conn]bool // true while idle
	fetches         map[string]*fetch
	underReplicated map[string]struct{} // documents stored by Put with too few copies or sites
	census          census
	isolatedSince   time.Time // since when there are no live peers; zero if there are some
	rounds          rounds
}

// fetch is a download in progress. Callers wait for done.
type fetch struct {
	done chan struct{}
	err  error
}

// Open starts serving this node's documents and maintaining their copies, until Close.
func Open(cfg Config) *Replica {
	r := &Replica{cfg: cfg, wake: make(chan struct{}, 1), owed: make(chan struct{}, 1), damaged: make(chan string, maxDamaged), misses: make(chan string, maxAsk), census: census{},
		pool: connPool{idle: map[string][]*idleConn{}}, serving: map[net.Conn]bool{}, fetches: map[string]*fetch{}, underReplicated: map[string]struct{}{}, rounds: newRounds()}
	cfg.Store.OnDamage(r.noteDamage)
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.work.Go(r.accept)
	r.work.Go(r.repairLoop)
	r.work.Go(r.replaceLoop)
	r.work.Go(r.scrubLoop)
	r.work.Go(r.collectLoop)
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
	} else if len(r.underReplicated) < maxUnderReplicated { // the regular scan finds the rest
		r.underReplicated[hash] = struct{}{}
	}
}

// placement returns the placement rule for the current members.
func (r *Replica) placement() placement {
	var sites map[string]string
	if r.cfg.Sites != nil {
		sites = r.cfg.Sites()
	}
	return placement{copies: r.cfg.Copies, site: func(node string) string { return sites[node] }}
}

// spread copies a local document to candidates until p is satisfied or no candidate is left,
// and returns the nodes that received it. pace, if not nil, limits the bytes per second.
func (r *Replica) spread(ctx context.Context, p placement, hash string, holders, candidates []string, pace *rate.Limiter) (added []string) {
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
		if err := r.send(ctx, node, fax.Document{Hash: hash, Size: size}, pace); err != nil {
			r.cfg.Logger.Warn("cannot copy a document to another node", "peer", node, "hash", hash, "err", err)
			continue
		}
		added = append(added, node)
	}
	return added
}

// Open returns a reader for a document, first fetching it from another node if necessary.
// The content is verified only once the reader returns io.EOF.
func (r *Replica) Open(ctx context.Context, hash string) (*blob.Reader, error) {
	reader, err := r.openLocal(hash)
	if !errors.Is(err, blob.ErrNotFound) {
		if errors.Is(err, blob.ErrBadHash) {
			return nil, fax.Errorf(fax.Invalid, "%v", err)
		}
		return reader, err
	}
	if err := r.fetchOnce(ctx, hash); err != nil {
		return nil, err
	}
	return r.cfg.Store.Open(hash)
}

// fetchOnce fetches a document, or waits for a fetch already in progress.
func (r *Replica) fetchOnce(ctx context.Context, hash string) error {
	r.mu.Lock()
	if r.closed {
		r.mu.Unlock()
		return net.ErrClosed
	}
	f := r.fetches[hash]
	if f == nil {
		f = &fetch{done: make(chan struct{})}
		r.fetches[hash] = f
		r.work.Go(func() {
			// Do not use ctx: other callers may be waiting too, and the result is stored.
			fetching, cancel := context.WithTimeout(r.ctx, opTime)
			defer cancel()
			f.err = r.fetchFromAny(fetching, hash)
			r.mu.Lock()
			delete(r.fetches, hash)
			r.mu.Unlock()
			close(f.done)
		})
	}
	r.mu.Unlock()
	select {
	case <-f.done:
		return f.err
	case <-ctx.Done():
		return fmt.Errorf("stopped waiting for document %s: %w", hash, ctx.Err())
	}
}

// nearestFirst ranks nodes for fetching a document. Those at this node's site come
// first: they are faster, and still respond when the site has just been cut off.
func (r *Replica) nearestFirst(hash string, nodes []string) []string {
	p, ranked := r.placement(), rank(hash, nodes)
	near := slices.DeleteFunc(slices.Clone(ranked), func(n string) bool { return p.site(n) != p.site(r.cfg.Name) })
	return append(near, except(ranked, near...)...)
}

// fetchFromNodes downloads a document into a store, from the nearest of nodes that has it.
func (r *Replica) fetchFromNodes(ctx context.Context, into *blob.Store, hash string, nodes []string) error {
	var failure error
	for _, node := range r.nearestFirst(hash, nodes) {
		err := r.receive(ctx, into, node, hash)
		if err == nil {
			return nil
		}
		if !errors.Is(err, blob.ErrNotFound) {
			failure = err
			r.cfg.Logger.Warn("cannot fetch a document from another node", "peer", node, "hash", hash, "err", err)
		}
	}
	if failure != nil {
		return fax.Errorf(fax.Unavailable, "cannot fetch document %.12s from the node that stores it; try again", hash)
	}
	return fax.Errorf(fax.NotFound, "document %.12s not found on any reachable node", hash)
}
