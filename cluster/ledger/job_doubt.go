package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for a history that may have gone backwards.
type (
	// HoldInDoubt holds jobs that may have been sent or cancelled in a period that the ledger
	// lacks. A member's call in progress continues, but is not retried. A job that is held already
	// only gets the warning, so that releasing all jobs in doubt does not send it. Ended and
	// unknown jobs are skipped. The command is idempotent.
	HoldInDoubt struct {
		Jobs  []string   `msgpack:"j"`
		Since fax.Millis `msgpack:"s"` // start of the period
		Node  string     `msgpack:"d"`
		At    fax.Millis `msgpack:"t"`
	}
	// MarkArrived ends a job in doubt as sent, on a person's word. It confirms no page.
	MarkArrived struct {
		Job  string     `msgpack:"j"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// NoteRollback does for readers of events and of the activity record what a recovery does: it
	// keeps their cursors from passing over entries that reuse the numbers of lost ones.
	NoteRollback struct {
		Cause string     `msgpack:"c"`
		Node  string     `msgpack:"d"`
		At    fax.Millis `msgpack:"t"`
	}
)

// doubtPrefix starts the reason of a job that HoldInDoubt has held. The released command finds
// its own warning by this text, and must give the same result in every release.
const doubtPrefix = "held because it may have been sent or cancelled since "

// cancelledInDoubt ends the reason of such a job once it is cancelled.
// Its sender finds it among the failed faxes.
const cancelledInDoubt = "; it may have arrived earlier, so ask the recipient before you send it again"

func (c HoldInDoubt) apply(d *delta) (*fax.Job, error) {
	reason := fmt.Sprintf("%s%s, and the record of that may be lost; resume it if it was not", doubtPrefix, c.Since.Time().UTC().Format("2006-01-02 15:04 MST"))
	for _, id := range c.Jobs {
		old := load[jobRecord](d, inJobs, id)
		if old != nil && !old.State.Ended() && old.Doubt == "" && !(old.State == fax.Held && strings.HasPrefix(old.Reason, doubtPrefix)) {
			c.hold(d, old, reason)
		}
	}
	return nil, nil
}

func (c HoldInDoubt) hold(d *delta, old *jobRecord, reason string) {
	j := *old
	j.Doubt, j.Updated = reason, max(c.At, old.Updated)
	switch {
	case old.State == fax.Held && strings.HasPrefix(old.Reason, "held since the restore: "): // by release 0.5 or earlier
	case old.State == fax.Held:
		j.Doubt, j.Reason = "", clip(strings.TrimSuffix(reason+". "+old.Reason, ". "), fax.MaxReason)
	case old.State == fax.Assigned, old.State.Running() && !d.has(inNodes, old.Last.Node):
		last := *old.Last
		last.Ended, last.Reason = j.Updated, "the result of this attempt is not known"
		j.State, j.Last = fax.Queued, &last
		if len(j.Lost) < maxLost { // the node may still report it
			j.Lost = append(slices.Clone(j.Lost), lostAttempt{last.Number, last.Node})
		}
	}
	d.storeJob(old, &j)
	if j.State != old.State {
		d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "hold", Object: j.ID, Detail: j.Reason})
		d.notifyOwner(&j, fax.EventHeld, c.Node, j.Reason)
	}
}

// holdIfInDoubt keeps a job in doubt out of the queue until a person resumes it. old is its
// previous version, or nil.
func (j *jobRecord) holdIfInDoubt(old *jobRecord) {
	switch {
	case j.Doubt == "":
	case old != nil && old.State == fax.Held && j.State == fax.Cancelled:
		j.Doubt, j.Reason = "", clip(j.Reason+cancelledInDoubt, fax.MaxReason)
	case old == nil || j.State.Ended():
		j.Doubt = ""
	case j.State == fax.Queued && old.State == fax.Held:
		j.Doubt, j.Reason = "", ""
	case j.State == fax.Queued:
		j.State, j.Reason = fax.Held, clip(strings.TrimSuffix(j.Doubt+". "+j.Reason, ". "), fax.MaxReason)
	}
}

func (c MarkArrived) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	if old.State != fax.Held || old.Doubt == "" {
		return &old.Job, fax.Errorf(fax.Conflict, "job %s is %s already", c.Job, old.State)
	}
	j, reason := *old, fax.MarkedArrived.With()
	j.State, j.Reason, j.ReasonCode, j.Stranger, j.Updated = fax.Done, reason.String(), reason, nil, c.At
	d.storeJob(old, &j)
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "mark-arrived", Object: j.ID})
	d.notifyOwner(&j, fax.EventSent, c.Node, j.Reason)
	return &j.Job, nil
}

func (c NoteRollback) apply(d *delta) (*fax.Job, error) {
	d.put(inMeta, keyEra, []byte(number64(d.number(inMeta, keyEra)+1)))
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "recover", Object: c.Node, Detail: c.Cause})
	return SkipEventNumbers{At: c.At}.apply(d)
}

// InDoubt reports whether HoldInDoubt has held a job, and nobody has resumed or cancelled it since.
func (l *Ledger) InDoubt(id string) (bool, error) {
	j, err := read[jobRecord](l, inJobs, id, "job", id)
	return err == nil && j.Doubt != "" && j.State == fax.Held, err
}

// ActivityMark identifies an entry of the activity record. Unlike the hashes of the log, the
// entries outlast a restart, so two ledgers can find out after weeks whether one continues the
// other. The mark omits the entry's text, in which releases have differed.
type ActivityMark struct {
	Seq uint64     `json:"seq"`
	At  fax.Millis `json:"at"`
}

// ActivityMark returns the mark of the committed entry seq, or of the last entry if seq is 0. At is 0
// if the entry is archived or does not exist.
func (l *Ledger) ActivityMark(seq uint64) (m ActivityMark, err error) {
	err = l.viewCommitted(func(st state) error {
		d := newDelta(st, 0)
		m.Seq = seq
		if seq == 0 {
			m.Seq = d.activityHead().seq
		}
		if a := load[fax.Activity](d, inActivity, number64(m.Seq)); a != nil {
			m.At = a.At
		}
		return d.fault
	})
	return m, err
}
