//go:build unix

package hylafax

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/archive"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

const (
	configFile  = "bridge.json"
	nodesFile   = "nodes.json" // the addresses that the service last learned from the cluster
	modemConfig = "etc/config." + modemName

	// schedulerLines are appended to faxq's configuration, in which the last value counts.
	schedulerLines = "\n# Remove these lines to send through the modems again.\nSendFaxCmd:\tetc/faxmesh-send\nMaxBatchJobs:\t1\n"

	unitName = "faxmesh-hylafax.service"
	unit     = `[Unit]
Description=faxmesh bridge for HylaFAX
After=network.target hylafax.service

[Service]
ExecStart=%q hylafax run --spool %q
BindPaths=%q:%q
KillMode=mixed
Restart=always
RestartSec=3

[Install]
WantedBy=multi-user.target
`
)

// config is the content of configFile.
type config struct {
	Servers          []string
	Fingerprint      string
	Token, TokenName string
	Receive          bool
	Prefix           string
	Owners           []string // OLD=NEW, as for an import
}

type setupOptions struct {
	config
	spool     string
	noService bool
}

func setUp(ctx context.Context, a *cli.App, o setupOptions) error {
	if os.Geteuid() != 0 {
		return errors.New("changing HylaFAX's configuration requires root")
	}
	c, err := a.Reopen(ctx, clientlib.Options{})
	if err != nil {
		return err
	}
	defer c.Close()
	if err := checkOwners(ctx, a, c, o.Owners); err != nil {
		return err
	}
	if s := c.Session(); !s.Rights.Has(fax.MaySendForOthers) {
		a.Warn(fmt.Errorf("all faxes will belong to %s; to give each to its sender, grant that account the right %s", s.Account, fax.MaySendForOthers))
	}
	profile, _ := a.Profile() // Reopen has checked it
	login, loginErr := profile.Session(time.Now())
	program, programErr := os.Executable()
	uid, gid, spoolErr := enter(o.spool)
	spool, err := os.Getwd()
	if err := cmp.Or(loginErr, programErr, spoolErr, err); err != nil {
		return err
	}
	o.Servers, o.Fingerprint = login.Addresses(), login.Fingerprint
	if err := cmp.Or(syscall.Setegid(gid), syscall.Seteuid(uid)); err != nil { // the state belongs to HylaFAX's user
		return err
	}
	if err := cmp.Or(saveConfig(ctx, c, o.config), syscall.Seteuid(0), syscall.Setegid(os.Getgid())); err != nil {
		return err
	}
	etc := spool + "/etc"
	if _, err := os.Stat("etc/config"); err != nil && o.spool == defaultSpool {
		etc = "/etc/hylafax" // Debian mounts it in the spool only for HylaFAX's services
	}
	if err := configureHylaFAX(etc, program); err != nil {
		return err
	}
	a.PrintLine("HylaFAX now sends through the cluster, as %s", login.Account)
	if _, err := os.Stat("/run/systemd/system"); err != nil || o.noService {
		a.PrintLine("keep this command running: faxmesh hylafax run --spool %s", spool)
		return nil
	}
	if err := settings.WriteDurably("/etc/systemd/system/"+unitName, fmt.Appendf(nil, unit, program, spool, etc, spool+"/etc"), 0o644); err != nil {
		return err
	}
	for _, verb := range []string{"enable", "restart"} {
		if output, err := exec.CommandContext(ctx, "systemctl", verb, unitName).CombinedOutput(); err != nil {
			return fmt.Errorf("systemctl %s %s: %w: %s", verb, unitName, err, output)
		}
	}
	a.PrintLine("started %s", unitName)
	return nil
}

// checkOwners refuses a mapping whose faxes would fail, or would belong to the bridge's account.
func checkOwners(ctx context.Context, a *cli.App, c *clientlib.Client, pairs []string) error {
	var mapping archive.Options
	if err := mapping.MapAll(pairs); err != nil {
		return &terminal.Error{Status: terminal.Usage, Err: err}
	} else if len(pairs) == 0 {
		return nil
	}
	departments, err := c.Departments(ctx)
	if err != nil {
		return err
	}
	accounts, unlisted := c.Accounts(ctx)
	for user := range mapping.Owners {
		switch account, department := mapping.Sender(user); {
		case account == "":
			if !slices.ContainsFunc(departments, func(d fax.Department) bool { return strings.EqualFold(d.Name, department) }) {
				return terminal.Usagef("--owner: add %s to the department %s first", c.Session().Account, department)
			}
		case unlisted != nil:
			a.Warn(fmt.Errorf("check that the account %s exists, or its faxes will belong to %s, which cannot list accounts", account, c.Session().Account))
		case !slices.ContainsFunc(accounts, func(known fax.Account) bool { return strings.EqualFold(known.Name, account) }):
			return terminal.Usagef("--owner: there is no account %s", account)
		}
	}
	return nil
}

// saveConfig stores cfg with a new API token, and revokes the previous one.
func saveConfig(ctx context.Context, c *clientlib.Client, cfg config) (err error) {
	var old config
	_ = stateDir.Read(configFile, &old) // missing at the first setup
	if err := os.MkdirAll(jobsDir.Dir, 0o700); err != nil {
		return err
	}
	scopes := fax.ScopeSend | fax.ScopeStatus
	if cfg.Receive {
		scopes |= fax.ScopeInbox | fax.ScopeView | fax.ScopeAssign
	}
	cfg.TokenName = fax.BridgeTokenName(clientlib.NewID())
	if cfg.Token, err = c.NewAPIToken(ctx, cfg.TokenName, scopes, 0); err != nil {
		return err
	}
	if err := cmp.Or(stateDir.Write(nodesFile, cfg.Servers), stateDir.Write(configFile, cfg)); err != nil || old.TokenName == "" {
		return err
	}
	if err := c.DropAPIToken(ctx, "", old.TokenName); fax.KindOf(err) != fax.NotFound {
		return err
	}
	return nil
}

// configureHylaFAX installs program as the SendFaxCmd. faxq notices the change without a restart.
func configureHylaFAX(etc, program string) error {
	scheduler, err := os.ReadFile(etc + "/config")
	if err != nil {
		return err
	}
	own := etc + "/config." + modemName
	if _, err := os.Stat(own); err != nil {
		var text []byte
		for _, key := range []string{"FAXNumber", "FaxRcvdCmd", "RecvFileMode"} {
			for _, path := range modemConfigs(etc) {
				if value := setting(path, key); value != "" {
					text = fmt.Appendf(text, "%s:\t\"%s\"\n", key, value)
					break
				}
			}
		}
		if err := settings.WriteDurably(own, text, 0o644); err != nil {
			return err
		}
	}
	script := "#!/bin/sh\nexec '" + strings.ReplaceAll(program, "'", `'\''`) + "' hylafax send \"$@\"\n"
	if err := settings.WriteDurably(etc+"/faxmesh-send", []byte(script), 0o755); err != nil {
		return err
	}
	return settings.WriteDurably(etc+"/config", []byte(strings.ReplaceAll(string(scheduler), schedulerLines, "")+schedulerLines), 0o644)
}

// setting returns the last value of key in a HylaFAX configuration file, or "".
func setting(path, key string) (value string) {
	text, _ := os.ReadFile(path) // a missing file sets nothing
	for _, m := range regexp.MustCompile(`(?im)^[ \t]*`+key+`:[ \t]*(?:"([^"\n]*)"|([^\s#]*))`).FindAllStringSubmatch(string(text), -1) {
		value = m[1] + m[2]
	}
	return value
}
