package segments

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A Collector picks a few entries out of the whole record. What it wants may depend on what it has.
type Collector interface {
	// WantsSegment reports whether to read a segment with the given time range.
	WantsSegment(earliest, latest fax.Millis, mayConcern func(faxID string) bool) bool
	// Wants reports whether to decode an entry.
	Wants(activity.Preview) bool
	// Add receives the wanted entries, and some others.
	Add(fax.Activity)
}

// Scan offers the record to c, oldest first. A wanted segment that is lost becomes an activity.Gap.
func (r *Reader) Scan(ctx context.Context, c Collector) error {
	end, _, err := r.Ledger.ActivityEnd()
	for seq := uint64(0); seq < end && err == nil; err = cmp.Or(err, ctx.Err()) {
		seq, err = r.scanAfter(ctx, seq, c)
	}
	return err
}

// scanAfter offers c some of the entries after seq, and returns the number of the last one.
func (r *Reader) scanAfter(ctx context.Context, seq uint64, c Collector) (uint64, error) {
	if last, err := r.Ledger.ScanActivity(seq, c.Wants, c.Add); last > seq || err != nil {
		return last, err
	}
	if p, err := r.Ledger.ActivityParts(); seq < p.Checkpoint.Last || err != nil {
		return p.Checkpoint.Last, err
	}
	s, err := r.segmentAt(seq + 1)
	if err != nil {
		return 0, err
	}
	f, err := r.Ledger.SegmentFilter(s)
	if err != nil || !c.WantsSegment(s.Earliest, s.Latest, filter(f).mayHave) {
		return s.Last, err
	}
	data, err := r.fetch(ctx, s)
	if errors.Is(err, errLost) {
		c.Add(gap(s, false))
		return s.Last, nil
	} else if err != nil {
		return 0, err
	}
	return s.Last, scanSegment(data, seq, c)
}

// scanSegment offers c the entries of a segment that follow afterSeq. Unlike decode, it does not
// verify them: the store has checked the document against its hash in the ledger.
func scanSegment(data []byte, afterSeq uint64, c Collector) error {
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return err
	}
	lines := bufio.NewScanner(z)
	lines.Buffer(nil, maxLine)
	lines.Scan() // the header
	for lines.Scan() {
		if p, ok := preview(lines.Bytes()); ok && !c.Wants(p) {
			continue
		}
		line, values, err := cutValues(lines.Bytes())
		a := fax.Activity{Values: values}
		if err := cmp.Or(err, json.Unmarshal(line, &a)); err != nil {
			return err
		}
		if a.Seq > afterSeq {
			c.Add(a)
		}
	}
	return lines.Err()
}

// preview splits a line of an export, whose form is canonical. It fails if the line has an escape.
func preview(line []byte) (p activity.Preview, ok bool) {
	ok = bytes.IndexByte(line, '\\') < 0
	next := func(key string) (value []byte) {
		_, line, _ = bytes.Cut(line, []byte(key))
		value, line, _ = bytes.Cut(line, []byte(`"`))
		return value
	}
	return activity.Preview{Who: next(`"who":"`), Node: next(`"node":"`), What: next(`"what":"`), Object: next(`"object":"`), Detail: next(`"detail":"`)}, ok
}
