package send

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

func (a *app) answersCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "answers FAX",
		Short: "List the answers to a sent fax",
		Long: `List the received faxes that carry the answer code of a fax that was sent with
--expect-answer. For a received fax, list the sent faxes that it answers. You
must be allowed to see both. "faxmesh status --awaiting" lists the faxes that
have no answer yet.` + outgoingIDHelp,
		Example: `  faxmesh answers latest
  faxmesh answers 01hq2v --json`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				id, err := cli.LatestJob(cmd.Context(), c, args[0])
				if err != nil {
					return err
				}
				answers, err := c.Answers(cmd.Context(), id)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(answers))
				}
				var rows [][]string
				for _, x := range answers {
					rows = append(rows, []string{x.Job, x.To, x.Fax, x.From, cli.FormatTime(x.Received)})
				}
				return a.Table("No answers.", "SENT-FAX TO ANSWER FROM RECEIVED", rows)
			})
		},
		ValidArgsFunction: a.CompleteJobs,
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
