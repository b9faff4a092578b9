package ledger

import (
	"cmp"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands with which an administrator decides who manages an existing account. The account keeps
// its name, faxes, second factor and everything that an administrator has granted it.
type (
	// LinkAccount hands an account over to a person at an identity provider. It erases the
	// account's password and ends its sessions. An earlier link is removed as by UnlinkAccount.
	LinkAccount struct {
		Link fax.AccountLink `msgpack:"l"`
		By   string          `msgpack:"b"`
		Node string          `msgpack:"d"`
		At   fax.Millis      `msgpack:"t"`
	}
	// UnlinkAccount makes an external account a local one without a password. It revokes the
	// account's sessions, second factor, API tokens and printer address, and the memberships from the provider.
	// After PrepareLink, it only cancels that.
	UnlinkAccount struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

func (c LinkAccount) apply(d *delta) (*fax.Job, error) {
	p := c.Link.Person
	r, err := d.linkableAccount(c.Link.Account)
	if err = cmp.Or(err, p.Check()); err != nil {
		return nil, err
	}
	if r.SignOnLogin != "" {
		d.cancelPreparedLink(r)
		d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	}
	if other := d.externalAccount(p.Source, p.ID); other != nil {
		if other.owner().is(r.owner()) {
			return nil, nil
		}
		if other.Account.Name != c.Link.Replaces {
			return nil, fax.Errorf(fax.Conflict, "%s now has the account %q; review the link again", p.Login, other.Account.Name)
		}
		if _, err := (DropAccount{Name: other.Account.Name, By: c.By, Node: c.Node, At: c.At}).apply(d); err != nil {
			return nil, err
		}
	}
	if r.Account.External != nil {
		d.unlink(r, stamp{c.By, c.Node, c.At})
	}
	d.endSessions(r)
	d.removeSignature(r.owner(), c.By, c.Node, c.At)
	r.Hash, r.Password = "", password{}
	r.Account.External, r.Sync = &fax.External{Source: p.Source, ID: p.ID}, &externalState{}
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	d.store(inExternal, externalKey(p.Source, p.ID), r.Account.Name)
	detail := fmt.Sprintf("to %s in %s, id %s", p.Login, p.Source, p.ID)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "link-account", Object: r.Account.Name, Detail: clip(detail, maxDetail)})
	return PutExternalAccount{Person: p, Node: c.Node, At: c.At}.apply(d)
}

// linkableAccount returns the named account, unless it is a visitor or the last local administrator.
func (d *delta) linkableAccount(name string) (*accountRecord, error) {
	r, err := d.account(name)
	if err != nil {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	if r.Account.Program {
		return nil, errProgram(r.Account.Name)
	}
	if d.keepAdministrator(d.rights(r), 0, name) != nil {
		return nil, fax.Errorf(fax.Conflict, "%q is the last local administrator, who must be able to log in without the directory; make another local administrator first", r.Account.Name)
	}
	return r, nil
}

func (c UnlinkAccount) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Name)
	if err != nil {
		return nil, err
	}
	if r.SignOnLogin != "" {
		return PrepareLink{Link: fax.AccountLink{Account: c.Name}, By: c.By, Node: c.Node, At: c.At}.apply(d)
	}
	e := r.Account.External
	if e == nil {
		return nil, fax.Errorf(fax.Conflict, "%q is already a local account", r.Account.Name)
	}
	d.unlink(r, stamp{c.By, c.Node, c.At})
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "unlink-account", Object: r.Account.Name, Detail: fmt.Sprintf("from %s in %s", e.Login, e.Source)})
	return nil, nil
}

// unlink detaches an account from its identity provider and revokes the logins and memberships
// of the person who was linked to it. The caller must store r.
func (d *delta) unlink(r *accountRecord, s stamp) {
	e := r.Account.External
	d.revokeLogins(r)
	d.dropPrinterSecret(r.Account.Name)
	d.dropSignature(r.owner())
	if d.usesRevision10() {
		r.TOTP = nil
	}
	if m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(r.Account.Name)); m != nil && m.Address == e.Mail {
		d.dropMailAccount(r.Account.Name)
	}
	d.grantGroups(r, nil)
	d.grantDepartments(r, fax.Grants{}, s)
	d.delete(inExternal, externalKey(e.Source, e.ID))
	r.Account.External, r.Sync, r.Hash, r.Password = nil, nil, "", password{}
}

// PreviewLink describes the effect of linking an account to a person, or returns the reason why
// the account cannot be linked.
func (l *Ledger) PreviewLink(account string, person fax.External) (link fax.AccountLink, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		r, err := d.linkableAccount(account)
		if err != nil {
			return cmp.Or(d.fault, err)
		}
		link = fax.AccountLink{Account: r.Account.Name, Person: person}
		if other := d.externalAccount(person.Source, person.ID); other != nil && !other.owner().is(r.owner()) {
			link.Replaces = other.Account.Name
		}
		return d.fault
	})
	return link, err
}
