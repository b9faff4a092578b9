package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// labelsWithoutFields returns the labels of f, except those that show values of its filings.
func (f *receivedRecord) labelsWithoutFields() []string {
	labels := f.Labels
	for _, r := range f.Filings {
		for _, v := range r.Fields {
			labels = filter(labels, func(label string) bool { return !strings.HasPrefix(label, v.Name+"=") })
		}
	}
	return labels
}

// labelWithValues makes the labels of the stored fax f show the newest values that each destination has, as far as
// there is room. While f is open, they also show those of copies that may have to be removed.
func (d *delta) labelWithValues(f *receivedRecord, s stamp) {
	var values []fax.FieldValue
	shown := map[string]bool{}
	for _, newest := range slices.Backward(filter(f.Filings, filingRecord.counts)) {
		if !shown[newest.Destination] {
			values = append(values, newest.Fields...)
		}
		shown[newest.Destination] = true
	}
	if f.commonTray() == fax.TrayOpen && d.usesRevision9() {
		values = append(values, f.strayValues()...)
	}
	labels := f.labelsWithoutFields()
	for _, v := range values {
		label := clip(v.Name+"="+v.Value, fax.MaxLabel)
		if v.Value != "" && !slices.Contains(labels, label) && len(labels) < fax.MaxLabels {
			labels = append(labels, label)
		}
	}
	_, _ = LabelFax{Fax: f.ID, Labels: labels, By: s.by, Node: s.node, At: s.at}.apply(d) // a filing does not depend on its labels
}

// strayValues returns the values of the unconfirmed and the surplus copies of f.
func (f receivedRecord) strayValues() (values []fax.FieldValue) {
	for _, r := range f.Filings {
		if r.Unsure {
			values = append(values, r.Fields...)
		}
		values = append(values, r.SurplusFields...)
	}
	return values
}

// relabelStrays updates the labels of the faxes with stray copies that the command has opened or closed.
func (d *delta) relabelStrays() {
	if len(d.strayFaxes) == 0 || !d.usesRevision9() {
		return
	}
	before := d.before()
	for _, id := range slices.Compact(slices.Sorted(slices.Values(d.strayFaxes))) {
		old, f := load[receivedRecord](before, inReceived, id), load[receivedRecord](d, inReceived, id)
		if old != nil && f != nil && old.commonTray() != f.commonTray() {
			d.labelWithValues(f, d.cause)
		}
	}
}

// FiledUnder returns the IDs of the received faxes that were ever filed with a value, ignoring case. It reads all of them.
func (l *Ledger) FiledUnder(value string) (ids []string, err error) {
	hasValue := func(r filingRecord) bool {
		return slices.ContainsFunc(r.Fields, func(v fax.FieldValue) bool { return strings.EqualFold(v.Value, value) })
	}
	for next := "\x00"; next != "" && err == nil; {
		err = inspect(l.view, func(d *delta) {
			c := d.state.cursor(inReceived)
			id, _ := c.Seek([]byte(next))
			for i := 0; id != nil && i < MaxList; i++ {
				if slices.ContainsFunc(orZero(load[receivedRecord](d, inReceived, string(id))).Filings, hasValue) {
					ids = append(ids, string(id))
				}
				id, _ = c.Next()
			}
			next = string(id)
		})
	}
	return ids, err
}

// LabelsWithoutFields returns the labels of a received fax, except those that show filed values.
func (l *Ledger) LabelsWithoutFields(id string) ([]string, error) {
	return query(l.view, func(d *delta) []string {
		f := orZero(load[receivedRecord](d, inReceived, id))
		for _, r := range f.Filings { // a copy in another destination has other fields
			f.Filings = append(slices.Clip(f.Filings), filingRecord{Filing: fax.Filing{Fields: r.SurplusFields}})
		}
		return f.labelsWithoutFields()
	})
}
