package admin

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/send"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) adminCommand() *cobra.Command {
	admin := terminal.Group(&cobra.Command{
		Use:   "admin",
		Short: "Manage accounts, routing and the cluster",
		Long:  "Manage accounts, routing and the cluster. Most commands require the administer right.",
		Example: `  faxmesh admin account add records
  faxmesh admin rule add records --called 0301 --account records
  faxmesh admin token`,
	})
	terminal.HelpSection(admin, "Users", a.accountCommand(), a.groupCommand(), a.departmentCommand(), a.passwordRulesCommand(),
		a.adminBookCommand(), send.AdminCoverCommand(a.App), a.mailCommand(), a.sessionsCommand(), a.logOutCommand(), a.messageCommand())
	terminal.HelpSection(admin, "Numbers and routing", a.ownNumbersCommand(), a.routingRuleCommand(), a.dialPlanCommand(), a.blockedCommand(), a.stationCommand())
	admin.AddCommand(a.routeCommand(), a.dialRuleCommand())
	terminal.HelpSection(admin, "Cluster", a.nodesCommand(), a.drainCommand(), a.resumeLinesCommand(), a.joinTokenCommand(), a.joinTokensCommand(), a.settingCommand(),
		a.testSettingsCommand(), a.proveCommand(), a.retentionCommand(), a.readingCommand(), a.policyCommand(), a.webhookCommand(),
		a.destinationCommand(), a.exportConfigurationCommand(), a.applyConfigurationCommand(), a.faxImportCommand())
	terminal.HelpSection(admin, "Monitoring",
		a.alarmCommand(),
		a.deliveryCommand(),
		a.attentionCommand(),
		a.activityCommand(),
		a.reportCommand(),
		a.callsCommand(),
		a.callLogCommand(),
		a.recordingCommand(),
	)
	a.AddJSON(admin)
	return admin
}

func (a *app) dialRuleCommand() *cobra.Command {
	var asJSON bool
	list := &cobra.Command{
		Use: "list", Short: "List dial rules", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				rules, err := c.DialRules(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(rules))
				}
				var rows [][]string
				for _, r := range rules {
					rows = append(rows, []string{strconv.Quote(r.Prefix), r.Node})
				}
				return a.Table("No dial rules: faxes are sent by any node that has a free telephone line.", "PREFIX NODE", rows)
			})
		},
	}
	list.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return terminal.Group(&cobra.Command{
		Use:   "dialrule",
		Short: "Older form of dialplan",
		Long: `Older form of "faxmesh admin dialplan". A dial rule chooses the sending server by
number prefix, after the plan. The longest prefix wins; "" matches every number.`,
		Hidden: true,
	}, list,
		&cobra.Command{
			Use: "add PREFIX NODE", Short: "Add or change a rule", Args: cobra.ExactArgs(2),
			RunE: func(cmd *cobra.Command, args []string) error {
				return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
					if err := c.PutDialRule(cmd.Context(), fax.DialRule{Prefix: args[0], Node: args[1]}); err != nil {
						return err
					}
					fmt.Fprintf(a.Out, "numbers that begin with %q are dialled by node %s\n", args[0], args[1])
					return nil
				})
			},
		},
		a.RemoveCommand("PREFIX", "Remove rules", "", "removed the dial rule for \"%s\"", (*clientlib.Client).DropDialRule))
}

func (a *app) routeCommand() *cobra.Command {
	var asJSON bool
	var caller string
	list := &cobra.Command{
		Use: "list", Short: "List routes", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				routes, err := c.Routes(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(routes))
				}
				var rows [][]string
				for _, r := range routes {
					rows = append(rows, []string{strconv.Quote(r.Number), cmp.Or(r.Caller, "all"), strings.Join(r.Accounts, ",")})
				}
				if err := a.Table("No routes. See also: faxmesh admin rule list", "NUMBER CALLER ACCOUNTS", rows); err != nil {
					return err
				}
				return a.warnUnassigned(cmd.Context(), c)
			})
		},
	}
	list.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	add := &cobra.Command{
		Use: "add NUMBER ACCOUNT...", Short: "Add or change a route", Args: cobra.RangeArgs(2, 1+fax.MaxAssign),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.putRoute(cmd, fax.Route{Number: args[0], Caller: caller, Accounts: args[1:]},
				fmt.Sprintf("faxes to %q%s go to %s", args[0], ofCaller(caller), strings.Join(args[1:], ", ")))
		},
	}
	rm := &cobra.Command{
		Use: "remove NUMBER", Aliases: []string{"rm"}, Short: "Remove a route", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.putRoute(cmd, fax.Route{Number: args[0], Caller: caller}, fmt.Sprintf("removed the route for %q%s", args[0], ofCaller(caller)))
		},
	}
	for _, c := range []*cobra.Command{add, rm} {
		c.Flags().StringVar(&caller, "caller", "", "apply the route only to faxes with this caller ID")
	}
	return terminal.Group(&cobra.Command{
		Use:   "route",
		Short: "Older form of rule",
		Long: `Older form of "faxmesh admin rule". A route assigns the faxes for a called number
that no rule assigns. Routes with --caller take precedence; "" is the default.`,
		Hidden: true,
	}, list, add, rm, a.testRoutingCommand())
}

// warnUnassigned prints how many recent received faxes are unassigned. It prints nothing if
// the user may not list them.
func (a *app) warnUnassigned(ctx context.Context, c *clientlib.Client) error {
	newest, err := c.Received(ctx, fax.InboxFilter{Limit: cli.DefaultLimit})
	if err != nil && fax.KindOf(err) != fax.NotAllowed { // e.g. an API token without the inbox scope
		return err
	}
	n := 0
	for _, f := range newest {
		if f.Unassigned() {
			n++
		}
	}
	if n > 0 {
		fmt.Fprintf(a.Out, "\nOf the newest %d received faxes, %d are unassigned: see faxmesh admin attention. To assign such faxes automatically, run: faxmesh admin rule default ACCOUNT\n", len(newest), n)
	}
	return nil
}

func ofCaller(caller string) string {
	if caller == "" {
		return ""
	}
	return " from " + caller
}

// putRoute saves a routing rule for received faxes, or removes the rule if it lists no
// accounts. It then prints successText.
func (a *app) putRoute(cmd *cobra.Command, r fax.Route, successText string) error {
	return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
		if err := c.PutRoute(cmd.Context(), r); err != nil {
			return err
		}
		fmt.Fprintln(a.Out, successText)
		return nil
	})
}
