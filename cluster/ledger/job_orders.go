package ledger

import (
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// An order sends one document to several numbers as independent jobs, linked only by
// fax.Job.Order. The ledger counts the ended jobs and notifies the sender once, when the
// last has ended.
type (
	// SubmitOrder atomically creates all jobs of an order, one for each recipient in To. It
	// is idempotent.
	SubmitOrder struct {
		Submit Submit         `msgpack:"s"` // Job.ID and Job.Order both hold the order's id
		To     []Leg          `msgpack:"t"`
		Faxes  []fax.Document `msgpack:"f,omitempty"` // rendered pages, if they differ between recipients

		Track     bool `msgpack:"k,omitempty"` // as in Resend, for the legs that have Again
		Duplicate bool `msgpack:"u,omitempty"` // as in Resend

		Staged *Stage `msgpack:"g,omitempty"` // replaces To and Faxes; see StageOrder
	}
	// Leg holds the fields specific to one job of an order.
	Leg struct {
		_msgpack struct{} `msgpack:",as_array"` //lint:ignore U1000 the encoder looks for it
		Number   string   // see Goal
		To       string
		Site     string
		Fax      int    // selects Faxes[Fax-1]; 0 for the pages of Submit.Job
		Again    string // id of the failed job that this one resends; see Resend
	}
	// DirectOrder holds, resumes, cancels (Direct) or edits (Change) every unfinished job
	// of an order that permits it. The Job field of Direct or Change is ignored. It fails
	// with Conflict if no job permits it.
	DirectOrder struct {
		Order  string     `msgpack:"o"`
		Direct *Direct    `msgpack:"d,omitempty"`
		Change *ChangeJob `msgpack:"c,omitempty"`
	}
)

// Alone extracts from a multi-recipient submission the Submit command for recipient i,
// counting from 0.
func (c SubmitOrder) Alone(i int) (Submit, error) {
	s, leg := c.Submit, c.To[i]
	s.Job.ID, s.Job.Number, s.Job.To, s.Job.Site = fax.JobID(c.Submit.Job.ID, i), leg.Number, leg.To, leg.Site
	s.Request = s.Request.forLeg(i)
	if s.Job.AnswerCode != "" {
		s.Job.AnswerCode = fax.AnswerCode(s.Job.AnswerCode, i)
	}
	if leg.Fax < 0 || leg.Fax > len(c.Faxes) {
		return s, fax.Errorf(fax.Invalid, "job %s refers to document %d, but the multi-recipient fax has only %d additional documents", s.Job.ID, leg.Fax, len(c.Faxes))
	}
	if leg.Fax > 0 {
		s.Job.Fax = c.Faxes[leg.Fax-1]
	}
	return s, nil
}

func (c SubmitOrder) apply(d *delta) (first *fax.Job, err error) {
	if c.Staged != nil {
		if c, err = c.unstage(d); err != nil {
			return nil, err
		}
	}
	o := c.Submit.Job.Order
	if len(c.To) == 0 || o == nil || o.Order != c.Submit.Job.ID || o.Of != len(c.To) {
		return nil, fax.Errorf(fax.Invalid, "order %.80q has a missing or inconsistent list of jobs", c.Submit.Job.ID)
	}
	for i := range c.To {
		s, err := c.Alone(i)
		if err != nil {
			return nil, err
		}
		var j *fax.Job
		if again := c.To[i].Again; again != "" {
			j, err = Resend{Of: again, Submit: s, Track: c.Track, Duplicate: c.Duplicate}.apply(d)
		} else {
			j, err = s.apply(d)
		}
		if err != nil {
			return nil, err
		}
		if first == nil {
			first = j
		}
	}
	return first, nil
}

func (c DirectOrder) apply(d *delta) (done *fax.Job, err error) {
	jobs := d.jobsOf(c.Order)
	switch {
	case len(jobs) == 0:
		return nil, fax.Errorf(fax.NotFound, "there is no order %.80q", c.Order)
	case (c.Direct == nil) == (c.Change == nil) || c.Change != nil && c.Change.Number != nil:
		return nil, fax.Errorf(fax.Invalid, "the numbers of a fax to several recipients cannot be changed; the fax can be held, resumed, cancelled or given another time or priority")
	}
	why := error(fax.Errorf(fax.Conflict, "all faxes of order %s have already ended", c.Order))
	for _, old := range jobs {
		if old.State.Ended() {
			continue
		}
		if old.Stranger != nil && c.Direct != nil && c.Direct.State == fax.Queued { // the sender must accept each station individually
			why = fax.Errorf(fax.Conflict, "fax %s is held because an unexpected fax machine answered: %s", old.ID, old.Reason)
			continue
		}
		var j *fax.Job
		if c.Direct != nil {
			one := *c.Direct
			one.Job = old.ID
			j, err = one.apply(d)
		} else {
			one := *c.Change
			one.Job = old.ID
			j, err = one.apply(d)
		}
		if err != nil {
			why = err
		} else if done == nil {
			done = j
		}
	}
	if done == nil {
		return nil, why
	}
	return done, nil
}

func (c SubmitOrder) revised() bool { return c.Staged != nil }

func checkOrder(j fax.Job) error {
	if o := j.Order; o != nil && (o.Order == "" || !strings.HasPrefix(j.ID, fax.JobIDs(o.Order)) || o.Of < 1 || o.Of > fax.MaxOrder) {
		limit := fax.MaxRecipients // what released imports record
		if o.Of > limit {
			limit = fax.MaxOrder
		}
		return fax.RewordedErrorf(fax.Invalid, "job %[1]s has an invalid id or position in the multi-recipient fax %.80[3]q; 1 to %[2]d recipients are allowed", j.ID, limit, o.Order)
	}
	return nil
}

// jobsOf returns the jobs of an order (a multi-recipient fax), including the delta's own
// writes.
func (d *delta) jobsOf(order string) (jobs []*jobRecord) {
	for _, id := range d.keys(inJobs, fax.JobIDs(order)) {
		if j := load[jobRecord](d, inJobs, id); j != nil && j.Order != nil && j.Order.Order == order {
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// orderKey returns the key that counts a multi-recipient fax's ended jobs.
func orderKey(order string) string { return "\x02\x00o" + order }

// countOrder counts the ended jobs of a multi-recipient fax and notifies the sender when all
// have ended, and again if an outcome changes later.
func (d *delta) countOrder(old, j *jobRecord) {
	if j.Order == nil {
		return
	}
	was := old != nil && old.State.Ended()
	switch is := j.State.Ended(); {
	case was && !is:
		d.count(orderKey(j.Order.Order), -1)
		return
	case !is, was && old.State == j.State:
		return
	case !was:
		d.count(orderKey(j.Order.Order), 1)
	}
	if int(d.number(inCounts, orderKey(j.Order.Order))) < j.Order.Of {
		return
	}
	if j.Order.Each {
		d.orderEnd = j // notifyOwner sends the order's event
	} else {
		d.notifyOrderEnd(j)
	}
}

// uncountOrder deletes a multi-recipient fax's counter if j is its last remaining job.
func (d *delta) uncountOrder(j *jobRecord) {
	if j.Order != nil && !d.hasOrder(j.Order.Order) {
		d.delete(inCounts, orderKey(j.Order.Order))
	}
}

// hasOrder reports whether an order has a job. It reads only one, unless there is none.
func (d *delta) hasOrder(order string) bool {
	prefix, c := fax.JobIDs(order), d.state.cursor(inJobs)
	for k, _ := c.Seek([]byte(prefix)); k != nil && hasPrefix(k, prefix); k, _ = c.Next() {
		if j := load[jobRecord](d, inJobs, string(k)); j != nil && j.Order != nil && j.Order.Order == order {
			return true
		}
	}
	return len(d.jobsOf(order)) > 0 // the delta may have added one
}

// notifyOrderEnd reports the outcome of a multi-recipient fax to its sender.
func (d *delta) notifyOrderEnd(lastEnded *jobRecord) {
	var jobs []fax.Job
	for _, j := range d.jobsOf(lastEnded.Order.Order) {
		jobs = append(jobs, j.Job)
	}
	tally := fax.TallyOf(jobs)
	node := lastEnded.Home
	if lastEnded.Last != nil {
		node = lastEnded.Last.Node
	}
	e := fax.Event{Kind: endings[tally.Ended()].tell, Fax: lastEnded.Order.Order, Of: lastEnded.Order.Of, Node: node, At: lastEnded.Updated,
		Number: fax.Numbers(lastEnded.Order.Of), Pages: lastEnded.Fax.Pages, Text: unsentText(jobs, tally)}
	if e.Kind == fax.EventSent {
		e.Page = e.Pages
	}
	d.notify(lastEnded.owner(), e)
}

// unsentText summarizes a multi-recipient fax's outcome and lists the numbers that failed.
func unsentText(jobs []fax.Job, t fax.Tally) string {
	text := t.String()
	for i, left := 0, t.Failed; left > 0 && i < len(jobs); i++ {
		if jobs[i].State != fax.Undone {
			continue
		}
		next := fmt.Sprintf("; %s: %s", jobs[i].Number, strings.TrimSuffix(jobs[i].Reason, "."))
		if len(text)+len(next) > fax.MaxReason-40 {
			return text + fmt.Sprintf("; and %d more", left)
		}
		text, left = text+next, left-1
	}
	return text
}

// OrderJobs returns the jobs of a multi-recipient order, sorted by recipient position, or none
// if it does not exist. Job.Unseen is set for the account viewer.
func (l *Ledger) OrderJobs(order, viewer string) (jobs []fax.Job, err error) {
	err = l.view(func(st state) error {
		unseen, err := unseenBy(st, viewer)
		if err != nil {
			return err
		}
		return each(st, inJobs, fax.JobIDs(order), func(j jobRecord) bool {
			if j.Order != nil && j.Order.Order == order {
				j.Unseen = j.State.Ended() && unseen(refJob+j.ID)
				jobs = append(jobs, j.Job)
			}
			return true
		})
	})
	return jobs, err
}
