package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Hands is whom a received fax is given to, or taken from.
type Hands struct {
	Accounts    []string `json:"accounts,omitempty"`
	Departments []string `json:"departments,omitempty"`
}

// Change is what is to be different about a fax that waits.
type Change struct {
	To        string      `json:"to,omitempty"`
	NotBefore *fax.Millis `json:"not_before,omitempty"` // 0: now
	Priority  string      `json:"priority,omitempty"`   // urgent, normal or low
	Confirm   []string    `json:"confirm,omitempty"`    // as in Sending
}

var inBook = parameter{"book", "name of a shared address book; without it the account's own"}

// drawers are the operations with which people keep their faxes and addresses in order.
var drawers = []operation{
	{Method: http.MethodGet, Path: "/drawers", ID: "listDrawers", Says: "Say how many faxes are in each drawer, and how many of them nobody has looked at.", Answer: Page[fax.Count]{}, does: whole(func(c *call) ([]fax.Count, error) {
		return c.who.Counts(c.Context())
	})},
	{Method: http.MethodPatch, Path: "/faxes/{id}", ID: "change", Says: "Change the number, the time or the priority of a fax that waits.", Body: Change{}, Answer: fax.Job{}, does: give((*call).change)},
	{Method: http.MethodDelete, Path: "/faxes/{id}", ID: "delete", Says: "Delete a fax out of the account's drawers.", Query: []parameter{{"all", "1: for everybody"}}, Answer: fax.Deletion{}, does: give(func(c *call) (fax.Deletion, error) {
		return c.who.Delete(c.Context(), c.PathValue("id"), c.yes("all"))
	})},
	{Method: http.MethodPost, Path: "/faxes/{id}/seen", ID: "seen", Says: "Note that the account has looked at a fax.", does: do(func(c *call) error {
		return c.who.Mark(c.Context(), []string{c.PathValue("id")}, true)
	})},
	{Method: http.MethodPost, Path: "/faxes/{id}/unseen", ID: "unseen", Says: "Show a fax as new again.", does: do(func(c *call) error {
		return c.who.Mark(c.Context(), []string{c.PathValue("id")}, false)
	})},
	{Method: http.MethodPost, Path: "/faxes/{id}/assign", ID: "assign", Says: "Give a received fax to people and departments.", Body: Hands{}, does: with(func(c *call, h Hands) error {
		return c.who.AssignTo(c.Context(), c.PathValue("id"), h.Accounts, h.Departments)
	})},
	{Method: http.MethodPost, Path: "/faxes/{id}/take", ID: "take", Says: "Give a received fax to the account itself, unless another account has it.", does: do(func(c *call) error {
		return c.who.Take(c.Context(), c.PathValue("id"))
	})},
	{Method: http.MethodPost, Path: "/faxes/{id}/withdraw", ID: "withdraw", Says: "Take a received fax from people and departments.", Body: Hands{}, does: with(func(c *call, h Hands) error {
		return c.who.Withdraw(c.Context(), c.PathValue("id"), h.Accounts, h.Departments)
	})},
	{Method: http.MethodGet, Path: "/profile", ID: "listProfile", Says: "List the settings that follow the account.", Answer: Page[fax.Setting]{}, does: whole(func(c *call) ([]fax.Setting, error) {
		return c.who.Profile(c.Context())
	})},
	{Method: http.MethodPut, Path: "/profile/{key}", ID: "setProfile", Says: "Change one of them, as notify.sent. An empty value takes it away.", Body: Value{}, does: with(func(c *call, v Value) error {
		return c.who.SetProfile(c.Context(), []fax.Setting{{Key: c.PathValue("key"), Value: v.Value}})
	})},
	{Method: http.MethodGet, Path: "/books", ID: "listBooks", Says: "List the address books that the account may read.", Answer: Page[fax.AddressBook]{}, does: whole(func(c *call) ([]fax.AddressBook, error) {
		return c.who.Books(c.Context())
	})},
	{Method: http.MethodGet, Path: "/entries", ID: "listEntries", Says: "List the entries of an address book.", Query: append([]parameter{inBook}, paging[:2]...), Answer: Page[fax.Entry]{}, does: named(func(c *call, after string, limit int) ([]fax.Entry, error) {
		return c.who.Entries(c.Context(), c.query("book"), after, limit, nil)
	}, func(e *fax.Entry) string { return e.ID })},
	{Method: http.MethodGet, Path: "/entries/search", ID: "findEntries", Says: "Look for a name or number in all address books, the best first.", Query: []parameter{{"words", "to look for"}, paging[1]}, Answer: Page[fax.Found]{}, does: whole(func(c *call) ([]fax.Found, error) {
		limit, err := c.limit()
		if err != nil {
			return nil, err
		}
		return c.who.Find(c.Context(), c.query("words"), "", true, fax.Contains, limit)
	})},
	{Method: http.MethodPut, Path: "/entries/{id}", ID: "putEntry", Says: "Write an entry of an address book, whose id the program chooses.", Query: []parameter{inBook}, Body: fax.Entry{}, does: with((*call).putEntry)},
	{Method: http.MethodDelete, Path: "/entries/{id}", ID: "deleteEntry", Says: "Remove an entry from an address book.", Query: []parameter{inBook}, does: do(func(c *call) error {
		return c.who.EditBook(c.Context(), c.query("book"), []fax.EntryChange{{Was: &fax.Entry{ID: c.PathValue("id")}}})
	})},
}

func (c *call) change() (fax.Job, error) {
	var q Change
	if err := c.read(&q); err != nil {
		return fax.Job{}, err
	}
	change := fax.JobChange{Number: q.To, NotBefore: q.NotBefore, Confirm: q.Confirm}
	if q.Priority != "" {
		p, err := fax.ParsePriority(q.Priority)
		if err != nil {
			return fax.Job{}, err
		}
		is, err := c.who.ChangeJob(c.Context(), c.PathValue("id"), fax.JobChange{}) // nothing yet: this takes no right to look
		if err != nil {
			return fax.Job{}, err
		}
		change.Effort = &fax.Effort{Priority: p}
		if is.Effort != nil { // until when, and how often, it is tried stays
			change.Effort.Tries, change.Effort.Before = is.Effort.Tries, is.Effort.Before
		}
	}
	return c.who.ChangeJob(c.Context(), c.PathValue("id"), change)
}

// putEntry writes a whole entry, over the one of that id if there is one.
func (c *call) putEntry(now fax.Entry) error {
	now.ID = c.PathValue("id")
	was, err := c.who.Entries(c.Context(), c.query("book"), "", 1, []string{now.ID})
	if err != nil {
		return err
	}
	change := fax.EntryChange{Now: &now}
	if len(was) > 0 {
		change.Was = &was[0]
	}
	return c.who.EditBook(c.Context(), c.query("book"), []fax.EntryChange{change})
}
