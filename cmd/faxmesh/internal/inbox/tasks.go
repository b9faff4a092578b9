package inbox

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) askCommand() *cobra.Command {
	return a.sendTaskCommand(fax.ActionAsk, &cobra.Command{
		Short: "Ask colleagues about a received fax, which then comes back",
		Long: `Move a received fax to the inbox of colleagues. Whatever they do, it comes back to
you, or to your department if you are a member. FAX may be "latest".`,
		Example: `  faxmesh ask 01hq2v khan --comment "Is this level safe?"
  faxmesh ask 01hq2v khan --from lee`,
	})
}

func (a *app) handOverCommand() *cobra.Command {
	return a.sendTaskCommand(fax.ActionHandOver, &cobra.Command{
		Short: "Hand a received fax over to colleagues, who finish it",
		Long: `Move a received fax to the inbox of colleagues, who take your place. Their Done
ends it. If you were asked about the fax, they answer instead of you. FAX may be
"latest".`,
		Example: `  faxmesh hand-over 01hq2v clerk --comment "Please book an appointment"`,
	})
}

func (a *app) sendTaskCommand(action fax.Action, cmd *cobra.Command) *cobra.Command {
	r := fax.TaskRequest{Action: action}
	cmd.Use, cmd.Args, cmd.ValidArgsFunction = string(action)+" FAX ACCOUNT...", cobra.RangeArgs(2, 1+fax.MaxAssign), a.CompleteReceived
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		r.Fax, r.Accounts = args[0], args[1:]
		return a.moveTask(cmd, r)
	}
	cmd.Flags().StringVar(&r.Text, "comment", "", "add this `text` as a comment")
	cmd.Flags().StringSliceVar(&r.Holders, "from", nil, "take the fax from these `accounts`; other holders keep it")
	return cmd
}

func (a *app) returnCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "return FAX [TEXT]",
		Short:             "Return a fax to those who asked you, with an optional answer",
		Example:           `  faxmesh return 01hq2v "No change of dose"`,
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.moveTask(cmd, fax.TaskRequest{Fax: args[0], Action: fax.ActionAnswer, Text: strings.Join(args[1:], "")})
		},
	}
}

// moveTask executes r, and prints who has the fax afterwards.
func (a *app) moveTask(cmd *cobra.Command, r fax.TaskRequest) error {
	return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
		if err := resolveLatest(cmd.Context(), c, &r.Fax); err != nil {
			return err
		}
		holders, err := c.MoveTask(cmd.Context(), r)
		switch {
		case err != nil:
			return err
		case len(holders) == 0:
			a.PrintLine("fax %s has moved", terminal.Clean(r.Fax))
		default:
			a.PrintLine("fax %s is with %s", terminal.Clean(r.Fax), terminal.Clean(strings.Join(holders, ", ")))
		}
		return nil
	})
}
