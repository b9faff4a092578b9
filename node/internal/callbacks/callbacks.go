// Package callbacks connects the notifier to the cluster: it decides which notification ports a node
// may call, and carries relayed events, acknowledgements and connection tests between nodes.
package callbacks

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/metrics"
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

// Config configures Open. All fields are required.
type Config struct {
	Cluster *cluster.Cluster
	Network peer.Network // on which the clients listen
	Counts  *metrics.Since
	Log     *slog.Logger
}

// Service holds a node's notifier.
type Service struct {
	Config
	Notifier *notify.Notifier
}

// Open starts the Notifier, which the caller must close, and serves the notifiers of the other nodes.
func Open(cfg Config) *Service {
	s, c := &Service{Config: cfg}, cfg.Cluster
	s.Notifier = notify.Open(notify.Config{
		Node:        c.Name(),
		Cluster:     c.Ledger(),
		Presence:    c.Presence(),
		Changed:     c.Changed,
		Hears:       s.visibleEvents,
		Secret:      s.secret,
		MayDial:     s.mayDial,
		HomeAlone:   s.onlyHomeReaches,
		Certificate: c.Certificate,
		Relay:       s.relay,
		Word:        s.sendAcks,
		Grace:       desk.SessionGrace,
		Dial:        cfg.Network.Dial,
		Told:        cfg.Counts.Told,
		Log:         cfg.Log,
	})
	c.Ledger().Foretell(s.Notifier.Foretold)
	methodRelay.Handle(c, func(_ context.Context, _ string, r relayRequest) (rpc.None, error) {
		return rpc.None{}, s.Notifier.Relayed(r.Session, r.Seqs)
	})
	methodAcks.Handle(c, func(_ context.Context, _ string, had []notify.Had) (rpc.None, error) {
		return rpc.None{}, s.Notifier.Heard(had)
	})
	s.serveProbes()
	return s
}

func (s *Service) relay(ctx context.Context, home, session string, seqs []uint64) error {
	_, err := methodRelay.Call(ctx, s.Cluster.Call, home, relayRequest{session, seqs})
	return err
}

func (s *Service) sendAcks(ctx context.Context, home string, had []notify.Had) error {
	_, err := methodAcks.Call(ctx, s.Cluster.Call, home, had)
	return err
}

func (s *Service) visibleEvents(to presence.Session, events []fax.Event) ([]fax.Event, error) {
	if !s.Cluster.Presence().Lives(to.Node) {
		_, err := s.Cluster.Ledger().Node(to.Node)
		if err != nil && fax.KindOf(err) == fax.NotFound {
			return nil, nil // the sessions that a removed node announced may be forged
		}
	}
	return sight.Hears(s.Cluster.Ledger(), to, events)
}

func (s *Service) secret(session string) string {
	_, key := s.Cluster.Keys().SessionKey()
	return tokens.Secret(key, session)
}

// mayDial returns an error if this node must not connect to a client's notification port at
// addr; see notify.CheckAddress. The cluster's own ports are refused, so that a client cannot
// make nodes connect to each other.
func (s *Service) mayDial(addr netip.AddrPort, loginNode string) error {
	nodes, err := s.Cluster.Ledger().Nodes()
	if err != nil {
		return err
	}
	near := loginNode == s.Cluster.Name()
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
func (s *Service) onlyHomeReaches(addr netip.AddrPort, loginNode string) bool {
	if notify.CheckAddress(addr, false) == nil || notify.CheckAddress(addr, true) != nil {
		return false // the common case
	}
	n, err := s.Cluster.Ledger().Node(loginNode)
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
func (s *Service) Probe(ctx context.Context, node string, c desk.Call) (fax.Probe, error) {
	a, err := methodProbe.Call(ctx, s.Cluster.Call, node, c)
	if rpc.Silent(err) {
		return fax.Probe{
			Reach: fax.ReachUnasked,
			Text:  fmt.Sprintf("node %s did not respond to the test request from node %s", node, s.Cluster.Name()),
		}, nil
	}
	a.Probe.Got, a.Probe.Left = a.Got, a.Left
	return a.Probe, err
}

// serveProbes lets other nodes request a test connection from this node to a client.
func (s *Service) serveProbes() {
	prober := notify.NewProber(notify.ProberConfig{
		Node:        s.Cluster.Name(),
		MayDial:     s.mayDial,
		Secret:      s.secret,
		Certificate: s.Cluster.Certificate,
		Log:         s.Log,
	})
	methodProbe.Handle(s.Cluster, func(ctx context.Context, from string, c desk.Call) (probeResponse, error) {
		probe, err := prober.Probe(ctx, from, c.Session, c.To, c.Fingerprint)
		return probeResponse{Probe: probe, Got: probe.Got, Left: probe.Left}, err
	})
}
