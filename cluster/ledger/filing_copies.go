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

// identifiers returns the values of r that may identify a person: those of the fields that are no choice or date.
func identifiers(r fax.Filing, fields []fax.FilingField) []fax.FieldValue {
	return filter(r.Fields, func(v fax.FieldValue) bool {
		identifies := func(f fax.FilingField) bool { return f.Name == v.Name && f.Date == "" && len(f.Choices) == 0 }
		return v.Value != "" && (fields == nil || slices.ContainsFunc(fields, identifies))
	})
}

// otherIdentity returns the first identifier of r unless values has it too, or else "".
func (d *delta) otherIdentity(r *filingRecord, values []fax.FieldValue) string {
	t, _ := d.filingDestination(orZero(r).Destination) // it may have been removed
	own := identifiers(orZero(r).Filing, orZero(t).Fields)
	if len(own) == 0 || slices.ContainsFunc(values, func(v fax.FieldValue) bool { return v.Value == own[0].Value }) {
		return ""
	}
	return own[0].Value
}

// straysElsewhere returns the copies of some pages of the batch of f that other destinations have under another identity
// than values, and that a new filing would correct: those that are unconfirmed, have themselves corrected a copy in this
// destination, or share their identity with one of the earlier copies in it.
func (d *delta) straysElsewhere(f *receivedRecord, pages []int, destination string, values []fax.FieldValue,
	earlier []filedPages) []filedPages {
	var corrected []string
	for _, x := range earlier {
		_, r := d.filingOf(f, x)
		corrected = append(corrected, d.otherIdentity(r, values))
	}
	return filter(d.batchOf(f).filedAmong(pages), func(x filedPages) bool {
		source, r := d.filingOf(f, x)
		identity := d.otherIdentity(r, values)
		if x.Destination == destination || identity == "" || !d.usesRevision9() {
			return false
		}
		settles := func(later filingRecord) bool { return later.Document == r.Document && later.counts() }
		return !slices.ContainsFunc(source.Filings, settles) || slices.Contains(r.SurplusIn, destination) || slices.Contains(corrected, identity)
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
