package sending

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

var resumedAnyway = fax.DeclareMessage("resumed-anyway", "anyway, though it may have been sent by %s")

// Abandon stops waiting for the result of a job's call if the call's node does not respond; see
// dispatch.Dispatch.Abandon.
type Abandon func(context.Context, fax.Job) (now fax.Job, ok bool, err error)

func (s Sending) abandon(ctx context.Context, j fax.Job) (fax.Job, bool, error) {
	if s.cfg.Abandon == nil {
		return j, false, nil
	}
	return s.cfg.Abandon(ctx, j)
}

// finishCancel completes the cancellation of j if its node cannot hang up because it does not
// respond. If that fails, the leader completes it.
func (s Sending) finishCancel(ctx context.Context, j fax.Job) fax.Job {
	if now, ok, err := s.abandon(ctx, j); ok && err == nil {
		return now
	}
	return j
}

// requeueInterrupted queues those of the job or order j whose call's node does not respond. done
// is set if nothing else remains to be resumed.
func (s Sending) requeueInterrupted(ctx context.Context, a fax.Account, j fax.Job) (now fax.Job, done bool, err error) {
	jobs := []fax.Job{j}
	if j.Tally != nil {
		if jobs, err = sight.Of(s.Office, a).JobsOf(j.ID); err != nil {
			return j, false, err
		}
	}
	var requeued, held bool
	for _, one := range jobs {
		held = held || one.State == fax.Held || one.State == fax.Queued && len(one.Asked) > 0
		if one.Reason != "" { // on a running job, a pending cancellation
			continue
		}
		var ok bool
		if now, ok, err = s.abandon(ctx, one); err != nil {
			return j, false, err
		} else if ok {
			requeued = true
			s.Note(fax.Activity{At: access.Now(), Who: a.By(), Node: s.Node, What: "resume", Object: one.ID,
				DetailCode: resumedAnyway.With(one.Last.Node)})
		}
	}
	switch {
	case held:
		return j, false, nil
	case requeued && j.Tally != nil:
		now, err = sight.Of(s.Office, a).Order(j.ID)
		return now, true, err
	case requeued:
		return now, true, nil
	case j.State.Ended():
		return j, false, nil
	}
	one := []fax.Job{j}
	s.Waits(one)
	return j, false, fax.Errorf(fax.Conflict, "%s", strings.TrimSpace("the fax is not on hold and does not wait for an unreachable server, so there is nothing to override. "+one[0].Waits))
}
