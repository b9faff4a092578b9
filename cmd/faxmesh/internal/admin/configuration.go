package admin

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/configfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/internal/settingcmd"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) exportConfigurationCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "export", Short: "Print the cluster's configuration as YAML", Args: cobra.NoArgs,
		Long: `Print groups, departments, rules, routes, the dial plan, blocked numbers, retention,
destinations, the policy and cluster settings as a file for "faxmesh admin apply". It omits
settings that have their default. It contains no secrets, and so no accounts, tokens
or webhooks; a password among the settings appears as "secret: stored".
Cover pages and their defaults
are not included either, and apply leaves them unchanged.`,
		Example: "  faxmesh admin export > faxmesh.yaml",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				f, err := configfile.Read(cmd.Context(), c)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(configfile.Object(f.String()))
				}
				_, err = io.WriteString(a.Out, f.String())
				return err
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON, which apply also reads")
	return cmd
}

type applyFlags struct{ dryRun, prune, yes, asJSON bool }

func (a *app) applyConfigurationCommand() *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use: "apply FILE", Short: "Show and make the changes that a configuration file asks for", Args: cobra.ExactArgs(1),
		Long: `Show the differences between a file from "faxmesh admin export" and the cluster, and
make them. FILE may be - for standard input. An invalid file changes nothing.

An entry replaces the entry of the same name. Entries and department members that
the file does not list are removed only with --prune. Sections that the file does
not have are never changed. See docs/setup/configuration-file.md.`,
		Example: "  faxmesh admin apply faxmesh.yaml --dry-run\n  faxmesh admin apply faxmesh.yaml --prune",
		RunE: func(cmd *cobra.Command, args []string) error {
			in := a.In
			if args[0] != "-" {
				file, err := os.Open(args[0])
				if err != nil {
					return err
				}
				defer file.Close()
				in = file
			}
			text, err := io.ReadAll(io.LimitReader(in, configfile.MaxSize+1))
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				changes, err := c.PreviewConfiguration(cmd.Context(), text, f.prune)
				var secrets []fax.SettingEdit
				if err == nil && !f.dryRun {
					secrets, err = a.readSecrets(text, filepath.Dir(args[0]))
				}
				if err != nil {
					return fmt.Errorf("%s: %w\nnothing was changed", args[0], err)
				}
				return a.applyChanges(cmd.Context(), c, changes, secrets, f)
			})
		},
	}
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "show the differences, and change nothing")
	cmd.Flags().BoolVar(&f.prune, "prune", false, "remove entries and department members that the file's sections do not list")
	cmd.Flags().BoolVarP(&f.yes, "yes", "y", false, "do not ask, and change retention even if faxes are then due for deletion")
	cmd.Flags().BoolVar(&f.asJSON, "json", false, "print the differences as JSON")
	return cmd
}

// readSecrets reads the secrets to which a configuration file in the folder dir refers.
func (a *app) readSecrets(text []byte, dir string) ([]fax.SettingEdit, error) {
	f, err := configfile.Parse(text)
	if err != nil {
		return nil, err
	}
	return f.Secrets(func(source, name string) (string, error) {
		switch {
		case source == "file" && filepath.IsAbs(name):
			return settingcmd.ReadValue(name, a.In)
		case source == "file":
			return settingcmd.ReadValue(filepath.Join(dir, name), a.In)
		case os.Getenv(name) == "":
			return "", fmt.Errorf("the environment variable %s is not set", name)
		}
		return os.Getenv(name), nil
	})
}

func (a *app) applyChanges(ctx context.Context, c *clientlib.Client, all []fax.ConfigurationChange, secrets []fax.SettingEdit, f applyFlags) error {
	type shownChange struct {
		fax.ConfigurationChange
		Before map[string]any `json:"before,omitempty"`
		After  map[string]any `json:"after,omitempty"`
	}
	var changes []fax.ConfigurationChange
	shown, deletes, kept := []shownChange{}, 0, 0
	show := func(change fax.ConfigurationChange) {
		shown = append(shown, shownChange{change, configfile.Object(change.Before), configfile.Object(change.After)})
		if change.Action == fax.ActionKeep {
			kept += 1 + change.Omitted
		} else {
			changes, deletes = append(changes, change), deletes+change.Deletes
			if !f.asJSON {
				a.printChange(change)
			}
		}
	}
	for _, change := range all {
		show(change)
	}
	if err := a.confirmPruning(ctx, c, changes, f.yes || f.dryRun); err != nil {
		return err
	}
	summary := "changes to make"
	if !f.dryRun {
		if deletes > 0 && !f.yes {
			return fmt.Errorf("nothing was changed, because %d faxes would be deleted for good; to confirm, add --yes", deletes)
		}
		defer a.watchNumbers(ctx, c)()
		replaced, rest, err := configfile.ApplyNodeSettings(ctx, c, changes, secrets)
		if err != nil {
			return fmt.Errorf("%w\nstopped before the first change", err)
		}
		for _, change := range replaced {
			show(change)
		}
		if done, err := configfile.Apply(ctx, c, rest); err != nil {
			return fmt.Errorf("%w\nstopped after %d of %d changes; apply the file again to make the rest", err, len(changes)-len(rest)+done, len(changes))
		}
		summary = "changes made"
	}
	if f.asJSON {
		return a.JSON(map[string]any{"dry_run": f.dryRun, "changed": len(changes) > 0, "changes": shown})
	}
	if len(changes) == 0 {
		a.PrintLine("no changes")
	} else {
		a.PrintLine("%s: %d", summary, len(changes))
	}
	if kept > 0 {
		a.PrintLine("entries kept although they, or some of their members, are not in the file: %d; list them with --prune --dry-run", kept)
	}
	return nil
}

// printChange prints the lines in which the old and the new entry differ.
func (a *app) printChange(c fax.ConfigurationChange) {
	if c.Place != 0 {
		a.PrintLine("%s at position %d", terminal.Clean(c.Title()), c.Place)
	} else {
		a.PrintLine("%s", terminal.Clean(c.Title()))
	}
	for _, side := range [][3]string{{"-", c.Before, c.After}, {"+", c.After, c.Before}} {
		for line := range strings.SplitSeq(side[1], "\n") {
			if !slices.Contains(strings.Split(side[2], "\n"), line) {
				a.PrintLine("  %s %s", side[0], terminal.Clean(line))
			}
		}
	}
	if c.Deletes > 0 {
		a.PrintLine("  faxes then due for deletion: %d", c.Deletes)
	}
}
