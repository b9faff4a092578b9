package feed

import (
	"encoding/binary"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// sendSnapshot sends a follower the whole ledger. The snapshot has at least the entries up
// to the returned index.
func (f *Feed) sendSnapshot(conn net.Conn) (uint64, error) { return f.sendLedger(conn, true) }

// sendLedger sends a ledger snapshot and returns an index that it covers. wantsEntries is
// false if the peer wants only the snapshot.
func (f *Feed) sendLedger(conn net.Conn, wantsEntries bool) (uint64, error) {
	index, _ := f.cfg.Ledger.Applied()
	defer f.cfg.Agreement.Keep(index, 0)() // retain the log from before the snapshot is taken
	snapshot, begun, err := f.takeSnapshot(conn, wantsEntries, f.cfg.Ledger.Snapshot)
	if err != nil {
		f.warnings.do(func() { f.cfg.Logger.Warn("cannot take a ledger snapshot for a peer", "err", err) })
		return 0, err
	}
	defer snapshot.Release()
	defer f.cfg.Agreement.Keep(snapshot.Applied(), snapshot.Size())()
	pace.Mark(conn, pace.Background)
	if _, err := snapshot.WriteTo(&snapshotWriter{conn, begun}); err != nil {
		return 0, err
	}
	return index, send(conn, kindSnapshot, nil)
}

// throttle limits an action to once per throttleInterval.
type throttle struct {
	mu   sync.Mutex
	last time.Time
}

const throttleInterval = time.Minute

func (s *throttle) do(fn func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now(); now.Sub(s.last) >= throttleInterval {
		s.last = now
		fn()
	}
}

type snapshotResult struct {
	*ledger.Snapshot
	err error
}

// takeSnapshot takes a ledger snapshot, which can be slow, and meanwhile sends status frames to
// keep conn alive. A peer that wants only the snapshot (wantsEntries is false) may run the
// first faxmesh release, which has no status frames. Such a peer is sent the snapshot's
// constant header instead, one byte at a time, which lasts up to 40 seconds.
func (f *Feed) takeSnapshot(conn net.Conn, wantsEntries bool, take func() (*ledger.Snapshot, error)) (s *ledger.Snapshot, headerBytesSent int, err error) {
	done := make(chan snapshotResult, 1)
	go func() {
		s, err := take()
		done <- snapshotResult{s, err}
	}()
	beat := time.NewTicker(readTimeout / 2)
	defer beat.Stop()
	for err == nil {
		select {
		case t := <-done:
			return t.Snapshot, headerBytesSent, t.err
		case <-f.ctx.Done():
			err = f.ctx.Err()
		case <-beat.C:
			if wantsEntries || headerBytesSent == len(ledger.SnapshotHead) {
				err = f.sendStatus(conn)
				continue
			}
			err = send(conn, kindSnapshot, []byte{ledger.SnapshotHead[headerBytesSent]})
			headerBytesSent++
		}
	}
	go func() {
		if t := <-done; t.err == nil {
			t.Release()
		}
	}()
	return nil, 0, err
}

// snapshotWriter writes a snapshot as frames, skipping the leading bytes that were already
// sent.
type snapshotWriter struct {
	conn net.Conn
	sent int
}

func (f *snapshotWriter) Write(b []byte) (n int, err error) {
	n = min(f.sent, len(b))
	f.sent -= n
	for part := range slices.Chunk(b[n:], maxPart) {
		if err := send(f.conn, kindSnapshot, part); err != nil {
			return n, err
		}
		n += len(part)
	}
	return n, nil
}

// snapshotOnly, sent in place of an index, requests one snapshot and no further entries. A
// snapshot holds only committed state, so it is served even without a leader.
const snapshotOnly = 1<<64 - 1

// Fetch requests a snapshot over a new connection and restores it into l if it is newer.
func Fetch(conn net.Conn, l *ledger.Ledger) error {
	conn.SetWriteDeadline(time.Now().Add(readTimeout))
	if err := peer.WriteFrame(conn, binary.BigEndian.AppendUint64(nil, snapshotOnly)); err != nil {
		return err
	}
	parts := &snapshotReader{conn: conn, upstream: new(upstream)}
	return errors.Join(l.RestoreAhead(parts), parts.drain())
}
