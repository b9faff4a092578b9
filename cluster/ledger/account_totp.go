package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// TOTPGroupsSetting is the cluster setting that lists, separated by commas, the groups whose members
// need a second factor. The value TOTPEverybody stands for all accounts.
const (
	TOTPGroupsSetting = "totp-groups"
	TOTPEverybody     = "*"
)

// Commands for the second factor. Epoch is that of the account when its password was verified.
type (
	// SetTOTP gives an account a second factor, or replaces it, and ends the account's sessions.
	SetTOTP struct {
		Name  string     `msgpack:"n"`
		Epoch uint64     `msgpack:"e"`
		TOTP  TOTP       `msgpack:"f"`
		Node  string     `msgpack:"d"`
		At    fax.Millis `msgpack:"t"`
	}
	// DropTOTP removes an account's second factor and ends the account's sessions.
	DropTOTP struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// TryCode counts an attempt to enter a one-time code; see TOTP.Try. It must be committed before
	// the code is verified, so that parallel attempts at many nodes cannot exceed the limit.
	TryCode struct {
		Name string     `msgpack:"n"`
		At   fax.Millis `msgpack:"t"`
	}
	// UseCode consumes the time step of a verified one-time code, or else a recovery code.
	UseCode struct {
		Name     string     `msgpack:"n"`
		Epoch    uint64     `msgpack:"e"`
		Step     int64      `msgpack:"s,omitempty"`
		Recovery string     `msgpack:"r,omitempty"` // hash
		Node     string     `msgpack:"d"`
		At       fax.Millis `msgpack:"t"`
	}
)

// TOTP is the state of an account's second factor.
type TOTP struct {
	Secret   []byte     `msgpack:"k"`
	Recovery []string   `msgpack:"r,omitempty"` // hashes of the unused recovery codes
	Step     int64      `msgpack:"s"`           // time step of the last accepted code
	Attempts int        `msgpack:"a,omitempty"` // since the last accepted code
	Tried    fax.Millis `msgpack:"t,omitempty"` // time of the last attempt
}

// After freeAttempts wrong codes, each attempt must wait twice as long as the one before.
const (
	freeAttempts = 5
	firstDelay   = 30 * time.Second
	maxDoublings = 7 // 64 minutes
)

// Try counts an attempt to enter a one-time code. It returns a Busy error if the attempt comes too
// soon after earlier wrong codes.
func (f *TOTP) Try(at fax.Millis) error {
	if f.Attempts >= freeAttempts {
		delay := firstDelay << min(f.Attempts-freeAttempts, maxDoublings)
		if wait := f.Tried.Time().Add(delay).Sub(at.Time()); wait > 0 {
			return fax.Errorf(fax.Busy, "too many wrong codes; try again in %s, or use a recovery code", wait.Truncate(time.Second)+time.Second)
		}
	}
	f.Attempts, f.Tried = f.Attempts+1, at
	return nil
}

// Use consumes the time step of a correct code, and all earlier steps.
func (f *TOTP) Use(step int64) error {
	if step <= f.Step {
		return fax.Errorf(fax.CodeRequired, "this code has already been used; wait for the next one")
	}
	f.Step, f.Attempts = step, 0
	return nil
}

var errAccountChanged = fax.Errorf(fax.Conflict, "the account was changed during the login; log in again")

func (c SetTOTP) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Name)
	switch {
	case err != nil:
		return nil, err
	case r.Account.Visitor:
		return nil, errVisitor(r.Account.Name)
	case r.Account.Epoch != c.Epoch:
		return nil, errAccountChanged
	}
	d.replaceTOTP(r, &c.TOTP)
	d.record(fax.Activity{At: c.At, Who: r.Account.Name, Node: c.Node, What: "set-totp", Object: r.Account.Name})
	return nil, nil
}

func (c DropTOTP) apply(d *delta) (*fax.Job, error) {
	r, err := d.accountWithTOTP(c.Name)
	if err != nil {
		return nil, err
	}
	d.replaceTOTP(r, nil)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-totp", Object: r.Account.Name})
	return nil, nil
}

// replaceTOTP stores a second factor and ends the account's sessions. Every valid session of an
// account with a second factor has therefore presented that factor.
func (d *delta) replaceTOTP(r *accountRecord, f *TOTP) {
	r.TOTP, r.NeedsTOTP, r.Account.Epoch = f, false, d.index
	for _, s := range d.seats(r.Account.Name) {
		d.dropSeat(s)
	}
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
}

func (c TryCode) apply(d *delta) (*fax.Job, error) {
	r, err := d.accountWithTOTP(c.Name)
	if err != nil {
		return nil, err
	}
	if err := r.TOTP.Try(c.At); err != nil {
		return nil, err
	}
	d.store(inAccounts, fax.Fold(c.Name), *r)
	return nil, nil
}

func (c UseCode) apply(d *delta) (*fax.Job, error) {
	r, err := d.accountWithTOTP(c.Name)
	if err != nil {
		return nil, err
	}
	switch i := slices.Index(r.TOTP.Recovery, c.Recovery); {
	case r.Account.Epoch != c.Epoch:
		return nil, errAccountChanged
	case c.Recovery == "":
		if err := r.TOTP.Use(c.Step); err != nil {
			return nil, err
		}
	case i < 0:
		return nil, fax.Errorf(fax.CodeRequired, "this recovery code has already been used; enter another one")
	default:
		r.TOTP.Recovery, r.TOTP.Attempts = slices.Delete(r.TOTP.Recovery, i, i+1), 0
		d.record(fax.Activity{At: c.At, Who: r.Account.Name, Node: c.Node, What: "use-recovery-code", Object: r.Account.Name, Detail: fmt.Sprintf("%d left", len(r.TOTP.Recovery))})
	}
	d.store(inAccounts, fax.Fold(c.Name), *r)
	return nil, nil
}

func (d *delta) accountWithTOTP(name string) (*accountRecord, error) {
	r, err := d.account(name)
	if err == nil && r.TOTP == nil {
		return nil, fax.Errorf(fax.Conflict, "the account %s has no second factor", r.Account.Name)
	}
	return r, err
}

// describeTOTP fills in the fields of a that describe the second factor. The groups and rights of a
// must already be set.
func (d *delta) describeTOTP(a *fax.Account, r *accountRecord) {
	if r.TOTP != nil {
		a.TOTP, a.RecoveryCodes = true, len(r.TOTP.Recovery)
	}
	a.TOTPRequired = d.requiresTOTP(*a) || r.NeedsTOTP && !a.From(fax.SourceOIDC)
}

func (d *delta) requiresTOTP(a fax.Account) bool {
	s := load[fax.ClusterSetting](d, inSettings, TOTPGroupsSetting)
	return s != nil && !a.Visitor && !a.From(fax.SourceOIDC) &&
		slices.ContainsFunc(strings.Split(s.Value, ","), func(group string) bool { return countsAsMember(a, group) })
}

// countsAsMember reports whether an account is covered when a group must use a second factor. A
// built-in group also covers non-members that hold its rights, such as the first administrator.
func countsAsMember(a fax.Account, group string) bool {
	if g, ok := fax.StandingGroup(group); ok {
		return a.Rights.Has(g.Rights) || (a.Rights & g.Rights).Has(fax.MayAdminister)
	}
	return group == TOTPEverybody || slices.ContainsFunc(a.Groups, func(name string) bool { return fax.Fold(name) == fax.Fold(group) })
}

// TOTP returns an account's second factor. The error is Conflict if the account has none.
func (l *Ledger) TOTP(account string) (f TOTP, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		r, err := d.accountWithTOTP(account)
		if d.fault != nil {
			return d.fault
		}
		if err == nil {
			f = *r.TOTP
		}
		return err
	})
	return f, err
}

// ExemptedFromTOTP returns an account that needs a second factor now but would not after c, or "" if
// there is none. Losing the right to administer does not count as an exemption. Nothing is changed.
func (l *Ledger) ExemptedFromTOTP(c Command) (account string, err error) {
	err = l.view(func(st state) error {
		before, after := newDelta(st, 0), newDelta(st, ^uint64(0))
		names := before.regrouped(c)
		if len(names) == 0 || !before.has(inSettings, TOTPGroupsSetting) {
			return before.fault
		}
		if _, err := c.apply(after); err != nil { // reported when c is proposed
			return after.fault
		}
		for _, name := range names {
			old, changed := load[accountRecord](before, inAccounts, name), load[accountRecord](after, inAccounts, name)
			if old == nil || changed == nil {
				continue
			}
			was, is := before.enabledAccount(old), after.enabledAccount(changed)
			was.Rights &^= fax.MayAdminister &^ is.Rights
			if before.requiresTOTP(was) && !after.requiresTOTP(is) {
				account = was.Name
				break
			}
		}
		return cmp.Or(before.fault, after.fault)
	})
	return account, err
}

// enabledAccount is like publicAccount, but a disabled account has the rights that it would regain.
func (d *delta) enabledAccount(r *accountRecord) fax.Account {
	a := d.publicAccount(r)
	a.Rights = d.rights(r)
	return a
}

// regrouped returns the folded names of the accounts whose groups or rights c may change.
func (d *delta) regrouped(c Command) []string {
	var group string
	switch c := c.(type) {
	case SetGroups:
		return []string{fax.Fold(c.Name)}
	case SetRights:
		return []string{fax.Fold(c.Name)}
	case PutGroup:
		group = c.Group.Name
	case DropGroup:
		group = c.Name
	default:
		return nil
	}
	g := load[groupRecord](d, inGroups, fax.Fold(group))
	if g == nil {
		return nil
	}
	return slices.Collect(d.accountsUnder([]string{groupPrefix(groupRef{g.Group.Name, g.Born})}))
}
