package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// The overlay holds the effects of the commands that this node has executed as an island, so
// that local readers see them before they are imported into the log. The exported API calls
// it the tail. Its file is a disposable second layer over the committed state: the commands
// are stored elsewhere, and Rebase rebuilds the layer from them.
//
// Committed entries are applied underneath it, so the overlay may be stale until the next
// Rebase.

// ErrNoTail is returned by Try and Rebase when no overlay is open.
var ErrNoTail = storage.ErrNoOverlay

// OpenTail creates an empty overlay at path: a file for the changes that node makes without
// quorum. era identifies this series of changes. Any previous overlay is closed and
// overwritten.
func (l *Ledger) OpenTail(path, node, era string) error {
	if err := l.CloseTail(); err != nil {
		return err
	}
	if err := l.db.OpenOverlay(path, node, eraBits(era)); err != nil {
		return fmt.Errorf("cannot open the ledger's store of offline changes: %w", err)
	}
	l.resetChanges()
	l.wake()
	return nil
}

// CloseTail waits for readers and discards the changes made without quorum, leaving only the
// committed state.
func (l *Ledger) CloseTail() error {
	existed, err := l.db.CloseOverlay()
	if !existed {
		return nil
	} else if err != nil {
		return fmt.Errorf("cannot close the ledger's store of offline changes: %w", err)
	}
	l.resetChanges()
	l.wake()
	return nil
}

// Try executes c locally on a node without quorum; seq counts such commands from 1 after
// OpenTail. It calls persist to make c durable before its effects become visible, except for a
// rejected command (see Result.Err) or a mere lease renewal.
func (l *Ledger) Try(seq uint64, c Command, persist func() error) (r Result, persisted bool, err error) {
	return l.TryOffline(seq, c, func(Command) error { return persist() })
}

// TryOffline is like Try, and passes persist the command to import: c wrapped in an [Offline].
func (l *Ledger) TryOffline(seq uint64, c Command, persist func(Command) error) (r Result, persisted bool, err error) {
	var seen touched
	err = l.db.UpdateOverlay(func(tx storage.Tx) error {
		d := islandDelta(tx, seq, &seen)
		if err := checkIsland(d, c); err != nil {
			return refusal(&r, err)
		}
		if j := leaseRenewal(d, c); j != nil {
			r.Job = &j.Job
			return nil
		}
		var stored Command
		stored, r.Job, err = d.recordBasis(c)
		if d.fault != nil || err != nil {
			return errors.Join(d.fault, refusal(&r, err))
		}
		if err := errors.Join(d.commit(), persist(stored)); err != nil {
			return err
		}
		persisted = true
		return nil
	})
	if persisted && err == nil {
		l.noteChanges(seen)
		l.wake()
	}
	return r, persisted && err == nil, err
}

// refusal separates a command's rejection from a fatal error. If err is a *fax.Error, it
// stores err in r.Err and returns nil. Otherwise it returns err.
func refusal(r *Result, err error) error {
	if errors.As(err, &r.Err) {
		return nil
	}
	return err
}

// Rebase replays the commands executed without quorum, numbered from firstSeq, on the current
// committed state, and skips those now rejected.
//
// releaseSeq is 0 unless the node has asked the cluster to release its reserved jobs (see
// [Ashore]). It is then the number of the first command after that request. Jobs reserved
// before that command appear released, because the request may have been committed.
func (l *Ledger) Rebase(firstSeq uint64, commands [][]byte, releaseSeq uint64) error {
	err := l.db.UpdateOverlay(func(tx storage.Tx) error {
		if err := tx.ClearOverlay(); err != nil {
			return err
		}
		for i, data := range commands {
			if firstSeq+uint64(i) == releaseSeq {
				if err := offerReserved(tx); err != nil {
					return err
				}
			}
			c, err := Decode(data)
			if err != nil {
				return err
			}
			d := islandDelta(tx, firstSeq+uint64(i), nil)
			if _, err := d.applyWhole(WithinOnce(c)); err != nil && d.fault == nil {
				continue
			}
			if d.fault != nil {
				return d.fault
			}
			if err := d.commit(); err != nil {
				return err
			}
		}
		if releaseSeq >= firstSeq+uint64(len(commands)) {
			return offerReserved(tx)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("cannot rebuild the ledger's store of offline changes: %w", err)
	}
	l.resetChanges()
	l.wake()
	return nil
}

// offerReserved makes the jobs reserved for this node appear to local readers as available to all
// nodes. The committed state is unchanged.
func offerReserved(tx storage.Tx) error {
	d := islandDelta(tx, 0, nil)
	d.release(d.island, 0)
	return d.commit()
}

func islandDelta(tx storage.Tx, number uint64, seen *touched) *delta {
	d := newDelta(state{Tx: tx, seen: seen}, 0)
	d.island, d.tentative = tx.Overlay().Node, tentative(tx.Overlay().Era, number)
	return d
}

// A tentative event exists on one node only and has no number in its account's stream yet.
// Its Seq consists of the fax.Tentative flag, 22 bits of the overlay's era, 36 bits of
// command number and 4 bits that count the command's events for the account. Seq is stable
// across Rebase and higher than any committed number.
const (
	numberBits = 36
	eventBits  = 4
	eraMask    = 1<<22 - 1
)

func eraBits(era string) uint64 {
	sum := sha256.Sum256([]byte(era))
	return binary.BigEndian.Uint64(sum[:]) & eraMask
}

func tentative(era, number uint64) uint64 {
	return fax.Tentative | era<<(numberBits+eventBits) | number&(1<<numberBits-1)<<eventBits
}
