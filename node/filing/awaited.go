package filing

import (
	"context"
	"errors"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/routing"
)

// loadTimeout limits the wait for a reading whose copies are out of reach.
const loadTimeout = 5 * time.Second

// RouteAwaited routes the faxes whose rules wait for a reading, if enough of it is there or the
// wait is over. load fetches a reading.
func (c Config) RouteAwaited(ctx context.Context, node string, load func(context.Context, fax.Document) (*fax.Reading, error)) error {
	faxes, err := c.Ledger.AwaitingRouting()
	for _, f := range faxes {
		err = errors.Join(err, c.routeIfDue(ctx, f, node, load))
	}
	return err
}

func (c Config) routeIfDue(ctx context.Context, f fax.ReceivedFax, node string, load func(context.Context, fax.Document) (*fax.Reading, error)) error {
	now := fax.At(time.Now())
	if f.Reading == nil && now < f.RouteBy {
		return nil
	}
	// A fax that has a reading stays queued if only a part was read. f may be older than the queue.
	doc, queued, err := c.Ledger.ReadingOf(f.ID)
	if err != nil {
		return err
	}
	var reading *fax.Reading
	if doc != nil {
		limited, cancel := context.WithTimeout(ctx, loadTimeout)
		defer cancel()
		if reading, err = load(limited, *doc); err != nil && now < f.RouteBy {
			return err
		}
	}
	rules, call, err := c.awaitedCall(f, reading)
	if err != nil || queued && now < f.RouteBy && !rules.Settled(f, call) {
		return err
	}
	rules.Route(&f, call)
	if _, err := c.Propose(ctx, ledger.RestoreFax{Fax: f, Awaited: true, Node: node, At: now}); err != nil {
		return err
	}
	c.Logger.Info("routed", "fax", f.ID, "read", call.Reading != nil, "for", f.Assigned, "departments", f.Departments, "rules", f.Rules)
	return nil
}

func (c Config) awaitedCall(f fax.ReceivedFax, r *fax.Reading) (rules routing.Rules, call routing.Call, err error) {
	call = routing.AwaitedCall(f)
	call.Reading = r
	if rules, err = c.Rules.Get(c.Ledger); err == nil {
		_, call.Sender, err = c.Ledger.Answered(f.ID)
	}
	return rules, call, err
}

// Settled reports whether a partial reading is enough to route f. After an error, it is not.
func (c Config) Settled(f fax.ReceivedFax, r *fax.Reading) bool {
	rules, call, err := c.awaitedCall(f, r)
	return err == nil && rules.Settled(f, call)
}
