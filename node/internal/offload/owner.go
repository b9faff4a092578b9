package offload

import (
	"cmp"
	"context"
	"errors"
	"math"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

const (
	countEvery = 5 * time.Second  // and after each new activity entry
	lease      = 20 * time.Second // a counter that stands still for so long has lost its writer
)

var (
	storeInUse = fax.DeclareMessage("inactive-store", "another copy of this cluster was found using the object store")
	storeAhead = fax.DeclareMessage("store-ahead", "the object store has seen a later state of this cluster")
)

// A keeper keeps the folder's counter going on the leader, and judges the counters of others. One
// that names an unknown activity entry shows that the ledger is outdated. One that keeps moving
// shows that the cluster is a copy of a live one. Neither test depends on two clocks agreeing.
// Neither applies to a cluster that has had the counter before the other writer; see displaced.
type keeper struct {
	*Service
	written objectstore.Counter
	at      time.Time

	twinClock fax.Millis // see seesTwin
}

// keepCounter runs a keeper until ctx is done.
func (s *Service) keepCounter(ctx context.Context, r chore.Runner) {
	k := &keeper{Service: s}
	r.Run(ctx, chore.Chore{Name: "keep-counter", Kind: fax.AlarmStorage, First: chore.AtOnce, Every: tick, Step: k.step,
		When: func() bool { return s.cluster.IsLeader() || !s.judged.Load() || s.cluster.Moved() }})
	k.resign(context.WithoutCancel(ctx))
}

func (k *keeper) step(ctx context.Context) error {
	status, err := k.ledger.ObjectStore()
	if err != nil || status.Folder == "" {
		k.judged.Store(true)
		return err
	}
	f := k.folder(status.Folder)
	c, err := f.Counter(ctx)
	if err == nil && k.cluster.Moved() && !k.cluster.IsLeader() {
		if _, alone := k.cluster.Alone(); alone && k.seesTwin(c) {
			return k.cluster.SetApart(storeInUse.With().String())
		}
		return nil
	}
	leads := err == nil && k.leads(ctx)
	if err != nil || status.Inherited || k.continues(c) {
		k.judged.Store(true)
	} else if leads && k.displaced(c) {
		return k.dispute(ctx, f, c)
	} else if leads {
		return k.cluster.Outdated(storeAhead.With().String()) // the folder becomes inherited
	}
	if err != nil && k.health.Load().err != nil {
		return nil // probe reports the outage
	} else if !leads {
		return err
	}
	// A clone that includes memory has the same Writer, but a lower Count.
	if c.Writer != k.run || k.written.Count != 0 && c.Count > k.written.Count {
		if free, err := k.awaitTurn(ctx, f, c); !free {
			return err
		}
	}
	if h := k.health.Load(); status.Inherited || h.Folder != f.Name || h.err != nil || objectstore.KeepsVersions(h.hazard) {
		return nil
	}
	if unclaimed := c.Writer == 0 && c.Count <= 1; !unclaimed && c.Writer != k.run && k.cluster.Moved() { // Adopt restarts the count
		return errMoved
	}
	next := k.following(c, k.run)
	if c == k.written && c.Seq == next.Seq && time.Since(k.at) < countEvery {
		return nil
	}
	next.Heard = k.sightings()
	k.written, k.at = next, time.Now() // a failed request may take effect
	return f.SetCounter(ctx, next)
}

// displaced reports whether the writer of c has taken the counter from this cluster while this node
// ran, as a clone can during an outage. The cluster then keeps faxing, and only leaves the store alone.
func (k *keeper) displaced(c objectstore.Counter) bool { return k.owned.Load() && c.Writer != k.run }

// dispute replaces c with a counter that no ledger continues. Neither copy then writes or deletes
// until a person activates one.
func (k *keeper) dispute(ctx context.Context, f objectstore.Folder, c objectstore.Counter) error {
	disputed := objectstore.Counter{Seq: math.MaxInt64}
	if c == disputed || k.health.Load().Inherited {
		return errFenced
	}
	return errors.Join(errFenced, f.SetCounter(ctx, disputed))
}

// awaitTurn reports whether the writer of c has stopped. If it goes on, a copy becomes inactive.
// That takes two changes, because the last request of a deposed leader may arrive late.
func (k *keeper) awaitTurn(ctx context.Context, f objectstore.Folder, c objectstore.Counter) (free bool, err error) {
	term, last := k.cluster.Position().Term, c
	for range 2 {
		next, err := awaitChange(ctx, f, last)
		if err != nil || !k.leads(ctx) || k.cluster.Position().Term != term {
			return false, err
		}
		if next.Writer != c.Writer || next.Count <= last.Count {
			return next == c, nil
		}
		last = next
	}
	if k.displaced(c) {
		return false, k.dispute(ctx, f, c)
	}
	reason := storeInUse.With().String()
	return false, cmp.Or(k.cluster.Outdated(reason), k.cluster.SetInactive(ctx, k.cluster.Name(), reason))
}

// resign spares the next leader the wait for the lease.
func (k *keeper) resign(ctx context.Context) {
	if f, err := k.readable(); err == nil && k.written.Count != 0 {
		if c, err := f.Counter(ctx); err == nil && c == k.written {
			_ = f.SetCounter(ctx, k.following(c, 0)) // otherwise the lease expires
		}
	}
}

// awaitChange returns the counter that replaces c, or c if its writer has stopped.
func awaitChange(ctx context.Context, f objectstore.Folder, c objectstore.Counter) (objectstore.Counter, error) {
	for end := time.Now().Add(lease); c.Writer != 0 && time.Now().Before(end) && pause.For(ctx, tick) == nil; {
		if next, err := f.Counter(ctx); err != nil || next != c {
			return next, err
		}
	}
	return c, ctx.Err()
}

func (s *Service) leads(ctx context.Context) bool {
	return s.cluster.Fresh(ctx) == nil && s.cluster.IsLeader()
}

// continues reports whether the ledger has the activity entry that c names.
func (s *Service) continues(c objectstore.Counter) bool {
	last, _ := s.ledger.ActivityMark(0) // damage stops the node anyway
	named, _ := s.ledger.ActivityMark(c.Seq)
	return c.Seq == 0 || c.Seq <= last.Seq && (named.At == c.At || named.At == 0 || c.At == 0) // an archived entry has no time
}

func (s *Service) following(c objectstore.Counter, writer uint64) objectstore.Counter {
	last, _ := s.ledger.ActivityMark(0) // zero is no evidence
	return objectstore.Counter{Count: c.Count + 1, Writer: writer, Seq: last.Seq, At: last.At}
}

var errMoved = errors.New("this server has a new address or network card and may be a clone, so it only reads the object store for four days; if it is the live server, run faxmeshd activate")

var errFenced = errors.New("another copy of this cluster may be using the object store; stop the copy, then run faxmeshd activate and faxmeshd missing --archived on the live cluster")

// fenced reports whether the node is inactive, or the folder's counter is not that of its leader.
func (s *Service) fenced(ctx context.Context, folder string) bool {
	leader, errLeader := s.cluster.LeaderPosition(ctx)
	c, err := s.folder(folder).Counter(ctx)
	if cmp.Or(errLeader, err) != nil || s.cluster.Inactive() != "" || c.Writer != leader.Run || s.cluster.IsLeader() && !s.continues(c) {
		return true
	}
	s.owned.Store(true)
	s.cluster.AcceptMove()
	return false
}

// MayDial reports whether the counter has had its chance to reveal a rollback. It does not block.
func (s *Service) MayDial() bool {
	return s.Bucket == nil || s.judged.Load() || s.owned.Load() || !s.cluster.IsLeader()
}

// OtherUser describes a running cluster that uses the folder which this one has inherited, or
// returns "". An outage is no evidence, and must not prevent a recovery.
func (s *Service) OtherUser(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, lease+tick)
	defer cancel()
	activation, _ := s.ledger.Activation() // an inactive cluster may not have marked the folder yet
	if status, _ := s.ledger.ObjectStore(); s.Bucket != nil && status.Folder != "" && (status.Inherited || activation.Inactive != "") {
		f := s.folder(status.Folder)
		c, _ := f.Counter(ctx)
		// The last write of a dead cluster may arrive late, as may its repetitions, which have the same count.
		for advances := 0; advances < 2; {
			next, err := awaitChange(ctx, f, c)
			if err != nil || next == c || next.Writer == 0 {
				return ""
			}
			if next.Count != c.Count {
				advances++
			}
			c = next
		}
		return storeInUse.With().String()
	}
	return ""
}
