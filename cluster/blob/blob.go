// Package blob stores immutable files, addressed by the SHA-256 of their content.
//
// The document with hash aabbcc… is stored in plain form as DIR/aa/bb/aabbcc…, or
// encrypted with the node's key as DIR/aa/bb/aabbcc….sealed (see seal.go). A store reads
// both forms and writes one. Files are written to DIR/tmp, synced and then renamed, so a
// named file is always complete. Short documents can share one sync instead (see journal.go).
// Every read verifies the hash. A corrupt file is quarantined in DIR/damaged for a limited time
// and treated as missing, so that it can be fetched from another node.
package blob

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	files "github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// MaxSize is the maximum size of a blob in bytes.
const MaxSize = 256 << 20

// Errors returned by a Store.
var (
	ErrNotFound = errors.New("document not found on this node")
	ErrDamaged  = errors.New("the document does not match its hash and was quarantined")
	ErrTooLarge = errors.New("the document is too large")
	ErrBadHash  = errors.New("invalid document hash: expected 64 lower-case hexadecimal digits")
)

// maxShort is the size in bytes up to which Put holds a document in memory, and uses the journal.
const maxShort = 256 << 10

// Subdirectories outside the hash tree.
const (
	tempDir    = "tmp"
	damagedDir = "damaged"
	journalDir = "journal"
)

// sealedSuffix is the file name suffix of encrypted documents.
const sealedSuffix = ".sealed"

// Config configures a Store.
type Config struct {
	Dir string
	// Key decrypts encrypted documents. It may be nil.
	Key *Key
	// Seal enables encryption of new documents with Key.
	Seal bool
	// Journal, if not nil, reports whether short documents may share a sync, through a journal.
	// Such a store must be closed.
	Journal func() bool
	Logger  *slog.Logger

	disk disk // osDisk, except in fault-injection tests
}

// Store is a directory of blobs. It is safe for concurrent use.
type Store struct {
	cfg     Config
	max     int64
	damaged func(hash string) // called for each quarantined document
	used    atomic.Int64      // approximate total file size in bytes
	journal journal

	mu      sync.Mutex
	uppers  [1 << 8]bool         // directories aa whose own entry has been synced
	leaves  [1 << 16]leafDir     // directories aa/bb
	broken  error                // sticky disk error; blocks all writes
	touched map[string]time.Time // when each hash was last put or touched, since cleared
	cleared time.Time            // the last call to Touched
}

// Open opens or creates the store in cfg.Dir. After a crash it removes temporary files and
// replays the journal.
func Open(cfg Config) (*Store, error) {
	if cfg.disk == nil {
		cfg.disk = osDisk{}
	}
	if cfg.Seal && cfg.Key == nil {
		return nil, errors.New("cannot encrypt documents without a key")
	}
	temp := filepath.Join(cfg.Dir, tempDir)
	if err := files.RemoveAll(temp); err != nil {
		return nil, fmt.Errorf("cannot remove temporary document files: %w", err)
	}
	err := errors.Join(durable.MkdirAll(cfg.Dir, 0o700), cfg.disk.MkdirAll(temp), cfg.disk.MkdirAll(filepath.Join(cfg.Dir, journalDir)),
		cfg.disk.MkdirAll(filepath.Join(cfg.Dir, damagedDir)), cfg.disk.SyncDir(cfg.Dir))
	if err != nil {
		return nil, fmt.Errorf("cannot open the document store: %w", err)
	}
	s := &Store{cfg: cfg, max: MaxSize, damaged: func(string) {}, touched: make(map[string]time.Time)}
	if err := s.replayJournal(); err != nil {
		return nil, fmt.Errorf("cannot read the journal of the document store: %w", err)
	}
	return s, nil
}

// CheckHash returns ErrBadHash unless s is a well-formed blob hash.
func CheckHash(s string) error {
	if len(s) != 2*sha256.Size {
		return ErrBadHash
	}
	for _, c := range []byte(s) {
		if (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return ErrBadHash
		}
	}
	return nil
}

func (s *Store) path(hash string, sealed bool) string {
	name := hash
	if sealed {
		name += sealedSuffix
	}
	return filepath.Join(s.cfg.Dir, hash[:2], hash[2:4], name)
}

func (s *Store) leafPath(hash string) string { return filepath.Join(s.cfg.Dir, hash[:2], hash[2:4]) }
func (s *Store) subdir(name string) string   { return filepath.Join(s.cfg.Dir, name) }

// Put durably stores the content of r as a document of at most MaxSize bytes. It does not
// count pages, so the result's Pages is 0.
func (s *Store) Put(r io.Reader) (fax.Document, error) {
	buf := buffers.Get().(*buffer)
	defer buffers.Put(buf)
	head := bytes.NewBuffer(buf[:0])
	n, err := head.ReadFrom(io.LimitReader(r, maxShort+1))
	if err != nil {
		return fax.Document{}, fmt.Errorf("store document: %w", err)
	}
	if n > min(maxShort, s.max) {
		return s.put(io.MultiReader(head, r), "", s.max)
	}
	doc, _, err := s.PutBytes(head.Bytes())
	return doc, err
}

// PutBytes is like Put for a document in memory. It also reports whether an intact copy was
// stored already.
func (s *Store) PutBytes(content []byte) (doc fax.Document, existed bool, err error) {
	doc = describe(content)
	if !s.Has(doc.Hash) {
		return doc, false, s.putNew(doc.Hash, content)
	}
	if _, err := os.Stat(s.path(doc.Hash, s.cfg.Seal)); err == nil { // a copy in the other form is rewritten
		if ok, err := s.Reuse(doc); ok || err != nil {
			return doc, ok, err
		}
	}
	doc, err = s.put(bytes.NewReader(content), "", s.max)
	return doc, false, err
}

func describe(content []byte) fax.Document {
	sum := sha256.Sum256(content)
	return fax.Document{Hash: hex.EncodeToString(sum[:]), Size: int64(len(content))}
}

// putNew stores content, which has the given hash and is not in the store.
func (s *Store) putNew(hash string, content []byte) error {
	if int64(len(content)) <= min(maxShort, s.max) && s.journaling() {
		switch err := s.putJournaled(hash, content); {
		case err == nil:
			return nil
		case !fault.DiskFull(err): // a full disk may still hold one copy
			return fmt.Errorf("store document: %w", err)
		}
	}
	_, err := s.put(bytes.NewReader(content), "", s.max)
	return err
}

// Reuse reports whether the store has an intact copy of doc. If so, the copy is as durable
// and as protected from Remove as one that Put has just written.
func (s *Store) Reuse(doc fax.Document) (bool, error) {
	if err := s.failed(); err != nil {
		return false, err
	}
	s.Touch(doc.Hash)
	r, err := s.Open(doc.Hash)
	if err != nil {
		return false, nil
	}
	defer r.Close()
	if r.Size() != doc.Size || r.verify(func(int) error { return nil }) != nil {
		return false, nil
	}
	// The file's content was synced, in place or in the journal, before it got its name. The name
	// may not be durable yet, if another Put is in progress or the previous process was killed.
	dir, err := s.makeDir(doc.Hash)
	if err != nil {
		return false, fmt.Errorf("store document: %w", s.fail(err))
	}
	s.mu.Lock()
	durable := dir.synced && dir.unsynced == 0
	s.mu.Unlock()
	if !durable {
		if err := s.syncDir(dir, doc.Hash, 0); err != nil {
			return false, fmt.Errorf("store document: %w", err)
		}
	}
	return true, nil
}

// PutAs durably stores the content of r, but fails unless it has the given hash and size.
func (s *Store) PutAs(r io.Reader, hash string, size int64) error {
	if err := CheckHash(hash); err != nil {
		return err
	}
	if size < 0 || size > s.max {
		return ErrTooLarge
	}
	if size <= maxShort && !s.Has(hash) {
		content := bytes.NewBuffer(make([]byte, 0, size+1+bytes.MinRead))
		if _, err := content.ReadFrom(io.LimitReader(r, size+1)); err != nil {
			return fmt.Errorf("store document: %w", err)
		}
		if doc := describe(content.Bytes()); doc.Hash == hash && doc.Size == size {
			return s.putNew(hash, content.Bytes())
		}
		r = content // put names the mismatch
	}
	doc, err := s.put(r, hash, size)
	if err == nil && doc.Size != size {
		return fmt.Errorf("the document has %d bytes, expected %d", doc.Size, size)
	}
	return err
}

// put stores at most maxBytes from r as a document. The content must match wantHash, unless
// that is empty.
func (s *Store) put(r io.Reader, wantHash string, maxBytes int64) (doc fax.Document, err error) {
	if err := s.failed(); err != nil {
		return doc, err
	}
	f, err := s.cfg.disk.Create(s.subdir(tempDir))
	if err != nil {
		return doc, fmt.Errorf("store document: %w", err)
	}
	defer func() {
		if err != nil {
			f.Close()
			s.cfg.disk.Remove(f.Name()) // leftovers are removed by the next Open
		}
	}()
	doc, stored, err := s.write(f, r, maxBytes)
	if err != nil {
		return doc, err
	}
	if wantHash != "" && doc.Hash != wantHash {
		return doc, fmt.Errorf("received data does not match document hash %s", wantHash)
	}
	if err = s.publish(f, doc.Hash); err != nil {
		return doc, fmt.Errorf("store document: %w", err)
	}
	s.used.Add(stored)
	return doc, nil
}

// write copies a document from r to f, encrypting it if configured. It also returns the number
// of bytes written.
func (s *Store) write(f io.Writer, r io.Reader, maxBytes int64) (doc fax.Document, written int64, err error) {
	out := &countingWriter{w: f}
	sum := sha256.New()
	end := func() error { return nil }
	w := io.Writer(out)
	if s.cfg.Seal {
		sealing, err := s.cfg.Key.seal(out)
		if err != nil {
			return doc, 0, fmt.Errorf("encrypt document: %w", err)
		}
		w, end = sealing, sealing.finish
	}
	buf := buffers.Get().(*buffer)
	defer buffers.Put(buf)
	n, err := io.CopyBuffer(io.MultiWriter(w, sum), io.LimitReader(r, maxBytes+1), buf[:segmentSize])
	if err == nil && n <= maxBytes {
		err = end()
	}
	if err != nil {
		return doc, 0, fmt.Errorf("store document: %w", err)
	}
	if n > maxBytes {
		return doc, 0, fmt.Errorf("%w: at most %d bytes", ErrTooLarge, maxBytes)
	}
	return fax.Document{Hash: hex.EncodeToString(sum.Sum(nil)), Size: n}, out.n, nil
}

type countingWriter struct {
	w io.Writer
	n int64
}

func (c *countingWriter) Write(p []byte) (int, error) {
	n, err := c.w.Write(p)
	c.n += int64(n)
	return n, err
}

// publish syncs f and renames it to the path for hash, replacing any existing copy, which
// might be corrupt.
func (s *Store) publish(f tempFile, hash string) error {
	s.Touch(hash) // before the rename, so that Remove cannot delete it as old
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return err
	}
	path := s.path(hash, s.cfg.Seal)
	dir, err := s.makeDir(hash)
	if err != nil {
		return s.fail(err)
	}
	before := fileSize(path)
	s.mu.Lock()
	dir.unsynced++
	s.mu.Unlock()
	if err := s.cfg.disk.Rename(f.Name(), path); err != nil {
		return err
	}
	if err := s.syncDir(dir, hash, 1); err != nil {
		return err
	}
	// Remove any copy in the other form, written before the setting changed.
	if other := s.path(hash, !s.cfg.Seal); s.cfg.disk.Remove(other) == nil {
		s.cfg.Logger.Debug("document rewritten because encryption was turned on or off", "hash", hash, "sealed", s.cfg.Seal)
	}
	s.used.Add(-before)
	return nil
}

func fileSize(path string) int64 {
	if info, err := os.Stat(path); err == nil {
		return info.Size()
	}
	return 0
}

// fail disables writes after a failed directory sync, and returns err. A later sync could
// falsely succeed, because the kernel reports a lost write only once. A disk-full error loses
// nothing, so writes stay enabled.
func (s *Store) fail(err error) error {
	if fault.DiskFull(err) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.broken == nil {
		s.broken = err
		s.cfg.Logger.Error("the disk that stores documents has failed; no documents can be stored until the node is restarted", "dir", s.cfg.Dir, "err", err)
	}
	return err
}

func (s *Store) failed() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.broken != nil {
		return fmt.Errorf("the document store's disk has failed; check the disk and restart the node: %w", s.broken)
	}
	return nil
}
