package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands that manage accounts.
var (
	AskAddAccount  = once[AddAccount, Done](CmdAddAccount, administrators)
	AskDropAccount = once[ByName, Done](CmdDropAccount, administrators)
	AskSetPassword = once[SetPassword, Done](CmdSetPassword, usersOnly)
	AskSetRights   = safe[SetRights, Done](CmdSetRights, administrators)
	AskAccounts    = list[Part](CmdAccounts, func(a *AccountList) *[]fax.Account { return &a.Accounts }, administrators)
)

// AddAccount creates an account.
type AddAccount struct {
	Name     string     `msgpack:"n"`
	Password string     `msgpack:"p"`
	Rights   fax.Rights `msgpack:"r"`
	// Temporary makes the user change the password at the first login.
	Temporary bool `msgpack:"t,omitempty" needs:"temporary passwords for new accounts"`
}

// Check implements Message.
func (a *AddAccount) Check() error {
	var f validator
	f.text("the password", a.Password, MaxPassword)
	if f.err != nil {
		return f.err
	}
	return fax.CheckName("account", a.Name)
}

// ByName names the account or shared address book that a command applies to.
type ByName struct {
	Name string `msgpack:"n"`
}

// Check implements Message.
func (b *ByName) Check() error { return fax.CheckName("account", b.Name) }

// SetPassword changes a password. Old is required for the caller's own account.
type SetPassword struct {
	Name string `msgpack:"n"`
	Old  string `msgpack:"o,omitempty"`
	New  string `msgpack:"p"`
}

// Check implements Message.
func (s *SetPassword) Check() error {
	var f validator
	f.text("the old password", s.Old, MaxPassword)
	f.text("the new password", s.New, MaxPassword)
	if f.err != nil {
		return f.err
	}
	return fax.CheckName("account", s.Name)
}

// SetRights replaces an account's rights.
type SetRights struct {
	Name   string     `msgpack:"n"`
	Rights fax.Rights `msgpack:"r"`
}

// Check implements Message.
func (s *SetRights) Check() error { return fax.CheckName("account", s.Name) }

// AccountList is one batch of accounts.
type AccountList struct {
	Accounts []fax.Account `msgpack:"i"`
	More     bool          `msgpack:"m,omitempty"` // another request is needed; the same in all batches
}

// Check implements Message.
func (l *AccountList) Check() error {
	var f validator
	for _, a := range l.Accounts {
		f.text("the account", a.Name, fax.MaxName)
	}
	return f.err
}

// AskOwnAccount returns the current state of the session's account.
var AskOwnAccount = safe[Done, OwnAccount]("own-account", anybody)

// OwnAccount carries the session's account.
type OwnAccount struct {
	Account fax.Account `msgpack:"a"`
}

// Check implements Message.
func (o *OwnAccount) Check() error {
	var f validator
	f.text("the account", o.Account.Name, fax.MaxName)
	return f.err
}

// Commands for the password policy, password resets and locked accounts.
var (
	AskPasswordRules    = safe[Done, PasswordRules](CmdPasswordRules, Who{Scopes: fax.ScopeAdmin})
	AskSetPasswordRules = safe[PasswordRules, Done](CmdSetPasswordRules, administrators)
	AskResetPassword    = once[ResetPassword, Done](CmdResetPassword, Who{Rights: fax.MayAdminister})
	AskUnlock           = safe[ByName, Done](CmdUnlock, administrators)
)

// PasswordRules carries the password policy.
type PasswordRules struct {
	Rules fax.PasswordRules `msgpack:"r"`
}

// Check implements Message.
func (p *PasswordRules) Check() error { return p.Rules.Check() }

// ResetPassword sets an account's password as an administrator.
type ResetPassword struct {
	Name   string `msgpack:"n"`
	New    string `msgpack:"p"`
	Must   bool   `msgpack:"m,omitempty"` // require a password change at the next login
	Tokens bool   `msgpack:"k,omitempty"` // release 0.9 revokes the account's API tokens only if this is set
}

// Check implements Message.
func (r *ResetPassword) Check() error {
	var f validator
	f.text("the new password", r.New, MaxPassword)
	if f.err != nil {
		return f.err
	}
	return fax.CheckName("account", r.Name)
}

// Commands that manage access groups.
var (
	AskGroups   = list[Done](CmdGroups, func(a *GroupList) *[]fax.Group { return &a.Groups }, administrators)
	AskPutGroup = retryIf(once[PutGroup, Done](CmdPutGroup, administrators),
		func(q *PutGroup) bool { return !q.New })
	AskDropGroup = once[GroupByName, Done](CmdDropGroup, administrators)
	AskSetGroups = safe[SetGroups, Done](CmdSetGroups, administrators)
)

// PutGroup creates a group if New is set, and otherwise changes the rights of an existing
// one.
type PutGroup struct {
	Group fax.Group `msgpack:"g"`
	New   bool      `msgpack:"w,omitempty"`
}

// Check implements Message.
func (p *PutGroup) Check() error { return fax.CheckName("group", p.Group.Name) }

// GroupByName names the group that a command applies to.
type GroupByName struct {
	Name string `msgpack:"n"`
}

// Check implements Message.
func (b *GroupByName) Check() error { return fax.CheckName("group", b.Name) }

// SetGroups replaces the groups of an account.
type SetGroups struct {
	Name   string   `msgpack:"n"`
	Groups []string `msgpack:"g"`
}

// Check implements Message.
func (s *SetGroups) Check() error {
	var f validator
	f.names("the groups of an account", s.Groups, fax.MaxGroupsOf)
	if f.err != nil {
		return f.err
	}
	return fax.CheckName("account", s.Name)
}

// GroupList is one batch of groups.
type GroupList struct {
	Groups []fax.Group `msgpack:"i"`
}

// Check implements Message.
func (l *GroupList) Check() error {
	var f validator
	for _, g := range l.Groups {
		f.text("the group", g.Name, fax.MaxName)
	}
	return f.err
}
