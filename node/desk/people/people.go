// Package people manages accounts and their rights, groups, departments, passwords and API
// tokens.
package people

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/books"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

var wrongOldPassword = fax.DeclareMessage("wrong-old-password", "the old password was wrong")

// Config holds the dependencies of People.
type Config struct {
	Hashes  passwords.Hasher
	Guesses *guesses.Guesses
	Books   *books.All
}

// People provides the account operations for one caller.
type People struct {
	access.Person
	cfg *Config
}

// For returns the account, group and department operations, authorized as user p.
func (c *Config) For(p access.Person) People { return People{p, c} }

// AddAccount creates an account. If the caller is a script, password is ignored and the
// account has none until an administrator sets it.
func (p People) AddAccount(ctx context.Context, name, password string, rights fax.Rights) error {
	return p.AddPerson(ctx, fax.NewAccount{Name: name, Password: password, Rights: rights})
}

// AddAccountWithTemporaryPassword is like AddAccount, but the user must change the password at
// the first login.
func (p People) AddAccountWithTemporaryPassword(ctx context.Context, name, password string, rights fax.Rights) error {
	return p.AddPerson(ctx, fax.NewAccount{Name: name, Password: password, Rights: rights, MustChange: true})
}

// AddPerson is like AddAccount, and also sets the full name, departments and mail address. A helpdesk
// must name some of its departments, unless it has only one.
func (p People) AddPerson(ctx context.Context, a fax.NewAccount) error {
	a.Name, a.FullName, a.Departments = naming.Composed(a.Name), naming.Composed(strings.TrimSpace(a.FullName)), naming.All(a.Departments)
	m, err := p.currentManager(ctx)
	if err == nil && m.isHelpdesk() {
		a, err = m.restrict(a)
	}
	if err := cmp.Or(err, naming.CheckNew("account", a.Name), fax.CheckFullName(a.FullName), checkGrant(m.Account, 0, a.Rights)); err != nil {
		return err
	}
	mail := fax.MailAccount{Account: a.Name, Address: a.Mail, Notify: []string{fax.MailReceived, fax.MailFailed}, Link: true}
	if a.Mail != "" {
		if err := p.checkNewMail(m.Account, mail); err != nil {
			return fax.InField("mail", err)
		}
	}
	hash := passwords.None()
	if m.Key == "" {
		if hash, err = p.cfg.Hashes.New(ctx, p.Ledger, a.Name, a.Password, false); err != nil {
			return fax.InField("password", err)
		}
	}
	added := fax.Account{Name: a.Name, FullName: a.FullName, Rights: a.Rights, Created: access.Now(), Distinct: true}
	add := ledger.AddAccount{Account: added, Hash: hash, Must: a.MustChange, By: m.By(), Node: p.Node}
	if len(a.Departments) > 0 {
		_, err = p.Propose(ctx, ledger.AddMember{Add: add, Departments: a.Departments})
	} else {
		_, err = p.Propose(ctx, add)
	}
	if err == nil && a.Mail != "" {
		_, err = p.Propose(ctx, ledger.PutMailAccount{Mail: mail, By: m.By(), Node: p.Node, At: added.Created})
	}
	return err
}

// SetPassword changes the caller's password, which needs the old one, or lets an
// administrator set another account's, which revokes its API tokens. All sessions of the
// account end, including the calling one.
func (p People) SetPassword(ctx context.Context, name, old, password string) error {
	if _, err := p.Freshen(ctx, "password change"); err != nil {
		return err
	}
	a, err := p.Who(0)
	if err != nil {
		return err
	}
	name = naming.Composed(name)
	own := fax.Fold(name) == fax.Fold(a.Name)
	if own {
		if err := p.checkOld(ctx, a, old); err != nil {
			return err
		}
	} else if !a.Rights.Has(fax.MayAdminister) {
		return fax.Errorf(fax.NotAllowed, "only an administrator may set another account's password")
	}
	hash, err := p.cfg.Hashes.New(ctx, p.Ledger, name, password, own)
	if err != nil {
		return err
	}
	_, err = p.Propose(ctx, ledger.SetPassword{
		Name:   name,
		Hash:   hash,
		Tokens: !own,
		Notify: !own,
		By:     a.By(),
		Node:   p.Node,
		At:     access.Now(),
	})
	return err
}

// checkOld verifies the old password with the same rate limit as a login, so that an
// unattended session cannot be used for guessing.
func (p People) checkOld(ctx context.Context, a fax.Account, old string) error {
	if err := a.CheckOwnsPassword(); err != nil {
		return err
	}
	key := guesses.AccountKey(a.Name)
	l := passwords.Limit{
		Wait:  func() time.Duration { return p.cfg.Guesses.BlockedKey(key, time.Now()) },
		Wrong: func() { p.cfg.Guesses.AddKey(key, time.Now()) },
	}
	if err := l.Check(); err != nil {
		return err
	}
	_, hash, err := p.Ledger.Account(a.Name)
	if err != nil {
		return err
	}
	right, err := p.cfg.Hashes.Check(ctx, hash, old, l)
	if err != nil {
		return err
	}
	if !right {
		p.Note(fax.Activity{At: access.Now(), Who: a.Name, Node: p.Node, What: "password-refused", Object: a.Name, DetailCode: wrongOldPassword.With()})
		return fax.Errorf(fax.NotAllowed, "the old password is wrong")
	}
	return nil
}

// SetRights replaces an account's rights.
func (p People) SetRights(ctx context.Context, name string, rights fax.Rights) error {
	check := func(a fax.Account) error {
		has, err := p.rightsOf(naming.Composed(name))
		return errors.Join(err, checkGrant(a, has, rights))
	}
	return p.AdministerIf(ctx, check, func(by string, at fax.Millis) ledger.Command {
		return ledger.SetRights{Name: naming.Composed(name), Rights: rights, By: by, Node: p.Node, At: at}
	})
}

// SetFullName sets the full name of an account's person, or removes it if fullName is "".
func (p People) SetFullName(ctx context.Context, name, fullName string) error {
	fullName = naming.Composed(strings.TrimSpace(fullName))
	return p.AdministerIf(ctx, func(fax.Account) error {
		return fax.CheckFullName(fullName)
	}, func(by string, at fax.Millis) ledger.Command {
		return ledger.SetFullName{Name: naming.Composed(name), FullName: fullName, By: by, Node: p.Node, At: at}
	})
}

// Accounts lists all accounts. A helpdesk gets the members of its departments.
func (p People) Accounts(_ context.Context) ([]fax.Account, error) {
	if m, err := p.manager(); err != nil {
		return nil, err
	} else if m.isHelpdesk() {
		return p.managedAccounts(m, "")
	}
	return p.Ledger.Accounts()
}

// AccountsAfter is like Accounts, but lists at most limit accounts that sort after name.
func (p People) AccountsAfter(_ context.Context, name string, limit int) ([]fax.Account, error) {
	if m, err := p.manager(); err != nil {
		return nil, err
	} else if m.isHelpdesk() {
		accounts, err := p.managedAccounts(m, naming.Composed(name))
		return accounts[:min(len(accounts), limit)], err
	}
	return p.Ledger.AccountsAfter(naming.Composed(name), limit)
}
