package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/internal/wal"
	"github.com/faxmesh/faxmesh/cluster/search"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// formatNumber is the file format version. Open rejects higher versions.
const formatNumber = 2

// lockWait is how long Open waits for another process to unlock the file.
const lockWait = 2 * time.Second

// initialMapSize is the address space reserved for the file. Growing beyond it makes a
// command wait for open read transactions.
var initialMapSize = 1 << 30 // tests override it

// ErrClosed is returned by methods called after Close.
var ErrClosed = errors.New("the ledger is closed")

// Ledger is the replicated state, stored in one file and its write-ahead log. Its methods are
// safe for concurrent use and return copies.
type Ledger struct {
	path string
	log  *slog.Logger

	// file guards db. Readers and appliers hold it shared; Restore and Close hold it
	// exclusively.
	file sync.RWMutex
	db   *bbolt.DB // nil once closed

	recent *atomic.Pointer[memtable] // holds nil if db has all writes; shared with each Scratch

	copies  atomic.Int32 // existing state copies; see newCopy
	copying atomic.Int32 // copies being written
	space   func(dir string) (free, total uint64, err error)

	damage damageState // first corruption found in the file

	applying   sync.Mutex       // held from the start of a batch until its position is published
	written    writtenKeys      // keys written since Shrink began, or nil; guarded by applying
	keys       *keyDigest       // of the committed state, or nil if unknown; guarded by applying, or by file held exclusively
	wal        *wal.Log         // holds the writes in recent; guarded like keys
	walLimit   int64            // size at which wal is flushed; 0 writes each batch to db
	background *backgroundFlush // of a flush that has not ended, or nil; guarded like keys
	writeErr   error            // of a write that must not be followed by another; guarded like keys

	positionMu sync.Mutex
	applied    uint64
	chain      [32]byte
	history    history
	watchers   map[chan struct{}]bool // true if woken by history, too; see WatchState

	observers

	// overlayMu guards the overlay pointer. Reading or writing the overlay holds it shared;
	// opening or closing holds it exclusively. It is acquired after file.
	overlayMu sync.RWMutex
	overlay   *overlay // nil unless this node is an island
}

// Open opens the ledger at path. If the file does not exist, Open durably creates an empty
// one. It includes the writes that a crash has left in the write-ahead log.
func Open(path string, log *slog.Logger) (*Ledger, error) {
	l := &Ledger{path: path, log: log, space: diskspace.Free, watchers: make(map[chan struct{}]bool), damage: damageState{found: make(chan struct{})}}
	l.searchIndex = search.NewIndex(l.readSearchEntries)
	l.recent = new(atomic.Pointer[memtable])
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if err := create(path); err != nil {
			return nil, fmt.Errorf("cannot create the ledger file %s: %w", path, err)
		}
	}
	if err := l.openLocked(); err != nil {
		return nil, fmt.Errorf("cannot open the ledger file %s: %w", path, err)
	}
	if err := removeCopies(path); err != nil {
		log.Warn("cannot remove a leftover ledger copy", "err", err)
	}
	return l, nil
}

// create builds an empty ledger in a temporary file and renames it to path, so that a power
// failure cannot leave a partial file there.
func create(path string) error {
	temp := path + ".new"
	if err := os.Remove(temp); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	db, err := openFile(temp)
	if err != nil {
		return err
	}
	return errors.Join(db.Close(), durable.Rename(temp, path))
}

// openFile opens a bbolt file and creates missing buckets.
func openFile(path string) (db *bbolt.DB, err error) {
	options := bbolt.Options{Timeout: lockWait, FreelistType: bbolt.FreelistMapType, InitialMmapSize: initialMapSize}
	if runtime.GOOS == "windows" {
		options.InitialMmapSize = 0 // on Windows the file would grow to the size of the map
	}
	if err := precheckFile(path); err != nil {
		return nil, err
	}
	err = durable.Intact(func() (err error) {
		if db, err = openBolt(path, options); err != nil {
			return explainOpen(err)
		}
		return db.Update(prepare)
	})
	if err != nil && db != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, err
}

// explainOpen wraps an error from bbolt.Open to say whether the file is locked or damaged.
func explainOpen(err error) error {
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("the ledger file is locked by another process: %w", err)
	case errors.Is(err, bolterrors.ErrInvalid), errors.Is(err, bolterrors.ErrChecksum), errors.Is(err, bolterrors.ErrVersionMismatch),
		strings.Contains(err.Error(), "file size too small"): // bbolt has no sentinel for this error
		return fmt.Errorf("%w: %w", durable.ErrDamaged, err)
	}
	return err
}

func prepare(tx *bbolt.Tx) error {
	if meta := tx.Bucket([]byte(inMeta)); meta != nil && len(meta.Get([]byte(keyFormat))) == 2 {
		return errors.New("unsupported pre-release file format without checksums; join the cluster again with a new directory")
	}
	indexes, err := staleIndexes(tx)
	if err != nil {
		return err
	}
	unnamed := tx.Bucket([]byte(inJobs)) != nil && tx.Bucket([]byte(inDeleted)) == nil
	for _, b := range buckets {
		if _, err := tx.CreateBucketIfNotExists([]byte(b)); err != nil {
			return err
		}
	}
	for _, fill := range indexes {
		if err := fill(tx); err != nil {
			return err
		}
	}
	if unnamed {
		if err := buildRefCounts(tx); err != nil {
			return err
		}
	}
	switch format := stored(tx, inMeta, []byte(keyFormat)); {
	case format == nil:
		return store(tx, inMeta, []byte(keyFormat), binary.BigEndian.AppendUint16(nil, formatNumber))
	case len(format) != 2:
		return fmt.Errorf("not a ledger file: the format number is %d bytes long", len(format))
	case binary.BigEndian.Uint16(format) > formatNumber:
		return fmt.Errorf("file format %d is newer than the supported format %d; use a newer release",
			binary.BigEndian.Uint16(format), formatNumber)
	}
	return checkNeeds(numberOr0(stored(tx, inMeta, []byte(keyNeeds))))
}

// openLocked opens the file and loads the applied index and chain hash.
func (l *Ledger) openLocked() error {
	db, err := openFile(l.path)
	if err != nil {
		return err
	}
	l.rebuildSummaries(db)
	var p position
	if err := intactView(db, func(tx *bbolt.Tx) error {
		st, err := l.openWAL(tx)
		if err != nil {
			return err
		}
		if p, err = st.position(); err != nil {
			return errors.Join(err, l.wal.Close())
		}
		p.state = l.openStateDigest(st, p.applied)
		l.recent.Store(st.recent)
		return nil
	}); err != nil {
		return errors.Join(err, db.Close())
	}
	l.db = db
	l.resetChanges()
	l.moveTo(p)
	return nil
}

// historyLength is the number of recent chain hashes that are kept. Indexes share slots
// modulo this length, so the history is best effort.
const historyLength = 4096

// history holds the chain hashes of recent entries, by log index modulo historyLength.
type history [historyLength]position

// position is the index and chain hash of the last applied entry.
type position struct {
	applied uint64
	chain   [32]byte
	state   [32]byte // see StateAt; zero if unknown
}

func (s state) position() (position, error) {
	var p position
	applied, chain := s.get(inMeta, []byte(keyApplied)), s.get(inMeta, []byte(keyChain))
	if applied == nil && chain == nil {
		return p, nil
	}
	if len(applied) != 8 || len(chain) != 32 {
		return p, errors.New("the ledger's record of the last applied Raft index is damaged; restore a backup or join the cluster again")
	}
	p.applied = binary.BigEndian.Uint64(applied)
	copy(p.chain[:], chain)
	return p, nil
}

// moveTo records p as the last applied entry and wakes the watchers. It also remembers, for
// ChainAt, the hashes of the earlier entries in the batch.
func (l *Ledger) moveTo(p position, earlier ...position) {
	l.positionMu.Lock()
	defer l.positionMu.Unlock()
	l.applied, l.chain = p.applied, p.chain
	for _, w := range append(earlier, p) {
		l.history[w.applied%historyLength] = w
	}
	l.wakeLocked()
}

func (l *Ledger) wake() {
	l.positionMu.Lock()
	defer l.positionMu.Unlock()
	l.wakeLocked()
}

func (l *Ledger) wakeLocked() {
	state := l.stateChanged.Swap(false)
	for bell, history := range l.watchers {
		if !state && !history {
			continue
		}
		select {
		case bell <- struct{}{}:
		default: // a signal is already pending
		}
	}
}

// Applied returns the log index of the last applied entry and the hash chain over all
// applied entries. Nodes at the same index have the same hash.
func (l *Ledger) Applied() (index uint64, chain [32]byte) {
	l.positionMu.Lock()
	defer l.positionMu.Unlock()
	return l.applied, l.chain
}

// ChainAt returns the chain hash that the ledger had at a recent log index. ok is false if
// that hash is no longer remembered, for example after restoring a snapshot.
func (l *Ledger) ChainAt(index uint64) (chain [32]byte, ok bool) {
	l.positionMu.Lock()
	defer l.positionMu.Unlock()
	p := l.history[index%historyLength]
	return p.chain, p.applied == index
}

// Watch returns a channel that receives a value after the state may have changed. Unread
// signals are coalesced. Call stop to unsubscribe.
func (l *Ledger) Watch() (changed <-chan struct{}, stop func()) { return l.watch(true) }

// WatchState is like Watch, but ignores commands that only add to the history: events, comments
// and activity entries. Every login and every view of a fax is such a command, and none of them
// gives a background task anything to do.
func (l *Ledger) WatchState() (changed <-chan struct{}, stop func()) { return l.watch(false) }

func (l *Ledger) watch(history bool) (changed <-chan struct{}, stop func()) {
	c := make(chan struct{}, 1)
	l.positionMu.Lock()
	defer l.positionMu.Unlock()
	l.watchers[c] = history
	return c, func() {
		l.positionMu.Lock()
		defer l.positionMu.Unlock()
		delete(l.watchers, c)
	}
}

// Close waits for active readers, stores all applied entries in the file and closes it.
func (l *Ledger) Close() error {
	tail := l.CloseTail()
	l.file.Lock()
	defer l.file.Unlock()
	if l.db == nil {
		return tail
	}
	var flushed error
	if l.Damage() == nil && l.writeErr == nil {
		if flushed = l.flushLocked(); flushed == nil {
			writeFreelist(l.db)
		} else if rejectedForSpace(flushed) {
			l.log.Warn("the disk is full, so the latest changes stay in the ledger's write-ahead log", "err", flushed)
			flushed = nil
		}
	}
	closed := l.closeFile()
	l.invalidateRules()() // drop the caches, so that later reads fail
	if err := errors.Join(tail, flushed, closed); err != nil {
		return fmt.Errorf("close ledger: %w", err)
	}
	return nil
}

// view runs read in a read transaction that includes changes made without quorum.
func (l *Ledger) view(read func(state) error) error {
	l.file.RLock()
	defer l.file.RUnlock()
	l.overlayMu.RLock()
	defer l.overlayMu.RUnlock()
	return l.readCommitted(func(st state) error {
		if l.overlay == nil {
			return read(st)
		}
		return l.overlay.db.View(func(over *bbolt.Tx) error { return read(st.with(over)) })
	})
}

// viewCommitted runs read in a read transaction that excludes changes made without quorum.
func (l *Ledger) viewCommitted(read func(state) error) error {
	l.file.RLock()
	defer l.file.RUnlock()
	return l.readCommitted(read)
}

// viewFile runs read on the file alone, which may lack the latest entries; see flush.
func (l *Ledger) viewFile(read func(*bbolt.Tx) error) error {
	return l.viewCommitted(func(st state) error { return read(st.base) })
}
