package node

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/notify"
)

// methodRelay asks a session's home node to deliver events that the caller could not.
const methodRelay rpc.Method[relayRequest, rpc.None] = "notify-relay"

// methodAcks reports to a home node which events its clients have received.
const methodAcks rpc.Method[[]notify.Had, rpc.None] = "notify-word"

type relayRequest struct {
	Session string   `json:"session"` // the client's presence.Key
	Seqs    []uint64 `json:"seqs"`    // sequence numbers of the account's events
}

func (p *parts) relay(ctx context.Context, home, session string, seqs []uint64) error {
	_, err := methodRelay.Call(ctx, p.cluster.Call, home, relayRequest{session, seqs})
	return err
}

// handleRelay takes over events that another node could not deliver to a client.
func (n *Node) handleRelay(_ context.Context, _ string, r relayRequest) (rpc.None, error) {
	return rpc.None{}, n.notifier.Relayed(r.Session, r.Seqs)
}

func (p *parts) sendAcks(ctx context.Context, home string, had []notify.Had) error {
	_, err := methodAcks.Call(ctx, p.cluster.Call, home, had)
	return err
}

func (n *Node) handleAcks(_ context.Context, _ string, had []notify.Had) (rpc.None, error) {
	return rpc.None{}, n.notifier.Heard(had)
}

func (p *parts) visibleEvents(s presence.Session, events []fax.Event) ([]fax.Event, error) {
	return sight.Hears(p.cluster.Ledger(), s, events)
}

func (p *parts) secret(session string) string {
	_, key := p.cluster.Keys().SessionKey()
	return tokens.Secret(key, session)
}

// mayDial returns an error if this node must not connect to a client's notification port at
// addr; see notify.CheckAddress. The cluster's own ports are refused, so that a client cannot
// make nodes connect to each other.
func (p *parts) mayDial(addr netip.AddrPort, loginNode string) error {
	nodes, err := p.cluster.Ledger().Nodes()
	if err != nil {
		return err
	}
	near := loginNode == p.cluster.Name()
	for _, n := range nodes {
		for _, own := range []string{n.PeerAddr, n.ClientAddr} {
			if isPort(own, addr) {
				return fmt.Errorf("the notification address %s is the client or cluster port of node %s", addr, n.Name)
			}
		}
		near = near || n.Name == loginNode && onLoopback(n)
	}
	return notify.CheckAddress(addr, near)
}

// onLoopback reports whether a node's cluster address is loopback, which means that all
// nodes share one machine.
func onLoopback(n fax.Node) bool {
	at, err := netip.ParseAddrPort(n.PeerAddr)
	return err == nil && at.Addr().IsLoopback()
}

// onlyHomeReaches reports whether a client's address is loopback or link-local, and so
// reachable only from the node where the client logged in.
func (p *parts) onlyHomeReaches(addr netip.AddrPort, loginNode string) bool {
	if notify.CheckAddress(addr, false) == nil || notify.CheckAddress(addr, true) != nil {
		return false // the common case
	}
	n, err := p.cluster.Ledger().Node(loginNode)
	return err == nil && !onLoopback(n)
}

// isPort reports whether dialling addr might reach a node that listens on nodeAddr. With equal
// ports, it assumes a match if nodeAddr has a host name or addr is loopback or link-local.
func isPort(nodeAddr string, addr netip.AddrPort) bool {
	host, port, err := net.SplitHostPort(nodeAddr)
	if err != nil || port != strconv.Itoa(int(addr.Port())) {
		return false
	}
	at, err := netip.ParseAddr(host)
	ip := addr.Addr().Unmap()
	if err != nil || ip.IsLinkLocalUnicast() {
		return true
	}
	return at.Unmap() == ip || ip.IsLoopback() && !at.IsLoopback()
}

// methodProbe asks a node to connect to the notification port of one of the caller's
// sessions.
const methodProbe rpc.Method[desk.Call, probeResponse] = "probe"

// probeResponse is the RPC result of a test connection to a client. It repeats the
// timestamps, which fax.Probe omits from its JSON.
type probeResponse struct {
	Probe     fax.Probe
	Got, Left fax.Millis
}

// Probe asks a node to test the connection to a client's notification port.
func (p *parts) Probe(ctx context.Context, node string, c desk.Call) (fax.Probe, error) {
	a, err := methodProbe.Call(ctx, p.cluster.Call, node, c)
	if rpc.Silent(err) {
		return fax.Probe{Reach: fax.ReachUnasked, Text: fmt.Sprintf("node %s did not respond to the test request from node %s", node, p.cluster.Name())}, nil
	}
	a.Probe.Got, a.Probe.Left = a.Got, a.Left
	return a.Probe, err
}

// openProber lets other nodes request a test connection from this node to a client.
func (n *Node) openProber(p *parts) {
	prober := notify.NewProber(notify.ProberConfig{Node: n.cluster.Name(), MayDial: p.mayDial, Secret: p.secret,
		Certificate: n.cluster.Certificate, Log: n.log})
	methodProbe.Handle(n.cluster, func(ctx context.Context, from string, c desk.Call) (probeResponse, error) {
		probe, err := prober.Probe(ctx, from, c.Session, c.To, c.Fingerprint)
		return probeResponse{Probe: probe, Got: probe.Got, Left: probe.Left}, err
	})
}
