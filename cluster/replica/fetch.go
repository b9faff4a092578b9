package replica

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
)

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
	for _, t := range r.transfersOf(hash) {
		if t.purpose == arriving && r.follow(ctx, t) {
			if reader, err := r.openLocal(hash); err == nil {
				return reader, nil
			}
		}
	}
	if err := r.fetchOnce(ctx, hash); err != nil {
		return nil, err
	}
	return r.cfg.Store.Open(hash)
}

// fetchOnce fetches a document, or waits for a fetch already in progress.
func (r *Replica) fetchOnce(ctx context.Context, hash string) error {
	own := newTransfer(hash, fetching, "", pace.Of(ctx))
	t := r.share(own, func(ctx context.Context) error { return r.fetchFromAny(ctx, own) })
	r.follow(ctx, t)
	return t.wait(ctx) // after a stall, the fetch itself turns to the next node
}

// follow waits for an incoming transfer while it makes progress, and reports whether it has ended.
// If a person waits for a background transfer, follow asks the sender to hurry.
func (r *Replica) follow(ctx context.Context, t *transfer) bool {
	for {
		select {
		case <-t.done:
			return true
		case <-ctx.Done():
			return false
		case <-time.After(progressEvery):
		}
		if pace.Of(ctx) != pace.Background && t.hurry() {
			ctx, cancel := context.WithTimeout(ctx, progressEvery)
			inParallel(r.nearestFirst(t.hash, r.cfg.Others()), func(node string) {
				_, _ = r.query(ctx, opHurry, node, []string{t.hash}) // or else the transfer takes longer
			})
			cancel()
		}
		if t.stalled() {
			return false
		}
	}
}

// nearestFirst ranks nodes for fetching a document. Those at this node's site come
// first: they are faster, and still respond when the site has just been cut off. Poorly
// connected nodes come later, and branches last.
func (r *Replica) nearestFirst(hash string, nodes []string) []string {
	p, ranked := r.placement(), rank(hash, nodes)
	slices.SortStableFunc(ranked, func(a, b string) int {
		t, u := p.traits[a], p.traits[b]
		return cmp.Or(cmp.Compare(t.branch, u.branch), cmp.Compare(t.Grade, u.Grade), cmp.Compare(b2i(t.Distant), b2i(u.Distant)))
	})
	near := slices.DeleteFunc(slices.Clone(ranked), func(n string) bool { return p.site(n) != p.home })
	return append(near, except(ranked, near...)...)
}

// fetchFromNodes downloads a document into a store, from the nearest of nodes that has it.
func (r *Replica) fetchFromNodes(ctx context.Context, into *blob.Store, t *transfer, nodes []string) error {
	hash := t.hash
	var failure error
	for _, node := range r.nearestFirst(hash, nodes) {
		err := r.receive(ctx, into, node, t)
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
