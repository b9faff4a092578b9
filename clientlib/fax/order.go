package fax

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// An order sends one document to several numbers. It creates one job per number, and each
// job succeeds or fails independently. A lookup by the order's ID returns a Job that
// summarizes the order (see OrderOf), so clients without support for orders can still show,
// wait for and cancel one.

// Limits on the number of recipients.
const (
	MaxOrder      = 10_000 // of one order
	MaxRecipients = 256    // in one protocol message or draft, and of an order before the fourth release
)

// Recipient is one recipient of a fax that goes to several numbers.
type Recipient struct {
	Number string `msgpack:"n"`
	// Name and Company appear on the recipient's cover page, unless the order's Cover sets
	// them.
	Name    string `msgpack:"a,omitempty"`
	Company string `msgpack:"c,omitempty"`
}

// Joined links a job to its order, a fax submitted to several numbers.
type Joined struct {
	Order string `msgpack:"o" json:"id"` // ID of the order, shared by all its jobs
	Of    int    `msgpack:"n" json:"of"` // number of jobs in the order, one per recipient
	// Each requests a notification for every job, not only for the end of the order.
	Each bool `msgpack:"e,omitempty" json:"-"`
}

// Large reports whether o is an order to more than ten numbers. Such an order takes turns with other
// faxes for the lines. o may be nil.
func (o *Joined) Large() bool { return o != nil && o.Of > 10 }

// JobIDs returns the ID prefix shared by all jobs of an order (a fax to several numbers):
// orderID followed by "x". Client-generated IDs never contain an x.
func JobIDs(orderID string) string { return orderID + "x" }

// JobID returns the ID of job i, counted from 0, of a fax to several numbers. The IDs sort by
// i.
func JobID(orderID string, i int) string {
	const lastDecimal, a00 = 999, 10 * 32 * 32
	if i >= lastDecimal { // "a00" and up in base 32: as short as "999", and sorted after it
		return JobIDs(orderID) + strconv.FormatInt(int64(a00+i-lastDecimal), 32)
	}
	return fmt.Sprintf("%s%03d", JobIDs(orderID), i+1)
}

// Tally counts the jobs of an order by state.
type Tally struct {
	Sent      int `msgpack:"s" json:"sent"`      // jobs with all pages confirmed
	Failed    int `msgpack:"f" json:"failed"`    // jobs that ended without success, excluding cancelled ones
	Cancelled int `msgpack:"c" json:"cancelled"` // jobs that a user stopped
	Waiting   int `msgpack:"w" json:"waiting"`   // jobs that have not ended
	Deleted   int `msgpack:"d" json:"deleted"`   // jobs that no longer exist
	// Resolved is the number of failed and cancelled jobs whose resend has arrived.
	Resolved int `msgpack:"r,omitempty" json:"resolved,omitempty"`
}

// String returns the nonzero counts, such as "sent 2, failed 1".
func (t Tally) String() string {
	var parts []string
	for _, p := range [...]struct {
		what string
		n    int
	}{{"sent", t.Sent}, {"failed", t.Failed}, {"cancelled", t.Cancelled}, {"arrived after resending", t.Resolved}, {"waiting", t.Waiting}, {"deleted", t.Deleted}} {
		if p.n > 0 {
			parts = append(parts, fmt.Sprintf("%s %d", p.what, p.n))
		}
	}
	return strings.Join(parts, ", ")
}

// TallyOf counts by state the jobs of one fax to several numbers. The slice must not be empty.
func TallyOf(jobs []Job) (t Tally) {
	for i := range jobs {
		if jobs[i].Resolved() {
			t.Resolved++
		}
		switch s := jobs[i].State; {
		case s == Done:
			t.Sent++
		case s == Undone:
			t.Failed++
		case s == Cancelled:
			t.Cancelled++
		default:
			t.Waiting++
		}
	}
	t.Deleted = max(0, jobs[0].Order.Of-len(jobs))
	return t
}

// OrderOf returns a Job value that summarizes the jobs of one order (a fax to several
// numbers). jobs must not be empty. The order is pending while any job is pending; after
// that it has failed if any job has failed.
func OrderOf(jobs []Job) Job {
	o, t := jobs[0], TallyOf(jobs)
	o.ID, o.Number, o.To, o.Site = o.Order.Order, Numbers(o.Order.Of), "", ""
	o.Tally, o.Last, o.Calls, o.ReceivedAs, o.Tries, o.Confirmed, o.Unseen, o.Asked = &t, nil, nil, "", 0, 0, false, nil
	o.State, o.Reason, o.ReasonCode, o.Waits, o.NotBefore = orderState(jobs, t), t.String(), nil, "", 0
	o.Stranger, o.Resent, o.ResendOf, o.FirstSubmitted = blockingStranger(jobs), resentOf(jobs), "", 0
	o.Rejected = nil
	for i, waiting := 0, false; i < len(jobs); i++ {
		j := &jobs[i]
		o.Tries, o.Updated, o.Unseen = o.Tries+j.Tries, max(o.Updated, j.Updated), o.Unseen || j.Unseen
		if !j.State.Ended() && (!waiting || j.NotBefore < o.NotBefore) {
			o.NotBefore, waiting = j.NotBefore, true
		}
		if o.Waits == "" {
			o.Waits = j.Waits
		}
		o.Alone, o.CutOff = cmp.Or(o.Alone, j.Alone), cmp.Or(o.CutOff, j.CutOff)
		if j.Copies != 0 {
			o.Copies = min(o.Copies, j.Copies)
		}
		for _, node := range j.Asked {
			if !slices.Contains(o.Asked, node) && len(o.Asked) < MaxAsked {
				o.Asked = append(o.Asked, node)
			}
		}
	}
	if o.State == Done {
		o.Confirmed = o.Fax.Pages
	}
	return o
}

// blockingStranger returns the unexpected fax machine that caused the first pending job to be put
// on hold. It returns nil unless all pending jobs are on hold because such a machine answered.
func blockingStranger(jobs []Job) (first *Stranger) {
	for i := range jobs {
		switch j := &jobs[i]; {
		case j.State.Ended():
		case j.Stranger == nil:
			return nil
		case first == nil:
			first = j.Stranger
		}
	}
	return first
}

// Numbers returns the text that lists show as the recipient of a fax to n numbers, such as "3
// numbers".
func Numbers(n int) string {
	if n == 1 {
		return "1 number"
	}
	return fmt.Sprintf("%d numbers", n)
}

func orderState(jobs []Job, t Tally) State {
	if t.Waiting > 0 {
		held := 0
		for i := range jobs {
			switch {
			case jobs[i].State.Running():
				return Sending
			case jobs[i].State == Held:
				held++
			}
		}
		if held == t.Waiting {
			return Held
		}
		return Queued
	}
	return t.Ended()
}

// Ended returns the overall state of a fax to several numbers once all its jobs have finished.
func (t Tally) Ended() State {
	switch {
	case t.Failed > 0:
		return Undone
	case t.Cancelled > 0:
		return Cancelled
	}
	return Done
}
