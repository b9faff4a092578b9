package node

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

// Timing of the check for neglected faxes.
const (
	neglectedEvery = 15 * time.Minute    // batches many failures into few messages
	neglectedSince = 14 * 24 * time.Hour // faxes overdue for longer than this are ignored
)

func (n *Node) openSupervisors(p *parts) {
	n.repeat(task.Task{Name: "notify-supervisors", When: n.cluster.Leads, Every: neglectedEvery, Retry: time.Minute,
		Step: func(ctx context.Context) error { return p.notifySupervisors(ctx, time.Now()) }})
}

// notifySupervisors notifies supervisors, once per fax, of faxes that nobody has handled in
// time (see agreed.ToSupervisors). After an error, the next call tries again.
func (p *parts) notifySupervisors(ctx context.Context, now time.Time) error {
	stored, err := p.cluster.Ledger().Settings()
	after := agreed.ToSupervisors.In(stored)
	if err != nil || after == 0 {
		return err
	}
	before := now.Add(-after)
	for more := true; more && err == nil; {
		var found []ledger.Neglected
		found, err = p.cluster.Ledger().Neglected(fax.At(before), fax.At(before.Add(-neglectedSince)))
		if more = len(found) == ledger.MaxNeglected; err == nil && len(found) > 0 {
			_, err = p.cluster.Propose(ctx, ledger.TellSupervisors{Faxes: found, Node: p.cluster.Name(), At: fax.At(now)})
		}
	}
	return err
}
