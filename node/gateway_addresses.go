package node

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// A mail server or print spooler that gets no response repeats its submission, possibly at another
// node with the same address. Idempotency keys catch that, but an island cannot check them. It
// therefore accepts such submissions only at addresses that no other node has.

// methodGateways returns the addresses of a node's gateways.
const methodGateways rpc.Method[rpc.None, []string] = "gateways"

const gatewaysRefresh = 30 * time.Second

// mailAddresses identifies the mail that the node faxes, by SMTP or from the mailbox.
func mailAddresses(m *Mail) (addresses []string) {
	if m.Listen == "" && m.IMAP.Addr == "" {
		return nil
	}
	for _, domain := range []string{m.Domain, m.Mailbox[strings.LastIndex(m.Mailbox, "@")+1:]} {
		if domain != "" {
			addresses = append(addresses, "mailto:"+strings.ToLower(domain))
		}
	}
	return addresses
}

// printerAddresses identifies the node's fax printer. Printers without an advertised address all
// count as one, because spoolers may know them by one name.
func printerAddresses(cfg Config) []string {
	if cfg.IPP.Listen == "" {
		return nil
	}
	return []string{"ipp:" + strings.ToLower(cfg.IPP.Advertise)}
}

// peerGateways caches the gateway addresses of the other nodes. It starts empty on purpose: a
// node that has had no quorum since its start may lack faxes that it accepted before.
type peerGateways struct {
	node *Node
	own  []string // addresses of the local gateway
	*rpc.Poller[[]string]
}

// shareGatewayAddresses makes this node's gateway addresses available to the other nodes.
func (n *Node) shareGatewayAddresses(cfg Config) {
	rpc.Provide(n.cluster, methodGateways, func() []string { return append(mailAddresses(&n.config().Mail), printerAddresses(cfg)...) })
}

func (n *Node) peerGateways(own []string) *peerGateways {
	return &peerGateways{node: n, own: own, Poller: rpc.NewPoller(methodGateways, gatewaysRefresh, 0)}
}

// watchPeerGateways keeps track of whether other nodes have the addresses of a local gateway.
func (n *Node) watchPeerGateways(own []string) *peerGateways {
	g := n.peerGateways(own)
	n.background(g.run)
	return g
}

// run refreshes the addresses until ctx is done. It waits first, because the other nodes may be
// applying the same change of the settings.
func (g *peerGateways) run(ctx context.Context) {
	for pause.For(ctx, rpc.PollTick) == nil {
		within, cancel := context.WithTimeout(ctx, rpc.PollTimeout)
		if due := g.Due(g.node.cluster.OtherLiveNodes()); len(due) > 0 && g.node.cluster.Fresh(within) == nil {
			g.Poll(within, g.node.cluster.Call, due)
		}
		cancel()
	}
}

// shares reports whether another node has one of g.own.
func (g *peerGateways) shares(node string) (yes, known bool) {
	theirs, known := g.Lookup(node)
	return slices.ContainsFunc(g.own, func(a string) bool { return slices.Contains(theirs, a) }), known
}

// admit returns v, made exclusive if every other node is known to have none of g.own.
func (g *peerGateways) admit(v *desk.GatewayVisit) *desk.GatewayVisit {
	for _, node := range g.node.cluster.OtherNodes() {
		if yes, known := g.shares(node); yes || !known {
			return v
		}
	}
	return v.Exclusive()
}
