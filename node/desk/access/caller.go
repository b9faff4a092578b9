package access

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Caller is the session that makes a request.
type Caller interface {
	// Session returns the current session data, which changes when the token is renewed.
	Session() fax.Session
	// Account returns the session's account as it is in the ledger now; for a script,
	// limited to the scopes of its API token. It returns an error if the session has ended.
	Account() (fax.Account, error)
}

// Person is the user or script that makes a request.
type Person struct {
	*Office
	Caller
}

// Client returns the key that identifies the calling client across the cluster (presence.Key).
func (p Person) Client() string {
	s := p.Session()
	return presence.Key(s.ID, s.Run)
}

// Who returns the caller's account, or an error if it lacks the given rights. An API token
// also needs the corresponding scope.
func (p Person) Who(rights fax.Rights) (fax.Account, error) {
	a, err := p.WhoFor(scopeOf(rights), rights)
	if err != nil && fax.KindOf(err) == fax.NotAllowed && rights.Has(fax.MayAdminister) {
		p.NotAllowed(a, "", err.Error())
	}
	return a, err
}

// WhoFor returns the caller's account, or an error if it lacks the given rights. An API token
// also needs at least one of the given scopes. For a change, an application does not see the faxes that it may only read.
func (p Person) WhoFor(scope fax.Scopes, rights fax.Rights) (fax.Account, error) {
	a, err := p.Account()
	if err != nil {
		return a, err
	}
	if a.Key != "" && scope != AnyScope && a.Scopes&scope == 0 {
		return a, ErrScope(a, scope)
	}
	if a.Program && scope == fax.ScopeAssign && !a.Rights.Has(fax.MayAssign) {
		a.Rights &^= fax.MaySeeReceived | fax.MaySeeAll
	}
	if !a.Rights.Has(rights) {
		return a, fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", a.Name, rights)
	}
	return a, nil
}

// WithScopes is like Person.WhoFor, but an API token needs all of the given scopes.
func WithScopes(p Person, scopes fax.Scopes, rights fax.Rights) (fax.Account, error) {
	a, err := p.WhoFor(AnyScope, rights)
	missing := scopes &^ a.Scopes
	if err == nil && a.Key != "" && missing != 0 {
		err = ErrScope(a, missing&-missing) // the first of them
	}
	return a, err
}

// Auditor returns the caller's account if it may read the activity record.
func (p Person) Auditor() (fax.Account, error) {
	a, err := p.WhoFor(fax.ScopeAdmin, 0)
	if err == nil && a.Rights&(fax.MayAdminister|fax.MayAudit) == 0 {
		err = fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s or %s", a.Name, fax.MayAdminister, fax.MayAudit)
	}
	if err != nil && fax.KindOf(err) == fax.NotAllowed {
		p.NotAllowed(a, "", err.Error())
	}
	return a, err
}

// Administrator brings the ledger up to date and returns the caller's account if it is an
// administrator.
func (p Person) Administrator(ctx context.Context) (fax.Account, error) {
	if _, err := p.Freshen(ctx, "administration"); err != nil {
		return fax.Account{}, err
	}
	return p.Who(fax.MayAdminister)
}

// Administer commits the ledger command that build returns, if the caller is an administrator.
func (p Person) Administer(ctx context.Context, build func(by string, at fax.Millis) ledger.Command) error {
	return p.AdministerIf(ctx, func(fax.Account) error { return nil }, build)
}

// AdministerIf commits the ledger command that build returns, if the caller is an
// administrator and authorize accepts the caller's account.
func (p Person) AdministerIf(ctx context.Context, authorize func(fax.Account) error, build func(by string, at fax.Millis) ledger.Command) error {
	a, err := p.Administrator(ctx)
	if err != nil {
		return err
	}
	if err := authorize(a); err != nil {
		return err
	}
	c := build(a.By(), Now())
	if err := p.checkKeepsTOTP(a, c); err != nil {
		return err
	}
	_, err = p.Propose(ctx, c)
	return err
}

// checkKeepsTOTP returns an error if a caller with an API token would exempt an account from the
// second factor by changing its groups or rights.
func (p Person) checkKeepsTOTP(a fax.Account, c ledger.Command) error {
	if a.Key == "" {
		return nil
	}
	exempted, err := p.Ledger.ExemptedFromTOTP(c)
	if err != nil || exempted == "" {
		return err
	}
	return fax.Errorf(fax.NotAllowed, "the API token %s may not take the account %s out of %s, which requires a second factor; log in with a password", a.Token, exempted, ledger.TOTPGroupsSetting)
}

// Every API token satisfies AnyScope; none satisfies NoScope.
const (
	AnyScope fax.Scopes = 0
	NoScope  fax.Scopes = 1 << 31
)

// scopeOf returns the scope that an API token needs to use the given rights. For rights other
// than administer, send and assign it returns NoScope, which no token satisfies; see WhoFor.
func scopeOf(rights fax.Rights) fax.Scopes {
	switch {
	case rights.Has(fax.MayAdminister):
		return fax.ScopeAdmin
	case rights.Has(fax.MaySend):
		return fax.ScopeSend
	case rights.Has(fax.MayAssign):
		return fax.ScopeAssign
	}
	return NoScope
}

// ErrScope returns the error for an API token that lacks a scope.
func ErrScope(a fax.Account, scope fax.Scopes) error {
	if scope == NoScope {
		return fax.Errorf(fax.NotAllowed, "the API token %s may not do this, whatever its scopes; log in with a password", a.Token)
	}
	return fax.Errorf(fax.NotAllowed, "the API token %s may not do this; it needs the scope %s", a.Token, strings.ReplaceAll(scope.String(), ",", " or "))
}
