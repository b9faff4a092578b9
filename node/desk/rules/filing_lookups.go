package rules

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/lookup"
)

// FilingLookups lists the lookups of all destinations, without their secrets.
func (r Rules) FilingLookups(context.Context) (list []fax.FilingLookup, err error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	all, err := r.Ledger.FilingLookups()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		list = append(list, all[name].FilingLookup)
	}
	return list, err
}

// PutFilingLookup sets or removes the lookup of a destination.
func (r Rules) PutFilingLookup(ctx context.Context, c fax.FilingLookupChange) error {
	l := ledger.FilingLookup{FilingLookup: composedLookup(c.FilingLookup)}
	return r.AdministerIf(ctx, func(a fax.Account) error {
		t, err := r.Ledger.FilingDestination(l.Destination)
		all, errLookups := r.Ledger.FilingLookups()
		if err := cmp.Or(checkExport(a, true, false), err, errLookups); err != nil || l.URL == "" {
			return err
		}
		errCredentials := r.sealCredentials(&l, all[t.Name], c)
		return cmp.Or(lookup.Check(l.FilingLookup, t.Fields), checkCA(l.CA), errCredentials)
	}, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutFilingLookup{Lookup: l, By: by, Node: r.Node, At: at}
	})
}

func composedLookup(l fax.FilingLookup) fax.FilingLookup {
	composed := fax.FilingLookup{
		Destination: naming.Composed(l.Destination),
		URL:         strings.TrimSpace(l.URL),
		CA:          l.CA,
		TokenURL:    strings.TrimSpace(l.TokenURL),
		ClientID:    strings.TrimSpace(l.ClientID),
		Scope:       strings.TrimSpace(l.Scope),
	}
	for _, pair := range l.Fill {
		field, column, _ := strings.Cut(naming.Composed(pair), "=")
		composed.Fill = append(composed.Fill, strings.TrimSpace(field)+"="+strings.ToLower(strings.TrimSpace(column)))
	}
	return composed
}

// sealCredentials gives l the header and the client secret of c, or else those of old. It refuses to send the old
// ones to another host, at which an administrator could read them.
func (r Rules) sealCredentials(l *ledger.FilingLookup, old ledger.FilingLookup, c fax.FilingLookupChange) error {
	if r.cfg.Settings == nil && (c.Header != nil || c.ClientSecret != "") {
		return fax.Errorf(fax.Unsupported, "this node has no store for settings")
	}
	switch {
	case c.Header == nil:
		l.HeaderName, l.SealedHeader = old.HeaderName, old.SealedHeader
		if l.HeaderName != "" && l.HeaderBinding() != old.HeaderBinding() {
			return fax.Errorf(fax.Invalid, "the host has changed; enter the header %s again", old.HeaderName)
		}
	case *c.Header != "":
		name, value, err := parseHeader(*c.Header)
		if err != nil {
			return err
		}
		l.HeaderName = name
		l.SealedHeader = r.cfg.Settings.Seal(value, l.HeaderBinding())
	}
	switch {
	case len(c.ClientSecret) > fax.MaxHeader || c.ClientSecret != "" && l.TokenURL == "":
		return fax.Errorf(fax.Invalid, "a client secret needs a token URL, and has at most %d bytes", fax.MaxHeader)
	case c.ClientSecret != "":
		l.SealedSecret = r.cfg.Settings.Seal(c.ClientSecret, l.SecretBinding())
	case l.TokenURL == "" || old.SealedSecret == nil:
	case l.SecretBinding() != old.SecretBinding():
		return fax.Errorf(fax.Invalid, "the host or the token URL has changed; enter the client secret again")
	default:
		l.SealedSecret = old.SealedSecret
	}
	return nil
}

// TestFilingLookup searches with the lookup of a destination as a clerk would, from this node.
func (r Rules) TestFilingLookup(ctx context.Context, name, search string) (fax.LookupTest, error) {
	a, err := r.Administrator(ctx)
	if err != nil {
		return fax.LookupTest{}, err
	}
	t, err := r.Ledger.FilingDestination(naming.Composed(name))
	if err := cmp.Or(checkExport(a, true, false), err); err != nil {
		return fax.LookupTest{}, err
	}
	source, err := lookup.Open(r.cfg.Lookups, t.FilingDestination)
	if err != nil {
		return fax.LookupTest{}, err
	}
	test, err := source.Test(ctx, fax.Fold(a.Name), search)
	if err == nil {
		err = r.Disclose(a, disclosure.Searched(t.Name, len(test.People)), "")
	}
	if err != nil {
		return fax.LookupTest{}, err
	}
	return test, nil
}
