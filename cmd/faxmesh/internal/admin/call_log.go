package admin

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) callLogCommand() *cobra.Command {
	return &cobra.Command{
		Use: "call-log FAX|CALL", Short: "Show the protocol log of a call", Args: cobra.ExactArgs(1),
		Long: `Show the protocol log of a fax's last call, or of a call that "faxmesh admin calls"
lists. > marks signals sent, < signals received, and | traffic between the server
and its modem. Times are in seconds since the call connected.`,
		Example: "  faxmesh admin call-log 06ha174a",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				node, text, err := c.Dialogue(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				a.Result("node", node)
				fmt.Fprintf(a.Out, "call log from node %s\n", terminal.Clean(node))
				for line := range strings.Lines(text) {
					fmt.Fprintln(a.Out, terminal.Clean(strings.TrimSuffix(line, "\n")))
				}
				return nil
			})
		},
	}
}
