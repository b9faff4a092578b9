package drawers

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// minPartID keeps the ID of a new fax from hiding another fax whose ID starts with it.
const minPartID = 16

// Split copies pages of a received fax, counted from 1, to a new fax with the ID partID. The new fax
// starts with the original's accounts and departments, so anyone who may view a fax may split it.
// Repeating a request is harmless.
func (d Drawers) Split(ctx context.Context, id, partID string, numbers []int) error {
	return d.split(ctx, id, partID, numbers, ledger.AssignFax{})
}

// AssignPages copies pages of a received fax to a new fax as Split does, and assigns the new fax as
// AssignTo does. One command does both, so a failed assignment leaves no fax.
func (d Drawers) AssignPages(ctx context.Context, id, partID string, numbers []int, accounts, departments []string) error {
	pass, err := d.passCommand(ctx, id, accounts, departments)
	if err != nil {
		return err
	}
	// Mistyped names and address book names are common, and storing the pages is expensive.
	for _, name := range accounts {
		if _, _, err := d.Ledger.Account(name); err != nil {
			return err
		}
	}
	for _, name := range departments {
		if _, err := d.Ledger.Department(name); err != nil {
			return err
		}
	}
	return d.split(ctx, id, partID, numbers, pass)
}

func (d Drawers) split(ctx context.Context, id, partID string, numbers []int, pass ledger.AssignFax) error {
	a, err := d.WhoFor(fax.ScopeAssign, 0)
	if err != nil {
		return err
	}
	id, parts, err := d.storeParts(ctx, id, []fax.Part{{ID: partID, Pages: numbers}})
	if err != nil {
		return err
	}
	part := parts[0]
	c := ledger.SplitFax{Fax: id, Pages: part.Pages, Part: partID, Document: part.Document, By: a.By(), Node: d.Node, At: access.Now(),
		Accounts: pass.Accounts, Departments: pass.Departments, Track: pass.Track, Claim: pass.Claim, Hand: pass.Hand}
	_, err = d.Propose(ctx, c)
	return err
}

// storeParts checks all parts of the received fax id, and then stores their pages.
func (d Drawers) storeParts(ctx context.Context, id string, parts []fax.Part) (fullID string, stored []ledger.StoredPart, err error) {
	a, f, err := d.viewable(ctx, id)
	if err != nil {
		return "", nil, err
	}
	if _, err := sight.Of(d.Office, a).Received(f.ID); err != nil {
		return "", nil, err
	}
	stored = make([]ledger.StoredPart, len(parts))
	pending := make([]*ledger.StoredPart, len(parts))
	for i, p := range parts {
		stored[i].Part, err = checkPart(p, f.Pages.Pages)
		if err != nil {
			return "", nil, err
		}
		pending[i] = &stored[i]
	}
	return f.ID, stored, d.storePages(ctx, f, pending)
}

// checkPart validates a part of a fax of count pages, and returns it with sorted pages and a clean title.
func checkPart(p fax.Part, count int) (_ fax.Part, err error) {
	if len(p.ID) < minPartID || strings.Trim(p.ID, "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
		return p, fax.Errorf(fax.Invalid, "the id of the new fax must be at least %d lowercase letters and digits", minPartID)
	}
	p.Pages, err = pages.Choose(p.Pages, count)
	if err != nil {
		return p, err
	}
	if len(p.Pages) == 0 || len(p.Pages) == count {
		return p, fax.Errorf(fax.Invalid, "choose some of the pages, but not all")
	}
	p.Title, err = cleanTitle(p.Title)
	return p, err
}

// storePages stores the pages of each part of f as a document of their own, and sets the part's
// Document. It opens f only once, because that may draw a header line on every page.
func (d Drawers) storePages(ctx context.Context, f sight.Fax, parts []*ledger.StoredPart) error {
	_, r, err := d.openPages(ctx, f)
	if err != nil {
		return err
	}
	whole, err := pages.NewSource(d.cfg.Dir, r)
	r.Close()
	if err != nil {
		return err
	}
	defer whole.Close()
	for _, p := range parts {
		p.Document, err = d.storeExcerpt(ctx, whole, p.Pages)
		if err != nil {
			return err
		}
	}
	return nil
}

func (d Drawers) storeExcerpt(ctx context.Context, whole *pages.Source, numbers []int) (fax.Document, error) {
	part, err := whole.Excerpt(numbers, nil) // the new fax inherits the rotation
	if err != nil {
		return fax.Document{}, err
	}
	defer part.Close()
	doc, _, err := d.cfg.Blobs.Put(ctx, part.Reader())
	doc.Pages = len(numbers)
	return doc, err
}

// BatchComments returns the number of comments on the fax from which the received fax id was split. The
// caller need not see that fax. The texts are withheld, because they may concern other people's pages.
func (d Drawers) BatchComments(ctx context.Context, id string) (int, error) {
	part, err := d.ReceivedFax(ctx, id)
	if err != nil || part.PartOf == "" {
		return 0, err
	}
	comments, err := d.Ledger.Comments(part.PartOf)
	return len(comments), err
}
