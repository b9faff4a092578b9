package segments

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The size of a filter. One of 1,700 absent IDs passes it.
const (
	bytesPerSubject = 2
	maxFilter       = 24 << 10 // fits into a ledger command
)

// A filter is a Bloom filter of the subjects of a segment's entries. Unlike the ledger's index, it
// covers listings and outlives a deleted fax. Filters are stored, so their format must not change.
type filter []byte

// newFilter returns nil if the entries concern a fax that they do not name, which happens when a
// segment starts between the arrival of a fax and its forwarding.
func newFilter(entries []fax.Activity) filter {
	subjects := map[string]bool{}
	for i, a := range entries {
		if activity.IsForward(a) && !slices.ContainsFunc(entries[:i], func(b fax.Activity) bool { return b.At == a.At && activity.Forwards(a, b.Object) }) {
			return nil
		}
		for _, id := range activity.Subjects(a) {
			subjects[activity.OrderID(id)] = true
		}
	}
	f := make(filter, min(len(subjects)*bytesPerSubject, maxFilter))
	for id := range subjects {
		for _, bit := range f.bits(id) {
			f[bit/8] |= 1 << (bit % 8)
		}
	}
	return f
}

func (f filter) bits(id string) (bits [8]uint32) {
	sum := sha256.Sum256([]byte(id))
	for i := range bits {
		bits[i] = binary.BigEndian.Uint32(sum[4*i:]) % uint32(8*len(f))
	}
	return bits
}

// mayHave reports whether the segment may concern the fax id. That is always so without a filter.
func (f filter) mayHave(id string) bool {
	if len(f) == 0 {
		return true
	}
	bits := f.bits(activity.OrderID(id))
	return !slices.ContainsFunc(bits[:], func(bit uint32) bool { return f[bit/8]&(1<<(bit%8)) == 0 })
}
