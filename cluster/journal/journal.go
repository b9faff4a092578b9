// Package journal implements an append-only file for state that only the local node has so
// far: calls in progress, confirmed pages and commands not yet in the ledger.
//
// The file is a header followed by records, each a length, a CRC-32C of length and payload,
// and an opaque payload. A record is on disk when Append returns. A crash can damage only
// the tail: Open truncates the file to the last intact record, logs that, and saves the
// removed bytes in a separate file. If the file was cut short, or intact records follow a bad one,
// durable records are lost, and Open also keeps the whole file; see durable.KeepDamaged.
//
// Space after the last record is preallocated with zeros, so that calls in progress can
// still be recorded when the disk is full. Copy-on-write file systems such as btrfs and ZFS
// need new space regardless.
package journal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// Size limits in bytes.
const (
	MaxRecord = 64 << 10  // of a payload
	MaxFile   = 64 << 20  // of the file; call Compact before it is reached
	Ahead     = 256 << 10 // preallocated, at least half at any time; enough for 700 confirmed pages
)

// header identifies the format and its version.
const header = "FXJRNL\x00\x01"

// prefixSize is the size of the length and checksum that precede a payload.
const prefixSize = 8

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

var (
	ErrTooLarge = errors.New("journal record too large")
	ErrFull     = errors.New("the journal is full; space is freed once its records are committed to the ledger")
	ErrClosed   = errors.New("journal is closed")
)

// Journal is an open journal. It is safe for concurrent use.
type Journal struct {
	path string

	mu        sync.Mutex
	file      *os.File // nil once closed
	size      int64    // offset of the end of the last record
	allocated int64    // file size, including preallocated space
	// broken is set after a failed fsync. The page cache and the disk may then differ, so
	// no further write is acknowledged.
	broken      error
	needsReopen bool // file was closed for replacement and must be reopened
}

// Open opens the journal at path, creating it if necessary.
func Open(path string, logger *slog.Logger) (*Journal, error) {
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		if err := durable.WriteFile(path, []byte(header), 0o600); err != nil {
			return nil, fmt.Errorf("create journal: %w", err)
		}
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, fmt.Errorf("open journal: %w", err)
	}
	j := &Journal{path: path, file: f}
	if err := j.recover(logger); err != nil {
		f.Close()
		return nil, fmt.Errorf("cannot recover the journal %s: %w", path, err)
	}
	j.preallocate()
	return j, nil
}

// preallocate extends the file with zeros. Errors are ignored: a full disk leaves the
// existing space, and the next Append reports any other failure.
func (j *Journal) preallocate() {
	if most := min(j.size+Ahead, MaxFile); j.allocated < j.size+Ahead/2 && j.allocated < most {
		n, _ := j.file.WriteAt(make([]byte, most-j.allocated), j.allocated)
		j.allocated += int64(n)
	}
}

// recover truncates the file after the last intact record.
func (j *Journal) recover(logger *slog.Logger) error {
	info, err := j.file.Stat()
	if err != nil {
		return err
	}
	if info.Size() > MaxFile {
		return fmt.Errorf("the journal file has %d bytes, but the limit is %d", info.Size(), MaxFile)
	}
	data := make([]byte, info.Size())
	if _, err := io.ReadFull(j.file, data); err != nil {
		return err
	}
	if bytes.HasPrefix([]byte(header[:len(header)-1]), data) || bytes.HasPrefix(data, make([]byte, len(header))) { // no release writes that
		logger.Error("the journal has lost its header; its records are lost", "journal", j.path)
		return j.startAnew(data)
	}
	records, good, err := parse(data)
	if err != nil {
		return fmt.Errorf("%w; unless a newer release has run here, move the file away and start the node again", err)
	}
	j.size, j.allocated = int64(good), info.Size()
	torn := bytes.TrimRight(data[good:], "\x00")
	if len(torn) == 0 {
		return nil
	}
	// A torn append lies within the preallocated zeros.
	damaged := good+len(torn) == len(data) || hasRecord(data[good:], len(torn))
	if damaged {
		if err := durable.KeepDamaged(j.path, data); err != nil {
			return err
		}
	}
	if err := durable.WriteFile(j.path+".torn", torn, 0o600); err != nil {
		return fmt.Errorf("cannot save a copy of the journal's partly written last record: %w", err)
	}
	if err := j.file.Truncate(j.size); err != nil {
		return fmt.Errorf("cannot remove the journal's partly written last record: %w", err)
	}
	j.allocated = j.size
	if err := j.file.Sync(); err != nil {
		return fmt.Errorf("sync: %w", err)
	}
	if damaged {
		logger.Error("the journal is damaged or cut short, which no torn write explains; the records from there on are lost", "journal", j.path, "at", good, "records", len(records))
		return nil
	}
	logger.Warn("removed a partly written record (torn write) from the end of the journal; this is normal after a power failure",
		"journal", j.path, "kept", filepath.Base(j.path)+".torn", "octets", len(torn), "records", len(records))
	return nil
}

// startAnew keeps a copy of the damaged content, and empties the journal.
func (j *Journal) startAnew(content []byte) error {
	if err := durable.KeepDamaged(j.path, content); err != nil {
		return err
	}
	if err := j.file.Truncate(0); err != nil {
		return err
	}
	n, err := j.file.WriteAt([]byte(header), 0)
	j.size, j.allocated = int64(n), int64(n)
	return errors.Join(err, j.file.Sync())
}

// parse splits a journal file's content into records, or fails if it is not a journal. Bytes
// after intactLen are a torn write or zeros.
func parse(content []byte) (records [][]byte, intactLen int, err error) {
	if !bytes.HasPrefix(content, []byte(header)) {
		return nil, 0, errors.New("the file is not a journal, or was written by a newer release")
	}
	intactLen = len(header)
	for {
		payload := recordAt(content[intactLen:])
		if payload == nil {
			return records, intactLen, nil
		}
		records = append(records, payload)
		intactLen += prefixSize + len(payload)
	}
}

// recordAt returns the payload of the record at the start of data, or nil if it is not intact.
func recordAt(data []byte) []byte {
	if len(data) < prefixSize {
		return nil
	}
	n := binary.BigEndian.Uint32(data)
	if n == 0 || n > MaxRecord || int(n) > len(data)-prefixSize {
		return nil
	}
	payload := data[prefixSize : prefixSize+int(n)]
	if binary.BigEndian.Uint32(data[4:]) != checksum(data[:4], payload) {
		return nil
	}
	return payload
}

// hasRecord reports whether an intact record starts within the first n bytes of data.
func hasRecord(data []byte, n int) bool {
	for at := range n {
		if recordAt(data[at:]) != nil {
			return true
		}
	}
	return false
}

func checksum(length, payload []byte) uint32 {
	return crc32.Update(crc32.Checksum(length, castagnoli), castagnoli, payload)
}

func frame(dst, record []byte) []byte {
	length := binary.BigEndian.AppendUint32(nil, uint32(len(record)))
	dst = append(dst, length...)
	dst = binary.BigEndian.AppendUint32(dst, checksum(length, record))
	return append(dst, record...)
}

// Append writes a record of 1 to MaxRecord bytes. If it returns nil, the record is on disk.
func (j *Journal) Append(record []byte) error { return j.AppendAll([][]byte{record}) }

// CheckRecord returns an error if a journal cannot hold record because of its size.
func CheckRecord(record []byte) error {
	if len(record) == 0 {
		return errors.New("cannot add an empty record to the journal")
	}
	if len(record) > MaxRecord {
		return fmt.Errorf("%w: %d bytes, at most %d", ErrTooLarge, len(record), MaxRecord)
	}
	return nil
}

// AppendAll is like Append for several records, which share one write and one fsync. A crash
// before it returns may leave any prefix of the records.
func (j *Journal) AppendAll(records [][]byte) error {
	var data []byte
	for _, record := range records {
		if err := CheckRecord(record); err != nil {
			return err
		}
		data = frame(data, record)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if err := j.usableLocked(); err != nil {
		return err
	}
	if j.size+int64(len(data)) > MaxFile {
		return ErrFull
	}
	if _, err := j.file.WriteAt(data, j.size); err != nil {
		// Undo the partial write, so that the journal stays usable once a full disk has
		// free space again.
		if _, cut := j.file.WriteAt(make([]byte, min(int64(len(data)), j.allocated-j.size)), j.size); cut != nil {
			j.broken = cut
		}
		if cut := j.file.Truncate(j.allocated); cut != nil {
			j.broken = cut
		}
		return fmt.Errorf("cannot append to the journal: %w", err)
	}
	end := j.size + int64(len(data))
	j.size, j.allocated = end, max(j.allocated, end)
	j.preallocate()
	if err := j.file.Sync(); err != nil {
		j.broken = err
		return fmt.Errorf("cannot flush the journal to disk: %w", err)
	}
	return nil
}

// Records returns a copy of all records, oldest first.
func (j *Journal) Records() ([][]byte, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.recordsLocked()
}

func (j *Journal) recordsLocked() ([][]byte, error) {
	if err := j.usableLocked(); err != nil {
		return nil, err
	}
	data := make([]byte, j.size)
	if _, err := j.file.ReadAt(data, 0); err != nil {
		return nil, fmt.Errorf("cannot read the journal: %w", err)
	}
	records, good, err := parse(data)
	if err != nil {
		return nil, fmt.Errorf("cannot read the journal: %w", err)
	}
	if good != len(data) {
		return nil, fmt.Errorf("the journal %s is damaged at byte %d; the disk may be failing", j.path, good)
	}
	return records, nil
}

// Compact atomically rewrites the journal with the records for which keep returns true. A
// crash or an error, such as a full disk, leaves either the old or the new journal. keep
// must not call methods of j.
func (j *Journal) Compact(keep func(record []byte) bool) error {
	return j.Rewrite(func(record []byte) []byte {
		if keep(record) {
			return record
		}
		return nil
	})
}

// Rewrite is like Compact, but replaces each record with the result of edit, or drops it if that is nil.
func (j *Journal) Rewrite(edit func(record []byte) []byte) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	records, err := j.recordsLocked()
	if err != nil {
		return err
	}
	data, changed := []byte(header), false
	for _, old := range records {
		r := edit(old)
		if changed = changed || !bytes.Equal(r, old); r != nil {
			data = frame(data, r)
		}
	}
	if !changed {
		return nil
	}
	tmp := j.path + ".new"
	allocated, err := write(tmp, data)
	if err != nil {
		return errors.Join(fmt.Errorf("cannot rewrite the journal: %w", err), os.Remove(tmp))
	}
	// The old file is closed first, because Windows does not rename over an open one.
	j.file.Close()
	j.needsReopen = true
	if err := disk.Rename(tmp, j.path); err != nil { // the old file is unchanged
		return errors.Join(fmt.Errorf("cannot rewrite the journal: %w", err), disk.Remove(tmp), j.usableLocked())
	}
	j.size, j.allocated = int64(len(data)), allocated
	if err := durable.SyncDir(filepath.Dir(j.path)); err != nil {
		j.broken = err // a crash could leave either file
		return fmt.Errorf("cannot rewrite the journal: %w", err)
	}
	return j.usableLocked()
}

// reopen reopens the file after Compact closed it. If another process has locked the file, the
// next journal operation retries.
func (j *Journal) reopen() error {
	f, err := os.OpenFile(j.path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("reopen journal: %w", err)
	}
	info, err := f.Stat()
	if err == nil && info.Size() < j.size {
		err = fmt.Errorf("journal has %d bytes, expected %d: another process has modified it", info.Size(), j.size)
		j.broken = err
	}
	if err != nil {
		return errors.Join(err, f.Close())
	}
	j.file, j.needsReopen = f, false
	return nil
}

// write durably creates a journal file with preallocated space.
func write(path string, data []byte) (allocated int64, err error) {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, err
	}
	allocated = min(int64(len(data))+Ahead, MaxFile)
	_, err = f.Write(append(data, make([]byte, allocated-int64(len(data)))...))
	if err == nil {
		err = f.Sync()
	}
	return allocated, errors.Join(err, f.Close())
}

// Size returns the length of the file in bytes, excluding preallocated space.
func (j *Journal) Size() int64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.size
}

func (j *Journal) usableLocked() error {
	switch {
	case j.file == nil:
		return ErrClosed
	case j.broken != nil:
		return fmt.Errorf("journal unusable after a disk error; fix the disk and restart the node: %w", j.broken)
	case j.needsReopen:
		return j.reopen()
	}
	return nil
}

// Close closes the file. Appended records are already on disk.
func (j *Journal) Close() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.file == nil {
		return nil
	}
	f := j.file
	j.file = nil
	if j.broken != nil || j.needsReopen {
		f.Close() // the error has already been reported
		return nil
	}
	if err := f.Close(); err != nil {
		return fmt.Errorf("cannot close the journal: %w", err)
	}
	return nil
}
