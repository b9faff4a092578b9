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
	"github.com/faxmesh/faxmesh/cluster/search"
	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"
)

// formatNumber is that of the file. A file of a higher one is not opened.
const formatNumber = 2

// lockWait bounds how long Open waits for another process to let the file go.
const lockWait = 2 * time.Second

// mapAhead is the address space taken for the file in advance. Growing past it
// makes a command wait for running reads.
var mapAhead = 1 << 30 // but in tests

// ErrClosed is returned by everything after Close.
var ErrClosed = errors.New("the ledger is closed")

// Ledger is the state in one file. Its methods may be called from any
// goroutine; what they return are copies.
type Ledger struct {
	path string
	log  *slog.Logger

	// file guards the handle: readers and appliers hold it for reading, Restore and
	// Close for writing.
	file sync.RWMutex
	db   *bbolt.DB // nil once closed

	copies  atomic.Int32 // of the state, see newCopy
	copying atomic.Int32 // of these, those being made
	space   func(dir string) (free, total uint64, err error)

	harm harm // that was found in the file

	applying sync.Mutex // held from the start of a batch until its position is noted

	at      sync.Mutex
	applied uint64
	chain   [32]byte
	trail   trail
	bells   map[chan struct{}]struct{}

	followed

	// top guards what lies over the agreed state: whoever reads or writes it holds
	// it for reading, whoever opens or closes it for writing. Taken after file.
	top  sync.RWMutex
	tail *tail // nil while this node is not cut off
}

// Open opens the state at path, or makes an empty one whose existence is
// durable before it is used.
func Open(path string, log *slog.Logger) (*Ledger, error) {
	l := &Ledger{path: path, log: log, space: diskspace.Free, bells: make(map[chan struct{}]struct{}), harm: harm{found: make(chan struct{})}}
	l.cards = search.NewIndex(l.readCards)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		if err := create(path); err != nil {
			return nil, fmt.Errorf("make the ledger %s: %w", path, err)
		}
	}
	if err := l.openLocked(); err != nil {
		return nil, fmt.Errorf("open the ledger %s: %w", path, err)
	}
	if err := removeCopies(path); err != nil {
		log.Warn("an old copy of the ledger takes room on the disk", "err", err)
	}
	return l, nil
}

// create makes an empty state beside path and moves it there: a file that a
// power failure has cut short never has the name.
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

// openFile opens a bbolt file and sees to its buckets.
func openFile(path string) (db *bbolt.DB, err error) {
	options := bbolt.Options{Timeout: lockWait, FreelistType: bbolt.FreelistMapType, InitialMmapSize: mapAhead}
	if runtime.GOOS == "windows" {
		options.InitialMmapSize = 0 // there the file would grow with the map
	}
	if err := soundPages(path); err != nil {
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

// explainOpen says what an error of opening a file means.
func explainOpen(err error) error {
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("another process has it open: %w", err)
	case errors.Is(err, bolterrors.ErrInvalid), errors.Is(err, bolterrors.ErrChecksum), errors.Is(err, bolterrors.ErrVersionMismatch),
		strings.Contains(err.Error(), "file size too small"): // it has no other name
		return fmt.Errorf("%w: %w", durable.ErrDamaged, err)
	}
	return err
}

func prepare(tx *bbolt.Tx) error {
	if meta := tx.Bucket([]byte(inMeta)); meta != nil && len(meta.Get([]byte(keyFormat))) == 2 {
		return errors.New("its format is one of before the first release, without checksums; join again in a new directory")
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
		if err := makeNames(tx); err != nil {
			return err
		}
	}
	switch format := stored(tx, inMeta, []byte(keyFormat)); {
	case format == nil:
		return store(tx, inMeta, []byte(keyFormat), binary.BigEndian.AppendUint16(nil, formatNumber))
	case len(format) != 2:
		return fmt.Errorf("its format number is %d bytes long, so this is no ledger", len(format))
	case binary.BigEndian.Uint16(format) > formatNumber:
		return fmt.Errorf("its format is %d and this program knows up to %d; use a newer program",
			binary.BigEndian.Uint16(format), formatNumber)
	}
	return checkNeeds(numberOr0(stored(tx, inMeta, []byte(keyNeeds))))
}

// openLocked opens the file and takes over where it stands.
func (l *Ledger) openLocked() error {
	db, err := openFile(l.path)
	if err != nil {
		return err
	}
	var p position
	if err := intactView(db, func(tx *bbolt.Tx) (err error) {
		p, err = positionOf(tx)
		return err
	}); err != nil {
		return errors.Join(err, db.Close())
	}
	l.db = db
	l.loseChanges()
	l.moveTo(p)
	return nil
}

// trailLength is of how many entries back the chain value is remembered, most
// of the time: one in a slot pushes another out.
const trailLength = 4096

// trail is the last positions, each in the slot that its index gives.
type trail [trailLength]position

// position is how far the log has been applied.
type position struct {
	applied uint64
	chain   [32]byte
}

func positionOf(tx *bbolt.Tx) (position, error) {
	var p position
	applied, chain := stored(tx, inMeta, []byte(keyApplied)), stored(tx, inMeta, []byte(keyChain))
	if applied == nil && chain == nil {
		return p, nil
	}
	if len(applied) != 8 || len(chain) != 32 {
		return p, errors.New("its applied index is damaged; restore a backup or join again")
	}
	p.applied = binary.BigEndian.Uint64(applied)
	copy(p.chain[:], chain)
	return p, nil
}

// moveTo notes the position for Applied, with those on the way there, and
// rings the bells.
func (l *Ledger) moveTo(p position, way ...position) {
	l.at.Lock()
	defer l.at.Unlock()
	l.applied, l.chain = p.applied, p.chain
	for _, w := range append(way, p) {
		l.trail[w.applied%trailLength] = w
	}
	l.ringLocked()
}

func (l *Ledger) ring() {
	l.at.Lock()
	defer l.at.Unlock()
	l.ringLocked()
}

func (l *Ledger) ringLocked() {
	for bell := range l.bells {
		select {
		case bell <- struct{}{}:
		default: // it rings already
		}
	}
}

// Applied is the log index of the last applied entry, and the hash over all
// applied entries: nodes at the same index have the same one.
func (l *Ledger) Applied() (index uint64, chain [32]byte) {
	l.at.Lock()
	defer l.at.Unlock()
	return l.applied, l.chain
}

// ChainAt is the hash over all entries up to one, if that is remembered. What
// was remembered before a snapshot replaced the state is forgotten.
func (l *Ledger) ChainAt(index uint64) (chain [32]byte, ok bool) {
	l.at.Lock()
	defer l.at.Unlock()
	p := l.trail[index%trailLength]
	return p.chain, p.applied == index
}

// Watch returns a bell that rings after the state may have changed. Rings that
// nobody has heard are one. Stop takes it down.
func (l *Ledger) Watch() (bell <-chan struct{}, stop func()) {
	c := make(chan struct{}, 1)
	l.at.Lock()
	defer l.at.Unlock()
	l.bells[c] = struct{}{}
	return c, func() {
		l.at.Lock()
		defer l.at.Unlock()
		delete(l.bells, c)
	}
}

// Close waits for running readers, closes the file and stops the bells.
func (l *Ledger) Close() error {
	tail := l.CloseTail()
	l.file.Lock()
	defer l.file.Unlock()
	if l.db == nil {
		return tail
	}
	db := l.db
	l.db = nil
	l.rulesChange()() // what is kept is not told any more
	if l.Damage() == nil {
		writeList(db)
	}
	if err := errors.Join(tail, db.Close()); err != nil {
		return fmt.Errorf("close the ledger: %w", err)
	}
	return nil
}

// view runs read in a consistent read transaction, over the tail if there is
// one.
func (l *Ledger) view(read func(state) error) error {
	l.file.RLock()
	defer l.file.RUnlock()
	if l.db == nil {
		return ErrClosed
	}
	l.top.RLock()
	defer l.top.RUnlock()
	return l.careful(func() error {
		return l.db.View(func(base *bbolt.Tx) error {
			if l.tail == nil {
				return read(state{base: base})
			}
			return l.tail.db.View(func(over *bbolt.Tx) error { return read(state{base: base, over: over}) })
		})
	})
}
