package node

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/queue"
)

// parts adapts the cluster to the interfaces that the server's components require.
type parts struct{ *Node }

func (p *parts) prepare() error {
	if err := disk.RemoveAll(p.scratch); err != nil {
		return fmt.Errorf("cannot clear the directory for temporary files: %w", err)
	}
	if err := durable.MkdirAll(p.scratch, 0o700); err != nil {
		return fmt.Errorf("cannot create the directory for temporary files: %w", err)
	}
	return nil
}

func (p *parts) Propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	return p.cluster.Propose(ctx, c)
}

func (p *parts) Keep(c ledger.Command) error { return p.cluster.Keep(c) }

func (p *parts) Kept() ([]ledger.Command, error) { return p.cluster.Kept() }

func (p *parts) Fresh(ctx context.Context) error { return p.cluster.Fresh(ctx) }

func (p *parts) Alone() bool { return p.cluster.IsIsland() }

func (p *parts) Resting() bool { return p.cluster.Resting(p.cluster.Name()) }

func (p *parts) IsLeader() bool { return p.cluster.IsLeader() }

// Running returns the jobs that are assigned to a line or in a call. It reads them in
// batches, as there may be one per line in the cluster.
func (p *parts) Running() (all []fax.Job, err error) {
	f := ledger.JobFilter{States: []fax.State{fax.Assigned, fax.Dialing, fax.Sending}, Oldest: true}
	for {
		page, err := p.cluster.Ledger().Jobs(f)
		if err != nil {
			return nil, err
		}
		if all = append(all, page...); len(page) < ledger.MaxList {
			return all, nil
		}
		f.After = ledger.PlaceOf(page[len(page)-1])
	}
}

func (p *parts) Waiting(after ledger.Place, limit int) ([]fax.Job, error) {
	return p.cluster.Ledger().Jobs(ledger.JobFilter{States: []fax.State{fax.Queued}, Oldest: true, After: after, Limit: limit})
}

func (p *parts) ChangedJobs(after uint64) ([]fax.Job, uint64, bool, error) {
	return p.cluster.Ledger().ChangedJobs(after)
}

// Lines returns the lines of all nodes that accept new work, which excludes nodes that are
// leaving or have a full disk. Lines reserved for receiving are marked answer-only.
func (p *parts) Lines() (all []fax.LineState) {
	var node, site string // of the previous line; the lines are sorted by node
	var accepts bool
	for _, l := range p.cluster.Presence().Lines() {
		if l.Node != node {
			n, err := p.cluster.Ledger().Node(l.Node)
			node, site, accepts = l.Node, n.Site, (err != nil || !n.Leaving) && !p.cluster.Resting(l.Node)
		}
		if l.Site = site; accepts {
			all = append(all, l)
		}
	}
	return p.reserveForReceiving(all)
}

func (p *parts) Answers(ctx context.Context, node string) bool {
	return p.cluster.Answers(ctx, node)
}

func (p *parts) alive(node string) bool { return slices.Contains(p.cluster.Presence().Alive(), node) }

// explainWaits returns a function that sets Job.Waits to the reason why each job is waiting.
func (n *Node) explainWaits(p *parts) func([]fax.Job) {
	return func(jobs []fax.Job) {
		p.explainQueued(jobs)
		for i := range jobs {
			if wait, is := n.dispatch.Interrupted(&jobs[i]); is {
				jobs[i].Waits = queue.Interrupted(jobs[i].Last.Node, fax.At(time.Now().Add(wait)))
			} else if n.inactive != "" && jobs[i].State == fax.Queued {
				jobs[i].Waits = n.inactiveText()
			}
		}
	}
}

// explainQueued sets Job.Waits for the queued jobs.
func (p *parts) explainQueued(jobs []fax.Job) {
	if !slices.ContainsFunc(jobs, func(j fax.Job) bool { return j.State == fax.Queued }) {
		return
	}
	rules, err := p.DialPlan()
	if err != nil {
		p.log.Warn("cannot read the dial plan; pending faxes are listed without the reason for their wait", "err", err)
		return
	}
	now, lines := fax.At(time.Now()), p.Lines()
	view := queue.NewView(now, rules, p.afterTakeover(lines))
	if p.cluster.IsIsland() {
		view.Alone(p.cluster.Name())
	}
	for i := range jobs {
		jobs[i].Waits = view.Waits(&jobs[i])
	}
	if len(jobs) == 1 {
		p.warnIfLate(now, &jobs[0], lines)
	}
}

func (p *parts) Sessions() []presence.Session { return p.cluster.Presence().Sessions("") }

func (p *parts) SessionsOf(account string) []presence.Session {
	return p.cluster.Presence().Sessions(account)
}

func (p *parts) Elsewhere(sessionID string) bool { return p.cluster.Presence().Elsewhere(sessionID) }

func (p *parts) EraseRoaming(owner string) error { return p.cluster.Roaming().Erase(owner) }

func (p *parts) PutSession(s presence.Session) error { return p.cluster.Show().PutSession(s) }

func (p *parts) DropSession(client string) { p.cluster.Show().DropSession(client) }

func (p *parts) ShowWrong(w presence.Wrong) error { return p.cluster.Show().ShowWrong(w) }

func (p *parts) HideWrong(key string) { p.cluster.Show().HideWrong(key) }

func (p *parts) WrongsElsewhere(key string) []presence.Wrong {
	return p.cluster.Show().WrongsElsewhere(key)
}

func (p *parts) NewToken(ctx context.Context, by string, uses int, life time.Duration) (string, error) {
	return p.cluster.NewToken(ctx, by, uses, life)
}

// Status returns the status of all members, including the lines of live members.
func (p *parts) Status() ([]fax.NodeStatus, error) {
	all, counts := fax.MergeChannels(p.cluster.Presence().Lines()), p.cluster.Presence().Counts()
	var status []fax.NodeStatus
	for _, m := range p.cluster.Members() {
		count := counts[m.Name]
		s := fax.NodeStatus{Node: m.Node, Alive: m.Alive, Voter: m.Voter, Leader: m.Leader, Role: string(m.Role()), Sessions: count.Sessions, Calls: count.Calls}
		for _, l := range all {
			if l.Node == m.Name {
				s.Lines = append(s.Lines, l)
			}
		}
		if load, known := p.cluster.Presence().Load(m.Name); known {
			s.Disk, s.Room = load.Disk, load.Room
		}
		if since, alone := p.cluster.Alone(); alone && m.Name == p.cluster.Name() {
			s.Alone = fax.At(since)
		}
		status = append(status, s)
	}
	return status, nil
}

func (p *parts) Drain(ctx context.Context, account string, d fax.Drain) error {
	return p.control.Drain(ctx, account, d)
}
