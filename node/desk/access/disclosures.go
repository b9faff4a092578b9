package access

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// committer is the part of Cluster that a recorder needs.
type committer interface {
	Propose(context.Context, ledger.Command) (ledger.Result, error)
	Keep(ledger.Command) error
}

// NewRecorder returns a recorder that queues its entries on the node's disk. If that is full, the
// other nodes may still commit them.
func NewRecorder(node string, c committer) *disclosure.Recorder {
	return &disclosure.Recorder{Node: node, Store: func(a fax.Activity) error {
		var note ledger.Command = ledger.Note{Activity: a}
		if activity.IsListing(a.What) && len(a.Detail) > fax.MaxReason {
			note = ledger.NoteListing{Activity: a}
		}
		err := c.Keep(note)
		if err != nil {
			ctx, cancel := context.WithTimeout(context.Background(), Staleness)
			defer cancel()
			if r, failed := c.Propose(ctx, note); failed == nil && r.Err == nil {
				return nil
			}
		}
		return err
	}}
}

// Disclose records that an account gets content of the fax id. Call it before the content leaves the
// desk, and withhold the content after an error.
func (o *Office) Disclose(a fax.Account, how disclosure.Way, id string) error {
	return o.disclosures.Record(a, how, id)
}

// DiscloseListing is like Disclose, with one entry for many faxes. It covers only the first n.
func (o *Office) DiscloseListing(a fax.Account, how disclosure.Way, ids []string) (n int, err error) {
	return o.disclosures.RecordListing(a, how, ids, activity.MaxListing)
}

// DiscloseItems records the items that have a snippet, or all if they are shown with thumbnails. It
// removes the snippets that it cannot record, so that the list itself stays usable.
func (o *Office) DiscloseItems(a fax.Account, how disclosure.Way, items []fax.Item, thumbnails bool) {
	var shown []fax.Item
	var ids []string
	for _, item := range items {
		if thumbnails || item.Snippet() != nil {
			shown, ids = append(shown, item), append(ids, item.Place().ID)
		}
	}
	n, err := o.DiscloseListing(a, how, ids)
	if err != nil {
		o.stale.Warn(o.Log, "faxes are listed without their text", "account", a.Name, "err", err)
	}
	for _, item := range shown[n:] {
		if item.Received != nil {
			item.Received.Snippet = nil
		} else {
			item.Job.Snippet = nil
		}
	}
}
