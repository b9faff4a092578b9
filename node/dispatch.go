package node

import (
	"context"
	"errors"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/dispatch"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
)

func (p *parts) Understood(c ledger.Command) bool { return p.cluster.Understood(c) }

func (p *parts) redials() queue.Redials {
	stored, err := p.cluster.Ledger().Settings()
	if err != nil {
		p.log.Warn("cannot read cluster settings; using the default retry policy", "err", err)
	}
	return redialsIn(stored)
}

func redialsIn(stored agreed.Stored) (all queue.Redials) {
	for outcome, r := range map[queue.Outcome]agreed.Redial{
		queue.NotCalled:  agreed.AfterNotCalled,
		queue.Busy:       agreed.AfterBusy,
		queue.Unanswered: agreed.AfterUnanswered,
		queue.Cut:        agreed.AfterCut,
		queue.Refused:    agreed.AfterRefused,
	} {
		all[outcome] = queue.Redial{Waits: r.Waits.In(stored), Most: r.Most.In(stored)}
	}
	return all
}

// pageSends returns the maximum number of times to send a page that the receiver rejects.
func (p *parts) pageSends() int {
	stored, err := p.cluster.Ledger().Settings()
	if err != nil {
		p.log.Warn("cannot read cluster settings; using the default for resending rejected pages", "err", err)
	}
	return agreed.RejectedPageSends.In(stored)
}

func (p *parts) resendIfUnsure() bool {
	stored, err := p.cluster.Ledger().Settings()
	if err != nil {
		p.log.Warn("cannot read cluster settings; a fax that may have arrived will not be resent", "err", err)
	}
	return err == nil && agreed.IfArrived.In(stored) == agreed.Again
}

// mayBatch reports whether faxes to a number may share one call. A listed number without a country
// code can mean another one at each location, so all locations must allow it.
func (p *parts) mayBatch(number string) bool {
	stored, settingsErr := p.cluster.Ledger().Settings()
	nodes, nodesErr := p.cluster.Ledger().Nodes()
	if err := errors.Join(settingsErr, nodesErr); err != nil {
		p.log.Warn("cannot read cluster settings; each fax is sent in a separate call", "err", err)
		return false
	}
	places := map[numbering.Place]bool{p.config().Place: true}
	for _, n := range nodes {
		if n.Location != (fax.Location{}) {
			places[numbering.Place(n.Location)] = true
		}
	}
	for place := range places {
		if !agreed.MayShareCall(stored, number, place.Blocked) {
			return false
		}
	}
	return true
}

// stationStore gives dispatch the station IDs that have answered at each number.
type stationStore struct{ *parts }

func (m stationStore) Shared() bool { return true }

func (m stationStore) Station(number string) (ledger.Station, error) {
	return m.cluster.Ledger().Station(number)
}

func (m stationStore) IfOther() string {
	stored, err := m.cluster.Ledger().Settings()
	if err != nil {
		m.log.Error("cannot read cluster settings; using the default action when an unexpected fax machine answers", "err", err)
	}
	return agreed.OtherStation.In(stored)
}

func (m stationStore) Canonical(number string) string { return m.dialling.Canonical(number) }

func (m stationStore) Past() (ledger.Past, error) { return m.cluster.Ledger().Past() }

func (m stationStore) Sent(after fax.Place, limit int) ([]fax.Job, error) {
	return m.cluster.Ledger().Jobs(ledger.JobFilter{States: []fax.State{fax.Done}, Oldest: true,
		After: ledger.Place{Submitted: after.At, ID: after.ID}, Limit: limit})
}

func (p *parts) proofs(job string) ([]fax.Proof, error) { return p.cluster.Ledger().Proofs(job) }

// Limits on the jobs read to estimate when a fax will arrive.
const (
	maxForecastJobs = 5000 // waiting jobs
	speedSampleJobs = 100  // recently sent jobs
)

func (p *parts) Overdue(now fax.Millis) ([]fax.Job, fax.Millis, error) {
	return p.cluster.Ledger().Overdue(now)
}

// warnIfLate appends a warning to j.Waits if the job is expected to miss its deadline.
func (p *parts) warnIfLate(now fax.Millis, j *fax.Job, lines []fax.LineState) {
	if j.State != fax.Queued || j.Effort.Deadline() == 0 {
		return
	}
	others, err := p.Running()
	if err == nil {
		others, err = p.appendQueued(others)
	}
	if err != nil {
		p.log.Warn("cannot estimate whether a fax will meet its deadline", "job", j.ID, "err", err)
		return
	}
	const day = 24 * 60 * 60 * 1000
	sent, err := p.cluster.Ledger().Jobs(ledger.JobFilter{States: []fax.State{fax.Done}, Since: now - day, Limit: speedSampleJobs})
	if err != nil {
		p.log.Warn("cannot read recent faxes to estimate the transmission speed", "err", err)
	}
	doubt := queue.Foresee(now, j, others, lines, queue.SpeedOf(sent)).Doubt(j)
	if text := strings.TrimSpace(j.Waits + " " + doubt); len(text) <= fax.MaxReason {
		j.Waits = text
	}
}

// appendQueued appends waiting jobs, oldest first, until the list has about maxForecastJobs
// elements.
func (p *parts) appendQueued(jobs []fax.Job) ([]fax.Job, error) {
	var after ledger.Place
	for len(jobs) < maxForecastJobs {
		page, err := p.Waiting(after, ledger.MaxList)
		if err != nil {
			return nil, err
		}
		if jobs = append(jobs, page...); len(page) < ledger.MaxList {
			break
		}
		after = ledger.PlaceOf(page[len(page)-1])
	}
	return jobs, nil
}

// openDocument implements dispatch.Config.Document.
func (n *Node) openDocument(ctx context.Context, doc fax.Document) (dispatch.Document, error) {
	f, err := n.faxes.Open(ctx, doc)
	if err != nil {
		return nil, err
	}
	return f, nil
}
