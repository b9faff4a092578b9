package api

import (
	"cmp"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Hands is the request body for assigning or unassigning a received fax: the accounts and
// departments concerned.
type Hands struct {
	Accounts    []string `json:"accounts,omitempty"`    // login names
	Departments []string `json:"departments,omitempty"` // department names, without @
}

// Transfer is the request body for passing on a misdirected fax.
type Transfer struct {
	From string `json:"from,omitempty"` // the department that loses the fax; needed only if several have it
	To   string `json:"to"`             // the department that gets it
}

// Change is a request to modify a pending fax.
type Change struct {
	To        string      `json:"to,omitempty"`         // a new fax number; empty keeps the current one
	NotBefore *fax.Millis `json:"not_before,omitempty"` // 0 means now
	Priority  string      `json:"priority,omitempty"`   // urgent, normal or low
	Confirm   []string    `json:"confirm,omitempty"`    // as in Sending
	Before    *fax.Millis `json:"before,omitempty"`     // deadline; 0 removes it
	Tries     *int        `json:"tries,omitempty"`      // maximum number of attempts; 0 restores the default
}

var bookParam = parameter{"book", "name of a shared address book; default: the account's personal book"}

// drawerOperations manages existing faxes, the profile and address books.
var drawerOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/drawers",
		ID:     "listDrawers",
		Says:   "Count the total and unread faxes in each drawer (Received, Pending, Sent, Failed).",
		Answer: Page[fax.Count]{},
		handle: fullList(func(c *call) ([]fax.Count, error) {
			return c.visit.Counts(c.Context())
		}),
	},
	{
		Method: http.MethodPatch,
		Path:   "/faxes/{id}",
		ID:     "change",
		Says:   "Change the number, send time, deadline, priority or attempt limit of a pending fax.",
		Body:   Change{},
		Answer: fax.Job{},
		handle: jsonResult((*call).change),
	},
	{
		Method: http.MethodDelete,
		Path:   "/faxes/{id}",
		ID:     "delete",
		Says:   "Delete a fax from the account's fax lists.",
		Query:  []parameter{{"all", "set to 1 to delete the fax for all accounts"}},
		Answer: fax.Deletion{},
		handle: jsonResult(func(c *call) (fax.Deletion, error) {
			return c.visit.Delete(c.Context(), c.PathValue("id"), c.flag("all"))
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/seen",
		ID:     "seen",
		Says:   "Mark a fax as read.",
		handle: noContent(func(c *call) error {
			return c.visit.Mark(c.Context(), []string{c.PathValue("id")}, true)
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/unseen",
		ID:     "unseen",
		Says:   "Mark a fax as unread.",
		handle: noContent(func(c *call) error {
			return c.visit.Mark(c.Context(), []string{c.PathValue("id")}, false)
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/assign",
		ID:     "assign",
		Says: "Assign a received fax to accounts and departments. " +
			"To accounts it is handed over: it leaves the caller's inbox until one of them answers.",
		Body: Hands{},
		handle: withBody(func(c *call, h Hands) error {
			return c.visit.AssignTo(c.Context(), c.PathValue("id"), h.Accounts, h.Departments)
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/pass-on",
		ID:     "passOn",
		Says:   "Move a misdirected fax to another department.",
		Body:   Transfer{},
		handle: withBody(func(c *call, t Transfer) error {
			return c.visit.PassOn(c.Context(), c.PathValue("id"), t.From, t.To)
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/take",
		ID:     "take",
		Says:   "Assign a received fax to the calling account, unless it is already assigned to another account.",
		handle: noContent(func(c *call) error {
			return c.visit.Take(c.Context(), c.PathValue("id"))
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/withdraw",
		ID:     "withdraw",
		Says:   "Unassign a received fax from accounts and departments.",
		Body:   Hands{},
		handle: withBody(func(c *call, h Hands) error {
			return c.visit.Withdraw(c.Context(), c.PathValue("id"), h.Accounts, h.Departments)
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/profile",
		ID:     "listProfile",
		Says:   "List the settings in the account's roaming profile.",
		Answer: Page[fax.Setting]{},
		handle: fullList(func(c *call) ([]fax.Setting, error) {
			return c.visit.Profile(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/profile/{key}",
		ID:     "setProfile",
		Says:   "Change a profile setting, such as notify.sent. An empty value removes it.",
		Body:   Value{},
		handle: withBody(func(c *call, v Value) error {
			return c.flushed(c.visit.SetProfile(c.Context(), []fax.Setting{{Key: c.PathValue("key"), Value: v.Value}}))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/books",
		ID:     "listBooks",
		Says:   "List the address books that the account may read.",
		Answer: Page[fax.AddressBook]{},
		handle: fullList(func(c *call) ([]fax.AddressBook, error) {
			return c.visit.Books(c.Context())
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/entries",
		ID:     "listEntries",
		Says:   "List the entries of an address book.",
		Query:  append([]parameter{bookParam}, paging[:2]...),
		Answer: Page[fax.Entry]{},
		handle: pagedList(func(c *call, after string, limit int) ([]fax.Entry, error) {
			return c.visit.Entries(c.Context(), c.query("book"), after, limit, nil)
		}, func(e *fax.Entry) string { return e.ID }),
	},
	{
		Method: http.MethodGet,
		Path:   "/entries/search",
		ID:     "findEntries",
		Says:   "Search all address books by name or number, best match first.",
		Query:  []parameter{{"words", "search text"}, paging[1]},
		Answer: Page[fax.Found]{},
		handle: fullList(func(c *call) ([]fax.Found, error) {
			limit, err := c.limit()
			if err != nil {
				return nil, err
			}
			return c.visit.Find(c.Context(), c.query("words"), "", true, fax.Contains, limit)
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/entries/{id}",
		ID:     "putEntry",
		Says:   "Create or replace an address book entry. The client chooses the ID.",
		Query:  []parameter{bookParam},
		Body:   fax.Entry{},
		handle: withBody((*call).putEntry),
	},
	{
		Method: http.MethodDelete,
		Path:   "/entries/{id}",
		ID:     "deleteEntry",
		Says:   "Remove an entry from an address book.",
		Query:  []parameter{bookParam},
		handle: noContent(func(c *call) error {
			return c.flushed(c.visit.EditBook(
				c.Context(),
				c.query("book"),
				[]fax.EntryChange{{Was: &fax.Entry{ID: c.PathValue("id")}}},
			))
		}),
	},
}

func (c *call) change() (fax.Job, error) {
	var q Change
	if err := c.read(&q); err != nil {
		return fax.Job{}, err
	}
	change := fax.JobChange{Number: q.To, NotBefore: q.NotBefore, Confirm: q.Confirm}
	if q.Priority != "" || q.Before != nil || q.Tries != nil {
		is, err := c.visit.ChangeJob(c.Context(), c.PathValue("id"), fax.JobChange{}) // an empty change reads the job without needing the right to view it
		if err != nil {
			return fax.Job{}, err
		}
		effort := *cmp.Or(is.Effort, &fax.Effort{}) // preserve the values that are not given
		effort.Before, effort.Tries = *cmp.Or(q.Before, &effort.Before), *cmp.Or(q.Tries, &effort.Tries)
		if q.Priority != "" {
			if effort.Priority, err = fax.ParsePriority(q.Priority); err != nil {
				return fax.Job{}, err
			}
		}
		change.Effort = &effort
	}
	return c.visit.ChangeJob(c.Context(), c.PathValue("id"), change)
}

func (c *call) putEntry(now fax.Entry) error {
	now.ID = c.PathValue("id")
	was, err := c.visit.Entries(c.Context(), c.query("book"), "", 1, []string{now.ID})
	if err != nil {
		return err
	}
	change := fax.EntryChange{Now: &now}
	if len(was) > 0 {
		change.Was = &was[0]
	}
	return c.flushed(c.visit.EditBook(c.Context(), c.query("book"), []fax.EntryChange{change}))
}
