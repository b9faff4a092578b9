package sip

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	sipgo "github.com/emiago/sipgo/sip"
	"golang.org/x/net/netutil"
)

const (
	// maxConnections limits the TCP and TLS connections accepted from the trunk.
	maxConnections = 1024
	// streamTimeout limits connecting and writing with TCP and TLS.
	streamTimeout = 10 * time.Second
)

// init configures sipgo, which has these settings only as globals.
func init() {
	// It refuses UDP messages above 1300 bytes, which a long route set with credentials
	// exceeds. Most trunks take IP fragments, and many take no TCP.
	sipgo.UDPMTUSize = 1 << 16
	// It logs whole messages, including credentials, whenever a peer sends a malformed one.
	sipgo.SetDefaultLogger(slog.New(slog.DiscardHandler))
}

// endpoint holds the SIP sockets of a Trunk, with sipgo's transport and transaction layers.
type endpoint struct {
	cfg          *Config
	transports   *sipgo.TransportLayer
	transactions *sipgo.TransactionLayer
	addr         netip.AddrPort // as bound
	udp          *guardedPacketConn
	listener     net.Listener
	serving      sync.WaitGroup

	// open is held for reading while a message is sent. Without it, sipgo would open a new
	// socket for a request that follows close.
	open   sync.RWMutex
	closed bool
}

// listen binds the sockets that cfg needs. Only addresses that g trusts can reach them.
func listen(cfg *Config, g gate) (e *endpoint, err error) {
	addr, anyPort := cfg.Listen, netip.AddrPortFrom(cfg.Listen.Addr(), 0)
	if cfg.AnyPort && slices.ContainsFunc(cfg.destinations(), cfg.takesServerPort) {
		addr = anyPort
	}
	for range 10 { // the system may choose a UDP port that is taken for TCP
		e = &endpoint{cfg: cfg, addr: addr}
		if err = e.bind(g); err == nil {
			return e, nil
		}
		if e.closeSockets(); addr != anyPort && !cfg.AnyPort {
			break
		}
		addr = anyPort
	}
	return nil, fmt.Errorf("the SIP port cannot be opened (%w); choose another local address or port", err)
}

// takesServerPort reports whether Listen would keep a server on this machine from starting.
func (c *Config) takesServerPort(entry string) bool {
	host, port, _ := splitHost(entry)
	server, _ := netip.ParseAddr(host)
	if cmp.Or(port, c.Transport.defaultPort()) != c.Listen.Port() {
		return false
	} else if bound := c.Listen.Addr(); bound.IsValid() && !bound.IsUnspecified() {
		return bound == server
	} else if !server.IsValid() {
		return host == "localhost"
	}
	local, _ := sourceAddr(netip.AddrPortFrom(server, c.Listen.Port()))
	return server.IsLoopback() || local == server
}

func (e *endpoint) bind(g gate) error {
	if e.cfg.simulatedUDP != nil {
		conn, err := e.cfg.simulatedUDP(e.addr)
		if err == nil {
			e.udp = &guardedPacketConn{conn: conn, local: e.addr, gate: g, reading: make(chan struct{})}
		}
		return err
	}
	if oneOf(e.cfg.Transport, "", UDP) {
		conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(e.addr))
		if err != nil {
			return err
		}
		conn.SetReadBuffer(2 << 20) // for bursts of calls; the system may grant less
		e.addr = addrPort(conn.LocalAddr().String())
		e.udp = &guardedPacketConn{conn: conn, local: e.addr, gate: g, reading: make(chan struct{})}
	}
	if c := e.cfg.TLS; e.cfg.Transport == TLS && (c == nil || len(c.Certificates) == 0 && c.GetCertificate == nil) {
		return nil
	}
	// A UDP trunk listens on TCP too, since peers change to it for long messages.
	l, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(e.addr))
	if err != nil {
		return err
	}
	e.addr = addrPort(l.Addr().String())
	e.listener = netutil.LimitListener(guardedListener{l, g}, maxConnections)
	return nil
}

// serve starts to receive. onMessage sees each message in order of arrival and must not block.
// onRequest is then called in a new goroutine for each request that starts a transaction.
func (e *endpoint) serve(onMessage sipgo.MessageHandler, onRequest sipgo.TransactionRequestHandler) {
	e.transports = sipgo.NewTransportLayer(net.DefaultResolver, newParser(), e.cfg.clientTLS(),
		sipgo.WithTransportLayerLogger(newParseErrorLog(e.cfg.Log)),
		sipgo.WithTransportLayerTransports(sipgo.TransportsConfig{
			TCP: &sipgo.TransportTCP{WriteTimeout: streamTimeout},
			TLS: &sipgo.TransportTLS{TransportTCP: &sipgo.TransportTCP{WriteTimeout: streamTimeout}},
		}))
	e.transports.OnMessage(onMessage)
	e.transactions = sipgo.NewTransactionLayer(e.transports)
	e.transactions.OnRequest(func(req *sipgo.Request, tx *sipgo.ServerTx) {
		e.open.RLock()
		closed := e.closed
		e.open.RUnlock()
		if closed { // sipgo may have opened a new socket for the response
			tx.Terminate()
			e.transports.Close()
			return
		}
		onRequest(req, tx)
	})
	if e.udp != nil {
		e.serving.Go(func() { e.transports.ServeUDP(e.udp) })
		<-e.udp.reading
	}
	switch {
	case e.listener == nil:
	case e.cfg.Transport == TLS:
		e.serving.Go(func() { e.transports.ServeTLS(tls.NewListener(e.listener, e.cfg.TLS)) })
	default:
		e.serving.Go(func() { e.transports.ServeTCP(e.listener) })
	}
}

func (e *endpoint) closeSockets() {
	if e.udp != nil {
		e.udp.Close()
	}
	if e.listener != nil {
		e.listener.Close()
	}
}

func (e *endpoint) close() {
	e.open.Lock()
	e.closed = true
	e.open.Unlock()
	e.closeSockets()
	e.serving.Wait()
	e.transactions.Close()
	e.transports.Close()
}

// whileOpen sets the destination of req and calls send, keeping the endpoint open until send
// returns. It returns ErrClosed if the endpoint is already closed.
func (e *endpoint) whileOpen(ctx context.Context, req *sipgo.Request, to hop, send func(context.Context) error) error {
	req.SetTransport(to.transport.upper())
	req.SetDestination(to.addr.String())
	switch local := e.addr.Addr(); {
	case to.transport == UDP && e.udp == nil:
		return fmt.Errorf("the trunk does not use UDP, so %v cannot be reached", to)
	case to.transport == UDP:
		req.Laddr = sipgo.Addr{IP: local.AsSlice(), Port: int(e.addr.Port())}
	case local.IsValid() && !local.IsUnspecified():
		req.Laddr = sipgo.Addr{IP: local.AsSlice()}
	}
	ctx, cancel := context.WithTimeout(ctx, streamTimeout)
	defer cancel()
	e.open.RLock()
	defer e.open.RUnlock()
	if e.closed {
		return ErrClosed
	}
	return send(ctx)
}

// start starts a client transaction.
func (e *endpoint) start(ctx context.Context, req *sipgo.Request, to hop) (tx *sipgo.ClientTx, err error) {
	err = e.whileOpen(ctx, req, to, func(ctx context.Context) error {
		tx, err = e.transactions.Request(ctx, req)
		return err
	})
	return tx, err
}

// withConnection calls use with the connection for req, which is opened if necessary.
func (e *endpoint) withConnection(ctx context.Context, req *sipgo.Request, to hop, use func(sipgo.Connection) error) error {
	return e.whileOpen(ctx, req, to, func(ctx context.Context) error {
		conn, err := e.transports.ClientRequestConnection(ctx, req)
		if err != nil {
			return err
		}
		defer conn.TryClose()
		return use(conn)
	})
}

// write sends a request outside any transaction.
func (e *endpoint) write(ctx context.Context, req *sipgo.Request, to hop) error {
	return e.withConnection(ctx, req, to, func(conn sipgo.Connection) error { return conn.WriteMsg(req) })
}

// localAddr returns the address at which the given server can reach this endpoint. With TCP and
// TLS it opens the connection. If the trunk registers or has no listener, the result has that
// connection's local port.
func (e *endpoint) localAddr(ctx context.Context, to hop) (netip.AddrPort, error) {
	addr, port := e.addr.Addr(), e.addr.Port()
	var err error
	if to.transport != UDP {
		probe := sipgo.NewRequest(sipgo.OPTIONS, sipgo.Uri{})
		probe.AppendHeader(&sipgo.ViaHeader{})
		err = e.withConnection(ctx, probe, to, func(conn sipgo.Connection) error {
			local := addrPort(conn.LocalAddr().String())
			if addr = local.Addr(); e.cfg.Register || e.listener == nil {
				port = local.Port()
			}
			return nil
		})
	} else if addr.IsUnspecified() {
		addr, err = sourceAddr(to.addr)
	}
	return netip.AddrPortFrom(cmp.Or(e.cfg.Advertise, addr).WithZone(""), port), err
}

// mediaAddr returns the local address for media from remote, a peer that uses the other IP version
// than the signalling. There is none unless the sockets are bound to all addresses.
func (c *Config) mediaAddr(remote netip.Addr) (netip.Addr, bool) {
	if bound := c.Listen.Addr(); bound.IsValid() && !bound.IsUnspecified() {
		return netip.Addr{}, false
	}
	local, err := sourceAddr(netip.AddrPortFrom(remote, UDP.defaultPort()))
	return local, err == nil
}

// connection returns the open TCP or TLS connection to a hop, or nil.
func (e *endpoint) connection(to hop) sipgo.Connection {
	if to.transport == UDP {
		return nil
	}
	conn, _ := e.transports.GetConnection(string(to.transport), to.addr.String())
	if conn != nil {
		conn.TryClose() // only returns the reference; the transport keeps its own
	}
	return conn
}
