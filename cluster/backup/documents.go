package backup

import (
	"context"
	"iter"
	"slices"
	"sync"
)

// fetchAhead is the number of documents that are fetched at once. One by one, short documents
// cannot fill a link.
const fetchAhead = 8

// remote reports whether a document must be fetched from another node.
func (s *Source) remote(hash string) bool {
	return s.Stored != nil && !s.Stored(hash) && !s.Ledger.Archived(hash)
}

// startFetching fetches the documents for which fetch is true, until stop is called.
func (s *Source) startFetching(ctx context.Context, hashes iter.Seq[string], fetch func(hash string) bool) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var fetches sync.WaitGroup
	fetches.Go(func() {
		slots := make(chan struct{}, fetchAhead)
		for hash := range hashes {
			if ctx.Err() != nil || s.Fits != nil && !s.Fits(0) {
				return
			}
			if fetch(hash) {
				slots <- struct{}{}
				fetches.Go(func() {
					if r, err := s.Open(ctx, hash); err == nil { // the writer tries again, and reports a failure
						r.Close()
					}
					<-slots
				})
			}
		}
	})
	return func() { cancel(); fetches.Wait() }
}

// omitted returns, in order, the documents that a scheduled backup leaves to other nodes. Behind a
// thin link, these are the spare originals that it would have to fetch: they are many times the size
// of their pages.
func (w *seriesWriter) omitted(ctx context.Context, hashes iter.Seq[string]) ([]string, error) {
	if w.source.Thin == nil || !w.source.Thin() {
		return nil, nil
	}
	var wanted []string
	for hash := range hashes {
		if !w.pool.has(hash) && w.source.remote(hash) {
			wanted = append(wanted, hash)
		}
	}
	spare, _, err := w.source.Ledger.SplitSpare(ctx, wanted)
	return spare, err
}

// missing returns the unread documents that make a backup incomplete. A spare original does so only
// while a node that may have it is down.
func (s *Source) missing(ctx context.Context, unread []string) ([]string, error) {
	if s.MemberDown != nil && s.MemberDown() {
		return unread, nil
	}
	_, needed, err := s.Ledger.SplitSpare(ctx, unread)
	return needed, err
}

func contains(sorted []string, hash string) bool {
	_, found := slices.BinarySearch(sorted, hash)
	return found
}
