package ledger

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/internal/progress"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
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
	copy *storage.Copy
	at   storage.Position
}

// Snapshot copies the current state to a file next to the ledger, while commands continue
// to be applied. It fails if the disk has too little free space.
func (l *Ledger) Snapshot() (*Snapshot, error) { return l.snapshot(nil) }

// BackupSnapshot is like Snapshot, but the copy has no text of deleted faxes, even if the cluster
// has not erased it yet. The state may thus differ from that of the nodes, and must not be
// installed in a running cluster.
func (l *Ledger) BackupSnapshot() (*Snapshot, error) { return l.snapshot(eraseAll) }

// eraseAll erases the traces of deleted faxes in a copy of the state.
func eraseAll(f storage.File) error {
	var deleted bool
	view := func(read func(state) error) error { return f.View(withState(read)) }
	if err := view(func(st state) error { deleted = hasTombstones(st); return nil }); err != nil || !deleted {
		return err
	}
	for c, err := range tracesIn(view, tracedBuckets) {
		if err == nil && len(c.Records) > 0 {
			err = f.Update(func(tx storage.Tx) error {
				d := newDelta(state{Tx: tx}, 0)
				_, err := c.apply(d)
				return errors.Join(err, d.commit())
			})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// snapshot implements Snapshot. If edit is not nil, it may change the copy before it is opened.
func (l *Ledger) snapshot(edit func(storage.File) error) (*Snapshot, error) {
	c, err := l.db.Copy(edit)
	if err != nil {
		return nil, fmt.Errorf("take snapshot: %w", err)
	}
	s := &Snapshot{copy: c}
	err = s.view(func(st state) (err error) {
		s.at, err = st.Position()
		return err
	})
	if err != nil {
		s.Release()
		return nil, fmt.Errorf("take snapshot: %w", err)
	}
	return s, nil
}

func (s *Snapshot) view(read func(state) error) error { return s.copy.View(withState(read)) }

// Applied returns the log index of the last entry in the snapshot.
func (s *Snapshot) Applied() uint64 { return s.at.Index }

// SnapshotMark identifies the state in a snapshot.
type SnapshotMark struct {
	Index    uint64 `json:"index"`    // log index of the last applied entry
	Activity uint64 `json:"activity"` // number of the last activity entry
	End      string `json:"end"`      // chain hash of that entry
}

// Mark returns the snapshot's log index and last activity entry. It must not be called
// after Release.
func (s *Snapshot) Mark() (m SnapshotMark, err error) {
	err = s.view(func(st state) error {
		d := newDelta(st, 0)
		head := d.activityHead()
		m = SnapshotMark{s.at.Index, head.seq, hex.EncodeToString(head.chain[:])}
		return d.fault
	})
	return m, err
}

// DocumentHashes returns the hashes of the documents that the snapshot references, in order. It
// must not be called after Release, but its result stays valid and takes 32 bytes per document.
func (s *Snapshot) DocumentHashes() (iter.Seq[string], error) {
	return s.documentHashes(func(*delta, string) bool { return true })
}

func (s *Snapshot) documentHashes(keep func(d *delta, hash string) bool) (iter.Seq[string], error) {
	var packed []byte
	err := s.view(func(st state) (err error) {
		d, c := newDelta(st, 0), st.cursor(inDocs)
		for k, _ := c.Seek(nil); k != nil && err == nil; k, _ = c.Next() {
			if keep(d, string(k)) {
				packed, err = hex.AppendDecode(packed, k)
			}
		}
		return errors.Join(err, d.fault)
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
	return int64(len(snapshotMagic)) + 8 + s.copy.Size() + sha256.Size
}

// WriteTo writes the snapshot in the format that Restore reads, verifying all records. If one
// is corrupt, WriteTo omits the final checksum, so that Restore rejects the stream. It must
// not be called after Release.
func (s *Snapshot) WriteTo(w io.Writer) (int64, error) {
	ctx, cancel := context.WithCancel(context.Background())
	var damage error
	var checking sync.WaitGroup
	checking.Go(func() { damage = s.copy.Verify(ctx) })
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
	head := binary.BigEndian.AppendUint64([]byte(snapshotMagic), uint64(s.copy.Size()))
	n, err := both.Write(head)
	written = int64(n)
	if err != nil {
		return written, err
	}
	m, err := s.copy.WriteTo(both)
	written += m
	switch {
	case err != nil:
		return written, err
	case m != s.copy.Size():
		return written, fmt.Errorf("the ledger snapshot is incomplete: wrote %d bytes instead of %d", m, s.copy.Size())
	}
	if err := verify(); err != nil {
		return written, err
	}
	n, err = w.Write(sum.Sum(nil))
	return written + int64(n), err
}

// Release deletes the snapshot's file. It is idempotent.
func (s *Snapshot) Release() { s.copy.Release() }

// Restore replaces the state with a snapshot. The current state is kept until the snapshot
// has been completely received, verified and synced. Restore waits for active readers.
func (l *Ledger) Restore(r io.Reader) error { return l.restore(r, false) }

// RestoreAhead replaces the state with a snapshot, as Restore does, but only if the snapshot
// is newer.
func (l *Ledger) RestoreAhead(r io.Reader) error { return l.restore(r, true) }

func (l *Ledger) restore(r io.Reader, ahead bool) error {
	meter, stop := progress.Log(l.log, "installing a copy of the ledger")
	defer stop()
	meter.Step("waiting for the data", 0)
	receive := func(w io.Writer) error {
		defer meter.Step("verifying the records", 0)
		return checkSnapshot(r, w, meter)
	}
	replaced, err := l.db.Replace(receive, func(p storage.Position) bool {
		l.positionMu.Lock()
		defer l.positionMu.Unlock()
		if ahead && p.Index <= l.applied {
			return false
		}
		l.history = history{}
		return true
	})
	if replaced {
		index, _ := l.Applied()
		l.log.Info("restored the ledger from a snapshot", "index", index)
	}
	return err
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
