package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// AddAccount creates an account.
func (c *Client) AddAccount(ctx context.Context, name, password string, rights fax.Rights) error {
	return do(ctx, c, wire.AskAddAccount, &wire.AddAccount{Name: name, Password: password, Rights: rights})
}

// AddAccountWithTemporaryPassword creates an account whose user must change the password at the
// first login. An older node needs two requests; if the second fails, the account exists but its
// password is not temporary.
func (c *Client) AddAccountWithTemporaryPassword(ctx context.Context, name, password string, rights fax.Rights) error {
	err := do(ctx, c, wire.AskAddAccount, &wire.AddAccount{Name: name, Password: password, Rights: rights, Temporary: true})
	if fax.KindOf(err) != fax.Unsupported {
		return err
	}
	if err := c.AddAccount(ctx, name, password, rights); err != nil {
		return err
	}
	return c.ResetPassword(ctx, name, password, true)
}

// DropAccount removes an account. Its faxes are kept.
func (c *Client) DropAccount(ctx context.Context, name string) error {
	return do(ctx, c, wire.AskDropAccount, &wire.ByName{Name: name})
}

// SetRights replaces an account's rights.
func (c *Client) SetRights(ctx context.Context, name string, rights fax.Rights) error {
	return do(ctx, c, wire.AskSetRights, &wire.SetRights{Name: name, Rights: rights})
}

// Accounts lists all accounts.
func (c *Client) Accounts(ctx context.Context) ([]fax.Account, error) {
	return collectParts(ctx, c, wire.AskAccounts, func(a *wire.AccountList) bool { return a.More },
		func(a fax.Account) fax.Place { return fax.Place{ID: a.Name} })
}

// OwnAccount returns the current state of the session's account, including its groups and
// the time of the last password change. Older nodes return Unsupported.
func (c *Client) OwnAccount(ctx context.Context) (fax.Account, error) {
	answer, err := ask(ctx, c, wire.AskOwnAccount, &wire.Done{})
	return answer.Account, err
}

// Groups lists the access groups, built-in groups first.
func (c *Client) Groups(ctx context.Context) ([]fax.Group, error) {
	return collect(ctx, c, wire.AskGroups, &wire.Done{})
}

// AddGroup creates an access group.
func (c *Client) AddGroup(ctx context.Context, name string, rights fax.Rights) error {
	return do(ctx, c, wire.AskPutGroup, &wire.PutGroup{Group: fax.Group{Name: name, Rights: rights}, New: true})
}

// SetGroup replaces the rights of an access group.
func (c *Client) SetGroup(ctx context.Context, name string, rights fax.Rights) error {
	return do(ctx, c, wire.AskPutGroup, &wire.PutGroup{Group: fax.Group{Name: name, Rights: rights}})
}

// PutGroup creates an access group if isNew is set, and otherwise replaces its rights and, unless
// g.DirectoryGroup is nil, its directory group.
func (c *Client) PutGroup(ctx context.Context, g fax.Group, isNew bool) error {
	return do(ctx, c, wire.AskPutGroup, &wire.PutGroup{Group: g, New: isNew})
}

// DropGroup deletes an access group and removes it from its members.
func (c *Client) DropGroup(ctx context.Context, name string) error {
	return do(ctx, c, wire.AskDropGroup, &wire.GroupByName{Name: name})
}

// SetGroups replaces the groups of an account.
func (c *Client) SetGroups(ctx context.Context, account string, groups []string) error {
	return do(ctx, c, wire.AskSetGroups, &wire.SetGroups{Name: account, Groups: groups})
}

// Departments lists all departments for an administrator, and the account's own departments
// for other users.
func (c *Client) Departments(ctx context.Context) ([]fax.Department, error) {
	return collect(ctx, c, wire.AskDepartments, &wire.Done{})
}

// AddDepartment creates a department.
func (c *Client) AddDepartment(ctx context.Context, name string, edit fax.DepartmentEdit) error {
	return do(ctx, c, wire.AskPutDepartment, &wire.PutDepartment{Name: name, New: true, Edit: edit})
}

// EditDepartment changes the fields of a department that are set in edit.
func (c *Client) EditDepartment(ctx context.Context, name string, edit fax.DepartmentEdit) error {
	return do(ctx, c, wire.AskPutDepartment, &wire.PutDepartment{Name: name, Edit: edit})
}

// DropDepartment removes a department. Its faxes are kept. The open ones go to the department successor,
// or become unassigned if that is "".
func (c *Client) DropDepartment(ctx context.Context, name, successor string) error {
	return do(ctx, c, wire.AskDropDepartment, &wire.DropDepartment{Name: name, Successor: successor})
}

// Sessions lists all active sessions.
func (c *Client) Sessions(ctx context.Context) ([]fax.Online, error) {
	return collectParts(ctx, c, wire.AskSessions, func(a *wire.SessionList) bool { return a.More },
		func(o fax.Online) fax.Place { return fax.Place{At: o.Since, ID: o.ID} })
}

// EndSessions ends sessions and returns how many it ended. target is an account name, for
// all sessions of that account, or one session ID. The user is shown the reason.
func (c *Client) EndSessions(ctx context.Context, target, reason string) (int, error) {
	ended, err := ask(ctx, c, wire.AskEndSessions, &wire.EndSessions{Who: target, Reason: reason})
	return ended.Count, err
}

// Tell sends an administrator's message to the given accounts, or to every account if all is
// true, and returns the number of recipients. Users who are offline get it at their next
// login.
func (c *Client) Tell(ctx context.Context, accounts []string, all bool, text string) (int, error) {
	told, err := ask(ctx, c, wire.AskMessage, &wire.Tell{To: accounts, All: all, Text: text})
	return told.Count, err
}

// NewAPIToken creates an API token and returns its secret, which cannot be retrieved later.
// If expires is 0, the token never expires.
func (c *Client) NewAPIToken(ctx context.Context, name string, scopes fax.Scopes, expires fax.Millis) (secret string, err error) {
	answer, err := ask(ctx, c, wire.AskNewAPIToken, &wire.NewAPIToken{Name: name, Scopes: scopes, Expires: expires})
	return answer.Token, err
}

// APITokens lists the API tokens of an account; "" means the caller's account.
func (c *Client) APITokens(ctx context.Context, account string) ([]fax.APIToken, error) {
	return collect(ctx, c, wire.AskAPITokens, &wire.APITokens{Account: account})
}

// DropAPIToken revokes an API token of an account; "" means the caller's account.
func (c *Client) DropAPIToken(ctx context.Context, account, name string) error {
	return do(ctx, c, wire.AskDropAPIToken, &wire.DropAPIToken{Account: account, Name: name})
}

// AddPerson creates an account with its full name and departments. A helpdesk may call it.
func (c *Client) AddPerson(ctx context.Context, a fax.NewAccount) error {
	return do(ctx, c, wire.AskAddPerson, &wire.AddPerson{Account: a})
}

// AccountsWithoutDefault lists the accounts in several departments that have no fax.DepartmentSetting.
func (c *Client) AccountsWithoutDefault(ctx context.Context) ([]string, error) {
	return collect(ctx, c, wire.AskWithoutDefault, &wire.Done{})
}

// SetHelpdesk lets an account manage the people of departments, or of none.
func (c *Client) SetHelpdesk(ctx context.Context, account string, departments []string) error {
	return do(ctx, c, wire.AskSetHelpdesk, &wire.SetHelpdesk{Name: account, Departments: departments})
}

// SetFullName sets the full name of an account's person, or removes it if fullName is "".
func (c *Client) SetFullName(ctx context.Context, account, fullName string) error {
	return do(ctx, c, wire.AskSetFullName, &wire.SetFullName{Name: account, FullName: fullName})
}
