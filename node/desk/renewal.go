package desk

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
)

// Renew issues a new session token, valid for tokens.Life. If the client's caFingerprint is
// outdated, the result includes the CA certificate.
//
// Renew refuses an old token that a removed node could have forged, unless the session logged in
// by password or before the removal, or the token has a signed login proof (see tokens.Signer).
func (v *Visit) Renew(_ context.Context, caFingerprint string) (fax.Session, error) {
	a, err := v.Account()
	if err != nil {
		return fax.Session{}, err
	}
	d, s := v.desk, v.Session()
	last, g, err := d.tokens.Verify(s.Token, s.Holder)
	if err != nil {
		return fax.Session{}, errSessionInvalid
	}
	if g.Void && s.ByToken >= g.Voided && !d.tokens.Receipted(last, s.Holder) {
		return fax.Session{}, tokens.ErrTurned
	}
	t, err := d.tokens.WithReceipt(d.newToken(a, s.ID, s.Origin), &last)
	if err != nil {
		return fax.Session{}, err
	}
	nodes, err := d.servers()
	if err != nil {
		return fax.Session{}, err
	}
	rules, err := d.clientRules(s)
	if err != nil {
		return fax.Session{}, err
	}
	s.Locks, s.RecoveryCodes = rules.ClientLocks(), nil
	if s.Token, err = d.tokens.Sign(t); err != nil {
		return fax.Session{}, err
	}
	s.Rights, s.Expires, s.Nodes, s.Secret, s.Authority = a.Rights, t.Expires, nodes, d.tokens.Secret(s.ID), d.tokens.AuthorityFor(caFingerprint)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.session = s
	return s, nil
}

// servers returns the nodes that a client may connect to. Sessions keep the list, so they share it
// while it is current, and must not modify it.
func (d *Desk) servers() ([]fax.Node, error) {
	nodes, err := d.office.Ledger.Nodes()
	if err != nil || d.cfg.Reached == nil {
		return nodes, err
	}
	nodes = slices.Clip(d.cfg.Reached(nodes))
	if last := d.lastServers.Load(); last != nil && slices.Equal(*last, nodes) {
		return *last, nil
	}
	d.lastServers.Store(&nodes)
	return nodes, nil
}

// keyPollInterval is how often a node checks for a new session key, in addition to every
// ledger change.
const keyPollInterval = time.Second

// watchKeys asks connected clients to renew their tokens when the session key is rotated.
func (d *Desk) watchKeys(ctx context.Context) {
	changes, stop := d.office.Ledger.WatchState()
	defer stop()
	tick := time.NewTicker(keyPollInterval)
	defer tick.Stop()
	announced, _ := d.cfg.Keys.SessionKey()
	for {
		d.tokens.Look() // ignore the result: a request may have seen the rotation first
		if serial, _ := d.cfg.Keys.SessionKey(); serial != announced {
			announced = serial
			d.requestRenewal()
		}
		select {
		case <-changes:
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// requestRenewal asks all local clients to renew their tokens. It closes connections whose
// token a removed node may have forged. A client that misses the request renews on schedule
// or logs in again.
func (d *Desk) requestRenewal() {
	was, err := d.tokens.Before() // exists, because the key was just rotated
	void := err == nil && was.Void
	for _, g := range d.sessions.all() {
		for _, x := range d.sessions.connsOf(g.id) {
			if void && x.byToken >= was.Voided && !x.hasProof() {
				x.end(tokens.ErrTurned)
				continue
			}
			if err := x.warn(fax.Notice{Renew: true}); err != nil {
				d.office.Log.Debug("cannot ask the client to renew its session token", "session", g.id, "err", err)
			}
		}
	}
}
