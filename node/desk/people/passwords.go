package people

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// PasswordRules returns the password policy. Any user may read it.
func (p People) PasswordRules(ctx context.Context) (fax.PasswordRules, error) {
	if _, err := p.WhoFor(fax.ScopeAdmin, 0); err != nil {
		return fax.PasswordRules{}, err
	}
	// A change starts from the result, so it should be current. Without a quorum the change is refused.
	_, _ = p.Freshen(ctx, "administration")
	return p.Ledger.PasswordRules()
}

// SetPasswordRules sets the password policy.
func (p People) SetPasswordRules(ctx context.Context, r fax.PasswordRules) error {
	return p.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.SetPasswordRules{Rules: r, By: by, Node: p.Node, At: at}
	})
}

// ResetPassword sets an account's password, revokes its API tokens and notifies its person. mustChange
// makes the user change it at the next login. For a helpdesk that is always true, so that it keeps no way
// into the account.
func (p People) ResetPassword(ctx context.Context, name, password string, mustChange bool) error {
	m, err := p.managerOf(ctx, name)
	if err != nil {
		return err
	}
	if err := rejectScript(m.Account); err != nil {
		return err
	}
	hash, err := p.cfg.Hashes.New(ctx, p.Ledger, naming.Composed(name), password, false)
	if err != nil {
		return err
	}
	_, err = p.Propose(ctx, ledger.SetPassword{Name: naming.Composed(name), Hash: hash, Must: mustChange || m.isHelpdesk(), Tokens: true,
		Notify: true, By: m.By(), Node: p.Node, At: access.Now()})
	return err
}

// Unlock clears an account's failed logins at all nodes, so that it can log in at once.
func (p People) Unlock(ctx context.Context, name string) error {
	by, err := p.managerOf(ctx, name)
	if err != nil {
		return err
	}
	a, _, err := p.Ledger.Account(naming.Composed(name))
	if err != nil {
		return err
	}
	p.cfg.Guesses.Right(a.Name, time.Now())
	if a.From(fax.SourceDirectory) { // failed logins are counted by the typed name
		p.cfg.Guesses.Right(fax.ShortLogin(a.External.Login), time.Now())
		p.cfg.Guesses.Right(fax.ShortLogin(a.External.Mail), time.Now())
	}
	p.Note(fax.Activity{At: access.Now(), Who: by.By(), Node: p.Node, What: "unlock", Object: a.Name})
	return nil
}
