package replica

import (
	"context"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

const (
	deferPoll = 500 * time.Millisecond // between checks for the records of deferred documents
	deferTime = time.Minute            // after which a document without a record is left to repair
)

// PutHere stores a document on this node only. It suits documents that no record will reference.
func (r *Replica) PutHere(content io.Reader) (fax.Document, error) {
	doc, err := r.cfg.Store.Put(content)
	return doc, r.explain(err)
}

// PutLater stores a document on this node, and copies it in the background once a record
// references it. If that fails or the node restarts, repair takes over.
func (r *Replica) PutLater(content io.Reader) (fax.Document, error) {
	doc, err := r.PutHere(content)
	if err != nil || r.placement().complete(doc.Hash, []string{r.cfg.Name}, r.cfg.Members()) {
		return doc, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.deferred) < maxUnderReplicated { // the regular scan finds the rest
		r.deferred[doc.Hash] = time.Now()
	}
	signal(r.later)
	return doc, nil
}

// deferredLoop copies the documents of PutLater. It is apart from repair, which may be busy for
// hours and must first ask every node.
func (r *Replica) deferredLoop() {
	ctx := pace.With(r.ctx, pace.Background)
	for {
		select {
		case <-r.later:
		case <-ctx.Done():
		}
		if pause.For(ctx, deferPoll) != nil {
			return
		}
		r.mu.Lock()
		due := maps.Clone(r.deferred)
		r.mu.Unlock()
		oldestFirst := slices.SortedFunc(maps.Keys(due), func(a, b string) int { return due[a].Compare(due[b]) })
		inParallel(oldestFirst, func(hash string) { r.copyDeferred(ctx, hash, due[hash]) })
	}
}

func (r *Replica) copyDeferred(ctx context.Context, hash string, since time.Time) {
	p, holders := r.placement(), []string{r.cfg.Name}
	if named, _ := r.cfg.Records.Named(hash); named { // repair reports an unreadable ledger
		holders = append(holders, r.spread(ctx, p, hash, holders, r.cfg.Others())...)
	} else if time.Since(since) < deferTime {
		signal(r.later)
		return
	}
	r.mu.Lock()
	delete(r.deferred, hash)
	r.mu.Unlock()
	r.leaveToRepair(hash, holders)
}

// Owed returns the number of documents that this node has yet to copy: those of PutLater, and those
// that the latest round of repair has found.
func (r *Replica) Owed() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	owed := len(r.deferred)
	for hash := range r.backlog {
		if _, counted := r.deferred[hash]; !counted {
			owed++
		}
	}
	return owed
}
