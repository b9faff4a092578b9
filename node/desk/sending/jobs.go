package sending

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

func drawerStates(drawer fax.Drawer) ([]fax.State, error) {
	var in []fax.State
	for _, s := range []fax.State{fax.Queued, fax.Held, fax.Assigned, fax.Dialing, fax.Sending, fax.Done, fax.Undone, fax.Cancelled} {
		if drawer == "" || s.Drawer() == drawer {
			in = append(in, s)
		}
	}
	if len(in) == 0 {
		return nil, fax.Errorf(fax.Invalid, "there is no job list named %.32q; use pending, sent or failed", drawer)
	}
	return in, nil
}

// Jobs lists the caller's jobs, newest first. f.All selects everyone's jobs instead, and
// f.Department those of a department's members.
func (s Sending) Jobs(ctx context.Context, f fax.JobFilter) ([]fax.Job, error) {
	return s.FindJobs(ctx, f, "")
}

// FindJobs lists the jobs that match f (see Jobs) and the search terms (see fax.Search). An
// empty string matches all.
func (s Sending) FindJobs(ctx context.Context, f fax.JobFilter, terms string) ([]fax.Job, error) {
	want := fax.Rights(0)
	if f.All {
		want = fax.MaySeeAll
	}
	a, err := s.WhoFor(fax.ScopeStatus, want)
	if err != nil {
		return nil, err
	}
	if f.Order != "" {
		jobs, err := sight.Of(s.Office, a).JobsOf(f.Order)
		if err == nil {
			s.Waits(jobs)
		}
		return jobs, err
	}
	states, err := drawerStates(f.Drawer)
	if err != nil {
		return nil, err
	}
	owner := a.Name
	var in []string
	switch {
	case f.Department != "":
		owner, in = "", []string{naming.Composed(f.Department)}
		if err := s.checkMayListJobs(a, in[0]); err != nil {
			return nil, err
		}
	case f.All:
		owner = ""
	}
	search := s.searchJobs
	if f.Awaiting {
		search = s.awaitingJobs
	}
	jobs, err := search(ctx, a, terms, ledger.JobFilter{Owner: owner, In: in, States: states, Limit: max(f.Limit, 0),
		After: ledger.Place{Submitted: f.After.Or0().At, ID: f.After.Or0().ID}, Since: f.Since, Viewer: a.Name})
	if err == nil {
		s.Waits(jobs)
	}
	s.DiscloseItems(a, disclosure.Found, fax.Items(nil, jobs), false)
	return jobs, err
}

func (s Sending) searchJobs(ctx context.Context, a fax.Account, words string, f ledger.JobFilter) ([]fax.Job, error) {
	if words == "" {
		return s.Ledger.Jobs(f)
	}
	q, err := s.cfg.Books.Query(ctx, a, fax.Search{Words: words})
	if err != nil {
		return nil, err
	}
	jobs, err := s.Ledger.FindJobs(ctx, f, q)
	s.cfg.Pages.AddSnippets(ctx, q, fax.Items(nil, jobs))
	return jobs, err
}

// withWaits returns j with j.Waits set to the reason why it is waiting. It changes only a job
// that has a deadline or was also submitted to other nodes, and any job at an island.
func (s Sending) withWaits(j fax.Job) fax.Job {
	one := []fax.Job{j}
	if len(j.Asked) > 0 || j.Effort.Deadline() != 0 || s.Alone() {
		s.Waits(one)
	}
	return one[0]
}

// Job returns a job by id, or by a prefix that is unique among the MaxList newest jobs that
// the caller may see. For the id of an order (a fax to several numbers) it returns a summary
// of the order's jobs.
func (s Sending) Job(ctx context.Context, id string) (fax.Job, error) {
	a, err := s.WhoFor(fax.ScopeStatus, 0)
	if err != nil {
		return fax.Job{}, err
	}
	j, err := access.Found(ctx, s.Office, func() (fax.Job, error) { return sight.Of(s.Office, a).Job(id) })
	if err != nil {
		return j, err
	}
	one := []fax.Job{j}
	s.Waits(one)
	return one[0], nil
}

// Direct cancels, holds or resumes one of the caller's jobs. An administrator may do so for
// any visible job. The result of a cancellation lists in Asked the nodes that may still send the
// fax; the stored job does not.
func (s Sending) Direct(ctx context.Context, id string, newState fax.State) (fax.Job, error) {
	return s.direct(ctx, id, newState, false)
}

// SendAnyway resumes a job even if other nodes may already be sending it: those of
// fax.Job.Asked, or a node that stopped responding during the call. The fax may arrive twice.
func (s Sending) SendAnyway(ctx context.Context, id string) (fax.Job, error) {
	return s.direct(ctx, id, fax.Queued, true)
}

func (s Sending) direct(ctx context.Context, id string, to fax.State, anyway bool) (result fax.Job, err error) {
	a, err := s.WhoFor(fax.ScopeSend, 0)
	if err != nil {
		return fax.Job{}, err
	}
	j, err := s.controllableJob(ctx, a, id)
	if err != nil {
		return fax.Job{}, err
	}
	c := ledger.Direct{State: to, By: a.By(), Node: s.Node, At: access.Now(), Anyway: anyway}
	if to == fax.Cancelled {
		c.KeepSenders, c.Coded = len(s.otherSenders(j)) > 0, true
		others, err := s.unstoppable(j)
		if err != nil {
			return fax.Job{}, err
		}
		defer func() {
			if result.ID != "" && len(others) > 0 {
				result.Asked = others
			}
		}()
	}
	if anyway {
		if now, done, err := s.requeueInterrupted(ctx, a, j); done || err != nil {
			return now, err
		}
	}
	if j.Tally != nil {
		return s.directOrder(ctx, a, j.ID, c)
	}
	if to == fax.Queued && j.Unmade() {
		if _, err := s.Who(fax.MaySend); err != nil {
			return fax.Job{}, err
		}
		return s.reconvert(ctx, a, j)
	}
	c.Job = j.ID
	j, err = s.proposeJob(ctx, c)
	if err == nil {
		s.Log.Info("directed", "account", a.Name, "job", j.ID, "to", string(to), "anyway", anyway)
		if to == fax.Cancelled {
			j = s.finishCancel(ctx, j)
		}
	}
	return j, err
}

func (s Sending) controllableJob(ctx context.Context, a fax.Account, id string) (fax.Job, error) {
	j, stale, err := access.Lookup(ctx, s.Office, func() (fax.Job, error) { return sight.Of(s.Office, a).Job(id) })
	if stale { // NotFound would imply that there is nothing to stop
		err = fax.Errorf(fax.Unavailable, "this node is not up to date and does not know the job %.80q, which may still be sent; retry later or use another node", id)
	}
	if err != nil {
		return fax.Job{}, err
	}
	v := sight.Of(s.Office, a)
	controls := a.Rights.Has(fax.MayAdminister) || s.Ledger.IsAgent(a, j.ID) || v.SharesJob(j.ID)
	if _, err := s.Ledger.JobOf(a.Name, v.OneOf(j)); err != nil && !controls {
		return fax.Job{}, fax.Errorf(fax.NotAllowed, "the job belongs to %s; only its owner or an administrator may change it", j.Owner)
	}
	return j, nil
}

func (s Sending) checkMayListJobs(a fax.Account, department string) error {
	if a.Rights.Has(fax.MaySeeAll) {
		return nil
	}
	in, err := s.Ledger.Memberships(a.Name)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(in, func(m fax.Membership) bool { return fax.Fold(m.Department) == fax.Fold(department) })
	switch {
	case i < 0:
		return sight.NotThere("department", department)
	case !in[i].Supervisor && !a.Rights.Has(fax.MaySeeDepartment):
		return fax.Errorf(fax.NotAllowed, "the account %s may not see faxes sent by other members of %s; it needs the right %s", a.Name, department, fax.MaySeeDepartment)
	}
	return nil
}
