package sip

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"time"

	sipgo "github.com/emiago/sipgo/sip"
)

const (
	// lookupInterval is how long the result of a DNS lookup is used. It is shorter than the usual
	// lifetimes of records, which the name server's cache applies.
	lookupInterval = 20 * time.Second
	// primaryInterval is how often a trunk that uses a backup server tries the primary one.
	primaryInterval = 5 * time.Minute
	// failoverTimeout is how long a silent server is waited for if there is another.
	failoverTimeout = 6 * time.Second
)

// lookup returns the servers in the order in which to try them. With refresh it queries DNS
// again once the list is old. If DNS fails, the last known list stays in use.
func (t *Trunk) lookup(ctx context.Context, refresh bool) ([]hop, error) {
	t.mu.Lock()
	known, fresh := t.servers, time.Since(t.resolved) < lookupInterval
	t.mu.Unlock()
	if len(known) > 0 && (fresh || !refresh) {
		return known, nil
	}
	found, origins, err := resolve(ctx, &t.cfg)
	if err != nil && len(known) > 0 {
		return known, nil
	} else if err != nil {
		return nil, err
	}
	for _, h := range found {
		t.trust(h.addr.Addr())
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	// One lost DNS response must not end the use of a TLS server that works.
	if len(known) > 0 && known[0].transport == TLS && found[0].transport != TLS && t.tls.expected && t.tls.failure == nil {
		return known, nil
	}
	t.tls.expected = t.tls.expected || found[0].transport == TLS
	found = t.tls.permitted(found)
	if len(found) == 0 { // DNS no longer lists the TLS servers
		return t.servers, nil
	}
	if len(t.servers) > 0 {
		found = moveToFront(found, t.servers[0])
	}
	t.servers, t.origins, t.resolved = found, origins, time.Now()
	return found, nil
}

// moveToFront returns a copy of servers that starts with h, if h is among them.
func moveToFront(servers []hop, h hop) []hop {
	i := slices.Index(servers, h)
	if i < 0 {
		return servers
	}
	return slices.Concat(servers[i:i+1], servers[:i], servers[i+1:])
}

// prefer makes h the first server to try from now on. route is the Service-Route of its registrar.
func (t *Trunk) prefer(h hop, route []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Contains(t.servers, h) { // the target of a redirection
		t.servers = append(slices.Clip(t.servers), h)
	}
	if t.servers[0] != h {
		t.primaryTried = time.Now()
	}
	t.servers, t.serviceRoute = moveToFront(t.servers, h), route
}

// routeVia returns the Route headers of a new call through a server.
func (t *Trunk) routeVia(to hop) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if to != t.servers[0] {
		return nil
	}
	return t.serviceRoute
}

// configFor returns the Config with only the Server to which an address belongs, for the URIs of a request to it.
func (t *Trunk) configFor(to hop) *Config {
	cfg := t.cfg
	t.mu.Lock()
	defer t.mu.Unlock()
	if cfg.Proxy == "" {
		cfg.Server = cmp.Or(t.origins[to].entry, cfg.Server)
	}
	return &cfg
}

// sender sends a request to one server. See request.patience.
type sender func(to hop, patience time.Duration) (*sipgo.Response, error)

// contactServers is like failover, but first returns to a primary server if that is due and its response
// is good. Calls do not use it, so none waits for a server that is still down.
func (t *Trunk) contactServers(ctx context.Context, send sender, good func(*sipgo.Response) bool) (*sipgo.Response, hop, error) {
	if primary, due := t.duePrimary(); due {
		res, err := send(primary, failoverTimeout)
		t.noteTransport(primary, err)
		if err == nil && good(res) {
			return res, primary, nil
		}
	}
	return t.failover(ctx, send)
}

func (t *Trunk) isBackup(h hop) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.origins[h].rank > 0
}

func (t *Trunk) duePrimary() (primary hop, due bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.IndexFunc(t.servers, func(h hop) bool { return t.origins[h].rank == 0 })
	if i <= 0 || time.Since(t.primaryTried) < primaryInterval {
		return hop{}, false
	}
	t.primaryTried = time.Now()
	return t.servers[i], true
}

// failover calls send for each server in turn, until one gives a response other than 503 or send
// returns a finalError. It returns that result and server. If there is none, it returns the
// first 503 response, or else the first error.
func (t *Trunk) failover(ctx context.Context, send sender) (*sipgo.Response, hop, error) {
	servers, err := t.lookup(ctx, false)
	if err != nil {
		return nil, hop{}, err
	}
	var (
		overloaded *sipgo.Response
		by         hop
		firstErr   error
	)
	for i, to := range servers {
		patience := failoverTimeout
		if i == len(servers)-1 {
			patience = 0
		}
		res, err := send(to, patience)
		if final, ok := errors.AsType[finalError](err); ok {
			t.noteTransport(to, nil)
			return res, to, final.error
		}
		t.noteTransport(to, err)
		switch {
		case err == nil && res.StatusCode != sipgo.StatusServiceUnavailable:
			return res, to, nil
		case ctx.Err() != nil:
			return nil, to, context.Cause(ctx)
		case err == nil && overloaded == nil:
			overloaded, by = res, to
		case err != nil && firstErr == nil:
			firstErr = unreachable(to, err)
		}
	}
	if overloaded != nil {
		return overloaded, by, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.resolved = time.Time{} // the servers may have moved
	return nil, hop{}, firstErr
}

// finalError makes failover return the wrapped error, which may be nil, without trying
// another server.
type finalError struct{ error }

func (finalError) Error() string { return "no other server may be tried" }

// unreachable adds the likely remedy to an error in reaching a server.
func unreachable(server hop, err error) error {
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Errorf("the certificate of the SIP server %v is not trusted (%w); check the server's name, or configure its certificate authority", server, err)
	}
	return fmt.Errorf("the SIP server %v cannot be reached (%w); check its address, port and transport, and that the firewall lets SIP pass in both directions", server, err)
}
