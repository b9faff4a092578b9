package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// FilingDestination is a fax.FilingDestination with its credentials. It belongs to no account.
type FilingDestination struct {
	fax.FilingDestination `msgpack:",inline"`
	Secret                string `msgpack:"sk,omitempty"` // signs the requests to a webhook
	SealedHeader          []byte `msgpack:"sh,omitempty"` // see PutDestination

	OldSecret     string     `msgpack:"os,omitempty"` // also signs the requests, until OldUntil
	OldUntil      fax.Millis `msgpack:"ou,omitempty"`
	SealedKeyPair []byte     `msgpack:"kp,omitempty"` // ClientCertificate with its private key
}

// KeyPairBinding returns the text that is authenticated with SealedKeyPair.
func (t FilingDestination) KeyPairBinding() string { return "key-pair\x00" + t.ClientCertificate }

type filingDestinationRecord struct {
	FilingDestination `msgpack:",inline"`
	Users             []owner `msgpack:"u,omitempty"` // the departments, so that a later namesake inherits nothing

	Lookup *FilingLookup `msgpack:"lk,omitempty"`
	Run    refusalRun    `msgpack:"rr,omitempty"`

	Unconfirmed bool `msgpack:"uc,omitempty"` // an account has given up Address; see UnconfirmedAddresses
}

// PutFilingDestination adds or replaces a destination. Pending filings go to its new address.
type PutFilingDestination struct {
	Destination FilingDestination `msgpack:"x"`
	Replace     bool              `msgpack:"r,omitempty"`
	By          string            `msgpack:"b"`
	Node        string            `msgpack:"d"`
	At          fax.Millis        `msgpack:"t"`
}

func (c PutFilingDestination) apply(d *delta) (*fax.Job, error) {
	r := filingDestinationRecord{FilingDestination: c.Destination}
	departments, err := d.lookupDepartments(r.Departments)
	if err := cmp.Or(fax.CheckName("destination", r.Name), err); err != nil {
		return nil, err
	}
	old, _ := d.filingDestination(r.Name)
	switch {
	case old != nil && !c.Replace:
		return nil, fax.Errorf(fax.Exists, "the destination %q already exists", old.Name)
	case old != nil:
		r.Name = old.Name // filings refer to this spelling
		r.Lookup, r.Run = old.Lookup, old.Run
	case d.size(inFilingDestinations, "") >= fax.MaxDestinations:
		return nil, fax.Errorf(fax.Busy, "the limit of %d destinations is reached; remove some", fax.MaxDestinations)
	case len(departments) == 0 && !r.Everybody:
		return nil, fax.Errorf(fax.Invalid, "name the departments that may use the destination, or allow it for everybody")
	}
	if err := r.fitLookup(); err != nil {
		return nil, err
	}
	for _, department := range departments {
		r.Users = append(r.Users, department.owner())
	}
	d.store(inFilingDestinations, fax.Fold(r.Name), r)
	if old == nil || old.Address != r.Address {
		d.readmitAddresses(r.Address)
	}
	detail := r.Kind + " " + r.Webhook().Address
	if !r.Everybody {
		detail += ofDepartments(namesOfDepartments(departments))
	}
	d.record(stamp{c.By, c.Node, c.At}.entry("set-destination", r.Name, clip(detail, maxDetail)))
	return nil, nil
}

// Webhook returns t as the webhook for which its header is sealed. A URL loses its path and query.
func (t FilingDestination) Webhook() fax.Destination {
	hook := fax.Destination{Name: t.Name, Kind: fax.KindFiling, Address: t.Address, HeaderName: t.HeaderName}
	hook.Address = webhookRecord{Destination: hook, HostOnly: true}.recordedAddress()
	return hook
}

// DropFilingDestination removes a destination. Its pending filings return to their teams.
type DropFilingDestination struct {
	Name string     `msgpack:"n"`
	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

func (c DropFilingDestination) apply(d *delta) (*fax.Job, error) {
	r, err := d.filingDestination(c.Name)
	if err != nil {
		return nil, err
	}
	papers := d.deliveriesWhere(inDeliveries, nodeLanes, r.isTarget)
	if d.usesRevision10() { // a returned paper must not be repeated to a later destination of this name
		papers = append(papers, d.deliveriesWhere(inDelivered, returnedLane, r.isTarget)...)
	}
	if err := d.cancelDeliveries(papers, stamp{c.By, c.Node, c.At}); err != nil {
		return nil, err
	}
	d.delete(inFilingDestinations, fax.Fold(r.Name))
	d.record(stamp{c.By, c.Node, c.At}.entry("remove-destination", r.Name, ""))
	return nil, nil
}

func filingTarget(name string) fax.Target { return fax.Target{Kind: fax.KindFiling, Address: name} }

func (r *filingDestinationRecord) isTarget(t fax.Target) bool { return t == filingTarget(r.Name) }

func (d *delta) filingDestination(name string) (*filingDestinationRecord, error) {
	r := load[filingDestinationRecord](d, inFilingDestinations, fax.Fold(name))
	if r == nil {
		return nil, errNotFound("destination", name)
	}
	return r, nil
}

func (d *delta) mayFile(account string, r filingDestinationRecord) bool {
	a := load[accountRecord](d, inAccounts, fax.Fold(account))
	isMember := func(department *departmentRecord) bool { return department.indexOf(a.owner()) >= 0 }
	return a != nil && (r.Everybody && !a.Account.Visitor || slices.ContainsFunc(d.existingDepartments(r.Users), isMember))
}

// FilingDestination returns the destination of a name, or a NotFound error.
func (l *Ledger) FilingDestination(name string) (FilingDestination, error) {
	r, err := read[filingDestinationRecord](l, inFilingDestinations, fax.Fold(name), "destination", name)
	return r.FilingDestination, err
}

// FilingDestinations returns the destinations that an account may use, or all for "", sorted by name.
func (l *Ledger) FilingDestinations(account string) ([]fax.FilingDestination, error) {
	return query(l.view, func(d *delta) (found []fax.FilingDestination) {
		for _, r := range all[filingDestinationRecord](d, inFilingDestinations) {
			if account == "" || d.mayFile(account, r) {
				t := r.FilingDestination.FilingDestination
				t.Departments = namesOfDepartments(d.existingDepartments(r.Users))
				found = append(found, t)
			}
		}
		return found
	})
}
