package sight

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

// Inbox lists the received faxes that the account may see.
func (v Sight) Inbox(p ledger.Page) ([]fax.ReceivedFax, error) {
	if cabinet.SeesAllReceived(v.account.Rights) {
		return v.ledger.ReceivedAll(p)
	}
	return v.ledger.ReceivedSeen(v.account.Name, p)
}

// Received returns a received fax by id or id prefix.
func (v Sight) Received(id string) (fax.ReceivedFax, error) {
	if f, err := v.receivedByID(id); fax.KindOf(err) != fax.NotFound {
		return f, err
	}
	if _, err := v.jobByID(id); err == nil { // a job's full id is never treated as a prefix
		return fax.ReceivedFax{}, NotThere("received fax", id)
	}
	faxes, err := v.Inbox(ledger.Page{Trays: AllTrays})
	if err != nil {
		return fax.ReceivedFax{}, err
	}
	return byPrefix(faxes, id, "received fax", func(f fax.ReceivedFax) string { return f.ID })
}

// Fax describes the pages of a job or received fax.
type Fax struct {
	Pages  fax.Document
	ID     string
	Unseen bool            // may still be marked as unseen
	Header *fax.PageHeader // header still to be added to the pages
	Node   string          // node of the last call, or ""

	// Warning is set for an incomplete or damaged fax, also if it is forwarded.
	Warning string

	Rotation fax.Rotation
}

// ReceivedNotJob is Received for operations that also apply to jobs. It refuses a prefix that
// matches both a received fax and a job.
func (v Sight) ReceivedNotJob(id string) (fax.ReceivedFax, error) {
	f, err := v.Received(id)
	if err != nil || f.ID == id {
		return f, err
	}
	switch _, err := v.Job(id); {
	case err == nil:
		return fax.ReceivedFax{}, fax.Errorf(fax.Invalid, "a received and an outgoing fax both have ids that begin with %q; type more of the id", id)
	case fax.KindOf(err) != fax.NotFound:
		return fax.ReceivedFax{}, err
	}
	return f, nil
}

// Find returns the received fax or job with the given id or id prefix.
func (v Sight) Find(id string) (Fax, error) {
	f, err := v.ReceivedNotJob(id)
	if err == nil {
		called := f.Node
		if f.SentAs != "" || f.Imported != "" { // no node took a call
			called = ""
		}
		return Fax{f.Fax, f.ID, true, f.Header, called, f.Warning(), f.Rotation}, nil
	}
	if fax.KindOf(err) != fax.NotFound {
		return Fax{}, err
	}
	j, err := v.Job(id)
	if err == nil {
		called := ""
		if j.Last != nil && j.ReceivedAs == "" {
			called = j.Last.Node
		}
		return Fax{j.Fax, v.OneOf(j), j.State.Ended(), nil, called, forwarded.Notice(j.Notes), nil}, nil
	}
	if fax.KindOf(err) == fax.NotFound {
		err = NotThere("fax", id)
	}
	return Fax{}, err
}
