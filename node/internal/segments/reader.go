package segments

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// fetchTimeout limits the wait for a segment from another node. The transfer continues afterwards.
const fetchTimeout = 10 * time.Second

// errLost is wrapped by the error about a segment that no node has.
var errLost = errors.New("no node has an intact copy")

// Documents is the store of the segments. The error for a document that no node has is Gone.
type Documents interface {
	Open(ctx context.Context, hash string) (io.ReadCloser, error)
}

// A Reader reads the whole activity record. A request that needs a segment which cannot be read
// fails with Unavailable, but a search reports a lost segment as an activity.Gap and continues. It
// is safe for concurrent use.
type Reader struct {
	Ledger    *ledger.Ledger
	Documents Documents

	recent atomic.Pointer[loaded] // the pages of a search or export come from the same segment
}

type loaded struct {
	hash    string
	entries []fax.Activity
}

// load returns the entries of s, which the caller must not modify.
func (r *Reader) load(ctx context.Context, s ledger.Segment) ([]fax.Activity, error) {
	if l := r.recent.Load(); l != nil && l.hash == s.Document.Hash {
		return l.entries, nil
	}
	data, err := r.fetch(ctx, s)
	if err != nil {
		return nil, err
	}
	entries, err := decode(bytes.NewReader(data), s)
	if err != nil {
		from, until := dates(s)
		return nil, fmt.Errorf(
			"%w (%v)",
			fax.Errorf(fax.Unavailable,
				"the archived entries %d to %d of the activity record (%s to %s) are damaged on this node; "+
					"retry later, or at another node",
				s.First, s.Last, from, until),
			err,
		)
	}
	r.recent.Store(&loaded{s.Document.Hash, entries})
	return entries, nil
}

// fetch returns the document of s.
func (r *Reader) fetch(ctx context.Context, s ledger.Segment) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	from, until := dates(s)
	data, err := r.read(ctx, s.Document.Hash)
	if err != nil && r.isLost(s, err) {
		return nil, fmt.Errorf(
			"%w (%w)",
			fax.Errorf(fax.Unavailable, "entries %d to %d of the activity record (%s to %s) are lost; "+
				"restore them with faxmeshd missing, or stop before entry %d and continue after entry %d",
				s.First, s.Last, from, until, s.First, s.Last),
			errLost,
		)
	} else if err != nil {
		return nil, fmt.Errorf(
			"%w (%v)",
			fax.Errorf(fax.Unavailable, "entries %d to %d of the activity record (%s to %s) are archived, "+
				"and no reachable node has an intact copy; retry when all nodes are connected, or continue after entry %d",
				s.First, s.Last, from, until, s.Last),
			err,
		)
	}
	return data, nil
}

func dates(s ledger.Segment) (from, until string) {
	return s.Earliest.Time().UTC().Format(time.DateOnly), s.Latest.Time().UTC().Format(time.DateOnly)
}

// isLost reports whether s, which could not be read because of err, is on no node at all.
func (r *Reader) isLost(s ledger.Segment, err error) bool {
	givenUp, _ := r.Ledger.GivenUp(s.Document.Hash) // after an error, the loss is not certain
	return fax.KindOf(err) == fax.Gone || givenUp && fax.KindOf(err) == fax.NotFound
}

// gap returns the placeholder for the lost segment s. Its number is that of the segment's last entry
// in the direction of the search, so that it serves as a cursor.
func gap(s ledger.Segment, newestFirst bool) fax.Activity {
	a := fax.Activity{Seq: s.Last, At: s.Latest, Chain: s.End, What: activity.Gap,
		Detail: fmt.Sprintf("entries %d to %d are lost and were not searched", s.First, s.Last)}
	if newestFirst {
		a.Seq, a.Chain = s.First, ""
	}
	return a
}

// read returns a document. The store discards a copy that it cannot read to the end, so the second
// attempt gets another node's copy.
func (r *Reader) read(ctx context.Context, hash string) ([]byte, error) {
	for retried := false; ; retried = true {
		doc, err := r.Documents.Open(ctx, hash)
		if err != nil {
			return nil, err
		}
		data, err := io.ReadAll(doc)
		doc.Close()
		if err == nil || retried {
			return data, err
		}
	}
}

func errExpired(last uint64) error {
	return fax.Errorf(fax.Gone, "the entries of the activity record up to %d have outlived their retention period; continue after that entry", last)
}

// segmentAt returns the segment with the archived entry seq. The error is Gone if it has expired.
func (r *Reader) segmentAt(seq uint64) (ledger.Segment, error) {
	s, err := r.Ledger.SegmentAt(seq)
	if err != nil && fax.KindOf(err) == fax.NotFound {
		p, err := r.Ledger.ActivityParts()
		return s, cmp.Or(err, errExpired(p.Checkpoint.Last))
	}
	return s, err
}

// ChainAt returns the chain hash of entry seq, or activity.Start for 0. The error is NotFound if
// the record ends before seq, and Gone if the entry has expired and is not the checkpoint.
func (r *Reader) ChainAt(ctx context.Context, seq uint64) (string, error) {
	chain, missing := r.Ledger.ActivityUpTo(seq)
	if missing == nil || fax.KindOf(missing) != fax.NotFound {
		return chain, missing
	}
	switch p, err := r.Ledger.ActivityParts(); {
	case err != nil || seq > p.Archived:
		return "", cmp.Or(err, missing)
	case seq == p.Checkpoint.Last:
		return p.Checkpoint.End, nil
	}
	s, err := r.segmentAt(seq)
	if err != nil || seq == s.Last {
		return s.End, err
	}
	entries, err := r.load(ctx, s)
	if err != nil {
		return "", err
	}
	return entries[seq-s.First].Chain, nil
}

// Find is ledger.FindActivity for the whole record. If f.After is 0, the search starts after the
// expired entries; if it is an expired entry, an oldest-first search fails with Gone. The matches
// before an unreadable segment are returned first, and the search that resumes there fails.
func (r *Reader) Find(ctx context.Context, f fax.ActivityFilter) (entries []fax.Activity, resumeSeq uint64, err error) {
	if f.Limit <= 0 || f.Limit > ledger.MaxList {
		f.Limit = ledger.MaxList
	}
	for {
		before, err := r.Ledger.ActivityParts()
		if err != nil {
			return nil, 0, err
		}
		s := search{Reader: r, filter: f, parts: before}
		if f.Newest {
			err = s.backward(ctx)
		} else {
			err = s.forward(ctx)
		}
		switch after, failed := r.Ledger.ActivityParts(); {
		case failed != nil || ctx.Err() != nil:
			return nil, 0, cmp.Or(failed, ctx.Err())
		case after != before: // entries have moved during the search
		case err != nil && len(s.found) == 0:
			return nil, 0, err
		default:
			return s.found, s.resume, nil
		}
	}
}

// search is the state of one Find.
type search struct {
	*Reader
	filter   fax.ActivityFilter
	parts    ledger.ActivityParts
	found    []fax.Activity
	resume   uint64 // the last entry examined; 0 once the search is complete
	examined int    // entries in segments
}

func (s *search) full() bool { return len(s.found) == s.filter.Limit || s.examined >= ledger.MaxSearch }

func (s *search) forward(ctx context.Context) error {
	f, expired := s.filter, s.parts.Checkpoint.Last
	if f.After != 0 && f.After < expired {
		return errExpired(expired)
	}
	for s.resume = max(f.After, expired); s.resume < s.parts.Archived && (f.Before == 0 || s.resume+1 < f.Before); {
		if err := s.segment(ctx, s.resume+1); err != nil || s.full() {
			return err
		}
	}
	f.Limit -= len(s.found)
	entries, resume, err := s.Ledger.FindActivity(f)
	if err == nil {
		s.found, s.resume = append(s.found, entries...), resume
	}
	return err
}

func (s *search) backward(ctx context.Context) (err error) {
	f := s.filter
	if s.found, s.resume, err = s.Ledger.FindActivity(f); err != nil || s.resume != 0 {
		if err != nil {
			s.found = nil
		}
		return err
	}
	for s.resume = min(cmp.Or(f.Before, math.MaxUint64), s.parts.Archived+1); s.resume-1 > max(f.After, s.parts.Checkpoint.Last); {
		if err := s.segment(ctx, s.resume-1); err != nil || s.full() {
			return err
		}
	}
	s.resume = 0
	return nil
}

// segment searches the segment that holds entry seq, from that entry on in the filter's direction.
func (s *search) segment(ctx context.Context, seq uint64) error {
	seg, err := s.segmentAt(seq)
	if err != nil {
		return err
	}
	f, step, end := s.filter, uint64(1), seg.Last
	if f.Newest {
		step, end = math.MaxUint64, seg.First // adding it subtracts 1
	}
	if seg.Latest < f.From || f.Until != 0 && seg.Earliest >= f.Until {
		s.resume = end
		return nil
	}
	entries, err := s.load(ctx, seg)
	if errors.Is(err, errLost) && !f.Vouched { // an export cannot have gaps
		s.found, s.resume = append(s.found, gap(seg, f.Newest)), end
		return nil
	} else if err != nil {
		return err
	}
	for s.examined += len(entries); s.resume != end && len(s.found) < f.Limit; seq += step {
		if a := entries[seq-seg.First]; seq > f.After && (f.Before == 0 || seq < f.Before) && ledger.MatchesActivity(f, a) {
			s.found = append(s.found, a)
		}
		s.resume = seq
	}
	return nil
}

// About yields the entries that concern the stored fax id, newest first. It reads only the
// segments that have such entries. If some have expired, it ends with an activity.Expiry.
func (r *Reader) About(ctx context.Context, id string) iter.Seq2[fax.Activity, error] {
	return func(yield func(fax.Activity, error) bool) {
		below := uint64(math.MaxUint64) // an entry may move into a segment after it was yielded
		emit := func(a fax.Activity) bool {
			if !activity.Concerns(a, id) || a.Seq >= below {
				return true
			}
			below = a.Seq
			return yield(a, nil)
		}
		if err := r.about(ctx, id, emit); err != nil {
			yield(fax.Activity{}, err)
		}
	}
}

// about passes emit a superset of About's entries, until emit returns false.
func (r *Reader) about(ctx context.Context, id string, emit func(fax.Activity) bool) error {
	for f, more := (fax.ActivityFilter{Object: id, Newest: true}), true; more; more = f.Before != 0 {
		entries, next, err := r.Ledger.FindActivity(f)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		for _, a := range entries {
			if !emit(a) {
				return nil
			}
		}
		f.Before = next
	}
	lasts, err := r.segmentsAbout(id)
	if err != nil {
		return err
	}
	for _, last := range slices.Backward(lasts) {
		s, err := r.Ledger.SegmentAt(last)
		if err != nil && fax.KindOf(err) == fax.NotFound {
			p, err := r.Ledger.ActivityParts()
			if err == nil {
				emit(fax.Activity{At: p.Checkpoint.Since, What: activity.Expiry, Object: id})
			}
			return err
		} else if err != nil {
			return err
		}
		entries, err := r.load(ctx, s)
		if errors.Is(err, errLost) {
			entries = []fax.Activity{gap(s, true)}
			entries[0].Object = id
		} else if err != nil {
			return err
		}
		for _, a := range slices.Backward(entries) {
			if !emit(a) {
				return nil
			}
		}
	}
	return nil
}

// segmentsAbout is like ledger.SegmentsAbout, but adds the later segments that only list the fax.
func (r *Reader) segmentsAbout(id string) ([]uint64, error) {
	lasts, err := r.Ledger.SegmentsAbout(id)
	if err != nil || len(lasts) == 0 {
		return nil, err
	}
	p, err := r.Ledger.ActivityParts()
	for s := (ledger.Segment{Last: max(lasts[0], p.Checkpoint.Last)}); s.Last < p.Archived && err == nil; {
		var f filter
		if s, err = r.segmentAt(s.Last + 1); err == nil {
			f, err = r.Ledger.SegmentFilter(s)
		}
		if len(f) > 0 && f.mayHave(id) {
			lasts = append(lasts, s.Last)
		}
	}
	slices.Sort(lasts)
	return slices.Compact(lasts), err
}
