package sending

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

// sendTime returns the earliest time at which a new job for o may be dialled. It allows for
// o.Delay, the time in which the sender can undo the fax, unless that would miss the deadline.
// Call it after converting the documents, so that the conversion does not shorten that time.
func sendTime(o fax.Order, now time.Time) fax.Millis {
	delayed := fax.At(now.Add(o.Delay))
	if deadline := o.Effort.Deadline(); o.Delay <= 0 || deadline != 0 && delayed >= deadline {
		return o.NotBefore
	}
	return max(o.NotBefore, delayed)
}

// dispatchTime returns the time from which the delay for undoing a fax counts. The leader starts
// calls by its own clock, so that clock applies if it is ahead of this node's.
func (s Sending) dispatchTime() time.Time {
	if s.cfg.LeaderAhead == nil {
		return time.Now()
	}
	return time.Now().Add(max(s.cfg.LeaderAhead(), 0))
}

// Unsend cancels one of the caller's faxes, to one or several numbers, and succeeds only if nothing was
// or will be dialled. It then saves restore, if not nil, as a draft with the documents of the fax;
// restore.Documents must name them in their original order. Conflict means that pages may arrive.
// Repeating a request is harmless.
func (s Sending) Unsend(ctx context.Context, id string, restore *fax.Draft) error {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return err
	}
	j, err := s.controllableJob(ctx, a, id)
	if err != nil {
		return err
	}
	if _, err := s.Ledger.JobOf(a.Name, sight.Of(s.Office, a).OneOf(j)); err != nil {
		return fax.Errorf(fax.NotAllowed, "only the sender can undo a fax")
	}
	if err := s.stopUndialled(ctx, j); err != nil || restore == nil {
		return err
	}
	if err := s.restoreDraft(ctx, a, *restore, j); err != nil {
		return fax.Errorf(fax.KindOf(err), "the fax was stopped and is under Failed, but its draft could not be restored: %v", err)
	}
	return nil
}

// stopUndialled stops j, and returns an error unless j has ended without a call.
func (s Sending) stopUndialled(ctx context.Context, j fax.Job) (err error) {
	stop := func(state fax.State) (fax.Job, error) {
		stopped, err := s.Direct(ctx, j.ID, state)
		if fax.KindOf(err) == fax.Conflict { // the fax has ended, or is being sent
			return s.Job(ctx, j.ID)
		}
		return stopped, err
	}
	// A job that an island may send is held: a cancelled job would no longer name the island, and the
	// ledger would reject the island's calls at the merge.
	if len(s.otherSenders(j)) > 0 {
		if j, err = stop(fax.Held); err != nil {
			return err
		}
		if nodes := s.otherSenders(j); len(nodes) > 0 {
			return fax.Errorf(fax.Conflict,
				"this fax may still go out: it was first submitted to the server %s, which cannot be reached. "+
					"It is on hold under Pending, and moves to Sent if that server has sent it",
				strings.Join(nodes, ", "))
		}
	}
	j, err = stop(fax.Cancelled)
	switch {
	case err != nil:
		return err
	case j.State == fax.Done:
		return fax.Errorf(fax.Conflict, "it is too late to undo this fax: it has been sent")
	case j.Tries > 0 || j.Tally != nil && j.Tally.Sent > 0:
		return fax.Errorf(fax.Conflict, "it is too late to undo this fax: sending had begun, so some or all pages may arrive. It will not be dialled again; check Sent and Failed")
	case !j.State.Ended(): // an island can cancel only the jobs that it accepted itself
		return fax.Errorf(fax.Unavailable, "Undo failed, so the fax may still be sent. Try again, or stop the fax under Outgoing.")
	}
	return nil
}

// restoreDraft saves the draft d of an undone fax. It reuses the fax's stored documents, unless
// the draft is only a cover page.
func (s Sending) restoreDraft(ctx context.Context, a fax.Account, d fax.Draft, j fax.Job) (err error) {
	if d.Preparers, _, err = s.Ledger.Preparers(j.ID); err != nil {
		return err
	}
	if len(d.Documents) > 0 && len(forwarded.Inherited(j.Notes)) > 0 { // see flattened
		return fax.Errorf(fax.Conflict, "it would lose the warning about the received pages")
	}
	stored := j.Sources()
	if d = flattened(d); len(d.Documents) > len(stored) {
		return fax.Errorf(fax.Invalid, "the draft names more documents than the fax has")
	}
	d.Documents, d.Handover = slices.Clone(d.Documents), nil
	for i := range d.Documents {
		d.Documents[i].Document = stored[i]
	}
	return s.putDraft(ctx, a, d, "")
}
