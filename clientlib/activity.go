package clientlib

import (
	"context"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// exportPage is the number of entries fetched per request.
const exportPage = 1000

// Activity lists up to limit audit log entries with a sequence number above afterSeq, oldest
// first.
func (c *Client) Activity(ctx context.Context, afterSeq uint64, limit int) ([]fax.Activity, error) {
	entries, _, err := c.activityPage(ctx, fax.ActivityFilter{After: afterSeq, Limit: limit})
	return entries, err
}

// activityPage fetches one batch of activity entries. It also returns the sequence number
// at which to continue, or 0 at the end.
func (c *Client) activityPage(ctx context.Context, f fax.ActivityFilter) (entries []fax.Activity, more uint64, err error) {
	entries, err = collectWith(ctx, c, wire.AskActivity, &wire.ActivityQuery{ActivityFilter: f}, func(a *wire.ActivityList) { more = a.More })
	return entries, more, err
}

// FindActivity calls fn for each activity entry that matches f. It stops after f.Limit
// entries unless that is 0.
func (c *Client) FindActivity(ctx context.Context, f fax.ActivityFilter, fn func(fax.Activity) error) error {
	wanted := f.Limit
	for found := 0; ; {
		f.Limit = exportPage
		if wanted > 0 {
			f.Limit = min(exportPage, wanted-found)
		}
		entries, more, err := c.activityPage(ctx, f)
		if err != nil {
			return err
		}
		for _, a := range entries {
			if err := fn(a); err != nil {
				return err
			}
		}
		if found += len(entries); more == 0 || wanted > 0 && found >= wanted {
			return nil
		}
		if f.Newest {
			f.Before = more
		} else {
			f.After, f.Chain = more, "" // the chain hash was that of the former cursor
		}
	}
}

// ExportActivity writes the activity entries after the given sequence number to w, in the
// format that activity.Verify reads. If the connection is lost, it continues at another
// node. After an error the output must be discarded.
func (c *Client) ExportActivity(ctx context.Context, afterSeq uint64, w io.Writer) (fax.ActivityHead, error) {
	return c.ExportActivityBetween(ctx, afterSeq, 0, w)
}

// ExportActivityBetween is like ExportActivity, but ends before the entry beforeSeq unless that is 0.
func (c *Client) ExportActivityBetween(ctx context.Context, afterSeq, beforeSeq uint64, w io.Writer) (fax.ActivityHead, error) {
	answer, err := ask(ctx, c, wire.AskActivityHead, &wire.ActivityAfter{After: afterSeq, Before: beforeSeq})
	if err != nil {
		return answer.ActivityHead, err
	}
	head := answer.ActivityHead
	export, err := activity.NewWriter(w, head)
	if err != nil {
		return head, err
	}
	for next := export.Next(); next != 0; next = export.Next() {
		entries, _, err := c.activityPage(ctx, fax.ActivityFilter{After: next - 1, Before: head.Last + 1, Limit: exportPage, Vouched: true})
		if err != nil {
			return head, err
		}
		if len(entries) == 0 {
			return head, fax.Errorf(fax.Unavailable, "cannot export yet: node %s has the activity record only up to entry %d; retry later", c.Node(), next-1)
		}
		for _, a := range entries {
			if err := export.Add(a); err != nil {
				return head, err
			}
		}
	}
	return head, nil
}

// Report returns statistics for all faxes that match f.
func (c *Client) Report(ctx context.Context, f fax.ReportFilter) (fax.Report, error) {
	return fax.WholeReport(f, 0, func(f fax.ReportFilter) (part fax.Report, err error) {
		rows, err := collectWith(ctx, c, wire.AskReport, &wire.ReportQuery{ReportFilter: f}, func(r *wire.Report) { part = r.Report })
		part.Rows = rows
		return part, err
	})
}
