package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Accounts manages accounts and their sessions.
type Accounts interface {
	AddAccount(ctx context.Context, name, password string, rights fax.Rights) error
	DropAccount(ctx context.Context, name string) error
	// SetPassword needs the old password only for the caller's own account.
	SetPassword(ctx context.Context, name, old, password string) error
	SetRights(ctx context.Context, name string, rights fax.Rights) error
	Accounts(ctx context.Context) ([]fax.Account, error)
	// AccountsAfter returns up to limit accounts in case-folded name order, starting after
	// name, or at the beginning for "".
	AccountsAfter(ctx context.Context, name string, limit int) ([]fax.Account, error)
	// Sessions lists the logged-in sessions. EndSessions logs out an account or session and
	// returns how many sessions it ended.
	Sessions(ctx context.Context) ([]fax.Online, error)
	EndSessions(ctx context.Context, who, reason string) (int, error)
	// Tell sends a message to the given accounts, or to all, and returns the number of
	// recipients.
	Tell(ctx context.Context, to []string, all bool, text string) (int, error)
}

// Groups manages access groups.
type Groups interface {
	Groups(ctx context.Context) ([]fax.Group, error)
	PutGroup(ctx context.Context, g fax.Group, isNew bool) error
	DropGroup(ctx context.Context, name string) error
	SetGroups(ctx context.Context, account string, groups []string) error
}

// Departments manages departments.
type Departments interface {
	// Departments returns all departments to an administrator, and their own to other
	// users.
	Departments(ctx context.Context) ([]fax.Department, error)
	PutDepartment(ctx context.Context, name string, isNew bool, e fax.DepartmentEdit) error
	DropDepartment(ctx context.Context, name, successor string) error
}

// accountCommands are the commands for accounts, groups and departments.
var accountCommands = []entry{
	action(wire.AskAddAccount, func(ctx context.Context, v fullVisit, q *wire.AddAccount) error {
		if !q.Temporary {
			return v.AddAccount(ctx, q.Name, q.Password, q.Rights)
		}
		return v.AddAccountWithTemporaryPassword(ctx, q.Name, q.Password, q.Rights)
	}),
	action(wire.AskDropAccount, func(ctx context.Context, v fullVisit, q *wire.ByName) error { return v.DropAccount(ctx, q.Name) }),
	action(wire.AskSetPassword, func(ctx context.Context, v fullVisit, q *wire.SetPassword) error {
		return v.SetPassword(ctx, q.Name, q.Old, q.New)
	}),
	action(wire.AskAddPerson, func(ctx context.Context, v fullVisit, q *wire.AddPerson) error {
		return v.AddPerson(ctx, q.Account)
	}),
	listAll(wire.AskWithoutDefault, fullVisit.AccountsWithoutDefault),
	action(wire.AskSetHelpdesk, func(ctx context.Context, v fullVisit, q *wire.SetHelpdesk) error {
		return v.SetHelpdesk(ctx, q.Name, q.Departments)
	}),
	action(wire.AskSetFullName, func(ctx context.Context, v fullVisit, q *wire.SetFullName) error {
		return v.SetFullName(ctx, q.Name, q.FullName)
	}),
	action(wire.AskSetRights, func(ctx context.Context, v fullVisit, q *wire.SetRights) error {
		return v.SetRights(ctx, q.Name, q.Rights)
	}),
	paged(wire.AskAccounts, accounts),
	listAll(wire.AskGroups, fullVisit.Groups),
	action(wire.AskPutGroup, func(ctx context.Context, v fullVisit, q *wire.PutGroup) error { return v.PutGroup(ctx, q.Group, q.New) }),
	action(wire.AskDropGroup, func(ctx context.Context, v fullVisit, q *wire.GroupByName) error { return v.DropGroup(ctx, q.Name) }),
	action(wire.AskSetGroups, func(ctx context.Context, v fullVisit, q *wire.SetGroups) error {
		return v.SetGroups(ctx, q.Name, q.Groups)
	}),
	listAll(wire.AskDepartments, fullVisit.Departments),
	action(wire.AskPutDepartment, func(ctx context.Context, v fullVisit, q *wire.PutDepartment) error {
		return v.PutDepartment(ctx, q.Name, q.New, q.Edit)
	}),
	action(wire.AskDropDepartment, func(ctx context.Context, v fullVisit, q *wire.DropDepartment) error {
		return v.DropDepartment(ctx, q.Name, q.Successor)
	}),
}

// partSize is the number of entries in one part of a long list. It is small enough for a
// slow client's receive buffer.
const partSize = 5000

func accounts(ctx context.Context, v fullVisit, q *wire.Part) ([]fax.Account, func(*wire.AccountList), error) {
	if !q.Parts {
		all, err := v.Accounts(ctx)
		return all, nil, err
	}
	list, err := v.AccountsAfter(ctx, q.After.Or0().ID, partSize+1)
	more := len(list) > partSize
	return list[:min(len(list), partSize)], func(a *wire.AccountList) { a.More = more }, err
}
