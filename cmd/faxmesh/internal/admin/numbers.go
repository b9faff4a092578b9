package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) blockedCommand() *cobra.Command {
	var asJSON bool
	var why string
	list := &cobra.Command{
		Use: "list", Short: "List blocked numbers", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				blocked, err := c.BlockedNumbers(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(blocked))
				}
				var rows [][]string
				for _, b := range blocked {
					rows = append(rows, []string{b.Number, b.By, b.Why})
				}
				return a.Table("No numbers are blocked. Emergency numbers are always refused.", "NUMBER BLOCKED-BY REASON", rows)
			})
		},
	}
	list.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	add := &cobra.Command{
		Use: "add NUMBER", Short: "Block a number", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.BlockNumber(cmd.Context(), args[0], why); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "blocked %s\n", terminal.Clean(args[0]))
				return nil
			})
		},
	}
	add.Flags().StringVar(&why, "reason", "", "reason for blocking, shown in the list of blocked numbers and the audit log")
	return terminal.Group(&cobra.Command{
		Use:   "blocked",
		Short: "Block outgoing faxes to certain numbers",
		Long: `Block outgoing faxes to certain numbers on every line, however the number is
written. A trailing * blocks all numbers with that prefix. Emergency numbers are
always refused.`,
		Example: `  faxmesh admin blocked add "+49 30 5550102" --reason "private phone"
  faxmesh admin blocked add "0900*"`,
	}, list, add, a.RemoveCommand("NUMBER", "Unblock numbers", "", "unblocked %s", (*clientlib.Client).UnblockNumber))
}

func (a *app) stationCommand() *cobra.Command {
	var forget, asJSON bool
	cmd := &cobra.Command{
		Use:   "station NUMBER",
		Short: "Show or forget which fax machines (station IDs) have answered at a number",
		Long: `Show the station IDs of the machines that have accepted faxes at a number. If a
different machine answers, the fax is held (docs/setup/numbers.md). Use --forget if a
wrong machine was accepted: the next machine to answer becomes the known one.`,
		Example: `  faxmesh admin station "+49 30 5550102"
  faxmesh admin station "+49 30 5550102" --forget`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				names, err := c.Station(cmd.Context(), args[0], forget)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(names))
				}
				if len(names) == 0 {
					fmt.Fprintln(a.Out, "No station ID is known for this number yet.")
				}
				for _, n := range names {
					fmt.Fprintln(a.Out, cli.Dash(terminal.Clean(n)))
				}
				if forget && len(names) > 0 {
					fmt.Fprintln(a.Out, "forgotten")
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&forget, "forget", false, "forget the saved station IDs, and accept the next machine that answers")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
