package feed

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// upstream holds the last Raft status received from the node that streams entries, and when
// that node last sent anything.
type upstream struct {
	mu     sync.Mutex
	status status
	at     time.Time
}

func (t *upstream) update(n *status) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if n != nil {
		t.status = *n
	}
	t.at = time.Now()
}

func (t *upstream) learn(parts map[string]bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.at) >= readTimeout {
		t.status.Parts = parts
	}
}

// current returns the last Raft status from the peer that streams entries to this node, and
// whether that peer has sent anything within readTimeout.
func (t *upstream) current() (status, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.status, time.Since(t.at) < readTimeout
}

// sources returns the last known Raft members.
func (t *upstream) sources() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Keys(t.status.Parts))
}

// run streams committed entries from a peer whenever local Raft knows no leader.
func (f *Feed) run() {
	led := time.Now()
	for pause.For(f.ctx, retryInterval) == nil {
		if f.cfg.Agreement.Leader() != "" {
			led = time.Now()
		}
		if time.Since(led) < followAfter {
			continue
		}
		for _, node := range f.sources() {
			if err := f.follow(node); err == nil {
				break
			} else if f.ctx.Err() == nil && f.cfg.Agreement.Leader() == "" {
				f.cfg.Logger.Debug("stopped receiving ledger entries from a peer", "peer", node, "err", err)
			}
		}
	}
}

// sources returns the live Raft members by the grade of their links. Among equals the order differs
// per follower, to spread the load, and the leader comes last.
func (f *Feed) sources() []string {
	last, _ := f.upstream.current()
	alive := f.cfg.Others()
	sources := slices.DeleteFunc(f.upstream.sources(), func(n string) bool { return !slices.Contains(alive, n) })
	weight := func(node string) string {
		sum := sha256.Sum256([]byte(f.cfg.Name + "/" + node))
		return string(sum[:])
	}
	slices.SortFunc(sources, func(a, b string) int {
		if (a == last.Leader) != (b == last.Leader) {
			if a == last.Leader {
				return 1
			}
			return -1
		}
		return cmp.Compare(weight(a), weight(b))
	})
	return f.cfg.Links.BestFirst(sources)
}

// hasBetterSource reports whether a source is better connected than node.
func (f *Feed) hasBetterSource(node string) bool {
	links := f.cfg.Links.Links()
	return links[node].Grade > 0 && slices.ContainsFunc(f.sources(), func(s string) bool { return links[s].Grade < links[node].Grade })
}

// follow applies the entries that node streams, until the stream fails, a Raft leader
// appears, or it is time to try a better-connected source.
func (f *Feed) follow(node string) error {
	ctx, cancel := context.WithTimeout(f.ctx, readTimeout)
	conn, err := f.cfg.Dial(ctx, node)
	cancel()
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(f.ctx, func() { conn.Close() })()
	index, _ := f.cfg.Ledger.Applied()
	conn.SetWriteDeadline(time.Now().Add(readTimeout))
	if err := peer.WriteFrame(conn, binary.BigEndian.AppendUint64(nil, index)); err != nil {
		return err
	}
	for begun := time.Now(); f.cfg.Agreement.Leader() == ""; {
		kind, content, err := receive(conn, &f.upstream)
		if err != nil {
			return err
		}
		if err := f.handleFrame(conn, kind, content); err != nil {
			return err
		}
		if kind == kindStatus && time.Since(begun) > switchAfter && f.hasBetterSource(node) {
			break
		}
	}
	return nil
}

// liveReader counts every byte as a sign of life, because a frame can take long on a thin link.
type liveReader struct {
	conn net.Conn
	from *upstream
}

func (r liveReader) Read(b []byte) (int, error) {
	r.conn.SetReadDeadline(time.Now().Add(readTimeout))
	n, err := r.conn.Read(b)
	if n > 0 {
		r.from.update(nil)
	}
	return n, err
}

func receive(conn net.Conn, from *upstream) (kind byte, content []byte, err error) {
	frame, err := peer.ReadFrame(liveReader{conn, from}, maxFrame)
	if err != nil {
		return 0, nil, err
	}
	if len(frame) == 0 {
		return 0, nil, errFrame
	}
	return frame[0], frame[1:], nil
}

func (f *Feed) handleFrame(conn net.Conn, kind byte, content []byte) error {
	switch kind {
	case kindStatus:
		var n status
		if err := json.Unmarshal(content, &n); err != nil {
			return errFrame
		}
		if n.Leader == "" {
			return errNoLeader
		}
		f.upstream.update(&n)
		return nil
	case kindBatch:
		entries, err := decodeEntries(content)
		if err != nil {
			return err
		}
		return f.cfg.Agreement.Feed(entries)
	case kindSnapshot:
		parts := &snapshotReader{conn: conn, rest: content, upstream: &f.upstream}
		return errors.Join(f.cfg.Agreement.FeedSnapshot(parts), parts.drain())
	}
	return errFrame
}

type snapshotReader struct {
	conn     net.Conn
	upstream *upstream
	rest     []byte
	eof      bool
}

func (s *snapshotReader) Read(b []byte) (int, error) {
	for len(s.rest) == 0 {
		if s.eof {
			return 0, io.EOF
		}
		kind, content, err := receive(s.conn, s.upstream)
		switch {
		case err != nil:
			return 0, err
		case kind == kindStatus: // keepalive while the snapshot is being taken
			continue
		case kind != kindSnapshot:
			return 0, errFrame
		}
		s.rest, s.eof = content, len(content) == 0
	}
	n := copy(b, s.rest)
	s.rest = s.rest[n:]
	return n, nil
}

// drain discards the rest of the snapshot, so that the next read starts at a new frame.
func (s *snapshotReader) drain() error {
	_, err := io.Copy(io.Discard, s)
	return err
}
