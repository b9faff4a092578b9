package ledger

import (
	"bytes"
	"crypto/sha256"
	"iter"
	"math"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Deleting a fax removes its own records. Other records quote it: events, deliveries, the stored
// results of commands and its tombstone. No index leads from a fax to these traces, so the leader
// searches for them afterwards and commits EraseTraces. The search also finds the traces of faxes
// that an earlier release has deleted.

// EraseTraces removes the text of deleted faxes from the listed records. It checks each record
// again, and skips those without such text. It changes no key that the state digest covers.
type EraseTraces struct {
	Records []trace `msgpack:"r"`
}

// trace is the place of a record that quotes a deleted fax.
type trace struct {
	In  bucket `msgpack:"b"`
	Key []byte `msgpack:"k"`
}

// Limits on the search for traces.
const (
	maxTraces  = 64   // per command; keeps it below MaxCommand
	tracesStep = 1024 // records examined per transaction
)

// tracedBuckets lists the buckets that eraseTrace handles. The tombstones come last.
var tracedBuckets = []bucket{inEvents, inDeliveries, inDelivered, inOnce, inDeleted}

func (c EraseTraces) apply(d *delta) (*fax.Job, error) {
	d.state.seen = nil // a rewritten event is not announced again
	for _, t := range c.Records {
		d.eraseTrace(t.In, string(t.Key))
	}
	return nil, nil
}

// eraseTrace removes the text of deleted faxes from one record. It writes nothing if there is none.
func (d *delta) eraseTrace(in bucket, key string) {
	switch in {
	case inEvents:
		d.eraseEvent(key)
	case inDeliveries, inDelivered:
		d.eraseDelivery(in, key)
	case inOnce:
		d.eraseResult(key)
	case inDeleted:
		d.hashKey(key)
	}
}

// tombstoneOf returns the tombstone of the fax or whole order that e is about, or nil.
func (d *delta) tombstoneOf(e fax.Event) *deletedRecord {
	if e.Fax == "" {
		return nil
	}
	refs := []string{refJob + e.Fax, refReceived + e.Fax}
	if e.Of > 0 && len(d.keys(inJobs, fax.JobIDs(e.Fax))) == 0 {
		refs = append(refs, refJob+fax.JobID(e.Fax, 0))
	}
	for _, ref := range refs {
		if was := load[deletedRecord](d, inDeleted, ref); was != nil {
			return was
		}
	}
	return nil
}

// eraseEvent deletes an event about a deleted fax. A recent event stays without its number and
// text, because a client may still wait for the outcome. The notice of the deletion stays whole.
func (d *delta) eraseEvent(key string) {
	e := load[fax.Event](d, inEvents, key)
	if e == nil || e.Kind == fax.EventDeleted {
		return
	}
	switch was := d.tombstoneOf(*e); {
	case was != nil && was.At-e.At >= day, d.announcesFormerDraft(*e):
		d.delete(inEvents, key)
	case was != nil && e.Number+e.Text != "":
		e.Number, e.Text = "", ""
		d.store(inEvents, key, e)
	}
}

// announcesFormerDraft reports whether e is a PutDraft.Message whose draft has been sent or
// discarded. Such a message has no ID, and quotes the name that became the fax's title.
func (d *delta) announcesFormerDraft(e fax.Event) bool {
	if e.Kind != fax.EventMessage || e.By != printerName {
		return false
	}
	named := func(doc fax.DraftDocument) bool { return strings.Contains(e.Text, `"`+doc.Name+`"`) }
	return !slices.ContainsFunc(d.keys(inDrafts, d.owner(e.Account).prefix()), func(key string) bool {
		r := load[draftRecord](d, inDrafts, key)
		return r != nil && slices.ContainsFunc(r.Draft.Documents, named)
	})
}

// eraseDelivery removes the text from the delivery of an event about a deleted fax, and the number
// once the delivery has ended.
func (d *delta) eraseDelivery(in bucket, key string) {
	e := load[fax.Delivery](d, in, key)
	if e == nil || d.tombstoneOf(e.Event) == nil {
		return
	}
	before := e.Event
	if e.Event.Kind != fax.EventChanged { // whose text is only the reason
		e.Event.Text = ""
	}
	if e.Ended != 0 {
		e.Event.Number = ""
	}
	if e.Event != before {
		d.store(in, key, e)
	}
}

// eraseResult removes the sender's text from the copy of a deleted job in a stored Result.
func (d *delta) eraseResult(key string) {
	r := load[Result](d, inOnce, key)
	if r == nil || r.Job == nil || !d.has(inDeleted, refJob+r.Job.ID) {
		return
	}
	j := r.Job
	if j.Title+j.Reason+j.Callback+j.Subaddress != "" || len(j.Labels)+len(j.Notes) > 0 || j.Cover != nil {
		j.Title, j.Reason, j.Callback, j.Subaddress, j.Labels, j.Notes, j.Cover, j.ReasonCode = "", "", "", "", nil, nil, nil, nil
		d.store(inOnce, key, r)
	}
}

// hashKey replaces the idempotency key in a tombstone with its hash.
func (d *delta) hashKey(ref string) {
	if was := load[deletedRecord](d, inDeleted, ref); was != nil && was.Key != nil && *was.Key != "" {
		was.Key, was.KeyHash = nil, was.hash(*was.Key)
		d.store(inDeleted, ref, was)
	}
}

func (was *deletedRecord) hash(key string) []byte {
	sum := sha256.Sum256([]byte(was.Owner.prefix() + number64(uint64(was.At)) + key))
	return sum[:16]
}

// hadOtherKey reports whether the deleted job is known to have had a different idempotency key.
func (was *deletedRecord) hadOtherKey(key string) bool {
	return otherKey(was.Key, key) || was.KeyHash != nil && !bytes.Equal(was.KeyHash, was.hash(key))
}

// addIfErased adds a record to c if erasing it in d changes it.
func (c *EraseTraces) addIfErased(d *delta, in bucket, key []byte) {
	writes := len(d.writes)
	d.eraseTrace(in, string(key))
	if len(d.writes) > writes {
		c.Records = append(c.Records, trace{in, bytes.Clone(key)})
	}
}

// findTraces examines some records of a bucket, starting at the key from. It returns the key at
// which to continue, or nil at the end of the bucket.
func findTraces(st state, in bucket, from []byte) (found EraseTraces, next []byte, err error) {
	d, c := newDelta(st, 0), st.cursor(in)
	k, _ := c.Seek(from)
	for n := 0; k != nil && n < tracesStep && len(found.Records) < maxTraces; k, _ = c.Next() {
		found.addIfErased(d, in, k)
		n++
	}
	return found, bytes.Clone(k), d.fault
}

// tracesIn is Traces for some buckets of the state that view reads.
func tracesIn(view func(func(state) error) error, buckets []bucket) iter.Seq2[EraseTraces, error] {
	return func(yield func(EraseTraces, error) bool) {
		for _, in := range buckets {
			for from := []byte{}; from != nil; {
				var found EraseTraces
				err := view(func(st state) (err error) {
					found, from, err = findTraces(st, in, from)
					return err
				})
				if !yield(found, err) || err != nil {
					return
				}
			}
		}
	}
}

// Traces searches the committed state for the text of deleted faxes. For each part of the state
// it yields the command that erases the text there, whose Records may be empty. It holds no
// transaction while yielding.
func (l *Ledger) Traces() iter.Seq2[EraseTraces, error] {
	return tracesIn(l.viewCommitted, tracedBuckets)
}

// TracesSince is like Traces for a caller that has erased all traces at a DeletionVersion. Of the
// tombstones, which are many, it examines only the newer ones if they are known.
func (l *Ledger) TracesSince(version uint64) iter.Seq2[EraseTraces, error] {
	refs, _, ok := l.tombstones.since(version)
	if !ok {
		return l.Traces()
	}
	return func(yield func(EraseTraces, error) bool) {
		for part := range slices.Chunk(refs, maxTraces) {
			var found EraseTraces
			err := l.viewCommitted(func(st state) error {
				d := newDelta(st, 0)
				for _, ref := range part {
					found.addIfErased(d, inDeleted, []byte(ref))
				}
				return d.fault
			})
			if !yield(found, err) || err != nil {
				return
			}
		}
		tracesIn(l.viewCommitted, tracedBuckets[:len(tracedBuckets)-1])(yield)
	}
}

// hasTombstones reports whether a fax or a segment of the activity record has ever been deleted.
func hasTombstones(st state) bool {
	first, _ := st.cursor(inDeleted).Seek(nil)
	return first != nil || st.get(inMeta, []byte(keyHorizon)) != nil || st.get(inMeta, []byte(keyCheckpoint)) != nil
}

// AnyDeleted reports whether a fax or a segment of the activity record has ever been deleted. It
// returns false after a read error.
func (l *Ledger) AnyDeleted() (deleted bool) {
	_ = l.viewCommitted(func(st state) error { // the ledger reports its own damage
		deleted = hasTombstones(st)
		return nil
	})
	return deleted
}

// DeletionVersion returns a number that changes whenever faxes may have been deleted.
func (l *Ledger) DeletionVersion() uint64 {
	_, version, _ := l.tombstones.since(math.MaxUint64)
	return version
}
