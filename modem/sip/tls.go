package sip

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"
)

// clientTLS returns the configuration for connections to the server. Its certificate must have a
// configured name, not that of an SRV target (RFC 5922).
func (c *Config) clientTLS() *tls.Config {
	client, entries := cmp.Or(c.TLS.Clone(), &tls.Config{}), c.destinations()
	if client.ServerName != "" {
		return client
	}
	client.ServerName, _, _ = splitHost(entries[0])
	if len(entries) == 1 || client.InsecureSkipVerify {
		return client
	}
	// sipgo has one configuration for all connections, and package tls verifies only one name.
	further := client.VerifyConnection
	client.InsecureSkipVerify = true
	client.VerifyConnection = func(state tls.ConnectionState) error {
		err := verifyAny(&state, client.RootCAs, entries)
		if err == nil && further != nil {
			return further(state)
		}
		return err
	}
	return client
}

// verifyAny checks that the peer's certificate is valid for the host of one of the entries.
func verifyAny(state *tls.ConnectionState, roots *x509.CertPool, entries []string) (err error) {
	opt := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, certificate := range state.PeerCertificates[1:] {
		opt.Intermediates.AddCert(certificate)
	}
	for _, entry := range entries {
		opt.DNSName, _, _ = splitHost(entry)
		state.VerifiedChains, err = state.PeerCertificates[0].Verify(opt)
		if err == nil {
			return nil
		}
	}
	return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
}

// tlsUse holds the evidence that a trunk has fallen back from TLS to clear text.
type tlsUse struct {
	expected bool  // DNS has named TLS as the first choice
	failure  error // of the last request over TLS
	clear    bool  // the last response came without TLS

	mayDowngrade bool  // see Trunk.AllowDowngrade
	avoided      []hop // the servers without TLS, which are not used otherwise
}

// AllowDowngrade sets whether the Trunk may use clear text once DNS has named TLS as the first choice.
// By default it may not.
func (t *Trunk) AllowDowngrade(allow bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if allow != t.tls.mayDowngrade {
		t.tls.mayDowngrade, t.resolved = allow, time.Time{}
	}
}

// permitted returns those of the servers that may be used, and records the others.
func (u *tlsUse) permitted(servers []hop) (usable []hop) {
	u.avoided = nil
	for _, h := range servers {
		if h.transport == TLS || !u.expected || u.mayDowngrade {
			usable = append(usable, h)
		} else {
			u.avoided = append(u.avoided, h)
		}
	}
	return usable
}

// noteTransport records the result of a request to a server.
func (t *Trunk) noteTransport(to hop, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case err == nil && to.transport == TLS:
		t.tls.clear, t.tls.failure = false, nil
	case err == nil:
		t.tls.clear = true
	case to.transport == TLS:
		t.tls.failure = unreachable(to, err)
	}
}

// Downgrade returns the cause while the Trunk uses clear text although DNS has named TLS as the first
// choice, and otherwise nil. A Trunk with a Config.Transport never changes it.
func (t *Trunk) Downgrade() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.tls.expected || !t.tls.clear {
		return nil
	}
	return cmp.Or(t.tls.failure, errors.New("no server that DNS lists for TLS is in service"))
}

// checkDowngrade returns a failure if the Trunk has fallen back to clear text.
func (t *Trunk) checkDowngrade() []Finding {
	err := t.Downgrade()
	if err == nil {
		return nil
	}
	return []Finding{failed("encryption", fmt.Sprintf("TLS has failed, so SIP is not encrypted: %v; or set the transport", err))}
}

// checkAvoided returns a failure if TLS has failed, and names a server that the Trunk could use in clear text.
func (t *Trunk) checkAvoided() []Finding {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.tls.failure == nil || len(t.tls.avoided) == 0 {
		return nil
	}
	other := t.tls.avoided[0]
	text := fmt.Sprintf("DNS prefers TLS, which has failed; repair it, or set the transport to %s to use %v without encryption",
		other.transport, other.addr)
	return []Finding{failed("encryption", text)}
}
