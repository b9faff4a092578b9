package delivery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodForward makes one attempt at the event with the given ledger.Delivery.Key, for the leader.
const methodForward rpc.Method[[]byte, forwarded] = "forward-event"

// excluded marks the error of a receiver that this node cannot reach, or that does not admit it.
type excluded struct{ error }

func (e excluded) Unwrap() error { return e.error }

// forwarded is the result of an attempt at another node, with the marks of its error.
type forwarded struct {
	Response    string        `json:"response"`
	Fault       string        `json:"fault"`
	Excluded    bool          `json:"excluded"`
	Permanent   bool          `json:"permanent"`
	Unavailable bool          `json:"unavailable"`
	Delay       time.Duration `json:"delay"`
}

func (f forwarded) err() error {
	switch err := (postponed{errors.New(f.Fault), f.Delay}); {
	case f.Fault == "":
		return nil
	case f.Permanent:
		return Permanent(err)
	case f.Unavailable:
		return Unavailable(err)
	default:
		return err
	}
}

// forward delivers an event to its destination, through another node if this one is excluded. The
// leader stays responsible, which keeps the events in order.
func (r *Runner) forward(ctx context.Context, k Kind, d ledger.Delivery) (response string, err error) {
	othersFirst := r.failedLately(d.Target()) // saves a timeout for each event
	if !othersFirst {
		started := time.Now()
		if response, err = r.deliverOnce(ctx, k, d); !errors.As(err, &excluded{}) {
			return response, err
		}
		r.noteFailure(d.Target(), time.Since(started))
	}
	for _, node := range r.volunteers(ctx, d.Target()) {
		if got, err := methodForward.Call(ctx, r.cfg.Network.Call, node, []byte(d.Key())); err != nil {
			return "", Unavailable(fmt.Errorf("at node %s: %w", node, err))
		} else if !got.Excluded {
			return got.Response, got.err()
		}
	}
	if othersFirst {
		return r.deliverOnce(ctx, k, d)
	}
	return "", err
}

func (r *Runner) handleForward(ctx context.Context, _ string, key []byte) (forwarded, error) {
	pending, err := r.cfg.Network.Events(ctx)
	i := slices.IndexFunc(pending, func(d ledger.Delivery) bool { return d.Key() == string(key) })
	if i < 0 { // cancelled meanwhile
		return forwarded{Excluded: true}, err
	}
	d, started := pending[i], time.Now()
	response, err := r.deliverOnce(ctx, r.kinds[d.Kind], d)
	if err == nil {
		return forwarded{Response: response}, nil
	}
	f := forwarded{Fault: err.Error(), Excluded: errors.As(err, &excluded{}), Permanent: errors.As(err, &permanent{}),
		Unavailable: errors.As(err, &unavailable{}), Delay: requestedDelay(err)}
	if f.Excluded {
		r.noteFailure(d.Target(), time.Since(started))
	}
	return f, nil
}
