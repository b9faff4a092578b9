package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Keys of the meta bucket.
const (
	keyReaders  = "readers"  // readersRecord; present once faxes are queued for reading
	keyBackfill = "backfill" // backfillRecord
)

// readersRecord lists the nodes that read faxes. It may include removed nodes.
type readersRecord struct {
	OCR   []string `msgpack:"o"`
	Codes []string `msgpack:"c"` // nodes without OCR
}

// OfferReading records what a node can read. If neither field is set, the node reads nothing.
type OfferReading struct {
	Node  string `msgpack:"d"`
	Codes bool   `msgpack:"c,omitempty"`
	OCR   bool   `msgpack:"o,omitempty"` // text as well as bar codes
}

func (c OfferReading) apply(d *delta) (*fax.Job, error) {
	if !d.has(inNodes, c.Node) {
		return nil, fax.Errorf(fax.NotFound, "there is no node %.80q", c.Node)
	}
	p := d.readingProgress()
	update := func(nodes []string, include bool) []string {
		nodes = slices.DeleteFunc(nodes, func(n string) bool { return n == c.Node })
		if include {
			nodes = append(nodes, c.Node)
		}
		slices.Sort(nodes)
		return nodes
	}
	d.store(inMeta, keyReaders, readersRecord{update(p.OCRNodes, c.OCR), update(p.CodeNodes, c.Codes && !c.OCR)})
	return nil, nil
}

// readingProgress returns a fax.ReadingProgress in which only the nodes are set.
func (d *delta) readingProgress() (p fax.ReadingProgress) {
	if r := load[readersRecord](d, inMeta, keyReaders); r != nil {
		removed := func(node string) bool { return !d.has(inNodes, node) }
		p.OCRNodes, p.CodeNodes = slices.DeleteFunc(r.OCR, removed), slices.DeleteFunc(r.Codes, removed)
	}
	return p
}

// Readers returns the nodes that read text and bar codes, and those that read only bar codes.
func (l *Ledger) Readers() (ocr, codes []string, err error) {
	err = inspect(l.view, func(d *delta) {
		p := d.readingProgress()
		ocr, codes = p.OCRNodes, p.CodeNodes
	})
	return ocr, codes, err
}

// ReadingOf returns the stored reading of a received fax or job, which is nil if there is none, and
// whether the fax waits in the reading queue. A queued fax may have a reading of its bar codes, or one
// from before a page was turned. A retry of failed pages does not count.
func (l *Ledger) ReadingOf(id string) (reading *fax.Document, queued bool, err error) {
	waits := func(u *Unread) bool { return u != nil && !u.Retrying() }
	err = inspect(l.view, func(d *delta) {
		if f := load[receivedRecord](d, inReceived, id); f != nil {
			reading, queued = f.Reading, waits(d.unread(id, true))
		} else if j := load[jobRecord](d, inJobs, id); j != nil {
			reading, queued = j.Reading, waits(d.unread(id, false))
		}
	})
	return reading, queued, err
}

// backfillBatch is the number of faxes that one ReadExisting examines.
const backfillBatch = 500

// backfillRecord is the position of the pass over all faxes: first the received ones, then the jobs.
type backfillRecord struct {
	After    string `msgpack:"a"` // ID of the last examined fax
	InJobs   bool   `msgpack:"j"`
	Ended    bool   `msgpack:"e"`
	Total    int    `msgpack:"n"`
	Examined int    `msgpack:"x"`
}

// ReadExisting starts a pass that queues every received and sent fax which lacks a reading, or lacks
// text that a node can now read. It queues one batch; the readers continue the pass when they are idle.
type ReadExisting struct {
	Continue bool       `msgpack:"c,omitempty"`
	By       string     `msgpack:"b"`
	Node     string     `msgpack:"d"`
	At       fax.Millis `msgpack:"t"`
}

func (c ReadExisting) apply(d *delta) (*fax.Job, error) {
	readers, b := d.readingProgress(), load[backfillRecord](d, inMeta, keyBackfill)
	switch {
	case len(readers.OCRNodes)+len(readers.CodeNodes) == 0:
		return nil, fax.Errorf(fax.Conflict, "no node reads faxes: set [READING] ON=1 on at least one")
	case !c.Continue:
		b = &backfillRecord{Total: d.size(inReceived, "") + d.size(inJobs, "")}
		d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "read-existing"})
	case b == nil:
		return nil, nil
	}
	queue := func(id string, pages fax.Document, reading *fax.Document, codesOnly bool) {
		// A document that was given up for lost has a value in inDocs.
		if reading == nil || len(d.get(inDocs, reading.Hash)) > 0 || codesOnly && len(readers.OCRNodes) > 0 {
			d.queueReading(Unread{Fax: id, Received: !b.InJobs, Lane: LaneExisting, Since: c.At, HasCodes: reading != nil}, pages)
		}
	}
	for n := 0; n < backfillBatch && !b.Ended; n++ {
		in := inReceived
		if b.InJobs {
			in = inJobs
		}
		key, _ := d.state.cursor(in).Seek([]byte(b.After + "\x00"))
		b.After = string(key)
		if key == nil {
			b.Ended, b.InJobs = b.InJobs, true
			continue
		}
		b.Examined++
		if !b.InJobs {
			if f := load[receivedRecord](d, in, b.After); f != nil {
				queue(f.ID, f.Fax, f.Reading, f.CodesOnly)
			}
		} else if j := load[jobRecord](d, in, b.After); j != nil && j.State == fax.Done {
			queue(j.ID, j.Fax, j.Reading, j.CodesOnly)
		}
	}
	d.store(inMeta, keyBackfill, *b)
	return nil, nil
}

// BackfillDue reports whether a pass over the existing faxes has more batches, and room for one.
func (l *Ledger) BackfillDue() (due bool, err error) {
	err = inspect(l.view, func(d *delta) {
		b := load[backfillRecord](d, inMeta, keyBackfill)
		due = b != nil && !b.Ended && d.size(inUnread, string(LaneExisting)) < backfillBatch
	})
	return due, err
}

// ReadingProgress returns the state of the reading queue.
func (l *Ledger) ReadingProgress() (p fax.ReadingProgress, err error) {
	err = inspect(l.view, func(d *delta) {
		p = d.readingProgress()
		p.Pending = d.size(inUnread, string(LaneRouting)) + d.size(inUnread, string(LaneNew))
		queued := d.size(inUnread, string(LaneExisting))
		if b := load[backfillRecord](d, inMeta, keyBackfill); b != nil {
			p.Existing = max(b.Total, b.Examined)
			if b.Ended { // faxes arrive and expire during the pass
				p.Existing = b.Examined
			}
			p.Running, p.Done = !b.Ended, max(b.Examined-queued, 0)
		}
		p.Running, p.Existing = p.Running || queued > 0, max(p.Existing, queued) // imported faxes belong to no pass
	})
	return p, err
}
