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
