package desk

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/internal/openid"
)

// maxExpiryDelay bounds how long an account outlasts the setting sign-on-max-age.
const maxExpiryDelay = 5 * time.Minute

// admitIdentity returns the account of a person whom the provider has admitted, and records the
// sign-on.
func (d *Desk) admitIdentity(ctx context.Context, o *OIDC, who openid.Identity) (fax.Account, error) {
	d.recognize(&who)
	if o.DirectoryAccounts {
		return d.admitToDirectoryAccount(ctx, o, who)
	}
	// For an existing account the sign-on is recorded first, or the account could expire again as
	// soon as it is enabled.
	if d.noteSignOn(ctx, who) {
		return d.accountOfIdentity(ctx, o, who)
	}
	a, err := d.accountOfIdentity(ctx, o, who)
	d.noteSignOn(ctx, who)
	return a, err
}

// admitToDirectoryAccount is admitIdentity for [OIDC] ACCOUNTS=directory. It records which account
// the person opens, so that a later refusal finds it without the directory.
func (d *Desk) admitToDirectoryAccount(ctx context.Context, o *OIDC, who openid.Identity) (fax.Account, error) {
	a, err := d.accountOfIdentity(ctx, o, who)
	if err != nil {
		return a, err
	}
	if last, _, _ := d.office.Ledger.OpenedBy(who.ID, fax.SourceDirectory); last == nil || last.Name != a.Name {
		d.proposeSignOn(ctx, who, a.External.ID)
	}
	return a, nil
}

// noteSignOn records a sign-on, and reports whether the person has an account from the provider.
func (d *Desk) noteSignOn(ctx context.Context, who openid.Identity) (known bool) {
	if !d.isLinked(who) {
		return false
	}
	d.proposeSignOn(ctx, who, "")
	return true
}

func (d *Desk) proposeSignOn(ctx context.Context, who openid.Identity, directoryID string) {
	if _, err := d.office.Propose(ctx, ledger.NoteSignOn{ID: who.ID, At: now(), Directory: directoryID, Object: who.Object}); err != nil {
		d.office.Log.Warn("cannot record a sign-on", "login", who.Login, "err", err)
	}
}

// refusedAccount returns the account of a refused person, or nil, and the time of its last sign-on.
func (d *Desk) refusedAccount(ctx context.Context, o *OIDC, who openid.Identity) (*fax.Account, fax.Millis, error) {
	d.recognize(&who)
	if !o.DirectoryAccounts {
		return d.office.Ledger.OpenedBy(who.ID, fax.SourceOIDC)
	}
	if a, at, err := d.office.Ledger.OpenedBy(who.ID, fax.SourceDirectory); a != nil || err != nil {
		return a, at, err
	}
	a, err := d.findDirectoryAccount(ctx, who)
	return a, 0, err
}

// endRefusedAccess ends the sessions and API tokens of a person who has proved an identity, but
// lacks the claim that [OIDC] REQUIRE names.
func (d *Desk) endRefusedAccess(ctx context.Context, o *OIDC, who openid.Identity) {
	ctx = context.WithoutCancel(ctx)     // the person must not be able to abort this
	_, _ = d.office.Freshen(ctx, byOIDC) // fails only if ctx is done
	a, signedOn, err := d.refusedAccount(ctx, o, who)
	if a != nil && !a.External.Disabled {
		err = d.endAccess(ctx, *a, max(now(), signedOn)) // the sign-on may be dated by a clock that is ahead
	}
	if err != nil {
		d.office.Log.Error("cannot end the sessions of a person whom the identity provider has refused; block the account", "login", who.Login, "err", err)
	}
}

// endAccess commits ledger.EndAccess, or queues it if that fails.
func (d *Desk) endAccess(ctx context.Context, a fax.Account, since fax.Millis) error {
	c := ledger.EndAccess{Source: a.External.Source, ID: a.External.ID, Since: since, Node: d.office.Node, At: now()}
	if _, err := d.office.Propose(ctx, c); err != nil {
		return d.cfg.Cluster.Keep(c)
	}
	return nil
}

// signOnChecker returns a step that enforces the setting sign-on-max-age.
func (d *Desk) signOnChecker() func(context.Context) error {
	var checked time.Time // start of the last successful check
	return func(ctx context.Context) error {
		stored, err := d.office.Ledger.Settings()
		upgraded, upgradeErr := d.office.Ledger.UpgradedTo10()
		if err := cmp.Or(err, upgradeErr); err != nil {
			return err
		}
		maxAge, set, begun := agreed.SignOnMaxAge.In(stored), agreed.SignOnMaxAgeSet(stored), time.Now()
		cutoff := agreed.SignOnCutoff(stored, upgraded, begun)
		if cutoff != 0 && (!set.Time().Before(checked) || begun.Sub(checked) >= min(maxAge/10, maxExpiryDelay)) {
			err = d.expireSignOns(ctx, cutoff, set)
			if err == nil {
				checked = begun
			}
		}
		return err
	}
}

// expireSignOns disables the accounts from the provider that have not signed on after since. See
// ledger.Ledger.NotSignedOnSince for unrecorded.
func (d *Desk) expireSignOns(ctx context.Context, since, unrecorded fax.Millis) error {
	absent, err := d.office.Ledger.NotSignedOnSince(since, unrecorded)
	for _, last := range absent {
		id := last.Account.External.ID
		if err == nil {
			_, err = d.office.Propose(ctx, ledger.EndAccess{Source: fax.SourceOIDC, ID: id, Since: since, Expired: true, Node: d.office.Node, At: now()})
		}
	}
	return err
}
