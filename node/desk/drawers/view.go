package drawers

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Received lists the received faxes that the caller may see, newest first. Filtering by
// department requires membership or the right to see all received faxes.
func (d Drawers) Received(ctx context.Context, f fax.InboxFilter) ([]fax.ReceivedFax, error) {
	return d.FindReceived(ctx, f, fax.Search{})
}

// FindReceived lists the received faxes that the caller may see and that match f and s, newest
// first. The zero Search matches all.
func (d Drawers) FindReceived(ctx context.Context, f fax.InboxFilter, s fax.Search) ([]fax.ReceivedFax, error) {
	a, err := d.WhoFor(fax.ScopeInbox, 0)
	if err != nil {
		return nil, err
	}
	var c ledger.Cabinet
	switch {
	case f.Own:
	case f.Department == "":
		c.All = cabinet.SeesAllReceived(a.Rights)
	default:
		c.Department = naming.Composed(f.Department)
		if err := d.checkMayListReceived(a, c.Department); err != nil {
			return nil, err
		}
	}
	p := ledger.Page{After: f.After.Or0(), Since: f.Since, Viewer: a.Name, Limit: max(f.Limit, 0)}
	switch {
	case f.Junk && !cabinet.SeesAllReceived(a.Rights):
		return nil, fax.Errorf(fax.NotAllowed, "the account %s may not list junk; it needs the right %s", a.Name, fax.MaySeeReceived)
	case f.Junk && (!c.All || s != fax.Search{}):
		return nil, fax.Errorf(fax.Invalid, "junk cannot be searched, and belongs to no account or department")
	case f.Junk:
		return d.Ledger.Junk(p)
	case s != fax.Search{}:
		q, err := d.cfg.Books.Query(ctx, a, s)
		if err != nil {
			return nil, err
		}
		faxes, err := d.Ledger.FindReceived(ctx, c, p, q)
		d.cfg.Pages.AddSnippets(ctx, q, fax.Items(faxes, nil))
		d.DiscloseItems(a, disclosure.Found, fax.Items(faxes, nil), false)
		return faxes, err
	case c.All:
		return d.Ledger.ReceivedAll(p)
	case c.Department != "":
		return d.Ledger.ReceivedIn(c.Department, p)
	}
	return d.Ledger.ReceivedSeen(a.Name, p)
}

// ReceivedFax returns one received fax that the caller may see.
func (d Drawers) ReceivedFax(ctx context.Context, id string) (fax.ReceivedFax, error) {
	a, err := d.WhoFor(fax.ScopeInbox, 0)
	if err != nil {
		return fax.ReceivedFax{}, err
	}
	f, err := access.Found(ctx, d.Office, func() (fax.ReceivedFax, error) { return sight.Of(d.Office, a).Received(id) })
	if err == nil {
		f.Unseen, f.Unread, err = d.Ledger.ReadMarks(a.Name, cabinet.SeesAllReceived(a.Rights), f.ID)
	}
	return f, err
}

// OpenFax opens the TIFF-F file of a job or received fax, from any node that has it. It
// adds the view to the activity record before returning.
func (d Drawers) OpenFax(ctx context.Context, id string) (fax.Document, io.ReadCloser, error) {
	a, f, err := d.viewable(ctx, id)
	if err != nil {
		return fax.Document{}, nil, err
	}
	doc, r, err := d.openPages(ctx, f)
	if err != nil {
		return fax.Document{}, nil, err
	}
	if err := d.Disclose(a, disclosure.Fetched, f.ID); err != nil {
		r.Close()
		return fax.Document{}, nil, err
	}
	d.markSeen(a, f)
	return doc, r, nil
}

// FaxWarning returns the warning to show with an incomplete or damaged fax, or "". An API
// token needs only the scope that OpenFax needs.
func (d Drawers) FaxWarning(ctx context.Context, id string) (string, error) {
	_, f, err := d.viewable(ctx, id)
	return f.Warning, err
}

// viewable returns the caller's account and the fax with the given id. It fails if the
// caller may not view the fax or the fax has no pages.
func (d Drawers) viewable(ctx context.Context, id string) (fax.Account, sight.Fax, error) {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return a, sight.Fax{}, err
	}
	f, err := access.Found(ctx, d.Office, func() (sight.Fax, error) { return sight.Of(d.Office, a).Find(id) })
	if err != nil {
		if there, _ := sight.Of(d.Office, fax.Account{Rights: fax.Known}).Sees(id); there {
			d.NotAllowed(a, id, "the account may not view this fax")
		}
		return a, sight.Fax{}, err
	}
	if f.Pages.Hash == "" {
		return a, sight.Fax{}, fax.Errorf(fax.NotFound, "the fax %.80q has no pages", id)
	}
	return a, f, nil
}

// openPages opens the pages of a fax. A fax that was delivered within the cluster, without
// a call, is stored without page headers, so openPages adds them.
func (d Drawers) openPages(ctx context.Context, f sight.Fax) (doc fax.Document, r io.ReadCloser, err error) {
	doc = f.Pages
	if f.Header != nil && d.cfg.Headed != nil {
		doc, r, err = d.cfg.Headed(ctx, f.Pages, *f.Header)
	} else {
		r, err = d.cfg.Blobs.Open(ctx, f.Pages.Hash)
	}
	if err == nil {
		return doc, r, nil
	}
	switch lost, _ := d.Ledger.GivenUp(f.Pages.Hash); { // after an error, the loss is not certain
	case lost:
		return doc, nil, fax.Errorf(fax.Gone, "the pages of fax %s were lost; ask the sender to send it again", f.ID)
	case fax.KindOf(err) == fax.Gone:
		return doc, nil, fax.Errorf(fax.Gone, "the pages of fax %s are lost: no node has an intact copy; ask an administrator to restore them from a backup", f.ID)
	case fax.KindOf(err) == fax.NotFound: // the fax exists, but its pages are unreachable
		return doc, nil, fax.Errorf(fax.Unavailable, "the pages of fax %s are stored on nodes that are currently unreachable; retry later", f.ID)
	}
	return doc, nil, fmt.Errorf("cannot open the pages of fax %s: %w", f.ID, err)
}

// Peek returns a fax's document, its unabbreviated id and a function that opens its pages.
// Unlike OpenFax, it adds nothing to the activity record: a caller that displays the pages
// must first call Viewed, Listed or Downloaded. Use doc.Hash only as a cache key, not as a checksum.
func (d Drawers) Peek(ctx context.Context, id string) (doc fax.Document, fullID string, open func(context.Context) (io.ReadCloser, error), err error) {
	_, f, err := d.viewable(ctx, id)
	if err != nil {
		return fax.Document{}, "", nil, err
	}
	doc = f.Pages
	if f.Header != nil { // the pages differ from the sender's document
		sum := sha256.Sum256([]byte(doc.Hash + " as " + f.ID))
		doc.Hash = hex.EncodeToString(sum[:])
	}
	return doc, f.ID, func(ctx context.Context) (io.ReadCloser, error) {
		_, r, err := d.openPages(ctx, f)
		return r, err
	}, nil
}

// Viewed adds to the activity record that the caller was shown the pages of a fax. It does
// not mark the fax as seen; Mark does.
func (d Drawers) Viewed(ctx context.Context, id string) error {
	a, f, err := d.viewable(ctx, id)
	if err != nil {
		return err
	}
	return d.Disclose(a, disclosure.Viewed, f.ID)
}

// Listed is like Viewed, for the thumbnails of a list, and takes unabbreviated IDs. Call it for each
// thumbnail. An earlier call for the whole list, or a search with fax.Query.Preview, makes them one entry.
func (d Drawers) Listed(_ context.Context, ids []string) error {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err == nil {
		_, err = d.DiscloseListing(a, disclosure.Listed, ids)
	}
	return err
}
