package desk

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/netip"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/books"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/desk/sending"
	"github.com/faxmesh/faxmesh/node/ids"
)

// GatewayVisit submits faxes for a gateway: mail, printer or folder. It has the account's rights, but no session, so it
// neither counts as a login nor displaces one.
type GatewayVisit struct {
	sending.Sending
	desk  *Desk
	books books.Library
}

// MailSender returns the handle for the account that a mail address may send for. The caller must
// have verified that the mail comes from that address.
func (d *Desk) MailSender(ctx context.Context, address string) (*GatewayVisit, error) {
	if _, err := d.office.Freshen(ctx, "mail"); err != nil {
		return nil, err
	}
	name, err := d.office.Ledger.MailSenderOrDomain(address)
	if fax.KindOf(err) == fax.NotFound {
		return nil, fax.Errorf(fax.NotAllowed, "%.80q may not send faxes; ask the administrator to add the address to your account (faxmesh admin mail set)", address)
	} else if err != nil {
		return nil, err
	}
	return d.ActAs(name)
}

// GatewayLogin verifies the credentials of an SMTP or IPP client, with the same limits on guessing as Login.
// secret is the account's password, or an API token, with which account is ignored.
func (d *Desk) GatewayLogin(ctx context.Context, client, account, secret string, remote netip.AddrPort) (*GatewayVisit, error) {
	verify, l := d.verifyPassword, fax.Login{Account: loginName(account), Typed: naming.Composed(account), Password: secret, Remote: remote, Client: client}
	if fax.IsAPIToken(secret) {
		verify, l.Token, l.Password = d.verifyAPIToken, secret, ""
	}
	a, err := verify(ctx, l)
	if err != nil {
		return nil, err
	}
	if l.Token == "" && (a.TOTP || a.TOTPRequired) { // these protocols cannot ask for a code
		d.refused(l, "a password alone is not enough for an account with a second factor")
		return nil, errGatewayFactor
	}
	return d.gatewayVisit(a)
}

func (d *Desk) verifyAPIToken(ctx context.Context, l fax.Login) (fax.Account, error) {
	v, err := d.Request(ctx, l)
	if err != nil {
		return fax.Account{}, err
	}
	return v.Account()
}

func (d *Desk) verifyPassword(ctx context.Context, l fax.Login) (a fax.Account, err error) {
	if fax.CheckLogin(l.Typed) != nil {
		return a, errBadCredentials
	}
	how, err := d.office.Freshen(ctx, byPassword)
	if err != nil {
		return a, err
	}
	for latest := time.Now().Add(guesses.TurnTime); ; {
		if err := d.awaitTurn(ctx, l, latest); err != nil {
			return a, err
		}
		if a, err = d.authenticate(ctx, l); err == nil {
			return a, d.checkPasswordExpiry(a, how != byPassword)
		} else if !errors.Is(err, passwords.ErrNotYet) {
			return a, err
		}
	}
}

func (d *Desk) gatewayVisit(a fax.Account) (*GatewayVisit, error) {
	p := access.Person{Office: d.officeFor(fax.Session{}), Caller: gatewayCaller{d, a, ids.New(time.Now())}}
	if _, err := p.Who(fax.MaySend); err != nil {
		return nil, err
	}
	return &GatewayVisit{Sending: d.sending.For(p), desk: d, books: d.books.For(p)}, nil
}

// gatewayCaller implements access.Caller for a gateway.
type gatewayCaller struct {
	desk     *Desk
	verified fax.Account
	id       string // owns the uploads
}

func (c gatewayCaller) Session() fax.Session { return fax.Session{ID: c.id, Account: c.verified.Name} }

func (c gatewayCaller) Account() (fax.Account, error) {
	a, _, err := c.desk.office.Ledger.Account(c.verified.Name)
	if fax.KindOf(err) == fax.NotFound || err == nil && a.Epoch != c.verified.Epoch {
		return a, fax.Errorf(fax.Unavailable, "the account %s has just been changed; retry", c.verified.Name)
	} else if err != nil {
		return a, err
	}
	return c.desk.withTokenScopes(a, c.verified.Key)
}

// Store uploads a document and returns its ID. The caller must pass the ID to Discard.
func (v *GatewayVisit) Store(ctx context.Context, content []byte) (string, error) {
	up, err := v.BeginUpload(ctx, fax.Upload{Size: int64(len(content))})
	if err != nil {
		return "", err
	}
	defer up.Leave()
	sum := sha256.Sum256(content)
	if _, err = up.Write(content); err == nil {
		err = up.Commit(ctx, hex.EncodeToString(sum[:]))
	}
	return up.State().ID, err
}

// Discard removes an upload, unless a submission has already done so.
func (v *GatewayVisit) Discard(id string) { v.desk.uploads.Finish(id) }

// Resolve returns the recipients in the address book entry or group that has exactly the given name.
func (v *GatewayVisit) Resolve(ctx context.Context, name string) ([]fax.Recipient, error) {
	return v.books.Resolve(ctx, name)
}

// Canonical returns the form that all spellings of a number share. It fails if the number is invalid
// or blocked.
func (v *GatewayVisit) Canonical(_ context.Context, typed string) (string, error) {
	var j fax.Job
	err := v.Number(&j, typed)
	return cmp.Or(j.To, j.Called()), err
}
