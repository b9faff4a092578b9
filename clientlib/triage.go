package clientlib

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// SearchFaxes lists up to q.Limit received and outgoing faxes, newest first. A limit of 0 lists all.
func (c *Client) SearchFaxes(ctx context.Context, q fax.Query) (items []fax.Item, err error) {
	var zones []fax.Zone
	if q.Locale.Zone != nil && q.Words != "" { // a zone's name is not available on every system
		zones = fax.ZonesIn(q.Locale.Zone, 0, fax.At(time.Now().AddDate(1, 0, 0)))
	}
	err = eachPage(q.Limit, func(item fax.Item) error {
		items = append(items, item)
		return nil
	}, func(limit int) ([]fax.Item, error) {
		q.Limit = limit
		page, err := collect(ctx, c, wire.AskSearchFaxes, &wire.SearchFaxes{Query: q, Zones: zones})
		if len(page) > 0 {
			q.After = page[len(page)-1].Place()
		}
		return page, err
	})
	return items, err
}

// Triage applies an action to up to fax.MaxTriage faxes and returns a result for each, in order.
func (c *Client) Triage(ctx context.Context, action fax.Action, ids []string) ([]fax.Triaged, error) {
	return c.TriageIn(ctx, "", action, ids)
}

// TriageIn is like Triage, but the action applies to the given list only.
func (c *Client) TriageIn(ctx context.Context, list fax.List, action fax.Action, ids []string) ([]fax.Triaged, error) {
	a, err := ask(ctx, c, wire.AskTriage, &wire.Triage{Action: action, IDs: ids, List: list})
	return a.Results, err
}

// MoveTask applies fax.ActionAsk, fax.ActionHandOver or fax.ActionAnswer to a received fax. It uses r.ID, r.Fax, r.Accounts,
// r.Holders and r.Text, and returns the accounts and @departments that have a task of the fax afterwards.
func (c *Client) MoveTask(ctx context.Context, r fax.TaskRequest) (holders []string, err error) {
	q := &wire.MoveTask{ID: cmp.Or(r.ID, NewID()), Fax: r.Fax, Action: r.Action, Accounts: r.Accounts, Holders: r.Holders, Text: r.Text}
	a, err := ask(ctx, c, wire.AskMoveTask, q)
	return a.Holders, err
}
