package drawers

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Reading returns the words and bar codes of a fax, or nil if it has not been read. It is meant to
// accompany the pages, and records no access of its own.
func (d Drawers) Reading(ctx context.Context, id string) (*fax.Reading, error) {
	_, f, err := d.viewable(ctx, id)
	if err != nil {
		return nil, err
	}
	_, r, err := d.readingOf(ctx, f.ID)
	return r, err
}

// OpenReading is like Reading, but also returns the state of the reading, and records the access as a view.
func (d Drawers) OpenReading(ctx context.Context, id string) (fax.ReadingState, *fax.Reading, error) {
	a, f, err := d.viewable(ctx, id)
	if err != nil {
		return "", nil, err
	}
	state, r, err := d.readingOf(ctx, f.ID)
	if r != nil {
		if err := d.Disclose(a, disclosure.ViewedText, f.ID); err != nil {
			return "", nil, err
		}
	}
	return state, r, err
}

func (d Drawers) readingOf(ctx context.Context, id string) (fax.ReadingState, *fax.Reading, error) {
	doc, queued, err := d.Ledger.ReadingOf(id)
	switch {
	case err != nil:
		return "", nil, err
	case doc == nil && queued:
		return fax.ReadingPending, nil, nil
	case doc == nil:
		return fax.ReadingNone, nil, nil
	}
	r, err := d.cfg.LoadReading(ctx, *doc)
	if err != nil {
		return "", nil, err
	}
	if queued {
		return fax.ReadingPending, r, nil
	}
	return r.State(), r, nil
}

// LoadReading fetches a stored reading. It checks no rights.
func (c *Config) LoadReading(ctx context.Context, doc fax.Document) (*fax.Reading, error) {
	r, err := pages.LoadReading(ctx, c.Blobs, doc.Hash)
	if err != nil {
		return nil, fax.Errorf(fax.Unavailable, "the text of the fax is not available: %v", err)
	}
	return r, nil
}

// ReadExisting starts reading, in the background, the received and sent faxes that have no text.
func (d Drawers) ReadExisting(ctx context.Context) error {
	return d.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.ReadExisting{By: by, Node: d.Node, At: at}
	})
}

// ReadingProgress returns which nodes read faxes, and how many faxes remain.
func (d Drawers) ReadingProgress(context.Context) (fax.ReadingProgress, error) {
	if _, err := d.Who(fax.MayAdminister); err != nil {
		return fax.ReadingProgress{}, err
	}
	return d.Ledger.ReadingProgress()
}

// TextIndexIncomplete reports whether this node has yet to index the text of some faxes, so that a
// search may miss them.
func (d Drawers) TextIndexIncomplete(context.Context) (bool, error) {
	if _, err := d.WhoFor(fax.ScopeView, 0); err != nil {
		return false, err
	}
	return d.cfg.Books.Texts.Incomplete(), nil
}

// AwaitingReading returns the number of faxes that the caller may see and whose text has yet to be
// read. Of a long queue, it examines only the first ledger.MaxList faxes of each lane.
func (d Drawers) AwaitingReading(context.Context) (n int, err error) {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return 0, err
	}
	for _, lane := range []ledger.Lane{ledger.LaneRouting, ledger.LaneNew, ledger.LaneExisting} {
		queued, err := d.Ledger.Unread(lane, ledger.MaxList, func(u *ledger.Unread) bool { return !u.Retrying() })
		if err != nil {
			return 0, err
		}
		for _, u := range queued {
			if sees, err := sight.Of(d.Office, a).Sees(u.Fax); err != nil {
				return 0, err
			} else if sees {
				n++
			}
		}
	}
	return n, nil
}
