package desk

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/people"
	"github.com/faxmesh/faxmesh/node/ids"
)

// tokenUseInterval is the minimum time between ledger updates of an API token's last use,
// and so the precision of the time shown.
const tokenUseInterval = time.Hour

// loginByAPIToken opens a session for a script. After many invalid tokens from an address,
// further unknown tokens are refused for a while. Known tokens are exempt, so a forgotten
// script cannot lock out others.
func (d *Desk) loginByAPIToken(ctx context.Context, l fax.Login) (fax.Session, error) {
	hash, key := people.HashOf(l.Token), guesses.TokensKey(l.Remote.Addr())
	if _, err := d.office.Ledger.APIToken(hash); fax.KindOf(err) == fax.NotFound && err != nil {
		if wait := d.guesses.BlockedKey(key, time.Now()); wait > 0 {
			return fax.Session{}, fax.Errorf(fax.Busy, "the API token is not valid, and too many invalid tokens came from your address; retry in %s", wait.Truncate(time.Second)+time.Second)
		}
	}
	how, err := d.office.Freshen(ctx, "API token")
	if err != nil {
		return fax.Session{}, err
	}
	t, err := d.office.Ledger.APIToken(hash)
	if fax.KindOf(err) == fax.NotFound && err != nil {
		d.guesses.AddKey(key, time.Now())
		d.refused(l, "unknown or revoked API token")
		return fax.Session{}, errAPIToken
	}
	if err != nil {
		return fax.Session{}, err
	}
	l.Account, l.Origin = t.Account, cmp.Or(d.office.Ledger.OriginName(t.Origin, t.Created), l.Origin)
	if t.Expires != 0 && t.Expires <= now() {
		d.refused(l, "the API token "+t.Name+" has expired")
		return fax.Session{}, fax.Errorf(fax.BadLogin, "the API token %s has expired; create a new one with: faxmesh token create", t.Name)
	}
	a, _, err := d.office.Ledger.Account(t.Account)
	if err != nil {
		return fax.Session{}, err
	}
	if a, err = d.withTokenScopes(a, hash); err != nil {
		return fax.Session{}, err
	}
	if at := now(); at.Time().Sub(t.Used.Time()) > tokenUseInterval {
		if err := d.cfg.Cluster.Keep(ledger.UseAPIToken{Hash: hash, At: at}); err != nil {
			d.office.Log.Warn("cannot record when the API token was last used", "account", a.Name, "token", t.Name, "err", err)
		}
	}
	g := d.newSession(l, ids.New(time.Now()))
	g.account = a // no slot: a script must not lock users out
	return d.open(g, l, how+" "+t.Name, nil)
}

var errAPIToken = fax.Errorf(fax.BadLogin, "the API token is not valid and may have been revoked; create a new one with: faxmesh token create")

// withTokenScopes limits an account's rights to the scopes of an API token. key is the
// token's hash; if it is empty, the account is returned unchanged.
func (d *Desk) withTokenScopes(a fax.Account, key string) (fax.Account, error) {
	if key == "" {
		return a, nil
	}
	t, err := d.office.Ledger.APIToken(key)
	switch {
	case fax.KindOf(err) == fax.NotFound && err != nil:
		return a, errSessionInvalid
	case err != nil:
		return a, err
	case fax.Fold(t.Account) != fax.Fold(a.Name), t.Expires != 0 && t.Expires <= now():
		return a, errSessionInvalid
	}
	a.Token, a.Key, a.Scopes, a.Until = t.Name, key, t.Scopes, t.Expires
	for _, x := range []struct {
		scope  fax.Scopes
		rights fax.Rights
	}{
		{fax.ScopeAdmin, fax.MayAdminister},
		{fax.ScopeSend, fax.MaySend},
		{fax.ScopeAssign, fax.MayAssign | fax.MayAssignDepartment},
		{fax.ScopeDelete, fax.MayDelete},
	} {
		if !t.Scopes.Has(x.scope) {
			a.Rights &^= x.rights
		}
	}
	return a, nil
}

// ConnectedBridges returns the token names of the HylaFAX bridges that have a connection to this node.
func (d *Desk) ConnectedBridges() (names []string) {
	for _, g := range d.sessions.filter(func(g *localSession) bool { return len(g.conns) > 0 && fax.IsBridgeTokenName(g.account.Token) }) {
		names = append(names, g.account.Token)
	}
	return names
}

// PutApplication creates or changes the account of a program; see people.PutApplication.
func (v *Visit) PutApplication(ctx context.Context, c fax.ApplicationChange) (fax.ApplicationSecrets, error) {
	return people.PutApplication(ctx, v.People, c, v.desk.rules.Prepare)
}
