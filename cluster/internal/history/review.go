package history

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Order is a request to list the jobs in doubt, or to decide on some.
type Order struct {
	After ledger.Place `json:"after"`           // the last job of the previous page
	State fax.State    `json:"state,omitempty"` // fax.Queued releases Jobs, fax.Cancelled cancels them, and fax.Done marks them as arrived
	Jobs  []string     `json:"jobs,omitempty"`
}

// Review is the response to an Order.
type Review struct {
	Alarm   string    `json:"alarm"`             // "" if none is active
	Held    []fax.Job `json:"held"`              // a page of the jobs in doubt; empty after the last
	Decided []string  `json:"decided,omitempty"` // the jobs whose state was changed
}

// reviewPage is the number of jobs in a Review.
const reviewPage = 100

// Review carries out an order. A decision that leaves no job in doubt ends the alarm.
func (q Queue) Review(ctx context.Context, o Order) (r Review, err error) {
	jobs := slices.DeleteFunc(o.Jobs, func(id string) bool {
		is, _ := q.Ledger.InDoubt(id) // an unreadable job stays undecided
		return !is
	})
	if r.Decided, err = q.direct(ctx, jobs, o.State); err != nil {
		return r, err
	}
	if r.Held, err = q.inDoubt(o.After, reviewPage); err != nil {
		return r, err
	}
	if o.State != "" && len(r.Held) == 0 {
		return r, q.setAlarm(ctx, "")
	}
	r.Alarm, err = q.alarm()
	return r, err
}

func (q Queue) inDoubt(after ledger.Place, limit int) (jobs []fax.Job, err error) {
	for j, err := range q.jobs(after, fax.Held) {
		if err != nil || len(jobs) == limit {
			return jobs, err
		}
		if is, err := q.Ledger.InDoubt(j.ID); err != nil {
			return nil, err
		} else if is {
			jobs = append(jobs, j)
		}
	}
	return jobs, nil
}

// Reviewed reports whether the alarm may end: it is acknowledged, and no job is in doubt.
func (q Queue) Reviewed() bool {
	active, _ := q.Ledger.ActiveAlarms() // after an error, the alarm stays
	if !slices.ContainsFunc(active, func(a fax.Alarm) bool { return a.AlarmSource == alarmSource && a.Acknowledged != 0 }) {
		return false
	}
	left, err := q.inDoubt(ledger.Place{}, 1)
	return err == nil && len(left) == 0
}
