package offload

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

func settled(o ledger.Object) bool { return o.At == 0 || time.Since(o.At.Time()) >= settleTime }

// purge deletes the objects that are no longer needed.
func (s *Service) purge(ctx context.Context, f objectstore.Folder) error {
	if !s.cluster.IsLeader() || !s.health.Load().writable() {
		return nil
	}
	return cmp.Or(
		s.walk(ledger.ObjectReleased, func(b batch) error { return s.condemn(ctx, f, b) }),
		s.walk(ledger.ObjectDeleting, func(b batch) error { return s.delete(ctx, f, b.where(settled)) }))
}

// condemn decides to delete the objects that no node references. An absent member may have resent a
// deleted fax, so it delays that as it does the removal of the nodes' copies.
func (s *Service) condemn(ctx context.Context, f objectstore.Folder, b batch) error {
	unreferenced, everywhere := s.cluster.Blobs().Unreferenced(ctx, b.hashes())
	if b = b.among(unreferenced); everywhere {
		return s.move(ctx, f, b, ledger.ObjectDeleting)
	}
	untimed := b.where(func(o ledger.Object) bool { return o.Delayed == 0 })
	overdue := b.where(func(o ledger.Object) bool { return o.Delayed != 0 && time.Since(o.Delayed.Time()) >= replica.AwayGrace })
	return cmp.Or(s.move(ctx, f, untimed, ledger.ObjectReleased), s.move(ctx, f, overdue, ledger.ObjectDeleting))
}

// delete deletes objects. It reads their state again after its timeout has begun, so the requests of
// a deposed leader end before the documents can be uploaded again.
func (s *Service) delete(ctx context.Context, f objectstore.Folder, b batch) error {
	if len(b) == 0 {
		return nil
	}
	requests, cancel := context.WithTimeout(ctx, batchTime)
	defer cancel()
	if err := s.cluster.Fresh(ctx); err != nil {
		return err
	}
	if h := s.probe(ctx); !h.writable() || h.Folder != f.Name {
		return h.err
	}
	done, _, err := b.where(s.ledger.ObjectUnchanged).each(requests, f.Delete)
	return cmp.Or(err, s.move(ctx, f, done, ledger.ObjectDeleted))
}
