package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// JobFilter chooses jobs. The zero value is all of them.
type JobFilter struct {
	Owner  string      // name of an account of today, "" for everybody's
	In     []string    // departments: with an Owner the jobs of either are chosen, without one theirs alone
	States []fax.State // none for every state
	Oldest bool        // the oldest first, as a queue is served
	After  Place       // those after it only, in the order of the list
	Since  fax.Millis  // without Oldest: those submitted at this time or later only
	Viewer string      // whose view Unseen in a job is; "" if it is not wanted
	Limit  int         // 0 for MaxList
}

// owners are those under whom the chosen jobs are filed.
func (f JobFilter) owners(st state) (owners []owner, err error) {
	if f.Owner != "" || len(f.In) == 0 {
		o, err := ownerIn(st, f.Owner)
		if err != nil {
			return nil, err
		}
		owners = append(owners, o)
	}
	for _, name := range f.In {
		o, err := departmentIn(st, name)
		if err != nil {
			return nil, err
		}
		owners = append(owners, o)
	}
	return owners, nil
}

// Place is where a job stands among others: by the time of its submit, then by
// its id. The zero Place is before all.
type Place struct {
	Submitted fax.Millis
	ID        string
}

// PlaceOf is the place of a job.
func PlaceOf(j fax.Job) Place { return Place{j.Submitted, j.ID} }

// Before reports whether p comes before q.
func (p Place) Before(q Place) bool {
	return cmp.Or(cmp.Compare(p.Submitted, q.Submitted), cmp.Compare(p.ID, q.ID)) < 0
}

// at is what sorts as the job itself; "" for the zero place.
func (p Place) at() string {
	if p == (Place{}) {
		return ""
	}
	return number64(uint64(p.Submitted)) + p.ID
}

// key is what sorts after the place, and before the next job.
func (p Place) key() string {
	if p == (Place{}) {
		return ""
	}
	return number64(uint64(p.Submitted)) + p.ID + "\x00"
}

// states are all the states a job can be in.
var states = [...]fax.State{fax.Queued, fax.Held, fax.Assigned, fax.Dialing, fax.Sending, fax.Done, fax.Undone, fax.Cancelled}

// Jobs returns the jobs that the filter chooses, the newest first unless it
// says otherwise. It costs what it returns: jobs in other states or of other
// owners are not looked at.
func (l *Ledger) Jobs(f JobFilter) (jobs []fax.Job, err error) {
	err = l.view(func(st state) error {
		lists, err := f.lists(st)
		if err != nil {
			return err
		}
		var w walk
		for _, prefix := range lists {
			if f.Oldest {
				w.up(st, inQueue, prefix, f.After.key())
			} else {
				w.down(st, inQueue, prefix, f.After.at())
			}
		}
		jobs, err = f.among(st, w.next)
		return err
	})
	return jobs, err
}

func (f JobFilter) wants(s fax.State) bool { return len(f.States) == 0 || slices.Contains(f.States, s) }

// lists are the prefixes in inQueue of the chosen jobs.
func (f JobFilter) lists(st state) (prefixes []string, err error) {
	owners, err := f.owners(st)
	for _, o := range owners {
		for _, s := range states {
			if f.wants(s) {
				prefixes = append(prefixes, queuePrefix(o, s))
			}
		}
	}
	return prefixes, err
}

// among reads the chosen jobs by their ids.
func (f JobFilter) among(st state, next idSource) (jobs []fax.Job, err error) {
	unseen, err := unseenBy(st, f.Viewer)
	if err != nil {
		return nil, err
	}
	for last := ""; len(jobs) < listLimit(f.Limit); {
		id, ok := next()
		if !ok {
			break
		}
		if id == last { // it lies in drawers of more than one owner
			continue
		}
		last = id
		r, err := readIn[jobRecord](st, inJobs, id)
		if err != nil {
			return nil, err
		}
		if st.over != nil && !f.wants(r.State) {
			continue // the tail is older than what is agreed
		}
		if !f.Oldest && r.Submitted < f.Since {
			break
		}
		r.Unseen = r.State.Ended() && unseen(refJob+r.ID)
		jobs = append(jobs, r.Job)
	}
	return jobs, nil
}
