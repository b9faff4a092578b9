package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// filingOf returns the fax and the filing behind x, which concerns pages of f. Both are nil if that fax is deleted.
func (d *delta) filingOf(f *receivedRecord, x filedPages) (*receivedRecord, *filingRecord) {
	for _, id := range []string{cmp.Or(x.Fax, f.ID), cmp.Or(f.Batch, f.ID)} {
		source := load[receivedRecord](d, inReceived, id)
		if source != nil && source.filing(x.Filing) != nil {
			return source, source.filing(x.Filing)
		}
	}
	return nil, nil
}

// freeValues returns the values of r that may identify a person: those of the fields that are no choice or date. Those with a
// pattern come first. If the destination was removed, there are no fields, and all values count.
func freeValues(r fax.Filing, fields []fax.FilingField) []fax.FieldValue {
	var patterned, others []fax.FieldValue
	for _, v := range r.Fields {
		i := slices.IndexFunc(fields, func(f fax.FilingField) bool { return f.Name == v.Name })
		switch {
		case v.Value == "" || i >= 0 && (fields[i].Date != "" || len(fields[i].Choices) > 0):
		case i >= 0 && fields[i].Pattern != "":
			patterned = append(patterned, v)
		default:
			others = append(others, v)
		}
	}
	return append(patterned, others...)
}

// identityOf returns the value that stands for the person of a filing, or "". r may be nil.
func (d *delta) identityOf(r *filingRecord) string {
	t, _ := d.filingDestination(orZero(r).Destination)
	values := freeValues(orZero(r).Filing, orZero(t).Fields)
	if len(values) == 0 {
		return ""
	}
	return values[0].Value
}

func hasValue(values []fax.FieldValue, value string) bool {
	return slices.ContainsFunc(values, func(v fax.FieldValue) bool { return v.Value == value })
}

// straysElsewhere returns the copies in other destinations that a new filing of some pages of the batch of f corrects.
// Destinations may number people differently, so another identity alone is no sign of that. The copy must also share it
// with one that is unconfirmed or in the same destination, or be a correction that the new filing takes back.
// A copy that a filing for the same person has already corrected is left out.
func (d *delta) straysElsewhere(f *receivedRecord, pages []int, next filingRecord) []filedPages {
	copies := d.batchOf(f).filedAmong(pages)
	var corrected []string
	var samePerson []filingRecord
	for _, x := range copies {
		source, r := d.filingOf(f, x)
		if r != nil && d.identityOf(r) == d.identityOf(&next) {
			samePerson = append(samePerson, *r)
		}
		settles := func(later filingRecord) bool { return later.Document == r.Document && later.counts() }
		if r != nil && (x.Destination == next.Destination || !slices.ContainsFunc(source.Filings, settles)) {
			corrected = append(corrected, d.identityOf(r))
		}
	}
	return filter(copies, func(x filedPages) bool {
		_, r := d.filingOf(f, x)
		identity := d.identityOf(r)
		if x.Destination == next.Destination || identity == "" || hasValue(next.Fields, identity) || !d.usesRevision9() {
			return false
		}
		hasCorrected := func(later filingRecord) bool { return later.At >= r.At && hasValue(later.SurplusFields, identity) }
		if slices.ContainsFunc(samePerson, hasCorrected) {
			return false
		}
		return slices.Contains(corrected, identity) || hasValue(r.SurplusFields, d.identityOf(&next))
	})
}

// isSuperseded reports whether the destination of r has or may have another filing of the pages of f, or another
// destination a later one.
func (d *delta) isSuperseded(f *receivedRecord, r filingRecord) bool {
	return slices.ContainsFunc(d.batchOf(f).filedAmong(f.inBatch(f.pageNumbers())), func(x filedPages) bool {
		_, other := d.filingOf(f, x)
		return x.Filing != r.ID && (x.Destination == r.Destination || other == nil || other.At > r.At)
	})
}

// nameCopies sets the values and the destinations of the earlier copies of a new filing of pages of f. Of each fax
// and destination it names the newest copy, since each filing names the one before.
func (d *delta) nameCopies(filing *fax.Filing, f *receivedRecord, earlier []filedPages) {
	var newest []filingRecord
	for _, x := range earlier {
		if !slices.Contains(filing.SurplusIn, x.Destination) {
			filing.SurplusIn = append(filing.SurplusIn, x.Destination)
		}
		source, r := d.filingOf(f, x)
		if r == nil || !d.usesRevision9() && (source.ID != f.ID || filing.Fax != f.ID) ||
			slices.ContainsFunc(f.recipients(), func(o owner) bool { return !containsOwner(source.recipients(), o) }) {
			continue
		}
		i := slices.IndexFunc(newest, func(old filingRecord) bool { return old.Fax == r.Fax && old.Destination == r.Destination })
		switch {
		case i < 0:
			newest = append(newest, *r)
		case source.isLater(r.ID, newest[i].ID):
			newest[i] = *r
		}
	}
	for _, r := range newest {
		isNew := func(v fax.FieldValue) bool { return !slices.Contains(filing.SurplusFields, v) }
		filing.SurplusFields = append(filing.SurplusFields, filter(r.Fields, isNew)...)
	}
	if slices.Equal(filing.SurplusIn, []string{filing.Destination}) {
		filing.SurplusIn = nil
	}
}

// isLater reports whether the filing a of f was made after b.
func (f *receivedRecord) isLater(a, b string) bool {
	index := func(id string) int {
		return slices.IndexFunc(f.Filings, func(r filingRecord) bool { return r.ID == id })
	}
	return index(a) > index(b)
}
