package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// deletedResult is the part of a tombstone from which webhooks still learn what became of a job. It exists only
// for subscribers of fax.EventChanged, so older logs replay as before.
type deletedResult struct {
	Job      fax.DeletedJob `msgpack:"j"`
	Webhooks []string       `msgpack:"w"` // see webhookRecord.identity
}

// identity distinguishes r from an earlier webhook of the same name.
func (r webhookRecord) identity() string { return Delivery{Destination: r.Destination}.Receiver() }

// resultToKeep returns nil if no webhook follows j, which must still be stored.
func (d *delta) resultToKeep(j *jobRecord) *deletedResult {
	kept := &deletedResult{Job: fax.DeletedJob{State: j.State, Number: j.Number, Resent: j.Resent}}
	e := fax.Event{Kind: fax.EventChanged, Fax: j.ID}
	callback, _ := d.callbackWebhook(j.Callback)
	for _, r := range all[webhookRecord](d, inWebhooks) {
		follows := r.Name == callback.Name || !r.Callbacks && r.covers(j.DepBorn) && d.ownerMayGet(r, e)
		if follows && slices.Contains(r.Events, e.Kind) {
			kept.Webhooks = append(kept.Webhooks, r.identity())
		}
	}
	if kept.Webhooks == nil {
		return nil
	}
	return kept
}

// resultFor returns the result of a deleted job if r follows it, or else nil. was may be nil.
func (was *deletedRecord) resultFor(r webhookRecord) *fax.DeletedJob {
	if was == nil || was.Result == nil || !slices.Contains(was.Result.Webhooks, r.identity()) {
		return nil
	}
	return &was.Result.Job
}

// updateDeletedResult stores and announces the state of the resends of a deleted job; see announceJob.
func (d *delta) updateDeletedResult(id string, resent *fax.Resent, cause *jobRecord) {
	was := load[deletedRecord](d, inDeleted, refJob+id)
	if was == nil || was.Result == nil || orZero(was.Result.Job.Resent) == orZero(resent) {
		return
	}
	was.Result.Job.Resent = resent
	d.store(inDeleted, refJob+id, was)
	for _, r := range all[webhookRecord](d, inWebhooks) {
		if was.resultFor(r) != nil && slices.Contains(r.Events, fax.EventChanged) {
			d.deliver(&r, changedEvent(id, fax.ChangedResend, cause.lastUpdate()))
		}
	}
}
