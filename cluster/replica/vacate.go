package replica

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters for moving the documents of other sites away from a branch.
const (
	vacateEvery = 30 * time.Second // at least, between rounds
	vacateRest  = 100              // pause after a round, as a multiple of the time that Config.Foreign took
	vacateIdle  = time.Minute      // since a document was stored, because someone may be about to read it
)

func (r *Replica) vacateLoop() {
	for rest := time.Duration(0); pause.For(r.ctx, max(vacateEvery, rest)) == nil; {
		if len(r.heirs(r.placement())) == 0 {
			continue
		}
		begun := time.Now()
		hashes, err := r.cfg.Foreign(r.ctx)
		rest = min(vacateRest*time.Since(begun), collectEvery)
		if err == nil {
			err = r.vacate(InBackground(r.ctx), hashes, begun.Add(-vacateIdle))
		}
		if err != nil && r.ctx.Err() == nil {
			r.cfg.Logger.Info("cannot move other sites' documents to the main sites; will retry", "err", err)
		}
	}
}

// heirs returns the live main servers that can store, if this node is at a branch and they can
// provide all copies and sites without it.
func (r *Replica) heirs(p placement) []string {
	if !p.traits[r.cfg.Name].isBranch() || r.cfg.Alone() {
		return nil
	}
	mains := slices.DeleteFunc(p.mains(r.cfg.Others()), func(n string) bool { return p.traits[n].Room == diskspace.Full })
	if !r.dispensable(p, p.fill("", nil, mains)) {
		return nil
	}
	return mains
}

// dispensable reports whether a copy on this node would add neither a missing copy nor a second site.
func (r *Replica) dispensable(p placement, keepers []string) bool {
	return p.complete("", keepers, []string{r.cfg.Name})
}

// vacate moves documents from this node to main servers. As in trimming, those verify and pin their
// copies first. A document stays if it was stored or pinned here after idleSince.
// Archived documents need no copies, and are left to the archive.
func (r *Replica) vacate(ctx context.Context, hashes []string, idleSince time.Time) error {
	for part := range slices.Chunk(slices.DeleteFunc(hashes, r.isArchived), maxAsk) {
		p := r.placement()
		heirs := r.heirs(p)
		holders, _, err := r.locate(ctx, opHas, heirs, part)
		if err != nil {
			return err
		}
		var moved atomic.Int64
		inParallel(part, func(hash string) {
			keepers := r.spread(ctx, p, hash, nil, holders[hash])
			keepers = append(keepers, r.spread(ctx, p, hash, keepers, except(heirs, holders[hash]...))...)
			if !r.dispensable(p, keepers) {
				return
			}
			removed, err := r.cfg.Store.RemoveIdle(hash, idleSince)
			if err != nil {
				r.cfg.Logger.Warn("cannot remove a document that the main sites store", "hash", hash, "err", err)
			}
			moved.Add(int64(b2i(removed)))
		})
		if moved.Load() > 0 {
			r.cfg.Logger.Info("moved other sites' documents to the main sites", "documents", moved.Load())
		}
	}
	return nil
}
