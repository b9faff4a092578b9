package offload

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

const (
	sampleEvery = time.Hour     // stores charge for downloads
	verifySize  = 4 * transfers // documents per call of Verify, which must fit into one RPC
)

// verify reads objects, records those that are lost or have come back, and returns the intact ones.
func (s *Service) verify(ctx context.Context, f objectstore.Folder, b batch) (batch, error) {
	intact, lost, err := b.each(ctx, f.Verify)
	return intact, cmp.Or(err, s.move(ctx, f, lost.in(ledger.ObjectStored), ledger.ObjectLost), s.move(ctx, f, intact.in(ledger.ObjectLost), ledger.ObjectStored))
}

// sampler verifies the objects that readers have missed, and on the leader a batch every hour.
type sampler struct {
	*Service
	sampled time.Time
	cursors map[ledger.ObjectState]string
}

func (s *sampler) step(ctx context.Context, f objectstore.Folder) error {
	var suspects []string
	for range len(s.suspects) {
		suspects = append(suspects, <-s.suspects)
	}
	objects, err := s.ledger.ObjectsOf(suspects)
	if err == nil {
		_, err = s.verify(ctx, f, batch(objects).in(ledger.ObjectStored))
	}
	if err != nil || !s.cluster.IsLeader() || time.Since(s.sampled) < sampleEvery {
		return err
	}
	if s.cursors == nil { // leaders that change often still reach every object
		s.cursors = map[ledger.ObjectState]string{ledger.ObjectStored: fmt.Sprintf("%08x", rand.Uint32())}
	}
	if err = cmp.Or(s.sample(ctx, f, ledger.ObjectLost), s.sample(ctx, f, ledger.ObjectStored)); err == nil {
		s.sampled = time.Now()
	}
	return err
}

// sample verifies the next batch of objects in a state. It continues while it finds changes, because
// objects rarely vanish or return alone.
func (s *sampler) sample(ctx context.Context, f objectstore.Folder, state ledger.ObjectState) error {
	for {
		after := s.cursors[state]
		b, err := s.ledger.ObjectsIn(state, after)
		if err == nil {
			_, err = s.verify(ctx, f, b)
		}
		if s.cursors[state] = ""; len(b) == ledger.MaxObjects {
			s.cursors[state] = b[len(b)-1].Hash
		}
		wrapped := after != "" && len(b) < ledger.MaxObjects
		if err != nil || !wrapped && len(batch(b).where(s.ledger.ObjectUnchanged)) == len(b) {
			return err
		}
	}
}

// Verify reads the objects of the next documents after a cursor, which is "" at the start and at
// the end. It also looks in the store for missing documents, which a lost history may have put there.
func (s *Service) Verify(ctx context.Context, cursor string) (next string, err error) {
	f, err := s.readable()
	if err != nil {
		return "", err
	}
	var hashes []string
	for hash, err := range s.ledger.DocumentHashes(cursor) {
		if err != nil {
			return "", err
		}
		if hashes = append(hashes, hash); len(hashes) == verifySize {
			next = hash
			break
		}
	}
	objects, err := s.ledger.ObjectsOf(hashes)
	if err == nil {
		_, err = s.verify(ctx, f, slices.Concat(batch(objects).in(ledger.ObjectStored), batch(objects).in(ledger.ObjectLost)))
	}
	absent, _ := s.cluster.Blobs().Unheld(ctx, hashes)
	for _, hash := range absent {
		if found, err := s.cluster.Blobs().Open(ctx, hash); err == nil {
			found.Close()
		}
	}
	return next, cmp.Or(err, ctx.Err())
}
