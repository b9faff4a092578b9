package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands that file received faxes, and that manage the destinations for filing.
var (
	AskFile    = list[FileFax]("file", (*FilingList).items, Who{Scopes: fax.ScopeAssign}, "sends the papers in a fax to destinations")
	AskFilings = list[ByID]("filings", (*FilingList).items, Who{Scopes: fax.ScopeView})

	AskUsableDestinations   = list[Done]("usable-destinations", (*FilingDestinationList).items, Who{Scopes: fax.ScopeView})
	AskFilingDestinations   = list[Done]("filing-destinations", (*FilingDestinationList).items, administrators)
	AskPutFilingDestination = once[PutFilingDestination, Token]("put-filing-destination", Who{fax.MayAdminister, fax.ScopeView},
		"returns any new signing secret")
	AskDropFilingDestination = once[DestinationByName, Done]("drop-filing-destination", administrators)
	AskTestFilingDestination = once[TestFiling, FilingTested]("test-filing-destination", administrators)
)

// FileFax files a received fax. It needs an idempotency key, because clients retry it.
type FileFax struct {
	Request fax.FilingRequest `msgpack:"r"`
}

// Check implements Message.
func (q *FileFax) Check() error {
	var f validator
	f.id("the fax's id", q.Request.Fax)
	f.check(fax.CheckKey(q.Request.Key))
	return f.err
}

// FilingList is one batch of filings.
type FilingList struct {
	Filings []fax.Filing `msgpack:"i"`
}

func (l *FilingList) items() *[]fax.Filing { return &l.Filings }

// Check implements Message.
func (l *FilingList) Check() error {
	var f validator
	for _, filing := range l.Filings {
		f.id("the fax's id", filing.Fax)
	}
	return f.err
}

// FilingDestinationList is one batch of destinations for filing.
type FilingDestinationList struct {
	Destinations []fax.FilingDestination `msgpack:"i"`
}

func (l *FilingDestinationList) items() *[]fax.FilingDestination { return &l.Destinations }

// Check implements Message.
func (l *FilingDestinationList) Check() error {
	var f validator
	for _, d := range l.Destinations {
		f.text("the destination's name", d.Name, fax.MaxName)
	}
	return f.err
}

// PutFilingDestination adds or replaces a destination for filing.
type PutFilingDestination struct {
	Change fax.FilingDestinationChange `msgpack:"c"`
}

// Check implements Message.
func (q *PutFilingDestination) Check() error { return fax.CheckName("destination", q.Change.Name) }

// TestFiling sends a made-up paper to a destination.
type TestFiling struct {
	Name   string            `msgpack:"n"`
	Fields map[string]string `msgpack:"f,omitempty"` // the values, by the name of their field
}

// Check implements Message.
func (q *TestFiling) Check() error { return fax.CheckName("destination", q.Name) }

// FilingTested is the response to TestFiling.
type FilingTested struct {
	Delivery fax.Delivery `msgpack:"d"`
}

// Check implements Message.
func (a *FilingTested) Check() error { return (&DeliveryList{[]fax.Delivery{a.Delivery}}).Check() }
