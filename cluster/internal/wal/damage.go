package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
)

// laterFormat is reserved as the start of every later version of the file. This version starts
// with a mark, whose first byte has the high bit set.
const laterFormat = "FXWAL"

// ErrVersion is returned by Open for a file that it leaves unchanged because of its format.
var ErrVersion = errors.New("the write-ahead log was written by a newer release; start that release and stop it normally")

// maxSearch limits the bytes that damaged checksums.
const maxSearch = 1 << 30

// entryAt returns the entry at the start of data without verifying it, or nil if its length is
// impossible.
func entryAt(data []byte) []byte {
	if len(data) < headSize {
		return nil
	}
	n := int64(binary.BigEndian.Uint32(data) &^ markBit)
	if n == 0 || n > int64(len(data)-headSize) {
		return nil
	}
	return data[:headSize+n]
}

func storedSum(entry []byte) uint32 { return binary.BigEndian.Uint32(entry[4:]) }

// damaged reports whether file, whose intact entries end at the given offset with the checksum sum,
// continues with more than a torn append. An append starts only when the one before is durable, so
// an intact entry after a bad one proves damage. Damage to the last entry alone looks like a torn one.
func damaged(file []byte, end int64, sum uint32) bool {
	rest := file[end:]
	used := len(bytes.TrimRight(rest, "\x00"))
	if end == 0 && used > 0 && rest[0] != 0 && rest[0] != markBit>>24 {
		return true // neither a mark nor an unwritten sector
	}
	budget := maxSearch
	follows := func(data []byte, previous uint32) bool {
		entry := entryAt(data)
		budget -= len(entry)
		return entry != nil && checksum(previous, entry) == storedSum(entry)
	}
	if bad := entryAt(rest); bad != nil && follows(rest[len(bad):], checksum(sum, bad)) {
		return true // only its checksum is wrong
	}
	for at := headSize; at < used && budget > 0; at++ {
		// The entry here may follow the bad one, whose length cannot be trusted, or precede another.
		if entry := entryAt(rest[at:]); entry != nil && (follows(entry, storedSum(rest)) || follows(rest[at+len(entry):], storedSum(entry))) {
			return true
		}
	}
	return false
}
