package clientlib

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Counts returns the number of faxes in each folder (drawer) that the account can see. There are
// separate counts for the account, for each of its departments and for all accounts together.
// Updates arrive on the Changed channel.
func (c *Client) Counts(ctx context.Context) ([]fax.Count, error) {
	answer, err := ask(ctx, c, wire.AskCounts, &wire.Done{})
	return answer.Counts, err
}

// Mark marks faxes as read for the account, or as unread if seen is false. Unique ID prefixes
// are accepted.
func (c *Client) Mark(ctx context.Context, ids []string, seen bool) error {
	for page := range slices.Chunk(ids, wire.MaxMark) {
		if err := do(ctx, c, wire.AskMark, &wire.Mark{IDs: page, Seen: seen}); err != nil {
			return err
		}
	}
	return nil
}

// Comment adds a comment to a fax, visible to everybody who can see the fax.
func (c *Client) Comment(ctx context.Context, id, text string) error {
	return do(ctx, c, wire.AskComment, &wire.Comment{Fax: id, ID: NewID(), Text: text})
}

// Comments lists the comments on a fax, oldest first.
func (c *Client) Comments(ctx context.Context, id string) ([]fax.Comment, error) {
	return collect(ctx, c, wire.AskComments, &wire.ByID{ID: id})
}

// Received lists received faxes, newest first. To get the next batch, set f.After to the last
// fax's Place (list position).
func (c *Client) Received(ctx context.Context, f fax.InboxFilter) ([]fax.ReceivedFax, error) {
	return collect(ctx, c, wire.AskInbox, &wire.Inbox{Limit: f.Limit, Department: f.Department, After: f.After, Since: f.Since, Junk: f.Junk})
}

// InboxOf lists the newest received faxes of a department.
func (c *Client) InboxOf(ctx context.Context, department string, limit int) ([]fax.ReceivedFax, error) {
	return c.Received(ctx, fax.InboxFilter{Department: department, Limit: limit})
}

// Inbox lists up to limit received faxes, newest first. A limit of 0 means the node's
// default.
func (c *Client) Inbox(ctx context.Context, limit int) ([]fax.ReceivedFax, error) {
	return c.Received(ctx, fax.InboxFilter{Limit: limit})
}

// AssignTo gives additional accounts and departments access to a received fax. If the caller has
// the fax only as a member of a department and names another, AssignTo acts as PassOn.
func (c *Client) AssignTo(ctx context.Context, id string, accounts, departments []string) error {
	return do(ctx, c, wire.AskAssign, &wire.Assign{ID: id, Accounts: accounts, Departments: departments})
}

// Assign gives additional accounts access to a received fax.
func (c *Client) Assign(ctx context.Context, id string, accounts []string) error {
	return do(ctx, c, wire.AskAssign, &wire.Assign{ID: id, Accounts: accounts})
}

// PassOn moves a misdirected fax from one department to another. from may be empty if only one
// department fits.
func (c *Client) PassOn(ctx context.Context, id, from, to string) error {
	return do(ctx, c, wire.AskPassOn, &wire.PassOn{ID: id, From: from, To: to})
}

// Withdraw revokes the access of accounts and departments to a received fax.
func (c *Client) Withdraw(ctx context.Context, id string, accounts, departments []string) error {
	return do(ctx, c, wire.AskWithdraw, &wire.Assign{ID: id, Accounts: accounts, Departments: departments})
}

// Delete permanently deletes one of the account's finished outgoing faxes, or removes a
// received fax from the account's inbox. If forEveryone is set, it deletes the fax for all
// accounts, which requires permission. A unique ID prefix is accepted.
func (c *Client) Delete(ctx context.Context, id string, forEveryone bool) (fax.Deletion, error) {
	answer, err := ask(ctx, c, wire.AskDelete, &wire.Delete{ID: id, All: forEveryone})
	return answer.Deletion, err
}
