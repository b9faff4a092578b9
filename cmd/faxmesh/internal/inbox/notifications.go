package inbox

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/desktop"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// subscriptionScopes cover events, the notify.* and sound.* preferences, and callers' names.
const subscriptionScopes = fax.ScopeStatus | fax.ScopeBooks

func (a *app) notificationsCommand() *cobra.Command {
	sub := func(use, short string, run func(context.Context, home.Profile) error) *cobra.Command {
		return &cobra.Command{Use: use, Short: short, Args: cobra.NoArgs, RunE: func(cmd *cobra.Command, _ []string) error {
			p, err := a.Profile()
			if err != nil {
				return err
			}
			return run(cmd.Context(), p)
		}}
	}
	run := sub("run", "Show notifications until they are disabled", a.runNotifier)
	run.Hidden = true
	return terminal.Group(&cobra.Command{
		Use:   "notifications",
		Short: "Show desktop notifications from log-on, without a terminal",
		Long: `Show desktop notifications for your faxes, from now on and after every log-on to
Windows or a Linux desktop. A click opens the fax in the web client. This needs no
administrator rights, no open terminal and no notification port.

Log in first. enable creates an API token for this purpose, so notifications
continue after your session expires or you log out. disable revokes the token.

notify.* and sound.* in your profile apply, as for faxmesh watch. The progress of a
call is not shown.`,
		Example: `  faxmesh notifications enable
  faxmesh notifications status`,
	},
		sub("enable", "Start notifications now and at every log-on", a.enableNotifications),
		sub("disable", "Stop notifications and revoke their token", a.disableNotifications),
		sub("status", "Show whether notifications work", a.printNotifierStatus),
		run)
}

func (a *app) enableNotifications(ctx context.Context, p home.Profile) error {
	program, err := desktop.Executable()
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(p.Dir)
	if err != nil {
		return err
	}
	old, err := p.Subscription()
	if err != nil {
		return err
	}
	c, err := a.Reopen(ctx, clientlib.Options{})
	if err != nil {
		return err
	}
	defer c.Close()
	l, err := p.Session(time.Now())
	if err != nil {
		return err
	}
	if l.Visitor {
		return errors.New("notifications at log-on need a permanent account; as a visitor, use faxmesh watch --desktop")
	}
	command := []string{program, "notifications", "run", "--home", dir}
	if err := desktop.StartAtLogon(dir, command); err != nil { // harmless without a subscription
		return err
	}
	s := home.Subscription{
		Login:     home.Login{Account: l.Account, Server: l.Server, Nodes: l.Nodes, Fingerprint: l.Fingerprint},
		TokenName: "notifications-" + strings.ToLower(rand.Text()[:6]), // an account may be used on several desktops
	}
	if s.Token, err = c.NewAPIToken(ctx, s.TokenName, subscriptionScopes, 0); err != nil {
		return err
	}
	if err := errors.Join(p.SaveTokenCursor(s.Token, c.Session().Last), p.Write(home.SubscriptionFile, s)); err != nil {
		return errors.Join(err, c.DropAPIToken(ctx, "", s.TokenName))
	}
	if old != nil {
		a.revokeSubscription(ctx, *old)
	}
	a.PrintLine("notifications for %s are enabled, and start at every log-on; see: faxmesh notifications status", terminal.Clean(s.Account))
	screen, err := desktop.Open(ctx)
	if err != nil { // for example over SSH; a notifier on the desktop continues with the new token
		a.Warn(fmt.Errorf("notifications were not started from here: %w", err))
		return nil
	}
	screen.Close()
	notifier := desktop.Background(exec.Command(command[0], command[1:]...))
	notifier.Dir = dir // Windows cannot delete a process's working directory
	if err := notifier.Start(); err != nil {
		return fmt.Errorf("notifications are enabled, but could not be started now: %w", err)
	}
	// The notifier writes this too, but status may run before it does.
	return errors.Join(p.Write(notifierFile("json"), notifier.Process.Pid), notifier.Process.Release())
}

func (a *app) disableNotifications(ctx context.Context, p home.Profile) error {
	dir, err := filepath.Abs(p.Dir)
	if err != nil {
		return err
	}
	s, err := p.Subscription()
	a.Warn(err) // a corrupt file is removed all the same
	if err := errors.Join(p.Remove(home.SubscriptionFile), p.Remove(notifierFile("json")), desktop.RemoveFromLogon(dir)); err != nil {
		return err
	}
	if s != nil {
		a.revokeSubscription(ctx, *s)
	}
	a.PrintLine("notifications are disabled")
	return nil
}

// revokeSubscription uses the saved login to revoke the API token in s. On failure it prints how
// to revoke the token later.
func (a *app) revokeSubscription(ctx context.Context, s home.Subscription) {
	c, err := a.Reopen(ctx, clientlib.Options{})
	if err == nil {
		defer c.Close()
		err = c.DropAPIToken(ctx, s.Account, s.TokenName)
	}
	if err != nil && fax.KindOf(err) != fax.NotFound {
		a.Warn(fmt.Errorf("cannot revoke the old notification token: %w; to revoke it, log in as %s and type: faxmesh token revoke %s", err, s.Account, s.TokenName))
	}
}

func (a *app) printNotifierStatus(_ context.Context, p home.Profile) error {
	s, err := p.Subscription()
	if err != nil {
		return err
	}
	if s == nil {
		a.PrintLine("notifications are disabled")
		return nil
	}
	a.PrintLine("notifications for %s are enabled, with the token %s", terminal.Clean(s.Account), terminal.Clean(s.TokenName))
	var pid int
	if p.Read(notifierFile("json"), &pid) != nil || !desktop.Running(pid) {
		a.PrintLine("they are not running on this machine; log on to its desktop, or type there: faxmesh notifications enable")
	}
	last, err := os.ReadFile(p.Path(notifierFile("log")))
	if err == nil {
		a.PrintLine("last report: %s", terminal.Clean(string(last)))
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
