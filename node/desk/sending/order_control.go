package sending

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// Clients see an order to several numbers as one Job value that summarizes it. A command
// for the order's id applies to all its jobs.

// directOrder cancels, holds, resumes or changes all jobs of a fax to several numbers. cmd is
// a ledger.Direct or ledger.ChangeJob with an empty job id.
func (s Sending) directOrder(ctx context.Context, a fax.Account, id string, cmd ledger.Command) (fax.Job, error) {
	all := ledger.DirectOrder{Order: id}
	one := func(string) ledger.Command { return nil }
	switch c := cmd.(type) {
	case ledger.Direct:
		all.Direct, one = &c, func(job string) ledger.Command { c.Job = job; return c }
	case ledger.ChangeJob:
		if c.Number != nil {
			return fax.Job{}, fax.Errorf(fax.Invalid, "order %s is a group of faxes to several numbers; to change a number, give the id of one fax, such as %s", id, fax.JobID(id, 0))
		}
		all.Change, one = &c, func(job string) ledger.Command { c.Job = job; return c }
	}
	var err error
	if !s.Alone() {
		_, err = s.Propose(ctx, all)
	} else { // an island may control the jobs that it accepted itself
		err = s.directEach(ctx, id, one)
	}
	if err != nil {
		return fax.Job{}, err
	}
	return sight.Of(s.Office, a).Order(id)
}

// directEach proposes a command for each unfinished job of a fax to several numbers. It fails
// if no command is accepted, or if a job remains that only the other nodes can control.
func (s Sending) directEach(ctx context.Context, orderID string, commandFor func(job string) ledger.Command) error {
	jobs, err := s.Ledger.OrderJobs(orderID, "")
	if err != nil {
		return err
	}
	taken := false
	var shared error
	err = fax.Errorf(fax.Conflict, "all faxes of order %s have already finished", orderID)
	for _, j := range jobs {
		if j.State.Ended() {
			continue
		}
		if _, refused := s.Propose(ctx, commandFor(j.ID)); refused != nil {
			err = refused
			if fax.KindOf(refused) == fax.Unavailable {
				shared = refused
			}
		} else {
			taken = true
		}
	}
	if taken || shared != nil {
		return shared
	}
	return err
}

// resendOrder resends the failed jobs of an order (a fax to several numbers) as a new order,
// or as a single fax if only one failed.
func (s Sending) resendOrder(ctx context.Context, r *request, orderID string) (fax.Job, error) {
	a, o := r.account, r.Order
	if o.Number != "" {
		return fax.Job{}, fax.Errorf(fax.Invalid, "order %s is a group of faxes to several numbers; "+
			"to send its document to another number, give the id of one fax, such as %s",
			orderID, fax.JobID(orderID, 0))
	}
	jobs, err := s.Ledger.OrderJobs(orderID, "")
	if err != nil {
		return fax.Job{}, err
	}
	if jobs, err = toResend(orderID, jobs, o.Duplicate); err != nil {
		return fax.Job{}, err
	}
	if len(jobs) == 1 {
		return s.resend(ctx, r, jobs[0].ID)
	}
	at, first := r.at, jobs[0]
	c := ledger.SubmitOrder{Submit: r.command(fax.Job{
		ID: o.ID, Owner: a.Name, Title: first.Title, Fax: first.Fax, Source: first.Source, More: first.More, Layout: first.Layout,
		State: fax.Queued, Submitted: at, Updated: at, Home: s.Node, NotBefore: sendTime(o, s.dispatchTime()), Effort: o.Effort,
		Order: &fax.Joined{Order: o.ID, Of: len(jobs), Each: s.cfg.Books.Under(s.Person).WantsEach(a)}})}
	if o.Title != "" {
		c.Submit.Job.Title = o.Title
	}
	inheritJobOptions(&c.Submit.Job, first)
	c.Submit.Job.AnswerCode = newAnswerCode(o.ExpectAnswer || first.AnswerCode != "")
	c.Track, c.Duplicate = true, o.Duplicate
	for _, j := range jobs {
		leg := ledger.Leg{Number: j.Number, To: j.To, Site: j.Site, Again: j.ID}
		if j.Fax != first.Fax {
			c.Faxes = append(c.Faxes, j.Fax)
			leg.Fax = len(c.Faxes)
		}
		c.To = append(c.To, leg)
	}
	if err := s.proposeOrder(ctx, c); err != nil {
		return fax.Job{}, err
	}
	return s.showAccepted(a, c, nil)
}
