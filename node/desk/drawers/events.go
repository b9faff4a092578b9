package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// Events returns the caller's events with sequence numbers above afterSeq, oldest first. It
// omits events that the caller may no longer see.
func (d Drawers) Events(_ context.Context, afterSeq uint64, limit int) ([]fax.Event, error) {
	a, err := d.WhoFor(fax.ScopeStatus, 0)
	if err != nil {
		return nil, err
	}
	events, _, err := d.visibleEvents(a, afterSeq, limit)
	return events, err
}

// EventsAfter returns the caller's events after cursor, or from the oldest stored event if
// cursor is nil. The returned cursor, next, is valid at any node. The error is fax.Gone if
// cursor is too old or beyond the last event. Events created without a quorum have no sequence
// number yet; they are returned in tentative until the node rejoins the cluster.
func (d Drawers) EventsAfter(ctx context.Context, cursor *uint64, limit int) (events, tentative []fax.Event, next uint64, err error) {
	a, err := d.WhoFor(fax.ScopeStatus, 0)
	if err != nil {
		return nil, nil, 0, err
	}
	if cursor != nil {
		next = *cursor
	}
	all, next, err := d.visibleEvents(a, next, limit)
	if err != nil {
		return nil, nil, 0, err
	}
	// Checked after reading, because new events may push old ones out meanwhile.
	if cursor != nil {
		if err := d.checkCursor(ctx, a.Name, *cursor); err != nil {
			return nil, nil, 0, err
		}
	}
	for _, e := range all {
		if e.Tentative() {
			tentative = append(tentative, e)
			tentative[len(tentative)-1].Seq = 0
		} else {
			events = append(events, e)
		}
	}
	return events, tentative, next, nil
}

func (d Drawers) checkCursor(ctx context.Context, account string, cursor uint64) error {
	last, err := d.Ledger.LastEvent(account)
	if err == nil && cursor > last && cursor < fax.Tentative {
		// The cursor may come from a node that is ahead of this one.
		ctx, cancel := context.WithTimeout(ctx, access.Staleness)
		defer cancel()
		if d.Cluster.Fresh(ctx) != nil {
			return nil // without a quorum the end of the stream is unknown
		}
		last, err = d.Ledger.LastEvent(account)
	}
	switch {
	case err != nil:
		return err
	case cursor > last:
		return fax.Errorf(fax.Gone, "the event cursor %d is beyond the account's last event (%d), "+
			"perhaps because a backup was restored; list the faxes to catch up, then request events without a cursor",
			cursor, last)
	case last-cursor > ledger.EventsKept:
		// Event numbers leap after a restore, so the cursor's successor may still be stored.
		if oldest, err := d.Ledger.Events(account, 0, 1); err != nil || len(oldest) > 0 && oldest[0].Seq <= cursor+1 {
			return err
		}
		return fax.Errorf(fax.Gone, "the event cursor %d has expired: only the last %d events are stored; list the faxes to catch up, then request events without a cursor", cursor, ledger.EventsKept)
	}
	return nil
}

// visibleEvents returns the events that the account may see, and the number of the
// last committed event that was examined.
func (d Drawers) visibleEvents(a fax.Account, afterSeq uint64, limit int) (visible []fax.Event, next uint64, err error) {
	if limit <= 0 || limit > ledger.MaxList {
		limit = ledger.MaxList
	}
	whole, _, err := d.Ledger.Account(a.Name) // a token's scopes decide whether it gets events, not which
	if err != nil {
		return nil, 0, err
	}
	for next = afterSeq; ; {
		events, err := d.Ledger.Events(a.Name, afterSeq, limit-len(visible))
		if err != nil || len(events) == 0 {
			return visible, next, err
		}
		for _, e := range events {
			afterSeq = e.Seq
			if !e.Tentative() {
				next = e.Seq
			}
		}
		some, err := sight.Of(d.Office, whole).Hears(events)
		if err != nil {
			return nil, 0, err
		}
		if visible = append(visible, sight.WithinScopes(a, some)...); len(visible) == limit || len(some) == len(events) {
			return visible, next, nil
		}
	}
}
