package roaming

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Stamp is a hybrid logical clock timestamp: Unix milliseconds in the high 48 bits and a
// counter in the low 16. A node's new stamps are never lower than any it has seen.
type Stamp uint64

const stampBits = 16

func stampAt(t time.Time) Stamp { return Stamp(max(fax.At(t), 0)) << stampBits }

// At returns the wall-clock time of a stamp, as accurate as its node's clock.
func (s Stamp) At() fax.Millis { return fax.Millis(s >> stampBits) }

// Origin identifies a node's write log. The epoch changes when the node's disk is lost or
// rolled back, so that sequence numbers are never reused.
type Origin struct {
	Node  string
	Epoch uint64
}

func (o Origin) compare(p Origin) int {
	return cmp.Or(strings.Compare(o.Node, p.Node), cmp.Compare(o.Epoch, p.Epoch))
}

// Mark identifies one write by its timestamp, origin and sequence number.
type Mark struct {
	Stamp  Stamp
	Origin Origin
	Seq    uint64
}

func (m Mark) compare(n Mark) int {
	return cmp.Or(cmp.Compare(m.Stamp, n.Stamp), m.Origin.compare(n.Origin), cmp.Compare(m.Seq, n.Seq))
}

// Cell is a field's value and the write that set it. An empty value means that the field
// was cleared.
type Cell struct {
	Value string
	Mark  Mark
}

func (c Cell) compare(d Cell) int {
	return cmp.Or(c.Mark.compare(d.Mark), strings.Compare(c.Value, d.Value))
}

// Record is the replicated state of one key.
type Record struct {
	Key   Key
	Gone  Mark // tombstone of the last deletion; zero if none
	Cells map[string]Cell
}

// Live reports whether the record has a non-empty field and so is visible to users.
func (r Record) Live() bool {
	for _, c := range r.Cells {
		if c.Value != "" {
			return true
		}
	}
	return false
}

// Fields returns the non-empty values.
func (r Record) Fields() map[string]string {
	fields := make(map[string]string, len(r.Cells))
	for name, c := range r.Cells {
		if c.Value != "" {
			fields[name] = c.Value
		}
	}
	return fields
}

func (r Record) empty() bool { return r.Gone == Mark{} && len(r.Cells) == 0 }

// join merges two copies of a record. It keeps the later tombstone, and each field's later
// value if that is newer than the tombstone. If the result has more than MaxFields fields,
// the oldest are dropped, so that a later merge cannot bring them back.
func join(a, b Record) Record {
	r := Record{Key: a.Key, Gone: a.Gone, Cells: make(map[string]Cell, max(len(a.Cells), len(b.Cells)))}
	if b.Gone.compare(r.Gone) > 0 {
		r.Gone = b.Gone
	}
	for _, cells := range []map[string]Cell{a.Cells, b.Cells} {
		for name, c := range cells {
			have, known := r.Cells[name]
			if c.Mark.compare(r.Gone) > 0 && (!known || c.compare(have) > 0) {
				r.Cells[name] = c
			}
		}
	}
	if len(r.Cells) > MaxFields {
		names := r.names()
		slices.SortStableFunc(names, func(x, y string) int { return r.Cells[y].compare(r.Cells[x]) })
		for _, name := range names[MaxFields:] {
			delete(r.Cells, name)
		}
	}
	return r
}

func (r Record) names() []string {
	return slices.Sorted(maps.Keys(r.Cells))
}

// marks returns the record's distinct writes, sorted.
func (r Record) marks() []Mark {
	var marks []Mark
	if r.Gone != (Mark{}) {
		marks = append(marks, r.Gone)
	}
	for _, c := range r.Cells {
		marks = append(marks, c.Mark)
	}
	slices.SortFunc(marks, Mark.compare)
	return slices.Compact(marks)
}

// without returns a copy of r that omits the field values and tombstone for which drop returns
// true.
func (r Record) without(drop func(field string, m Mark) bool) Record {
	left := Record{Key: r.Key, Cells: make(map[string]Cell, len(r.Cells))}
	if r.Gone != (Mark{}) && !drop("", r.Gone) {
		left.Gone = r.Gone
	}
	for name, c := range r.Cells {
		if !drop(name, c.Mark) {
			left.Cells[name] = c
		}
	}
	return left
}

// Vector is a version vector: for each node's write log, the sequence number up to which
// all writes are known.
type Vector map[Origin]uint64

// Covers reports whether v includes the write m.
func (v Vector) Covers(m Mark) bool { return m.Seq <= v[m.Origin] }

// Behind reports whether w includes a write that v does not.
func (v Vector) Behind(w Vector) bool {
	for o, seq := range w {
		if v[o] < seq {
			return true
		}
	}
	return false
}

func (v Vector) origins() []Origin {
	return slices.SortedFunc(maps.Keys(v), Origin.compare)
}
