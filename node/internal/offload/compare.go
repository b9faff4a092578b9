package offload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

const (
	compareEvery = 24 * time.Hour
	// deletedTime is how long the ledger recognizes a deleted object that a copy of the bucket brings back.
	deletedTime = 30 * 24 * time.Hour
	maxNames    = 1000
)

// Comparison describes the objects for which the ledger cannot account.
type Comparison struct {
	Unknown, Deleted int
	Names            []string // of the first maxNames unknown ones
}

// Problem returns the text of an alarm, or "". c may be nil.
func (c *Comparison) Problem() string {
	if c == nil || c.Unknown == 0 {
		return ""
	}
	return fmt.Sprintf("the bucket has %d objects that this cluster does not know, such as %q; "+
		"bring back any removed server first, then move them out of its folder, or run faxmeshd missing --delete-unknown",
		c.Unknown, c.Names[0])
}

// comparer compares on the leader: daily, and more often while an alarm waits to end.
type comparer struct {
	*Service
	due time.Time
}

func (c *comparer) step(ctx context.Context, f objectstore.Folder) error {
	if !c.cluster.IsLeader() {
		c.due = time.Time{}
		c.compared.Store(nil)
		return nil
	}
	begun := time.Now()
	if begun.Before(c.due) || !c.health.Load().writable() {
		return nil
	}
	found, err := c.Compare(ctx, "")
	if errors.Is(err, objectstore.ErrNoListing) { // no alarm, because no administrator could end it
		c.log.Warn("cannot compare the object store with the ledger", "err", err)
	} else if err != nil {
		return err
	}
	c.compared.Store(found)
	c.due = begun.Add(compareEvery)
	if found.Problem() != "" {
		c.due = begun.Add(min(time.Minute+100*time.Since(begun), compareEvery))
	}
	expired := func(o ledger.Object) bool { return time.Since(o.At.Time()) >= deletedTime }
	return c.walk(ledger.ObjectDeleted, func(b batch) error { return c.move(ctx, f, b.where(expired), ledger.NoObject) })
}

// Compare reconciles the ledger with a listing of the folder. If deleteFor names the person who has
// decided so, it deletes the unknown objects.
func (s *Service) Compare(ctx context.Context, deleteFor string) (*Comparison, error) {
	f, err := s.readable()
	if err != nil {
		return nil, err
	}
	c := &Comparison{}
	err = f.List(ctx, func(l *objectstore.Listing) error {
		// An upload is recorded before it begins, so a ledger that is newer than l knows of it.
		if err := s.cluster.Fresh(ctx); err != nil {
			return err
		}
		h, begun := s.probe(ctx), time.Now()
		if h.err != nil {
			return h.err
		}
		if err := s.reconcile(ctx, f, l, h.writable()); err != nil {
			return err
		}
		for name := range l.Unclaimed {
			if deleteFor == "" {
				if c.Unknown++; c.Unknown <= maxNames {
					c.Names = append(c.Names, name)
				}
				continue
			}
			if c.Deleted%ledger.MaxObjects == 0 {
				if now := s.probe(ctx); now.fenced {
					return errFenced
				} else if !now.writable() {
					return cmp.Or(now.err, errors.New(now.problem()))
				}
			}
			// A document that has arrived since may take over an unknown object, once it is old enough.
			if now, err := s.ledger.ObjectStore(); err != nil || now != h.ObjectStore && time.Since(begun) >= s.Age {
				return cmp.Or(err, errors.New("documents are being archived; repeat the command, or raise [OBJECTSTORE] DAYS first"))
			}
			if err := f.Bucket.Delete(ctx, name); err != nil {
				return err
			}
			c.Deleted++
		}
		return nil
	})
	if c.Deleted > 0 {
		a := fax.Activity{At: fax.At(time.Now()), Who: deleteFor, Node: s.cluster.Name(), What: "store-cleaned", Object: f.Name, Detail: fmt.Sprint(c.Deleted)}
		err = cmp.Or(err, s.cluster.Keep(ledger.Note{Activity: a}))
	}
	return c, err
}

// reconcile claims the objects that the ledger accounts for. It verifies those that seem to have
// vanished. If the cluster owns the folder, it also has reappeared objects deleted again, and records
// those that a lost history has left of its documents, so that they go with their faxes.
func (s *Service) reconcile(ctx context.Context, f objectstore.Folder, l *objectstore.Listing, owner bool) error {
	err := s.walk(ledger.AnyObject, func(b batch) error {
		var vanished, reappeared batch
		for _, o := range b {
			if found, missing := l.Claim(o.Hash); missing && o.State == ledger.ObjectStored {
				vanished = append(vanished, o)
			} else if found && owner && o.State == ledger.ObjectDeleted {
				reappeared = append(reappeared, o)
			}
		}
		_, err := s.verify(ctx, f, vanished)
		return cmp.Or(err, s.move(ctx, f, reappeared, ledger.ObjectDeleting), ctx.Err())
	})
	var left batch
	for hash, unread := range s.ledger.DocumentHashes("") {
		if err = cmp.Or(err, unread, ctx.Err()); err != nil {
			break
		}
		if found, _ := l.Claim(hash); found && owner {
			left = append(left, ledger.Object{Hash: hash})
		}
		if len(left) == ledger.MaxObjects {
			err, left = s.move(ctx, f, left, ledger.ObjectUploading), nil
		}
	}
	return cmp.Or(err, s.move(ctx, f, left, ledger.ObjectUploading))
}

// Comparer runs a comparison across several calls, because it may outlast one. The zero value is ready to use.
type Comparer struct{ latest atomic.Pointer[comparisonJob] }

type comparisonJob struct {
	done   chan struct{}
	lease  *time.Timer // ends the work once nobody waits for it
	result *Comparison
	err    error
}

// Poll calls s.Compare in the background if start is set or none has run. It returns the result, or
// nil if that takes more than a second. The comparison is cancelled when the calls stop.
func (c *Comparer) Poll(ctx context.Context, s *Service, start bool, deleteFor string) (*Comparison, error) {
	j := c.latest.Load()
	if start || j == nil {
		work, cancel := context.WithCancel(context.WithoutCancel(ctx))
		j = &comparisonJob{done: make(chan struct{}), lease: time.AfterFunc(peer.CallTime, cancel)}
		c.latest.Store(j)
		go func() {
			defer close(j.done)
			j.result, j.err = s.Compare(work, deleteFor)
		}()
	}
	j.lease.Reset(peer.CallTime / 2)
	select {
	case <-j.done:
		return j.result, j.err
	case <-time.After(time.Second):
		return nil, nil
	}
}
