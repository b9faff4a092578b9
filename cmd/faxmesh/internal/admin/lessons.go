package admin

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

func (a *app) lessonsCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "lessons", Short: "List what the nodes have learned about the SIP trunks", Args: cobra.NoArgs,
		Long: `List each trunk's registered contact and form of From, and for each site its public
address and whether T.38 gets through. Settings override them; see docs/setup/sip.md.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				lessons, err := c.TrunkLessons(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(lessons))
				}
				var rows [][]string
				for _, l := range lessons {
					rows = append(rows, []string{l.Trunk, cmp.Or(l.Site, "-"), cli.FormatTime(l.Until), cmp.Or(l.Message().String(), l.Topic+": "+l.Value)})
				}
				return a.Table("No lessons.", "TRUNK SITE EXPIRES LESSON", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
