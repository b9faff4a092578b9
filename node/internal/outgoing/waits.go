package outgoing

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/dispatch"
	"github.com/faxmesh/faxmesh/node/queue"
)

// ExplainWaits sets Job.Waits to the reason why each job is waiting.
func (q *Queue) ExplainWaits(d *dispatch.Dispatch, jobs []fax.Job) {
	q.explainQueued(jobs)
	for i := range jobs {
		if wait, is := d.Interrupted(&jobs[i]); is {
			jobs[i].Waits = queue.Interrupted(jobs[i].Last.Node, fax.At(time.Now().Add(wait)))
		} else if q.Inactive != "" && jobs[i].State == fax.Queued {
			jobs[i].Waits = q.Inactive
		}
	}
}

// explainQueued sets Job.Waits for the queued jobs.
func (q *Queue) explainQueued(jobs []fax.Job) {
	if !slices.ContainsFunc(jobs, func(j fax.Job) bool { return j.State == fax.Queued }) {
		return
	}
	rules, err := q.DialPlan()
	if err != nil {
		q.Log.Warn("cannot read the dial plan; pending faxes are listed without the reason for their wait", "err", err)
		return
	}
	now, lines := fax.At(time.Now()), q.Lines()
	view := queue.NewView(now, rules, q.afterTakeover(lines))
	if q.Cluster.IsIsland() {
		view.Alone(q.Cluster.Name())
	}
	for i := range jobs {
		jobs[i].Waits = view.Waits(&jobs[i])
	}
	if len(jobs) == 1 {
		q.warnIfLate(now, &jobs[0], lines)
	}
}

// Limits on the jobs read to estimate when a fax will arrive.
const (
	maxForecastJobs = 5000 // waiting jobs
	speedSampleJobs = 100  // recently sent jobs
)

// warnIfLate appends a warning to j.Waits if the job is expected to miss its deadline.
func (q *Queue) warnIfLate(now fax.Millis, j *fax.Job, lines []fax.LineState) {
	if j.State != fax.Queued || j.Effort.Deadline() == 0 {
		return
	}
	others, err := q.Running()
	if err == nil {
		others, err = q.appendQueued(others)
	}
	if err != nil {
		q.Log.Warn("cannot estimate whether a fax will meet its deadline", "job", j.ID, "err", err)
		return
	}
	const day = 24 * 60 * 60 * 1000
	sent, err := q.Cluster.Ledger().Jobs(ledger.JobFilter{States: []fax.State{fax.Done}, Since: now - day, Limit: speedSampleJobs})
	if err != nil {
		q.Log.Warn("cannot read recent faxes to estimate the transmission speed", "err", err)
	}
	doubt := queue.Foresee(now, j, others, lines, queue.SpeedOf(sent)).Doubt(j)
	if text := strings.TrimSpace(j.Waits + " " + doubt); len(text) <= fax.MaxReason {
		j.Waits = text
	}
}

// appendQueued appends waiting jobs, oldest first, until the list has about maxForecastJobs
// elements.
func (q *Queue) appendQueued(jobs []fax.Job) ([]fax.Job, error) {
	var after ledger.Place
	for len(jobs) < maxForecastJobs {
		page, err := q.Waiting(after, ledger.MaxList)
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, page...)
		if len(page) < ledger.MaxList {
			break
		}
		after = ledger.PlaceOf(page[len(page)-1])
	}
	return jobs, nil
}
