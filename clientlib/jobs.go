package clientlib

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Jobs lists outgoing faxes.
func (c *Client) Jobs(ctx context.Context, filter fax.JobFilter) ([]fax.Job, error) {
	return collect(ctx, c, wire.AskJobs, &wire.Jobs{Filter: filter})
}

// Job returns the job with the given ID or unique ID prefix.
func (c *Client) Job(ctx context.Context, id string) (fax.Job, error) {
	answer, err := ask(ctx, c, wire.AskJob, &wire.ByID{ID: id})
	return answer.Job, err
}

// Wait returns a job once it has ended or is held for a person's decision; its State says which.
// It polls, so it needs no listener and leaves Events to the caller. While no node responds, it
// keeps trying until ctx is done.
func (c *Client) Wait(ctx context.Context, id string) (fax.Job, error) {
	const first, longest = 100 * time.Millisecond, 2 * time.Second
	for delay := first; ; delay = min(2*delay, longest) {
		j, err := c.Job(ctx, id)
		temporary := (fax.KindOf(err) == fax.Unavailable || fax.KindOf(err) == fax.Busy) && c.Err() == nil
		if err != nil && !temporary || j.State.Ended() || j.State == fax.Held {
			return j, err
		}
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return j, ctx.Err()
		}
	}
}

// Direct cancels (fax.Cancelled), holds (fax.Held) or resumes (fax.Queued) a job. If the
// connection is lost, check the job's state before retrying.
func (c *Client) Direct(ctx context.Context, id string, state fax.State) (fax.Job, error) {
	answer, err := ask(ctx, c, wire.AskDirect, &wire.Direct{ID: id, To: state})
	return answer.Job, err
}

// SendAnyway resumes a job that was put on hold because an unreachable node (see
// fax.Job.Asked) may already be sending it. The fax may therefore arrive twice. If the
// connection is lost, check the job's state before retrying.
func (c *Client) SendAnyway(ctx context.Context, id string) (fax.Job, error) {
	answer, err := ask(ctx, c, wire.AskDirect, &wire.Direct{ID: id, To: fax.Queued, Anyway: true})
	return answer.Job, err
}

// Resend sends a stored outgoing or received fax again, from any node. If order.Number is
// empty, it uses the fax's original number and skips the pages that the recipient has
// already confirmed.
func (c *Client) Resend(ctx context.Context, id string, order fax.Order) (fax.Job, error) {
	if order.ID == "" {
		order.ID = NewID()
	}
	var answer wire.Job
	err := c.do(ctx, retryable, func(cn *conn) error {
		if err := cn.checkSite(order.Number); err != nil {
			return err
		}
		return cn.ask(ctx, wire.AskResend.Name, &wire.Resend{Fax: id, Order: order}, &answer)
	})
	return answer.Job, err
}

// ChangeJob changes the number or schedule of a waiting job.
func (c *Client) ChangeJob(ctx context.Context, id string, change fax.JobChange) (fax.Job, error) {
	if err := c.do(ctx, retryable, func(cn *conn) error { return cn.checkSite(change.Number) }); err != nil {
		return fax.Job{}, err
	}
	answer, err := ask(ctx, c, wire.AskChangeJob, &wire.ChangeJob{Job: id, Change: change})
	return answer.Job, err
}

// Dialogue returns the call log of the last call for a fax, and the node that handled the
// call.
func (c *Client) Dialogue(ctx context.Context, id string) (node, text string, err error) {
	answer, err := ask(ctx, c, wire.AskDialogue, &wire.ByID{ID: id})
	return answer.Node, answer.Text, err
}
