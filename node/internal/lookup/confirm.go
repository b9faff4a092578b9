package lookup

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
)

// Confirm looks up the number of each paper. Exactly one record must have it, and must agree with the paper's other
// values. Confirm then replaces those with the record's own, and sets Shown. Fields must have the names of the
// destination's fields.
func (s *Source) Confirm(ctx context.Context, papers []fax.Paper) (refused fax.FieldErrors, err error) {
	queries := map[int]query{}
	var all []query
	for i, p := range papers {
		number, err := s.number.Value(p.Fields[s.number.Name])
		switch {
		case p.Fields[s.number.Name] == "":
			err = fax.Errorf(fax.Invalid, "choose whose paper this is, or give the number")
		case err == nil:
			queries[i] = query{fax.ColumnNumber, number}
			all = append(all, queries[i])
			continue
		}
		refused = append(refused, fax.FieldError{Paper: i, Field: s.number.Name, Err: err})
	}
	responses, err := s.askAll(ctx, all)
	if err != nil {
		return nil, err
	}
	for i := range papers {
		q, asked := queries[i]
		if !asked {
			continue
		}
		field, err := s.fill(&papers[i], responses[q].matching(q))
		if err != nil {
			refused = append(refused, fax.FieldError{Paper: i, Field: field, Err: err})
		}
	}
	return refused, nil
}

// fill sets the fields of p from the only record with its number, or returns the field that is refused. An error
// does not quote the record, which only a search may show.
func (s *Source) fill(p *fax.Paper, records []record) (refused string, err error) {
	current := slices.DeleteFunc(slices.Clone(records), func(x record) bool { return x.merged })
	switch {
	case len(records) == 0:
		return s.number.Name, fax.Errorf(fax.Invalid, "the records system has nobody with this number")
	case len(current) == 0:
		return s.number.Name, errMerged
	case len(current) > 1:
		return s.number.Name, fax.Errorf(fax.Invalid, "several records have this number; correct that in the records system")
	case p.Shown != nil && !samePerson(*p.Shown, current[0].FoundPerson):
		return s.number.Name, fax.Errorf(fax.Invalid, "this record has changed; search for it again")
	}
	for _, f := range s.fields {
		if f.FilledWith == "" {
			continue
		}
		if !current[0].agrees(f.FilledWith, p.Fields[f.Name]) {
			return f.Name, fax.Errorf(fax.Invalid, "the record with this number has another value")
		}
		p.Fields[f.Name], err = f.Value(current[0].valueFor(f))
		if err != nil {
			return s.number.Name, fax.Errorf(fax.Invalid, "the record has no valid value for the field %s; correct it in the records system", f.Name)
		}
	}
	p.Shown = &current[0].FoundPerson
	return "", nil
}

// agrees reports whether text is empty, or matches the value of x in a column.
func (x record) agrees(column, text string) bool {
	switch {
	case text == "" || column == fax.ColumnNumber:
		return true
	case column == fax.ColumnBorn:
		written, _ := typedDate(text)
		return text == x.Born || slices.Contains(written.ISODays(), x.Born)
	}
	return slices.ContainsFunc(x.Names, func(n evidence.Name) bool {
		if column == fax.ColumnName {
			return sameName(text, n.Family)
		}
		return sameName(text, n.Given) || sameName(text, n.FirstGiven())
	})
}

func (x record) valueFor(f fax.FilingField) string {
	switch f.FilledWith {
	case fax.ColumnName:
		return x.Name
	case fax.ColumnGiven:
		return x.Given
	case fax.ColumnBorn:
		day, err := time.Parse(time.DateOnly, x.Born)
		if err != nil { // the date is missing, or lacks its day
			return ""
		}
		return f.FormatDate(day)
	}
	return x.Number
}
