package account

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) profileCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "profile",
		Short: "Show and change your account's preferences, which apply on every machine",
		Long: `Show and change your roaming profile, the preferences that follow you to every
machine: sending defaults, cover page details, list views, sounds and notifications.

For this machine's settings, such as ports, use: faxmesh settings`,
		Example: `  faxmesh profile list --all
  faxmesh profile set send.at=18:00 cover.name="Anna Müller"
  faxmesh profile unset send.at`,
	}, a.profileList(), a.profileGet(), a.profileSet(), a.profileUnset())
}

func (a *app) profileList() *cobra.Command {
	var asJSON, all bool
	cmd := &cobra.Command{
		Use: "list", Short: "List your preferences", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				p, err := c.Profile(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty([]fax.Setting(p)))
				}
				var rows [][]string
				for _, s := range p {
					k, _ := fax.FindProfileKey(s.Key)
					if s.Locked {
						k.Help = "(locked by your administrator) " + k.Help
					} else if s.Default == s.Value {
						k.Help = "(your administrator's default) " + k.Help
					}
					rows = append(rows, []string{s.Key, s.Value, k.Help})
				}
				for _, k := range fax.ProfileKeys() {
					if all && p.Get(k.Name) == "" {
						rows = append(rows, []string{k.Name, "", k.Help})
					}
				}
				return a.Table("Nothing is set; see: faxmesh profile list --all", "SETTING VALUE MEANING", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().BoolVar(&all, "all", false, "include settings that are not set")
	return cmd
}

func (a *app) profileGet() *cobra.Command {
	return &cobra.Command{
		Use: "get SETTING", Short: "Print the value of a setting", Args: cobra.ExactArgs(1), ValidArgsFunction: completeSettings(""),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				p, err := c.Profile(cmd.Context())
				if err != nil {
					return err
				}
				value := p.Get(args[0])
				if value == "" {
					return fax.Errorf(fax.NotFound, "%q is not set", args[0])
				}
				a.PrintLine("%s", terminal.Clean(value))
				return nil
			})
		},
	}
}

func (a *app) profileSet() *cobra.Command {
	var other bool
	cmd := &cobra.Command{
		Use: "set SETTING=VALUE...", Short: "Change settings", Args: cobra.MinimumNArgs(1), ValidArgsFunction: completeSettings("="),
		RunE: func(cmd *cobra.Command, args []string) error {
			var settings []fax.Setting
			for _, arg := range args {
				key, value, is := strings.Cut(arg, "=")
				k, known := fax.FindProfileKey(key)
				switch {
				case !is || value == "":
					return terminal.Usagef("%q is not SETTING=VALUE", arg)
				case !known && !other:
					return terminal.Usagef("unknown setting %q; see: faxmesh profile list --all, or use --allow-unknown to set it for another client", key)
				}
				s := fax.Setting{Key: key, Value: value}
				if err := s.Check(); err != nil {
					return &terminal.Error{Status: terminal.Usage, Err: err}
				}
				if err := k.CheckValue(value); known && err != nil {
					return &terminal.Error{Status: terminal.Usage, Err: err}
				}
				if err := cli.CheckPreference(key, value); err != nil {
					return err
				}
				if key == "send.at" {
					at, err := cli.ParseWhen(value, time.Now())
					if err == nil {
						err = cli.CheckTimes(fax.At(at), nil)
					}
					if err != nil {
						return err
					}
				}
				settings = append(settings, s)
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return c.SetProfile(cmd.Context(), settings...) })
		},
	}
	cmd.Flags().BoolVar(&other, "allow-unknown", false, "allow setting names that this client does not recognize")
	return cmd
}

func (a *app) profileUnset() *cobra.Command {
	return &cobra.Command{
		Use: "unset SETTING...", Short: "Remove settings", Args: cobra.MinimumNArgs(1), ValidArgsFunction: completeSettings(""),
		RunE: func(cmd *cobra.Command, args []string) error {
			var settings []fax.Setting
			for _, key := range args {
				s := fax.Setting{Key: key}
				if err := s.Check(); err != nil {
					return &terminal.Error{Status: terminal.Usage, Err: err}
				}
				settings = append(settings, s)
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return c.SetProfile(cmd.Context(), settings...) })
		},
	}
}

func completeSettings(end string) func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return func(*cobra.Command, []string, string) (words []string, how cobra.ShellCompDirective) {
		for _, k := range fax.ProfileKeys() {
			words = append(words, k.Name+end+"\t"+k.Help)
		}
		if how = cobra.ShellCompDirectiveNoFileComp; end != "" {
			how |= cobra.ShellCompDirectiveNoSpace
		}
		return words, how
	}
}
