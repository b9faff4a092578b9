package node

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/access"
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
	*poller[[]string]
}

// shareGatewayAddresses makes this node's gateway addresses available to the other nodes.
func (n *Node) shareGatewayAddresses(cfg Config) {
	rpc.Provide(n.cluster, methodGateways, func() []string { return append(mailAddresses(&n.config().Mail), printerAddresses(cfg)...) })
}

func (n *Node) peerGateways(own []string) *peerGateways {
	return &peerGateways{node: n, own: own, poller: newPoller(methodGateways, gatewaysRefresh, 0)}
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
	for pause.For(ctx, pollTick) == nil {
		within, cancel := context.WithTimeout(ctx, pollTimeout)
		if due := g.due(g.node.otherLiveNodes()); len(due) > 0 && g.node.cluster.Fresh(within) == nil {
			g.poll(within, g.node.cluster.Call, due)
		}
		cancel()
	}
}

// shares reports whether another node may have one of g.own.
func (g *peerGateways) shares(node string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	theirs, known := g.responses[node]
	return !known || slices.ContainsFunc(g.own, func(a string) bool { return slices.Contains(theirs, a) })
}

// admit returns v, made exclusive if every other node is known to have none of g.own.
func (g *peerGateways) admit(v *desk.GatewayVisit) *desk.GatewayVisit {
	if slices.ContainsFunc(g.node.otherNodes(), g.shares) {
		return v
	}
	return v.Exclusive()
}

// gatewayNumbers refuses a local number that another site with the same gateway would read differently,
// because the sender does not choose the node.
type gatewayNumbers struct {
	access.Numbers
	peers *peerGateways
}

func (g gatewayNumbers) Read(typed string) (string, error) {
	cfg := g.peers.node.config()
	n, _ := phone.Read(typed) // Numbers reports the error
	here := telephone{place: cfg.Place}
	here.place.Area = ""
	otherArea := func(m members.Status) bool {
		return m.Site != cfg.Cluster.Site && (m.Location.Area != cfg.Place.Area || m.Location.Area == "") && g.peers.shares(m.Name)
	}
	if here.lacksArea(here.place.Canonical(n)) && slices.ContainsFunc(g.peers.node.cluster.Members(), otherArea) {
		return "", fax.Errorf(fax.Invalid, "the number %s needs its area code, because several sites serve this address", n.Digits)
	}
	return g.Numbers.Read(typed)
}
