package ledger

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SetPasswordRules sets the password policy. The maximum age also applies to existing
// passwords; the minimum length applies from their next change.
type SetPasswordRules struct {
	Rules fax.PasswordRules `msgpack:"r"`
	By    string            `msgpack:"b"`
	Node  string            `msgpack:"d"`
	At    fax.Millis        `msgpack:"t"`
}

func (c SetPasswordRules) apply(d *delta) (*fax.Job, error) {
	if err := c.Rules.Check(); err != nil {
		return nil, err
	}
	old := d.passwordRules()
	if old == c.Rules {
		return nil, nil
	}
	d.store(inMeta, keyPasswordRules, c.Rules)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-password-rules",
		Detail: describeRules(old) + " -> " + describeRules(c.Rules)})
	return nil, nil
}

func describeRules(r fax.PasswordRules) string {
	return fmt.Sprintf("at least %d characters, %d days, %d previous", max(r.MinLength, fax.MinPassword), r.MaxAge, r.Previous)
}

func (d *delta) passwordRules() (r fax.PasswordRules) {
	if stored := load[fax.PasswordRules](d, inMeta, keyPasswordRules); stored != nil {
		r = *stored
	}
	return r
}

// password holds an account's password metadata.
type password struct {
	Set      fax.Millis `msgpack:"s,omitempty"`
	Must     bool       `msgpack:"m,omitempty"` // must be changed at the next login
	Previous []string   `msgpack:"p,omitempty"` // PHC strings of earlier passwords, newest first
	Exposed  bool       `msgpack:"x,omitempty"` // see ExpireCredentials
}

// setPassword replaces an account's password and keeps up to fax.MaxPrevious earlier
// hashes.
func (d *delta) setPassword(r *accountRecord, hash string, mustChange bool, at fax.Millis) {
	r.Password.Previous = append([]string{r.Hash}, r.Password.Previous...)
	r.Password.Previous = r.Password.Previous[:min(len(r.Password.Previous), fax.MaxPrevious)]
	r.Password.Set, r.Password.Must, r.Password.Exposed = at, mustChange, false
	r.Hash, r.Account.Epoch = hash, d.index
}

// PasswordRules returns the password policy.
func (l *Ledger) PasswordRules() (r fax.PasswordRules, err error) {
	return query(l.view, (*delta).passwordRules)
}

// PreviousPasswords returns the hashes (PHC strings) of an account's current password and
// of up to count earlier ones, newest first. The error is NotFound for an unknown account.
func (l *Ledger) PreviousPasswords(account string, count int) ([]string, error) {
	r, err := read[accountRecord](l, inAccounts, fax.Fold(account), "account", account)
	return append([]string{r.Hash}, r.Password.Previous[:min(count, len(r.Password.Previous))]...), err
}
