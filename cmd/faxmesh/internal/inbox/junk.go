package inbox

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) junkCommand() *cobra.Command {
	var limit int
	var asJSON bool
	var part cli.Paging
	list := &cobra.Command{
		Use: "list", Short: "List the faxes filed as junk, newest first", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			after, since, err := part.Read()
			if err := cmp.Or(err, cli.CheckLimit(limit)); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				faxes, err := receivedFrom(cmd.Context(), c, fax.InboxFilter{Junk: true, After: after, Since: since, Limit: limit}, "")
				if err != nil {
					return err
				}
				if len(faxes) > 0 {
					defer part.HintMore(a.App, cmd, len(faxes), limit, faxes[len(faxes)-1].Place())
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(faxes))
				}
				var rows [][]string
				for _, f := range faxes {
					rows = append(rows, []string{f.ID, cli.FormatTime(f.At), f.Caller, f.Remote, strconv.Itoa(f.Fax.Pages), strings.Join(f.Rules, ", ")})
				}
				return a.Table("No junk.", "FAX RECEIVED CALLER STATION PAGES RULE", rows)
			})
		},
	}
	cli.LimitFlag(list, &limit)
	part.Flags(list, "only faxes received")
	list.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	restore := a.ForEachArg(&cobra.Command{Use: "restore FAX...", Short: "Route junk faxes again, without the junk rules"},
		"restored fax %s", (*clientlib.Client).RestoreJunk)
	return terminal.Group(&cobra.Command{
		Use:   "junk",
		Short: "List and restore the faxes that rules have filed as junk",
		Long: `A junk fax is kept, but appears in no inbox, and nobody is notified of it. Listing
junk needs the see-received right, and restoring it the assign right. Give a junk
fax's full ID to restore, view or delete it.`,
	}, list, restore)
}
