package feed

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

func (f *Feed) serve() {
	defer context.AfterFunc(f.ctx, func() { f.cfg.Listener.Close() })()
	slots := make(chan struct{}, maxFollowers)
	var work sync.WaitGroup
	defer work.Wait()
	for {
		conn, err := f.cfg.Listener.Accept()
		if err != nil {
			return
		}
		select {
		case slots <- struct{}{}:
		default:
			conn.Close()
			continue
		}
		work.Go(func() {
			defer func() { <-slots }()
			defer conn.Close()
			defer context.AfterFunc(f.ctx, func() { conn.Close() })()
			err := f.serveFollower(conn)
			f.cfg.Logger.Debug("stopped streaming ledger entries to a follower", "from", conn.RemoteAddr(), "err", err)
		})
	}
}

// serveFollower streams to one follower until the connection ends or this node has no
// leader.
func (f *Feed) serveFollower(conn net.Conn) error {
	conn.SetReadDeadline(time.Now().Add(writeTimeout))
	hello, err := peer.ReadFrame(conn, 8)
	if err != nil || len(hello) != 8 {
		return fmt.Errorf("cannot read the follower's log index: %w", cmp.Or(err, io.ErrUnexpectedEOF))
	}
	at := binary.BigEndian.Uint64(hello)
	if at == snapshotOnly {
		_, err := f.sendLedger(conn, false)
		return err
	}
	changed, stop := f.cfg.Ledger.Watch()
	defer stop()
	beat := time.NewTicker(heartbeatInterval)
	defer beat.Stop()
	for heartbeat := true; ; {
		if f.cfg.Agreement.Leader() == "" {
			return errNoLeader
		}
		if heartbeat {
			if err := f.sendStatus(conn); err != nil {
				return err
			}
		}
		if at, err = f.sendAfter(conn, at); err != nil {
			return err
		}
		select {
		case <-changed:
			heartbeat = false
		case <-beat.C:
			heartbeat = true
		case <-f.ctx.Done():
			return f.ctx.Err()
		}
	}
}

func (f *Feed) sendStatus(conn net.Conn) error {
	body, err := json.Marshal(f.status())
	if err != nil {
		return err
	}
	return send(conn, kindStatus, body)
}

// sendAfter sends all log entries after the given index and returns the last index sent.
func (f *Feed) sendAfter(conn net.Conn, afterIndex uint64) (uint64, error) {
	class := pace.Foreground
	for {
		entries, err := f.cfg.Agreement.Entries(afterIndex, maxBatch, maxPart)
		switch {
		case errors.Is(err, consensus.ErrNotLogged):
			index, err := f.sendSnapshot(conn)
			if err != nil || index <= afterIndex {
				return afterIndex, cmp.Or(err, errors.New("the requesting node's ledger is newer than this node's snapshot"))
			}
			afterIndex = index
			continue
		case err != nil || len(entries) == 0:
			return afterIndex, err
		}
		last := entries[len(entries)-1].Index
		applied, _ := f.cfg.Ledger.Applied()
		batch := encodeEntries(entries)
		class = batchClass(class, applied-min(applied, afterIndex), len(batch))
		pace.Mark(conn, class)
		if err := send(conn, kindBatch, batch); err != nil {
			return afterIndex, err
		}
		afterIndex = last
	}
}

// maxBurst is the size in bytes of a batch that ends a catch-up. Foreground writes are not paced, so
// a full batch would delay the calls on a link of 8 Mbit/s by a quarter of a second.
const maxBurst = 32 << 10

// batchClass returns the priority of a batch of size bytes for a follower that lacks lag entries.
func batchClass(previous pace.Class, lag uint64, size int) pace.Class {
	if lag > maxBatch || previous == pace.Background && size > maxBurst {
		return pace.Background
	}
	return pace.Foreground
}
