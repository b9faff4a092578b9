package admin

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) policyCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "policy",
		Short: "Lock settings, and set defaults and login rules, for the cluster or a site",
		Long: `Lock client settings and profile settings, set their defaults, and set the login
rules: visitors, concurrent logins and session limits.

A lock takes precedence over a default, a site's rule over the cluster's, and the
policy over a server's own files. A user's site is that of the server at which the
user logged in. Changes need no restart.`,
		Example: `  faxmesh admin policy lock SAVEWINDOWSPW=0 send.cover=on
  faxmesh admin policy lock --site Berlin LOWTCPDYNAMICPORT=4000 HIGHTCPDYNAMICPORT=4100
  faxmesh admin policy set ACCOUNTINUSE=REFUSE cover.company="St Anne's Hospital"
  faxmesh admin policy unset send.cover`,
	}, a.policyList(),
		a.policyChange("lock SETTING=VALUE...", "Set values that users cannot change", func(arg string) (fax.PolicyRule, error) { return parseRule(arg, true) }),
		a.policyChange("set SETTING=VALUE...", "Set login rules, or defaults that users can change", func(arg string) (fax.PolicyRule, error) { return parseRule(arg, false) }),
		a.policyChange("unset SETTING...", "Remove locks, defaults or login rules", func(arg string) (fax.PolicyRule, error) { return fax.PolicyRule{Key: arg}, nil }))
}

func parseRule(arg string, locked bool) (fax.PolicyRule, error) {
	key, value, _ := strings.Cut(arg, "=")
	if value == "" {
		return fax.PolicyRule{}, terminal.Usagef("%q is not SETTING=VALUE", arg)
	}
	return fax.PolicyRule{Key: key, Value: value, Locked: locked}, cli.CheckPreference(strings.ToLower(key), value)
}

// policyChange returns a command that converts each argument to a rule and stores the rules.
func (a *app) policyChange(use, short string, parse func(arg string) (fax.PolicyRule, error)) *cobra.Command {
	var site string
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var rules []fax.PolicyRule
			for _, arg := range args {
				r, err := parse(arg)
				if err != nil {
					return err
				}
				r.Site = site
				rules = append(rules, r)
			}
			if err := a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return c.PutPolicy(cmd.Context(), rules...) }); err != nil {
				return err
			}
			for _, r := range rules {
				r, _ = policy.Normalize(r) // the node may know more settings than this client
				switch {
				case r.Value == "":
					a.PrintLine("removed the rule for %s %s", terminal.Clean(r.Key), terminal.Clean(r.Scope()))
				case r.Locked:
					a.PrintLine("%s is locked to %s %s", terminal.Clean(r.Key), terminal.Clean(r.Value), terminal.Clean(r.Scope()))
				default:
					a.PrintLine("%s defaults to %s %s", terminal.Clean(r.Key), terminal.Clean(r.Value), terminal.Clean(r.Scope()))
				}
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&site, "site", "", "apply to this site only (default: the whole cluster)")
	return cmd
}

func (a *app) policyList() *cobra.Command {
	var asJSON, all bool
	cmd := &cobra.Command{
		Use: "list", Short: "List locks, defaults and login rules", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				rules, err := c.Policy(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(rules))
				}
				var rows [][]string
				for _, r := range rules {
					kind := "default"
					if r.Locked {
						kind = "locked"
					}
					rows = append(rows, []string{r.Key, r.Value, kind, cmp.Or(r.Site, "(all)"), r.By})
				}
				for _, key := range policyKeys() {
					if all && !slices.ContainsFunc(rules, func(r fax.PolicyRule) bool { return r.Key == key }) {
						rows = append(rows, []string{key, "", "", "", ""})
					}
				}
				return a.Table("The policy is empty; see: faxmesh admin policy list --all", "SETTING VALUE KIND SITE SET-BY", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().BoolVar(&all, "all", false, "include settings that have no rule")
	return cmd
}

// policyKeys returns the names of all settings for which a rule can be set.
func policyKeys() (keys []string) {
	for _, k := range policy.FileKeys() {
		keys = append(keys, policy.KeyOf(k.Section, k.Name))
	}
	for _, k := range fax.ProfileKeys() {
		keys = append(keys, k.Name)
	}
	return keys
}
