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

// straysElsewhere returns the unconfirmed copies of some pages of the batch of f in other destinations, unless the
// fields that they share with values show the same person. Filing the pages ends the task that warns of those copies.
func (d *delta) straysElsewhere(f *receivedRecord, pages []int, destination string, values []fax.FieldValue) []filedPages {
	return filter(d.batchOf(f).filedAmong(pages), func(x filedPages) bool {
		source, r := d.filingOf(f, x)
		if x.sure() || x.Destination == destination || r == nil || !d.usesRevision9() {
			return false
		}
		settles := func(later filingRecord) bool { return later.Document == r.Document && later.counts() }
		shared := filter(r.Fields, func(v fax.FieldValue) bool {
			return slices.ContainsFunc(values, func(own fax.FieldValue) bool { return fax.Fold(own.Name) == fax.Fold(v.Name) })
		})
		differs := len(shared) == 0 || slices.ContainsFunc(shared, func(v fax.FieldValue) bool {
			return !slices.ContainsFunc(values, func(own fax.FieldValue) bool { return own.Value == v.Value })
		})
		return differs && !slices.ContainsFunc(source.Filings, settles)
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
		filing.SurplusFields = append(filing.SurplusFields, r.Fields...)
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
