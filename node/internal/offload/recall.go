package offload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

// recaller copies documents back to the nodes. Each node takes those that placement gives to it.
type recaller struct {
	*Service
	selected time.Time
}

func (r *recaller) step(ctx context.Context, f objectstore.Folder) error {
	if r.cluster.IsLeader() && time.Since(r.selected) >= maxRest {
		if err := r.selectWanted(ctx, f); err != nil {
			return err
		}
		r.selected = time.Now()
	}
	next := ledger.ObjectSpare
	if r.Recall {
		next = ledger.ObjectDeleting
	}
	return r.walk(ledger.ObjectWanted, func(b batch) error {
		done, lost, err := b.where(func(o ledger.Object) bool { return r.cluster.Blobs().RanksFirst(o.Hash) }).each(ctx, r.copyBack)
		return cmp.Or(err, r.move(ctx, f, done, next), r.move(ctx, f, lost, ledger.ObjectLost))
	})
}

// selectWanted marks the documents to recall. The ledger marks those with a new reference itself.
func (r *recaller) selectWanted(ctx context.Context, f objectstore.Folder) (err error) {
	want := func(b batch) error { return r.move(ctx, f, b, ledger.ObjectWanted) }
	if r.Recall {
		return cmp.Or(r.walk(ledger.ObjectUploading, want), r.walk(ledger.ObjectStored, want), r.walk(ledger.ObjectSpare, want),
			r.walk(ledger.ObjectLost, func(b batch) error { // a backup may have supplied the documents
				absent, _ := r.cluster.Blobs().Unheld(ctx, b.hashes())
				return want(b.where(func(o ledger.Object) bool { return !slices.Contains(absent, o.Hash) }))
			}))
	}
	working, err := r.ledger.WorkingDocuments()
	for hashes := range slices.Chunk(slices.Collect(maps.Keys(working)), ledger.MaxObjects) {
		objects, unread := r.ledger.ObjectsOf(hashes)
		if err = cmp.Or(err, unread); err == nil {
			err = want(batch(objects).in(ledger.ObjectStored))
		}
	}
	return err
}

// copyBack returns nil once a document has all its copies and sites.
func (r *recaller) copyBack(ctx context.Context, hash string) error {
	documents := r.cluster.Blobs()
	if err := documents.Admit(0); err != nil {
		return err
	}
	content, err := documents.Open(ctx, hash)
	if errors.Is(err, replica.ErrLost) {
		return objectstore.ErrLost
	} else if err != nil {
		return err
	}
	defer content.Close()
	if _, _, err = documents.Put(ctx, content); err == nil && !documents.Replicated(ctx, hash) {
		return fmt.Errorf("%w: a node that should store the documents is down or full", chore.ErrPostponed)
	}
	return err
}
