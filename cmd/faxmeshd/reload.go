package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/config"
)

// Control RPCs for the settings of a running node.
const (
	methodReload   = "reload"   // returns a config.Reloaded
	methodSettings = "settings" // returns a settingsReport
)

// settingsReport is the response to methodSettings.
type settingsReport struct {
	InForce []settings.Setting `json:"in_force"`
	Pending []config.Change    `json:"pending"`
	Invalid string             `json:"invalid"` // why the settings file cannot be used, if so
}

// liveSettings connects a running node to its settings file.
type liveSettings struct {
	*config.Live
	app       *app
	dir       string
	node      *node.Node
	log       *slog.Logger
	reloading sync.Mutex // the file that was read last is applied last
}

// reload reads the settings file and applies it. It logs the outcome.
func (s *liveSettings) reload() (result config.Reloaded, err error) {
	s.reloading.Lock()
	defer s.reloading.Unlock()
	local, err := s.app.localSettings(s.dir, nil)
	if err == nil {
		result, err = s.Reload(s.node, local)
	}
	if err != nil {
		s.log.Error("settings not reloaded; the previous ones stay in force", "err", err)
	}
	return result, err
}

// serve handles methodReload and methodSettings.
func (s *liveSettings) serve() {
	s.node.Cluster().HandleOwn(methodReload, func(context.Context, []byte) ([]byte, error) {
		result, err := s.reload()
		if err != nil {
			return nil, fax.Errorf(fax.Invalid, "the node keeps its settings: %v", err)
		}
		return json.Marshal(result)
	})
	s.node.Cluster().HandleOwn(methodSettings, func(context.Context, []byte) ([]byte, error) {
		r := settingsReport{InForce: s.InForce(s.node)}
		if values, err := s.app.readSettings(s.dir, nil); err != nil {
			r.Invalid = err.Error()
		} else {
			r.Pending = s.Pending(values)
		}
		return json.Marshal(r)
	})
}

// liveKeys lists the settings that a reload applies, with a line for each section.
func liveKeys() string {
	live, partly := map[string][]string{}, map[string]bool{}
	for _, k := range schema.Keys {
		section := "[" + strings.Replace(k.Section, "#", "n", 1) + "]"
		if k.Live && !k.SiteOnly {
			live[section] = append(live[section], k.Name)
		} else {
			partly[section] = true
		}
	}
	var rows []string
	for _, section := range slices.Sorted(maps.Keys(live)) {
		if partly[section] {
			section += " " + strings.Join(live[section], ", ")
		}
		rows = append(rows, "  "+section)
	}
	return strings.Join(rows, "\n")
}

func (a *app) reloadCommand() *cobra.Command {
	var dir string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "reload",
		Short: "Apply changed settings to the running server",
		Long: `Make the running server read its settings file again, as SIGHUP does. No call is
interrupted. If the file has an error, nothing changes. Settings that are stored
in the cluster need no reload.

These settings take effect without a restart:
` + liveKeys() + `
  and all keys of a SIP trunk, once it is idle

The command lists any other changed settings as needing a restart.`,
		Example: `  faxmeshd reload --data /var/lib/faxmesh`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var r config.Reloaded
			if err := a.callNode(cmd.Context(), dir, methodReload, requestTimeout, nil, &r); err != nil {
				return err
			}
			if asJSON {
				return json.NewEncoder(a.Out).Encode(r)
			}
			for _, name := range r.Applied {
				a.printLine("applied: %s", name)
			}
			for _, name := range r.Restart {
				a.printLine("needs a restart: %s", name)
			}
			for _, name := range r.Overridden {
				a.printLine("no effect, because the policy sets it: %s", name)
			}
			for _, reason := range r.Unusable {
				a.printLine("not applied yet: %s", reason)
			}
			if len(r.Unusable)+len(r.Applied)+len(r.Restart)+len(r.Overridden) == 0 {
				a.printLine("reloaded; no setting has changed")
			}
			return nil
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// settingsInForce returns the settings of the node that runs in dir, and warns of differences
// from the settings file. If no node runs, it returns the settings that a start would use.
func (a *app) settingsInForce(ctx context.Context, dir string) ([]settings.Setting, error) {
	var r settingsReport
	if runningAddr(dir) != "" {
		err := a.callNode(ctx, dir, methodSettings, requestTimeout, nil, &r)
		if err == nil {
			a.warnPending(r)
			return r.InForce, nil
		}
		fmt.Fprintf(a.Err, "%s: warning: showing the settings file, not the settings in force: %v\n", program, err)
	}
	values, err := a.readSettings(dir, nil)
	if err != nil {
		return nil, err
	}
	return values.All(), nil
}

func (a *app) warnPending(r settingsReport) {
	if r.Invalid != "" {
		fmt.Fprintf(a.Err, "%s: warning: the node cannot reload or restart with its settings file: %s\n", program, r.Invalid)
	}
	for _, c := range r.Pending {
		remedy := "run faxmeshd reload"
		if c.Restart {
			remedy = "restart the node"
		}
		fmt.Fprintf(a.Err, "%s: warning: %s has changed in the settings file; %s to apply it\n", program, c, remedy)
	}
}
