package uploads

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
)

// Uploaded data is synced to disk after this many bytes or this much time.
const (
	syncBytes = 1 << 20
	syncEvery = time.Second
)

// store holds the bytes of an upload.
type store interface {
	io.Writer
	begin() error // creates the storage; idempotent
	open() (Content, error)
	sync() error
	finish() error // marks the upload complete, durably if the store is persistent
	remove()
}

// Document is the content of a finished upload. It stays valid after the upload is removed.
type Document struct {
	Content
	Size int64
	Hash string // announced by the client and verified on receipt
	// Elapsed is how long the transfer took, over its last connection.
	Elapsed time.Duration
}

// transfer is the state of one upload, which may span several connections.
type transfer struct {
	id    string
	want  fax.Upload
	store store

	// Guarded by Table.mu.
	holder     Holder
	generation int // incremented for each connection
	connected  bool
	done       bool // complete and verified
	used       bool // submitted since the last connection; see Table.Release
	written    int64
	seen       time.Time // time of the last write or disconnect
	hash       string    // set when done
	elapsed    time.Duration
	copied     *reference // set if other nodes may have a copy

	durable atomic.Int64

	writing  sync.Mutex // guards the fields below and writes to the store
	sum      hash.Hash  // nil: recompute from the store
	head     []byte     // the first headSize bytes
	unsynced int64
	failed   error // sync error
}

func (up *transfer) resumable() bool { return up.want.Hash != "" }

// active reports whether an upload is being written or may be submitted at any moment.
func (up *transfer) active(now time.Time) bool {
	return up.connected || !up.resumable() || !up.used && (up.done || up.shared() && up.written > 0) && now.Sub(up.seen) < UploadLife
}

// prepare waits for earlier writes, opens the upload's storage and hashes the bytes already
// there. It does disk I/O, so the table must not be locked.
func (up *transfer) prepare() error {
	up.writing.Lock()
	defer up.writing.Unlock()
	if up.sum != nil {
		return nil
	}
	if err := up.store.begin(); err != nil {
		return fmt.Errorf("store upload: %w", err)
	}
	r, err := up.store.open()
	if err != nil {
		return fmt.Errorf("resume upload: %w", err)
	}
	defer r.Close() // read-only, so the error does not matter
	sum := sha256.New()
	if up.head, err = io.ReadAll(io.NewSectionReader(r, 0, headSize)); err != nil {
		return fmt.Errorf("resume upload: %w", err)
	}
	if len(up.head) > 0 { // a new upload needs no copy buffer
		if _, err := io.Copy(sum, io.NewSectionReader(r, 0, MaxDocument)); err != nil {
			return fmt.Errorf("resume upload: %w", err)
		}
	}
	up.sum = sum
	return nil
}

func (up *transfer) syncLocked() {
	if up.unsynced == 0 || up.failed != nil {
		return
	}
	if up.failed = up.store.sync(); up.failed == nil {
		if _, kept := up.store.(*part); kept {
			up.durable.Add(up.unsynced)
		}
		up.unsynced = 0
	}
}

func (up *transfer) sync() {
	up.writing.Lock()
	defer up.writing.Unlock()
	up.syncLocked()
}

// Upload is one connection's handle on an upload. It is not safe for concurrent use.
type Upload struct {
	owner      *Table
	up         *transfer
	generation int
	begun      time.Time
}

var errTaken = fax.Errorf(fax.Conflict, "the upload has ended or was resumed over another connection; upload the document again")

// State returns the progress of the upload and the ID by which a submission refers to it.
func (h *Upload) State() fax.UploadState {
	h.owner.mu.Lock()
	defer h.owner.mu.Unlock()
	return fax.UploadState{ID: h.up.id, Offset: h.up.written, Durable: h.up.durable.Load(), Done: h.up.done}
}

// isCurrent reports whether the upload still belongs to this connection.
func (h *Upload) isCurrent() bool {
	h.owner.mu.Lock()
	defer h.owner.mu.Unlock()
	return h.owner.all[h.up.id] == h.up && h.up.generation == h.generation
}

// Write appends p to the upload.
func (h *Upload) Write(p []byte) (int, error) {
	h.up.writing.Lock()
	defer h.up.writing.Unlock()
	if err := h.reserve(int64(len(p))); err != nil {
		return 0, err
	}
	up := h.up
	n, err := up.store.Write(p)
	up.sum.Write(p[:n])
	up.head = append(up.head, p[:min(n, headSize-len(up.head))]...)
	if _, persistent := up.store.(*part); persistent && up.unsynced == 0 && n > 0 {
		time.AfterFunc(syncEvery, up.sync)
	}
	if up.unsynced += int64(n); up.unsynced >= syncBytes {
		up.syncLocked()
	}
	if err == nil {
		err = up.failed
	}
	if err != nil {
		h.owner.Finish(up.id) // the stored content is now unknown
		return n, fmt.Errorf("write upload: %w", diskspace.Explain(h.owner.node, err))
	}
	return n, nil
}

// reserve checks that n more bytes fit the size limits, and counts them before they are
// written.
func (h *Upload) reserve(n int64) error {
	u, up := h.owner, h.up
	u.mu.Lock()
	defer u.mu.Unlock()
	size := up.want.Size
	switch {
	case size >= 0 && up.written+n > size:
		return fax.Errorf(fax.Invalid, "the document is larger than the announced %d bytes; upload it again", size)
	case up.written+n > MaxDocument:
		return errTooLarge
	case u.all[up.id] != up || up.done || up.generation != h.generation:
		return errTaken
	case u.bytes+n > MaxUploadOctets:
		return fax.Errorf(fax.Busy, "too many uploads in progress; retry later")
	}
	if size < 0 { // for a known size, Begin has checked the space
		if err := u.admit(StoredTimes * (up.written + n)); err != nil {
			return err
		}
	}
	u.bytes += n
	up.written += n
	up.seen = time.Now()
	return nil
}

// Commit verifies the upload's checksum and completes the upload. A resumable upload is then
// durable. Other uploads do not survive a restart; their documents become durable before the
// fax submission is acknowledged.
func (h *Upload) Commit(_ context.Context, sha256Hex string) error {
	up, u := h.up, h.owner
	up.writing.Lock()
	defer up.writing.Unlock()
	if !h.isCurrent() {
		return errTaken
	}
	st := h.State()
	got := hex.EncodeToString(up.sum.Sum(nil))
	switch {
	case st.Offset == 0:
		return fax.Errorf(fax.Invalid, "the document is empty; choose another file")
	case up.want.Size >= 0 && st.Offset != up.want.Size:
		return fax.Errorf(fax.Invalid, "the document has %d bytes, but %d were announced; upload it again", st.Offset, up.want.Size)
	case got != sha256Hex || up.resumable() && got != up.want.Hash:
		u.Finish(up.id)
		return fax.Errorf(fax.Invalid, "upload checksum mismatch: the file changed or was corrupted in transit; upload it again")
	}
	if err := checkWrapping(up.head); err != nil {
		u.Finish(up.id)
		return err
	}
	up.syncLocked()
	if up.failed == nil {
		up.failed = up.store.finish()
	}
	if up.failed != nil {
		u.Finish(up.id)
		return fmt.Errorf("store upload: %w", diskspace.Explain(u.node, up.failed))
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	up.done, up.hash, up.seen, up.elapsed = true, got, time.Now(), time.Since(h.begun)
	return nil
}

// Leave releases the handle and discards an unfinished upload that is not resumable. It may
// be called more than once.
func (h *Upload) Leave() {
	h.owner.mu.Lock()
	defer h.owner.mu.Unlock()
	if h.up.generation != h.generation {
		return
	}
	h.up.connected, h.up.seen = false, time.Now()
	if !h.up.done && !h.up.resumable() {
		h.owner.removeLocked(h.up)
	}
}

var _ io.Writer = (*Upload)(nil)
