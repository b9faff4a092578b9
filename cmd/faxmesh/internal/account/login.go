package account

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type loginOptions struct {
	account, server  string // server is host:port
	password         cli.PasswordSource
	newPassword      *cli.PasswordSource // source of the new password; nil if it is not being changed
	code             string              // one-time code or recovery code
	sso              bool                // log in through the identity provider, which names the account
	setUpTOTP        bool
	fingerprint      string
	fingerprintGiven bool // --fingerprint was given
	asSystemUser     bool
	savePassword     bool
	json             bool
	port             settings.Layer // notification port settings to save
}

func (a *app) loginCommand() *cobra.Command {
	var l loginOptions
	var port cli.NotifyFlags
	cmd := &cobra.Command{
		Use:   "login [ACCOUNT@]HOST[:PORT]",
		Short: "Log in to the cluster",
		Long: `Log in at a server. The session is valid at every server of the cluster.

The first login shows and saves the cluster's fingerprint. After that, a server
with a different fingerprint is refused as a possible impostor. Use --fingerprint
to verify the first login too, or to accept a new fingerprint that your
administrator has confirmed.

ACCOUNT defaults to your system user name if USEWINDOWSLOGINNAME=1, and HOST (write
ACCOUNT@) to SERVERTCPADDRESS; otherwise both default to the last login. With
SAVEWINDOWSPW=1 the password is saved, in the system keyring if there is one.

--notify-port and --advertise-port are saved in your settings for watch and doctor.

The server's client defaults (CLIENTSETTINGS.TXT) are merged into your settings,
without overwriting values that you set yourself.`,
		Example: `  faxmesh login reception@fax.example
  faxmesh login jsmith@example.org@fax.example
  faxmesh login --sso fax.example
  faxmesh login admin@127.0.0.1:7488 --password-file admin.pw`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			l.port = port.Layer(cmd)
			return a.login(cmd.Context(), l, args)
		},
	}
	l.password.Flags(cmd)
	port.Flags(cmd)
	cmd.Flags().StringVar(&l.code, "code", "", codeFlagHelp)
	cmd.Flags().BoolVar(&l.sso, "sso", false, "use single sign-on: confirm the login in a browser, on any device")
	for _, other := range []string{"password-file", "password-stdin", "code"} {
		cmd.MarkFlagsMutuallyExclusive("sso", other)
	}
	cmd.Flags().BoolVar(&l.json, "json", false, "print the session as JSON")
	cmd.Flags().StringVar(&l.fingerprint, "fingerprint", "", "the cluster's fingerprint (SHA-256, hex), as printed by faxmeshd init")
	return cmd
}

func (a *app) login(ctx context.Context, l loginOptions, args []string) error {
	p, err := a.Profile()
	if err != nil {
		return err
	}
	values, err := a.ClientSettings(p, l.port)
	if err != nil {
		return err
	}
	where := ""
	if len(args) == 1 {
		where = args[0]
	}
	if p.HasVisitor() { // leave nothing of a visitor for the next user
		if err := p.EndVisit(); err != nil {
			return err
		}
	}
	last, err := p.LastLogin()
	if err != nil {
		return err
	}
	if err := l.resolve(where, values.Client(), last); err != nil {
		return err
	}
	machine, err := home.MachineLocks() // the cluster's locks are checked once it has sent them
	if err == nil {
		err = l.checkLocks(machine)
	}
	if err != nil {
		return err
	}
	if l.fingerprintGiven = l.fingerprint != ""; !l.fingerprintGiven {
		if l.fingerprint, err = p.ExpectedFingerprint(ctx, l.server); err != nil {
			return err
		}
	}
	if l.sso {
		return a.openSession(ctx, p, l)
	}
	return hintAccount(where, a.openSession(ctx, p, l))
}

func (a *app) openSession(ctx context.Context, p home.Profile, l loginOptions) error {
	pinned := l.fingerprint
	c, err := a.dialForLogin(ctx, p, l, &pinned)
	if err != nil {
		return err
	}
	defer c.Close()
	var session fax.Session
	var typed string // the password, unless it was saved before
	if l.sso {
		session, err = a.loginByProvider(ctx, c)
		l.account = session.Account
	} else {
		session, typed, err = a.loginByPassword(ctx, p, c, l)
	}
	if err != nil {
		return err
	}
	if err := l.acceptLocks(p, session); err != nil {
		return errors.Join(err, c.Logout(ctx))
	}
	login := home.Login{Account: session.Account, Server: l.server, Fingerprint: pinned, Key: c.Key(), Seen: session.Last}.Renewed(session)
	if err := a.Trust(p, l.server, pinned, login.Nodes); err != nil {
		return err
	}
	if session.Visitor {
		if err := p.BeginVisit(); err != nil { // before any of the visitor's data is written
			return err
		}
	}
	if !session.Visitor {
		a.Warn(a.mergeServerDefaults(ctx, p, c, session.Home))
		if now, _, err := p.Settings(home.Environ(), l.port); err == nil {
			l.savePassword = now.Client().SavePassword // the node's client defaults may enable it
		}
		last := home.LastLogin{Account: session.Account, Server: l.server}
		if fax.Fold(l.account) != fax.Fold(session.Account) { // a directory login name, under which the password is saved
			last.Account = l.account
		}
		a.Warn(p.Write(home.LastFile, last))
	}
	if err := p.SavePort(l.port); err != nil {
		return err
	}
	if err := p.SaveSession(login); err != nil {
		return err
	}
	if l.savePassword && typed != "" && !session.Visitor {
		where, err := p.SavePassword(l.account, l.server, typed)
		if err != nil {
			return err
		}
		fmt.Fprintf(a.Err, "your password is saved in %s\n", where)
	}
	if l.json {
		if err := a.JSON(loginResult{session.Account, session.Home, l.server, session.Rights.String(), session.Visitor, session.Expires}); err != nil {
			return err
		}
	} else {
		fmt.Fprintf(a.Out, "logged in as %s at %s; rights: %s\n", terminal.Clean(session.Account), terminal.Clean(session.Home), session.Rights)
	}
	if session.Visitor {
		fmt.Fprintln(a.Err, "you are logged in as a visitor (temporary account): logging out deletes your account and all its data except the faxes you sent")
	}
	return nil
}

// loginByPassword logs in with a password. It also returns the password if the user supplied or
// changed it, and "" if the saved password was used.
func (a *app) loginByPassword(ctx context.Context, p home.Profile, c *clientlib.Client, l loginOptions) (s fax.Session, typed string, err error) {
	password, fresh, err := a.passwordFor(p, l)
	with := clientlib.Credentials{Account: l.account, Password: password, Code: l.code}
	if err == nil && l.newPassword != nil {
		with.NewPassword, err = l.newPassword.ReadNew(a.Terminal, "New password: ")
	}
	if err != nil {
		return s, "", err
	}
	switch s, err = a.loginWithFactor(ctx, c, with, l.setUpTOTP); {
	case fax.KindOf(err) == fax.BadLogin && !fresh:
		err = errors.Join(err, p.DropPassword()) // the saved password is stale
	case err == nil && l.newPassword != nil:
		a.PrintLine("password changed")
		typed = with.NewPassword
	case fresh:
		typed = password
	}
	return s, typed, err
}

// loginResult is the output of login --json. It omits the session's credentials.
type loginResult struct {
	Account string     `json:"account"`
	Node    string     `json:"node"`
	Server  string     `json:"server"` // host:port
	Rights  string     `json:"rights"` // comma-separated
	Visitor bool       `json:"visitor"`
	Expires fax.Millis `json:"expires"`
}

// passwordFor returns the password from the flags, or else the saved one, or else prompts for
// it. fresh is false for a saved password.
func (a *app) passwordFor(p home.Profile, l loginOptions) (password string, fresh bool, err error) {
	if l.savePassword && !l.password.Given() {
		saved, err := p.Password(l.account, l.server)
		a.Warn(err) // fall back to the prompt
		if err == nil && saved != "" {
			return saved, false, nil
		}
	}
	password, err = l.password.Read(a.Terminal, fmt.Sprintf("Password for %s at %s: ", l.account, l.server))
	return password, true, err
}

func (a *app) logoutCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "logout",
		Short: "Log out",
		Long:  "Log out. If no server is reachable, the session is deleted locally and expires on the\ncluster later.",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := a.Profile()
			if err != nil {
				return err
			}
			if !p.LoggedIn() {
				a.PrintLine("not logged in")
				return nil
			}
			c, told := a.Reopen(cmd.Context(), clientlib.Options{})
			if told == nil {
				told = c.Logout(cmd.Context())
				c.Close()
			}
			end := p.DropSession
			if p.HasVisitor() {
				end = p.EndVisit
			}
			if err := end(); err != nil {
				return err
			}
			if told != nil && fax.KindOf(told) != fax.BadLogin {
				fmt.Fprintf(a.Err, "%s: could not end the session on the cluster: %s\n", home.Program, terminal.Clean(told.Error()))
			}
			a.PrintLine("logged out")
			if s, _ := p.Subscription(); s != nil { // the next user of this desktop would see them
				fmt.Fprintf(a.Err, "%s: notifications for %s continue; to stop them, type: faxmesh notifications disable\n", home.Program, terminal.Clean(s.Account))
			}
			return nil
		},
	}
}

func (a *app) passwdCommand() *cobra.Command {
	var old, fresh cli.PasswordSource
	var fingerprint, code string
	cmd := &cobra.Command{
		Use:     "password [[ACCOUNT@]HOST[:PORT]]",
		Aliases: []string{"passwd"},
		Short:   "Change your password",
		Long: `Change your password. This ends all your sessions, including the current one.

If your password has expired or must be changed before you can log in, give the
account and host. You are then logged in with the new password.`,
		Example: `  faxmesh password
  faxmesh password reception@fax.example
  faxmesh password --old-password-file old --password-stdin < new`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				l := loginOptions{password: old, newPassword: &fresh, fingerprint: fingerprint, code: code}
				return a.login(cmd.Context(), l, args)
			}
			p, err := a.Profile()
			if err != nil {
				return err
			}
			before, err := old.Read(a.Terminal, "Old password: ")
			if err != nil {
				return err
			}
			after, err := fresh.ReadNew(a.Terminal, "New password: ")
			if err != nil {
				return err
			}
			err = a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				return c.SetPassword(cmd.Context(), c.Session().Account, before, after)
			})
			if err != nil {
				return err
			}
			a.PrintLine("password changed; log in again")
			return errors.Join(p.DropPassword(), p.DropSession())
		},
	}
	fresh.Flags(cmd)
	cmd.Flags().StringVar(&code, "code", "", codeFlagHelp)
	cmd.Flags().StringVar(&fingerprint, "fingerprint", "", "the cluster's fingerprint (SHA-256, hex), to verify a first login")
	cmd.Flags().StringVar(&old.File, "old-password-file", "", "read the old password from the first line of this file")
	return cmd
}
