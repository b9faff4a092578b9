package send

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// refuseHostFlag makes -h an error if cmd has other arguments. sendfax names its server with -h, and a
// script would take the help and its exit status 0 for a sent fax.
func refuseHostFlag(cmd *cobra.Command) {
	cmd.Flags().Bool("help", false, "help for "+cmd.Name())
	given, run := cmd.Flags().BoolP("usage", "h", false, "same as --help"), cmd.RunE
	cmd.Flag("usage").Hidden = true
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case !*given:
			return run(cmd, args)
		case len(args) > 0 || cmd.Flags().Changed("dest"):
			return terminal.Usagef("nothing was sent: -h does not name a server, as it does in sendfax; choose the server with faxmesh login, or use --help")
		}
		return cmd.Help()
	}
}
