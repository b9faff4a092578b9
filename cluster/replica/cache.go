package replica

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
)

// The cache holds documents that this node's users may need while it is cut off. It is a store
// of its own, which opHas does not report, so its documents never count as copies and may be
// removed at any time. It is read when a document has no copy here, also on behalf of other
// nodes, and repair turns a cached document into a copy if all others are lost.

// prefetchTime is how long Prefetch starts new downloads, so that a backlog does not delay
// documents that became wanted meanwhile.
const prefetchTime = 10 * time.Second

// Prefetch makes the cache hold the wanted documents that have no copy on this node, and no
// others. Earlier documents take precedence if they do not all fit. Prefetch reports whether
// the cache is complete; if it is not, the caller should try again later.
func (r *Replica) Prefetch(ctx context.Context, wanted []fax.Document) (complete bool, err error) {
	if r.cfg.Cache == nil {
		return true, nil
	}
	ctx = InBackground(ctx)
	r.prefetching.Lock()
	defer r.prefetching.Unlock()
	if err := r.listCache(); err != nil {
		return false, err
	}
	hashes := fit(wanted, r.cfg.CacheLimit(), r.cfg.Store.Has)
	evictErr := r.evictExcept(hashes)
	missing := slices.DeleteFunc(hashes, r.cfg.Cache.Has)
	until := time.Now().Add(prefetchTime)
	for part := range slices.Chunk(missing, maxAsk) {
		holders, _, _ := r.locate(ctx, opHas, r.cfg.Others(), part) // a silent node only leaves the cache incomplete
		for _, hash := range part {
			if ctx.Err() != nil || time.Now().After(until) {
				return false, evictErr
			}
			from := holders[hash]
			if len(r.transfersOf(hash)) > 0 || len(from) == 1 && r.anySending(ctx, from, hash) {
				continue // it would cross the same link twice
			}
			t := newTransfer(hash, arriving, "", pace.Background)
			if r.track(t, func() error { return r.fetch(ctx, r.cfg.Cache, t, from) }) == nil {
				r.cached[hash] = true
			}
		}
	}
	return !slices.ContainsFunc(missing, func(hash string) bool { return !r.cfg.Cache.Has(hash) }), evictErr
}

// fit returns the hashes of the first documents that are not stored and fit into limit bytes.
func fit(docs []fax.Document, limit int64, stored func(hash string) bool) (hashes []string) {
	seen := map[string]bool{}
	for _, doc := range docs {
		if !seen[doc.Hash] && doc.Size <= limit && blob.CheckHash(doc.Hash) == nil && !stored(doc.Hash) {
			hashes, limit = append(hashes, doc.Hash), limit-doc.Size
		}
		seen[doc.Hash] = true
	}
	return hashes
}

// listCache finds the documents that were cached before the node started.
func (r *Replica) listCache() error {
	if r.cached != nil {
		return nil
	}
	cached := map[string]bool{}
	for doc, err := range r.cfg.Cache.List() {
		if err != nil {
			return err
		}
		cached[doc.Hash] = true
	}
	r.cached = cached
	return r.cfg.Cache.Measure()
}

func (r *Replica) evictExcept(hashes []string) (err error) {
	keep := make(map[string]bool, len(hashes))
	for _, hash := range hashes {
		keep[hash] = true
	}
	r.cfg.Cache.Touched() // nothing relies on a cached document, so none is pinned
	for hash := range r.cached {
		if keep[hash] {
			continue
		}
		removed, failure := r.cfg.Cache.Remove(hash)
		if err = errors.Join(err, failure); removed {
			delete(r.cached, hash)
		}
	}
	return err
}

func (r *Replica) isCached(hash string) bool { return r.cfg.Cache != nil && r.cfg.Cache.Has(hash) }

// openLocal opens this node's copy of a document, or else the cached document.
func (r *Replica) openLocal(hash string) (*blob.Reader, error) {
	reader, err := r.cfg.Store.Open(hash)
	if errors.Is(err, blob.ErrNotFound) && r.cfg.Cache != nil {
		if cached, err := r.cfg.Cache.Open(hash); err == nil {
			return cached, nil
		}
	}
	return reader, err
}

// rescue turns a cached document into a copy, and reports whether that succeeded.
func (r *Replica) rescue(hash string) bool {
	content, err := r.cfg.Cache.Open(hash)
	if err == nil {
		defer content.Close()
		err = r.cfg.Store.PutAs(content, hash, content.Size())
	}
	if err != nil {
		r.cfg.Logger.Warn("cannot restore a lost document from the cache", "hash", hash, "err", err)
		return false
	}
	r.cfg.Logger.Info("restored a lost document from the cache", "hash", hash)
	return true
}
