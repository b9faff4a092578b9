package clienttest

import (
	"cmp"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// lease is the lease time of an attempt.
const lease = fax.Millis(60_000)

// PutJob adds a job, or moves an existing job to j.State as a real transmission would. It
// publishes no events. For an existing job, document is ignored.
func (d *Desk) PutJob(j fax.Job, document []byte) {
	d.mu.Lock()
	filed := d.filed[j.ID]
	d.filed[j.ID] = true
	d.mu.Unlock()
	if filed {
		d.flush()
	}
	is, err := d.ledger.Job(j.ID)
	if err != nil {
		is = j
		is.Home, is.Number, is.State, is.Fax = cmp.Or(j.Home, d.first), cmp.Or(j.Number, "1"), fax.Queued, d.documents.put(document, j.Fax.Pages)
		is.Source = is.Fax
		d.put(ledger.Submit{Job: is})
	}
	if j.State != "" && j.State != is.State {
		d.put(steps(is, j)...)
	}
}

// steps returns the ledger commands that move a job from current.State to target.State.
func steps(current, target fax.Job) (steps []ledger.Command) {
	at := fax.At(time.Now())
	if target.State == fax.Queued || target.State == fax.Held || target.State == fax.Cancelled {
		return []ledger.Command{ledger.Direct{Job: current.ID, State: target.State, By: current.Owner, Node: current.Home, At: at}}
	}
	last := fax.Attempt{}
	if target.Last != nil {
		last = *target.Last
	}
	attempt, node, confirmed := current.Tries, cmp.Or(last.Node, current.Home), target.Confirmed
	if !current.State.Running() {
		attempt++
		steps = append(steps, ledger.Assign{Job: current.ID, Attempt: attempt, Node: node, Line: cmp.Or(last.Line, "line1"), At: at, Until: at + lease})
	}
	switch target.State {
	case fax.Dialing, fax.Sending:
		steps = append(steps, ledger.Progress{Job: current.ID, Attempt: attempt, Node: node, State: target.State, Confirmed: confirmed, At: at, Until: at + lease})
	case fax.Done, fax.Undone:
		if target.State == fax.Done {
			confirmed = current.Fax.Pages
		}
		steps = append(steps, ledger.Finish{Job: current.ID, Attempt: attempt, Node: node, State: target.State, Confirmed: confirmed,
			Status: last.Status, Reason: cmp.Or(target.Reason, last.Reason), Remote: last.Remote, Details: last.Details, At: at})
	}
	return steps
}

// PutReading gives a received fax its recognized text.
func (d *Desk) PutReading(id string, r *fax.Reading) {
	d.put(ledger.OfferReading{Node: d.first, OCR: true})
	d.put(ledger.ReadExisting{})
	d.put(ledger.RecordReading{Fax: id, Received: true, Document: d.documents.put(search.EncodeReading(r), 0), OCR: true})
}

// PutReceived adds a received fax without publishing events.
func (d *Desk) PutReceived(r fax.ReceivedFax, pages []byte) {
	r.Fax, r.Node = d.documents.put(pages, r.Fax.Pages), cmp.Or(r.Node, d.first)
	d.put(ledger.Receive{Fax: r})
}
