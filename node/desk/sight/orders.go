package sight

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// OwnOrder returns the jobs of a fax that the account sent to several numbers.
func (v Sight) OwnOrder(id string) ([]fax.Job, error) {
	jobs, err := v.ledger.OrderJobs(id, v.account.Name)
	if err != nil || len(jobs) == 0 {
		return nil, err
	}
	if _, err := v.ledger.JobOf(v.account.Name, jobs[0].ID); err != nil {
		return nil, fax.Errorf(fax.Exists, "the order id %q is used by another account; submit with another id", id)
	}
	return jobs, nil
}

// ShowOrder summarizes the jobs of a fax to several numbers as one Job, including why they are
// waiting.
func (v Sight) ShowOrder(jobs []fax.Job, notes []string) fax.Job {
	if len(jobs) == 0 {
		return fax.Job{}
	}
	v.waits(jobs)
	o := fax.OrderOf(jobs)
	if notes != nil {
		o.Notes = notes[:min(len(notes), fax.MaxJobNotes)]
	}
	return o
}

// Order returns one Job that summarizes an order (a fax to several numbers).
func (v Sight) Order(id string) (fax.Job, error) { return v.order(id, nil) }

// order returns a summary of an order (a fax to several numbers). id may be a prefix that is
// unique among the job and order ids in visibleJobs.
func (v Sight) order(id string, visibleJobs []fax.Job) (fax.Job, error) {
	if len(id) >= minPrefix {
		begun := map[string]bool{}
		for i := range visibleJobs {
			if j := &visibleJobs[i]; j.Order != nil && matchesPrefix(j.Order.Order, id) {
				begun[j.Order.Order] = true
			} else if matchesPrefix(j.ID, id) {
				begun[j.ID] = true
			}
		}
		if len(begun) == 1 {
			for id = range begun { // expand to the full id
			}
		}
	}
	jobs, err := v.JobsOf(id)
	if err != nil {
		return fax.Job{}, err
	}
	return v.ShowOrder(jobs, nil), nil
}

// JobsOf lists the jobs of a fax to several numbers, if the account may see that fax.
func (v Sight) JobsOf(id string) ([]fax.Job, error) {
	jobs, err := v.ledger.OrderJobs(id, v.account.Name)
	if err == nil && len(jobs) > 0 {
		_, err = v.jobByRight(jobs[0].ID)
	}
	if err != nil || len(jobs) == 0 {
		return nil, NotThere("order", id)
	}
	return jobs, nil
}

// OneOf returns the id of j or, if j summarizes a fax to several numbers, the id of that fax's
// first job.
func (v Sight) OneOf(j fax.Job) string {
	if j.Tally == nil {
		return j.ID
	}
	jobs, err := v.ledger.OrderJobs(j.ID, "")
	if err != nil || len(jobs) == 0 {
		return j.ID
	}
	return jobs[0].ID
}
