package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// port is a modem device, with its line settings (if configured) and its probe result.
type port struct {
	device string
	line   *settings.Line // nil if not configured
	linekind.Finding
}

func (a *app) linesCommand() *cobra.Command {
	var dir string
	var probe, asJSON, known bool
	cmd := &cobra.Command{
		Use:   "lines [DEVICE...]",
		Short: "Detect modems and test lines",
		Long: `List this machine's serial ports and the lines configured in --data. Each port
is probed for a fax modem, its service classes and its speeds, and settings are
suggested for modems that are not configured yet. With DEVICE arguments, only
those are examined. Stop the server first, or use --probe=false. A port in use by
another program is shown as busy, with advice.

Many modem models are recognized, and their workarounds are applied
automatically. --known lists them, and the MODEM setting selects one manually.`,
		Example: `  faxmeshd lines
  faxmeshd lines /dev/ttyACM0
  faxmeshd lines --data /var/lib/faxmesh --probe=false
  faxmeshd lines --json
  faxmeshd lines --known`,
		Args: cobra.ArbitraryArgs, // otherwise cobra treats a device as a subcommand
		RunE: func(cmd *cobra.Command, args []string) error {
			if known {
				return a.showKnown()
			}
			return a.lines(cmd.Context(), dir, probe, asJSON, args)
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&probe, "probe", true, "open the serial ports and probe for modems")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().BoolVar(&known, "known", false, "list the recognized modem models")
	cmd.AddCommand(a.linesTestCommand(), a.linesAnswerCommand())
	return cmd
}

func (a *app) lines(ctx context.Context, dir string, probe, asJSON bool, devices []string) error {
	configured, err := a.configuredLines(dir)
	if err != nil {
		return err
	}
	there, err := localDevices(kinds)
	if err != nil {
		return err
	}
	all := selectPorts(survey(configured, there), devices)
	if probe {
		unlock, err := lockLines(dir)
		if err != nil {
			return err
		}
		defer unlock()
		if err := probeAll(ctx, all); err != nil {
			return err
		}
	}
	if asJSON {
		return a.linesAsJSON(all, lastLineIndex(configured))
	}
	return a.showLines(all, lastLineIndex(configured), probe)
}

// configuredLines returns the lines of the node in dir, or nil if dir is "".
func (a *app) configuredLines(dir string) ([]settings.Line, error) {
	if dir == "" {
		return nil, nil
	}
	values, err := a.readSettings(dir, nil)
	if err != nil {
		return nil, err
	}
	return values.Server().Lines, nil
}

// lockLines locks the data directory dir, so that the node cannot start while this command
// uses its modems. It does nothing if dir is "".
func lockLines(dir string) (unlock func(), err error) {
	if dir == "" {
		return func() {}, nil
	}
	return lockData(dir)
}

// lastLineIndex returns the highest n of the configured [LINEn] sections.
func lastLineIndex(configured []settings.Line) int {
	if len(configured) == 0 {
		return 0
	}
	return configured[len(configured)-1].Index // sorted by index
}

// localDevice is a device on this machine that a line type could use.
type localDevice struct {
	kind   linekind.Kind
	device string
}

func localDevices(kinds linekind.Table) (there []localDevice, err error) {
	for _, k := range kinds {
		if k.Devices == nil {
			continue
		}
		devices, err := k.Devices()
		if err != nil {
			return nil, err
		}
		for _, device := range devices {
			there = append(there, localDevice{k, device})
		}
	}
	return there, nil
}

// survey lists the serial ports to examine: those of configured lines, then unused local
// devices.
func survey(configured []settings.Line, localDevices []localDevice) []port {
	var all []port
	for i, l := range configured {
		all = append(all, port{device: l.Device, line: &configured[i]})
	}
	for _, p := range localDevices {
		taken := slices.ContainsFunc(configured, func(l settings.Line) bool {
			return l.Type == p.kind.Type && p.kind.Same(l.Device, p.device)
		})
		if !taken {
			all = append(all, port{device: p.device})
		}
	}
	return all
}

// probeAll probes all ports concurrently, because a port without a modem takes the full
// timeout.
func probeAll(ctx context.Context, all []port) error {
	var asking sync.WaitGroup
	errs := make([]error, len(all))
	for i := range all {
		asking.Go(func() { errs[i] = all[i].examine(ctx) })
	}
	asking.Wait()
	return errors.Join(errs...)
}

func (f *port) examine(ctx context.Context) (err error) {
	l, bare := kinds.Bare(f.device), true
	if f.line != nil {
		l, bare = *f.line, false
	}
	if examine := kinds.Of(l).Examine; examine != nil {
		f.Finding, err = examine(ctx, l, bare)
	}
	return err
}

// selectPorts returns a port for each of devices, even one that the system does not list. If
// devices is empty, it returns every port.
func selectPorts(all []port, devices []string) []port {
	if len(devices) == 0 {
		return all
	}
	var chosen []port
	for _, device := range devices {
		i := slices.IndexFunc(all, func(f port) bool { return f.device == device })
		if i < 0 {
			chosen = append(chosen, port{device: device})
		} else {
			chosen = append(chosen, all[i])
		}
	}
	return chosen
}

// printable replaces control characters in a modem's response, so that it is safe to print.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r >= 0x80 && r < 0xa0 {
			return '?'
		}
		return r
	}, s)
}
