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

	AskFilingLookups   = list[Done]("filing-lookups", (*FilingLookupList).items, administrators)
	AskPutFilingLookup = once[PutFilingLookup, Done]("put-filing-lookup", Who{fax.MayAdminister, fax.ScopeView},
		"sets or removes the lookup of a destination")
	AskTestFilingLookup = once[TestFilingLookup, FilingLookupTested]("test-filing-lookup", Who{fax.MayAdminister, fax.ScopeView})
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
	// Complete is set since release 0.9. Without it, the settings that release 0.8 lacks keep their values.
	Complete bool `msgpack:"w,omitempty"`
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

// FilingLookupList is one batch of lookups.
type FilingLookupList struct {
	Lookups []fax.FilingLookup `msgpack:"i"`
}

func (l *FilingLookupList) items() *[]fax.FilingLookup { return &l.Lookups }

// Check implements Message.
func (l *FilingLookupList) Check() error {
	var f validator
	for _, lookup := range l.Lookups {
		f.text("the destination's name", lookup.Destination, fax.MaxName)
	}
	return f.err
}

// PutFilingLookup sets or removes the lookup of a destination.
type PutFilingLookup struct {
	Change fax.FilingLookupChange `msgpack:"c"`
}

// Check implements Message.
func (q *PutFilingLookup) Check() error { return fax.CheckName("destination", q.Change.Destination) }

// TestFilingLookup searches with the lookup of a destination.
type TestFilingLookup struct {
	Name   string `msgpack:"n"`
	Search string `msgpack:"s"` // as a clerk would type it
}

// Check implements Message.
func (q *TestFilingLookup) Check() error { return fax.CheckName("destination", q.Name) }

// FilingLookupTested is the response to TestFilingLookup.
type FilingLookupTested struct {
	Test fax.LookupTest `msgpack:"t"`
}

// Check implements Message.
func (a *FilingLookupTested) Check() error {
	var f validator
	f.text("the node's name", a.Test.Node, fax.MaxName)
	return f.err
}
