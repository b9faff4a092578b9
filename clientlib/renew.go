package clientlib

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Timing of session token renewal.
const (
	// RenewEvery is how often, ±25%, a logged-in client renews its token and node list.
	// That is often enough for tokens that last hours and rare enough for thousands of
	// clients. After a key rotation the node requests a renewal, which follows within
	// RenewSoon.
	RenewEvery   = 15 * time.Minute
	RenewSoon    = 5 * time.Second  // spreads the renewals of a node's clients
	renewTimeout = 30 * time.Second // for one request
)

// renewLoop calls Renew periodically and on the node's request until the session ends.
func (c *Client) renewLoop() {
	for {
		select {
		case <-time.After(RenewEvery*3/4 + rand.N(RenewEvery/2)):
		case <-c.renew:
			select {
			case <-time.After(rand.N(RenewSoon)):
			case <-c.ctx.Done():
				return
			}
		case <-c.ctx.Done():
			return
		}
		ctx, cancel := context.WithTimeout(c.ctx, renewTimeout)
		err := c.Renew(ctx)
		cancel()
		switch {
		case err == nil || c.ctx.Err() != nil:
		case fax.KindOf(err) == fax.BadLogin:
			c.finish(err) // the session is no longer valid
			return
		default: // for example an older node, or no connection
			c.options.Logger.Info("cannot renew the session yet; will retry", "err", err)
		}
	}
}

// Renew fetches a new session token and, if it has changed, the cluster's CA. A logged-in
// client does this automatically every RenewEvery.
func (c *Client) Renew(ctx context.Context) error {
	answer, err := ask(ctx, c, wire.AskRenew, &wire.Renew{Authority: c.Fingerprint()})
	if err != nil {
		return err
	}
	next := answer.Session
	if err := c.adoptCA(next.Authority); err != nil {
		return err
	}
	c.mu.Lock()
	session := c.session
	if c.closing || session.ID != next.ID {
		c.mu.Unlock()
		return nil
	}
	session.Token, session.Secret, session.Expires, session.Nodes, session.Rights = next.Token, next.Secret, next.Expires, next.Nodes, next.Rights
	c.setSessionLocked(session)
	c.mu.Unlock()
	if notify := c.options.OnRenew; notify != nil {
		notify(session)
	}
	return nil
}

// handleNotice renews the session if the node's notice asks for that, and otherwise calls
// Options.OnNotice.
func (c *Client) handleNotice(n fax.Notice) {
	if n.Renew {
		signal(c.renew) // unless a renewal is already pending
		return
	}
	if notify := c.options.OnNotice; notify != nil {
		notify(n)
	}
}

// adoptCA trusts the cluster's new CA certificate and stops trusting the old CA. The
// certificate must come from a node that the old CA authenticated.
func (c *Client) adoptCA(certificate []byte) error {
	if len(certificate) == 0 {
		return nil
	}
	ca, err := x509.ParseCertificate(certificate)
	switch {
	case err != nil:
		return fmt.Errorf("cannot parse the cluster's new CA certificate: %w", err)
	case !ca.IsCA || !ca.BasicConstraintsValid || ca.CheckSignatureFrom(ca) != nil:
		return errors.New("the new CA certificate sent by the node is not a self-signed CA")
	}
	fingerprint := wire.Fingerprint(certificate)
	c.mu.Lock()
	before := c.options.Fingerprint
	c.options.Fingerprint = fingerprint
	c.mu.Unlock()
	if before == fingerprint {
		return nil
	}
	c.options.Logger.Info("the cluster has a new certificate authority (CA)", "fingerprint", fingerprint, "before", before)
	if notify := c.options.OnAuthority; notify != nil {
		notify(before, fingerprint)
	}
	return nil
}
