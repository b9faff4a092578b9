package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// CmdResolve is the name of AskResolve.
const CmdResolve = "resolve"

// AskInCountry checks the fax numbers of imported entries as AskResolve does, and converts those of other
// countries. A number of the caller's own country is returned as it is.
var AskInCountry = safe[Resolve, Resolved]("in-country", bookReaders, "checks the fax numbers of an import, and converts national numbers of other countries to international form")

// AskResolve returns the numbers that faxes to some recipients would go to.
var AskResolve = safe[Resolve, Resolved](CmdResolve, senders, "returns the canonical form of recipients' fax numbers, for review before a fax is submitted")

// Resolve lists the numbers to interpret.
type Resolve struct {
	Numbers []ListedNumber `msgpack:"n"`
}

// ListedNumber is a fax number as a list of recipients gives it.
type ListedNumber struct {
	Number  string `msgpack:"n"`
	Country string `msgpack:"c,omitempty"` // the recipient's, as an ISO 3166 two-letter code; empty for the sender's
}

// Check implements Message.
func (r *Resolve) Check() error {
	var f validator
	f.count("numbers", len(r.Numbers), fax.MaxRecipients)
	for _, n := range r.Numbers {
		f.text("a number", n.Number, fax.MaxEntryText)
		f.text("a country", n.Country, fax.MaxName)
	}
	return f.err
}

// Resolved has one result for each requested number, in the same order.
type Resolved struct {
	Numbers []ResolvedNumber `msgpack:"n"`
}

// ResolvedNumber is the interpretation of a fax number. Exactly one field is set.
type ResolvedNumber struct {
	To      string `msgpack:"t,omitempty"` // the canonical form
	Refusal string `msgpack:"r,omitempty"` // why the number is invalid or blocked
}

// Check implements Message.
func (r *Resolved) Check() error {
	var f validator
	f.count("numbers", len(r.Numbers), fax.MaxRecipients)
	for _, n := range r.Numbers {
		f.text("a number", n.To, fax.MaxEntryText)
		f.text("the reason", n.Refusal, MaxText)
	}
	return f.err
}
