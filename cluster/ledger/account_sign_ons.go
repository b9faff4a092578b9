package ledger

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for single sign-on. An OpenID Connect provider does not report leavers, so access ends
// when the provider refuses a person, or has not admitted the person for too long. An island
// accepts both commands.
type (
	// NoteSignOn records when the provider last admitted a person. It ignores an unknown person.
	NoteSignOn struct {
		ID string     `msgpack:"i"` // see fax.External
		At fax.Millis `msgpack:"t"`
		// Directory is the person's ID in the directory, if the sign-on opened a directory account.
		Directory string `msgpack:"d,omitempty"`
		// Object identifies the person for all applications at a provider whose ID differs for each.
		Object string `msgpack:"o,omitempty"`
	}
	// EndAccess revokes the sessions and API tokens of an external account. An account from OpenID
	// Connect is also disabled, until its next sign-on. The command does nothing if the person has
	// signed on after Since.
	EndAccess struct {
		Source  string     `msgpack:"s"`
		ID      string     `msgpack:"i"`
		Since   fax.Millis `msgpack:"a"`
		Expired bool       `msgpack:"e,omitempty"` // false after a refusal
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
)

// openedKey returns the key in inExternal of NoteSignOn.Directory. See readingsKey.
func openedKey(id string) string { return "\x03" + id }

// aliasKey returns the key in inExternal of Ledger.SignOnAlias. The entries outlast the account, as a block does.
func aliasKey(id string) string { return externalKey("alias/", id) }

// SignOnAlias returns the NoteSignOn.ID that was last noted with an Object, or the Object of an ID, or "".
func (l *Ledger) SignOnAlias(id string) (string, error) {
	return query(l.view, func(d *delta) string { return orZero(load[string](d, inExternal, aliasKey(id))) })
}

func (c NoteSignOn) apply(d *delta) (*fax.Job, error) {
	if c.Object != "" {
		d.store(inExternal, aliasKey(c.Object), c.ID)
		d.store(inExternal, aliasKey(c.ID), c.Object)
	}
	if c.Directory != "" {
		d.store(inExternal, openedKey(c.ID), c.Directory)
	} else if r := d.externalAccount(fax.SourceOIDC, c.ID); r != nil && r.SignedOn < c.At {
		r.SignedOn = c.At
		d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	}
	return nil, nil
}

func (c EndAccess) apply(d *delta) (*fax.Job, error) {
	r := d.externalAccount(c.Source, c.ID)
	if r == nil || r.Account.External.Disabled || r.SignedOn > c.Since {
		return nil, nil
	}
	if c.Source == fax.SourceOIDC {
		r.Account.External.Disabled = true
		d.returnOpenFaxes(r.owner(), stamp{"", c.Node, c.At})
		d.state.seen.note(inExternal, nil, nil) // see Ledger.Absence
	}
	d.revokeLogins(r)
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	what := "sign-on-refused"
	if c.Expired {
		what = "sign-on-expired"
	}
	d.record(fax.Activity{At: c.At, Who: who("", c.Node), Node: c.Node, What: what, Object: r.Account.Name})
	return nil, nil
}

// OpenedBy returns the account of the given source that a person from OpenID Connect last signed on
// to, and the time of that sign-on if it is recorded. The account is nil if there is none.
func (l *Ledger) OpenedBy(id, source string) (a *fax.Account, at fax.Millis, err error) {
	err = inspect(l.view, func(d *delta) {
		if source == fax.SourceDirectory {
			id = *cmp.Or(load[string](d, inExternal, openedKey(id)), new(string))
		}
		if r := d.externalAccount(source, id); r != nil {
			a, at = &r.Account, r.SignedOn
		}
	})
	return a, at, err
}

// LastSignOn is an account from OpenID Connect, with the time of its last sign-on.
type LastSignOn struct {
	Account fax.Account
	At      fax.Millis
}

// NotSignedOnSince returns the enabled people from OpenID Connect who have not signed on
// after since. Earlier releases did not record sign-ons; unrecorded stands in for those.
func (l *Ledger) NotSignedOnSince(since, unrecorded fax.Millis) (absent []LastSignOn, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		err := each(st, inExternal, externalKey(fax.SourceOIDC, ""), func(name string) bool {
			r := load[accountRecord](d, inAccounts, fax.Fold(name))
			if r == nil || r.Account.External.Disabled {
				return true
			}
			if at := cmp.Or(r.SignedOn, max(unrecorded, r.Account.Created)); at <= since {
				absent = append(absent, LastSignOn{r.Account, at})
			}
			return true
		})
		return cmp.Or(err, d.fault)
	})
	return absent, err
}
