package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// JobFilter selects jobs. The zero value selects all jobs.
type JobFilter struct {
	Owner  string      // name of a current account; "" for all accounts
	In     []string    // departments, whose jobs are selected in addition to Owner's, if any
	States []fax.State // empty for all states
	Oldest bool        // oldest first, in queue order
	After  Place       // only jobs after this position in the list
	Since  fax.Millis  // only jobs submitted at or after this time; ignored with Oldest
	Viewer string      // account for which Unseen is computed; "" for none
	Limit  int         // 0 for MaxList

	Drawer fax.Drawer // "" for all drawers
	Trays  []fax.Tray // empty for all but the trash
	Unseen bool       // only ended jobs that Viewer has not read; not for searches
}

// owners returns the accounts or departments under which the selected jobs are indexed.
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

// Place is a job's position in a list, ordered by submission time and then id. The zero
// Place precedes all others.
type Place struct {
	Submitted fax.Millis
	ID        string
}

// PlaceOf returns j's sort key in job lists: its submission time and id.
func PlaceOf(j fax.Job) Place { return Place{j.Submitted, j.ID} }

// Before reports whether p sorts before q, by submission time and then id.
func (p Place) Before(q Place) bool {
	return cmp.Or(cmp.Compare(p.Submitted, q.Submitted), cmp.Compare(p.ID, q.ID)) < 0
}

// at returns p as it appears in index keys (time, then id), or "" for the zero Place.
func (p Place) at() string {
	if p == (Place{}) {
		return ""
	}
	return number64(uint64(p.Submitted)) + p.ID
}

// key returns an index key suffix that sorts just after the job at p, or "" for the zero
// Place.
func (p Place) key() string {
	if p == (Place{}) {
		return ""
	}
	return number64(uint64(p.Submitted)) + p.ID + "\x00"
}

// states lists all job states.
var states = [...]fax.State{fax.Queued, fax.Held, fax.Assigned, fax.Dialing, fax.Sending, fax.Done, fax.Undone, fax.Cancelled}

// Jobs returns the jobs that match f, newest first unless f.Oldest is set. The cost is
// proportional to the size of the result.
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

func (f JobFilter) wants(s fax.State) bool {
	return (len(f.States) == 0 || slices.Contains(f.States, s)) && (f.Drawer == "" || s.Drawer() == f.Drawer) && (!f.Unseen || s.Ended())
}

// lists returns the key prefixes under which the queue index lists the jobs that f selects,
// one for each owner and job state.
func (f JobFilter) lists(st state) (prefixes []string, err error) {
	owners, err := f.owners(st)
	for _, o := range traysOf(owners, f.Trays) {
		for _, s := range states {
			if f.wants(s) && (s.Ended() || o.Born>>trayShift == 0) { // pending jobs are always open
				prefixes = append(prefixes, queuePrefix(o, s))
			}
		}
	}
	return prefixes, err
}

// among loads the jobs whose ids nextID yields, and returns those that match f.
func (f JobFilter) among(st state, nextID idSource) (jobs []fax.Job, err error) {
	unseen, err := unseenBy(st, f.Viewer)
	if err != nil {
		return nil, err
	}
	for last := ""; len(jobs) < listLimit(f.Limit); {
		id, ok := nextID()
		if !ok {
			break
		}
		if id == last { // indexed under more than one owner
			continue
		}
		last = id
		if f.Unseen && !unseen(refJob+id) {
			continue
		}
		r, err := readIn[jobRecord](st, inJobs, id)
		if err != nil {
			return nil, err
		}
		if st.Overlay() != nil && !f.wants(r.State) {
			continue // stale overlay entry
		}
		if !f.Oldest && r.Submitted < f.Since {
			break
		}
		r.Unseen = r.State.Ended() && r.Tray == fax.TrayOpen && unseen(refJob+r.ID)
		jobs = append(jobs, r.Job)
	}
	return jobs, nil
}

// Tally counts the unfinished jobs by state.
type Tally struct {
	Queued  int `json:"queued"`
	Held    int `json:"held"`
	Running int `json:"running"`
}

// maxTallied is the number of jobs counted per transaction.
const maxTallied = 50_000

// Tally counts the unfinished jobs, using the queue index.
func (l *Ledger) Tally() (t Tally, err error) {
	for s, n := range map[fax.State]*int{fax.Queued: &t.Queued, fax.Held: &t.Held, fax.Assigned: &t.Running, fax.Dialing: &t.Running, fax.Sending: &t.Running} {
		for from := ""; ; {
			more, next, err := l.tally(s, from)
			if err != nil {
				return t, err
			}
			*n += more
			if from = next; from == "" {
				break
			}
		}
	}
	return t, nil
}

// tally counts one batch of jobs in state s, beginning at startKey in the queue index. nextKey
// begins the next batch, or is "" at the end.
func (l *Ledger) tally(s fax.State, startKey string) (n int, nextKey string, err error) {
	prefix := queuePrefix(owner{}, s)
	err = l.view(func(st state) error {
		c := st.cursor(inQueue)
		looked := 0
		for k, _ := c.Seek([]byte(max(prefix, startKey))); hasPrefix(k, prefix); k, _ = c.Next() {
			if looked++; looked > maxTallied {
				nextKey = string(k)
				return nil
			}
			if st.InOverlay(string(inQueue), k) { // the overlay entry may be stale
				j, err := readIn[jobRecord](st, inJobs, string(k[len(prefix)+8:]))
				if err != nil {
					return err
				}
				if j.State != s {
					continue
				}
			}
			n++
		}
		return nil
	})
	return n, nextKey, err
}

// walk merges several index ranges (key prefixes) into one list of faxes, newest or oldest
// first. After its prefix, each key has an 8-byte time and a fax id.
type walk []walkRange

// idSource yields fax ids one at a time, like walk.next.
type idSource func() (id string, ok bool)

// walkRange is a walk's position within one key prefix.
type walkRange struct {
	step   func() (key, value []byte)
	prefix string
	rest   string // suffix of the current key; "" at the end
	oldest bool   // oldest first
}

// up adds the keys under prefix to the merged iteration w, oldest first, beginning at
// prefix+start. Do not also call w.down.
func (w *walk) up(st state, in bucket, prefix, start string) {
	c := st.cursor(in)
	r := walkRange{step: c.Next, prefix: prefix, oldest: true}
	k, _ := c.Seek([]byte(prefix + start))
	r.setKey(k)
	*w = append(*w, r)
}

// down adds the keys under prefix to the merged iteration w, newest first. If upper is not "",
// only keys below prefix+upper are included. prefix must end in a zero byte.
func (w *walk) down(st state, in bucket, prefix, upper string) {
	c := st.cursor(in)
	r := walkRange{step: c.Prev, prefix: prefix}
	var k []byte
	end := prefix + upper
	if upper == "" {
		end = prefix[:len(prefix)-1] + "\x01"
	}
	if past, _ := c.Seek([]byte(end)); past != nil {
		k, _ = c.Prev()
	} else {
		k, _ = c.Last()
	}
	r.setKey(k)
	*w = append(*w, r)
}

func (r *walkRange) setKey(key []byte) {
	r.rest = ""
	if hasPrefix(key, r.prefix) {
		r.rest = string(key[len(r.prefix):])
	}
}

func (w walk) next() (id string, ok bool) {
	var best *walkRange
	for i := range w {
		r := &w[i]
		if r.rest != "" && (best == nil || r.oldest == (r.rest < best.rest)) {
			best = r
		}
	}
	if best == nil {
		return "", false
	}
	id = best.rest[8:]
	k, _ := best.step()
	best.setKey(k)
	return id, true
}

// LongestDue returns the longest time that a queued job has waited since it became due, or 0 if
// no job is due at now.
func (l *Ledger) LongestDue(now time.Time) (time.Duration, error) {
	earliest := fax.At(now)
	filter := JobFilter{States: []fax.State{fax.Queued}, Oldest: true, Limit: iterateBatch}
	for {
		jobs, err := l.Jobs(filter)
		if err != nil {
			return 0, err
		}
		for _, j := range jobs {
			earliest = min(earliest, max(j.Submitted, j.NotBefore))
			filter.After = PlaceOf(j)
		}
		// No job is due before its submission, so the remaining ones cannot have waited longer.
		if len(jobs) < filter.Limit || filter.After.Submitted >= earliest {
			return time.Duration(fax.At(now)-earliest) * time.Millisecond, nil
		}
	}
}
