package ledger

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// An OpenID Connect provider reveals a person's permanent ID only at a sign-on, so an account is
// linked to one in two steps.
type (
	// PrepareLink reserves an account for the next person who signs on with exactly the login name
	// Link.Person.Login. An empty name cancels that. The account works as before until then.
	PrepareLink LinkAccount
	// CompleteLink links the account that was prepared for Login to Person.
	CompleteLink struct {
		Login  string       `msgpack:"l"`
		Person fax.External `msgpack:"p"`
		Node   string       `msgpack:"d"`
		At     fax.Millis   `msgpack:"t"`
	}
)

// preparedLink is the stored form of a PrepareLink command.
type preparedLink struct {
	Account  string `msgpack:"a"`
	Replaces owner  `msgpack:"r"`
	By       string `msgpack:"b"`
}

// preparedKey returns the key of a preparedLink. No identity provider has a slash in its name.
func preparedKey(login string) string {
	return externalKey("prepared/"+fax.SourceOIDC, fax.Fold(login))
}

func (c PrepareLink) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Link.Account)
	if err != nil {
		return nil, err
	}
	if r.Account.Program {
		return nil, errProgram(r.Account.Name)
	}
	d.cancelPreparedLink(r)
	login := c.Link.Person.Login
	if login != "" {
		if other := load[preparedLink](d, inExternal, preparedKey(login)); other != nil {
			return nil, fax.Errorf(fax.Conflict, "the account %s is already prepared for %s; unlink it first", other.Account, login)
		}
		d.store(inExternal, preparedKey(login), preparedLink{r.Account.Name, d.owner(c.Link.Replaces), c.By})
	}
	r.SignOnLogin = login
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "prepare-link", Object: r.Account.Name, Detail: cmp.Or(login, "removed")})
	return nil, nil
}

// cancelPreparedLink undoes PrepareLink. The caller stores r.
func (d *delta) cancelPreparedLink(r *accountRecord) {
	if r.SignOnLogin != "" {
		d.delete(inExternal, preparedKey(r.SignOnLogin))
		r.SignOnLogin = ""
	}
}

// link returns the command that c stands for, or nil if no account is prepared for the person.
// Somebody who has an account gets no other by changing the login name at the provider.
func (c CompleteLink) link(d *delta) *LinkAccount {
	p := load[preparedLink](d, inExternal, preparedKey(c.Login))
	own := d.externalAccount(c.Person.Source, c.Person.ID)
	if p == nil || own != nil && !own.owner().is(p.Replaces) && own.Account.Name != p.Account {
		return nil
	}
	return &LinkAccount{Link: fax.AccountLink{Account: p.Account, Person: c.Person, Replaces: p.Replaces.Name}, By: p.By, Node: c.Node, At: c.At}
}

func (c CompleteLink) apply(d *delta) (*fax.Job, error) {
	if link := c.link(d); link != nil {
		return link.apply(d)
	}
	return nil, nil
}

// AwaitsLink reports whether c would link an account.
func (l *Ledger) AwaitsLink(c CompleteLink) (bool, error) {
	return query(l.view, func(d *delta) bool { return c.link(d) != nil })
}
