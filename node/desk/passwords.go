package desk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// afterPasswordChange extends a login error to say that the password was nevertheless
// changed.
func afterPasswordChange(l fax.Login, err error) error {
	var plain *fax.Error
	switch {
	case err == nil || l.New == "":
		return err
	case errors.As(err, &plain):
		return fax.Errorf(plain.Kind, "the password was changed, but the login failed: %s", plain.Text)
	}
	return fmt.Errorf("%w (%w)", fax.Errorf(fax.Unavailable, "the password was changed, but the login failed; log in with the new password"), err)
}

// hashOwnPassword checks and hashes the password that a user has chosen.
func (d *Desk) hashOwnPassword(ctx context.Context, account, password string) (string, error) {
	exposed, err := d.office.Ledger.PasswordExposed(account)
	if err != nil {
		return "", err
	}
	var rules passwords.Rules = d.office.Ledger
	if exposed {
		rules = fullHistory{rules}
	}
	return d.hashes.New(ctx, rules, account, password, true)
}

// fullHistory is a password policy that refuses every password whose hash a stolen ledger holds.
type fullHistory struct{ passwords.Rules }

func (h fullHistory) PasswordRules() (fax.PasswordRules, error) {
	rules, err := h.Rules.PasswordRules()
	rules.Previous = fax.MaxPrevious + 1 // with the current one
	return rules, err
}

// changePasswordAtLogin stores the hash of l.New and returns the updated account. The old password
// and the second factor must already be verified.
func (d *Desk) changePasswordAtLogin(ctx context.Context, l fax.Login, a fax.Account, hash string) (fax.Account, error) {
	if _, err := d.office.Propose(ctx, ledger.SetPassword{Name: a.Name, Hash: hash, By: a.Name, Node: d.office.Node, At: now()}); err != nil {
		return a, err
	}
	_, err := d.office.Freshen(ctx, byPassword)
	if err == nil {
		a, _, err = d.office.Ledger.Account(a.Name)
	}
	return a, afterPasswordChange(l, err)
}

// checkPasswordExpiry returns an error if the account must change its password before logging
// in. A node without quorum ignores the maximum age, because it could not change the password.
func (d *Desk) checkPasswordExpiry(a fax.Account, noQuorum bool) error {
	if a.External != nil { // the identity provider's rules apply
		return nil
	}
	rules, err := d.office.Ledger.PasswordRules()
	switch {
	case err != nil:
		return err
	case a.Visitor:
	case a.MustChange:
		return fax.Errorf(fax.Expired, "the password of %s must be changed before the next login: faxmesh password %s@SERVER", a.Name, a.Name)
	case rules.MaxAge > 0 && !noQuorum && time.Since(a.PasswordSet.Time()) > time.Duration(rules.MaxAge)*24*time.Hour:
		return fax.Errorf(fax.Expired, "the password of %s is older than %d days and must be changed: faxmesh password %s@SERVER", a.Name, rules.MaxAge, a.Name)
	}
	return nil
}

func (d *Desk) limit(l fax.Login) passwords.Limit {
	return passwords.Limit{
		Wait: func() time.Duration {
			wait := d.guesses.Blocked(l.Account, l.Remote.Addr(), time.Now())
			if wait > 0 {
				d.limits.refused.Warn(d.office.Log, "login refused: too many wrong passwords", "account", l.Account, "peer", l.Remote, "for", wait)
			}
			return wait
		},
		Turn:  func() time.Duration { return d.guesses.Turn(l.Account, l.Remote.Addr(), time.Now()) },
		Wrong: func() { d.guesses.Add(l.Account, l.Remote.Addr(), time.Now()) },
	}
}

// awaitTurn waits until the rate limit allows a password check. It fails if that would be
// after deadline.
func (d *Desk) awaitTurn(ctx context.Context, l fax.Login, deadline time.Time) error {
	limit := d.limit(l)
	err := limit.Check()
	if !errors.Is(err, passwords.ErrNotYet) {
		return err
	}
	leave, ok := d.guesses.Queue(l.Remote.Addr())
	if !ok {
		return passwords.ErrTooMany(guesses.MostOfAddress)
	}
	defer leave()
	for ; errors.Is(err, passwords.ErrNotYet); err = limit.Check() {
		wait := limit.Turn()
		if time.Now().Add(wait).After(deadline) {
			return passwords.ErrTooMany(wait)
		}
		if err := pause.For(ctx, wait); err != nil {
			return err
		}
	}
	return err
}
