package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/hl7"
	"github.com/faxmesh/faxmesh/node/internal/lookup"
)

// checkValues validates the destination and the values of each paper, and sets them in the corresponding element of stored.
// It returns the person of each paper, or nil if its destination has no lookup.
func (d Drawers) checkValues(ctx context.Context, papers []fax.Paper, stored []ledger.StoredPaper) ([]*fax.FoundPerson, error) {
	var destinations []fax.FilingDestination
	indexes := map[string][]int{} // of the papers, by destination
	for i, p := range papers {
		if p.Destination == "" && len(p.Fields) == 0 {
			continue
		}
		t, err := d.usableDestination(ctx, p.Destination)
		if err != nil {
			return nil, err
		}
		if indexes[t.Name] == nil {
			destinations = append(destinations, t)
		}
		indexes[t.Name] = append(indexes[t.Name], i)
	}
	var refused fax.FieldErrors
	people := make([]*fax.FoundPerson, len(papers))
	for _, t := range destinations {
		var own []fax.Paper
		for _, i := range indexes[t.Name] {
			own = append(own, fax.Paper{Fields: naming.ComposedMap(papers[i].Fields), Shown: papers[i].Shown})
		}
		values, errs, err := d.valuesFor(ctx, t, own)
		if err != nil {
			return nil, err
		}
		for n, i := range indexes[t.Name] {
			stored[i].Destination, stored[i].Fields = t.Name, values[n]
			people[i] = own[n].Shown
		}
		for _, e := range errs {
			e.Paper = indexes[t.Name][e.Paper]
			refused = append(refused, e)
		}
	}
	if len(refused) > 0 {
		slices.SortStableFunc(refused, func(a, b fax.FieldError) int { return a.Paper - b.Paper })
		return nil, refused
	}
	return people, nil
}

// valuesFor returns the values of papers for one destination. Its lookup, if any, confirms and completes them.
func (d Drawers) valuesFor(ctx context.Context, t fax.FilingDestination, papers []fax.Paper) (
	values [][]fax.FieldValue, refused fax.FieldErrors, err error) {
	refuse := func(paper int, errs fax.FieldErrors) {
		for _, e := range errs {
			refused = append(refused, fax.FieldError{Paper: paper, Field: e.Field, Err: e.Err})
		}
	}
	for i := range papers {
		var errs fax.FieldErrors
		papers[i].Fields, errs = t.Texts(papers[i].Fields)
		refuse(i, errs)
	}
	if _, ok := t.NumberField(); ok {
		source, err := lookup.Open(d.cfg.Lookups, t)
		if err != nil {
			return nil, nil, err
		}
		unconfirmed, err := source.Confirm(ctx, papers)
		if err != nil {
			return nil, nil, fax.Errorf(fax.Unavailable, "nothing was filed: %v", err)
		}
		refused = append(refused, unconfirmed...)
	}
	settings, err := d.Ledger.FilingDestination(t.Name)
	if err != nil {
		return nil, nil, err
	}
	values = make([][]fax.FieldValue, len(papers))
	for i, p := range papers {
		for _, f := range t.Fields {
			value, err := enteredValue(f, p.Fields[f.Name])
			if err != nil {
				refused = append(refused, fax.FieldError{Paper: i, Field: f.Name, Err: err})
			}
			values[i] = append(values[i], fax.FieldValue{Name: f.Name, Value: value})
			p.Fields[f.Name] = value
		}
		if settings.Kind == fax.KindHL7 {
			refuse(i, hl7.CheckValues(settings.FilingDestination, p.Fields))
		}
	}
	return values, refused, nil
}

func enteredValue(f fax.FilingField, text string) (_ string, err error) {
	switch {
	case f.FilledWith != "": // the lookup has checked it
		return text, nil
	case f.Date != "":
		text, err = lookup.DateValue(f, text)
	}
	if err != nil {
		return "", err
	}
	return f.Value(text)
}
