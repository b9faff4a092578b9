//go:build unix

package hylafax

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Commands returns the command "hylafax".
func Commands(a *cli.App) []*cobra.Command {
	var o setupOptions
	setup := &cobra.Command{
		Use: "setup", Short: "Connect this machine's HylaFAX to the cluster", Args: cobra.NoArgs,
		Long: `Make this machine's HylaFAX send all faxes as the account that is logged in. This
creates an API token, sets SendFaxCmd in HylaFAX's configuration, and starts the
systemd service faxmesh-hylafax. Run it as root; run it again to change the options.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return setUp(cmd.Context(), a, o) },
	}
	setup.Flags().BoolVar(&o.Receive, "receive", false, "deliver the faxes that are assigned to the account to recvq")
	setup.Flags().StringVar(&o.Prefix, "strip-prefix", "", `outside-line prefix to remove from numbers, such as "9,"`)
	setup.Flags().StringArrayVar(&o.Owners, "owner", nil, "give the faxes of a HylaFAX user to another account, or to an @department: `OLD=NEW`")
	setup.Flags().BoolVar(&o.noService, "no-service", false, "do not install the systemd service")
	run := &cobra.Command{
		Use: "run", Short: "Run the service that passes faxes between HylaFAX and the cluster", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runService(cmd.Context(), a, o.spool) },
	}
	var parameters []string
	send := &cobra.Command{
		Use: "send FILE...", Short: "Act as HylaFAX's SendFaxCmd", Hidden: true, Args: cobra.MinimumNArgs(1),
		FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true}, // faxsend's modem options
		// faxq requeues the other jobs of a batch.
		RunE: func(cmd *cobra.Command, args []string) error { return handOver(cmd.Context(), args[0], parameters) },
	}
	send.Flags().StringArrayVarP(&parameters, "config", "c", nil, "a `NAME:VALUE` from JobControlCmd")
	group := terminal.Group(&cobra.Command{
		Use: "hylafax", Short: "Keep HylaFAX's clients working, with the cluster in place of its modems",
		Example: "  faxmesh hylafax setup --receive",
	}, setup, run, send)
	group.PersistentFlags().StringVar(&o.spool, "spool", defaultSpool, "HylaFAX's spool directory")
	return []*cobra.Command{group}
}
