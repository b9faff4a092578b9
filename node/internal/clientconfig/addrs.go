// Package clientconfig collects the configuration that a client gets at login: the addresses of all
// nodes, and the settings of CLIENTSETTINGS.TXT.
package clientconfig

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// The member list holds one client address per node. A node that listens on all addresses
// is reachable by both IPv4 and IPv6, and a client may have only one of the two. Nodes
// therefore poll each other for their extra addresses and give clients the full list.

// methodExtraAddrs returns the extra addresses of a node's client port as a list of
// host:port.
const (
	methodExtraAddrs       = "client-ways"
	extraAddrsPollInterval = 10 * time.Minute
)

// ShareAddrs offers the extra addresses of this node's client port to the other nodes. poll collects
// theirs until its context is done, and addTo adds them to a list of nodes.
func ShareAddrs(c *cluster.Cluster, listener net.Addr) (addTo func([]fax.Node) []fax.Node, poll func(context.Context)) {
	own := func() []string { return ownExtraAddrs(c.ClientAdvertised(), listener) }
	addrs, poll := rpc.Share(c, methodExtraAddrs, extraAddrsPollInterval, own)
	return func(nodes []fax.Node) []fax.Node { return withExtraAddrs(nodes, c.Presence().Alive(), addrs.Of) }, poll
}

// withExtraAddrs returns nodes plus one more entry for each extra client address of a node.
// The list is cut to wire.MaxServers, dropping dead nodes first.
func withExtraAddrs(nodes []fax.Node, alive []string, extraAddrsOf func(node string) []string) []fax.Node {
	all := slices.Clone(nodes)
	for _, n := range nodes {
		further := extraAddrsOf(n.Name)
		for _, addr := range further[:min(len(further), maxExtraAddrs)] {
			if addr != n.ClientAddr {
				n.ClientAddr = addr
				all = append(all, n)
			}
		}
	}
	if len(all) > wire.MaxServers {
		slices.SortStableFunc(all, func(a, b fax.Node) int { return rank(alive, a.Name) - rank(alive, b.Name) })
	}
	return all[:min(len(all), wire.MaxServers)]
}

func rank(alive []string, name string) int {
	if slices.Contains(alive, name) {
		return 0
	}
	return 1
}

// maxExtraAddrs limits the extra addresses per node.
const maxExtraAddrs = 2

// ownExtraAddrs returns the addresses, other than mainAddr, at which clients can reach this
// node.
func ownExtraAddrs(mainAddr string, listener net.Addr) []string {
	bound, ok := listener.(*net.TCPAddr)
	if !ok {
		return nil
	}
	interfaces, err := net.InterfaceAddrs()
	if err != nil {
		return nil
	}
	var own []netip.Addr
	for _, a := range interfaces {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil {
			own = append(own, prefix.Addr())
		}
	}
	return otherFamilyAddrs(mainAddr, bound.AddrPort(), own)
}

// otherFamilyAddrs returns the machine's IPv6 addresses if mainAddr is IPv4, and vice versa.
// It returns nil if the port is not bound to all addresses, or if mainAddr is a host name or a
// NAT address.
func otherFamilyAddrs(mainAddr string, bound netip.AddrPort, machineAddrs []netip.Addr) (list []string) {
	main, err := netip.ParseAddrPort(mainAddr)
	if err != nil || !bound.Addr().IsUnspecified() || main.Port() != bound.Port() || !slices.Contains(machineAddrs, main.Addr()) {
		return nil
	}
	for _, addr := range machineAddrs {
		if addr.IsGlobalUnicast() && addr.Is4() != main.Addr().Is4() && len(list) < maxExtraAddrs {
			list = append(list, netip.AddrPortFrom(addr, bound.Port()).String())
		}
	}
	return list
}
