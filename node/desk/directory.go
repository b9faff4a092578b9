package desk

import (
	"context"
	"errors"
	"hash/crc32"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
)

// Directory is the LDAP directory. The kind of an error is NotFound for an unknown name, BadLogin,
// Expired or NotAllowed for a refusal, and Unavailable during an outage.
type Directory interface {
	// Verify checks a password, and returns the command that creates or updates the person's account.
	Verify(ctx context.Context, login, password string) (ledger.PutExternalAccount, error)
	// Identify returns the person whose password Verify would check.
	Identify(ctx context.Context, login string) (fax.External, error)
	// Lookup returns the enabled person who has exactly this login name or user principal name.
	Lookup(ctx context.Context, login string) (fax.External, error)
}

// errNotInDirectory means that the directory does not decide a login.
var errNotInDirectory = errors.New("the name is not in the directory")

// nameLocks serializes the directory logins of each name, so that guesses sent in parallel cannot
// bypass the rate limit. It also bounds the number of connections to the directory.
type nameLocks [64]chan struct{}

func newNameLocks() (locks nameLocks) {
	for i := range locks {
		locks[i] = make(chan struct{}, 1)
	}
	return locks
}

func (n *nameLocks) lock(ctx context.Context, name string) (unlock func(), err error) {
	slot := n[crc32.ChecksumIEEE([]byte(fax.Fold(name)))%uint32(len(n))]
	select {
	case slot <- struct{}{}:
		return func() { <-slot }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// authenticateInDirectory returns the account of the person whose directory login name and
// password are in l. The account may have another name.
func (d *Desk) authenticateInDirectory(ctx context.Context, l fax.Login) (fax.Account, error) {
	if d.cfg.Directory == nil {
		return fax.Account{}, errNotInDirectory
	}
	c, err := d.verifyInDirectory(ctx, &l)
	switch kind := fax.KindOf(err); {
	case err == nil:
	case kind == fax.NotFound:
		return fax.Account{}, errNotInDirectory
	case kind == fax.Unavailable:
		return d.authenticateOffline(ctx, l, err)
	case kind == fax.BadLogin:
		d.refused(l, "directory: "+err.Error())
		return fax.Account{}, errBadCredentials
	case kind == fax.Expired: // as BadLogin, because clients would offer to change the password here
		d.refused(l, err.Error())
		return fax.Account{}, fax.ErrDirectoryPassword
	case kind == fax.NotAllowed: // the password was correct
		d.refused(l, "directory: "+err.Error())
		return fax.Account{}, fax.ErrDirectoryForbids
	default:
		return fax.Account{}, err
	}
	a, err := d.admitExternal(ctx, c)
	if err != nil {
		d.refused(l, "directory: "+err.Error())
		return a, err
	}
	d.guesses.RightFrom(l.Account, l.Remote.Addr(), time.Now())
	if err := d.cachePassword(ctx, a, l.Password); err != nil {
		d.office.Log.Warn("cannot store a directory password's hash for logins during an outage", "account", a.Name, "err", err)
	}
	return a, nil
}

// namesPerson reports whether a typed name with a domain is that of a person in the directory, and
// so does not mean the local account that has its first part as its name.
func (d *Desk) namesPerson(ctx context.Context, l fax.Login) bool {
	if l.Typed == l.Account || d.cfg.Directory == nil {
		return false
	}
	p, err := d.cfg.Directory.Identify(ctx, l.Typed)
	return err == nil && fax.Fold(fax.AccountNameFor(p.Login)) != fax.Fold(l.Account)
}

// verifyInDirectory checks the name and password in l against the LDAP directory, subject to the
// rate limit on wrong passwords. It sets l.Account to the login name of the entry found, under which
// wrong passwords are counted whichever of the person's names was typed.
func (d *Desk) verifyInDirectory(ctx context.Context, l *fax.Login) (c ledger.PutExternalAccount, err error) {
	person, err := d.identify(ctx, *l)
	if err != nil {
		return c, err
	}
	l.Account = loginName(person.Login)
	if err := d.awaitTurn(ctx, *l, time.Now().Add(guesses.TurnTime)); err != nil {
		return c, err
	}
	unlock, err := d.directoryLogins.lock(ctx, l.Account)
	if err != nil {
		return c, err
	}
	defer unlock()
	limit := d.limit(*l)
	if err := limit.Check(); err != nil {
		return c, err
	}
	if c, err = d.cfg.Directory.Verify(ctx, l.Typed, l.Password); fax.KindOf(err) == fax.BadLogin {
		limit.Wrong()
	}
	return c, err
}

// identify returns the person whom the typed name in l means. A refusal counts as a wrong password.
func (d *Desk) identify(ctx context.Context, l fax.Login) (fax.External, error) {
	unlock, err := d.directoryLogins.lock(ctx, l.Account)
	if err != nil {
		return fax.External{}, err
	}
	defer unlock()
	person, err := d.cfg.Directory.Identify(ctx, l.Typed)
	if fax.KindOf(err) == fax.BadLogin {
		d.limit(l).Wrong()
	}
	return person, err
}

// offlineTime returns how long a cached directory password is valid.
func (d *Desk) offlineTime() (time.Duration, error) {
	stored, err := d.office.Ledger.Settings()
	return agreed.SignOnOffline.In(stored), err
}

// cachePassword stores the hash of a password that the directory has accepted, if the cluster's
// settings allow logins during an outage.
func (d *Desk) cachePassword(ctx context.Context, a fax.Account, password string) error {
	life, err := d.offlineTime()
	if err != nil || life == 0 || d.alone() {
		return err
	}
	hash, err := d.hashes.MakeUnchecked(ctx, password)
	if err == nil {
		_, err = d.office.Propose(ctx, ledger.CachePassword{Source: a.External.Source, ID: a.External.ID, Hash: hash, At: now()})
	}
	return err
}

// authenticateOffline checks l against the account's cached password while the directory is
// unreachable. All refusals look the same, so that they do not reveal which accounts exist.
func (d *Desk) authenticateOffline(ctx context.Context, l fax.Login, outage error) (fax.Account, error) {
	life, err := d.offlineTime()
	if err != nil {
		return fax.Account{}, err
	}
	if life > 0 {
		a, hash, err := d.cachedAccount(l.Typed)
		if err != nil || !a.From(fax.SourceDirectory) || time.Since(a.PasswordSet.Time()) >= life {
			hash = "" // never matches
		}
		right, err := d.hashes.Check(ctx, hash, l.Password, d.limit(l))
		if err != nil {
			return fax.Account{}, err
		}
		if right {
			d.guesses.RightFrom(l.Account, l.Remote.Addr(), time.Now())
			d.office.Note(fax.Activity{At: now(), Who: a.Name, Node: d.office.Node, What: "cached-password", Detail: "the directory is unreachable"})
			return a, nil
		}
	}
	d.refused(l, "directory: "+outage.Error())
	return fax.Account{}, fax.Errorf(fax.Unavailable, "the password cannot be checked because the directory is unreachable; retry later, or ask your administrator")
}

// cachedAccount finds the enabled directory account for a typed name while the directory is
// unreachable, and returns it with its cached password hash. Like the directory, it tries login
// names first, then account names, then mail addresses. The ledger has no domains, so it finally
// ignores the typed one.
func (d *Desk) cachedAccount(name string) (a fax.Account, hash string, err error) {
	all, err := d.office.Ledger.Accounts()
	if err != nil {
		return a, "", err
	}
	all = slices.DeleteFunc(all, func(a fax.Account) bool { return !a.From(fax.SourceDirectory) || a.Disabled() })
	is := func(other string) bool { return fax.Fold(other) == fax.Fold(name) }
	for _, matches := range []func(fax.Account) bool{
		func(a fax.Account) bool { return is(a.External.Login) },
		func(a fax.Account) bool { return is(a.Name) },
		func(a fax.Account) bool { return is(a.External.Mail) },
		func(a fax.Account) bool { return fax.Fold(a.External.Login) == fax.Fold(fax.ShortLogin(name)) },
	} {
		if i := slices.IndexFunc(all, matches); i >= 0 {
			if slices.ContainsFunc(all[i+1:], matches) {
				break
			}
			return d.office.Ledger.Account(all[i].Name)
		}
	}
	return a, "", errNotInDirectory
}
