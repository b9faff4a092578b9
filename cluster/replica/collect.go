package replica

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters of garbage collection. An orphan is a document that no record references, such
// as one stored for a submission that was then rejected.
const (
	collectEvery = time.Hour
	maxOrphans   = 65536   // tracked at a time; the rest wait their turn
	maxAgesFile  = 8 << 20 // bytes
	maxRemove    = maxAsk  // documents per request to the other nodes

	// Grace is how long a document must be an orphan before it is removed, provided that
	// all members can be asked whether they reference it.
	Grace = 24 * time.Hour
	// AwayGrace replaces Grace while a member is down, since that member may return with
	// records of its own.
	AwayGrace = 30 * 24 * time.Hour
)

// ages maps each unreferenced document to the time for which it has been unreferenced. Ages
// add up the intervals between garbage collections, so neither a clock jump nor downtime
// causes removals.
type ages map[string]time.Duration

// advance returns how long each document in orphans has been unreferenced, adding step to its
// previous age. New orphans and those in recentlyUsed get age zero.
func (a ages) advance(orphans iter.Seq[string], recentlyUsed []string, step time.Duration) ages {
	young := make(map[string]bool, len(recentlyUsed))
	for _, hash := range recentlyUsed {
		young[hash] = true
	}
	next := ages{}
	for hash := range orphans {
		if len(next) == maxOrphans {
			break
		}
		if age, known := a[hash]; known && !young[hash] {
			next[hash] = age + step
		} else {
			next[hash] = 0
		}
	}
	return next
}

// expired returns up to maxRemove unreferenced documents whose grace period is over.
func (a ages) expired(grace time.Duration) (hashes []string) {
	for hash, age := range a {
		if age >= grace {
			hashes = append(hashes, hash)
		}
	}
	slices.Sort(hashes)
	return hashes[:min(len(hashes), maxRemove)]
}

// without yields the hashes of the documents that are stored but not referenced. Both
// sequences must be sorted. On an error it sets *errOut and stops.
func without(stored iter.Seq2[fax.Document, error], referenced iter.Seq2[string, error], errOut *error) iter.Seq[string] {
	return func(yield func(string) bool) {
		next, stop := iter.Pull2(referenced)
		defer stop()
		name, err, more := next()
		for doc, fault := range stored {
			for more && err == nil && name < doc.Hash {
				name, err, more = next()
			}
			if *errOut = errors.Join(fault, err); *errOut != nil {
				return
			}
			if more && name == doc.Hash {
				continue
			}
			if !yield(doc.Hash) {
				return
			}
		}
	}
}

func (r *Replica) collectLoop() {
	ctx, last := pace.With(r.ctx, pace.Background), time.Time{}
	for pause.For(r.ctx, collectEvery*3/4+rand.N(collectEvery/2)) == nil {
		now, step := time.Now(), time.Duration(0)
		if !last.IsZero() {
			step = min(max(now.Sub(last), 0), 2*collectEvery)
		}
		last = now
		if err := r.collect(ctx, step); err != nil && r.ctx.Err() == nil {
			r.cfg.Logger.Info("cannot remove unreferenced documents", "err", err)
		}
		trimmed, err := r.trim(ctx, now)
		if err != nil && r.ctx.Err() == nil {
			r.cfg.Logger.Info("cannot remove surplus document copies", "err", err)
		}
		if trimmed > 0 {
			r.cfg.Logger.Info("removed surplus document copies", "documents", trimmed)
		}
	}
}

// collect runs one round of garbage collection. step is the time since the previous round.
func (r *Replica) collect(ctx context.Context, step time.Duration) error {
	if err := r.cfg.Store.Measure(); err != nil {
		return err
	}
	if r.cfg.Cache != nil {
		if err := r.cfg.Cache.Measure(); err != nil { // also removes old quarantined files
			return err
		}
	}
	before, err := loadAges(r.cfg.Ages)
	if err != nil {
		return err
	}
	touched := r.cfg.Store.Touched() // read first: Remove skips documents touched after this
	var failed error
	after := before.advance(without(r.cfg.Store.List(), r.cfg.Records.Needed(""), &failed), touched, step)
	if failed != nil {
		return failed
	}
	for left := len(after) + 1; err == nil && len(after) < left; { // until a batch removes nothing
		left = len(after)
		err = r.removeExpired(ctx, after)
	}
	return errors.Join(err, saveAges(r.cfg.Ages, after))
}

// removeExpired removes the documents whose grace period is over, unless another node
// references them.
func (r *Replica) removeExpired(ctx context.Context, orphans ages) error {
	others, grace := r.cfg.Others(), Grace
	if len(others) < len(r.cfg.Members()) {
		grace = AwayGrace
	}
	hashes := orphans.expired(grace)
	if len(hashes) == 0 {
		return nil
	}
	if err := r.cfg.Records.Confirm(ctx, fmt.Sprintf("%d unreferenced documents, such as %.12s", len(hashes), hashes[0])); err != nil {
		return fmt.Errorf("cannot record the removal of unreferenced documents: %w", err)
	}
	claimed := make([]bool, len(hashes))
	for _, node := range others {
		claims, err := r.query(ctx, opNamed, node, hashes)
		if err != nil {
			return fmt.Errorf("cannot ask node %s which documents it still needs: %w", node, err)
		}
		for i := range claims {
			claimed[i] = claimed[i] || claims[i]
		}
	}
	removed := 0
	for i, hash := range hashes {
		named, err := r.cfg.Records.Named(hash)
		if err != nil {
			return err
		}
		if named || claimed[i] {
			orphans[hash] = 0
			continue
		}
		done, err := r.cfg.Store.Remove(hash)
		if err != nil {
			return err
		}
		if done {
			removed++
			delete(orphans, hash)
		}
	}
	r.cfg.Logger.Info("removed unreferenced documents", "documents", removed)
	return nil
}

// loadAges reads the saved ages of unreferenced documents. A corrupt file is ignored, which
// only delays removal.
func loadAges(path string) (ages, error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return ages{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the file that records how long documents have been unused: %w", err)
	}
	a := ages{}
	if info.Size() > maxAgesFile {
		return a, nil
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the file that records how long documents have been unused: %w", err)
	}
	if json.Unmarshal(data, &a) != nil || a == nil {
		return ages{}, nil
	}
	for hash, age := range a {
		if age < 0 || age > 2*AwayGrace || blob.CheckHash(hash) != nil {
			return ages{}, nil
		}
	}
	return a, nil
}

func saveAges(path string, a ages) error {
	for hash, age := range a {
		a[hash] = min(age, 2*AwayGrace)
	}
	data, err := json.Marshal(a)
	if err != nil {
		return err
	}
	return durable.WriteFile(path, data, 0o600)
}
