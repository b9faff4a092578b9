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
	nodes, err := r.Ledger.Nodes()
	if older := olderNodes(nodes, ledger.SetAlarm{}); len(older) > 0 {
		return fax.Errorf(fax.Unsupported, "alarms are off because node %s runs an older release; upgrade it, and until then use faxmesh admin attention", older[0])
	}
	return err
}

// olderNodes returns the names of the nodes that do not support c.
func olderNodes(nodes []fax.Node, c ledger.Command) (names []string) {
	for _, n := range nodes {
		if !ledger.KnownTo([]fax.Node{n}, c) {
			names = append(names, n.Name)
		}
	}
	return names
}
