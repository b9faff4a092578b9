package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Recipients lists the accounts that receive the faxes of a route.
type Recipients struct {
	Accounts []string `json:"accounts"`        // login names
	Owned    bool     `json:"owned,omitempty"` // the number becomes the fax number of the only account
}

// PolicyChange lists the policy rules to store or remove.
type PolicyChange struct {
	Rules []fax.PolicyRule `json:"rules"` // a rule with an empty value is removed
}

var callerParam = parameter{"caller", "only for faxes from this number"}

// ruleOperations manages the dial plan, blocked numbers, routes, cluster settings and join
// tokens.
var ruleOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/dialplan",
		ID:     "listPlan",
		Says:   "List the dial plan rules in order.",
		Answer: Page[fax.PlanRule]{},
		handle: fullList(func(c *call) ([]fax.PlanRule, error) {
			return c.visit.DialPlan(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/dialplan/{name}",
		ID:     "putPlanRule",
		Says: "Create or replace a dial plan rule. \"place\" is its position, from 1; " +
			"with 0, a new rule goes last and an existing rule does not move. " +
			"\"down\", \"closed\" and \"busy\" are the seconds to wait for the rule's lines before trying the next rule; " +
			"-1 waits indefinitely.",
		Body: fax.PlanRule{},
		handle: withBody(func(c *call, r fax.PlanRule) error {
			r.Name = c.PathValue("name")
			return c.visit.PutPlanRule(c.Context(), r)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/dialplan/{name}",
		ID:     "deletePlanRule",
		Says:   "Delete a dial plan rule.",
		handle: noContent(func(c *call) error {
			return c.visit.DropPlanRule(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/numbers/{number}",
		ID:     "testNumber",
		Says:   "Show how a fax to a number would be routed. Nothing is dialled.",
		Answer: fax.NumberTest{},
		handle: jsonResult(func(c *call) (fax.NumberTest, error) {
			return c.visit.TestNumber(c.Context(), c.PathValue("number"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/blocked",
		ID:     "listBlocked",
		Says:   "List the blocked numbers. Emergency numbers are always blocked.",
		Answer: Page[fax.BlockedNumber]{},
		handle: fullList(func(c *call) ([]fax.BlockedNumber, error) {
			return c.visit.BlockedNumbers(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/blocked/{number}",
		ID:     "block",
		Says:   "Block a number. A trailing * blocks all numbers with that prefix.",
		Body:   Reason{},
		handle: withBody(func(c *call, q Reason) error {
			return c.visit.BlockNumber(c.Context(), c.PathValue("number"), q.Why)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/blocked/{number}",
		ID:     "unblock",
		Says:   "Unblock a number.",
		handle: noContent(func(c *call) error {
			return c.visit.UnblockNumber(c.Context(), c.PathValue("number"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/routes",
		ID:     "listRoutes",
		Says:   "List the routes for received faxes.",
		Answer: Page[fax.Route]{},
		handle: fullList(func(c *call) ([]fax.Route, error) {
			return c.visit.Routes(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/routes/{number}",
		ID:     "putRoute",
		Says: "Set which accounts get the faxes received on a number. " +
			"The number * matches any number without its own route.",
		Query: []parameter{callerParam},
		Body:  Recipients{},
		handle: withBody(func(c *call, q Recipients) error {
			if len(q.Accounts) == 0 {
				return fax.Errorf(fax.Invalid, "\"accounts\" is empty: give at least one account, or delete the route")
			}
			return c.visit.PutRoute(c.Context(), c.route(q))
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/routes/{number}",
		ID:     "deleteRoute",
		Says:   "Delete a route.",
		Query:  []parameter{callerParam},
		handle: noContent(func(c *call) error {
			return c.visit.PutRoute(c.Context(), c.route(Recipients{}))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/settings",
		ID:     "listSettings",
		Says:   "List the cluster-wide settings.",
		Answer: Page[fax.ClusterSetting]{},
		handle: fullList(func(c *call) ([]fax.ClusterSetting, error) {
			return c.visit.ClusterSettings(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/settings/{name}",
		ID:     "putSetting",
		Says:   "Change a cluster-wide setting.",
		Body:   Value{},
		handle: withBody(func(c *call, q Value) error {
			return c.visit.SetClusterSetting(c.Context(), c.PathValue("name"), q.Value)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/settings/{name}",
		ID:     "resetSetting",
		Says:   "Reset a cluster-wide setting to its default.",
		handle: noContent(func(c *call) error {
			return c.visit.ResetClusterSetting(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/policy",
		ID:     "listPolicy",
		Says:   "List the locks, defaults and login rules of the cluster and its sites.",
		Answer: Page[fax.PolicyRule]{},
		handle: fullList(func(c *call) ([]fax.PolicyRule, error) {
			return c.visit.PolicyRules(c.Context())
		}),
	},
	{
		Method: http.MethodPatch,
		Path:   "/policy",
		ID:     "changePolicy",
		Says:   "Change locks, defaults and login rules: all of them or none. An empty value removes a rule.",
		Body:   PolicyChange{},
		handle: withBody(func(c *call, q PolicyChange) error {
			if len(q.Rules) == 0 {
				return fax.Errorf(fax.Invalid, "\"rules\" is empty: give at least one rule")
			}
			return c.visit.PutPolicy(c.Context(), q.Rules)
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/tokens",
		ID:     "listTokens",
		Says:   "List the join tokens.",
		Answer: Page[fax.JoinToken]{},
		handle: fullList(func(c *call) ([]fax.JoinToken, error) {
			return c.visit.JoinTokens(c.Context())
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/tokens",
		ID:     "makeToken",
		Says:   "Create a join token for new nodes. It is returned only once.",
		Body:   Invitation{},
		Answer: Secret{},
		handle: jsonResult(func(c *call) (Secret, error) {
			q := Invitation{Uses: 1, Hours: 24}
			if err := c.read(&q); err != nil {
				return Secret{}, err
			}
			token, err := c.visit.NewToken(c.Context(), q.Uses, q.Hours)
			return Secret{token}, err
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/tokens/{id}",
		ID:     "revokeToken",
		Says:   "Revoke a join token. Nodes that have already joined are not affected.",
		handle: noContent(func(c *call) error {
			return c.visit.RevokeToken(c.Context(), c.PathValue("id"))
		}),
	},
}

// route builds a routing rule that assigns faxes for the URL's number.
func (c *call) route(to Recipients) fax.Route {
	number := c.PathValue("number")
	if number == "*" {
		number = ""
	}
	return fax.Route{Number: number, Caller: c.query("caller"), Accounts: to.Accounts, Owned: to.Owned}
}
