package ledger

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// BlockAccount blocks or unblocks an account. Blocking revokes its sessions and API tokens, holds its
// pending faxes, and returns its departments' faxes. Nothing that an identity provider reports lifts a block.
type BlockAccount struct {
	Name    string     `msgpack:"n"`
	Blocked bool       `msgpack:"k"`
	By      string     `msgpack:"b"`
	Node    string     `msgpack:"d"`
	At      fax.Millis `msgpack:"t"`
}

func (c BlockAccount) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Name)
	if err == nil && c.Blocked { // also if it was blocked before Revision7
		d.returnOpenFaxes(r.owner(), stamp{c.By, c.Node, c.At})
	}
	if err != nil || r.Account.Blocked == c.Blocked {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	what := "unblock-account"
	if c.Blocked {
		if err := d.keepAdministrator(d.rights(r), 0, r.Account.Name); err != nil {
			return nil, err
		}
		what = "block-account"
		d.holdJobsOf(r, ownerBlocked, c.By, c.Node, c.At)
	}
	d.setBlocked(r, c.Blocked)
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: what, Object: r.Account.Name})
	if !c.Blocked {
		d.resumeCover(r.owner(), stamp{c.By, c.Node, c.At})
		return nil, d.releaseRuleMail(stamp{c.By, c.Node, c.At})
	}
	return nil, nil
}

// setBlocked changes whether an account is blocked. The caller stores r.
func (d *delta) setBlocked(r *accountRecord, blocked bool) {
	r.Account.Blocked = blocked
	if blocked {
		d.revokeLogins(r)
		if r.Account.External != nil {
			r.Hash, r.Password = "", password{} // the cached password
		}
	} else {
		r.FormerMail = nil
	}
	d.state.seen.note(inExternal, nil, nil) // see Ledger.Absence
}

// blockedPersonKey returns the key that marks a person whose account was removed while it was
// blocked. No identity provider has a slash in its name.
func blockedPersonKey(e *fax.External) string { return externalKey("blocked/"+e.Source, e.ID) }

// bequeathBlock keeps the block of an external account that is being removed, because the
// identity provider would create the account again.
func (d *delta) bequeathBlock(r *accountRecord) {
	if r.Account.Blocked && r.Account.External != nil {
		d.mark(inExternal, blockedPersonKey(r.Account.External))
	}
}

// inheritBlock blocks an external account if its person's previous account was removed while it
// was blocked. The caller stores r.
func (d *delta) inheritBlock(r *accountRecord) {
	if key := blockedPersonKey(r.Account.External); d.has(inExternal, key) {
		d.delete(inExternal, key)
		d.setBlocked(r, true)
	}
}
