package api

import (
	"context"
	"net/http"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Triage is an optional part of Visit that searches all drawers and moves faxes between trays.
type Triage interface {
	SearchFaxes(ctx context.Context, q fax.Query) ([]fax.Item, error)
	Triage(ctx context.Context, action fax.Action, ids []string) ([]fax.Triaged, error)
}

// TriageRequest applies one action to several faxes.
type TriageRequest struct {
	Action fax.Action `json:"action"` // done, junk, reopen, trash, discard, restore, erase, take, release, recall, read or unread
	IDs    []string   `json:"ids"`    // at most 256
	// List is the list in which the action applies: own, all, visible, or @ and a department's name.
	// Without it, done and reopen apply to all lists that the account sees, and trash to its own.
	List fax.List `json:"list,omitempty"`
}

var triageOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/search",
		ID:     "searchFaxes",
		Says: "List received and outgoing faxes together, newest first. " +
			"By default it covers every fax that the account may see, except the trash and junk. " +
			"Dates in search are read in the account's time zone (web.zone in its profile), or else in the node's.",
		Query: append([]parameter{
			{"drawer", "received, pending, sent or failed; default: all"},
			{"label", "only faxes with exactly this label, such as mrn=771"},
			{"owner", "only faxes that this account has sent, or that are assigned to it"},
			{"tray", "open, done, trash or junk"},
			{"unread", "set to 1 to list only faxes that the account has not read"},
			{"todo", "set to 1 to list the account's inbox instead, ordered by turn.at"},
			{"oldest", "with todo, set to 1 to list the oldest first"},
		}, paging...),
		Answer: Page[fax.Item]{},
		handle: jsonResult((*call).searchFaxes),
	},
	{
		Method: http.MethodPost,
		Path:   "/triage",
		ID:     "triage",
		Says: "Apply an action to up to 256 faxes: done, junk, reopen, trash, discard (trash for everybody), " +
			"restore, erase (from the trash), take, release, recall (undo an assignment), read or unread. " +
			"The response has a result for each fax.",
		Body:   TriageRequest{},
		Answer: Page[fax.Triaged]{},
		handle: fullList(func(c *call) ([]fax.Triaged, error) {
			var q TriageRequest
			if err := c.read(&q); err != nil {
				return nil, err
			}
			return c.visit.TriageIn(c.Context(), q.List, q.Action, q.IDs)
		}),
	},
}

func (c *call) searchFaxes() (p Page[fax.Item], err error) {
	f, err := c.listFilter()
	if err != nil {
		return p, err
	}
	p.Incomplete, p.AwaitingReading = c.searchGaps()
	q := fax.Query{Words: c.query("search"), Drawer: fax.Drawer(c.query("drawer")), Trays: fax.TraysNamed(c.query("tray")), Unseen: c.flag("unread"), ToDo: c.flag("todo"),
		Label: c.query("label"), Owner: c.query("owner"), Department: f.Department, All: c.flag("all"), After: f.After, Since: f.Since, Limit: f.Limit, AddNear: true}
	q.Oldest = c.flag("oldest")
	if until, _ := c.number("until", 0); until > 0 { // listFilter has checked it
		q.NearAfter = &fax.Place{At: fax.Millis(until)}
	}
	items, err := c.visit.SearchFaxes(c.Context(), q)
	if i := slices.IndexFunc(items, func(item fax.Item) bool { return item.Near }); i >= 0 {
		items, p.Near = items[:i], items[i:]
	}
	if p.Items = append([]fax.Item{}, items...); len(items) > 0 {
		p.Next = nextCursor(items[len(items)-1].Place(), len(items), f.Limit)
	}
	return p, err
}

// searchGaps returns why the request's search, if any, may miss faxes. Call it before the search,
// during which the gaps may close.
func (c *call) searchGaps() (incomplete bool, unread int) {
	if c.query("search") == "" {
		return false, 0
	}
	incomplete, _ = c.visit.TextIndexIncomplete(c.Context()) // the search reports a missing right
	unread, _ = c.visit.AwaitingReading(c.Context())
	return incomplete, unread
}
