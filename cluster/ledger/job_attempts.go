package ledger

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// resolveLost applies a node's late report on old.Lost[i], an attempt whose outcome was
// unknown. If the attempt sent the fax, the job becomes Done and any newer call is hung up. If
// it failed permanently, the job is not retried. If the job had already failed and the fax did
// not arrive, the sender is notified.
func (d *delta) resolveLost(old *jobRecord, i int, c Finish) (*fax.Job, error) {
	if err := checkPagesSent(old, c.Confirmed, c.Rejected); err != nil {
		return &old.Job, err
	}
	j := *old
	j.Lost = slices.Delete(slices.Clone(old.Lost), i, i+1)
	j.Updated = c.At
	j.advance(c.Confirmed, c.Rejected)
	sent := c.State == fax.Done && j.Fax.Pages > 0 && j.Confirmed >= j.Fax.Pages
	ending, tell := endings[c.State], false
	switch {
	case old.State == fax.Done:
	case sent && old.State.Running():
		if j.Reason == "" {
			j.Reason = clip(fmt.Sprintf("attempt %d at node %s has sent it", c.Attempt, c.Node), fax.MaxReason)
		}
	case sent:
		j.State, j.Reason, tell = fax.Done, "", true
	case old.State == fax.Queued && (c.State == fax.Undone || c.State == fax.Cancelled):
		j.State, j.Reason, tell = c.State, clip(c.Reason, fax.MaxReason), true
	case old.State == fax.Undone && c.Missed != "" && j.Last.Number == c.Attempt && old.Reason == old.Last.Reason:
		ending, tell = endings[fax.Undone], true
		j.Reason = clip(c.Missed, fax.MaxReason)
	case old.State == fax.Queued && c.strangerIf(c.State) != nil:
		j.State, j.Reason, j.Stranger, tell = fax.Held, clip(c.Reason, fax.MaxReason), c.Stranger, true
	}
	if j.Last.Number == c.Attempt {
		last := *old.Last
		last.Ended, last.Status = c.At, c.Status
		last.Reason, last.Remote = clip(c.Reason, fax.MaxReason), clip(c.Remote, fax.MaxName)
		if c.Details != "" {
			last.Details = clip(c.Details, fax.MaxTitle)
		}
		j.Last = &last
		if c.Calls != nil {
			j.Calls = c.Calls
		}
		if j.State == fax.Queued {
			j.Reason, j.NotBefore = last.Reason, c.NotBefore
		}
	}
	d.storeJob(old, &j)
	what := "end-learned"
	if tell {
		what = ending.what
	}
	d.recordCall(&j, stamp{"", c.Node, c.At}, what,
		fmt.Sprintf("%s, attempt %d, given up before, status %d, %d pages confirmed: %s", j.Number, c.Attempt, c.Status, j.Confirmed, c.Reason))
	if j.Confirmed > old.Confirmed {
		d.notifyOwner(&j, fax.EventPage, c.Node, "")
	}
	if tell {
		d.notifyOwner(&j, ending.tell, c.Node, j.Reason)
	}
	return &j.Job, nil
}

// apply revokes an attempt that has not started dialling. This is safe without a clock: a
// node dials only after its Progress command is committed, and that command is rejected
// after TakeBack.
func (c TakeBack) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	if err := checkAttempt(old, c.Attempt, c.Node); err != nil {
		return &old.Job, err
	}
	switch {
	case old.State != fax.Assigned:
		return &old.Job, fax.Errorf(fax.Conflict, "attempt %d of job %s is %s; it can be revoked only before dialling", c.Attempt, c.Job, old.State)
	case old.Alone != "":
		return &old.Job, fax.Errorf(fax.Conflict, "node %s accepted job %s without quorum and has not finished importing it", old.Alone, c.Job)
	case c.State != fax.Queued && c.State != fax.Undone:
		return &old.Job, fax.Errorf(fax.Invalid, "when an attempt is revoked before dialling, the job's new state must be queued or failed, not %.20q", c.State)
	}
	j, last := *old, *old.Last
	j.Last, j.State, j.Updated = &last, c.State, c.At
	last.Ended, last.Status, last.Reason = c.At, c.Status, clip(c.Reason, fax.MaxReason)
	j.Reason = last.Reason
	if old.Reason != "" { // a cancellation is pending
		j.State, j.Reason = fax.Cancelled, old.Reason
	}
	d.storeJob(old, &j)
	d.record(fax.Activity{At: c.At, Who: c.By, Node: c.By, What: "take-back", Object: j.ID,
		Detail: clip(fmt.Sprintf("%s, attempt %d, from node %s: %s", j.Number, c.Attempt, c.Node, last.Reason), maxDetail)})
	d.notifyOwner(&j, endings[j.State].tell, c.Node, j.Reason)
	return &j.Job, nil
}

// Expire fails a waiting job whose deadline (fax.Effort.Before) has passed. It fails with
// Conflict if the job is not waiting or another node may be sending it.
type Expire struct {
	Job    string     `msgpack:"j"`
	Reason string     `msgpack:"r"`
	Node   string     `msgpack:"d"`
	At     fax.Millis `msgpack:"t"`
}

func (c Expire) apply(d *delta) (*fax.Job, error) {
	old, err := d.job(c.Job)
	if err != nil {
		return nil, err
	}
	switch {
	case old.State != fax.Queued && old.State != fax.Held:
		return &old.Job, fax.RewordedErrorf(fax.Conflict, "job %s is %s; only a queued or held job can expire", c.Job, old.State)
	case old.Alone != "" && d.island != old.Alone, len(old.Asked) > 0:
		return &old.Job, fax.RewordedErrorf(fax.Conflict, "job %s cannot expire: another node may have sent it before its deadline", c.Job)
	case old.Effort.Deadline() == 0 || c.At < old.Effort.Deadline():
		return &old.Job, fax.RewordedErrorf(fax.Conflict, "job %s cannot expire: it has no deadline, or the deadline has not passed", c.Job)
	}
	j := *old
	j.State, j.Reason, j.Updated = fax.Undone, clip(c.Reason, fax.MaxReason), c.At
	d.storeJob(old, &j)
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "failed", Object: j.ID,
		Detail: clip(fmt.Sprintf("%s, too late after %d attempts, %d pages confirmed: %s", j.Number, j.Tries, j.Confirmed, j.Reason), maxDetail)})
	d.notifyOwner(&j, fax.EventFailed, c.Node, j.Reason)
	return &j.Job, nil
}

// dueKey returns the job's key in the deadline index, or "" if it is not waiting or has no
// deadline.
func (j *jobRecord) dueKey() string {
	if j == nil || j.State != fax.Queued && j.State != fax.Held || j.Effort.Deadline() == 0 {
		return ""
	}
	return number64(uint64(j.Effort.Deadline())) + j.ID
}

func (d *delta) indexDue(old, j *jobRecord) {
	from, to := old.dueKey(), j.dueKey()
	if from != "" && from != to {
		d.delete(inDue, from)
	}
	if to != "" {
		d.mark(inDue, to)
	}
}

// Overdue returns up to MaxList waiting jobs whose deadline has passed. next is the
// earliest future deadline, or 0 if none was found.
func (l *Ledger) Overdue(now fax.Millis) (late []fax.Job, next fax.Millis, err error) {
	err = l.view(func(st state) error {
		c := st.cursor(inDue)
		for k, _ := c.Seek(nil); k != nil && len(late) < MaxList; k, _ = c.Next() {
			j, err := readIn[jobRecord](st, inJobs, string(k[8:]))
			if err != nil {
				return err
			}
			if j.dueKey() != string(k) {
				continue // stale overlay entry
			}
			if next = j.Effort.Deadline(); next > now {
				return nil
			}
			late, next = append(late, j.Job), 0
		}
		return nil
	})
	return late, next, err
}

// checkPagesSent validates the confirmed and rejected pages that a command reports.
func checkPagesSent(j *jobRecord, confirmed int, rejected []fax.RejectedPage) error {
	if err := checkConfirmed(j, confirmed); err != nil || len(rejected) == 0 {
		return err
	}
	if len(rejected) > fax.MaxRejectedPages || confirmed+len(rejected) > j.Fax.Pages {
		return fax.Errorf(fax.Invalid, "job %s has %d pages; %d confirmed and %d rejected are too many", j.ID, j.Fax.Pages, confirmed, len(rejected))
	}
	last := 0
	for _, r := range rejected {
		if r.Page <= last || r.Page > j.Fax.Pages || r.Times < 0 {
			return fax.Errorf(fax.Invalid, "job %s has an invalid or out-of-order entry in its rejected pages: page %d, rejected %d times", j.ID, r.Page, r.Times)
		}
		last = r.Page
	}
	return nil
}

// behind reports whether the given confirmed and rejected pages show more progress than j has
// recorded. The counts only grow.
func (j *jobRecord) behind(confirmed int, rejected []fax.RejectedPage) bool {
	total := func(pages []fax.RejectedPage) (n int) {
		for _, r := range pages {
			n += r.Times
		}
		return n
	}
	return confirmed > j.Confirmed || confirmed == j.Confirmed && total(rejected) > total(j.Rejected)
}

// advance stores a node's report of confirmed and rejected pages, unless it is stale. The
// two values are meaningful only together, so both are replaced.
func (j *jobRecord) advance(confirmed int, rejected []fax.RejectedPage) {
	if j.behind(confirmed, rejected) {
		j.Confirmed, j.Rejected = confirmed, rejected
	}
}

// pendingAgain returns a failed job's rejected pages with their rejection counts reset, so
// that a resend tries them again.
func pendingAgain(rejected []fax.RejectedPage) (pages []fax.RejectedPage) {
	for _, r := range rejected {
		pages = append(pages, fax.RejectedPage{Page: r.Page})
	}
	return pages
}
