package desk

import (
	"context"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// linkAdministrator returns the caller's account if it may link accounts to people at an identity
// provider, or unlink them. API tokens are refused, because linking grants access to an account,
// like setting its password.
func (v *Visit) linkAdministrator(ctx context.Context) (fax.Account, error) {
	a, err := v.person.Administrator(ctx)
	if err == nil && a.Key != "" {
		err = access.ErrScope(a, access.NoScope)
	}
	return a, err
}

// PreviewLink looks up the login name in the LDAP directory, and describes the effect of linking
// the account to the person found. Without a directory, the name is that of a single sign-on.
func (v *Visit) PreviewLink(ctx context.Context, account, login string) (link fax.AccountLink, err error) {
	if _, err := v.linkAdministrator(ctx); err != nil {
		return link, err
	}
	return v.desk.previewLink(ctx, account, login)
}

func (d *Desk) previewLink(ctx context.Context, account, login string) (link fax.AccountLink, err error) {
	directories, err := d.office.Ledger.DirectoryNodes()
	switch rp := d.oidc.Load(); {
	case err != nil:
		return link, err
	case len(directories) == 0 && rp != nil && !rp.cfg.DirectoryAccounts:
		return d.previewSignOnLink(naming.Composed(account), naming.Composed(strings.TrimSpace(login)))
	case d.cfg.Directory == nil:
		return link, fax.Errorf(fax.NotFound, "no node has the setting [DIRECTORY] SIGNON")
	}
	person, err := d.cfg.Directory.Lookup(ctx, naming.Composed(login))
	if kind := fax.KindOf(err); kind == fax.BadLogin { // to a client, this kind means that its own session has ended
		return link, fax.Errorf(fax.Conflict, "%v", err)
	} else if err != nil {
		return link, err
	}
	return d.office.Ledger.PreviewLink(naming.Composed(account), person)
}

// previewSignOnLink describes a link that waits for the person's sign-on. Accounts store their
// login names without the domain, so Replaces can be a namesake's account; ledger.CompleteLink removes
// it only if it is the person's.
func (d *Desk) previewSignOnLink(account, login string) (link fax.AccountLink, err error) {
	if login == "" || len(login) > fax.MaxExternalText || strings.ContainsFunc(login, unicode.IsControl) {
		return link, fax.Errorf(fax.Conflict, "%.80q is not a login name", login)
	}
	if link, err = d.office.Ledger.PreviewLink(account, fax.External{Source: fax.SourceOIDC, Login: login}); err != nil {
		return link, err
	}
	accounts, err := d.office.Ledger.Accounts()
	for _, a := range accounts {
		if a.From(fax.SourceOIDC) && a.Name != link.Account && fax.Fold(a.External.Login) == fax.Fold(fax.ShortLogin(login)) {
			link.Replaces = a.Name
		}
	}
	return link, err
}

// completeLink links the account that an administrator has prepared for a login name, if any, to
// the person who has just signed on with it.
func (d *Desk) completeLink(ctx context.Context, login string, person fax.External) error {
	c := ledger.CompleteLink{Login: naming.Composed(login), Person: person, Node: d.office.Node, At: now()}
	awaited, err := d.office.Ledger.AwaitsLink(c)
	if awaited {
		_, err = d.office.Propose(ctx, c)
	}
	return err
}

// LinkAccount links an account to a person, as previewed by PreviewLink. It
// fails if the login name now belongs to someone else, or if the link would replace an account
// that the preview did not name.
func (v *Visit) LinkAccount(ctx context.Context, confirmed fax.AccountLink) error {
	by, err := v.linkAdministrator(ctx)
	if err != nil {
		return err
	}
	d := v.desk
	link, err := d.previewLink(ctx, confirmed.Account, confirmed.Person.Login)
	if err != nil {
		return err
	}
	if link.Person.ID != confirmed.Person.ID {
		return fax.Errorf(fax.Conflict, "the login name %q now belongs to another person; review the link again", link.Person.Login)
	}
	link.Replaces = confirmed.Replaces
	if c := (ledger.LinkAccount{Link: link, By: by.By(), Node: d.office.Node, At: now()}); link.Person.ID == "" {
		_, err = d.office.Propose(ctx, ledger.PrepareLink(c))
	} else {
		_, err = d.office.Propose(ctx, c)
	}
	return err
}

// UnlinkAccount detaches an account from its identity provider. It becomes a local account
// without a password. If a link is waiting for a sign-on, only that is cancelled.
func (v *Visit) UnlinkAccount(ctx context.Context, account string) error {
	by, err := v.linkAdministrator(ctx)
	if err == nil {
		_, err = v.desk.office.Propose(ctx, ledger.UnlinkAccount{Name: naming.Composed(account), By: by.By(), Node: v.desk.office.Node, At: now()})
	}
	return err
}
