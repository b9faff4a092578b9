package drawers

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
	"github.com/faxmesh/faxmesh/node/internal/lookup"
)

// faxLookup is the lookup of a destination, for a caller who may file a fax there.
type faxLookup struct {
	*lookup.Source
	account     fax.Account
	fax         fax.ReceivedFax
	destination fax.FilingDestination
}

func (d Drawers) openLookup(ctx context.Context, id, destination string) (l faxLookup, err error) {
	if _, err := access.WithScopes(d.Person, fax.ScopeView|fax.ScopeAssign, 0); err != nil {
		return l, err
	}
	at, err := d.workplace(ctx, fax.ScopeAssign, "", id)
	if err != nil {
		return l, err
	}
	l.account = at.account
	l.fax, err = sight.Of(d.Office, at.account).Received(at.id)
	if err != nil {
		return l, err
	}
	l.destination, err = d.usableDestination(ctx, destination)
	if err != nil {
		return l, err
	}
	l.Source, err = lookup.Open(d.cfg.Lookups, l.destination)
	return l, err
}

// Evidence returns the pages of a received fax, with the people in a destination's records system whom they name. If
// the records system needs longer than wait, and that is not 0, the result is pending.
func (d Drawers) Evidence(ctx context.Context, id, destination string, wait time.Duration) (evidence.Fax, error) {
	l, err := d.openLookup(ctx, id, destination)
	if err != nil {
		return evidence.Fax{}, err
	}
	state, reading, err := d.OpenReading(ctx, l.fax.ID)
	if err != nil {
		return evidence.Fax{}, err
	}
	found, err := l.compare(ctx, state, reading, wait)
	if err == nil && len(found.Pages) > 0 {
		err = d.Disclose(l.account, disclosure.Matched(l.destination.Name, len(found.Candidates(found.All()))), l.fax.ID)
	}
	if err != nil {
		return evidence.Fax{}, err
	}
	return found, nil
}

// Candidates summarizes the Evidence of a whole fax.
func (d Drawers) Candidates(ctx context.Context, id, destination string) (fax.FoundPeople, error) {
	found, err := d.Evidence(ctx, id, destination, 0)
	cuts, _ := found.Cuts(found.All())
	return fax.FoundPeople{People: found.Candidates(found.All()), Incomplete: found.Incomplete, Pending: found.Pending, Cuts: cuts}, err
}

func (l faxLookup) compare(ctx context.Context, state fax.ReadingState, reading *fax.Reading, wait time.Duration) (evidence.Fax, error) {
	if reading == nil || !reading.OCR {
		return evidence.Fax{Pending: state == fax.ReadingPending}, nil
	}
	field, _ := l.destination.NumberField()
	var numbers [][]fax.FieldSuggestion
	for _, page := range reading.Pages {
		numbers = append(numbers, numbersOn(page, field))
	}
	found, err := l.Compare(ctx, reading, numbers, l.fax.At.Time(), wait)
	found.Pending = found.Pending || state == fax.ReadingPending
	return found, err
}

// numbersOn returns the values on a page that fit the pattern of a field, with the doubtful ones last.
func numbersOn(page fax.PageReading, field fax.FilingField) []fax.FieldSuggestion {
	if field.Pattern == "" {
		return nil
	}
	var likely, doubtful []fax.FieldSuggestion
	for _, s := range valuesOn(page, field, field.Matcher()) {
		if s.Doubtful {
			doubtful = append(doubtful, s)
		} else {
			likely = append(likely, s)
		}
	}
	return slices.Concat(likely, doubtful)
}

// SearchPeople searches a destination's records system for the person of a received fax. text is a number, or the start
// of a surname with an optional given name and date of birth.
func (d Drawers) SearchPeople(ctx context.Context, id, destination, text string) (fax.FoundPeople, error) {
	l, err := d.openLookup(ctx, id, destination)
	if err != nil {
		return fax.FoundPeople{}, err
	}
	found, err := l.Search(ctx, fax.Fold(l.account.Name), text)
	if err == nil {
		err = d.Disclose(l.account, disclosure.Searched(l.destination.Name, len(found.People)), l.fax.ID)
	}
	if err != nil {
		return fax.FoundPeople{}, err
	}
	return found, nil
}
