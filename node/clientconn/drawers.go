package clientconn

import (
	"context"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Receiving provides received faxes, documents and the cluster's status.
type Receiving interface {
	Received(ctx context.Context, f fax.InboxFilter) ([]fax.ReceivedFax, error)
	// OpenFax opens the TIFF-F of a job or a received fax.
	OpenFax(ctx context.Context, id string) (fax.Document, io.ReadCloser, error)
	// Receipt returns the signed receipt of a finished job as a file.
	Receipt(ctx context.Context, id, form string) (fax.Document, io.ReadCloser, error)
	// AssignTo gives accounts and department members access to a received fax. Withdraw
	// revokes it.
	AssignTo(ctx context.Context, id string, accounts, departments []string) error
	Withdraw(ctx context.Context, id string, accounts, departments []string) error
	// Delete deletes a fax, for all users if all is set.
	Delete(ctx context.Context, id string, all bool) (fax.Deletion, error)
	Cluster(ctx context.Context) ([]fax.NodeStatus, error)
}

// Drawers provides drawer counts, read marks and comments.
type Drawers interface {
	Counts(ctx context.Context) ([]fax.Count, error)
	Mark(ctx context.Context, ids []string, seen bool) error
	// Comment adds a comment to fax id. The comment ID makes it idempotent.
	Comment(ctx context.Context, id, comment, text string) error
	Comments(ctx context.Context, id string) ([]fax.Comment, error)
}

// drawerCommands are the commands for received faxes and drawers.
var drawerCommands = []entry{
	list(wire.AskInbox, func(ctx context.Context, v fullVisit, q *wire.Inbox) ([]fax.ReceivedFax, error) {
		return v.Received(ctx, fax.InboxFilter{Department: q.Department, After: q.After, Since: q.Since, Limit: q.Limit, Junk: q.Junk})
	}),
	action(wire.AskAssign, func(ctx context.Context, v fullVisit, q *wire.Assign) error {
		return v.AssignTo(ctx, q.ID, q.Accounts, q.Departments)
	}),
	action(wire.AskPassOn, func(ctx context.Context, v fullVisit, q *wire.PassOn) error {
		return v.PassOn(ctx, q.ID, q.From, q.To)
	}),
	action(wire.AskWithdraw, func(ctx context.Context, v fullVisit, q *wire.Assign) error {
		return v.Withdraw(ctx, q.ID, q.Accounts, q.Departments)
	}),
	unary(wire.AskDelete, func(ctx context.Context, v fullVisit, q *wire.Delete) (a wire.Deleted, err error) {
		a.Deletion, err = v.Delete(ctx, q.ID, q.All)
		return a, err
	}),
	unary(wire.AskCounts, func(ctx context.Context, v fullVisit, _ *wire.Done) (a wire.Counts, err error) {
		a.Counts, err = v.Counts(ctx)
		return a, err
	}),
	action(wire.AskMark, func(ctx context.Context, v fullVisit, q *wire.Mark) error { return v.Mark(ctx, q.IDs, q.Seen) }),
	action(wire.AskComment, func(ctx context.Context, v fullVisit, q *wire.Comment) error {
		return v.Comment(ctx, q.Fax, q.ID, q.Text)
	}),
	list(wire.AskComments, func(ctx context.Context, v fullVisit, q *wire.ByID) ([]fax.Comment, error) {
		return v.Comments(ctx, q.ID)
	}),
}
