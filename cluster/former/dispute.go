package former

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// dispute returns why the cluster must not send its copy of the job unasked, or "". The sender may
// have corrected the number or held the fax in a history that only the former node has. A call to
// another number does not count for the cluster's copy either.
func (f Job) dispute(clusterJob *fax.Job) string {
	j := f.Job.Job
	mayKnowMore := f.InDoubtHere || j.Updated > clusterJob.Updated
	switch {
	case clusterJob.State != fax.Queued && clusterJob.State != fax.Held, j.State == fax.Cancelled:
	case j.Called() != clusterJob.Called() && (mayKnowMore || j.Confirmed > 0):
		return fmt.Sprintf("server %s had this fax for %s (%s, %d of %d pages confirmed), not for %s: held so that you can check the number",
			f.Node, j.Number, j.State, j.Confirmed, j.Fax.Pages, clusterJob.Number)
	case j.State == fax.Held && !f.InDoubtThere && mayKnowMore && (f.InDoubtHere || clusterJob.State == fax.Queued):
		return fmt.Sprintf("held because it was on hold at server %s, with %d of %d pages confirmed", f.Node, j.Confirmed, j.Fax.Pages)
	}
	return ""
}

// leaveToSender returns the commands that hold the cluster's copy, so that releasing the jobs in
// doubt does not send it, and that tell the sender why.
func (f Job) leaveToSender(clusterJob *fax.Job, why string) []ledger.Command {
	direct := func(state fax.State) ledger.Command {
		return ledger.Direct{Job: clusterJob.ID, State: state, By: f.Node, Node: f.Node, At: f.Now}
	}
	commands := []ledger.Command{direct(fax.Held)}
	if f.InDoubtHere && clusterJob.Stranger == nil { // resuming would accept the stranger
		// Only resuming ends a doubt. HoldInDoubt then gives the held job its warning back.
		commands = f.inDoubt([]ledger.Command{direct(fax.Queued), direct(fax.Held)})
	}
	return append(commands, f.comment("dispute-", fmt.Sprintf("%s. Send it with: faxmesh resume %s", why, clusterJob.ID)))
}
