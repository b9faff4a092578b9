package desk

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/budget"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/ids"
)

// errBadCredentials does not reveal whether the name or the password was wrong.
var errBadCredentials = fax.Errorf(fax.BadLogin, "the name or the password is wrong")

// errBlocked is returned only to a person who has proved an identity.
var errBlocked = fax.Errorf(fax.BadLogin, "the account is blocked; ask your administrator")

// Login opens a session by password, single sign-on or API token, or resumes one by its session
// token. Wrong passwords cause increasing delays, per account and per address.
func (d *Desk) Login(ctx context.Context, l fax.Login) (*Visit, error) {
	if d.cfg.CheckDisk != nil {
		if err := d.cfg.CheckDisk(); err != nil {
			return nil, err
		}
	}
	locks, err := machineLocks(l.Locks)
	if err != nil {
		return nil, err
	}
	s, err := d.login(ctx, l)
	if err != nil {
		return nil, err
	}
	return d.newVisit(s, locks), nil
}

func (d *Desk) login(ctx context.Context, l fax.Login) (fax.Session, error) {
	if fax.IsAPIToken(l.Token) {
		return d.loginByAPIToken(ctx, l)
	}
	if l.Token != "" {
		return d.resume(ctx, l)
	}
	if l.Ticket != "" {
		return d.loginByProvider(ctx, l)
	}
	if err := fax.CheckLogin(l.Account); err != nil {
		return fax.Session{}, err
	}
	l.Account, l.Typed = loginName(l.Account), naming.Composed(l.Account)
	for latest := time.Now().Add(guesses.TurnTime); ; {
		if err := d.awaitTurn(ctx, l, latest); err != nil {
			return fax.Session{}, err
		}
		s, err := d.loginByPassword(ctx, l)
		if !errors.Is(err, passwords.ErrNotYet) {
			return s, err
		}
	}
}

// loginName returns the form of a typed name under which a local account is looked up. The domain
// is ignored, so that varying it does not evade the limit on wrong passwords.
func loginName(typed string) string { return naming.Composed(fax.ShortLogin(typed)) }

func (d *Desk) loginByPassword(ctx context.Context, l fax.Login) (fax.Session, error) {
	how, err := d.office.Freshen(ctx, byPassword)
	if err == nil {
		err = d.refreshLimits()
	}
	if err != nil {
		return fax.Session{}, err
	}
	g := d.newSession(l, ids.New(time.Now()))
	visitor, err := d.isNewVisitor(l)
	switch {
	case err != nil:
	case visitor && l.Code == "" && l.Setup == nil: // visitors have no second factor, so with one the name is mistyped
		if g.account, err = d.authenticateInDirectory(ctx, l); !errors.Is(err, errNotInDirectory) {
			break
		}
		l.New = "" // the typed password becomes the visitor's password
		g.account, g.slot, err = d.newVisitor(ctx, g.id, l, how == byPassword)
	default:
		g.account, err = d.authenticate(ctx, l)
	}
	if err != nil {
		return fax.Session{}, err
	}
	var recoveryCodes []string
	if g.slot == 0 { // the account existed before
		if g.account, recoveryCodes, err = d.completeLogin(ctx, l, g.account, how != byPassword); err != nil {
			return fax.Session{}, err
		}
		g.slot, err = d.takeSlot(ctx, g, false)
		if errors.Is(err, errSessionInvalid) && l.New == "" { // the visitor of that name has left meanwhile; retry as a new visitor
			return fax.Session{}, passwords.ErrNotYet
		}
		if err != nil {
			return fax.Session{}, afterPasswordChange(l, err)
		}
	}
	if g.account.TOTP {
		how = "one-time code and " + how
	}
	session, err := d.open(g, l, how, nil)
	session.RecoveryCodes = recoveryCodes
	return session, afterPasswordChange(l, err)
}

// byPassword is the login method of a password checked against an up-to-date ledger.
const byPassword = "password"

func isAlone(how string) bool { return strings.Contains(how, access.KnownAlone) }

func (d *Desk) authenticate(ctx context.Context, l fax.Login) (fax.Account, error) {
	a, hash, err := d.office.Ledger.Account(l.Account)
	if err != nil && fax.KindOf(err) != fax.NotFound { // for an unknown account the hash is empty, and the check takes as long
		return a, err
	}
	local := err == nil && a.External == nil
	if !local || d.namesPerson(ctx, l) {
		if a, err := d.authenticateInDirectory(ctx, l); !errors.Is(err, errNotInDirectory) {
			return a, err
		}
		hash = "" // a cached password is valid only during an outage
	}
	right, err := d.hashes.Check(ctx, hash, l.Password, d.limit(l))
	if err != nil {
		return a, err
	}
	if !right {
		d.refused(l, "wrong name or password")
		return a, errBadCredentials
	}
	if a.Blocked {
		d.refused(l, "the account is blocked")
		return a, errBlocked
	}
	d.guesses.RightFrom(l.Account, l.Remote.Addr(), time.Now())
	return a, nil
}

// resume reopens a session by its token, whichever node issued the token.
func (d *Desk) resume(ctx context.Context, l fax.Login) (fax.Session, error) {
	t, signed, err := d.tokens.Verify(l.Token, l.Holder)
	switch {
	case err == nil:
	case fax.KindOf(err) == fax.Unavailable:
		return fax.Session{}, err
	case errors.Is(err, tokens.ErrTurned):
		return fax.Session{}, d.refuseRemovedKey(l, t)
	default:
		d.refused(l, "the token was not signed by this cluster")
		return fax.Session{}, errSessionInvalid
	}
	how, err := d.office.Freshen(ctx, "token of "+t.Home)
	if err == nil {
		err = d.refreshLimits()
	}
	if err != nil {
		return fax.Session{}, err
	}
	known := signed.Void && d.tokens.Vouched(t, signed.Serial, l.Remote.Addr())
	if signed.Void && !known && !d.tokens.Receipted(t, l.Holder) {
		return fax.Session{}, d.refuseRemovedKey(l, t)
	}
	l.Account = t.Account
	why, err := d.endReason(t.Session)
	if err != nil {
		return fax.Session{}, err
	}
	if why != nil {
		d.refused(l, "the session has been logged out")
		return fax.Session{}, why
	}
	g := d.newSession(l, t.Session)
	if life := d.sessions.limits().Life; life > 0 && !g.active.Before(g.started.Add(life)) {
		d.refused(l, "the session has exceeded the maximum session lifetime")
		return fax.Session{}, fax.Errorf(fax.BadLogin, "the session has reached its maximum lifetime of %v; log in again", life)
	}
	a, _, err := d.office.Ledger.Account(t.Account)
	switch {
	case fax.KindOf(err) == fax.NotFound && err != nil, err == nil && a.Epoch != t.Epoch:
		d.refused(l, "the account or its password has changed since the token was issued")
		return fax.Session{}, errSessionInvalid
	case err != nil:
		return fax.Session{}, err
	case t.Expires <= now():
		d.refused(l, "according to this node's clock the token expired at "+clockTime(t.Expires))
		return fax.Session{}, errSessionInvalid
	case t.Expires > tokens.LatestExpiry():
		d.refused(l, "the token is valid until "+clockTime(t.Expires)+", which is too far ahead: the clock of "+t.Home+" or of this node is wrong")
		return fax.Session{}, errSessionInvalid
	}
	if g.account, err = d.withTokenScopes(a, t.Key); err != nil {
		return fax.Session{}, err
	}
	if lacksFactor(g.account) {
		return fax.Session{}, errFactorMissing
	}
	if g.slot, err = d.takeSlot(ctx, g, true); err != nil {
		return fax.Session{}, err
	}
	s, err := d.open(g, l, how, &t)
	if !known {
		s.ByToken = now()
	}
	return s, err
}

// refuseRemovedKey records and returns the refusal of a login whose token may be forged,
// because a removed node still has the signing key.
func (d *Desk) refuseRemovedKey(l fax.Login, t tokens.Token) error {
	l.Account = t.Account
	d.refused(l, "the session token may be forged: a removed node has its signing key, "+
		"the session was not logged in from this address before the removal, "+
		"and no remaining node has checked the user's password")
	return tokens.ErrTurned
}

func (d *Desk) newSession(l fax.Login, id string) localSession {
	g := localSession{id: id, remote: l.Remote.String(), client: naming.Clip(l.Client, maxClient), active: time.Now()}
	born, ok := ids.Born(id)
	g.started = born
	if !ok || born.After(g.active) {
		g.started = g.active
	}
	return g
}

// maxClient is the maximum length of a displayed client name, in bytes.
const maxClient = 64

// clockTime formats t together with this node's current time, to help diagnose wrong clocks.
func clockTime(t fax.Millis) string {
	return t.Time().UTC().Format(time.DateTime) + " (now " + now().Time().UTC().Format(time.DateTime) + ")"
}

// refused logs a refused login and adds it to the activity record. Both are rate-limited,
// because anyone can attempt a login and activity entries are permanent.
func (d *Desk) refused(l fax.Login, reason string) {
	recorded := d.limits.passwords
	if l.Token != "" {
		recorded = d.limits.tokens
	}
	d.refusedWithin(recorded, l.Account, l.Remote.String(), reason)
}

func (d *Desk) refusedWithin(recorded *budget.Budget, account, remote, why string) {
	d.limits.refused.Warn(d.office.Log, "login refused", "account", account, "peer", remote, "why", why)
	why, ok := recorded.Refusal(why)
	if !ok {
		return
	}
	d.office.Note(fax.Activity{At: now(), Who: account, Node: d.office.Node, What: "login-refused",
		Detail: fmt.Sprintf("from %s: %s", remote, why), Values: clientValues(remote)})
}

// staleRefusal returns the error for a login that needs an up-to-date ledger. That is onIsland only if the
// node has lost its quorum, and not while it catches up or the leader is busy.
func (d *Desk) staleRefusal(onIsland error) error {
	if d.alone() {
		return onIsland
	}
	return fax.Errorf(fax.Unavailable, "node %s cannot confirm that its accounts are up to date; retry later or use another node", d.office.Node)
}

// clientValues returns the values of an activity entry about the client at an address and port. It returns nil
// if there is no address.
func clientValues(remote string) *fax.ActivityValues {
	client, err := netip.ParseAddrPort(remote)
	if err != nil {
		return nil
	}
	return &fax.ActivityValues{Client: client.Addr().Unmap().String()}
}

// expiry returns when a session token issued now expires.
func (d *Desk) expiry(session string) fax.Millis {
	expires := fax.At(time.Now().Add(tokens.Life))
	if born, ok := ids.Born(session); ok && d.sessions.limits().Life > 0 {
		expires = min(expires, fax.At(born.Add(d.sessions.limits().Life)))
	}
	return expires
}

func (d *Desk) newToken(a fax.Account, session, origin string) tokens.Token {
	return tokens.Token{Account: fax.Fold(a.Name), Session: session, Epoch: a.Epoch, Expires: d.expiry(session), Home: d.office.Node, Origin: origin, Key: a.Key}
}

// open issues a token for a session and announces the session to the other nodes. oldToken
// is nil unless the session is resumed.
func (d *Desk) open(g localSession, l fax.Login, loginMethod string, oldToken *tokens.Token) (fax.Session, error) {
	at, a, id := time.Now(), g.account, g.id
	origin, err := d.originOf(l, oldToken)
	if err != nil {
		return fax.Session{}, err
	}
	rules, err := d.clientRules(fax.Session{ID: id, Origin: origin})
	if err != nil {
		return fax.Session{}, err
	}
	t := d.newToken(a, id, origin)
	t.Holder = l.Holder
	t, err = d.tokens.WithReceipt(t, oldToken)
	if err != nil {
		return fax.Session{}, err
	}
	signed, err := d.tokens.Sign(t)
	if err != nil {
		return fax.Session{}, err
	}
	nodes, err := d.servers()
	if err != nil {
		return fax.Session{}, err
	}
	last, err := d.office.Ledger.LastEvent(a.Name)
	if err != nil {
		return fax.Session{}, err
	}
	newest, err := d.office.Ledger.LastTentative(a.Name)
	if err != nil {
		return fax.Session{}, err
	}
	if err := d.clients.Room(id, l.Run); err != nil {
		return fax.Session{}, err
	}
	p := presence.Session{ID: id, Run: l.Run, Account: a.Name, Node: d.office.Node, Since: fax.At(at), Epoch: a.Epoch,
		Remote: l.Remote, Client: g.client}
	callback, portRefused := "none", ""
	if l.Callback != nil {
		if err := rules.CheckPort(l.Callback.Port); err != nil {
			l.Callback, portRefused = nil, err.Error()
		}
	}
	if l.Callback != nil && a.Key == "" { // only the local node can filter events by a script's scopes
		// Use the address that the node sees, never one supplied by the client.
		p.Addr = netip.AddrPortFrom(l.Remote.Addr().Unmap(), l.Callback.Port)
		p.Fingerprint = l.Callback.Fingerprint
		callback = p.Addr.String()
	}
	if err := d.cfg.Cluster.PutSession(p); err != nil {
		return fax.Session{}, err
	}
	d.sessions.put(g)
	for _, run := range d.clients.Expect(p, d.sessions.grace(a.Visitor)) {
		d.cfg.Cluster.DropSession(presence.Key(id, run))
	}
	d.office.Log.Info("logged in", "account", a.Name, "session", id, "peer", l.Remote, "by", loginMethod, "callback", callback, "client", l.Client)
	if id, way, what := describeLogin(g, l, loginMethod); d.limits.logins.update(id, way) {
		d.office.Note(fax.Activity{At: p.Since, Who: a.By(), Node: d.office.Node, What: what,
			Detail: fmt.Sprintf("from %s with %.64q by %s", l.Remote, l.Client, loginMethod), Values: clientValues(l.Remote.String())})
	}
	return fax.Session{ID: id, Run: l.Run, Holder: l.Holder, Account: a.Name, Rights: a.Rights, Visitor: a.Visitor, Home: d.office.Node, Origin: origin, Token: signed,
		Secret: d.tokens.Secret(id), Expires: t.Expires, Last: last, Newest: newest, Nodes: nodes, Cluster: d.office.ClusterID, Locks: rules.ClientLocks(), PortRefused: portRefused,
		Authority: d.tokens.AuthorityFor(l.Authority), Alone: d.aloneBecause() != "", AloneBecause: d.aloneBecause()}, nil
}

// aloneBecause returns the value of fax.Session.AloneBecause.
func (d *Desk) aloneBecause() string {
	switch {
	case d.sessions.presence != nil && d.sessions.presence.Resting():
		return fax.AloneDisk
	case d.alone():
		return fax.AloneQuorum
	}
	return ""
}

// clientGone cleans up after a client that disconnected and did not return. If it was the
// session's last client at this node, the session's uploads are dropped. The account is then
// no longer marked as in use, unless the session has moved to another node.
func (d *Desk) clientGone(sessionID, clientID string, wasLastClient bool) {
	d.cfg.Cluster.DropSession(presence.Key(sessionID, clientID))
	if !wasLastClient {
		return
	}
	d.uploads.Drop(sessionID)
	g, known := d.sessions.markGone(sessionID)
	if !known {
		return
	}
	if d.elsewhere(sessionID) {
		d.sessions.remove(sessionID)
		d.office.Log.Info("session moved to another node", "session", sessionID)
		return
	}
	d.office.Log.Info("session ended without logout", "session", sessionID)
	if d.sessions.limits().of(&g).Idle <= 0 || g.account.Visitor { // otherwise its tokens are revoked at the idle timeout
		d.sessions.remove(sessionID)
	}
	d.releaseSlot(g)
}
