// Package wal implements a write-ahead log: a file of changes that are durable but not yet
// in a database. An append costs one write and one fdatasync.
//
// An entry is a big-endian u32 length, a u32 CRC-32C of the length and the data, and the data.
// Each checksum continues the one before. The log ends at the first mismatch, so a torn entry is
// ignored. An entry is a record, or a mark if the high bit of its length is set. A mark holds a
// base: the name of the state of the database that the following records apply to.
package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

const (
	headSize = 8
	markBit  = 1 << 31
	// growth is the step in which the file is extended with zeros. Syncing a write within the
	// file is much cheaper than syncing one that extends it.
	growth = 128 << 10
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Log is a write-ahead log. It is not safe for concurrent use.
type Log struct {
	path string
	file *os.File // nil until it is needed
	end  int64    // of the last record
	size int64    // of the file
	sum  uint32   // of the last record
	base []byte   // for a mark before the next record, or nil
}

// Open returns the log at path and its records after the mark for base, which must not be empty.
// The first Append creates a missing file. If the file is damaged before its last entry, Open returns
// the records before the damage and keeps a copy; see durable.KeepDamaged.
func Open(path string, base []byte) (l *Log, records [][]byte, err error) {
	l = &Log{path: path, base: base}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return l, nil, nil
	} else if err != nil {
		return nil, nil, err
	}
	if bytes.HasPrefix(data, []byte(laterFormat)) {
		return nil, nil, fmt.Errorf("%s: %w", path, ErrVersion)
	}
	for l.size = int64(len(data)); ; {
		entry := entryAt(data[l.end:])
		if entry == nil || checksum(l.sum, entry) != storedSum(entry) {
			break
		}
		switch isMark := binary.BigEndian.Uint32(entry)&markBit != 0; {
		case !isMark && l.end == 0:
			return nil, nil, fmt.Errorf("%s: %w", path, ErrVersion)
		case isMark && bytes.Equal(entry[headSize:], base):
			l.base = nil
		case !isMark && l.base == nil:
			records = append(records, entry[headSize:])
		}
		l.end, l.sum = l.end+int64(len(entry)), storedSum(entry)
	}
	if damaged(data, l.end, l.sum) {
		if err := durable.KeepDamaged(path, data); err != nil {
			return nil, nil, err
		}
		if err := os.Truncate(path, l.end); err != nil {
			return nil, nil, err
		}
		l.size = l.end
	}
	if err := l.openFile(); err != nil {
		return nil, nil, err
	}
	if len(records) == 0 {
		if err := l.Reset(base); err != nil {
			return nil, nil, errors.Join(err, l.Close())
		}
	}
	return l, records, nil
}

// checksum returns the checksum of an entry that follows one with the checksum previous.
func checksum(previous uint32, entry []byte) uint32 {
	return crc32.Update(crc32.Update(previous, castagnoli, entry[:4]), castagnoli, entry[headSize:])
}

// openFile opens or creates the file and syncs it, because a killed process may have left
// writes that are not durable yet.
func (l *Log) openFile() error {
	f, err := os.OpenFile(l.path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Sync(), durable.SyncDir(filepath.Dir(l.path))); err != nil {
		return errors.Join(err, f.Close())
	}
	l.file = f
	return nil
}

// Size returns the number of bytes that the entries take.
func (l *Log) Size() int64 { return l.end }

// Append durably adds a record, which must not be empty. After an error the record may or may
// not be found by Open, and the next Append replaces it.
func (l *Log) Append(record []byte) error {
	if l.file == nil {
		if err := l.openFile(); err != nil {
			return err
		}
	}
	sum, data := l.sum, make([]byte, 0, 2*headSize+len(l.base)+len(record))
	add := func(kind uint32, content []byte) {
		start := len(data)
		data = append(binary.BigEndian.AppendUint64(data, uint64(kind|uint32(len(content)))<<32), content...)
		sum = checksum(sum, data[start:])
		binary.BigEndian.PutUint32(data[start+4:], sum)
	}
	if l.base != nil {
		add(markBit, l.base)
	}
	add(0, record)
	end := l.end + int64(len(data))
	if end > l.size {
		data = append(data, make([]byte, growth-end%growth)...)
	}
	if _, err := l.file.WriteAt(data, l.end); err != nil {
		return err
	}
	if err := syncData(l.file); err != nil {
		return err
	}
	l.end, l.size, l.sum, l.base = end, max(l.size, l.end+int64(len(data))), sum, nil
	return nil
}

// Mark names the state after the records so far, before the database starts to store it. Later
// records are then found whether or not the database reaches that state.
func (l *Log) Mark(base []byte) { l.base = base }

// Reset empties the log once the database has durably reached base.
func (l *Log) Reset(base []byte) error {
	l.end, l.size, l.sum, l.base = 0, 0, 0, base
	if l.file == nil {
		return nil
	}
	return l.file.Truncate(0)
}

// Close closes the file, and removes it if it has no records.
func (l *Log) Close() error {
	if l.file == nil {
		return nil
	}
	err := l.file.Close()
	if l.file = nil; l.end == 0 {
		err = errors.Join(err, os.Remove(l.path))
	}
	return err
}
