package main

import (
	"github.com/spf13/cobra"
)

func (a *app) serviceCommand() *cobra.Command {
	var dir string
	var noStart bool
	install := &cobra.Command{
		Use:   "install",
		Short: "Install the server as a Windows service and start it",
		Long: `Install the server as the Windows service "faxmesh", and start it. Run this in an
administrator's prompt, after init or join, with faxmeshd.exe in its final place.

The service starts with the machine and restarts after a failure. It runs as
NT SERVICE\faxmesh, which gets access to the data directory, and logs to the
Application event log. When the service or the machine stops, calls in progress
may end first, for up to [NODE] DRAINLIMIT seconds.`,
		Example: `  faxmeshd service install --data C:\ProgramData\faxmeshd`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := requireData(dir); err != nil {
				return err
			}
			return a.installService(cmd.Context(), dir, !noStart)
		},
	}
	dataFlag(install, &dir)
	install.Flags().BoolVar(&noStart, "no-start", false, "do not start the service now")
	remove := &cobra.Command{
		Use:     "remove",
		Short:   "Stop and remove the Windows service",
		Long:    "Stop the Windows service, letting its calls end, and remove it. The data directory is\nkept, and the server remains a member of its cluster.",
		Example: "  faxmeshd service remove",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.removeService(cmd.Context()) },
	}
	return group("service", "Run a server as a Windows service", install.Example+"\n"+remove.Example, install, remove)
}
