package ledger

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The activity record has three consecutive parts: expired entries, of which only a checkpoint
// remains; segments, which are documents; and the entries in inActivity, which always include the
// newest.

// MaxSegment is the maximum number of entries in a segment.
const MaxSegment = 5000

// ActivityRetentionSetting is the cluster setting for the retention period of segments.
const ActivityRetentionSetting = "activity-retention"

// Key prefixes in inSegments.
const (
	segmentByLast = "s" // u64 Segment.Last -> Segment
	segmentByFax  = "f" // id of a stored fax, 0, u64 Segment.Last -> nothing
	filterByLast  = "b" // u64 Segment.Last -> ArchiveActivity.Filter
	rewindBySeq   = "r" // u64 number -> fax.Activity: archived entries that NextRewind needs
)

const keyCheckpoint = "checkpoint" // in inMeta; the last Segment that has expired

// Segment describes a document that holds consecutive entries of the activity record.
type Segment struct {
	Document fax.Document `msgpack:"d"`
	First    uint64       `msgpack:"f"`
	Last     uint64       `msgpack:"l"`
	End      string       `msgpack:"e"` // chain hash of entry Last
	Earliest fax.Millis   `msgpack:"a"` // time range of the entries, which are not sorted by time
	Latest   fax.Millis   `msgpack:"z"`
	// Since is the time from which the segment's age counts. It is Latest, unless a wrong clock has
	// put that before the previous segment or into the future.
	Since fax.Millis `msgpack:"s"`
}

// Commands for segments.
type (
	// ArchiveActivity replaces the oldest entries in the ledger with a reference to the document
	// that holds them. It fails with Conflict unless First, Last and End match those entries.
	ArchiveActivity struct {
		Document fax.Document `msgpack:"d"`
		First    uint64       `msgpack:"f"`
		Last     uint64       `msgpack:"l"`
		End      string       `msgpack:"e"`
		At       fax.Millis   `msgpack:"t"`
		// Filter, if any, tells readers which faxes the entries may concern. It needs Revision6.
		Filter []byte `msgpack:"b,omitempty"`
	}
	// ExpireActivity deletes up to MaxPurge of the oldest segments whose age counts from before
	// Before. It stops at the first segment that may concern a fax under a retention hold. It does
	// nothing if ActivityRetentionSetting is no longer Period.
	ExpireActivity struct {
		Before fax.Millis `msgpack:"b"`
		Period string     `msgpack:"p"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
	}
)

func segmentKey(last uint64) string { return segmentByLast + number64(last) }

func segmentsOfKey(faxID string) string { return segmentByFax + faxID + "\x00" }

// lastArchived returns the number of the last entry that has left the ledger, or 0.
func lastArchived(st state) uint64 {
	k, _ := st.cursor(inActivity).Seek(nil)
	return max(numberOr0(k), 1) - 1
}

func (d *delta) checkpoint() Segment {
	if s := load[Segment](d, inMeta, keyCheckpoint); s != nil {
		return *s
	}
	return Segment{End: activity.Start}
}

func (c ArchiveActivity) apply(d *delta) (*fax.Job, error) {
	if err := checkDocument(c.Document); err != nil {
		return nil, err
	}
	last := load[fax.Activity](d, inActivity, number64(c.Last))
	if c.First != lastArchived(d.state)+1 || last == nil || last.Chain != c.End || c.Last-c.First >= MaxSegment || c.Last == d.activityHead().seq {
		return nil, fax.Errorf(fax.Conflict, "entries %d to %d of the activity record cannot be archived", c.First, c.Last)
	}
	s := Segment{Document: c.Document, First: c.First, Last: c.Last, End: c.End, Earliest: last.At, Latest: last.At}
	for seq := c.First; seq <= c.Last; seq++ {
		a := load[fax.Activity](d, inActivity, number64(seq))
		if a == nil {
			return nil, errNotFound("activity entry", fmt.Sprint(seq))
		}
		s.Earliest, s.Latest = min(s.Earliest, a.At), max(s.Latest, a.At)
		if key := segmentsOfKey(a.Object) + number64(c.Last); !d.has(inSegments, key) && d.hasFax(a.Object) {
			d.mark(inSegments, key)
		}
		if isRewind(*a) || a.What == whatResumed {
			d.store(inSegments, rewindBySeq+number64(seq), a)
		}
		d.delete(inActivity, number64(seq))
	}
	previous := load[Segment](d, inSegments, segmentKey(c.First-1))
	if previous == nil {
		previous = new(d.checkpoint())
	}
	s.Since = max(min(s.Latest, max(c.At, d.retentionClock())), previous.Since)
	d.store(inSegments, segmentKey(s.Last), s)
	if len(c.Filter) > 0 {
		d.put(inSegments, filterByLast+number64(s.Last), c.Filter)
	}
	d.refDocuments([]fax.Document{s.Document}, 1)
	return nil, nil
}

// HasFax reports whether a job or received fax has exactly the given ID.
func (l *Ledger) HasFax(id string) (bool, error) {
	return query(l.view, func(d *delta) bool { return d.hasFax(id) })
}

func (d *delta) hasFax(id string) bool {
	return id != "" && (d.has(inJobs, id) || d.has(inReceived, id))
}

// unindexSegments deletes the list of segments of a deleted fax.
func (d *delta) unindexSegments(id string) {
	for _, key := range d.keys(inSegments, segmentsOfKey(id)) {
		if !d.hasFax(id) { // a job and a received fax may share an id
			d.delete(inSegments, key)
		}
	}
}

// due returns the segments that c deletes.
func (c ExpireActivity) due(d *delta) (due []Segment) {
	if s := load[fax.ClusterSetting](d, inSettings, ActivityRetentionSetting); s == nil || s.Value != c.Period {
		return nil
	}
	before := c.Before
	for _, h := range all[fax.RetentionHold](d, inHolds) {
		before = min(before, d.heldSince(h))
	}
	if err := each(d.state, inSegments, segmentByLast, func(s Segment) bool {
		if s.Since < before {
			due = append(due, s)
		}
		return s.Since < before && len(due) < MaxPurge
	}); err != nil {
		d.fail(inSegments, segmentByLast, err)
	}
	return due
}

// heldSince returns the time of the first activity entry about a held fax or order.
func (d *delta) heldSince(h fax.RetentionHold) fax.Millis {
	since := h.At
	if f := load[receivedRecord](d, inReceived, h.Fax); f != nil {
		since = min(since, f.At)
	}
	for _, j := range append(d.jobsOf(h.Fax), load[jobRecord](d, inJobs, h.Fax)) {
		if j != nil {
			since = min(since, j.Submitted)
		}
	}
	return since
}

func (c ExpireActivity) apply(d *delta) (*fax.Job, error) {
	due := c.due(d)
	if len(due) == 0 {
		return nil, nil
	}
	for _, s := range due {
		d.delete(inSegments, segmentKey(s.Last))
		if key := filterByLast + number64(s.Last); d.has(inSegments, key) {
			d.delete(inSegments, key)
		}
		d.refDocuments([]fax.Document{s.Document}, -1)
	}
	last := due[len(due)-1]
	for _, key := range d.keys(inSegments, rewindBySeq) {
		if key <= rewindBySeq+number64(last.Last) {
			d.delete(inSegments, key)
		}
	}
	d.store(inMeta, keyCheckpoint, last)
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: activity.Expiry, Object: last.End, Detail: fmt.Sprintf("entries %d to %d", due[0].First, last.Last)})
	return nil, nil
}

// ExpiresActivity reports whether c would delete a segment.
func (l *Ledger) ExpiresActivity(c ExpireActivity) (expires bool, err error) {
	return query(l.view, func(d *delta) bool { return len(c.due(d)) > 0 })
}

// ActivityParts gives the boundaries between the parts of the activity record.
type ActivityParts struct {
	// Checkpoint is the last segment that has expired. If none has, its Last is 0 and its End is
	// activity.Start.
	Checkpoint Segment
	Archived   uint64 // the last entry that has left the ledger, or 0
}

// ActivityParts returns the current boundaries. Activity, WholeActivity, ActivityUpTo and
// FindActivity read only the entries after Archived.
func (l *Ledger) ActivityParts() (p ActivityParts, err error) {
	return query(l.view, func(d *delta) ActivityParts { return ActivityParts{d.checkpoint(), lastArchived(d.state)} })
}

// SegmentAt returns the segment that holds entry seq, or NotFound.
func (l *Ledger) SegmentAt(seq uint64) (s Segment, err error) {
	err = l.view(func(st state) error {
		if k, v := st.cursor(inSegments).Seek([]byte(segmentKey(seq))); hasPrefix(k, segmentByLast) {
			if err := unmarshal(v, &s); err != nil {
				return damaged(inSegments, string(k), err)
			}
		}
		if s.Last == 0 || s.First > seq {
			return fax.Errorf(fax.NotFound, "no segment of the activity record holds entry %d", seq)
		}
		return nil
	})
	return s, err
}

// SegmentFilter returns the ArchiveActivity.Filter of s, or nil.
func (l *Ledger) SegmentFilter(s Segment) ([]byte, error) {
	return query(l.view, func(d *delta) []byte { return slices.Clone(d.get(inSegments, filterByLast+number64(s.Last))) })
}

// SegmentsAbout returns, in ascending order, Segment.Last of each segment with an entry whose object
// is the stored fax id. The segments may have expired.
func (l *Ledger) SegmentsAbout(id string) (lasts []uint64, err error) {
	err = l.view(func(st state) error {
		for _, key := range newDelta(st, 0).keys(inSegments, segmentsOfKey(id)) {
			lasts = append(lasts, binary.BigEndian.Uint64([]byte(key[len(key)-8:])))
		}
		return nil
	})
	return lasts, err
}

// SegmentHashes is DocumentHashes for only the segments, oldest first.
func (s *Snapshot) SegmentHashes() (iter.Seq[string], error) {
	var hashes []string
	err := s.view(func(st state) error {
		return each(st, inSegments, segmentByLast, func(s Segment) bool {
			hashes = append(hashes, s.Document.Hash)
			return true
		})
	})
	return slices.Values(hashes), err
}
