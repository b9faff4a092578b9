package sight

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Hears filters events down to those that session s may receive; an ended session receives
// none. The filter runs at delivery, so the account's current rights apply.
func Hears(l *ledger.Ledger, s presence.Session, events []fax.Event) ([]fax.Event, error) {
	if ended, err := l.SessionEnded(s.ID); ended || err != nil {
		return nil, err
	}
	a, _, err := l.Account(s.Account)
	switch {
	case fax.KindOf(err) == fax.NotFound && err != nil:
		return nil, nil
	case err != nil:
		return nil, err
	case s.Epoch < a.Epoch: // a higher epoch is valid: this node's ledger is behind
		return nil, nil
	}
	return Sight{ledger: l, account: a}.Hears(events)
}

// Hears returns the events that the account may see now, without the text of withdrawn comments.
func (v Sight) Hears(events []fax.Event) (visible []fax.Event, err error) {
	last, err := v.ledger.LastEvent(v.account.Name)
	if err != nil {
		return nil, err
	}
	for _, e := range events {
		// A just-committed event is delivered before the local ledger can be read; the
		// command itself chose its recipients.
		may := e.Seq > last && !e.Tentative() && e.Kind != fax.EventComment
		if !may {
			if may, err = v.seesEvent(e); err != nil {
				return nil, err
			}
		}
		if may && e.Kind == fax.EventComment {
			e, err = v.ledger.CurrentEvent(e)
			if err != nil {
				return nil, err
			}
		}
		if may {
			visible = append(visible, e)
		}
	}
	return visible, nil
}

// WithinScopes returns events without the text of comments if a has an API token that may not
// read comments. It does not modify events.
func WithinScopes(a fax.Account, events []fax.Event) []fax.Event {
	if a.Key == "" || a.Scopes.Has(fax.ScopeView) {
		return events
	}
	events = slices.Clone(events)
	for i, e := range events {
		events[i] = e.WithoutComment("(the text needs the scope view)")
	}
	return events
}

func (v Sight) seesEvent(e fax.Event) (bool, error) {
	switch e.Kind {
	case fax.EventQueued, fax.EventDialing, fax.EventPage, fax.EventSent, fax.EventRetry, fax.EventHeld, fax.EventFailed, fax.EventCancelled:
		return true, nil // the account's own faxes
	case fax.EventWithdrawn, fax.EventDeleted, fax.EventMessage, fax.EventConflict:
		return true, nil // meant for users who cannot, or can no longer, see a fax
	case fax.EventHanded:
		return true, nil // about a draft
	case fax.EventJoined, fax.EventLeaving, fax.EventLeft, fax.EventUndelivered, fax.EventAlarm, fax.EventAlarmEnded:
		return v.account.Rights.Has(fax.MayAdminister), nil
	case fax.EventPrintFailed:
		return v.managesPrinting(e.Fax)
	}
	return v.Sees(e.Fax) // comments and received faxes
}

// managesPrinting reports whether the account is responsible for printing a fax, as an
// administrator or as a supervisor of one of its departments.
func (v Sight) managesPrinting(id string) (bool, error) {
	if v.account.Rights.Has(fax.MayAdminister) {
		return true, nil
	}
	in, err := v.ledger.Memberships(v.account.Name)
	return slices.ContainsFunc(in, func(m fax.Membership) bool {
		if !m.Supervisor {
			return false
		}
		_, err := v.ledger.FiledIn(m.Department, id)
		return err == nil
	}), err
}
