package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/doctor"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type doctorOptions struct {
	servers     []string
	fingerprint string
	json        bool
	port        cli.NotifyFlags
}

func (a *app) doctorCommand() *cobra.Command {
	var x doctorOptions
	cmd := &cobra.Command{
		Use:   "doctor [HOST[:PORT]...]",
		Short: "Diagnose network problems and suggest firewall rules",
		Long: `Test connectivity to and from every server, and suggest missing firewall rules.

The checks cover DNS, TCP port 7488, TLS and the certificate, the protocol
version, the clocks and the notification port. If you are logged in, each server
also connects back to the notification port and authenticates, as it does to
deliver an event. Missing rules are printed as firewall commands.

Exit status: 0 no problems; 1 usable, with problems; 2 no usable server, or a
usage error.`,
		Example: `  faxmesh doctor
  faxmesh doctor fax.example 10.0.0.7:7488
  faxmesh doctor --json
  faxmesh doctor --notify-port 7485 --advertise-port 17485`,
		RunE: func(cmd *cobra.Command, args []string) error {
			x.servers = args
			p, err := a.Profile()
			if err != nil {
				return err
			}
			port, err := a.NotifyPort(cmd, p, x.port)
			if err != nil {
				return err
			}
			return a.diagnose(cmd.Context(), p, x, port)
		},
	}
	x.port.Flags(cmd)
	cmd.Flags().StringVar(&x.fingerprint, "fingerprint", "", "the cluster's fingerprint (SHA-256, hex), if not logged in")
	cmd.Flags().BoolVar(&x.json, "json", false, "print JSON")
	return cmd
}

func (a *app) diagnose(ctx context.Context, p home.Profile, x doctorOptions, port settings.NotifyPort) error {
	cfg := doctor.Config{Servers: x.servers, Fingerprint: x.fingerprint, Port: port, Terminal: onTerminalServer(os.Getenv)}
	var login string
	if c, err := a.Connect(ctx, clientlib.Options{}); err == nil {
		defer c.Close()
		cfg.Client, cfg.Fingerprint = c, c.Fingerprint()
	} else {
		login = err.Error()
		if err := a.addKnownServers(p, &cfg); err != nil {
			return err
		}
	}
	show, end := a.progress()
	cfg.Progress = show
	facts, err := doctor.Examine(ctx, cfg)
	end()
	if err != nil {
		return err
	}
	facts.Login = login
	r := doctor.Judge(facts, time.Now())
	if x.json {
		err = a.JSON(r)
	} else {
		err = a.showReport(r)
	}
	if r.Status != doctor.Well {
		err = errors.Join(err, &terminal.Error{Status: int(r.Status), Err: errors.New(statusText(r.Status))})
	}
	return err
}

// addKnownServers adds the saved login's node addresses to cfg.Servers, or the server from the
// settings if the list is still empty. An empty cfg.Fingerprint is set to the saved one.
func (a *app) addKnownServers(p home.Profile, cfg *doctor.Config) error {
	values, err := a.ClientSettings(p)
	if err != nil {
		return err
	}
	if l, err := p.SavedLogin(); err == nil {
		cfg.Servers = append(cfg.Servers, l.Addresses()...)
		cfg.Fingerprint = cmp.Or(cfg.Fingerprint, l.Fingerprint)
	}
	configured := values.Client().Server
	if len(cfg.Servers) == 0 && !strings.HasPrefix(configured, ":") {
		cfg.Servers = append(cfg.Servers, configured)
	}
	for i, s := range cfg.Servers {
		cfg.Servers[i] = home.WithPort(s, strconv.Itoa(clientlib.DefaultPort))
		if cfg.Fingerprint == "" {
			if cfg.Fingerprint, err = p.Fingerprint(cfg.Servers[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// progressAfter is how long doctor runs before it shows progress.
const progressAfter = time.Second

// progress returns functions that show and clear a progress line on standard error. Nothing
// is shown until progressAfter has passed.
func (a *app) progress() (show func(done, all int, what string), end func()) {
	start, drawn := time.Now(), false
	lively := a.Lively()
	show = func(done, all int, what string) {
		if time.Since(start) < progressAfter {
			return
		}
		if lively {
			fmt.Fprintf(a.Err, "\r%-*.*s", a.Width()-1, a.Width()-1, fmt.Sprintf("%d of %d: %s", done, all, terminal.Clean(what)))
			drawn = true
			return
		}
		fmt.Fprintf(a.Err, "%d of %d: %s\n", done, all, terminal.Clean(what))
	}
	return show, func() {
		if drawn {
			fmt.Fprintf(a.Err, "\r%*s\r", a.Width()-1, "")
		}
	}
}

func statusText(s doctor.Status) string {
	if s == doctor.Unusable {
		return "no node is usable from this machine"
	}
	return "the client works, but there are problems"
}

// onTerminalServer reports whether this is a remote desktop session (RDP, Citrix or LTSP).
func onTerminalServer(getenv func(string) string) bool {
	name := strings.ToUpper(getenv("SESSIONNAME"))
	return strings.HasPrefix(name, "RDP-") || strings.HasPrefix(name, "ICA-") || getenv("XRDP_SESSION") != "" || getenv("LTSP_CLIENT") != ""
}

func (a *app) showReport(r doctor.Report) error {
	var servers, calls [][]string
	for _, s := range r.Facts.Servers {
		node, took, state := cmp.Or(s.Shows, s.Node), "", string(s.Stage)
		if s.ConnectMS > 0 || s.Works() {
			took = fmt.Sprintf("%d ms", s.ConnectMS)
		}
		switch {
		case s.Works():
			state = fmt.Sprintf("works, protocol %d", s.Version)
		default:
			state = "fails at: " + state
		}
		servers = append(servers, []string{s.Name, s.Addr, node, took, state})
	}
	for _, c := range r.Facts.Calls {
		calls = append(calls, []string{c.Node, c.To, string(c.Reach), fmt.Sprintf("%d ms", c.TookMS), clockText(c), pathText(c.Path, r.Facts.Home)})
	}
	if err := a.Table("There is no server to test.", "SERVER ADDRESS NODE CONNECT-TIME STATE", servers); err != nil {
		return err
	}
	fmt.Fprintln(a.Out)
	if len(calls) > 0 {
		if err := a.Table("", "NODE CALLBACK-ADDRESS RESULT DURATION CLOCK-OFFSET EVENT-DELIVERY", calls); err != nil {
			return err
		}
		fmt.Fprintln(a.Out)
	}
	for _, f := range r.Findings {
		a.PrintLine("%s %s", [...]string{"  ok:", "  !!:", "STOP:"}[f.Status], terminal.Clean(f.Text))
	}
	a.PrintLine("\nNotifications: %s.", terminal.Clean(r.Says))
	return a.showRules(a.Out, r.Rules)
}

func (a *app) showRules(w io.Writer, rules []doctor.Rule) error {
	for i, rule := range rules {
		if i == 0 {
			fmt.Fprintln(w, "\nFirewall rules to add:")
		}
		fmt.Fprintf(w, "%d. %s\n", i+1, terminal.Clean(rule.Text))
		for _, l := range rule.Lines {
			fmt.Fprintf(w, "   on %s (%s):\n     %s\n", l.Where, l.Tool, terminal.Clean(l.Command))
		}
	}
	return nil
}

// clockText formats a node's clock offset from this machine.
func clockText(c doctor.Call) string {
	if c.Reach == fax.ReachUnasked {
		return ""
	}
	return fmt.Sprintf("%+.1fs ±%.1f", float64(c.Ahead)/1000, float64(c.Off)/1000)
}

func pathText(p doctor.Path, home string) string {
	switch p {
	case doctor.ByHome:
		return "callback from " + home
	case doctor.ByConnection:
		return "own connection"
	}
	return string(p)
}
