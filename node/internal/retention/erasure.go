package retention

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// The manual promises that the text of a deleted fax is gone after an hour, which must cover
// logLife plus one cleanInterval.
const (
	logLife       = 40 * time.Minute // of a Raft log entry
	cleanInterval = 15 * time.Minute
	firstClean    = time.Minute // after the start, so that the node has caught up
	retryDelay    = time.Minute
	deletionCheck = 2 * time.Second
	// restFactor is the ratio of rest to work in the search for traces, which is slow in a
	// large ledger.
	restFactor = 50
)

// An Eraser removes the text of deleted faxes from the places that the deletion itself does not
// reach. It does nothing in a cluster that has never deleted a fax.
type Eraser struct {
	Ledger  *ledger.Ledger
	Leads   func() bool // reports whether this node is the leader
	Propose func(context.Context, ledger.Command) (ledger.Result, error)
	// ExpireLog removes this node's Raft log entries that are older than maxAge.
	ExpireLog func(ctx context.Context, maxAge time.Duration) error
	// DropCalls removes this node's logs of the calls whose fax is deleted.
	DropCalls func(deleted func(faxID string) bool) error
}

// LedgerChore erases the traces in the replicated state: soon after a deletion, and periodically
// for those that appear later.
func (e Eraser) LedgerChore() chore.Chore {
	version := uint64(math.MaxUint64) // of the last complete pass; none yet
	var last time.Time
	return chore.Chore{Name: "erasure/ledger", Kind: fax.AlarmDisk, When: e.Leads, Every: deletionCheck, Retry: retryDelay,
		Pace: func(took time.Duration) time.Duration { return min(max(deletionCheck, restFactor*took), cleanInterval) },
		Step: func(ctx context.Context) error {
			current, begun := e.Ledger.DeletionVersion(), time.Now()
			if current == version && begun.Sub(last) < cleanInterval {
				return nil
			}
			err := e.eraseTraces(ctx, version)
			if err == nil {
				version, last = current, begun
			}
			return err
		}}
}

func (e Eraser) eraseTraces(ctx context.Context, version uint64) error {
	if !e.Ledger.AnyDeleted() {
		return nil
	}
	for c, err := range e.Ledger.TracesSince(version) {
		if err == nil && len(c.Records) > 0 {
			err = commit(ctx, e.Propose, c)
		}
		if err = errors.Join(err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// FilesChore cleans this node's own files.
func (e Eraser) FilesChore() chore.Chore {
	return chore.Chore{Name: "erasure/files", Kind: fax.AlarmDisk, First: firstClean, Every: cleanInterval, Retry: retryDelay, Step: e.cleanFiles}
}

func (e Eraser) cleanFiles(ctx context.Context) error {
	if !e.Ledger.AnyDeleted() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, cleanInterval) // a pass that cannot finish is a fault too
	defer cancel()
	if err := errors.Join(e.DropCalls(e.deleted), e.ExpireLog(ctx, logLife), e.Ledger.Wipe(ctx)); err != nil {
		return fmt.Errorf("the text of deleted faxes cannot be erased: %w", err)
	}
	return nil
}

// deleted reports whether a job or a received fax with the given ID has been deleted.
func (e Eraser) deleted(id string) bool {
	job, _ := e.Ledger.Deleted(id, false) // the ledger reports its own damage
	received, _ := e.Ledger.Deleted(id, true)
	return job || received
}
