package main

import (
	"errors"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// locateTimeout is how long a node may take to test the given addresses.
const locateTimeout = 30 * time.Second

func (a *app) locateCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "locate HOST[:PORT]...",
		Short: "Reconnect the cluster after all servers have changed their addresses",
		Long: `Give this running server the new addresses of the other servers. A server that has moved
rejoins by itself as long as it reaches one other server; use this command when
none of the recorded addresses works any more.

Start all servers, then run the command on one of them. The order of the addresses
does not matter, and the port defaults to 7487. Each server is identified by its
key. The cluster records the new addresses as soon as it has a quorum again.`,
		Example: "  faxmeshd locate --data /var/lib/faxmesh 10.20.0.12 10.20.0.13",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, addrs []string) (err error) {
			for i := range addrs {
				addrs[i] = withClusterPort(addrs[i])
			}
			var results []members.Located
			if err := a.callNode(cmd.Context(), dir, members.MethodLocate, locateTimeout, addrs, &results); err != nil {
				return err
			}
			for _, r := range results {
				if r.Node == "" {
					a.printLine("no member at %s: %s", r.Addr, r.Error)
					err = errors.New("no member was found at some addresses; check that their nodes are running, and repeat the command")
				} else {
					a.printLine("node %s is at %s", r.Node, r.Addr)
				}
			}
			return err
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}

// withClusterPort adds the default cluster port to an address that has no port.
func withClusterPort(addr string) string {
	if _, _, err := net.SplitHostPort(addr); err == nil {
		return addr
	}
	return net.JoinHostPort(strings.Trim(addr, "[]"), strconv.Itoa(peer.Port))
}
