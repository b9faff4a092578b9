// Package backlog is a durable queue of commands that a node has accepted but the cluster
// has not yet committed.
//
// A command is on disk when Append returns. Commands are numbered within an era, a series
// with a unique random ID, and are committed in batches (ledger.Import). The ledger ignores
// numbers it has already imported, so a batch can be retried safely, even after a crash.
// Once everything is imported, Clear empties the file and starts a new era.
//
// Before a node asks the ledger to release the jobs that its commands reserved, it records
// that request in the backlog (Offer), so that the request is not forgotten if the response
// is lost.
package backlog

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/journal"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Size limits, in bytes.
const (
	MaxOctets      = journal.MaxFile // maximum file size: about 40,000 faxes
	Reserve        = 8 << 20         // part of MaxOctets reserved for past events: call results, received faxes
	recordOverhead = 64              // maximum per record
)

// ErrFull is returned by Append when the file has reached its size limit.
var ErrFull = errors.New("this node has been without a quorum for too long, and its queue of uncommitted changes is full")

// eraLen is the length of an era ID. A record consists of an era, a number and a command. A
// record without a command is an offer and carries the next command's number.
const eraLen = 16

// Backlog is a durable queue of uncommitted commands. It is safe for concurrent use.
type Backlog struct {
	node    string
	journal *journal.Journal
	maxSize int64 // in bytes

	writesMu sync.Mutex
	writes   []*write // calls of Append that wait for mu

	mu      sync.Mutex
	era     string
	first   uint64   // number of pending[0]
	pending [][]byte // commands not yet imported
	offered uint64   // number of the latest offer, or 0
	written bool     // the file has records
	// inherited is the result of Next at Open, until Reconcile has checked it or a new era starts.
	inherited uint64
}

// Open opens or creates a node's queue of uncommitted commands. Commands are numbered within a
// series, whose ID is called the era. nextToImport returns the first number of a series that the
// ledger has not imported; its result may be outdated.
func Open(path, node string, nextToImport func(era string) (next uint64, err error), log *slog.Logger) (*Backlog, error) {
	j, err := journal.Open(path, log)
	if err != nil {
		return nil, err
	}
	b := &Backlog{node: node, journal: j, maxSize: MaxOctets}
	if err := b.load(nextToImport); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot read the queue of uncommitted changes in %s: %w", path, err), j.Close())
	}
	return b, nil
}

func (b *Backlog) load(imported func(string) (uint64, error)) error {
	if err := b.readLocked(); err != nil {
		return err
	}
	if b.era == "" {
		b.newEra()
		return nil
	}
	b.written, b.inherited = true, b.first+uint64(len(b.pending))
	next, err := imported(b.era)
	if err != nil {
		return err
	}
	b.advanceLocked(next)
	return nil
}

func (b *Backlog) readLocked() error {
	records, err := b.journal.Records()
	if err != nil {
		return err
	}
	b.pending, b.offered = nil, 0
	for i, r := range records {
		if len(r) < eraLen+8 {
			return fmt.Errorf("a queued record is too short: %d bytes", len(r))
		}
		era, number := string(r[:eraLen]), binary.BigEndian.Uint64(r[eraLen:])
		if i == 0 {
			b.era, b.first = era, number
		}
		if era != b.era || number != b.first+uint64(len(b.pending)) {
			return fmt.Errorf("the queued commands are out of order: command %d of series %s follows command %d of series %s", number, era, b.first+uint64(len(b.pending))-1, b.era)
		}
		if len(r) == eraLen+8 {
			b.offered = number
			continue
		}
		b.pending = append(b.pending, r[eraLen+8:])
	}
	return nil
}

// Rewind marks the commands numbered firstLost and higher as pending again, after a ledger
// rollback has lost them. It reports whether all of them are still in the file.
func (b *Backlog) Rewind(firstLost uint64) (complete bool, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.written {
		return firstLost >= b.first, nil
	}
	if err := b.readLocked(); err != nil {
		return false, fmt.Errorf("cannot read the queue of uncommitted changes: %w", err)
	}
	complete = b.first <= firstLost && firstLost <= b.first+uint64(len(b.pending))
	b.advanceLocked(firstLost)
	return complete, nil
}

// Forget empties the file, discarding any pending commands, and restarts the numbering
// under a new ID.
func (b *Backlog) Forget() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.journal.Compact(func([]byte) bool { return false }); err != nil {
		return fmt.Errorf("discard backlog: %w", err)
	}
	b.newEra()
	return nil
}

func (b *Backlog) newEra() {
	b.era, b.first, b.pending, b.offered, b.written, b.inherited = randomEra(), 1, nil, 0, false, 0
}

func randomEra() string {
	var random [eraLen / 2]byte
	rand.Read(random[:]) // never fails
	return hex.EncodeToString(random[:])
}

// Inherited reports whether the era began before Open, and Reconcile has yet to be called.
func (b *Backlog) Inherited() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.inherited != 0
}

// Reconcile must precede the first import of an inherited era. next is the cluster's up-to-date
// number for it. If the cluster has imported more than the file had at Open, the file was rolled
// back or cut short, and the ledger would skip the commands appended since. They move to a new era.
func (b *Backlog) Reconcile(next uint64) (moved bool, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.inherited == 0 || next <= b.inherited {
		b.inherited = 0
		return false, nil
	}
	era := randomEra()
	if err := b.journal.Rewrite(func(r []byte) []byte {
		number := binary.BigEndian.Uint64(r[eraLen:])
		if number < b.inherited {
			return nil
		}
		return append(binary.BigEndian.AppendUint64([]byte(era), number-b.inherited+1), r[eraLen+8:]...)
	}); err != nil {
		return false, err
	}
	b.era, b.first, b.inherited = era, 1, 0
	return true, b.readLocked()
}

// Append stores a command encoded by ledger.Encode, or returns ErrFull. Only a command that
// records a past event may use the file's last Reserve bytes.
//
// Concurrent calls share one fsync.
func (b *Backlog) Append(command []byte, isPastEvent bool) error {
	w := &write{command: command, isPastEvent: isPastEvent}
	b.writesMu.Lock()
	b.writes = append(b.writes, w)
	b.writesMu.Unlock()
	b.mu.Lock()
	defer b.mu.Unlock()
	if !w.done {
		b.flushLocked()
	}
	return w.err
}

// write is a call of Append. Backlog.mu guards its result.
type write struct {
	command     []byte
	isPastEvent bool
	done        bool
	err         error
}

// flushLocked writes the commands of all blocked Append calls in one batch and sets each call's
// result.
func (b *Backlog) flushLocked() {
	b.writesMu.Lock()
	writes := b.writes
	b.writes = nil
	b.writesMu.Unlock()
	var records [][]byte
	var accepted []*write
	size := b.journal.Size()
	for _, w := range writes {
		w.done = true
		limit := b.maxSize
		if !w.isPastEvent {
			limit -= Reserve
		}
		grown := size + int64(len(w.command)) + recordOverhead
		if grown+recordOverhead > limit { // leave space for an offer
			w.err = ErrFull
			continue
		}
		record := append(make([]byte, 0, eraLen+8+len(w.command)), b.era...)
		record = binary.BigEndian.AppendUint64(record, b.first+uint64(len(b.pending)+len(records)))
		record = append(record, w.command...)
		if w.err = journal.CheckRecord(record); w.err == nil {
			size, records, accepted = grown, append(records, record), append(accepted, w)
		}
	}
	if len(records) == 0 {
		return
	}
	err := b.journal.AppendAll(records)
	for i, w := range accepted {
		if w.err = err; err == nil {
			b.pending, b.written = append(b.pending, records[i][eraLen+8:]), true
		}
	}
}

// Offer records on disk that this node is about to let other nodes send the fax jobs in the
// commands appended so far. Until then, only this node may send them.
func (b *Backlog) Offer() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	next := b.first + uint64(len(b.pending))
	if b.offered == next {
		return nil
	}
	record := append(make([]byte, 0, eraLen+8), b.era...)
	if err := b.journal.Append(binary.BigEndian.AppendUint64(record, next)); err != nil {
		return err
	}
	b.offered, b.written = next, true
	return nil
}

// Offered returns the command number at which the last Offer call ended: any node may send the fax
// jobs in commands with lower numbers. It returns 0 if Offer was not called, or if the ledger has
// since imported a command appended after that call.
func (b *Backlog) Offered() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.first > b.offered {
		return 0
	}
	return b.offered
}

// Era returns the random ID of the current series of command numbers.
func (b *Backlog) Era() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.era
}

// Next returns the number that the next command will get.
func (b *Backlog) Next() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.first + uint64(len(b.pending))
}

// Pending returns the commands that the ledger has not imported yet, and the sequence number
// of commands[0].
func (b *Backlog) Pending() (firstNumber uint64, commands [][]byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.first, b.pending[:len(b.pending):len(b.pending)]
}

// Batch returns the next pending commands as one ledger.Import. ok is false if none are
// pending.
func (b *Backlog) Batch(timestamp fax.Millis) (batch ledger.Import, ok bool) {
	first, commands := b.Pending()
	size, n := ledger.ImportOverhead, 0
	for n < len(commands) && n < ledger.MaxImported {
		size += len(commands[n]) + 8
		if n > 0 && size > ledger.MaxImport {
			break
		}
		n++
	}
	return ledger.Import{Node: b.node, Era: b.Era(), First: first, Commands: commands[:n], At: timestamp}, n > 0
}

// Taken records that the ledger has imported batch.
func (b *Backlog) Taken(batch ledger.Import) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if batch.Era == b.era {
		b.advanceLocked(batch.First + uint64(len(batch.Commands)))
	}
}

func (b *Backlog) advanceLocked(next uint64) {
	if next > b.first {
		n := min(next-b.first, uint64(len(b.pending)))
		b.pending = b.pending[n:]
		b.first += n
	}
}

// Clear empties the file and restarts the numbering, unless commands are pending. It
// reports whether the queue is now empty.
func (b *Backlog) Clear() (bool, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.pending) > 0 {
		return false, nil
	}
	if !b.written {
		return true, nil
	}
	if err := b.journal.Compact(func([]byte) bool { return false }); err != nil {
		return false, fmt.Errorf("clear backlog: %w", err)
	}
	b.newEra()
	return true, nil
}

// Size returns the file size in bytes.
func (b *Backlog) Size() int64 { return b.journal.Size() }

// Close closes the file. Appended commands are already on disk.
func (b *Backlog) Close() error { return b.journal.Close() }
