package notify

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Rate limits for probes. A client chooses the port on its own address, so probes must not
// be usable as a port scanner.
const (
	probesAtOnce     = 16              // per node
	probePause       = 2 * time.Second // between probes for one session
	probeBurst       = 3               // burst per session
	maxPacedSessions = 4096            // sessions tracked
)

// ProberConfig configures a Prober. All fields are required.
type ProberConfig struct {
	Node        string
	MayDial     func(addr netip.AddrPort, home string) error
	Secret      func(session string) string
	Certificate func() tls.Certificate
	Log         *slog.Logger
}

// Prober tests a notification port at a client's request, under the same rules as a real
// callback.
type Prober struct {
	cfg   ProberConfig
	slots chan struct{}

	mu    sync.Mutex
	paced map[string]time.Time // by session: when its token bucket is full again
}

// NewProber returns a Prober. It needs no Close: probes end with their context.
func NewProber(cfg ProberConfig) *Prober {
	return &Prober{cfg: cfg, slots: make(chan struct{}, probesAtOnce), paced: make(map[string]time.Time)}
}

// Probe tests a client's notification port: it connects, authenticates both ends and
// disconnects. A failed connection is reported in the result; an error means that the test was
// refused.
func (p *Prober) Probe(ctx context.Context, loginNode, session string, clientAddr netip.AddrPort, fingerprint string) (fax.Probe, error) {
	got := time.Now()
	if err := p.pace(session, got); err != nil {
		return fax.Probe{}, err
	}
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	default:
		return fax.Probe{}, fax.Errorf(fax.Busy, "node %s is running too many notification port tests; retry in a few seconds", p.cfg.Node)
	}
	begun := time.Now()
	err := p.call(ctx, loginNode, session, clientAddr, fingerprint)
	result := fax.Probe{Node: p.cfg.Node, Dialled: clientAddr.String(), Reach: Ended(err), Took: time.Since(begun).Milliseconds(), Got: fax.At(got)}
	if err != nil {
		result.Text = clip(err.Error())
	}
	result.Left = fax.At(time.Now())
	p.cfg.Log.Info("tested a notification port at the client's request", "session", session, "peer", clientAddr, "home", loginNode, "reach", string(result.Reach), "err", err)
	return result, nil
}

func (p *Prober) call(ctx context.Context, home, session string, to netip.AddrPort, fingerprint string) error {
	if err := p.cfg.MayDial(to, home); err != nil {
		return &forbiddenError{err}
	}
	link, err := dialCallback(ctx, dialTCP, to, wire.CallbackTLS(p.cfg.Certificate(), fingerprint), wire.Hello{Secret: p.cfg.Secret(session), Node: p.cfg.Node})
	if err != nil {
		return err
	}
	_ = link.Drain() // nothing to send
	return nil
}

func dialTCP(ctx context.Context, addr string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", addr)
}

// dialCallback connects to a client's notification port, with mutual authentication. It sends
// initialFrames together with this node's credentials.
func dialCallback(
	ctx context.Context,
	dial func(context.Context, string) (net.Conn, error),
	clientAddr netip.AddrPort,
	config *tls.Config,
	hello wire.Hello,
	initialFrames ...wire.Frame,
) (*wire.Link, error) {
	ctx, cancel := context.WithTimeout(ctx, DialTimeout)
	defer cancel()
	conn, err := dial(ctx, clientAddr.String())
	if err != nil {
		return nil, fmt.Errorf("dial: %w", err)
	}
	link, err := wire.Call(ctx, conn, config, hello, initialFrames...)
	if err != nil {
		return nil, &wrongPeerError{err}
	}
	return link, nil
}

// forbiddenError means that dialling an address is not allowed. wrongPeerError means that
// something other than the client answered.
type (
	forbiddenError struct{ err error }
	wrongPeerError struct{ err error }
)

func (e *forbiddenError) Error() string { return "not dialled: " + e.err.Error() }
func (e *forbiddenError) Unwrap() error { return e.err }
func (e *wrongPeerError) Error() string { return e.err.Error() }
func (e *wrongPeerError) Unwrap() error { return e.err }

// Ended returns the outcome of a callback attempt, such as refused or timed out, from its
// error.
func Ended(err error) fax.Reach {
	var forbidden *forbiddenError
	var wrongPeer *wrongPeerError
	var network net.Error
	switch {
	case err == nil:
		return fax.ReachOpen
	case errors.As(err, &forbidden):
		return fax.ReachForbidden
	case errors.As(err, &wrongPeer):
		return fax.ReachStranger
	case fault.Refused(err):
		return fax.ReachRefused
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), errors.As(err, &network) && network.Timeout():
		return fax.ReachSilent
	}
	return fax.ReachNoWay
}

// pace returns an error if a session requests callback tests too often. It allows
// probeBurst at once and then one per probePause. Each session's token bucket is stored as
// the time at which it is full again.
func (p *Prober) pace(session string, now time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	full := p.paced[session]
	if full.Before(now) {
		full = now
	}
	if wait := full.Add(probePause).Sub(now) - probeBurst*probePause; wait > 0 {
		return fax.Errorf(fax.Busy, "this client has requested too many notification port tests from node %s; retry in %v", p.cfg.Node, wait.Round(100*time.Millisecond))
	}
	if _, known := p.paced[session]; !known && len(p.paced) >= maxPacedSessions {
		maps.DeleteFunc(p.paced, func(_ string, at time.Time) bool { return !at.After(now) })
		if len(p.paced) >= maxPacedSessions {
			return fax.Errorf(fax.Busy, "too many clients are requesting notification port tests from node %s; retry in a few seconds", p.cfg.Node)
		}
	}
	p.paced[session] = full.Add(probePause)
	return nil
}

func clip(s string) string {
	if len(s) > wire.MaxText/2 {
		return s[:wire.MaxText/2]
	}
	return s
}
