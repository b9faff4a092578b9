package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MarkMayBeFiled marks received faxes that may have been filed in a period that the ledger lacks, so that
// filing them needs a confirmation. Their waiting papers may have been delivered or withdrawn in that
// period, and return to their teams. The command does nothing in a cluster without a destination.
type MarkMayBeFiled struct {
	Faxes []string   `msgpack:"f"`
	Until fax.Millis `msgpack:"u"` // end of the period
	Node  string     `msgpack:"d"`
	At    fax.Millis `msgpack:"t"`
}

var filingInDoubt = fax.DeclareMessage("filing-in-doubt", "the paper may have been delivered or cancelled before a restore or rollback")

func (c MarkMayBeFiled) apply(d *delta) (*fax.Job, error) {
	if !d.hasFilingDestination() {
		return nil, nil
	}
	for _, id := range c.Faxes {
		f := load[receivedRecord](d, inReceived, id)
		if f == nil {
			continue
		}
		f.MayBeFiled = true
		d.store(inReceived, f.ID, *f)
		for _, r := range f.pendingFilings() {
			if r.At <= c.Until {
				c.returnPaper(d, r)
			}
		}
	}
	return nil, nil
}

// returnPaper ends the delivery of r as unconfirmed.
func (c MarkMayBeFiled) returnPaper(d *delta, r filingRecord) {
	s := d.indexedDelivery(r.ID)
	if s == nil {
		return
	}
	o := Outcome{Node: c.Node, At: c.At, Tries: s.Tries, Failed: true, Unsure: true, Text: filingInDoubt.With().String()}
	d.takeDelivery(s)
	d.noteAttempt(s.Delivery, o)
	d.endDelivery(s.Delivery, o)
}

func (d *delta) hasFilingDestination() bool { return len(d.keys(inFilingDestinations, "")) > 0 }

// AwaitingFiling returns the IDs of the faxes, received up to the given time, that are open or have a waiting
// paper. It returns none if the cluster has no destination, and otherwise reads every received fax.
func (l *Ledger) AwaitingFiling(until fax.Millis) (ids []string, err error) {
	more, err := query(l.view, (*delta).hasFilingDestination)
	for from := ""; more && err == nil; {
		err = inspect(l.view, func(d *delta) {
			a, c := d.attendance(), d.state.cursor(inReceived)
			key, _ := c.Seek([]byte(from))
			for n := 0; key != nil && n < iterateBatch; n++ {
				f := orZero(load[receivedRecord](d, inReceived, string(key)))
				open := f.RouteBy != 0 || len(a.receivedTurns(&f)) > 0 || slices.ContainsFunc(f.Filings, filingRecord.pending)
				if open && f.At <= until {
					ids = append(ids, f.ID)
				}
				key, _ = c.Next()
			}
			from, more = string(key), key != nil
		})
	}
	return ids, err
}
