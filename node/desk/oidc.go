package desk

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/budget"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/openid"
)

// OIDC configures single sign-on with OpenID Connect.
type OIDC struct {
	settings.OIDC
	Secret string         // the content of SecretFile
	Roots  *x509.CertPool // the content of Authority; nil means the system's CAs
}

// byOIDC is the login method of single sign-on, and begins the activity entries of its failures.
const byOIDC = "OpenID Connect"

// Purposes of the encrypted tickets that carry a sign-on from node to node.
const (
	browserTicket = "browser sign-on"
	deviceTicket  = "device sign-on"
)

// Rate limit on device sign-ons at one node. Each one makes the provider store a code.
const (
	deviceBurst = 100
	deviceEvery = 200 * time.Millisecond
)

// relyingParty is the desk's side of single sign-on.
type relyingParty struct {
	*openid.Client
	deviceStarts *budget.Budget
	cfg          *OIDC
}

func newRelyingParty(o *OIDC) *relyingParty {
	if o == nil {
		return nil
	}
	return &relyingParty{openid.New(openid.Config{Issuer: o.Issuer, ClientID: o.ClientID, Secret: o.Secret, Scopes: o.Scopes, Roots: o.Roots,
		NameClaim: o.NameClaim, GroupsClaim: o.GroupsClaim, MailClaim: o.MailClaim, RequiredClaim: o.RequiredClaim, RequiredValue: o.RequiredValue}), budget.New(deviceBurst, deviceEvery), o}
}

// SetOIDC replaces Config.OIDC. Sessions stay valid.
func (d *Desk) SetOIDC(o *OIDC) { d.oidc.Store(newRelyingParty(o)) }

var (
	errNoProvider   = fax.Errorf(fax.Unsupported, "single sign-on is not set up at this node; log in with a password")
	errProviderDown = fax.Errorf(fax.Unavailable, "the identity provider is not available; retry later, or ask your administrator")
)

// SignOnLabel reports whether this node offers single sign-on, and returns the configured text of
// its button.
func (d *Desk) SignOnLabel() (label string, offered bool) {
	rp := d.oidc.Load()
	if rp == nil {
		return "", false
	}
	return rp.cfg.Label, true
}

// StartSignOn begins a browser's single sign-on. The browser must open authURL and keep ticket,
// which is secret, for the login (see fax.Login.Ticket). The identity provider then redirects it
// to redirectURL with state in the query. If forceLogin is true, the provider must not reuse its
// own session.
func (d *Desk) StartSignOn(ctx context.Context, redirectURL string, forceLogin bool, remote netip.AddrPort) (authURL, state, ticket string, err error) {
	rp := d.oidc.Load()
	if rp == nil {
		return "", "", "", errNoProvider
	}
	authURL, flow, err := rp.Start(ctx, redirectURL, forceLogin)
	if err != nil {
		return "", "", "", d.refuseSignOn(remote, err)
	}
	ticket, err = d.Seal(browserTicket, flow)
	return authURL, flow.State, ticket, err
}

// StartDeviceSignOn begins the single sign-on of a client without a browser.
func (d *Desk) StartDeviceSignOn(ctx context.Context, remote netip.AddrPort) (fax.DeviceSignOn, error) {
	rp := d.oidc.Load()
	if rp == nil {
		return fax.DeviceSignOn{}, errNoProvider
	}
	if _, ok := rp.deviceStarts.Take(); !ok {
		return fax.DeviceSignOn{}, fax.Errorf(fax.Busy, "too many logins in progress; retry later")
	}
	s, deviceCode, err := rp.StartDevice(ctx)
	if err != nil {
		return s, d.refuseSignOn(remote, err)
	}
	s.Seconds = min(s.Seconds, int(tokens.SealLife/time.Second))
	s.Ticket, err = d.Seal(deviceTicket, deviceCode)
	return s, err
}

func (d *Desk) loginByProvider(ctx context.Context, l fax.Login) (fax.Session, error) {
	rp := d.oidc.Load()
	if rp == nil {
		return fax.Session{}, errNoProvider
	}
	who, err := d.redeemTicket(ctx, rp, l)
	if openid.IsDenied(err) {
		d.endRefusedAccess(ctx, rp.cfg, who)
	}
	if err != nil {
		return fax.Session{}, d.refuseSignOn(l.Remote, err)
	}
	d.office.Log.Info("the identity provider has authenticated a person", "login", who.Login, "groups", who.Groups)
	how, err := d.office.Freshen(ctx, byOIDC)
	if err == nil {
		err = d.refreshLimits()
	}
	if err != nil {
		return fax.Session{}, err
	}
	g := d.newSession(l, ids.New(time.Now()))
	if g.account, err = d.admitIdentity(ctx, rp.cfg, who); err != nil {
		d.refusedWithin(d.limits.passwords, naming.Clip(fax.ShortLogin(who.Login), fax.MaxName), l.Remote.String(), byOIDC+": account: "+err.Error())
		return fax.Session{}, err
	}
	if g.slot, err = d.takeSlot(ctx, g, false); err != nil {
		return fax.Session{}, err
	}
	return d.open(g, l, how, nil)
}

// redeemTicket completes the single sign-on that l.Ticket belongs to, and returns the user whom
// the identity provider authenticated.
func (d *Desk) redeemTicket(ctx context.Context, rp *relyingParty, l fax.Login) (openid.Identity, error) {
	if l.Response == "" {
		var deviceCode string
		if err := d.Unseal(deviceTicket, l.Ticket, &deviceCode); err != nil {
			return openid.Identity{}, err
		}
		return rp.PollDevice(ctx, deviceCode)
	}
	var flow openid.Flow
	if err := d.Unseal(browserTicket, l.Ticket, &flow); err != nil {
		return openid.Identity{}, err
	}
	response, _ := url.ParseQuery(l.Response) // Finish rejects an incomplete response
	return rp.Finish(ctx, flow, response)
}

// refuseSignOn records a failed step of a sign-on and returns the error for the user, who is not
// shown details of the network. Other errors are returned unchanged.
func (d *Desk) refuseSignOn(remote netip.AddrPort, err error) error {
	var step *openid.Error
	if !errors.As(err, &step) {
		return err
	}
	d.refusedWithin(d.limits.passwords, fax.SourceOIDC, remote.String(), byOIDC+": "+step.Error())
	if step.Rejected && d.cfg.ClientRejected != nil {
		d.cfg.ClientRejected(step)
	}
	if step.Kind == fax.Unavailable && step.Final { // a client would keep polling after Unavailable
		return fax.Errorf(fax.NotAllowed, "%v", errProviderDown)
	} else if step.Kind == fax.Unavailable {
		return errProviderDown
	}
	return fax.Errorf(step.Kind, "single sign-on failed: %s", step.Text)
}

// accountOfIdentity returns the account of an authenticated person, after creating or updating it
// if necessary.
func (d *Desk) accountOfIdentity(ctx context.Context, o *OIDC, who openid.Identity) (fax.Account, error) {
	if o.DirectoryAccounts {
		return d.directoryAccountOf(ctx, who)
	}
	mapper, err := agreed.ReadMapper(d.office.Ledger)
	if err != nil {
		return fax.Account{}, err
	}
	person := fax.External{Source: fax.SourceOIDC, ID: who.ID, Login: fax.ShortLogin(who.Login), FullName: naming.Clip(who.FullName, fax.MaxExternalText), Mail: who.Mail}
	if err := d.completeLink(ctx, who.Login, person); err != nil {
		return fax.Account{}, err
	}
	if d.createsNoAccounts(o) && !d.isLinked(who) {
		return fax.Account{}, fax.Errorf(fax.NotAllowed, "%.80q has no account; an administrator must set [OIDC] REQUIRE", who.Login)
	}
	if err := d.checkNamesake(o, who); err != nil {
		return fax.Account{}, err
	}
	a, err := d.admitExternal(ctx, ledger.PutExternalAccount{Person: person, Grants: mapper.Grants(who.Groups)})
	if fax.KindOf(err) == fax.Exists {
		err = fax.Errorf(fax.Exists, "%v; your login name is %.80q", err, who.Login)
	}
	return a, err
}

// createsNoAccounts reports whether new people are refused for want of [OIDC] REQUIRE. That starts
// after the upgrade from release 0.9, which cannot read settings.RequireEverybody.
func (d *Desk) createsNoAccounts(o *OIDC) bool {
	return o.LacksRequire() && d.office.Ledger.Supports(ledger.Revision10)
}

var requireMissing = fax.DeclareMessage("oidc-require-missing",
	"single sign-on creates no accounts until you set OIDC.REQUIRE to CLAIM=VALUE, or to everybody")

// SignOnFault returns the text of the alarm that asks for [OIDC] REQUIRE, or "".
func (d *Desk) SignOnFault() string {
	if rp := d.oidc.Load(); rp == nil || !d.createsNoAccounts(rp.cfg) {
		return ""
	}
	return requireMissing.With().String()
}

// directoryAccountOf returns the directory account that the person may open.
func (d *Desk) directoryAccountOf(ctx context.Context, who openid.Identity) (fax.Account, error) {
	switch a, err := d.findDirectoryAccount(ctx, who); {
	case err != nil:
		return fax.Account{}, err
	case a == nil:
		return fax.Account{}, fax.Errorf(fax.NotAllowed, "%.80q has no enabled account from the directory; ask your administrator", who.Login)
	case a.TOTP || a.TOTPRequired: // the provider may have accepted the directory password alone
		return fax.Account{}, fax.Errorf(fax.NotAllowed, "the account %s needs a one-time code, so it cannot use single sign-on; log in with the password", a.Name)
	default:
		return *a, nil
	}
}

// findDirectoryAccount returns the enabled directory account with the person's login name or user
// principal name, or nil. A domain is not removed, because a guest from another domain could have
// the same short name.
func (d *Desk) findDirectoryAccount(ctx context.Context, who openid.Identity) (*fax.Account, error) {
	login := fax.Fold(naming.Composed(who.Login))
	matches := func(a fax.Account) bool {
		return a.From(fax.SourceDirectory) && !a.Disabled() && fax.Fold(a.External.Login) == login
	}
	if a, _, err := d.office.Ledger.Account(login); err == nil && matches(a) {
		return &a, nil
	}
	all, err := d.office.Ledger.Accounts() // the account's name differs after a rename
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(all, matches) && strings.Contains(login, "@") && d.cfg.Directory != nil {
		person, err := d.cfg.Directory.Lookup(ctx, naming.Composed(who.Login))
		if fax.KindOf(err) == fax.Unavailable {
			return nil, fax.Errorf(fax.NotAllowed, "%v", errProviderDown) // the provider's code is spent
		}
		matches = func(a fax.Account) bool {
			return err == nil && a.From(fax.SourceDirectory) && !a.Disabled() && a.External.ID == person.ID
		}
	}
	if all = slices.DeleteFunc(all, func(a fax.Account) bool { return !matches(a) }); len(all) != 1 {
		return nil, nil
	}
	return &all[0], nil
}

// recognize gives who the ID that the same person had under an earlier registration of the application.
// An account that is linked to the present ID takes precedence.
func (d *Desk) recognize(who *openid.Identity) {
	if !d.isLinked(*who) {
		earlier, _ := d.office.Ledger.SignOnAlias(who.Object) // reading the account reports an unreadable ledger
		who.ID = cmp.Or(earlier, who.ID)
	}
}

func (d *Desk) isLinked(who openid.Identity) bool {
	_, err := d.office.Ledger.ExternalAccount(fax.SourceOIDC, who.ID)
	return err == nil
}

// checkNamesake refuses a second account while one with the person's name, login or mail address has no recorded object.
// Only an administrator can tell whether that is the same person: login names are reused.
func (d *Desk) checkNamesake(o *OIDC, who openid.Identity) error {
	if who.Object == "" || d.isLinked(who) {
		return nil
	}
	same := func(a, b string) bool { return a != "" && fax.Fold(a) == fax.Fold(b) }
	accounts, err := rules.AccountsWithoutObject(d.office.Ledger, o.Issuer)
	for _, a := range accounts {
		sameLogin := same(fax.ShortLogin(a.External.Login), fax.ShortLogin(who.Login))
		if sameLogin || same(a.Name, fax.AccountNameFor(who.Login)) || same(a.External.Mail, who.Mail) {
			return fax.Errorf(fax.Exists,
				"the account %s may be yours; an administrator must link it, or a new one, to %.80q", a.Name, who.Login)
		}
	}
	return err
}
