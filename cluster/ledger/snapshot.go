package ledger

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/internal/progress"
	"go.etcd.io/bbolt"
)

// SnapshotHead is the magic string that starts a snapshot stream.
const SnapshotHead = "faxmesh ledger 1"

// A snapshot stream consists of snapshotMagic, the length of the state (8 bytes,
// big-endian), the state, and the SHA-256 of all preceding bytes.
const (
	snapshotMagic = SnapshotHead
	MaxSnapshot   = 64 << 30 // largest state that Restore accepts, in bytes
)

// Snapshot is a point-in-time copy of the state. It has its own file until Release, so a
// slow reader blocks nothing.
type Snapshot struct {
	ledger  *Ledger
	tx      *bbolt.Tx // reads the copy
	at      position
	release func()
}

// Snapshot copies the current state to a file next to the ledger, while commands continue
// to be applied. It fails if the disk has too little free space.
func (l *Ledger) Snapshot() (*Snapshot, error) { return l.snapshot(nil) }

// snapshot implements Snapshot. If edit is not nil, it may change the copy before it is opened.
func (l *Ledger) snapshot(edit func(path string) error) (*Snapshot, error) {
	c, err := l.newCopy(edit)
	if err != nil {
		return nil, fmt.Errorf("take snapshot: %w", err)
	}
	s := &Snapshot{ledger: l, tx: c.tx, release: sync.OnceFunc(func() {
		if err := c.remove(); err != nil {
			l.log.Warn("cannot remove a temporary copy of the ledger; the file stays until the node restarts", "err", err)
		}
		l.copies.Add(-1)
	})}
	err = s.guard(func() (err error) {
		s.at, err = state{base: c.tx}.position()
		return err
	})
	if err != nil {
		s.Release()
		return nil, fmt.Errorf("take snapshot: %w", err)
	}
	return s, nil
}

// guard calls read, which reads the snapshot's file. If that file is corrupt, guard also
// verifies the ledger from which it was copied.
func (s *Snapshot) guard(read func() error) error { return s.ledger.guardCopy(read) }

// guardCopy is Snapshot.guard for any copy of the state.
func (l *Ledger) guardCopy(access func() error) error {
	err := durable.Intact(access)
	if errors.Is(err, durable.ErrDamaged) {
		return cmp.Or(l.scrubOnce(context.Background(), func(int64) time.Duration { return 0 }), err)
	}
	return err
}

// Applied returns the log index of the last entry in the snapshot.
func (s *Snapshot) Applied() uint64 { return s.at.applied }

// Sync stores all applied entries in the file, where older releases find them too, and returns
// the applied index and chain hash. On a full disk they stay in the write-ahead log.
func (l *Ledger) Sync() (index uint64, chain [32]byte, err error) {
	l.prepareFlush()
	l.applying.Lock()
	defer l.applying.Unlock()
	l.file.RLock()
	defer l.file.RUnlock()
	if l.db == nil {
		return 0, chain, ErrClosed
	}
	if err = l.flushLocked(); err == nil || rejectedForSpace(err) {
		err = l.db.Sync()
	}
	if err != nil {
		return 0, chain, fmt.Errorf("sync ledger: %w", err)
	}
	index, chain = l.Applied()
	return index, chain, nil
}

// SnapshotMark identifies the state in a snapshot.
type SnapshotMark struct {
	Index    uint64 `json:"index"`    // log index of the last applied entry
	Activity uint64 `json:"activity"` // number of the last activity entry
	End      string `json:"end"`      // chain hash of that entry
}

// Mark returns the snapshot's log index and last activity entry. It must not be called
// after Release.
func (s *Snapshot) Mark() (m SnapshotMark, err error) {
	err = s.guard(func() error {
		d := newDraft(state{base: s.tx}, 0)
		head := d.activityHead()
		m = SnapshotMark{s.at.applied, head.seq, hex.EncodeToString(head.chain[:])}
		return d.fault
	})
	return m, err
}

// DocumentHashes returns the hashes of the documents that the snapshot references, in order. It
// must not be called after Release, but its result stays valid and takes 32 bytes per document.
func (s *Snapshot) DocumentHashes() (iter.Seq[string], error) {
	var packed []byte
	err := s.guard(func() (err error) {
		c := committedCursor(s.tx, inDocs)
		for k, _ := c.Seek(nil); k != nil && err == nil; k, _ = c.Next() {
			packed, err = hex.AppendDecode(packed, k)
		}
		return err
	})
	return func(yield func(string) bool) {
		for hash := range slices.Chunk(packed, sha256.Size) {
			if !yield(hex.EncodeToString(hash)) {
				return
			}
		}
	}, err
}

// Size returns the number of bytes that WriteTo writes. It must not be called after
// Release.
func (s *Snapshot) Size() int64 {
	return int64(len(snapshotMagic)) + 8 + s.tx.Size() + sha256.Size
}

// WriteTo writes the snapshot in the format that Restore reads, verifying all records. If one
// is corrupt, WriteTo omits the final checksum, so that Restore rejects the stream. It must
// not be called after Release.
func (s *Snapshot) WriteTo(w io.Writer) (int64, error) {
	ctx, cancel := context.WithCancel(context.Background())
	var damage error
	var checking sync.WaitGroup
	checking.Go(func() { damage = s.guard(func() error { return verifyAll(ctx, s.tx) }) })
	defer checking.Wait()
	defer cancel()
	n, err := s.write(w, func() error {
		checking.Wait()
		return damage
	})
	if err != nil {
		return n, fmt.Errorf("write snapshot: %w", err)
	}
	return n, nil
}

// write writes the snapshot stream. It adds the final checksum only if verify succeeds.
func (s *Snapshot) write(w io.Writer, verify func() error) (written int64, err error) {
	sum := sha256.New()
	both := io.MultiWriter(w, sum)
	head := binary.BigEndian.AppendUint64([]byte(snapshotMagic), uint64(s.tx.Size()))
	n, err := both.Write(head)
	written = int64(n)
	if err != nil {
		return written, err
	}
	m, err := s.tx.WriteTo(both)
	written += m
	switch {
	case err != nil:
		return written, err
	case m != s.tx.Size():
		return written, fmt.Errorf("the ledger snapshot is incomplete: wrote %d bytes instead of %d", m, s.tx.Size())
	}
	if err := verify(); err != nil {
		return written, err
	}
	n, err = w.Write(sum.Sum(nil))
	return written + int64(n), err
}

// Release deletes the snapshot's file. It is idempotent.
func (s *Snapshot) Release() { s.release() }

// Restore replaces the state with a snapshot. The current state is kept until the snapshot
// has been completely received, verified and synced. Restore waits for active readers.
func (l *Ledger) Restore(r io.Reader) error { return l.restore(r, false) }

// RestoreAhead replaces the state with a snapshot, as Restore does, but only if the snapshot
// is newer.
func (l *Ledger) RestoreAhead(r io.Reader) error { return l.restore(r, true) }

func (l *Ledger) restore(r io.Reader, ahead bool) error {
	temp := l.path + restoreSuffix
	defer os.Remove(temp)
	meter, stop := progress.Log(l.log, "installing a copy of the ledger")
	defer stop()
	meter.Step("waiting for the data", 0)
	if err := receiveSnapshot(temp, r, meter); err != nil {
		return fmt.Errorf("receive snapshot: %w", err)
	}
	meter.Step("verifying the records", 0)
	p, err := verifyFile(temp)
	if err != nil {
		return fmt.Errorf("cannot verify the received ledger snapshot: %w", err)
	}
	l.applying.Lock()
	defer l.applying.Unlock()
	if index, _ := l.Applied(); ahead && p.applied <= index {
		return nil
	}
	l.file.Lock()
	defer l.file.Unlock()
	if l.db == nil {
		return ErrClosed
	}
	l.positionMu.Lock()
	l.history = history{}
	l.positionMu.Unlock()
	if err := l.install(temp); err != nil {
		return fmt.Errorf("install snapshot: %w", err)
	}
	index, _ := l.Applied()
	l.log.Info("restored the ledger from a snapshot", "index", index)
	return nil
}

// install makes the file at path the ledger's. The caller holds l.file exclusively.
func (l *Ledger) install(path string) error {
	err := l.closeFile() // some systems cannot replace an open file
	if err == nil {
		err = durable.Rename(path, l.path)
	}
	if err == nil { // only now, so that a crash finds either state complete
		if err = os.Remove(l.path + WALSuffix); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	}
	return errors.Join(err, l.openLocked())
}

func receiveSnapshot(path string, r io.Reader, meter *progress.Meter) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err := checkSnapshot(r, f, meter); err != nil {
		return errors.Join(err, f.Close())
	}
	return errors.Join(f.Sync(), f.Close())
}

// CheckSnapshot copies the state in a snapshot stream to w and then verifies the stream's
// checksum.
func CheckSnapshot(r io.Reader, w io.Writer) error { return checkSnapshot(r, w, new(progress.Meter)) }

// SnapshotSize returns the length of the snapshot stream that starts with head, or 0 if head is too
// short or invalid.
func SnapshotSize(head []byte) int64 {
	rest, ok := bytes.CutPrefix(head, []byte(snapshotMagic))
	if !ok || len(rest) < 8 || binary.BigEndian.Uint64(rest) > MaxSnapshot {
		return 0
	}
	return int64(len(snapshotMagic)) + 8 + int64(binary.BigEndian.Uint64(rest)) + sha256.Size
}

func checkSnapshot(r io.Reader, w io.Writer, meter *progress.Meter) error {
	sum := sha256.New()
	head := make([]byte, len(snapshotMagic)+8)
	if _, err := io.ReadFull(io.TeeReader(r, sum), head); err != nil {
		return err
	}
	if string(head[:len(snapshotMagic)]) != snapshotMagic {
		return errors.New("the data is not a ledger snapshot")
	}
	size := binary.BigEndian.Uint64(head[len(snapshotMagic):])
	if size > MaxSnapshot {
		return fmt.Errorf("snapshot too large: %d bytes; at most %d are allowed", size, int64(MaxSnapshot))
	}
	meter.Transfer("writing the file", int64(size))
	if _, err := io.CopyN(io.MultiWriter(w, sum, meter), r, int64(size)); err != nil {
		return err
	}
	var want [sha256.Size]byte
	if _, err := io.ReadFull(r, want[:]); err != nil {
		return err
	}
	if [sha256.Size]byte(sum.Sum(nil)) != want {
		return errors.New("snapshot SHA-256 checksum mismatch")
	}
	return nil
}

// verifyFile opens a received ledger file and verifies every bbolt page and record.
func verifyFile(path string) (p position, err error) {
	db, err := openFile(path)
	if err != nil {
		return p, err
	}
	err = intactView(db, func(tx *bbolt.Tx) error {
		var first error
		for err := range tx.Check() { // drain the channel: Check reads until it is closed
			if first == nil {
				first = err
			}
		}
		if first != nil {
			return first
		}
		p, err = state{base: tx}.position()
		return errors.Join(err, verifyAll(context.Background(), tx))
	})
	return p, errors.Join(err, db.Close())
}
