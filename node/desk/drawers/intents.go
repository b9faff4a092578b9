package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// storedAction returns the action and the intent with which the ledger executes r; see ledger.ActOnTask.
func storedAction(r fax.TaskRequest, w fax.Work) (action, intent fax.Action, err error) {
	sends := r.Action == fax.ActionAsk || r.Action == fax.ActionHandOver
	switch {
	case len(r.Holders) > 0 && (!sends || len(r.Parts) > 0):
		return "", "", fax.Errorf(fax.Invalid, "only ask and hand-over of a whole fax can take it from its holders")
	case sends && len(r.Accounts) == 0:
		return "", "", fax.Errorf(fax.Invalid, "name a colleague; a department gets a fax by send or pass-on")
	case sends:
		return fax.ActionSend, r.Action, nil
	case r.Action != fax.ActionAnswer:
		return r.Action, "", nil
	case len(w.ReturnsTo) == 0:
		return "", "", fax.Errorf(fax.Conflict, "this fax has nobody to return to")
	}
	switch holds := w.Can(fax.ActionDone); {
	case !holds && r.Text == "":
		return "", "", fax.Errorf(fax.Conflict, "this fax is no longer with you; a late answer needs a comment")
	case !holds:
		return fax.ActionReply, fax.ActionAnswer, nil
	case w.Asked:
		return fax.ActionDone, fax.ActionAnswer, nil
	}
	return fax.ActionRelease, "", nil
}

// Forecast returns what r would do as fax.ActionAsk and as fax.ActionHandOver.
func (d Drawers) Forecast(ctx context.Context, r fax.TaskRequest) (fax.Forecast, error) {
	at, err := d.workplace(ctx, fax.ScopeView, r.List, r.Fax)
	if err != nil {
		return fax.Forecast{}, err
	}
	return d.Ledger.Forecast(at.id, at.worker, r.Accounts, r.Holders)
}
