package ledger

import (
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Receivers use the same codes for a bad paper and for their own outage. So only a run of refusals, which no
// accepted paper interrupts, shows that the receiver is at fault.

const (
	// runLength is the number of refused faxes that make a run. The earlier ones have returned by then.
	runLength = 3
	// maxHold is how long a refused paper waits, in case it is bad after all. Its next attempt follows within the hour.
	maxHold = 50 * time.Minute
)

// reasonWithFax replaces a receiver's words in a delivery. They may name a patient, and an administrator need not see faxes.
const reasonWithFax = "the reason is shown with the fax"

// refusalRun holds the latest refusals of a destination. Their reasons stay with the faxes, and are deleted with them.
type refusalRun struct {
	Refused []filingRef `msgpack:"f,omitempty"` // at most runLength, of different faxes
	Ended   fax.Millis  `msgpack:"e,omitempty"` // when an accepted paper last followed a refusal
}

type filingRef struct {
	Fax    string `msgpack:"f"`
	Filing string `msgpack:"i"`
}

// IsZero lets the encoder omit an empty run, so that earlier releases' commands store what they did.
func (run refusalRun) IsZero() bool { return len(run.Refused) == 0 && run.Ended == 0 }

// blames reports whether the receiver has accepted another paper since it first refused r.
func (run refusalRun) blames(r filingRecord) bool { return r.Refused != 0 && r.Refused < run.Ended }

func (run refusalRun) without(faxID string) []filingRef {
	return filter(run.Refused, func(x filingRef) bool { return x.Fax != faxID })
}

// HoldsRefusal reports whether the paper of a delivery should be retried although the receiver has just refused it.
func (l *Ledger) HoldsRefusal(e fax.Delivery, now time.Time) (bool, error) {
	return query(l.view, func(d *delta) bool {
		t, _ := d.filingDestination(e.Target.Address)
		f := orZero(load[receivedRecord](d, inReceived, e.Event.Fax))
		run, r := orZero(t).Run, orZero(f.filing(e.ID))
		overdue := r.Refused != 0 && now.Sub(r.Refused.Time()) >= maxHold
		return len(run.without(f.ID)) >= runLength-1 && !run.blames(r) && !overdue
	})
}

// noteAttempt updates a filing and its destination after an attempt. It returns the text for the delivery.
func (d *delta) noteAttempt(e fax.Delivery, o Outcome) (text string) {
	t, err := d.filingDestination(e.Target.Address)
	if e.Target.Kind != fax.KindFiling || err != nil {
		return o.Text
	}
	if o.Next == 0 && !o.Failed && len(t.Run.Refused) > 0 {
		t.Run = refusalRun{Ended: o.At}
		d.store(inFilingDestinations, fax.Fold(t.Name), *t)
	}
	f := load[receivedRecord](d, inReceived, e.Event.Fax)
	if f == nil || f.filing(e.ID) == nil || !o.hasFilingDetails() {
		return o.Text
	}
	r := f.filing(e.ID)
	r.Doubt, r.Warning = r.Doubt || o.Unsure, clip(o.Warning, fax.MaxReason)
	if o.Refused && !t.Run.blames(*r) {
		others := t.Run.without(f.ID)
		t.Run.Refused = append(others[max(len(others)-(runLength-1), 0):], filingRef{f.ID, r.ID})
		d.store(inFilingDestinations, fax.Fold(t.Name), *t)
	}
	if o.Refused {
		r.Reason = clip(o.Text, fax.MaxReason)
		if r.Refused == 0 {
			r.Refused = o.At
		}
	}
	d.store(inReceived, f.ID, *f)
	if o.Refused && o.Next != 0 {
		return reasonWithFax
	}
	return o.Text
}

// RefusingDestination is a destination that has refused a run of papers, and accepted none since.
type RefusingDestination struct {
	Name   string
	Reason string // the words that the refusals share; may be empty
}

// RefusingDestinations returns the destinations that refuse everything, sorted by name.
func (l *Ledger) RefusingDestinations() ([]RefusingDestination, error) {
	return query(l.view, func(d *delta) (found []RefusingDestination) {
		for _, t := range all[filingDestinationRecord](d, inFilingDestinations) {
			if len(t.Run.Refused) < runLength {
				continue
			}
			var refused []fax.Filing
			for _, x := range t.Run.Refused {
				f := orZero(load[receivedRecord](d, inReceived, x.Fax))
				if r := f.filing(x.Filing); r != nil && r.Reason != "" {
					refused = append(refused, r.Filing)
				}
			}
			found = append(found, RefusingDestination{t.Name, sharedReason(refused, t.Fields)})
		}
		return found
	})
}

// sharedReason returns the words that the reasons of all filings have, with an ellipsis for the others. An alarm outlives
// the faxes, so the result is empty if those words may concern one person or family: if all papers share a value that
// is no choice or date, or if the words repeat such a value.
func sharedReason(refused []fax.Filing, fields []fax.FilingField) string {
	var values []string
	var reasons [][]string
	for _, r := range refused {
		for _, v := range freeValues(r, fields) {
			if !slices.ContainsFunc(refused, func(other fax.Filing) bool { return !slices.Contains(other.Fields, v) }) {
				return ""
			}
			values = append(values, plainWords(v.Value)...)
		}
		reasons = append(reasons, strings.Fields(r.Reason))
	}
	if len(refused) < 2 {
		return ""
	}
	var shared []string
	for _, word := range reasons[0] {
		if slices.ContainsFunc(reasons, func(other []string) bool { return !slices.Contains(other, word) }) {
			word = "…"
		}
		shared = append(shared, word)
	}
	text := strings.Join(slices.Compact(shared), " ")
	if slices.ContainsFunc(plainWords(text), func(word string) bool { return slices.Contains(values, word) }) {
		return ""
	}
	return text
}

// plainWords returns the runs of letters and digits in text, in folded case.
func plainWords(text string) []string {
	return strings.FieldsFunc(fax.Fold(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
