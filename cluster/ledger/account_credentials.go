package ledger

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ExpireCredentials follows the theft of a ledger. It ends the sessions of all accounts except visitors and
// applications. Local accounts must then choose a new password, and those that had a second factor must set up another.
type ExpireCredentials struct {
	Tokens bool       `msgpack:"k,omitempty"` // also apply RevokeTokens
	By     string     `msgpack:"b"`
	Node   string     `msgpack:"d"`
	At     fax.Millis `msgpack:"t"`
}

func (c ExpireCredentials) apply(d *delta) (*fax.Job, error) {
	var n CredentialCounts
	ended := map[string]bool{}
	for _, r := range all[accountRecord](d, inAccounts) {
		if r.Account.Visitor || r.Account.Program {
			continue
		}
		n.add(&r)
		if r.Account.External == nil {
			r.Password.Must, r.Password.Exposed = true, true
		}
		if r.TOTP != nil {
			r.TOTP, r.NeedsTOTP = nil, true
		}
		r.Account.Epoch = d.index
		d.store(inAccounts, fax.Fold(r.Account.Name), r)
		ended[r.Account.Name] = true
	}
	for _, s := range all[Seat](d, inSeats) { // d.seats for each account would take quadratic time
		if ended[s.Account] {
			d.dropSeat(s)
		}
	}
	detail := fmt.Sprintf("%d passwords, %d second factors", n.Passwords, n.Factors)
	d.record(stamp{c.By, c.Node, c.At}.entry("expire-passwords", "", detail))
	if c.Tokens {
		return RevokeTokens{Node: c.Node, At: c.At}.apply(d)
	}
	return nil, nil
}

// PasswordExposed reports whether an account still has the password that it had at ExpireCredentials.
func (l *Ledger) PasswordExposed(account string) (bool, error) {
	r, err := read[accountRecord](l, inAccounts, fax.Fold(account), "account", account)
	return r.Password.Exposed, err
}

// CredentialCounts counts the credentials of accounts.
type CredentialCounts struct {
	Passwords       int // of local accounts
	CachedPasswords int // of directory accounts
	Factors         int
	Printers        int // personal printer addresses
	APITokens       int
}

func (n *CredentialCounts) add(r *accountRecord) {
	switch a := r.Account; {
	case a.Visitor || a.Program:
	case a.External == nil:
		n.Passwords++
	case r.Hash != "":
		n.CachedPasswords++
	}
	if r.TOTP != nil {
		n.Factors++
	}
}

// CountCredentials counts the credentials of all accounts. It reads every account.
func (l *Ledger) CountCredentials() (CredentialCounts, error) {
	return query(l.view, func(d *delta) (n CredentialCounts) {
		for _, r := range all[accountRecord](d, inAccounts) {
			n.add(&r)
		}
		n.Printers, n.APITokens = d.size(inPrinters, printerOwnerKey("")), d.size(inAPITokens, "")
		return n
	})
}
