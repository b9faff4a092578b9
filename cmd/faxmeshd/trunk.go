package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/linekind"
)

func trunkOpening(dir string, log *slog.Logger) linekind.TrunkOpening {
	return linekind.TrunkOpening{Settings: settingsFolder(dir), Log: log}
}

// diagnoseTrunk checks a trunk from this process or, if the node in dir runs, asks the node.
func (a *app) diagnoseTrunk(ctx context.Context, dir string, l settings.Line) (checks []linekind.Check, err error) {
	unlock, err := lockLines(dir)
	if err == nil {
		defer unlock()
		return kinds.Of(l).Diagnose(ctx, l, trunkOpening(dir, slog.New(slog.DiscardHandler))), ctx.Err()
	}
	if runningAddr(dir) == "" {
		return nil, err
	}
	if _, err = a.settingsInForce(ctx, dir); err == nil { // warns of edits that await a reload
		err = a.callNode(ctx, dir, node.MethodTestTrunk, peer.CallTime, l.Name, &checks)
	}
	return checks, err
}

// testTrunk prints the diagnosis of the named trunk, or of each trunk if name is "".
func (a *app) testTrunk(ctx context.Context, t lineTestFlags, name string) error {
	configured, err := a.configuredLines(t.dir)
	if err != nil {
		return err
	}
	configured = slices.DeleteFunc(configured, func(l settings.Line) bool {
		return kinds.Of(l).Diagnose == nil || name != "" && !strings.EqualFold(name, l.Name)
	})
	if len(configured) == 0 {
		return terminal.Usagef("name two lines for a test call, or a SIP trunk that is configured in --data")
	}
	var failures []error
	for _, l := range configured {
		checks, err := a.diagnoseTrunk(ctx, t.dir, l)
		if err != nil {
			return err
		}
		failed := slices.IndexFunc(checks, func(c linekind.Check) bool { return !c.OK })
		if err := a.printChecks(l.Name, checks, failed < 0, t.json); err != nil {
			return err
		}
		if failed >= 0 {
			failures = append(failures, fmt.Errorf("line %s failed the %q check", l.Name, checks[failed].Topic))
		}
	}
	return errors.Join(failures...)
}

func (a *app) printChecks(line string, checks []linekind.Check, ok, asJSON bool) error {
	if asJSON {
		return json.NewEncoder(a.Out).Encode(map[string]any{"line": line, "ok": ok, "checks": checks})
	}
	w := tabwriter.NewWriter(a.Out, 0, 8, 2, ' ', 0)
	for _, c := range checks {
		result := "ok"
		if !c.OK {
			result = "FAILED"
		} else if c.Warning {
			c.Text = "warning: " + c.Text
		}
		if len(c.Settings) > 0 {
			c.Text += " (settings: " + strings.Join(c.Settings, ", ") + ")"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", line, c.Topic, result, printable(c.Text))
	}
	return w.Flush()
}

// trunkChannel is one channel of a trunk that is closed with it.
type trunkChannel struct {
	modem.Modem
	trunk linekind.Trunk
}

func (c trunkChannel) Close() error { return errors.Join(c.Modem.Close(), c.trunk.Close()) }

// connectPoll is the interval at which a test call checks whether its trunk has connected.
const connectPoll = 50 * time.Millisecond

// openForTest opens one channel of a line, and waits until the channel can dial.
func openForTest(ctx context.Context, dir string, l settings.Line, log *slog.Logger) (modem.Modem, error) {
	kind := kinds.Of(l)
	if kind.OpenTrunk == nil {
		return linekind.OrHang(ctx, func() (modem.Modem, error) {
			c, err := kind.Open(ctx, l, linekind.Opening{Heard: func() {}, Log: log})
			return c.Modem, err
		})
	}
	t, err := kind.OpenTrunk(l, trunkOpening(dir, log))
	if err != nil {
		return nil, err
	}
	t.SetStandby(false)
	for errors.Is(t.Err(), linekind.ErrConnecting) && ctx.Err() == nil {
		time.Sleep(connectPoll)
	}
	if err := t.Err(); err != nil {
		return nil, errors.Join(fmt.Errorf("%w; faxmeshd lines test %s shows details", err, l.Name), t.Close())
	}
	return trunkChannel{t.Channel(), t}, nil
}
