package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

func (a *app) ownNumbersCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "numbers", Short: "List the cluster's own numbers, and when each last received a call", Args: cobra.NoArgs,
		Long: `List the numbers of people, departments, lines and rules, with the last fax that arrived
by telephone, and where the cluster's own faxes to each number go. Only recent faxes
that are still stored count, and the call that confirmed an imported number.
See docs/setup/switching.md.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				numbers, err := c.OwnNumbers(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(numbers))
				}
				var rows [][]string
				for _, n := range numbers {
					if !a.Lively() { // scripts take the rest of the line as the recipients
						n.Owner = ""
					}
					rows = append(rows, []string{n.Number, cmp.Or(cli.FormatTime(n.LastCall), "none"), cmp.Or(n.Inside, "(dialled)"), n.Owner})
				}
				defer a.warnUnproven(numbers)
				return a.TableWithOptional("No numbers.", "NUMBER LAST-CALL OWN-FAXES-GO-TO", "OWNER", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.AddCommand(&cobra.Command{
		Use: "add NUMBER ACCOUNT", Short: "Give a fax number to a person, or to @DEPARTMENT, or confirm it", Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.putRoute(cmd, fax.Route{Number: args[0], Accounts: args[1:], Owned: true}, fmt.Sprintf("%q belongs to %q", args[0], args[1]))
		},
	}, a.RemoveCommand("NUMBER", "Take fax numbers from their owners", "", "removed the number %s", removeNumber))
	return cmd
}

func removeNumber(c *clientlib.Client, ctx context.Context, number string) error {
	return c.PutRoute(ctx, fax.Route{Number: number, Owned: true})
}

// watchNumbers returns a function that warns about the numbers that have become unproven since.
// Errors only suppress the warning, because older nodes do not list their numbers.
func (a *app) watchNumbers(ctx context.Context, c *clientlib.Client) (warn func()) {
	known := map[string]bool{}
	before, _ := c.OwnNumbers(ctx)
	for _, n := range before {
		known[n.Number] = n.Unproven()
	}
	return func() {
		after, _ := c.OwnNumbers(ctx)
		a.warnUnproven(slices.DeleteFunc(after, func(n fax.OwnNumber) bool { return known[n.Number] }))
	}
}

func (a *app) warnUnproven(numbers []fax.OwnNumber) {
	if unproven := fax.UnprovenNumbers(numbers); unproven != "" {
		a.Warn(fmt.Errorf("warning: no call has arrived for %s, but your users' faxes go there without a call; "+
			"while another fax server answers a number, add it to the setting call-own-numbers", unproven))
	}
}
