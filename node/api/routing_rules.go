package api

import (
	"context"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Routing is an optional extension of Visit that manages the rules for received faxes.
type Routing interface {
	RoutingRules(ctx context.Context) ([]fax.RoutingRule, error)
	PutRoutingRule(ctx context.Context, rule fax.RoutingRule) error
	MoveRoutingRule(ctx context.Context, name string, place int) error
	DropRoutingRule(ctx context.Context, name string) error
	TestRouting(ctx context.Context, call fax.RoutingCall) (fax.RoutingTest, error)
	RestoreJunk(ctx context.Context, id string) error
}

// RulePosition is a position in the list of routing rules.
type RulePosition struct {
	Place int `json:"place"` // counted from 1
}

var routingCallParams = []parameter{
	{"line", "the receiving line, as NODE/LINE"}, {"called", "the called number"}, {"caller", "the caller ID"}, {"station", "the sender's station ID"},
	{"subaddress", "the sub-address"}, {"code", "the value of a bar code on the pages"}, {"text", "text on the pages"}, {"at", "the time of the call, in milliseconds since 1970; the default is now"},
}

var junkParams = []parameter{{"after", "the cursor \"next\" from the previous response"}, {"limit", "maximum number of faxes"}}

var routingOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/routing/rules",
		ID:     "listRoutingRules",
		Says:   "List the rules for received faxes in order.",
		Answer: Page[fax.RoutingRule]{},
		handle: fullList(func(c *call) ([]fax.RoutingRule, error) {
			return c.visit.RoutingRules(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/routing/rules/{name}",
		ID:     "putRoutingRule",
		Says: "Create or replace a rule for received faxes. \"place\" is its position, from 1; " +
			"with 0, an existing rule does not move and a new rule goes last, " +
			"or, if it has no condition and continues, before the rules that end the search.",
		Body: fax.RoutingRule{},
		handle: withBody(func(c *call, r fax.RoutingRule) error {
			r.Name = c.PathValue("name")
			return c.visit.PutRoutingRule(c.Context(), r)
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/routing/rules/{name}/place",
		ID:     "moveRoutingRule",
		Says:   "Move a rule for received faxes to another position.",
		Body:   RulePosition{},
		handle: withBody(func(c *call, q RulePosition) error {
			return c.visit.MoveRoutingRule(c.Context(), c.PathValue("name"), q.Place)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/routing/rules/{name}",
		ID:     "deleteRoutingRule",
		Says:   "Delete a rule for received faxes.",
		handle: noContent(func(c *call) error {
			return c.visit.DropRoutingRule(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/routing/test",
		ID:     "testRouting",
		Says:   "Explain what would happen to a received fax. Nothing is changed.",
		Query:  routingCallParams,
		Answer: fax.RoutingTest{},
		handle: jsonResult(func(c *call) (fax.RoutingTest, error) {
			at, err := c.number("at", 0)
			if err != nil {
				return fax.RoutingTest{}, err
			}
			return c.visit.TestRouting(c.Context(), fax.RoutingCall{
				Line:       c.query("line"),
				Called:     c.query("called"),
				Caller:     c.query("caller"),
				Station:    c.query("station"),
				Subaddress: c.query("subaddress"),
				At:         fax.Millis(at),
				Code:       c.query("code"),
				Text:       c.query("text"),
			})
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/junk",
		ID:     "listJunk",
		Says:   "List the received faxes that rules have filed as junk, newest first.",
		Query:  junkParams,
		Answer: Page[fax.ReceivedFax]{},
		handle: jsonResult(listJunk),
	},
	{
		Method: http.MethodPost,
		Path:   "/junk/{id}/restore",
		ID:     "restoreJunk",
		Says:   "Take a fax out of the junk list and route it again, without the junk rules.",
		handle: noContent(func(c *call) error {
			return c.visit.RestoreJunk(c.Context(), c.PathValue("id"))
		}),
	},
}

func listJunk(c *call) (p Page[fax.ReceivedFax], err error) {
	f, err := c.listFilter()
	if err != nil {
		return p, err
	}
	f.Junk = true
	list, err := c.visit.FindReceived(c.Context(), f, fax.Search{})
	if p.Items = append([]fax.ReceivedFax{}, list...); len(list) > 0 {
		p.Next = nextCursor(list[len(list)-1].Place(), len(list), f.Limit)
	}
	return p, err
}
