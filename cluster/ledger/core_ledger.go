package ledger

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// Ledger is the replicated state, stored in one file and its write-ahead log. Its methods are
// safe for concurrent use and return copies.
type Ledger struct {
	path string
	log  *slog.Logger
	db   *storage.DB
	keys *keyDigest // of the committed state, or nil if unknown; used only within a batch and by load

	positionMu sync.Mutex
	applied    uint64
	chain      [32]byte
	history    history
	watchers   map[chan struct{}]bool // true if woken by history, too; see WatchState

	observers
}

// ErrClosed is returned by methods called after Close.
var ErrClosed = storage.ErrClosed

// WALSuffix is appended to a ledger's path to name its write-ahead log. The log exists only while
// a node runs and after a crash, and must be copied with the ledger.
const WALSuffix = storage.WALSuffix

// maxWAL is the size of the write-ahead log, in bytes, at which a flush starts.
const maxWAL = 2 << 20

// Open opens the ledger at path. If the file does not exist, Open durably creates an empty
// one. It includes the writes that a crash has left in the write-ahead log.
func Open(path string, log *slog.Logger) (*Ledger, error) { return openLedger(path, 0, log) }

// OpenBuffered is like Open, but defers writing the file, which makes small batches much cheaper.
// They are as durable and as visible as with Open.
func OpenBuffered(path string, log *slog.Logger) (*Ledger, error) {
	return openLedger(path, maxWAL, log)
}

func openLedger(path string, walLimit int64, log *slog.Logger) (_ *Ledger, err error) {
	l := &Ledger{path: path, log: log, watchers: make(map[chan struct{}]bool)}
	l.searchIndex = search.NewIndex(l.readSearchEntries)
	if l.db, err = storage.Open(path, l.schema(), walLimit, log); err != nil {
		return nil, err
	}
	return l, nil
}

// load resets the position and the caches for a newly opened file.
func (l *Ledger) load(st state) error {
	p, err := st.Position()
	if err != nil {
		return err
	}
	digest := l.openStateDigest(st, p.Index)
	l.resetChanges()
	l.moveTo(position{p.Index, p.Chain, digest})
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
	err := errors.Join(l.CloseTail(), l.db.Close())
	l.invalidateRules()() // drop the caches, so that later reads fail
	if err != nil {
		return fmt.Errorf("close ledger: %w", err)
	}
	return nil
}
