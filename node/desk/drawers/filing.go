package drawers

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// maxPapers is the number of papers that fit one command, with values of ordinary length.
const maxPapers = 100

// UsableDestinations returns the names and fields of the destinations to which the caller may file.
func (d Drawers) UsableDestinations(context.Context) ([]fax.FilingDestination, error) {
	a, err := d.WhoFor(fax.ScopeView, 0)
	if err != nil {
		return nil, err
	}
	usable, err := d.Ledger.FilingDestinations(a.Name)
	lookups, errLookups := d.Ledger.FilingLookups()
	for i, t := range usable {
		usable[i] = fax.FilingDestination{Name: t.Name, Fields: lookups[t.Name].Filling(t.Fields)}
	}
	return usable, cmp.Or(err, errLookups)
}

func (d Drawers) usableDestination(ctx context.Context, name string) (fax.FilingDestination, error) {
	usable, err := d.UsableDestinations(ctx)
	if err != nil {
		return fax.FilingDestination{}, err
	}
	for _, t := range usable {
		if fax.Fold(t.Name) == fax.Fold(naming.Composed(name)) {
			return t, nil
		}
	}
	return fax.FilingDestination{}, fax.Errorf(fax.NotFound, "there is no destination %.80q that you may use", name)
}

// Filings returns the filings of a received fax, oldest first.
func (d Drawers) Filings(ctx context.Context, id string) ([]fax.Filing, error) {
	at, err := d.workplace(ctx, fax.ScopeView, "", id)
	if err != nil {
		return nil, err
	}
	filings, err := d.Ledger.Filings(at.id)
	return withEvidence(filings), err
}

// File queues the papers of a received fax for their destinations, and returns the filings. A repeat with the
// same key returns them in their present state. Refused values give a fax.FieldErrors. A destination's lookup must
// confirm the number of each paper, and the pages are then compared with that person.
func (d Drawers) File(ctx context.Context, r fax.FilingRequest) ([]fax.Filing, error) {
	d.catchUp(ctx)
	at, err := d.workplace(ctx, fax.ScopeAssign, r.List, r.Fax)
	if err != nil {
		return nil, err
	}
	_, f, err := d.viewable(ctx, at.id)
	if err != nil {
		return nil, err
	}
	c := ledger.FileFax{
		FaxVersion: ledger.FaxVersion{Fax: at.id, Version: r.Version},
		ID:         idempotency.Digest(at.account.Name, at.account.Born, at.id, cmp.Or(r.Key, rand.Text())),
		Digest:     idempotency.Digest(fax.FilingRequest{Papers: r.Papers, LeftOut: r.LeftOut}),
		Worker:     at.worker,
		Confirm:    r.Confirm,
		By:         at.account.By(),
		Node:       d.Node,
	}
	filings, applied, err := d.Ledger.FilingsOf(c)
	if applied || err != nil {
		return withEvidence(filings), err
	}
	if err := d.checkPapers(ctx, &c, r, f.Pages.Pages); err != nil {
		return nil, err
	}
	if c.Papers[0].ID != c.Fax { // otherwise the only paper is the whole fax
		var parts []*ledger.StoredPart
		for i := range c.Papers {
			parts = append(parts, &c.Papers[i].StoredPart)
		}
		if err := d.storePages(ctx, f, parts); err != nil {
			return nil, err
		}
	}
	c.At = access.Now()
	if err := d.proposeFiling(ctx, c); err != nil {
		return nil, err
	}
	d.Await(ctx, access.ProposeTimeout, func() bool {
		filings, applied, err = d.Ledger.FilingsOf(c)
		return applied
	})
	return withEvidence(filings, c.Papers...), err
}

// checkPapers validates the pages and values of r, for a fax of count pages, and adds them to c.
func (d Drawers) checkPapers(ctx context.Context, c *ledger.FileFax, r fax.FilingRequest, count int) (err error) {
	c.LeftOut, err = pages.Choose(r.LeftOut, count)
	switch {
	case err != nil:
		return err
	case len(r.Papers) > maxPapers:
		return fax.Errorf(fax.TooLarge, "a fax can be split into at most %d faxes at once", maxPapers)
	case !slices.ContainsFunc(r.Papers, func(p fax.Paper) bool { return p.Destination != "" }):
		return fax.Errorf(fax.Invalid, "choose a destination")
	}
	for i, paper := range r.Papers {
		var p ledger.StoredPaper
		p.Part, err = partFor(paper, c.LeftOut, count, len(r.Papers) == 1)
		if err != nil {
			return err
		}
		p.ID = idempotency.Digest(c.ID, i)
		if len(r.Papers) == 1 && len(p.Pages) == count {
			p.ID = c.Fax
		}
		c.Papers = append(c.Papers, p)
	}
	people, err := d.checkValues(ctx, r.Papers, c.Papers)
	if err != nil {
		return err
	}
	if err := d.checkEvidence(ctx, c, r, people); err != nil || r.Confirm {
		return err
	}
	return checkNoSharedPage(c.Papers)
}

// checkNoSharedPage fails with Duplicate if one destination would get a page twice.
func checkNoSharedPage(papers []ledger.StoredPaper) error {
	destinations := map[int][]string{} // by page
	for _, p := range papers {
		for _, page := range p.Pages {
			if p.Destination != "" && slices.Contains(destinations[page], p.Destination) {
				return fax.Errorf(fax.Duplicate, "page %d is in two papers for %s", page, p.Destination)
			}
			destinations[page] = append(destinations[page], p.Destination)
		}
	}
	return nil
}

// partFor returns the pages and the title of a paper. The only paper of a request has all remaining pages by default.
func partFor(paper fax.Paper, leftOut []int, count int, only bool) (fax.Part, error) {
	chosen, pagesErr := pages.Choose(paper.Pages, count)
	title, titleErr := cleanTitle(paper.Title)
	isLeftOut := func(page int) bool { return slices.Contains(leftOut, page) }
	for page := 1; page <= count && only && len(paper.Pages) == 0; page++ {
		if !isLeftOut(page) {
			chosen = append(chosen, page)
		}
	}
	if pagesErr == nil && (len(chosen) == 0 || slices.ContainsFunc(chosen, isLeftOut)) {
		pagesErr = fax.Errorf(fax.Invalid, "each paper needs pages, and none that is left out")
	}
	return fax.Part{Pages: chosen, Title: title}, cmp.Or(pagesErr, titleErr)
}
