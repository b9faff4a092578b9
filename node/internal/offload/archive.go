package offload

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

// idleTime is how long a copy stays after it was stored or fetched: its new record may be on the
// way, or a person may be reading it.
const idleTime = 5 * time.Minute

// archiver uploads this node's old documents, and drops its copies of archived ones.
type archiver struct {
	*Service
	passed time.Time
	seen   ledger.ObjectStore // before the last pass; a change may mean that there are copies to drop
}

func (a *archiver) step(ctx context.Context, f objectstore.Folder) error {
	status, err := a.ledger.ObjectStore()
	if err != nil || a.Recall || !a.health.Load().safe() || status == a.seen && time.Since(a.passed) < min(a.Age, maxRest) {
		return err
	}
	working, err := a.ledger.WorkingDocuments()
	if err != nil {
		return err
	}
	var hashes []string
	var failure error // one document that the store rejects must not block the others
	for doc, err := range a.cluster.Blobs().Local().List() {
		if err != nil || ctx.Err() != nil || !a.health.Load().safe() {
			return cmp.Or(err, failure)
		}
		if !working[doc.Hash] {
			hashes = append(hashes, doc.Hash)
		}
		if len(hashes) == ledger.MaxObjects {
			failure, hashes = cmp.Or(failure, a.archive(ctx, f, hashes)), nil
		}
	}
	if err := cmp.Or(failure, a.archive(ctx, f, hashes)); err != nil {
		return err
	}
	a.passed, a.seen = time.Now(), status
	return nil
}

func (a *archiver) archive(ctx context.Context, f objectstore.Folder, hashes []string) error {
	objects, err := a.ledger.ObjectsOf(hashes)
	if err != nil {
		return err
	}
	// A copy may be the last good one, as after a restore, so each node reads the object itself.
	intact, errVerify := a.verify(ctx, f, batch(objects).in(ledger.ObjectStored).where(a.olderThan(min(a.Age, idleTime))))
	due := batch(objects).where(func(o ledger.Object) bool { return o.State.Precedes(ledger.ObjectUploading) })
	uploaded, errUpload := a.upload(ctx, f, due.where(a.olderThan(a.Age)))
	errReuse := a.move(ctx, f, batch(objects).in(ledger.ObjectDeleted).where(settled), ledger.NoObject) // for the next pass
	return cmp.Or(errVerify, errUpload, errReuse, a.drop(ctx, append(intact.hashes(), uploaded.hashes()...)))
}

func (a *archiver) olderThan(age time.Duration) func(ledger.Object) bool {
	return func(o ledger.Object) bool {
		stored, err := a.cluster.Blobs().Local().Stored(o.Hash)
		return err == nil && (age == 0 || time.Since(stored) >= age)
	}
}

// upload stores those of the documents whose first holder is this node, and returns them.
func (a *archiver) upload(ctx context.Context, f objectstore.Folder, b batch) (batch, error) {
	if len(b) == 0 {
		return nil, nil
	}
	b = b.among(a.cluster.Blobs().HeldFirst(ctx, b.hashes()))
	requests, cancel := context.WithTimeout(ctx, batchTime) // counts from Object.At
	defer cancel()
	if err := a.move(ctx, f, b, ledger.ObjectUploading); err != nil {
		return nil, err
	}
	b, err := a.ledger.ObjectsOf(b.hashes())
	if err != nil {
		return nil, err
	}
	done, lost, err := b.in(ledger.ObjectUploading).each(requests, func(ctx context.Context, hash string) error {
		return f.Store(ctx, hash, func() (io.ReadCloser, int64, error) {
			r, err := a.cluster.Blobs().Local().Open(hash)
			if err != nil {
				return nil, 0, err
			}
			return r, r.Size(), nil
		})
	})
	if len(lost) > 0 {
		err = objectstore.ErrLost
	}
	return done, cmp.Or(err, a.move(ctx, f, done, ledger.ObjectStored))
}

// drop removes the local copies of those documents that are still archived. A recall that begins
// after the read barrier touches the copies that it relies on, which protects them.
func (a *archiver) drop(ctx context.Context, hashes []string) error {
	if len(hashes) == 0 {
		return nil
	}
	if h := a.probe(ctx); !h.safe() {
		return fmt.Errorf("%w: %s", chore.ErrPostponed, h.problem())
	}
	idleSince := time.Now().Add(-min(a.Age, idleTime))
	if err := a.cluster.Fresh(ctx); err != nil {
		return err
	}
	objects, err := a.ledger.ObjectsOf(hashes)
	for _, o := range batch(objects).in(ledger.ObjectStored) {
		if err == nil {
			_, err = a.cluster.Blobs().Local().RemoveIdle(o.Hash, idleSince)
		}
	}
	return err
}
