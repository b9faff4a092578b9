package rules

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Alarms lists the active and the ended alarms, the most recently raised first.
func (r Rules) Alarms(_ context.Context) ([]fax.Alarm, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	if err := r.checkAlarmsSupported(); err != nil {
		return nil, err
	}
	alarms, err := r.Ledger.Alarms()
	if err == nil && r.cfg.AddAlarms != nil {
		alarms = r.cfg.AddAlarms(alarms)
	}
	return alarms, err
}

// AcknowledgeAlarm records that the caller has seen an alarm.
func (r Rules) AcknowledgeAlarm(ctx context.Context, id string) error {
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.AcknowledgeAlarm{ID: id, By: by, Node: r.Node, At: at}
	})
}

// checkAlarmsSupported returns an error if a member's release has no alarms. None are raised then,
// and an empty list would suggest that all is well.
func (r Rules) checkAlarmsSupported() error {
	if err := r.Ledger.RequireCommand(ledger.SetAlarm{}, fax.Unsupported); err != nil {
		return fax.Errorf(fax.KindOf(err), "%v; until then alarms are off, so use faxmesh admin attention", err)
	}
	return nil
}
