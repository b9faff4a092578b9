package mailout

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// These errors of composing a mail end its delivery without a mail or an alarm.
var (
	ErrWithdrawn = errors.New(disclosure.NotSent + ", because the account may no longer see the fax")
	ErrLeaver    = errors.New(disclosure.NotSent + ", because the account has been disabled or removed")
	ErrTaken     = errors.New(disclosure.NotSent + ", because the account has taken the fax itself")
	ErrOutdated  = errors.New(disclosure.NotSent + ", because there is a newer mail about the alarm")
)

// Kind returns the delivery method that sends mail through r. compose returns the mail for a
// delivery, without its addresses and ID.
func (r *Relay) Kind(compose func(delivery.Attempt) (Message, error)) delivery.Kind {
	return delivery.Kind{
		Backoff:  []time.Duration{30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute},
		MaxAge:   5 * 24 * time.Hour, // RFC 5321, 4.5.4.1
		InOrder:  true,
		Parallel: 3, // Microsoft 365 allows no more connections
		Serves:   func(fax.Target) bool { return r.Server.Addr != "" },
		Deliver: func(ctx context.Context, a delivery.Attempt) (string, error) {
			m, err := compose(a)
			if errors.Is(err, ErrWithdrawn) || errors.Is(err, ErrLeaver) || errors.Is(err, ErrTaken) || errors.Is(err, ErrOutdated) {
				return err.Error(), nil
			} else if err != nil {
				return "", err
			}
			if err := a.Begin(); err != nil {
				return "", err
			}
			m.To = a.Target().Address
			response, err := r.Send(ctx, cmp.Or(m.key, a.UniqueID()), m)
			if kind := a.Event.Event.Kind; err == nil && len(m.File) == 0 && (kind == fax.EventReceived || kind == fax.EventAssigned) {
				response = disclosure.WithoutPages + ": " + response
			}
			return response, err
		},
	}
}
