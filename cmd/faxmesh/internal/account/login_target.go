package account

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os/user"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// resolve sets the account and server to log in to by parsing arg as ACCOUNT@HOST. Missing
// parts come from the settings or the last login.
func (l *loginOptions) resolve(arg string, c settings.Client, last home.LastLogin) error {
	account, host, named := cutLast(arg, "@")
	if !named {
		account, host = "", arg
	}
	configured, port, err := net.SplitHostPort(c.Server)
	if err != nil {
		return fmt.Errorf("invalid setting SERVERTCPADDRESS: %w", err)
	}
	host = cmp.Or(host, configured, last.Server)
	if host == "" {
		return terminal.Usagef("no server given; use: faxmesh login ACCOUNT@HOST")
	}
	if l.server = home.WithPort(host, port); !home.IsAddress(l.server) {
		return terminal.Usagef("%q is not HOST or HOST:PORT", host)
	}
	if l.sso && named {
		return terminal.Usagef("with --sso the identity provider names the account; give only the host")
	} else if l.sso {
		return nil
	}
	if account == "" && c.UseSystemLogin {
		if account, err = systemLogin(); err != nil {
			return err
		}
		l.asSystemUser = true
	}
	if account == "" { // the system user name takes precedence over the last login
		account = last.Account
	}
	if account == "" {
		if !named && configured != "" && arg != "" {
			return terminal.Usagef("no account given; use: faxmesh login ACCOUNT@%s (a name without @ is read as a host; "+
				"to log in as account %s at the configured server, type: faxmesh login %s@)",
				host, host, host)
		}
		return terminal.Usagef("no account given; use: faxmesh login ACCOUNT@%s", host)
	}
	if err := fax.CheckLogin(account); err != nil {
		return &terminal.Error{Status: terminal.Usage, Err: err}
	}
	l.account, l.savePassword = account, c.SavePassword
	return nil
}

// hintAccount adds advice to a login's connection error. If arg lacks an @ and is not a known
// host, it suggests that arg is an account name.
func hintAccount(arg string, err error) error {
	var unknown *net.DNSError
	if arg != "" && !strings.ContainsAny(arg, "@.:") && errors.As(err, &unknown) && unknown.IsNotFound {
		return fmt.Errorf("%w; if %s is the account, type: faxmesh login %s@", err, arg, arg)
	}
	if op := (*net.OpError)(nil); errors.As(err, &unknown) || errors.As(err, &op) && op.Op == "dial" {
		return fmt.Errorf("%w; check the host name, that the node is running, and that its client port (default TCP 7488) is open", err)
	}
	return err
}

func cutLast(s, sep string) (before, after string, found bool) {
	i := strings.LastIndex(s, sep)
	if i < 0 {
		return s, "", false
	}
	return s[:i], s[i+len(sep):], true
}

// systemLogin returns the system user name, without any Windows domain.
func systemLogin() (string, error) {
	u, err := user.Current()
	if err != nil {
		return "", fmt.Errorf("cannot get the system user name: %w; give the account explicitly", err)
	}
	return fax.ShortLogin(u.Username), nil
}

// acceptLocks caches the locked settings that came with session s, and returns an error if the
// login options l conflict with them. Administrators may use any account name and server, so
// that they can still log in to unlock a setting.
func (l loginOptions) acceptLocks(p home.Profile, s fax.Session) error {
	if err := p.CacheLocks(s); err != nil {
		return err
	}
	if _, _, err := p.Settings(home.Environ(), l.port); err != nil {
		return err
	}
	if s.Rights.Has(fax.MayAdminister) {
		return nil
	}
	machine, err := home.MachineLocks()
	return cmp.Or(err, l.checkLocks(machine), l.checkLocks(s.Locks))
}

// checkLocks returns an error if a locked setting forbids the login's account or server.
func (l loginOptions) checkLocks(locks policy.Rules) error {
	if locks.Lock(policy.SystemLogin) == "1" && l.account != "" { // with single sign-on, the account is known only afterwards
		name, err := systemLogin()
		if err != nil {
			return err
		}
		if fax.Fold(name) != fax.Fold(l.account) {
			return fmt.Errorf("you can log in only as %s: %w", name, fax.LockedSetting(policy.SystemLogin, "1"))
		}
	}
	return home.CheckServerLocks(locks, l.server)
}

// errUnknownServer aborts the handshake with a server that is not trusted yet.
var errUnknownServer = errors.New("unknown server")

// dialForLogin connects to the server without logging in. It sets *pinned to the cluster's
// fingerprint on first contact, and again if the cluster rotates its CA.
func (a *app) dialForLogin(ctx context.Context, p home.Profile, l loginOptions, pinned *string) (*clientlib.Client, error) {
	dial := func(fingerprint string) (*clientlib.Client, error) {
		ctx, cancel := context.WithTimeout(ctx, cli.DialTimeout)
		defer cancel()
		return clientlib.Dial(ctx, []string{l.server}, clientlib.Options{
			Program: home.Program, Fingerprint: fingerprint, OnNotice: a.Notice,
			OnAuthority: func(before, fingerprint string) {
				*pinned = fingerprint
				a.Warn(p.Repin(before, fingerprint))
			},
			OnFirstUse: func(fingerprint string) error {
				*pinned = fingerprint
				return errUnknownServer
			},
		})
	}
	c, err := dial(l.fingerprint)
	if errors.Is(err, errUnknownServer) { // prompt outside the dial timeout
		if err := a.FirstContact(p, l.server, *pinned); err != nil {
			return nil, err
		}
		c, err = dial(*pinned)
	}
	return c, cli.ExplainUntrusted(err, l.fingerprintGiven)
}
