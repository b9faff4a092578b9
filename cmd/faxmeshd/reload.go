package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// Control RPCs for the settings of a running node.
const (
	methodReload   = "reload"   // returns a reloadResult
	methodSettings = "settings" // returns a settingsReport
)

// reloadableSections lists the sections that loadServices applies as a whole, as it does trunks.
var reloadableSections = []string{"TELEPHONE", "HEADER", "MAIL", "DIRECTORY", "OIDC", "READING", "BACKUP", "OBJECTSTORE"}

// reloadableKeys lists the keys of other sections that a reload applies. The rest need a restart.
var reloadableKeys = map[string][]string{
	"NODE":     {"DRAINLIMIT"},
	"WEB":      {"CERTIFICATE", "KEY", "TRUSTEDPROXIES", "URL", "ADVERTISE", "ACME", "ACMEDIRECTORY"},
	"NETWORK":  {"ALLOWAUTOACCOUNTCREATION", "ACCOUNTINUSE"},
	"SESSION":  {"IDLELIMIT", "LIFELIMIT"},
	"VISITORS": {"MOST", "MOSTPERADDRESS", "MOSTPERMINUTE", "GRACE"},
	"LINE":     {"USE", "SENDHOURS", "ANSWERHOURS"},
}

// settingChange is a difference between the settings in force and the settings file.
type settingChange struct {
	Section string `json:"section"`
	Key     string `json:"key,omitempty"` // empty if the whole section was added or removed
	Restart bool   `json:"restart"`       // a reload does not apply it
}

func (c settingChange) String() string { return strings.TrimSpace("[" + c.Section + "] " + c.Key) }

// changesBetween returns the differences between two complete lists of settings.
func changesBetween(inForce, wanted []settings.Setting) (changes []settingChange) {
	for _, s := range slices.Concat(inForce, wanted) {
		sameSection := func(other settings.Setting) bool { return other.Section == s.Section }
		sameValue := func(other settings.Setting) bool { return sameKey(s)(other) && other.Value == s.Value }
		c := settingChange{s.Section, s.Key, !slices.Contains(reloadableKeys[strings.TrimRight(s.Section, "0123456789")], s.Key)}
		switch {
		case !slices.ContainsFunc(inForce, sameSection) || !slices.ContainsFunc(wanted, sameSection):
			c.Key, c.Restart = "", true
		case slices.ContainsFunc(inForce, sameValue) && slices.ContainsFunc(wanted, sameValue):
			continue
		}
		if slices.Contains(reloadableSections, s.Section) || isTrunk(s.Section, inForce, wanted) {
			c.Restart = false
		}
		if !slices.Contains(changes, c) {
			changes = append(changes, c)
		}
	}
	return changes
}

// isTrunk reports whether section is a line that is a modem in neither list.
func isTrunk(section string, inForce, wanted []settings.Setting) bool {
	modem := func(s settings.Setting) bool {
		return s.Section == section && s.Key == "TYPE" && kinds.Of(settings.Line{Type: s.Value}).OpenTrunk == nil
	}
	return strings.HasPrefix(section, "LINE") && !slices.ContainsFunc(inForce, modem) && !slices.ContainsFunc(wanted, modem)
}

// afterReload returns the settings in force once wanted has been applied, except for the sections
// in unusable and the changes that need a restart.
func afterReload(inForce, wanted []settings.Setting, unusable map[string]error) (all []settings.Setting) {
	changes := changesBetween(inForce, wanted)
	held := func(s settings.Setting) bool {
		return slices.ContainsFunc(changes, func(c settingChange) bool {
			return c.Section == s.Section && (c.Key == "" || c.Key == s.Key) && (c.Restart || unusable[s.Section] != nil)
		})
	}
	for _, s := range wanted {
		if !held(s) {
			all = append(all, s)
		} else if i := slices.IndexFunc(inForce, sameKey(s)); i >= 0 {
			all = append(all, inForce[i])
		}
	}
	for _, s := range inForce {
		if held(s) && !slices.ContainsFunc(wanted, sameKey(s)) {
			all = append(all, s)
		}
	}
	return all
}

func sameKey(s settings.Setting) func(settings.Setting) bool {
	return func(other settings.Setting) bool { return other.Section == s.Section && other.Key == s.Key }
}

// reloadResult names the changed settings.
type reloadResult struct {
	Applied []string `json:"applied"`
	Restart []string `json:"needs_restart"`
	// Overridden names the settings that have no effect, because the cluster's policy sets them.
	Overridden []string `json:"overridden,omitempty"`
	// Unusable gives the reason for each section that the node cannot apply yet.
	Unusable []string `json:"unusable,omitempty"`
}

// settingsReport is the response to methodSettings.
type settingsReport struct {
	InForce []settings.Setting `json:"in_force"`
	Pending []settingChange    `json:"pending"`
	Invalid string             `json:"invalid"` // why the settings file cannot be used, if so
}

func (a *app) reloadCommand() *cobra.Command {
	var dir string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "reload",
		Short: "Apply changed settings to the running node",
		Long: `Make the running node read its settings file again, as SIGHUP does. No call is
interrupted. If the file has an error, nothing changes. Settings that are stored
in the cluster need no reload.

These settings take effect without a restart:
  [TELEPHONE], [HEADER], [MAIL], [DIRECTORY], [OIDC], [READING], [BACKUP]
  [NODE]      DRAINLIMIT
  [NETWORK]   ALLOWAUTOACCOUNTCREATION, ACCOUNTINUSE
  [SESSION]   IDLELIMIT, LIFELIMIT
  [VISITORS]  MOST, MOSTPERADDRESS, MOSTPERMINUTE, GRACE
  [WEB]       CERTIFICATE, KEY, TRUSTEDPROXIES, URL, ADVERTISE, ACME, ACMEDIRECTORY
  [LINEn]     USE, SENDHOURS, ANSWERHOURS; all keys of a SIP trunk, once it is idle

The command lists any other changed settings as needing a restart.`,
		Example: `  faxmeshd reload --data /var/lib/faxmesh`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var r reloadResult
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
