// Package storage is the ledger's storage engine: sorted buckets of checksummed records in one
// bbolt file, with a write-ahead log and a disposable overlay. It does not interpret the records.
//
// A [Batch] is atomic and durable, and advances the [Position]. Readers get a [Tx], and do not wait
// for a batch. Once corruption is found, all reads and writes fail.
package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"

	"go.etcd.io/bbolt"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/internal/wal"
)

// ErrClosed is returned by methods called after Close.
var ErrClosed = errors.New("the ledger is closed")

// Schema describes the caller's records.
type Schema struct {
	Buckets  []string // including "meta"
	Counters string   // bucket of numbers, for which an overlay stores differences

	Prepare func(Tx) error // creates the buckets and checks the format, whenever a file is opened
	Reindex func(File)     // rebuilds derived records before a file becomes the database's
	Load    func(Tx) error // follows Reindex, includes the write-ahead log, and precedes all readers
}

// DB is a database. Its methods are safe for concurrent use.
type DB struct {
	path   string
	schema Schema
	log    *slog.Logger

	// file guards bolt. Readers and batches hold it shared; Replace and Close hold it exclusively.
	file sync.RWMutex
	bolt *bbolt.DB // nil once closed

	recent *atomic.Pointer[memtable] // holds nil if bolt has all writes; shared with each fork

	copies  atomic.Int32 // existing copies
	copying atomic.Int32 // copies being written
	space   func(dir string) (free, total uint64, err error)

	damage damageState // first corruption found in the file

	// applying is held for the life of a Batch, and acquired before file. It guards the following
	// fields, and so does file if held exclusively.
	applying   sync.Mutex
	position   Position
	written    writtenKeys      // keys written since Shrink began, or nil
	wal        *wal.Log         // holds the writes in recent
	walLimit   int64            // size at which wal is flushed; 0 writes each batch to bolt
	background *backgroundFlush // of a flush that has not ended, or nil
	writeErr   error            // of a write that must not be followed by another

	// overlayMu guards the overlay pointer. Reading or writing the overlay holds it shared;
	// opening or closing holds it exclusively. It is acquired after file.
	overlayMu sync.RWMutex
	overlay   *Overlay // may be nil
}

// Open opens or durably creates the database at path, including the writes that a crash has left in
// the write-ahead log. A flush starts when that log has walLimit bytes, and at twice that size
// batches wait for it. With a walLimit of 0, each batch writes the file.
func Open(path string, schema Schema, walLimit int64, log *slog.Logger) (*DB, error) {
	d := &DB{path: path, schema: schema, log: log, walLimit: walLimit, space: diskspace.Free,
		recent: new(atomic.Pointer[memtable]), damage: damageState{found: make(chan struct{})}}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if err := schema.create(path); err != nil {
			return nil, fmt.Errorf("cannot create the ledger file %s: %w", path, err)
		}
	}
	if err := d.openLocked(); err != nil {
		return nil, fmt.Errorf("cannot open the ledger file %s: %w", path, err)
	}
	if err := removeCopies(path); err != nil {
		log.Warn("cannot remove a leftover ledger copy", "err", err)
	}
	return d, nil
}

// openLocked opens the file and its write-ahead log.
func (d *DB) openLocked() error {
	db, err := d.schema.openFile(d.path)
	if err != nil {
		return err
	}
	d.schema.Reindex(File{db})
	err = File{db}.View(func(file Tx) error {
		tx, err := d.openWAL(file.base)
		if err != nil {
			return err
		}
		if d.position, err = tx.Position(); err == nil {
			err = d.schema.Load(tx)
		}
		if err != nil {
			return errors.Join(err, d.wal.Close())
		}
		d.recent.Store(tx.recent)
		return nil
	})
	if err != nil {
		return errors.Join(err, db.Close())
	}
	d.bolt = db
	return nil
}

// Close waits for active readers, stores all batches in the file and closes it.
func (d *DB) Close() error {
	d.file.Lock()
	defer d.file.Unlock()
	if d.bolt == nil {
		return nil
	}
	var flushed error
	if d.Damage() == nil && d.writeErr == nil {
		if flushed = d.flushLocked(); flushed == nil {
			writeFreelist(d.bolt)
		} else if rejectedForSpace(flushed) {
			d.log.Warn("the disk is full, so the latest changes stay in the ledger's write-ahead log", "err", flushed)
			flushed = nil
		}
	}
	return errors.Join(flushed, d.closeFile())
}

// View runs read in a read transaction that includes the overlay, if there is one.
func (d *DB) View(read func(Tx) error) error { return d.withOverlay((*bbolt.DB).View, read) }

// ViewCommitted runs read in a read transaction that excludes the overlay.
func (d *DB) ViewCommitted(read func(Tx) error) error {
	d.file.RLock()
	defer d.file.RUnlock()
	return d.readCommitted(read)
}

// Batch is a set of writes. Only one exists at a time, and the file is not replaced meanwhile.
type Batch struct {
	db     *DB
	writes *memtable
	end    Position
}

// Begin starts a batch. The caller must call End.
func (d *DB) Begin() (*Batch, error) {
	d.applying.Lock()
	d.file.RLock()
	b := &Batch{db: d, writes: d.recent.Load().edit()}
	b.writes.flushing = d.background != nil
	if d.bolt == nil {
		b.End()
		return nil, ErrClosed
	}
	return b, nil
}

// Write calls change, which makes the writes and returns a position with a higher index.
func (b *Batch) Write(change func(Tx) (Position, error)) error {
	return b.db.readCommitted(func(tx Tx) (err error) {
		tx.recent, tx.written = b.writes, b.db.written
		if b.end, err = change(tx); err != nil {
			return err
		}
		return errors.Join(tx.Put(inMeta, []byte(keyApplied), encodeNumber(b.end.Index)), tx.Put(inMeta, []byte(keyChain), b.end.Chain[:]))
	})
}

// Commit makes the writes durable and then visible. If direct is set, it stores them in the file
// instead of the write-ahead log.
func (b *Batch) Commit(direct bool) error {
	err := b.db.commit(b.writes, b.end, direct)
	if err == nil {
		b.db.position = b.end
	}
	return err
}

// End lets the next batch begin, and discards uncommitted writes.
func (b *Batch) End() {
	b.db.file.RUnlock()
	b.db.applying.Unlock()
}
