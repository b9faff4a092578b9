package ledger

import (
	"bytes"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Routing rules name mail addresses, not accounts. The functions here connect the two, so that a
// rule does not keep mailing faxes to a leaver.

// addressesOf returns all mail addresses that are known to be an account's.
func (d *delta) addressesOf(r *accountRecord) []string {
	addresses := slices.Clone(r.FormerMail)
	if m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(r.Account.Name)); m != nil {
		addresses = append(append(addresses, m.Address), m.Senders...)
	}
	if e := r.Account.External; e != nil && e.Mail != "" {
		addresses = append(addresses, e.Mail)
	}
	return addresses
}

// accountsWith returns the accounts that have a mail address, possibly more than once.
func (d *delta) accountsWith(address string) (found []*accountRecord) {
	lower := []byte(strings.ToLower(address))
	for _, in := range []bucket{inAccounts, inMailAccounts} {
		c := d.state.cursor(in)
		for name, value := c.Seek(nil); name != nil; name, value = c.Next() {
			if !bytes.Contains(bytes.ToLower(value), lower) { // avoids decoding every record
				continue
			}
			if r := load[accountRecord](d, inAccounts, string(name)); r != nil && fax.Names(d.addressesOf(r), address) {
				found = append(found, r)
			}
		}
	}
	return found
}

// ownAddresses returns the mail addresses of r, which may be nil, that no other enabled account has.
func (d *delta) ownAddresses(r *accountRecord) []string {
	if r == nil {
		return nil
	}
	return slices.DeleteFunc(d.addressesOf(r), func(address string) bool {
		return slices.ContainsFunc(d.accountsWith(address), func(o *accountRecord) bool { return o.name() != r.name() && !o.Account.Disabled() })
	})
}

// receivingAddress returns the address at which r, which may be nil, gets mail, or "".
func (d *delta) receivingAddress(r *accountRecord) string {
	if m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(r.name())); m != nil {
		return m.Address
	}
	if r == nil || r.Account.External == nil {
		return ""
	}
	if address := r.Account.External.Mail; fax.CheckMailAddress(address) == nil && !d.has(inMailSenders, strings.ToLower(address)) {
		return address
	}
	return ""
}

// retireMailAccount removes an account's mail settings, but keeps its addresses in FormerMail.
func (d *delta) retireMailAccount(name string) {
	if r := load[accountRecord](d, inAccounts, fax.Fold(name)); r != nil {
		r.FormerMail = slices.Compact(slices.Sorted(slices.Values(d.addressesOf(r))))
		d.store(inAccounts, fax.Fold(name), *r)
	}
	d.dropMailAccount(name)
}

// removeAddressesFromRules removes the own addresses of a disabled account from all routing rules.
// Mail to them would resume once the account is gone.
func (d *delta) removeAddressesFromRules(leaver *accountRecord) {
	addresses := d.ownAddresses(leaver)
	for _, r := range all[routingRecord](d, inRouting) {
		if rest := replaced(r.Mail, func(address string) bool { return fax.Names(addresses, address) }, ""); len(rest) < len(r.Mail) {
			r.Mail, r.LinkOnly = rest, r.LinkOnly && len(rest) > 0
			d.store(inRouting, fax.Fold(r.Name), r)
		}
	}
}

// removedAddressKey returns the key, in the meta bucket, that marks the address of a removed account.
func removedAddressKey(address string) string {
	return "left\x00" + derivedID(strings.ToLower(address))
}

// endRulesAndAddresses rewrites the rules of an account that is being removed, and marks its addresses. The marks
// stop the mail that is queued already, or that a cut-off site routes by the former rules.
func (d *delta) endRulesAndAddresses(r *accountRecord, s stamp) error {
	for _, ref := range d.leaver(Offboard{Name: r.name(), By: s.by, Node: s.node, At: s.at}).rules() {
		if err := ref.dispose(nil); err != nil {
			return err
		}
	}
	for _, address := range d.ownAddresses(r) {
		d.mark(inMeta, removedAddressKey(address))
	}
	return nil
}

// readmitAddresses lets addresses get mail again, because an administrator has confirmed them since their account was removed.
func (d *delta) readmitAddresses(addresses ...string) {
	for _, address := range addresses {
		if key := removedAddressKey(address); d.has(inMeta, key) {
			d.delete(inMeta, key)
		}
	}
}

// LeaversAddress reports whether a mail address belongs to a disabled or removed account, and to no enabled one.
func (l *Ledger) LeaversAddress(address string) (left bool, err error) {
	err = inspect(l.view, func(d *delta) {
		accounts := d.accountsWith(address)
		known := len(accounts) > 0 || d.has(inMeta, removedAddressKey(address))
		left = known && !slices.ContainsFunc(accounts, func(r *accountRecord) bool { return !r.Account.Disabled() })
	})
	return left, err
}
