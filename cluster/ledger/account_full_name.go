package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// SetFullName sets the full name of an account's person, or removes it if FullName is empty.
type SetFullName struct {
	Name     string     `msgpack:"n"`
	FullName string     `msgpack:"f"`
	By       string     `msgpack:"b"`
	Node     string     `msgpack:"d"`
	At       fax.Millis `msgpack:"t"`
}

func (c SetFullName) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckFullName(c.FullName); err != nil {
		return nil, err
	}
	r, err := d.account(c.Name)
	if err != nil || r.Account.PersonName() == c.FullName {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	if e := r.Account.External; e != nil && e.FullName != "" {
		return nil, fax.Errorf(fax.Conflict, "the full name of %q comes from the identity provider; change it there", r.Account.Name)
	}
	r.Account.FullName = c.FullName
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-full-name", Object: r.Account.Name, Detail: c.FullName})
	return nil, nil
}
