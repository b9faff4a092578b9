package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
)

type NotifyFlags struct{ port, advertise int }

func (n *NotifyFlags) Flags(cmd *cobra.Command) {
	cmd.Flags().IntVar(&n.port, "notify-port", 0, "TCP port for notifications, overriding the settings (1024 to 65535)")
	cmd.Flags().IntVar(&n.advertise, "advertise-port", 0, "external port that a router forwards to this client's fixed notification port")
}

// Layer converts --notify-port and --advertise-port to settings overrides.
func (n NotifyFlags) Layer(cmd *cobra.Command) settings.Layer {
	var l settings.Layer
	if cmd.Flags().Changed("notify-port") {
		l = l.Flag("SYSTEM", "USETCPDYNAMICPORT", "0", "notify-port").Flag("NETWORK", "CLIENTTCPSERVERPORT", strconv.Itoa(n.port), "notify-port")
	}
	if cmd.Flags().Changed("advertise-port") {
		l = l.Flag("NETWORK", "ADVERTISECLIENTTCPPORT", strconv.Itoa(n.advertise), "advertise-port")
	}
	return l
}

func (a *App) NotifyPort(cmd *cobra.Command, p home.Profile, n NotifyFlags) (settings.NotifyPort, error) {
	values, err := a.ClientSettings(p, n.Layer(cmd))
	if err != nil {
		return settings.NotifyPort{}, err
	}
	return values.Client().Notify, nil
}
