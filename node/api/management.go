package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// TokenInfo describes an API token, without its secret.
type TokenInfo struct {
	Name    string     `json:"name"`              // chosen when the token was created
	Scopes  string     `json:"scopes"`            // such as "send,status"
	Created fax.Millis `json:"created"`           // when the token was issued
	Expires fax.Millis `json:"expires,omitempty"` // absent if the token never expires
	Used    fax.Millis `json:"used,omitempty"`    // approximate time of last use
}

// BookAccess lists the accounts that may use a shared address book.
type BookAccess struct {
	Readers []string `json:"readers,omitempty"` // empty or ["*"] means everybody; only ["*"] opens a book whose readers were all removed
	Editors []string `json:"editors,omitempty"` // in addition to accounts with the edit-shared-book right
}

// GroupChange is a request to create or change a group in an address book.
type GroupChange struct {
	Name   *string      `json:"name,omitempty"`   // required for a new group
	Notes  *string      `json:"notes,omitempty"`  // free text; unchanged if omitted
	Add    []fax.Member `json:"add,omitempty"`    // entries of the same address book
	Remove []string     `json:"remove,omitempty"` // entry IDs
}

// PlanPlace is a position in the dial plan.
type PlanPlace struct {
	Place int `json:"place"` // from 1
}

// PasswordRulesChange is a request to change the rules for passwords. An omitted field keeps its value.
type PasswordRulesChange struct {
	MinLength *int `json:"min_length,omitempty"` // in characters; 0 means the default
	MaxAge    *int `json:"max_days,omitempty"`   // days until a password expires; 0 means never
	Previous  *int `json:"previous,omitempty"`   // number of previous passwords that cannot be reused
}

func (c *call) changePasswordRules(q PasswordRulesChange) error {
	r, err := c.visit.PasswordRules(c.Context())
	if err != nil {
		return err
	}
	patch(&r.MinLength, q.MinLength)
	patch(&r.MaxAge, q.MaxAge)
	patch(&r.Previous, q.Previous)
	return c.visit.SetPasswordRules(c.Context(), r)
}

// managementOperations manages credentials, shared books and their groups, and stations.
var managementOperations = []operation{
	{
		Method: http.MethodPost,
		Path:   "/accounts/{name}/unlock",
		ID:     "unlockAccount",
		Says:   "Clear an account's failed logins.",
		handle: noContent(func(c *call) error { return c.visit.Unlock(c.Context(), c.PathValue("name")) }),
	},
	{
		Method: http.MethodGet,
		Path:   "/accounts/{name}/tokens",
		ID:     "listAPITokens",
		Says:   "List the API tokens of another account.",
		Answer: Page[TokenInfo]{},
		handle: fullList(func(c *call) (all []TokenInfo, err error) {
			tokens, err := c.visit.APITokens(c.Context(), c.PathValue("name"))
			for _, t := range tokens {
				all = append(all, TokenInfo{t.Name, t.Scopes.String(), t.Created, t.Expires, t.Used})
			}
			return all, err
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/accounts/{name}/tokens/{token}",
		ID:     "revokeAPIToken",
		Says:   "Revoke an API token of another account.",
		handle: noContent(func(c *call) error {
			return c.visit.DropAPIToken(c.Context(), c.PathValue("name"), c.PathValue("token"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/password-rules",
		ID:     "getPasswordRules",
		Says:   "Get the rules for passwords.",
		Answer: fax.PasswordRules{},
		handle: jsonResult(func(c *call) (fax.PasswordRules, error) { return c.visit.PasswordRules(c.Context()) }),
	},
	{
		Method: http.MethodPut,
		Path:   "/password-rules",
		ID:     "setPasswordRules",
		Says:   "Replace the rules for passwords. Omitted rules are cleared; PATCH keeps them.",
		Body:   fax.PasswordRules{},
		handle: withBody(func(c *call, r fax.PasswordRules) error { return c.visit.SetPasswordRules(c.Context(), r) }),
	},
	{
		Method: http.MethodPatch,
		Path:   "/password-rules",
		ID:     "changePasswordRules",
		Says:   "Change rules for passwords. Omitted rules keep their values.",
		Body:   PasswordRulesChange{},
		handle: withBody((*call).changePasswordRules),
	},
	{
		Method: http.MethodPut,
		Path:   "/books/{name}",
		ID:     "putBook",
		Says:   "Create a shared address book, or replace its readers and editors.",
		Body:   BookAccess{},
		handle: withBody(func(c *call, q BookAccess) error {
			return c.visit.PutBook(c.Context(), c.PathValue("name"), q.Readers, q.Editors)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/books/{name}",
		ID:     "deleteBook",
		Says:   "Delete a shared address book and its entries.",
		handle: noContent(func(c *call) error { return c.visit.DropBook(c.Context(), c.PathValue("name")) }),
	},
	{
		Method: http.MethodGet,
		Path:   "/entry-groups",
		ID:     "listEntryGroups",
		Says:   "List the groups of an address book.",
		Query:  []parameter{bookParam},
		Answer: Page[fax.BookGroup]{},
		handle: fullList(func(c *call) ([]fax.BookGroup, error) {
			return c.visit.BookGroups(c.Context(), c.query("book"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/entry-groups/{id}",
		ID:     "getEntryGroup",
		Says:   "Get a group of an address book, with its members.",
		Query:  []parameter{bookParam},
		Answer: fax.BookGroup{},
		handle: jsonResult(func(c *call) (fax.BookGroup, error) {
			return c.visit.BookGroup(c.Context(), c.query("book"), c.PathValue("id"))
		}),
	},
	{
		Method: http.MethodPatch,
		Path:   "/entry-groups/{id}",
		ID:     "changeEntryGroup",
		Says:   "Create or change a group of an address book. The client chooses the ID.",
		Query:  []parameter{bookParam},
		Body:   GroupChange{},
		handle: withBody(func(c *call, q GroupChange) error {
			return c.flushed(c.visit.EditBookGroup(c.Context(), c.query("book"), fax.BookGroupChange{
				ID:     c.PathValue("id"),
				Name:   q.Name,
				Notes:  q.Notes,
				Add:    q.Add,
				Remove: q.Remove,
			}))
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/entry-groups/{id}",
		ID:     "deleteEntryGroup",
		Says:   "Delete a group of an address book. Its entries are kept.",
		Query:  []parameter{bookParam},
		handle: noContent(func(c *call) error {
			return c.flushed(c.visit.EditBookGroup(
				c.Context(),
				c.query("book"),
				fax.BookGroupChange{ID: c.PathValue("id"), Drop: true},
			))
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/dialplan/{name}/move",
		ID:     "movePlanRule",
		Says:   "Move a dial plan rule.",
		Body:   PlanPlace{},
		handle: withBody(func(c *call, q PlanPlace) error {
			return c.visit.MovePlanRule(c.Context(), c.PathValue("name"), q.Place)
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/stations/{number}",
		ID:     "listStationIDs",
		Says:   "List the station IDs that have answered at a number.",
		Answer: Page[string]{},
		handle: fullList(func(c *call) ([]string, error) {
			return c.visit.Station(c.Context(), c.PathValue("number"), false)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/stations/{number}",
		ID:     "forgetStation",
		Says:   "Forget the station IDs that have answered at a number.",
		handle: noContent(func(c *call) error {
			_, err := c.visit.Station(c.Context(), c.PathValue("number"), true)
			return err
		}),
	},
}
