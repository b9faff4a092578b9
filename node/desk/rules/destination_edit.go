package rules

import (
	"context"
	"crypto/x509"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// EditDestination changes a webhook, which keeps its secret and its pending deliveries.
func (r Rules) EditDestination(ctx context.Context, name string, e fax.DestinationEdit) error {
	c := ledger.EditDestination{Name: naming.Composed(name), Events: e.Events, Node: r.Node}
	if e.Owner != nil {
		c.Owner = new(naming.Composed(*e.Owner))
	}
	return r.AdministerIf(ctx, func(fax.Account) (err error) {
		if e.Events != nil {
			if err := fax.CheckEvents(e.Events); err != nil {
				return err
			}
		}
		if e.CA != nil {
			c.CA = new(strings.TrimSpace(*e.CA))
			if err := checkCA(*c.CA); err != nil {
				return err
			}
		}
		c.From, err = r.Ledger.EndpointOf(c.Name)
		if err != nil {
			return err
		}
		c.To, err = r.editEndpoint(c.Name, c.From, e)
		return err
	}, func(by string, at fax.Millis) ledger.Command {
		c.By, c.At = by, at
		return c
	})
}

// editEndpoint returns from with the address and header of e.
func (r Rules) editEndpoint(name string, from ledger.Endpoint, e fax.DestinationEdit) (to ledger.Endpoint, err error) {
	t, err := r.destination(name)
	if err != nil {
		return to, err
	}
	binding := ledger.SealedFor(t)
	if e.Address != nil {
		t.Address = *e.Address
	}
	if len(t.Address) > fax.MaxAddress || !utf8.ValidString(t.Address) {
		return to, fax.Errorf(fax.Invalid, "the address of %s %q must be valid UTF-8 of at most %d bytes", t.Kind, t.Name, fax.MaxAddress)
	}
	if _, err := r.cfg.Prepare(t.Kind, t.Address); err != nil {
		return to, err
	}
	sealed := from.SealedHeader
	if e.Header != nil {
		sealed, err = r.sealHeader(&t, *e.Header)
	} else if t.HeaderName != "" && t.Address != from.Address {
		sealed, err = r.moveHeader(from, binding, t)
	}
	return ledger.Endpoint{Address: t.Address, HeaderName: t.HeaderName, SealedHeader: sealed}, err
}

// Unsealer is an optional part of SettingsStore.
type Unsealer interface {
	Unseal(sealed []byte, binding string) (string, error)
}

// moveHeader encrypts a header for another path. It refuses another host, at which an administrator could read the header.
func (r Rules) moveHeader(from ledger.Endpoint, binding string, to fax.Destination) (sealed []byte, err error) {
	if store, ok := r.cfg.Settings.(Unsealer); ok && sameOrigin(from.Address, to.Address) {
		if value, err := store.Unseal(from.SealedHeader, binding); err == nil {
			return r.cfg.Settings.Seal(value, ledger.SealedFor(to)), nil
		}
	}
	return nil, fax.Errorf(fax.Invalid, "enter the header %s again for the new URL, or remove it first", from.HeaderName)
}

func sameOrigin(first, second string) bool {
	a, errA := url.Parse(first)
	b, errB := url.Parse(second)
	return errA == nil && errB == nil && a.Scheme == b.Scheme && strings.EqualFold(a.Host, b.Host)
}

// checkCA validates fax.Destination.CA. It refuses private keys, because the text is not stored as a secret.
func checkCA(pem string) error {
	public := len(pem) <= fax.MaxCA && utf8.ValidString(pem) && !strings.Contains(pem, "PRIVATE KEY")
	if pem == "" || public && x509.NewCertPool().AppendCertsFromPEM([]byte(pem)) {
		return nil
	}
	return fax.Errorf(fax.Invalid, "the CA must be PEM certificates of at most %d bytes, without a private key", fax.MaxCA)
}
