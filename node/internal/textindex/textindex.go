// Package textindex keeps a node's index of fax text in step with the ledger. Every node indexes
// every reading, so a search needs no other node. The ledger is the only record of what belongs in
// the index: a new, restored or crashed node adds what is missing and removes the rest.
package textindex

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

const (
	minPause         = 200 * time.Millisecond // between updates, so that a file holds several texts
	retryAfter       = 30 * time.Second       // for a reading that no reachable node has
	removeEvery      = time.Minute            // a removal rewrites files, so deletions are collected
	fetchTimeout     = 10 * time.Second
	fetchers         = 4
	batchBytes       = 4 << 20 // bounds the memory for one file
	batchesPerUpdate = 8       // bounds the time for which a backlog delays new faxes and removals
)

// Config holds the dependencies of Chore.
type Config struct {
	Ledger *ledger.Ledger
	Index  *search.TextIndex
	// Changed subscribes to changes of the ledger.
	Changed func() (changed <-chan struct{}, stop func())
	// Load reads the words of a reading from any node.
	Load func(ctx context.Context, hash string) (search.Text, error)
	Log  *slog.Logger
}

// updater holds the differences between the ledger and the index.
type updater struct {
	Config
	cursor           uint64
	compared         bool     // the differences are known, up to cursor
	missing, failed  []string // hashes to add, the last one first; those whose loading has failed
	surplus          map[search.TextKey]bool
	retried, removed time.Time
}

// Chore returns the chore that updates the index.
func (c Config) Chore() chore.Chore {
	u := &updater{Config: c}
	return chore.Chore{Name: "index-text", First: chore.AtOnce, Every: retryAfter, Retry: retryAfter, Wake: c.Changed, Step: u.step, Pace: func(time.Duration) time.Duration {
		if len(u.missing) > 0 {
			return minPause
		}
		return retryAfter
	}}
}

func (u *updater) step(ctx context.Context) error {
	err := u.update(ctx)
	if err != nil {
		u.compared, u.missing = false, nil
	}
	u.Index.SetComplete(u.compared && len(u.missing)+len(u.failed) == 0)
	return err
}

func (u *updater) update(ctx context.Context) error {
	if err := u.findDifferences(); err != nil {
		return err
	}
	if len(u.missing) > fetchers { // a backlog, rather than the latest few faxes
		u.Index.SetComplete(false)
	}
	if len(u.surplus) > 0 && time.Since(u.removed) >= removeEvery {
		if err := u.Index.Remove(u.surplus); err != nil {
			return err
		}
		u.surplus, u.removed = map[search.TextKey]bool{}, time.Now()
	}
	if len(u.missing) == 0 && time.Since(u.retried) >= retryAfter {
		u.missing, u.failed, u.retried = u.failed, nil, time.Now()
	}
	for i := 0; i < batchesPerUpdate && len(u.missing) > 0 && ctx.Err() == nil; i++ {
		if err := u.Index.AddTexts(u.loadBatch(ctx)); err != nil {
			return err
		}
	}
	return nil
}

// findDifferences follows the ledger's changes, or else compares all its readings with the index.
func (u *updater) findDifferences() error {
	dropped, err := u.Index.DropDamaged()
	if err != nil {
		return err
	}
	if dropped {
		u.Index.SetComplete(false)
	}
	changes, next, ok, err := u.Ledger.ChangedTexts(u.cursor)
	if u.cursor = next; err != nil {
		return err
	}
	if ok && u.compared && !dropped {
		for _, hash := range slices.Sorted(maps.Keys(changes)) {
			u.note(hash, changes[hash])
		}
		return nil
	}
	u.missing, u.failed, u.surplus = nil, nil, u.Index.Keys()
	for after := ""; ; {
		hashes, err := u.Ledger.Texts(after)
		if len(hashes) == 0 || err != nil {
			if u.compared = err == nil; len(u.missing) > ledger.MaxList {
				u.Log.Info("indexing fax text; until this is done, searches at this node miss some faxes", "faxes", len(u.missing))
			}
			return err
		}
		for _, after = range hashes {
			u.note(after, true)
		}
	}
}

func (u *updater) note(hash string, used bool) {
	key := search.TextKeyOf(hash)
	if !used {
		u.surplus[key] = true
	} else if delete(u.surplus, key); !u.Index.Has(key) {
		u.missing = append(u.missing, hash)
	}
}

// loadBatch takes readings from u.missing and returns their texts. It skips those that are no
// longer needed or are lost for good.
func (u *updater) loadBatch(ctx context.Context) map[search.TextKey]search.Text {
	texts, size := map[search.TextKey]search.Text{}, 0
	for deadline := time.Now().Add(fetchTimeout); size < batchBytes && len(u.missing) > 0 && time.Now().Before(deadline) && ctx.Err() == nil; {
		rest := max(0, len(u.missing)-fetchers)
		hashes := u.missing[rest:]
		words, retry := make([]*search.Text, len(hashes)), make([]bool, len(hashes))
		var loading sync.WaitGroup
		for i, hash := range hashes {
			loading.Go(func() { words[i], retry[i] = u.load(ctx, hash) })
		}
		loading.Wait()
		for i, hash := range hashes {
			if retry[i] {
				u.failed = append(u.failed, hash)
			} else if words[i] != nil {
				texts[search.TextKeyOf(hash)], size = *words[i], size+len(*words[i])+1
			}
		}
		u.missing = u.missing[:rest]
	}
	return texts
}

// load returns the words of a reading, or nil if it is not needed or cannot be loaded.
func (u *updater) load(ctx context.Context, hash string) (_ *search.Text, retry bool) {
	used, err := u.Ledger.NamesDocument(hash)
	if err == nil && (!used || u.Index.Has(search.TextKeyOf(hash))) {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	text, err := u.Load(ctx, hash)
	if err == nil {
		return &text, false
	}
	u.Log.Debug("cannot load the text of a fax for the search index", "document", hash, "err", err)
	lost, _ := u.Ledger.GivenUp(hash) // after an error, the loss is not certain
	return nil, !lost
}
