package ledger

import (
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// state is the view that commands and readers use: the committed state, with an island's
// unmerged changes (the overlay) on top.
type state struct {
	storage.Tx
	seen *touched   // collects writes for observers; may be nil
	keys *keyDigest // follows the committed keys; may be nil
}

func (s state) get(in bucket, key []byte) []byte       { return s.Get(string(in), key) }
func (s state) committed(in bucket, key []byte) []byte { return s.Committed().Get(string(in), key) }
func (s state) has(in bucket, key string) bool         { return s.get(in, []byte(key)) != nil }
func (s state) cursor(in bucket) *storage.Cursor       { return s.Cursor(string(in)) }

// put writes a value; nil deletes the key.
func (s state) put(in bucket, key, value []byte) error {
	s.seen.note(in, key, value)
	s.keys.note(s, in, key, value)
	return s.Put(string(in), key, value)
}

func numberOr0(value []byte) uint64 { return storage.Number(value) }

// withState adapts fn to the transactions of package storage.
func withState(fn func(state) error) func(storage.Tx) error {
	return func(tx storage.Tx) error { return fn(state{Tx: tx}) }
}

// view runs read in a read transaction that includes changes made without quorum.
func (l *Ledger) view(read func(state) error) error { return l.db.View(withState(read)) }

// viewCommitted runs read in a read transaction that excludes changes made without quorum.
func (l *Ledger) viewCommitted(read func(state) error) error {
	return l.db.ViewCommitted(withState(read))
}

// inspect runs read on an empty delta within view, and returns the first fault that the delta met.
//
//go:noinline
func inspect(view func(func(state) error) error, read func(*delta)) error {
	return view(func(st state) error {
		d := newDelta(st, 0)
		read(d)
		return d.fault
	})
}

// query is inspect for a read that returns a value.
func query[T any](view func(func(state) error) error, read func(*delta) T) (value T, err error) {
	err = inspect(view, func(d *delta) { value = read(d) })
	return value, err
}
