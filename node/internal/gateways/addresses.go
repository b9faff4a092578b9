package gateways

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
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
func printerAddresses(cfg settings.IPP) []string {
	if cfg.Listen == "" {
		return nil
	}
	return []string{"ipp:" + strings.ToLower(cfg.Advertise)}
}

// peerGateways caches the gateway addresses of the other nodes. It starts empty on purpose: a
// node that has had no quorum since its start may lack faxes that it accepted before.
type peerGateways struct {
	cluster *cluster.Cluster
	own     []string // addresses of the local gateway
	*rpc.Poller[[]string]
}

func (s *Service) peerGateways(own []string) *peerGateways {
	return &peerGateways{s.Cluster, own, rpc.NewPoller(methodGateways, gatewaysRefresh, 0)}
}

// run refreshes the addresses until ctx is done. It waits first, because the other nodes may be
// applying the same change of the settings.
func (g *peerGateways) run(ctx context.Context) {
	for pause.For(ctx, rpc.PollTick) == nil {
		within, cancel := context.WithTimeout(ctx, rpc.PollTimeout)
		if due := g.Due(g.cluster.OtherLiveNodes()); len(due) > 0 && g.cluster.Fresh(within) == nil {
			g.Poll(within, g.cluster.Call, due)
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
	for _, node := range g.cluster.OtherNodes() {
		if yes, known := g.shares(node); yes || !known {
			return v
		}
	}
	return v.Exclusive()
}

// gatewayNumbers refuses a local number that another site with the same mail domain, printer address
// or folder would read differently, because the sender does not choose the node.
type gatewayNumbers struct {
	access.Numbers
	service *Service
	// serves reports whether another node has the same gateway.
	serves func(node string) (yes, known bool)
}

func (g gatewayNumbers) Read(typed string) (string, error) {
	cfg := g.service.Settings()
	n, _ := phone.Read(typed) // Numbers reports the error
	if !dialling.DependsOnArea(cfg.Place, n) {
		return g.Numbers.Read(typed)
	}
	var undecided error
	for _, m := range g.service.Cluster.Members() {
		if m.Site == cfg.Site || m.Location.Area != "" && m.Location.Area == cfg.Place.Area && m.Location.Country == cfg.Place.Country {
			continue
		}
		if yes, known := g.serves(m.Name); yes {
			return "", fax.Errorf(fax.Invalid, "the number %s needs its area code, because several sites serve this address or folder", n.Digits)
		} else if !known {
			undecided = fax.Errorf(fax.Busy, "the number %s needs its area code until node %s responds", n.Digits, m.Name)
		}
	}
	to, err := g.Numbers.Read(typed)
	return to, cmp.Or(err, undecided)
}
