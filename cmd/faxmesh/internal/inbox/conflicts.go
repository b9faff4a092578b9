package inbox

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) dismissCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "dismiss CONFLICT...",
		Short: "Dismiss merge conflicts",
		Long: `Remove merge conflicts from "faxmesh search --todo" and "faxmesh admin attention",
which show their IDs. A merge conflict is an action at a cut-off server that could
not be applied as it was taken. If an administrator dismisses another account's,
that account still sees it.`,
		Example: `  faxmesh dismiss 3f9c01d2a4b85e7760c1`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				for _, id := range args {
					if err := c.DismissConflict(cmd.Context(), id); err != nil {
						return err
					}
				}
				return nil
			})
		},
	}
}

// printOwnConflicts writes the account's merge conflicts to standard error, which keeps the list
// of faxes on standard output as scripts expect it.
func (a *app) printOwnConflicts(cmd *cobra.Command, c *clientlib.Client) error {
	list, err := cli.MergeConflicts(cmd.Context(), c)
	for _, m := range slices.DeleteFunc(list, func(m attention.Matter) bool { return fax.Fold(m.Who) != fax.Fold(c.Session().Account) }) {
		fmt.Fprintf(cmd.ErrOrStderr(), "Merge conflict, %s, %s: %s\n", terminal.Clean(m.Name), cli.FormatTime(m.Since), terminal.Clean(m.Text+cli.Remedy(&m)))
	}
	return err
}
