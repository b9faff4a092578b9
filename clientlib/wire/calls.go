package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AskCalls lists recent telephone calls.
var AskCalls = safe[FindCalls, CallList]("calls", administrators, "lists the recent calls of all nodes, newest first")

// FindCalls selects calls.
type FindCalls struct {
	Filter calls.Filter `msgpack:"f"`
}

// Check implements Message.
func (q *FindCalls) Check() error { return q.Filter.Check() }

// CallList is the response to FindCalls.
type CallList struct {
	List calls.List `msgpack:"l"`
}

// Check implements Message.
func (a *CallList) Check() error {
	var f validator
	f.count("the calls", len(a.List.Calls), calls.MaxList)
	f.text("the cursor", a.List.Next, MaxID)
	f.texts("the missing nodes", a.List.Missing, MaxList, fax.MaxName)
	for _, c := range a.List.Calls {
		f.call(c)
	}
	return f.err
}

func (f *validator) call(c calls.Call) {
	for _, text := range []string{c.ID, c.Node, c.Line, c.Direction, c.Number, c.Called, c.Station, c.Fax, c.Outcome} {
		f.text("a field of the call", text, calls.MaxField)
	}
}
