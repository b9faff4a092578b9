package node

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// Timing of the check for neglected faxes.
const (
	neglectedEvery = 15 * time.Minute    // batches many failures into few messages
	neglectedSince = 14 * 24 * time.Hour // faxes overdue for longer than this are ignored
)

func (n *Node) openSupervisors(p *parts) {
	n.background(func(ctx context.Context) {
		look := time.NewTicker(neglectedEvery)
		defer look.Stop()
		for {
			select {
			case <-look.C:
				if p.IsLeader() {
					p.notifySupervisors(ctx, time.Now())
				}
			case <-ctx.Done():
				return
			}
		}
	})
}

// notifySupervisors notifies supervisors, once per fax, of faxes that nobody has handled in
// time (see agreed.ToSupervisors). After an error, the next call tries again.
func (p *parts) notifySupervisors(ctx context.Context, now time.Time) {
	stored, err := p.cluster.Ledger().Settings()
	after := agreed.ToSupervisors.In(stored)
	if err != nil || after == 0 || !p.Understood(ledger.TellSupervisors{}) {
		return
	}
	before := now.Add(-after)
	for more := true; more && err == nil; {
		var found []ledger.Neglected
		found, err = p.cluster.Ledger().Neglected(fax.At(before), fax.At(before.Add(-neglectedSince)))
		if more = len(found) == ledger.MaxNeglected; err == nil && len(found) > 0 {
			_, err = p.cluster.Propose(ctx, ledger.TellSupervisors{Faxes: found, Node: p.cluster.Name(), At: fax.At(now)})
		}
	}
	if err != nil && ctx.Err() == nil {
		p.log.Warn("cannot notify supervisors of faxes that nobody has handled; will retry", "err", err)
	}
}
