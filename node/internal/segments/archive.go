// Package segments moves old entries of the activity record from the ledger into documents, and
// reads the record across both.
//
// A segment is a signed export of consecutive entries (package activity), compressed with gzip. The
// ledger references it like a fax's pages, so it is replicated, repaired and backed up with them.
// The values of an entry follow it on its line, after a tab.
package segments

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// maxStep is the longest time that old entries wait for a segment to fill.
const maxStep = 7 * 24 * time.Hour

// maxLine limits a line of a segment. It has room for the values of an entry about fax.MaxAssign people.
const maxLine = 1 << 20

// An Archiver writes segments.
type Archiver struct {
	Node, ClusterID string
	Certificate     func() tls.Certificate
	Ledger          *ledger.Ledger
	// Put stores a document, and returns an error unless it is durable on enough nodes.
	Put func(context.Context, io.Reader) (fax.Document, error)
}

// Next stores the next segment of the entries that are older than age, and returns the command that
// removes them from the ledger. The command is nil if no segment is due.
func (w Archiver) Next(ctx context.Context, now fax.Millis, age time.Duration) (ledger.Command, error) {
	entries, err := w.due(now, age)
	if err != nil || len(entries) == 0 {
		return nil, err
	}
	first, last := entries[0], entries[len(entries)-1]
	before, err := (&Reader{Ledger: w.Ledger}).ChainAt(ctx, first.Seq-1) // the end of a segment needs no document
	if err != nil {
		return nil, err
	}
	head, err := activity.Sign(fax.ActivityHead{Cluster: w.ClusterID, Node: w.Node, Made: now, First: first.Seq, Last: last.Seq, Before: before, End: last.Chain}, w.Certificate())
	if err != nil {
		return nil, err
	}
	var data bytes.Buffer
	if err := encode(&data, head, entries); err != nil {
		return nil, err
	}
	doc, err := w.Put(ctx, &data)
	if err != nil {
		return nil, fmt.Errorf("cannot store entries %d to %d: %w", first.Seq, last.Seq, err)
	}
	return ledger.ArchiveActivity{Document: doc, First: first.Seq, Last: last.Seq, End: last.Chain, Filter: newFilter(entries), At: now}, nil
}

// due returns the entries of the next segment: a full one, or else those that were old at the start
// of the current step, so that a quiet cluster does not write a segment every hour.
func (w Archiver) due(now fax.Millis, age time.Duration) (entries []fax.Activity, err error) {
	end, _, err := w.Ledger.ActivityEnd()
	if err != nil {
		return nil, err
	}
	old := now.Time().Add(-age)
	stepStart, partial := fax.At(old.Truncate(min(age/4, maxStep))), 0
	for a, err := range w.Ledger.WholeActivity() {
		if err != nil {
			return nil, err
		}
		misdated := a.At > now+fax.Millis(age.Milliseconds()) // must not delay the entries after it
		if a.Seq == end || a.At >= fax.At(old) && !misdated {
			break
		}
		if partial == len(entries) && (a.At < stepStart || misdated) {
			partial++
		}
		if entries = append(entries, a); len(entries) == ledger.MaxSegment {
			return entries, nil
		}
	}
	return entries[:partial], nil
}

// encode writes a segment. It fails if the entries break the hash chain.
func encode(w io.Writer, head fax.ActivityHead, entries []fax.Activity) error {
	var lines bytes.Buffer
	export, err := activity.NewWriter(&lines, head)
	if err != nil {
		return err
	}
	for _, a := range entries {
		if err := export.Add(a); err != nil {
			return err
		}
		if a.Values == nil {
			continue
		}
		lines.Bytes()[lines.Len()-1] = '\t' // in place of the line feed
		if err := json.NewEncoder(&lines).Encode(a.Values); err != nil {
			return err
		}
	}
	z := gzip.NewWriter(w)
	_, err = lines.WriteTo(z)
	return cmp.Or(err, z.Close())
}

// cutValues splits a line of a segment into the line of an export and the entry's values, if any.
func cutValues(line []byte) (exported []byte, values *fax.ActivityValues, err error) {
	exported, rest, found := bytes.Cut(line, []byte("\t"))
	if found {
		err = json.Unmarshal(rest, &values)
	}
	return exported, values, err
}

// decode reads the segment s, and verifies its signature, its hash chain and its place in the record.
func decode(r io.Reader, s ledger.Segment) (entries []fax.Activity, err error) {
	z, err := gzip.NewReader(r)
	if err != nil {
		return nil, err
	}
	var export bytes.Buffer
	var values []*fax.ActivityValues // by line, including the header
	lines := bufio.NewScanner(z)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		line, v, err := cutValues(lines.Bytes())
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(&export, "%s\n", line)
		values = append(values, v)
	}
	head, err := activity.Verify(&export, func(a fax.Activity) {
		a.Values = values[1+len(entries)]
		entries = append(entries, a)
	})
	if err := cmp.Or(lines.Err(), err); err != nil {
		return nil, err
	}
	if head.First != s.First || head.Last != s.Last || head.End != s.End {
		return nil, fmt.Errorf("it holds other entries, numbered %d to %d", head.First, head.Last)
	}
	return entries, nil
}
