package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/config"
)

func serverPath(dir string) string {
	return filepath.Join(dir, settings.ServerFolder, settings.ServerFile)
}

func machine(dir string) config.Machine {
	return config.Machine{Dir: dir, Folder: settingsFolder(dir), BackupInputs: backupFlags{dir: dir}.scheduled}
}

// nodeConfig loads the node in dir. Every command that starts or checks a node calls it.
func nodeConfig(dir string, values *settings.Values, log *slog.Logger) (node.Config, error) {
	return machine(dir).Load(values, clusterOptions(dir, values, log))
}

// readSettings returns the effective settings of the node in dir; see resolveSettings.
func (a *app) readSettings(dir string, flags settings.Layer) (*settings.Values, error) {
	r, err := a.resolveSettings(dir, flags)
	return r.Values, err
}

// resolveSettings puts the local settings on top of the node's last copy of the cluster's. It prints
// warnings to Err.
func (a *app) resolveSettings(dir string, flags settings.Layer) (config.Resolved, error) {
	local, err := a.localSettings(dir, flags)
	if err != nil {
		return config.Resolved{}, err
	}
	stored, err := machine(dir).Stored()
	if err != nil {
		fmt.Fprintf(a.Err, "%s: warning: cannot read the copy of the cluster's settings: %v\n", program, err)
	}
	r, err := stored.Resolve(local)
	for _, w := range r.Warnings {
		fmt.Fprintf(a.Err, "%s: warning: %v\n", program, w)
	}
	return r, err
}

// localSettings returns the settings of the file, its overrides and flags, in rising priority. With
// [SETUP], the file need not exist yet.
func (a *app) localSettings(dir string, flags settings.Layer) (settings.Layer, error) {
	f, err := settings.ReadFile(serverPath(dir))
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return nil, cmp.Or(checkOwnership(dir), err)
	case missing:
		f = &settings.File{}
	case err != nil:
		return nil, err
	}
	over, err := overrides()
	if err != nil {
		return nil, err
	}
	local := slices.Concat(f.Layer(), over, flags)
	setsUp := func(s settings.Setting) bool {
		return s.Value != "" && (s.Name() == "SETUP.FOUNDER" || s.Name() == "SETUP.PEERS")
	}
	if missing && !slices.ContainsFunc(local, setsUp) {
		return nil, fmt.Errorf("%s is not a node's data directory: %s is missing; "+
			"create one with faxmeshd init or faxmeshd join, or set [SETUP] in a container (docs/setup/containers.md)",
			dir, filepath.Join(settings.ServerFolder, settings.ServerFile))
	}
	return local, nil
}

func (a *app) configCommand() *cobra.Command {
	var dir string
	var asJSON bool
	check := a.checkCommand()
	show := &cobra.Command{
		Use:   "show",
		Short: "Show each setting's effective value and origin",
		Long: `Show the settings in force in the running server, with a warning for each one that
has since changed in the settings file. If the server is not running, show the
settings that a start would use.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := requireData(dir); err != nil {
				return err
			}
			all, err := a.settingsInForce(cmd.Context(), dir)
			if err != nil {
				return err
			}
			return a.showSettings(all, asJSON)
		},
	}
	show.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	dataFlag(show, &dir)
	cmd := group("config", "Check and show a server's settings, and change the cluster's",
		"  faxmeshd config check --data /var/lib/faxmesh\n  faxmeshd config show --data /var/lib/faxmesh\n  faxmeshd config undo --data /var/lib/faxmesh", check, show)
	cmd.AddCommand(a.clusterSettingCommands()...)
	return cmd
}

func (a *app) checkClientSettings(path string) error {
	f, err := settings.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	_, warnings, err := policy.ParseShipped(f)
	for _, w := range warnings {
		fmt.Fprintf(a.Err, "%s: warning: %v\n", program, w)
	}
	return err
}

func (a *app) showSettings(all []settings.Setting, asJSON bool) error {
	all = schema.Redact(all)
	if asJSON {
		e := json.NewEncoder(a.Out)
		e.SetIndent("", "  ")
		return e.Encode(all)
	}
	w := tabwriter.NewWriter(a.Out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "SECTION\tKEY\tVALUE\tORIGIN")
	for _, s := range all {
		value, _, _ := strings.Cut(s.Value, "\n") // of a certificate
		fmt.Fprintf(w, "[%s]\t%s\t%s\t%s\n", s.Section, s.Key, dash(value), s.Origin)
	}
	return w.Flush()
}
