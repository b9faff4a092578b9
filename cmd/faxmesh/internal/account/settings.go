package account

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) settingsCommand() *cobra.Command {
	var asJSON bool
	show := func(cmd *cobra.Command, _ []string) error {
		p, err := a.Profile()
		if err != nil {
			return err
		}
		values, err := a.ClientSettings(p)
		if err != nil {
			return err
		}
		here, err := p.ServerDefaults()
		if err != nil {
			return err
		}
		all := here.Origins(values.All(), p.Path(settings.ClientFile))
		if asJSON {
			return a.JSON(all)
		}
		return a.Table("", "SECTION KEY VALUE ORIGIN", settingRows(all))
	}
	cmd := &cobra.Command{
		Use:   "settings",
		Short: "Show and change this client's settings",
		Long: `Show this client's settings and the origin of each: the default, NCFAXCLIENT.DAT in
the --home directory (possibly merged from the server's CLIENTSETTINGS.TXT at login),
or the environment, which takes precedence. A setting that your administrator has
locked cannot be changed by any of these. Log out before changing settings,
because a session is bound to its notification port.`,
		Example: `  faxmesh settings
  faxmesh settings set LOWTCPDYNAMICPORT=3000 HIGHTCPDYNAMICPORT=3100
  faxmesh settings set NETWORK.CLIENTTCPSERVERPORT=7485
  faxmesh settings merge CLIENTSETTINGS.TXT`,
		Args: cobra.NoArgs,
		RunE: show,
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.AddCommand(a.setCommand(), a.unsetCommand(), a.mergeCommand())
	return cmd
}

func (a *app) setCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "set KEY=VALUE...",
		Short: "Change settings",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			return a.changeSettings(func(f *settings.File) error {
				for _, arg := range args {
					if err := setOne(f, arg); err != nil {
						return err
					}
				}
				return nil
			})
		},
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			var words []string
			for _, k := range settings.ClientSchema.Keys {
				words = append(words, k.Name+"=\t"+k.Help)
			}
			return words, cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
		},
	}
}

func (a *app) unsetCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "unset KEY...",
		Short: "Reset settings to their defaults",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			return a.changeSettings(func(f *settings.File) error {
				for _, arg := range args {
					k, err := findKey(arg)
					if err != nil {
						return err
					}
					f.Unset(k.Section, k.Name)
				}
				return nil
			})
		},
	}
}

func (a *app) mergeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "merge FILE",
		Short: "Import settings from a CLIENTSETTINGS.TXT file, without overwriting your own values",
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			from, err := settings.ReadFile(args[0])
			if err != nil {
				return err
			}
			return a.changeSettings(func(f *settings.File) error {
				taken, err := f.Merge(from)
				for _, e := range taken {
					fmt.Fprintf(a.Out, "[%s] %s=%s\n", e.Section, e.Key, terminal.Clean(e.Value))
				}
				return err
			})
		},
	}
}

func settingRows(all []settings.Setting) [][]string {
	var rows [][]string
	for _, s := range all {
		rows = append(rows, []string{"[" + s.Section + "]", s.Key, s.Value, s.Origin})
	}
	return rows
}

// changeSettings edits the client's settings file. It saves the result only if it is valid.
func (a *app) changeSettings(change func(*settings.File) error) error {
	p, err := a.Profile()
	if err != nil {
		return err
	}
	if p.LoggedIn() {
		return fmt.Errorf("settings cannot be changed while logged in; type: faxmesh logout")
	}
	f, err := p.SettingsFile()
	if err != nil {
		return err
	}
	before, err := settings.Parse(f.Name, f.Bytes())
	if err != nil {
		return err
	}
	locks, err := p.Locks()
	if err != nil {
		return err
	}
	if err := change(f); err != nil {
		return err
	}
	changed, err := settings.Parse(f.Name, f.Bytes())
	if err != nil {
		return err
	}
	if err := home.CheckEdit(locks, before, changed); err != nil {
		return fmt.Errorf("settings not changed: %w", err)
	}
	return p.SaveSettings(f)
}

// setOne sets KEY=VALUE or SECTION.KEY=VALUE.
func setOne(f *settings.File, arg string) error {
	name, value, found := strings.Cut(arg, "=")
	if !found {
		return terminal.Usagef("%q is not KEY=VALUE", arg)
	}
	k, err := findKey(name)
	if err != nil {
		return err
	}
	return f.Set(k.Section, k.Name, value)
}

// findKey looks up KEY or SECTION.KEY.
func findKey(name string) (settings.Key, error) {
	section, key, dotted := strings.Cut(name, ".")
	if !dotted {
		section, key = "", name
	}
	for _, k := range settings.ClientSchema.Keys {
		if strings.EqualFold(k.Name, key) && (section == "" || strings.EqualFold(k.Section, section)) {
			return k, nil
		}
	}
	return settings.Key{}, terminal.Usagef("%s is not a setting of %s; see: faxmesh settings", name, settings.ClientFile)
}

// mergeServerDefaults adds the server's default client settings to the settings file, keeping
// the user's values. It runs at each password login, before the session is saved, because
// settings cannot change during a session.
func (a *app) mergeServerDefaults(ctx context.Context, p home.Profile, c *clientlib.Client, server string) error {
	all, err := c.Shipped(ctx)
	if kind := fax.KindOf(err); err != nil && (kind == fax.NotFound || kind == fax.Unsupported) {
		return nil // the node has no defaults; keep the earlier ones
	}
	if err != nil {
		return fmt.Errorf("cannot fetch the default client settings from the server: %w", err)
	}
	before, err := p.ServerDefaults()
	if err != nil {
		return err
	}
	f, err := p.SettingsFile()
	if err != nil {
		return err
	}
	was := string(f.Bytes())
	now, err := f.Follow(settings.ClientSchema, home.Entries(all), home.Entries(before.Settings))
	if err != nil {
		return err
	}
	merged, err := settings.Parse(f.Name, f.Bytes())
	if err == nil {
		_, _, err = settings.ClientSchema.Resolve(merged.Layer())
	}
	if err != nil {
		return fmt.Errorf("your settings were left unchanged, because the server's client defaults conflict with them: %w", err)
	}
	here := home.ServerDefaults{Server: server}
	for _, e := range now {
		here.Settings = append(here.Settings, fax.Shipped{Section: e.Section, Key: e.Key, Value: e.Value})
	}
	if string(f.Bytes()) != was { // save first: an unrecorded value counts as the user's own
		if err := p.SaveSettings(f); err != nil {
			return err
		}
		fmt.Fprintf(a.Err, "merged the server's client settings into %s\n", f.Name)
	}
	return p.Write(home.ServerDefaultsFile, here)
}
