package ledger

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for API tokens.
type (
	// PutAPIToken creates an API token for an account, identified by the SHA-256 of its
	// secret, and deletes the account's expired tokens. It fails with Exists if the name is
	// taken.
	PutAPIToken struct {
		Hash  string       `msgpack:"h"`
		Token fax.APIToken `msgpack:"k"`
		By    string       `msgpack:"b"`
		Node  string       `msgpack:"d"`
	}
	// DropAPIToken revokes an API token and the sessions opened with it.
	DropAPIToken struct {
		Account string     `msgpack:"a"`
		Name    string     `msgpack:"n"`
		By      string     `msgpack:"b"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
	// UseAPIToken updates a token's approximate time of last use. It writes no activity
	// entry, because the logins already do.
	UseAPIToken struct {
		Hash string     `msgpack:"h"`
		At   fax.Millis `msgpack:"t"`
	}
)

// apiTokenRecord is the stored form of an API token, keyed by the SHA-256 of its secret.
type apiTokenRecord struct {
	Token fax.APIToken `msgpack:"k"`
	Born  uint64       `msgpack:"b"` // creation index of the account
}

func tokenKey(o owner, name string) string { return o.prefix() + fax.Fold(name) }

func (c PutAPIToken) apply(d *delta) (*fax.Job, error) {
	t := c.Token
	if err := checkDigest("token", c.Hash); err != nil {
		return nil, err
	}
	if err := fax.CheckName("token", t.Name); err != nil {
		return nil, err
	}
	if t.Scopes == 0 || t.Scopes&^fax.KnownScopes != 0 {
		return nil, fax.Errorf(fax.Invalid, "token %q has no scope, or a scope that this release does not support", t.Name)
	}
	if t.Expires != 0 && (t.Expires <= t.Created || t.Expires > t.Created+fax.MaxTokenDays*day) {
		return nil, fax.Errorf(fax.Invalid, "a token must expire within %d days, or never", fax.MaxTokenDays)
	}
	r, err := d.account(t.Account)
	if err != nil {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	if r.Account.Blocked {
		return nil, fax.Errorf(fax.Conflict, "account %q is blocked; unblock it first", r.Account.Name)
	}
	if r.Account.Disabled() {
		return nil, fax.Errorf(fax.Conflict, "account %q is disabled; enable the person at the identity provider first", r.Account.Name)
	}
	kept := 0
	for name, hash := range d.apiTokens(r.owner()) {
		old := load[apiTokenRecord](d, inAPITokens, hash)
		switch {
		case old == nil:
		case hash == c.Hash:
			return nil, nil // repeated command
		case old.Token.Expires != 0 && old.Token.Expires <= t.Created:
			d.dropAPIToken(r.owner(), name, hash)
		case name == fax.Fold(t.Name):
			return nil, fax.Errorf(fax.Exists, "account %q already has a token named %q; choose another name, or revoke that token", r.Account.Name, t.Name)
		default:
			kept++
		}
	}
	if kept >= fax.MaxAPITokens {
		return nil, fax.Errorf(fax.Busy, "account %q already has the maximum of %d tokens; revoke some", r.Account.Name, kept)
	}
	if d.has(inAPITokens, c.Hash) {
		return nil, fax.Errorf(fax.Exists, "an API token with the same secret already exists; create a new token")
	}
	t.Account, t.Used = r.Account.Name, 0
	d.store(inAPITokens, c.Hash, apiTokenRecord{t, r.Born})
	d.put(inTokenNames, tokenKey(r.owner(), t.Name), []byte(c.Hash))
	d.record(fax.Activity{At: t.Created, Who: who(c.By, c.Node), Node: c.Node, What: "add-api-token", Object: t.Account,
		Detail: "token " + t.Name + ": " + t.Scopes.String() + ", " + untilText(t.Expires)})
	return nil, nil
}

const day = fax.Millis(24 * time.Hour / time.Millisecond)

func untilText(at fax.Millis) string {
	if at == 0 {
		return "for ever"
	}
	return "until " + at.Time().Format("2006-01-02 15:04 MST")
}

func (c DropAPIToken) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Account)
	if err != nil {
		return nil, err
	}
	hash := d.get(inTokenNames, tokenKey(r.owner(), c.Name))
	if hash == nil {
		return nil, fax.Errorf(fax.NotFound, "the account %q has no token %.80q", r.Account.Name, c.Name)
	}
	d.dropAPIToken(r.owner(), c.Name, string(hash))
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-api-token", Object: r.Account.Name, Detail: "token " + c.Name})
	return nil, nil
}

func (c UseAPIToken) apply(d *delta) (*fax.Job, error) {
	if r := load[apiTokenRecord](d, inAPITokens, c.Hash); r != nil && c.At > r.Token.Used {
		r.Token.Used = c.At
		d.store(inAPITokens, c.Hash, *r)
	}
	return nil, nil
}

// apiTokens iterates over the case-folded names and hashes of an account's tokens. It
// ignores the delta's own writes.
func (d *delta) apiTokens(o owner) func(yield func(name, hash string) bool) {
	return func(yield func(name, hash string) bool) {
		prefix := o.prefix()
		c := d.state.cursor(inTokenNames)
		for k, v := c.Seek([]byte(prefix)); hasPrefix(k, prefix); k, v = c.Next() {
			if !yield(string(k[len(prefix):]), string(v)) {
				return
			}
		}
	}
}

func (d *delta) dropAPIToken(o owner, name, hash string) {
	d.delete(inAPITokens, hash)
	d.delete(inTokenNames, tokenKey(o, name))
}

func (d *delta) dropAPITokens(o owner) (dropped int) {
	for name, hash := range d.apiTokens(o) {
		d.dropAPIToken(o, name, hash)
		dropped++
	}
	return dropped
}

// APIToken returns the token whose secret has the given SHA-256. The token may have
// expired. The error is NotFound if the token or the account that created it no longer
// exists.
func (l *Ledger) APIToken(hash string) (t fax.APIToken, err error) {
	err = l.view(func(st state) error {
		r, err := readOne[apiTokenRecord](st, inAPITokens, hash, "token", "")
		if err != nil {
			return err
		}
		if o, err := ownerIn(st, r.Token.Account); err != nil || o.Born != r.Born {
			return errNotFound("account", r.Token.Account)
		}
		t = r.Token
		return nil
	})
	return t, err
}

// APITokens returns an account's tokens, sorted by name.
func (l *Ledger) APITokens(account string) (tokens []fax.APIToken, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, hash := range d.apiTokens(d.owner(account)) {
			if r := load[apiTokenRecord](d, inAPITokens, hash); r != nil {
				tokens = append(tokens, r.Token)
			}
		}
	})
	return tokens, err
}

// Bridges returns the API tokens of the HylaFAX bridges.
func (l *Ledger) Bridges() (tokens []fax.APIToken, err error) {
	tokens, err = l.AllAPITokens()
	return slices.DeleteFunc(tokens, func(t fax.APIToken) bool { return !fax.IsBridgeTokenName(t.Name) }), err
}

// AllAPITokens returns the tokens of all accounts.
func (l *Ledger) AllAPITokens() (tokens []fax.APIToken, err error) {
	records, err := readAll[apiTokenRecord](l, inAPITokens)
	for _, r := range records {
		tokens = append(tokens, r.Token)
	}
	return tokens, err
}
