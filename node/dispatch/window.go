package dispatch

import (
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/queue"
)

// maxFollowed is the number of queued jobs that the leader holds in memory, at a few
// hundred bytes each. A longer queue is processed in windows, advancing every
// windowInterval while lines are free, so that blocked jobs do not hold up later ones.
const (
	maxFollowed    = 100_000
	windowInterval = 10 * time.Second
)

// queueWindow is the leader's in-memory copy of the job queue, or of one section (window)
// of a long queue. It is read once and then updated incrementally.
type queueWindow struct {
	waiting *queue.Waiting
	parked  map[string]fax.Job // by ID: jobs that await their pages, and are not in waiting
	most    int
	change  uint64       // number of the last change seen
	from    ledger.Place // start of the window, exclusive
	to      ledger.Place // end of the window, inclusive
	end     bool         // the window extends to the end of the queue
	since   time.Time    // when this window was opened
}

func newQueueWindow(most int) queueWindow {
	return queueWindow{waiting: queue.NewWaiting(), parked: map[string]fax.Job{}, most: most}
}

func (f *queueWindow) len() int { return f.waiting.Len() + len(f.parked) }

// put adds, updates or removes j, according to its state.
func (f *queueWindow) put(j *fax.Job) {
	if queue.AwaitsPages(j) {
		f.waiting.Drop(j.ID)
		f.parked[j.ID] = *j
	} else {
		f.admit(j)
	}
}

// admit is like put, but never parks j.
func (f *queueWindow) admit(j *fax.Job) {
	delete(f.parked, j.ID)
	f.waiting.Put(j)
}

// catchUp applies recent job changes to the in-memory section of the queue, then loads more
// jobs into it. It reports whether there is more to load.
func (f *queueWindow) catchUp(c Cluster, now fax.Millis, elapsed time.Duration) (more bool, err error) {
	f.waiting.Turn(now, elapsed)
	jobs, last, known, err := c.ChangedJobs(f.change)
	if err != nil {
		return false, fmt.Errorf("cannot read the changes to the send queue: %w", err)
	}
	if !known {
		f.begin(ledger.Place{})
	}
	f.change = last
	for i := range jobs {
		f.see(&jobs[i])
	}
	for range queuePages {
		if f.end || f.len() >= f.most {
			return false, nil
		}
		page, err := c.Waiting(f.to, queuePage)
		if err != nil {
			return false, fmt.Errorf("cannot read the send queue: %w", err)
		}
		for i := range page {
			f.put(&page[i])
			f.to = ledger.PlaceOf(page[i])
		}
		f.end = len(page) < queuePage
	}
	return !f.end, nil
}

// see applies a changed job to the in-memory section of the queue, if the job belongs there.
func (f *queueWindow) see(j *fax.Job) {
	switch at := ledger.PlaceOf(*j); {
	case !f.from.Before(at):
	case !f.to.Before(at):
		f.put(j)
	case f.end && f.len() < f.most:
		f.put(j)
		f.to = at
	default:
		f.end = false // it belongs to the next window
	}
}

func (f *queueWindow) begin(from ledger.Place) {
	f.waiting.Clear()
	clear(f.parked)
	f.from, f.to, f.end, f.since = from, from, false, time.Now()
}

// next switches to the next section of the queue, at most once per windowInterval. Call it
// when the section in memory has no job for the free lines. It returns when to call again and
// whether the queue has several sections.
func (f *queueWindow) next() (wait time.Duration, parts bool) {
	if f.end && f.from == (ledger.Place{}) {
		return 0, false
	}
	if wait := windowInterval - time.Since(f.since); wait > 0 {
		return wait, true
	}
	if f.end {
		f.begin(ledger.Place{})
	} else {
		f.begin(f.to)
	}
	return 0, true
}
