package people

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

func apiSecret() string {
	var b [32]byte
	rand.Read(b[:])
	return fax.APITokenPrefix + base64.RawURLEncoding.EncodeToString(b[:])
}

// HashOf returns the hash under which the ledger stores an API token.
func HashOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// NewAPIToken creates an API token for the caller's account and returns its secret, which
// is not stored. It requires a password session: a script cannot create tokens.
func (p People) NewAPIToken(ctx context.Context, t fax.APIToken) (secret string, err error) {
	if _, err := p.Freshen(ctx, "API token"); err != nil {
		return "", err
	}
	a, err := p.Who(0)
	if err != nil {
		return "", err
	}
	if err := naming.CheckNew("token", t.Name); err != nil {
		return "", err
	}
	t.Account = a.Name
	c, secret := p.newToken(a, t)
	if _, err := p.Propose(ctx, c); err != nil {
		return "", err
	}
	return secret, nil
}

// newToken returns the command with which the caller a creates t, and the token's secret.
func (p People) newToken(a fax.Account, t fax.APIToken) (_ ledger.PutAPIToken, secret string) {
	t.Created, t.Used, t.Origin = access.Now(), 0, p.OriginName()
	secret = apiSecret()
	return ledger.PutAPIToken{Hash: HashOf(secret), Token: t, By: a.Name, Node: p.Node}, secret
}

// APITokens lists the caller's tokens or, for an administrator, those of another account.
func (p People) APITokens(_ context.Context, account string) ([]fax.APIToken, error) {
	name, _, err := p.tokenOwner(account)
	if err != nil {
		return nil, err
	}
	return p.Ledger.APITokens(name)
}

// DropAPIToken revokes one of the caller's tokens or, for an administrator, one of another
// account. The token's sessions end.
func (p People) DropAPIToken(ctx context.Context, account, name string) error {
	if _, err := p.Freshen(ctx, "API token"); err != nil {
		return err
	}
	account, by, err := p.tokenOwner(account)
	if err != nil {
		return err
	}
	_, err = p.Propose(ctx, ledger.DropAPIToken{Account: account, Name: naming.Composed(name), By: by, Node: p.Node, At: access.Now()})
	return err
}

// tokenOwner authorizes access to an account's tokens, and returns the names of that
// account and the caller.
func (p People) tokenOwner(account string) (name, by string, err error) {
	name = naming.Composed(account)
	if name == "" || fax.Fold(name) == fax.Fold(p.Session().Account) {
		a, err := p.Who(0)
		return a.Name, a.By(), err
	}
	a, err := p.Who(fax.MayAdminister)
	return name, a.By(), err
}
