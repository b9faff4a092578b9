package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// lockWait is how long Open waits for another process to unlock the file.
const lockWait = 2 * time.Second

// initialMapSize is the address space reserved for the file. Growing beyond it makes a
// command wait for open read transactions.
var initialMapSize = 1 << 30 // tests override it

// create builds an empty ledger in a temporary file and renames it to path, so that a power
// failure cannot leave a partial file there.
func (s Schema) create(path string) error {
	temp := path + ".new"
	if err := os.Remove(temp); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	db, err := s.openFile(temp)
	if err != nil {
		return err
	}
	return errors.Join(db.Close(), durable.Rename(temp, path))
}

// openFile opens a bbolt file and creates missing buckets.
func (s Schema) openFile(path string) (db *bbolt.DB, err error) {
	options := bbolt.Options{Timeout: lockWait, FreelistType: bbolt.FreelistMapType, InitialMmapSize: initialMapSize}
	options.NoFreelistSync = true // or else bbolt.Open may commit a transaction that is not counted
	if runtime.GOOS == "windows" {
		options.InitialMmapSize = 0 // on Windows the file would grow to the size of the map
	}
	if err := precheckFile(path); err != nil {
		return nil, err
	}
	err = durable.Intact(func() (err error) {
		if db, err = openBolt(path, options); err != nil {
			return explainOpen(err)
		}
		db.NoFreelistSync = false
		return File{db}.Update(s.Prepare)
	})
	if err != nil && db != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, err
}

// explainOpen wraps an error from bbolt.Open to say whether the file is locked or damaged.
func explainOpen(err error) error {
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return fmt.Errorf("the ledger file is locked by another process: %w", err)
	case errors.Is(err, bolterrors.ErrInvalid), errors.Is(err, bolterrors.ErrChecksum), errors.Is(err, bolterrors.ErrVersionMismatch),
		strings.Contains(err.Error(), "file size too small"): // bbolt has no sentinel for this error
		return fmt.Errorf("%w: %w", durable.ErrDamaged, err)
	}
	return err
}

// File is a database file that nothing else uses, and whose write-ahead log is ignored.
type File struct{ Bolt *bbolt.DB }

// View runs read in a read transaction.
func (f File) View(read func(Tx) error) error { return intact(f.Bolt.View, read) }

// Update runs change in a write transaction. An error rolls back.
func (f File) Update(change func(Tx) error) error {
	return intact(func(fn func(*bbolt.Tx) error) error { return counted(f.Bolt, fn) }, change)
}

// intact runs fn in a transaction, and turns corruption panics into errors.
func intact(transact func(func(*bbolt.Tx) error) error, fn func(Tx) error) error {
	return durable.Intact(func() error { return transact(func(tx *bbolt.Tx) error { return fn(Tx{base: tx}) }) })
}

// bbolt writes its freelist with every transaction. During a state copy the freelist grows
// with each command, and writing it grows the file further. The file never shrinks, so the
// list stays long. A long or growing freelist is therefore written only on Close; after a
// crash, bbolt rebuilds it by scanning all pages.

// maxFreelist is the largest freelist, in pages, that is written with every transaction (32
// KiB). A buffered ledger has few transactions, and each frees many pages, so its list may be as
// large as its write-ahead log.
const maxFreelist = 4096

// setFreelistSync decides whether the current transaction saves bbolt's list of free pages.
func (d *DB) setFreelistSync() {
	d.bolt.NoFreelistSync = d.copying.Load() > 0 || d.bolt.Stats().FreePageN > max(maxFreelist, int(d.walLimit/8))
}

// writeFreelist saves bbolt's list of free pages if the last transaction did not. This
// speeds up the next start.
func writeFreelist(db *bbolt.DB) {
	if db.NoFreelistSync {
		db.NoFreelistSync = false
		_ = File{db}.Update(func(Tx) error { return nil })
	}
}

// precheckFile rejects a truncated ledger file. If the file has no saved list of free
// pages, it also reads all records, because the scan in bbolt.Open cannot report corruption
// to the caller.
func precheckFile(path string) error {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	head, ok := newestMeta(f)
	switch {
	case !ok:
		return nil // bbolt.Open will report the error
	case info.Size() < head.size:
		return fmt.Errorf("%w: file is truncated to %d of %d bytes", durable.ErrDamaged, info.Size(), head.size)
	case head.listed:
		return nil
	}
	// Read sequentially first to load the page cache at full disk speed.
	if _, err := io.Copy(io.Discard, f); err != nil {
		return err
	}
	return durable.Intact(func() error {
		db, err := openBolt(path, bbolt.Options{Timeout: lockWait, ReadOnly: true})
		if err != nil {
			return explainOpen(err)
		}
		defer db.Close() // read-only
		return db.View(func(tx *bbolt.Tx) error {
			return tx.ForEach(func(_ []byte, b *bbolt.Bucket) error {
				return b.ForEach(func(_, _ []byte) error { return nil })
			})
		})
	})
}

// openBolt is like bbolt.Open but closes the file if bbolt panics, so that Windows can
// rename a corrupt file. It also checks the inline buckets.
func openBolt(path string, options bbolt.Options) (db *bbolt.DB, err error) {
	var file *os.File
	options.OpenFile = func(name string, flag int, mode fs.FileMode) (_ *os.File, err error) {
		file, err = os.OpenFile(name, flag, mode)
		return file, err
	}
	defer func() {
		if db == nil && file != nil {
			_ = file.Close() // may already be closed
		}
	}()
	if db, err = bbolt.Open(path, 0o600, &options); err != nil {
		return nil, err
	}
	if err := durable.Intact(func() error { return db.View(checkInlineBuckets) }); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

// checkInlineBuckets rejects a small bucket, stored inside its parent, whose page is not a leaf.
// A cursor takes such a page for a branch, and can descend into it until memory runs out.
func checkInlineBuckets(tx *bbolt.Tx) error {
	return tx.ForEach(func(_ []byte, b *bbolt.Bucket) error {
		if b == nil || b.Root() == 0 && b.Stats().InlineBucketInuse == 0 { // Stats counts only a leaf's bytes
			return fmt.Errorf("%w: a bucket of the ledger is malformed", durable.ErrDamaged)
		}
		return nil
	})
}

type metaPage struct {
	size   int64 // bytes in use
	listed bool  // the file has a freelist
}

// newestMeta returns the meta page that bbolt will use: the newest valid one of the file's
// two. ok is false if neither is valid.
func newestMeta(f io.ReaderAt) (newest metaPage, ok bool) {
	const (
		begin = 16 // offset of the meta struct in its page
		size  = begin + 8
		list  = begin + 32
		pages = begin + 40
		at    = begin + 48 // transaction id
		sum   = begin + 56 // FNV-1a checksum
		none  = 1<<64 - 1
	)
	last := uint64(0)
	b := make([]byte, sum+8)
	for i := range int64(2) {
		if _, err := f.ReadAt(b, i*int64(binary.NativeEndian.Uint32(b[size:]))); err != nil {
			break
		}
		right := fnv.New64a()
		right.Write(b[begin:sum])
		if n := binary.NativeEndian.Uint64(b[at:]); n >= last && right.Sum64() == binary.NativeEndian.Uint64(b[sum:]) {
			last, ok = n, true
			newest = metaPage{int64(binary.NativeEndian.Uint64(b[pages:])) * int64(binary.NativeEndian.Uint32(b[size:])), binary.NativeEndian.Uint64(b[list:]) != none}
		}
	}
	return newest, ok
}
