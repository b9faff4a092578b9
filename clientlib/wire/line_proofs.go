package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands that test a trunk or a modem by real calls.
var (
	AskProveLine  = once[ProveLine, ByID]("prove-line", administrators, "starts a proof, which places calls, and returns its ID")
	AskLineProofs = safe[Done, LineProofs]("line-proofs", administrators, "lists each trunk and modem with its latest proof")
)

// ProveLine starts a proof.
type ProveLine struct {
	Name    string `msgpack:"n,omitempty"` // a trunk, a line or NODE/LINE; may be empty if there is only one
	Outside string `msgpack:"o,omitempty"` // a number to call in place of the trunk's own
}

// Check implements Message.
func (q *ProveLine) Check() error {
	var f validator
	f.text("the line", q.Name, fax.MaxStepText)
	f.text("the number", q.Outside, calls.MaxField)
	return f.err
}

// LineProofs lists the latest proofs.
type LineProofs struct {
	Proofs []calls.Proof `msgpack:"p"`
}

// Check implements Message.
func (a *LineProofs) Check() error {
	var f validator
	f.count("the lines", len(a.Proofs), MaxList)
	for _, p := range a.Proofs {
		f.text("the line", p.Name, fax.MaxStepText)
		f.count("the nodes", len(p.Rows), MaxList)
	}
	return f.err
}
