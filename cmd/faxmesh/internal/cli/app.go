// Package cli is what the client's commands share: the connection to a node, common flags,
// completion and output.
package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Exit statuses in addition to those of package terminal.
const (
	StatusNotSent = 4 // send --wait: the fax was not sent
	StatusTimeout = 5 // watch --timeout: fewer events than --count
)

// DialTimeout bounds the attempt to reach a node.
const DialTimeout = 20 * time.Second

// App is the terminal and the global flags of one run of the client.
type App struct {
	terminal.Terminal
	ProfileFlag string
	Playing     sync.Mutex // held while a sound plays
}

func (a *App) Profile() (home.Profile, error) {
	p, err := home.OpenProfile(a.ProfileFlag)
	if err != nil {
		return p, err
	}
	return p, p.EndExpiredVisit(time.Now())
}

func (a *App) Notice(n fax.Notice) {
	fmt.Fprintf(a.Err, "%s: %s\n", home.Program, terminal.Clean(n.Text))
}

// Connect opens a session with the API token in the environment, or else with the saved
// login. Fields that the caller set in options are kept.
func (a *App) Connect(ctx context.Context, options clientlib.Options) (*clientlib.Client, error) {
	if secret := os.Getenv(TokenVariable); secret != "" {
		return a.connectByToken(ctx, secret, options)
	}
	return a.Reopen(ctx, options)
}

// Reopen resumes the saved session at one of the cluster's nodes.
func (a *App) Reopen(ctx context.Context, options clientlib.Options) (*clientlib.Client, error) {
	p, err := a.Profile()
	if err != nil {
		return nil, err
	}
	l, err := p.Session(time.Now())
	if err != nil {
		return nil, err
	}
	if options.Locks, err = home.ProfileLocks(); err != nil {
		return nil, err
	}
	options.Fingerprint, options.Key = l.Fingerprint, l.Key
	options.Program, options.OnNotice = home.Program, a.Notice
	options.OnAuthority = func(before, fingerprint string) { a.Warn(p.Repin(before, fingerprint)) }
	options.OnRenew = func(s fax.Session) { a.Warn(p.Renew(s)) }
	p.UseReachCache(&options)
	ctx, cancel := context.WithTimeout(ctx, DialTimeout)
	defer cancel()
	c, err := clientlib.Dial(ctx, l.Addresses(), options)
	if err != nil {
		return nil, ExplainUntrusted(err, false)
	}
	session, err := c.Resume(ctx, l.Token)
	if err != nil {
		c.Close()
		return nil, p.EndVisitIfLoggedOut(err)
	}
	a.Warn(p.Renew(session))
	if session.Alone {
		a.Notice(fax.Notice{Text: "node " + session.Home + " " + aloneText(session) + ": recent changes at other nodes may be missing"})
	}
	return c, nil
}

// aloneText says why the session's node does not follow the cluster.
func aloneText(s fax.Session) string {
	switch s.AloneBecause {
	case fax.AloneQuorum:
		return "has no quorum"
	case fax.AloneDisk:
		return "cannot write to its disk, which is full or stalled"
	}
	return "has no quorum, or its disk is full" // an older node does not say which
}

func (a *App) Warn(err error) {
	if err != nil {
		fmt.Fprintf(a.Err, "%s: %s\n", home.Program, terminal.Clean(err.Error()))
	}
}

func (a *App) WithClient(ctx context.Context, fn func(*clientlib.Client) error) error {
	c, err := a.Connect(ctx, clientlib.Options{Logger: a.Log()})
	if err != nil {
		return err
	}
	defer c.Close()
	if err = fn(c); err == nil {
		return nil
	}
	p, profileErr := a.Profile()
	return errors.Join(p.EndVisitIfLoggedOut(err), profileErr)
}

// ForEachArg makes cmd call action for each argument, stopping at the first error. After
// each success it prints the argument with successFormat.
//
//go:noinline
func (a *App) ForEachArg(cmd *cobra.Command, successFormat string, action func(*clientlib.Client, context.Context, string) error) *cobra.Command {
	cmd.Args = cobra.MinimumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
			for _, name := range args {
				if err := action(c, cmd.Context(), name); err != nil {
					return fmt.Errorf("%s %s: %w", cmd.Name(), terminal.Clean(name), err)
				}
				a.PrintLine(successFormat, terminal.Clean(name))
			}
			return nil
		})
	}
	return cmd
}

// RemoveCommand returns a "remove" command that calls drop for each argument and prints
// successFormat. placeholder names the argument in the usage line.
func (a *App) RemoveCommand(placeholder, short, long, successFormat string, drop func(*clientlib.Client, context.Context, string) error) *cobra.Command {
	return a.ForEachArg(&cobra.Command{
		Use: "remove " + placeholder + "...", Aliases: []string{"rm"}, Short: short, Long: long,
	}, successFormat, drop)
}

// ClientSettings returns the effective settings, overridden by flags, and prints any
// warnings.
func (a *App) ClientSettings(p home.Profile, flags ...settings.Layer) (*settings.Values, error) {
	values, warnings, err := p.Settings(home.Environ(), flags...)
	for _, w := range warnings {
		fmt.Fprintf(a.Err, "%s: warning: %v\n", home.Program, w)
	}
	return values, err
}

// Environment variables for API token access.
const (
	TokenVariable       = "FAXMESH_TOKEN"
	serverVariable      = "FAXMESH_SERVER"
	fingerprintVariable = "FAXMESH_FINGERPRINT"
)

// connectByToken opens a session with an API token. It saves neither the token nor the
// session.
func (a *App) connectByToken(ctx context.Context, secret string, options clientlib.Options) (*clientlib.Client, error) {
	p, err := a.Profile()
	if err != nil {
		return nil, err
	}
	values, err := a.ClientSettings(p)
	if err != nil {
		return nil, err
	}
	servers := strings.Split(os.Getenv(serverVariable), ",")
	server, fingerprint := servers[0], os.Getenv(fingerprintVariable)
	if server == "" {
		var remembered home.Login
		if remembered, err = p.Session(time.Now()); err == nil {
			server = remembered.Server
		}
	}
	configured, port, err := net.SplitHostPort(values.Client().Server)
	host := cmp.Or(server[strings.LastIndex(server, "@")+1:], configured)
	if server = home.WithPort(host, port); err != nil || host == "" || !home.IsAddress(server) {
		return nil, terminal.Usagef("set %s to the server's HOST or HOST:PORT", serverVariable)
	}
	if fingerprint == "" {
		if fingerprint, err = p.Fingerprint(server); err != nil {
			return nil, err
		}
	}
	if fingerprint == "" {
		return nil, terminal.Usagef("unknown cluster at %s: set %s to its fingerprint, or log in once", server, fingerprintVariable)
	}
	options.Fingerprint = fingerprint
	machine, err := home.MachineLocks()
	if err != nil {
		return nil, err
	}
	servers[0] = server
	for i := range servers {
		servers[i] = home.WithPort(strings.TrimSpace(servers[i]), port)
		if err := home.CheckServerLocks(machine, servers[i]); err != nil {
			return nil, err
		}
	}
	return a.DialWithToken(ctx, p, secret, append(servers, p.FallbackServers(server, fingerprint)...), options)
}

// DialWithToken opens a session with an API token at the first server that responds. It fails if
// this machine's locked settings forbid servers[0].
func (a *App) DialWithToken(ctx context.Context, p home.Profile, secret string, servers []string, options clientlib.Options) (*clientlib.Client, error) {
	machine, err := home.MachineLocks()
	if err == nil {
		err = home.CheckServerLocks(machine, servers[0])
	}
	if err != nil {
		return nil, err
	}
	options.Locks, options.Program = machine.ProfileLocks(), home.Program
	p.UseReachCache(&options)
	ctx, cancel := context.WithTimeout(ctx, DialTimeout)
	defer cancel()
	c, err := clientlib.Dial(ctx, servers, options)
	if err != nil {
		return nil, ExplainUntrusted(err, false)
	}
	if _, err := c.LoginByToken(ctx, secret); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Log returns a logger for warnings, such as an unauthenticated peer on the notification
// port. It does no rate limiting.
func (a *App) Log() *slog.Logger {
	return slog.New(slog.NewTextHandler(a.Err, &slog.HandlerOptions{Level: slog.LevelWarn, ReplaceAttr: func(in []string, attr slog.Attr) slog.Attr {
		if len(in) == 0 && attr.Key == slog.LevelKey {
			return slog.Attr{}
		}
		return attr
	}}))
}
