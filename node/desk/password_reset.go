package desk

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// PasswordReset is a request to replace an administrator's lost password.
type PasswordReset struct {
	Account    string `json:"account"`
	Password   string `json:"password"`
	MustChange bool   `json:"must_change"` // the password must be changed at the next login
	RemoveTOTP bool   `json:"remove_totp"` // also remove the second factor
	LocalUser  string `json:"local_user"`  // operating-system user who makes the request, for the activity record
}

// ResetAdministrator sets an administrator's password, ends the account's sessions, revokes its API
// tokens and clears its failed logins. It needs no session: call it only for a process that has proved
// access to the node's data directory.
func (d *Desk) ResetAdministrator(ctx context.Context, r PasswordReset) error {
	if _, err := d.office.Freshen(ctx, "password reset"); err != nil {
		return err
	}
	a, _, err := d.office.Ledger.Account(naming.Composed(r.Account))
	if err != nil {
		return err
	}
	if !a.Rights.Has(fax.MayAdminister) {
		return fax.Errorf(fax.NotAllowed, "%q is not an administrator; set other passwords with: faxmesh admin account passwd", a.Name)
	}
	hash, err := d.hashes.New(ctx, d.office.Ledger, a.Name, r.Password, false)
	if err != nil {
		return err
	}
	_, err = d.office.Propose(ctx, ledger.SetPassword{
		Name:   a.Name,
		Hash:   hash,
		Must:   r.MustChange,
		Tokens: true,
		By:     "local user " + r.LocalUser,
		Node:   d.office.Node,
		At:     access.Now(),
	})
	if err == nil {
		d.guesses.Right(a.Name, time.Now())
	}
	if err == nil && r.RemoveTOTP && a.TOTP {
		_, err = d.office.Propose(ctx, ledger.DropTOTP{Name: a.Name, By: "local user " + r.LocalUser, Node: d.office.Node, At: access.Now()})
	}
	return err
}

// PasswordExpiry is a request for new passwords and second factors from everybody.
type PasswordExpiry struct {
	RevokeTokens bool   `json:"revoke_tokens"` // also revoke all API tokens and personal printer addresses
	LocalUser    string `json:"local_user"`    // as in PasswordReset
}

// ExpirePasswords commits ledger.ExpireCredentials. Like ResetAdministrator, it needs no session.
func (d *Desk) ExpirePasswords(ctx context.Context, r PasswordExpiry) error {
	_, err := d.office.Propose(ctx, ledger.ExpireCredentials{Tokens: r.RevokeTokens, By: "local user " + r.LocalUser, Node: d.office.Node, At: access.Now()})
	return err
}
