package replica

import (
	"context"
	"errors"
	"io/fs"
	"math/rand/v2"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters of scrubbing.
const (
	scrubEvery = 6 * time.Hour // minimum time between the starts of two rounds
	scrubRate  = 4 << 20       // bytes read per second
	maxDamaged = 1024          // corrupt documents waiting to be replaced
)

// noteDamage is called by the store when it quarantines a corrupt document.
func (r *Replica) noteDamage(hash string) {
	select {
	case r.damaged <- hash:
	default: // the other holders will notice the missing copy
	}
}

// replaceLoop refetches corrupt documents.
func (r *Replica) replaceLoop() {
	for {
		select {
		case hash := <-r.damaged:
			r.replace(hash)
		case <-r.ctx.Done():
			return
		}
	}
}

func (r *Replica) replace(hash string) {
	r.cfg.Alarm("document-damaged", hash, "the document was corrupted on disk and has been quarantined")
	if named, err := r.cfg.Records.Named(hash); err == nil && !named {
		return // unreferenced
	}
	err := r.fetchOnce(pace.With(r.ctx, pace.Background), hash)
	switch {
	case r.ctx.Err() != nil:
	case err == nil:
		r.cfg.Logger.Info("damaged document replaced with a copy from another node", "hash", hash)
	case fax.KindOf(err) == fax.NotFound:
		r.cfg.Alarm("document-lost", hash, "no reachable node has a copy of this damaged document")
	default:
		r.cfg.Logger.Warn("cannot replace a damaged document with a copy from another node yet", "hash", hash, "err", err)
	}
}

// scrubLoop slowly rereads all documents to find corruption while another copy still
// exists.
func (r *Replica) scrubLoop() {
	if err := r.cfg.Store.Measure(); err != nil {
		r.cfg.Logger.Warn("cannot measure disk usage of documents", "err", err)
	}
	// Start at a random hash, so that a node that restarts often still checks every
	// document eventually.
	from := randomHash()
	for {
		begun := time.Now()
		if err := r.scrub(r.ctx, from); err != nil && r.ctx.Err() == nil {
			r.cfg.Logger.Warn("document scrub failed", "err", err)
		}
		if pause.For(r.ctx, max(scrubEvery-time.Since(begun), time.Minute)) != nil {
			return
		}
	}
}

func randomHash() string {
	const digits = "0123456789abcdef"
	return string([]byte{digits[rand.N(16)], digits[rand.N(16)]})
}

// scrub verifies each stored document once, beginning at startHash and wrapping around. The store
// quarantines and reports corrupt ones.
func (r *Replica) scrub(ctx context.Context, startHash string) error {
	const pastLastHash = "g"
	return errors.Join(r.scrubRange(ctx, startHash, pastLastHash), r.scrubRange(ctx, "", startHash))
}

// scrubRange verifies the documents whose hashes are in [from, to).
func (r *Replica) scrubRange(ctx context.Context, from, to string) error {
	for doc, err := range r.cfg.Store.List() {
		if err != nil || doc.Hash >= to { // the list is sorted
			return err
		}
		if doc.Hash < from {
			continue
		}
		err = r.cfg.Store.Verify(doc.Hash, func(n int) error { return r.rounds.scrub.WaitN(ctx, n) })
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err == nil, errors.Is(err, blob.ErrDamaged), errors.Is(err, blob.ErrNotFound), errors.Is(err, fs.ErrClosed):
		default:
			r.cfg.Logger.Warn("cannot read document", "hash", doc.Hash, "err", err)
		}
	}
	return nil
}
