// Package backup creates backups of a running node and reads them.
package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/progress"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// Frame types. A client with access to the node's data directory sends an Order as JSON in
// one frame. The node streams the backup in frames whose first byte is the type, and the
// client encrypts it (package archive).
const (
	framePart     = 'p' // a chunk of the tar stream; see contents.go
	frameProgress = 'n' // Progress as JSON, every progressInterval
	frameDone     = 'e' // Result as JSON; final frame
	frameFail     = 'x' // error text; final frame
)

// Limits and timeouts.
const (
	maxPart          = 256 << 10
	maxFile          = 1 << 20 // bytes per settings file
	maxFiles         = 16
	maxMissing       = 1000 // hashes listed in Result.Missing
	progressInterval = time.Second
	ioTimeout        = 30 * time.Second
	maxOrder         = 2 * (maxFiles*maxFile + MaxNamed) // bytes, allowing for base64 in JSON
)

// MaxNamed is the maximum total size, in bytes, of the files that the settings name.
const MaxNamed = 128 << 20

// Order is a backup request. It selects the content to include besides the cluster state.
type Order struct {
	Documents bool   `json:"documents"` // segments of the activity record are included in any case
	Files     []File `json:"files"`     // settings files, stored verbatim
	Archived  bool   `json:"archived"`  // Documents includes those in the object store
}

// File is a node-local file, such as a settings file.
type File struct {
	Name    string `json:"name"`
	Content []byte `json:"content"`
	// Named is set for a file that the settings name. Name is then the name as written there.
	Named bool `json:"named,omitempty"`
	// Err is why a named file could not be read. The backup omits that file.
	Err error `json:"-"`
}

// Progress reports how much of a backup has been written.
type Progress struct {
	Documents int   `json:"documents"`
	Octets    int64 `json:"octets"` // total bytes
	// Status describes the current step for people. It is empty in a Result and from older nodes.
	Status string `json:"status,omitempty"`
}

// Result summarizes a finished backup.
type Result struct {
	Progress
	// Missing lists up to maxMissing referenced documents that no node could supply. Lost
	// is their total number.
	Missing []string `json:"missing"`
	Lost    int      `json:"lost"`
	// Unreadable is the number of documents of a scheduled backup that Resolve could not read.
	Unreadable int `json:"unreadable,omitempty"`
	Archive
	// Alone is set if the node had no quorum, so that the backup may be out of date.
	Alone bool `json:"alone,omitempty"`
}

// Archive describes the documents that were in the object store when a backup was made.
type Archive struct {
	Archived         int  `json:"archived,omitempty"`
	ArchivedIncluded bool `json:"archived_included,omitempty"`
}

// note returns the part of an activity entry that describes a.
func (a Archive) note() string {
	if a.Archived == 0 || a.ArchivedIncluded {
		return ""
	}
	return fmt.Sprintf(", without the %d in the object store", a.Archived)
}

// Source creates backups of a node.
type Source struct {
	ID      *peer.Identity
	Ledger  *ledger.Ledger
	Roaming *roaming.Store
	// Open opens a document, fetching it from a peer if necessary.
	Open func(ctx context.Context, hash string) (*blob.Reader, error)
	// ReadArchived, if not nil, is tried before Open, which would fill the disk with archived documents.
	ReadArchived func(ctx context.Context, hash string) (content []byte, ok bool)
	// Stored, if not nil, reports whether this node has a copy of a document.
	Stored func(hash string) bool
	// Thin, if not nil, reports whether this node is poorly connected.
	Thin func() bool
	// MemberDown, if not nil, reports whether any node is unreachable.
	MemberDown func() bool
	// Unagreed returns the number of uncommitted local records. Alone reports whether the
	// ledger may be out of date for lack of a quorum; it is called just before the snapshot.
	Unagreed func() int
	Alone    func() bool
	// Begin, if not nil, is called before each backup of a Series.
	Begin func() error
	// Fits, if not nil, reports whether a Series may write size more bytes to the data disk.
	Fits func(size int64) bool
	// Note adds an entry to the activity record.
	Note   func(what, object, detail string)
	Logger *slog.Logger
}

// Serve serves backup requests one at a time until ctx is done. Waiting clients receive
// progress frames as a keepalive.
func (s *Source) Serve(ctx context.Context, l net.Listener) {
	defer context.AfterFunc(ctx, func() { l.Close() })()
	sem := make(chan struct{}, 1)
	var work sync.WaitGroup
	defer work.Wait()
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		if p, ok := conn.(*peer.Conn); !ok || p.Peer != s.ID.Name {
			s.Logger.Warn("rejected a backup request from another node; backups can only be requested locally", "from", conn.RemoteAddr())
			conn.Close()
			continue
		}
		work.Go(func() {
			defer conn.Close()
			defer context.AfterFunc(ctx, func() { conn.Close() })()
			if err := s.serve(ctx, conn, sem); err != nil {
				s.Logger.Warn("backup failed", "err", err)
			}
		})
	}
}

func (s *Source) serve(ctx context.Context, conn net.Conn, sem chan struct{}) error {
	conn.SetReadDeadline(time.Now().Add(ioTimeout))
	frame, err := peer.ReadFrame(conn, maxOrder)
	if err != nil {
		return err
	}
	var order Order
	if err := json.Unmarshal(frame, &order); err != nil {
		return fmt.Errorf("cannot decode the backup request: %w", err)
	}
	meter, stop := progress.Log(s.Logger, "making a backup")
	defer stop()
	meter.Step("waiting for another backup", 0)
	out := &stream{conn: conn, meter: meter}
	making, cancel := context.WithCancel(ctx)
	var beat sync.WaitGroup
	beat.Go(func() {
		for pause.For(making, progressInterval) == nil {
			if out.sendProgress() != nil {
				cancel() // the client has gone
			}
		}
	})
	var mark ledger.SnapshotMark
	select {
	case sem <- struct{}{}:
		mark, err = s.write(making, out, order)
		<-sem
	case <-making.Done():
		err = making.Err()
	}
	cancel()
	beat.Wait()
	if err != nil {
		return errors.Join(err, out.send(frameFail, []byte(err.Error())))
	}
	result, err := json.Marshal(out.result())
	if err == nil {
		err = out.send(frameDone, result)
	}
	if err == nil {
		s.Note("backup", s.ID.Name, fmt.Sprintf("state at entry %d, activity up to %d, %d documents, %d missing", mark.Index, mark.Activity, out.progress.Documents, out.lost)+out.archive.note())
	}
	return err
}

// stream writes a backup to a connection in frames.
type stream struct {
	conn  net.Conn
	meter *progress.Meter
	alone bool // see Result.Alone

	mu       sync.Mutex
	progress Progress
	missing  []string
	lost     int
	archive  Archive
}

func (s *stream) sendLocked(kind byte, content []byte) error {
	s.conn.SetWriteDeadline(time.Now().Add(ioTimeout))
	return peer.WriteFrame(s.conn, append([]byte{kind}, content...))
}

func (s *stream) send(kind byte, content []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sendLocked(kind, content)
}

func (s *stream) Write(b []byte) (n int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for part := range slices.Chunk(b, maxPart) {
		if err := s.sendLocked(framePart, part); err != nil {
			return n, err
		}
		n += len(part)
		s.progress.Octets += int64(len(part))
	}
	return n, nil
}

func (s *stream) sendProgress() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.progress
	p.Status = s.meter.String()
	body, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return s.sendLocked(frameProgress, body)
}

func (s *stream) count(hash string, included bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case included:
		s.progress.Documents++
	case len(s.missing) < maxMissing:
		s.missing = append(s.missing, hash)
		fallthrough
	default:
		s.lost++
	}
}

func (s *stream) result() Result {
	s.mu.Lock()
	defer s.mu.Unlock()
	return Result{Progress: s.progress, Missing: s.missing, Lost: s.lost, Alone: s.alone, Archive: s.archive}
}
