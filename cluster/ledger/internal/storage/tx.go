package storage

import (
	"encoding/binary"
	"errors"

	"go.etcd.io/bbolt"
)

// Tx is a consistent view of the records: the file, the memtable above it, and an overlay on top.
// Its methods panic at a corrupt record, which the function that provided the Tx returns as an error.
type Tx struct {
	base    *bbolt.Tx
	recent  *memtable   // nil if base has all committed writes, and takes new ones
	over    *overlayTx  // nil without an overlay
	written writtenKeys // collects writes for Shrink; may be nil
}

// Each value in the overlay and in the memtable starts with one of these tags.
const (
	overGone  = 0 // the key is deleted
	overValue = 1 // the value follows
)

// untagged returns the value in a tagged one, or nil for a deleted key.
func untagged(v []byte) []byte {
	if v[0] == overGone {
		return nil
	}
	return v[1:]
}

// Committed returns t without its overlay.
func (t Tx) Committed() Tx { return Tx{base: t.base, recent: t.recent} }

// Get returns the value for key, or nil.
func (t Tx) Get(in string, key []byte) []byte {
	if t.over != nil {
		return t.over.get(t.Committed(), in, key)
	}
	if v := t.recent.tree(in).get(key); v != nil {
		return untagged(v)
	}
	return stored(t.base, in, key)
}

// Put writes a value to the top layer; nil deletes the key.
func (t Tx) Put(in string, key, value []byte) error {
	if t.over != nil {
		return t.over.put(t.Committed(), in, key, value)
	}
	t.written.add(in, key)
	if t.recent != nil {
		return t.recent.put(t.base, in, key, value)
	}
	return store(t.base, in, key, value)
}

// Bolt returns the transaction of the file, for migrations that create or delete buckets.
func (t Tx) Bolt() *bbolt.Tx { return t.base }

// The position is stored in the bucket "meta", whose other keys are the caller's.
const (
	inMeta     = "meta"
	keyApplied = "applied"
	keyChain   = "chain"
)

// Position identifies a state: the index of the last applied log entry, and a hash of all entries.
type Position struct {
	Index uint64
	Chain [32]byte
}

// Position returns the position of the last committed batch.
func (t Tx) Position() (Position, error) {
	index, chain := t.Get(inMeta, []byte(keyApplied)), t.Get(inMeta, []byte(keyChain))
	if index == nil && chain == nil {
		return Position{}, nil
	}
	if len(index) != 8 || len(chain) != 32 {
		return Position{}, errors.New("the ledger's record of the last applied Raft index is damaged; restore a backup or join the cluster again")
	}
	return Position{Number(index), [32]byte(chain)}, nil
}

// Number decodes a big-endian 8-byte integer. Any other value is 0.
func Number(value []byte) uint64 {
	if len(value) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(value)
}

func encodeNumber(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }
