package clientlib

import (
	"context"
	"errors"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// SetPassword changes an account's password. Changing the caller's own password requires
// the old password and ends the session.
func (c *Client) SetPassword(ctx context.Context, name, old, password string) error {
	err := do(ctx, c, wire.AskSetPassword, &wire.SetPassword{Name: name, Old: old, New: password})
	if !isLost(err) || fax.Fold(name) != fax.Fold(c.Session().Account) {
		return err
	}
	// The change may have ended the session before the response was sent.
	set, unknown := c.isPassword(ctx, name, password)
	switch {
	case set:
		return nil
	case unknown != nil:
		return fmt.Errorf(
			"%w: %w",
			fax.Errorf(fax.Unavailable, "connection lost; the password may or may not have changed: "+
				"log in with the new password, and if that fails, with the old one"),
			errors.Join(err, unknown),
		)
	}
	return fmt.Errorf("%w: %w", fax.Errorf(fax.Unavailable, "the password was not changed because the connection was lost; try again"), err)
}

// isPassword checks an account's password by logging in. An error means that the result is
// unknown.
func (c *Client) isPassword(ctx context.Context, account, password string) (bool, error) {
	other, err := Dial(ctx, c.addresses(""), Options{Fingerprint: c.Fingerprint(), Program: c.options.Program, Logger: c.options.Logger})
	if err != nil {
		return false, err
	}
	defer other.Close()
	_, err = other.Login(ctx, account, password)
	switch kind := fax.KindOf(err); {
	case err == nil:
		if err := other.Logout(ctx); err != nil {
			c.options.Logger.Info("cannot end the temporary session used to check the password; the session will expire by itself", "err", err)
		}
		return true, nil
	case kind == fax.Conflict, kind == fax.Expired, kind == fax.CodeRequired, kind == fax.SetupRequired: // returned only for a correct password
		return true, nil
	case kind == fax.BadLogin:
		return false, nil
	}
	return false, err
}

// LoginChanging logs in and changes the password in one step. It is the only way to log in
// with a password that must be changed (fax.Expired).
func (c *Client) LoginChanging(ctx context.Context, account, oldPassword, newPassword string) (fax.Session, error) {
	return c.open(ctx, wire.Login{Account: account, Password: oldPassword, New: newPassword})
}

// LoginByToken opens a session with an API token.
func (c *Client) LoginByToken(ctx context.Context, secret string) (fax.Session, error) {
	if !fax.IsAPIToken(secret) {
		return fax.Session{}, fax.Errorf(fax.BadLogin, "not an API token: API tokens start with %s", fax.APITokenPrefix)
	}
	return c.open(ctx, wire.Login{Token: secret})
}

// PasswordRules returns the password policy.
func (c *Client) PasswordRules(ctx context.Context) (fax.PasswordRules, error) {
	answer, err := ask(ctx, c, wire.AskPasswordRules, &wire.Done{})
	return answer.Rules, err
}

// SetPasswordRules sets the password policy.
func (c *Client) SetPasswordRules(ctx context.Context, r fax.PasswordRules) error {
	return do(ctx, c, wire.AskSetPasswordRules, &wire.PasswordRules{Rules: r})
}

// ResetPassword sets another account's password and revokes its API tokens. If mustChange is
// set, the user has to change the password at the next login.
func (c *Client) ResetPassword(ctx context.Context, account, password string, mustChange bool) error {
	return do(ctx, c, wire.AskResetPassword, &wire.ResetPassword{Name: account, New: password, Must: mustChange, Tokens: true})
}

// Unlock lifts an account's lockout after failed logins.
func (c *Client) Unlock(ctx context.Context, account string) error {
	return do(ctx, c, wire.AskUnlock, &wire.ByName{Name: account})
}
