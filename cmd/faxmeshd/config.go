package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

func serverPath(dir string) string {
	return filepath.Join(dir, settings.ServerFolder, settings.ServerFile)
}

// readSettings resolves the settings from the defaults, the file, its overrides and flags, in
// rising priority. It prints warnings to Err. With [SETUP], the file need not exist yet.
func (a *app) readSettings(dir string, flags settings.Layer) (*settings.Values, error) {
	f, err := settings.ReadFile(serverPath(dir))
	if errors.Is(err, fs.ErrPermission) {
		return nil, cmp.Or(checkOwnership(dir), err)
	}
	missing := errors.Is(err, fs.ErrNotExist)
	if missing {
		f, err = schema.Template(nil)
	}
	if err != nil {
		return nil, err
	}
	over, err := overrides()
	if err != nil {
		return nil, err
	}
	values, warnings, err := schema.Resolve(f.Layer(), over, flags)
	for _, w := range warnings {
		fmt.Fprintf(a.Err, "%s: warning: %v\n", program, w)
	}
	if err != nil {
		return nil, err
	}
	if missing && !values.Setup().On() {
		return nil, fmt.Errorf("%s is not a node's data directory: %s is missing; create one with faxmeshd init or faxmeshd join, or set [SETUP] in a container (docs/setup/containers.md)", dir, filepath.Join(settings.ServerFolder, settings.ServerFile))
	}
	if err := kinds.Judge(values.Server().Lines); err != nil {
		return nil, fmt.Errorf("%s: %w", serverPath(dir), err)
	}
	if err := place(values.Server().Telephone).Check(); err != nil {
		return nil, fmt.Errorf("%s: section [TELEPHONE]: %w", serverPath(dir), err)
	}
	return values, nil
}

func (a *app) configCommand() *cobra.Command {
	var dir string
	var asJSON bool
	check := a.checkCommand()
	show := &cobra.Command{
		Use:   "show",
		Short: "Show each setting's effective value and origin",
		Long: `Show the settings in force in the running node, with a warning for each one that
has since changed in the settings file. If the node is not running, show the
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
	return group("config", "Check and show a node's settings",
		"  faxmeshd config check --data /var/lib/faxmesh\n  faxmeshd config show --data /var/lib/faxmesh", check, show)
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
	for i, s := range all {
		if s.Key == "DIALPREFIX" {
			all[i].Value = phone.Mask(phone.MarkPrefix(s.Value))
		}
		if s.Key == "PASSWORD" && s.Value != "" && strings.HasPrefix(s.Section, "LINE") {
			all[i].Value = "(set)"
		}
	}
	if asJSON {
		e := json.NewEncoder(a.Out)
		e.SetIndent("", "  ")
		return e.Encode(all)
	}
	w := tabwriter.NewWriter(a.Out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "SECTION\tKEY\tVALUE\tORIGIN")
	for _, s := range all {
		value := s.Value
		if value == "" {
			value = "-"
		}
		fmt.Fprintf(w, "[%s]\t%s\t%s\t%s\n", s.Section, s.Key, value, s.Origin)
	}
	return w.Flush()
}
