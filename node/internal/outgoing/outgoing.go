// Package outgoing supplies the dispatcher with the cluster's jobs, lines and retry settings, and uses
// the same facts to explain why a fax waits and to test a number without calling it.
//
// Package queue makes the decisions, and package dispatch carries them out.
package outgoing

import (
	"context"
	"log/slog"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/node/settime"
)

// Config configures New.
type Config struct {
	Cluster  *cluster.Cluster
	Dialling *dialling.Service
	Inactive string // the reason why this node sends nothing; "" if it is active
	Log      *slog.Logger
}

// Queue is the cluster's queue of outgoing faxes, as one node sees it. It implements
// dispatch.Cluster, dispatch.Memory and rules.Planner.
type Queue struct {
	Config
	proposer
}

// proposer is the part of dispatch.Cluster that needs no adapter.
type proposer interface {
	Propose(context.Context, ledger.Command) (ledger.Result, error)
	Understood(ledger.Command) bool
	IsLeader() bool
	Answers(ctx context.Context, node string) bool
}

// New returns the Queue, and serves the other nodes' tests of numbers.
func New(cfg Config) *Queue {
	q := &Queue{cfg, cfg.Cluster}
	methodDials.Handle(cfg.Cluster, func(_ context.Context, _ string, r dialsRequest) (dialsResponse, error) { return q.dials(r), nil })
	return q
}

// Alone implements dispatch.Cluster.
func (q *Queue) Alone() bool { return q.Cluster.IsIsland() }

// Running returns the jobs that are assigned to a line or in a call. It reads them in
// batches, as there may be one per line in the cluster.
func (q *Queue) Running() (all []fax.Job, err error) {
	f := ledger.JobFilter{States: []fax.State{fax.Assigned, fax.Dialing, fax.Sending}, Oldest: true}
	for {
		page, err := q.Cluster.Ledger().Jobs(f)
		if err != nil {
			return nil, err
		}
		all = append(all, page...)
		if len(page) < ledger.MaxList {
			return all, nil
		}
		f.After = ledger.PlaceOf(page[len(page)-1])
	}
}

// Waiting implements dispatch.Cluster.
func (q *Queue) Waiting(after ledger.Place, limit int) ([]fax.Job, error) {
	return q.Cluster.Ledger().Jobs(ledger.JobFilter{States: []fax.State{fax.Queued}, Oldest: true, After: after, Limit: limit})
}

// ChangedJobs implements dispatch.Cluster.
func (q *Queue) ChangedJobs(after uint64) ([]fax.Job, uint64, bool, error) {
	return q.Cluster.Ledger().ChangedJobs(after)
}

// Overdue implements dispatch.Cluster.
func (q *Queue) Overdue(now fax.Millis) ([]fax.Job, fax.Millis, error) {
	return q.Cluster.Ledger().Overdue(now)
}

// DialPlan implements dispatch.Cluster.
func (q *Queue) DialPlan() (*dialplan.Plan, error) { return q.Dialling.DialPlan() }

// Lines returns the lines of all nodes that accept new work, which excludes nodes that are
// leaving, detached or have a full disk. Lines reserved for receiving are marked answer-only.
func (q *Queue) Lines() (all []fax.LineState) {
	var node, site string // of the previous line; the lines are sorted by node
	var accepts bool
	for _, l := range q.Cluster.Presence().Lines() {
		if l.Node != node {
			n, err := q.Cluster.Ledger().Node(l.Node)
			node, site, accepts = l.Node, n.Site, (err != nil || !n.Leaving) && !q.Cluster.Resting(l.Node) && !q.Cluster.Detached(l.Node)
		}
		if accepts {
			l.Site = site
			all = append(all, l)
		}
	}
	return q.reserveForReceiving(all)
}

// reserveForReceiving marks some lines as answer-only, to keep them free for incoming faxes. A
// cluster setting says how many.
func (q *Queue) reserveForReceiving(lines []fax.LineState) []fax.LineState {
	settings, err := q.Cluster.Ledger().Settings()
	if err != nil {
		q.Log.Warn("cannot read cluster settings; no line is reserved for receiving", "err", err)
		return lines
	}
	name := q.Cluster.Ledger().SiteName
	kept := agreed.ForReceiving.In(agreed.MapSites(settings, name))
	return queue.ForReceiving(lines, func(site string) int { return kept.Of(name(site)) })
}

// afterTakeover applies trunks.AfterTakeover to lines.
func (q *Queue) afterTakeover(lines []fax.LineState) []fax.LineState {
	records, _ := q.Cluster.Ledger().Trunks() // package trunks logs the error
	return trunks.AfterTakeover(records, lines)
}

// Alive reports whether a node can be reached.
func (q *Queue) Alive(node string) bool { return slices.Contains(q.Cluster.Presence().Alive(), node) }

// RecordProof stores the details of a call in the ledger, for receipts.
func (q *Queue) RecordProof(ctx context.Context, c ledger.PutProof) error {
	j, _ := q.Cluster.Ledger().Job(c.Job) // the ledger ignores the proof of a deleted job
	c.Proof.From = q.Dialling.Sender(c.Proof.Line, &j)
	_, err := q.Cluster.Propose(ctx, c)
	return err
}

// Clock describes the accuracy of this node's clock, for receipts.
func (q *Queue) Clock() fax.Clock {
	c := q.Cluster.Clock()
	c.Set, c.Within = settime.Now()
	return c
}

// Shared implements dispatch.Memory.
func (q *Queue) Shared() bool { return true }

// Station implements dispatch.Memory.
func (q *Queue) Station(number string) (ledger.Station, error) {
	return q.Cluster.Ledger().Station(number)
}

// IfOther implements dispatch.Memory.
func (q *Queue) IfOther() string {
	stored, err := q.Cluster.Ledger().Settings()
	if err != nil {
		q.Log.Error("cannot read cluster settings; using the default action when an unexpected fax machine answers", "err", err)
	}
	return agreed.OtherStation.In(stored)
}

// Canonical implements dispatch.Memory.
func (q *Queue) Canonical(number string) string { return q.Dialling.Canonical(number) }

// Past implements dispatch.Memory.
func (q *Queue) Past() (ledger.Past, error) { return q.Cluster.Ledger().Past() }

// Sent implements dispatch.Memory.
func (q *Queue) Sent(after fax.Place, limit int) ([]fax.Job, error) {
	return q.Cluster.Ledger().Jobs(ledger.JobFilter{
		States: []fax.State{fax.Done},
		Oldest: true,
		After:  ledger.Place{Submitted: after.At, ID: after.ID},
		Limit:  limit,
	})
}
