package node

import (
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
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

// openExtraAddrs starts polling the nodes for their extra client addresses (see
// ownExtraAddrs). The returned function adds those addresses to a list of nodes.
func (n *Node) openExtraAddrs() (addTo func([]fax.Node) []fax.Node) {
	ways, poll := rpc.Share(n.cluster, methodExtraAddrs, extraAddrsPollInterval, func() []string { return n.ownExtraAddrs(n.cluster.ClientAdvertised()) })
	n.background(poll)
	return func(nodes []fax.Node) []fax.Node { return withExtraAddrs(nodes, n.cluster.Presence().Alive(), ways.Of) }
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
func (n *Node) ownExtraAddrs(mainAddr string) []string {
	bound, ok := n.listener.Addr().(*net.TCPAddr)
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
