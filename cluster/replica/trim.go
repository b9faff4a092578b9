package replica

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters for removing copies beyond Copies, such as those fetched for a user to read.
const (
	// TrimAfter is how long a surplus copy is kept, since users tend to view a fax more
	// than once.
	TrimAfter = 7 * 24 * time.Hour
	// trimTime ends a round. A limit on the number of copies would fall behind in a busy cluster,
	// where every node fetches the text of every fax.
	trimTime = collectEvery / 2
	trimRest = time.Second // between batches
)

// trim removes surplus copies until it has reached the last document, or trimTime has passed.
func (r *Replica) trim(ctx context.Context, now time.Time) (trimmed int, err error) {
	for begun := time.Now(); ; {
		from := r.rounds.trimCursor
		n, err := r.trimBatch(ctx, now)
		trimmed += n
		if err != nil || r.rounds.trimCursor <= from || time.Since(begun) >= trimTime {
			return trimmed, err
		}
		if err := pause.For(ctx, trimRest); err != nil {
			return trimmed, err
		}
	}
}

// trimBatch removes this node's surplus copies among the next batch of documents. A copy is surplus
// if it is old, and placement prefers enough other holders to this node. Those holders first
// verify and pin their copies, so that two nodes never both delete. Nothing is removed while a
// main server is down. Among dozens of branches one usually is, so they are not waited for.
func (r *Replica) trimBatch(ctx context.Context, now time.Time) (trimmed int, err error) {
	others := r.cfg.Others()
	absent := except(r.cfg.Members(), others...)
	if len(r.placement().mains(absent)) > 0 || len(others) < r.cfg.Copies {
		return 0, nil
	}
	hashes, err := r.storedBefore(now.Add(-TrimAfter))
	if err != nil {
		return 0, err
	}
	for part := range slices.Chunk(hashes, maxAsk) {
		holders, _, err := r.locate(ctx, opHas, others, part)
		if err != nil {
			return trimmed, err
		}
		n, err := r.dropEach(ctx, part, holders)
		if trimmed += n; err != nil {
			return trimmed, err
		}
	}
	return trimmed, nil
}

// dropEach calls dropSurplus for each of the documents, and returns the number of copies removed.
func (r *Replica) dropEach(ctx context.Context, hashes []string, holders map[string][]string) (dropped int, err error) {
	p := r.placement()
	var mu sync.Mutex
	inParallel(hashes, func(hash string) {
		removed, failure := r.dropSurplus(ctx, p, hash, holders[hash])
		mu.Lock()
		defer mu.Unlock()
		dropped, err = dropped+int(b2i(removed)), cmp.Or(err, failure)
	})
	return dropped, cmp.Or(err, ctx.Err())
}

// dropSurplus removes this node's copy of a document once the holders that keep theirs have
// verified them. The keepers are at two sites if the holders are.
func (r *Replica) dropSurplus(ctx context.Context, p placement, hash string, holders []string) (bool, error) {
	keepers := p.fill(hash, nil, append(slices.Clone(holders), r.cfg.Name))
	if len(keepers) == 0 || slices.Contains(keepers, r.cfg.Name) || len(r.spread(ctx, p, hash, nil, keepers)) < len(keepers) {
		return false, nil
	}
	return r.cfg.Store.Remove(hash)
}

// storedBefore returns the next batch of referenced documents that this node stored before
// the given time. It wraps around at the end.
func (r *Replica) storedBefore(before time.Time) (hashes []string, err error) {
	last, looked := "", 0
	for hash, err := range r.cfg.Records.Needed(r.rounds.trimCursor) {
		if err != nil {
			return nil, fmt.Errorf("cannot list the documents that are still in use: %w", err)
		}
		stored, err := r.cfg.Store.Stored(hash)
		if err != nil {
			continue // not on this node
		}
		if stored.Before(before) {
			hashes = append(hashes, hash)
		}
		if looked++; looked == maxScan {
			last = hash
			break
		}
	}
	r.rounds.trimCursor = last
	return hashes, nil
}
