package drawers

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
)

// checkEvidence compares each paper of c that has a person with its pages, and sets its Check. Unless r overrides
// that, it fails with Unconfirmed for a doubt, and with Unavailable if the text or the people cannot be fetched.
func (d Drawers) checkEvidence(ctx context.Context, c *ledger.FileFax, r fax.FilingRequest, people []*fax.FoundPerson) error {
	compared, failures := map[string]evidence.Fax{}, map[string]error{} // by destination
	for i, person := range people {
		if person == nil {
			continue
		}
		p, to := &c.Papers[i], c.Papers[i].Destination
		if _, ok := compared[to]; !ok {
			compared[to], failures[to] = d.evidenceForFiling(ctx, c.Fax, to)
		}
		finding := compared[to].Check(p.Pages, *person)
		refusal := refusalOf(finding, compared[to].OthersPage(p.Pages, *person), r.Strict)
		if failures[to] != nil {
			refusal = fax.Errorf(fax.Unavailable, "nothing was filed: %v", failures[to])
		}
		if refusal != nil && !r.AllowUnconfirmed && !r.Papers[i].AllowUnconfirmed {
			return refusal
		}
		p.Check = &ledger.PaperCheck{Person: person.FullName(), Evidence: finding.Evidence, Overridden: refusal != nil}
	}
	return nil
}

// evidenceForFiling is like Evidence, but discloses nothing.
func (d Drawers) evidenceForFiling(ctx context.Context, id, destination string) (evidence.Fax, error) {
	l, err := d.openLookup(ctx, id, destination)
	if err != nil {
		return evidence.Fax{}, err
	}
	state, reading, err := d.readingOf(ctx, id)
	if err != nil {
		return evidence.Fax{}, err
	}
	return l.compare(ctx, state, reading, 0)
}

// refusalOf returns the reason against filing a paper, or nil. It names no record, which only a search may show.
func refusalOf(f evidence.Finding, othersPage int, strict bool) error {
	switch {
	case othersPage != 0:
		return fax.Errorf(fax.Unconfirmed, "nothing was filed, because page %d is about another person in the records system", othersPage)
	case !strict || f.Doubt == evidence.NoDoubt:
		return nil
	case f.Doubt == evidence.Unchecked:
		return fax.Errorf(fax.Unconfirmed, "nothing was filed, because the pages have not been checked yet")
	case f.Doubt == evidence.NotFound:
		return fax.Errorf(fax.Unconfirmed, "nothing was filed, because the paper with page %d lacks the person's name or date of birth", f.Page)
	}
	return fax.Errorf(fax.Unconfirmed, "nothing was filed, because page %d may be about somebody else", f.Page)
}

// proposeFiling proposes c. Beside a node of the previous release, the ledger cannot store the checks, so
// an overridden doubt gets an entry of its own.
func (d Drawers) proposeFiling(ctx context.Context, c ledger.FileFax) error {
	var notes []fax.Activity
	if !d.Ledger.SupportsCommand(c) {
		c.Papers = slices.Clone(c.Papers)
		for i, p := range c.Papers {
			if p.Check != nil && p.Check.Overridden {
				what := string(fax.ActionOverrideDoubt)
				notes = append(notes, fax.Activity{At: c.At, Who: c.By, Node: c.Node, What: what, Object: p.ID, Detail: p.Destination})
			}
			c.Papers[i].Check = nil
		}
	}
	if _, err := d.Propose(ctx, c); err != nil {
		return err
	}
	for _, note := range notes {
		d.Note(note)
	}
	return nil
}

// withEvidence sets the Evidence of the filings that are stored without it: that of their paper, or else unchecked.
func withEvidence(filings []fax.Filing, papers ...ledger.StoredPaper) []fax.Filing {
	checked := map[string]fax.Evidence{} // by fax
	for _, p := range papers {
		if p.Check != nil {
			checked[p.ID] = p.Check.Evidence
		}
	}
	for i, f := range filings {
		filings[i].Evidence = cmp.Or(f.Evidence, checked[f.Fax], fax.EvidenceUnchecked)
	}
	return filings
}
