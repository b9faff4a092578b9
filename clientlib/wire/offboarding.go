package wire

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for leavers.
var (
	AskBlockAccount   = safe[ByName, Done]("block-account", administrators)
	AskUnblockAccount = safe[ByName, Done]("unblock-account", Who{Rights: fax.MayAdminister})
	AskReferences     = safe[ByName, References]("account-references", administrators)
	AskOffboard       = once[Offboard, References]("offboard", administrators)
	AskDependents     = safe[Object, References]("dependents", administrators)
)

// Object names an account, department, site or destination.
type Object struct {
	Kind fax.ObjectKind `msgpack:"k"`
	Name string         `msgpack:"n"`
}

// Check implements Message.
func (m *Object) Check() error {
	var f validator
	f.text("the kind", string(m.Kind), fax.MaxName)
	f.text("the name", m.Name, fax.MaxName)
	return f.err
}

// Offboard asks to block an account and to hand over or end the references to it.
type Offboard struct {
	Name string          `msgpack:"n"`
	Plan fax.Offboarding `msgpack:"p"`
}

// Check implements Message.
func (m *Offboard) Check() error {
	var f validator
	f.text("the account", m.Name, fax.MaxName)
	f.text("the successor", m.Plan.Successor, fax.MaxName)
	for _, kind := range slices.Concat(m.Plan.End, m.Plan.Keep) {
		f.text("the kind of reference", string(kind), fax.MaxName)
	}
	return f.err
}

// References lists what refers to an object, by kind.
type References struct {
	Lists []fax.ReferenceList `msgpack:"l"`
}

// Check implements Message.
func (m *References) Check() error {
	var f validator
	for _, list := range m.Lists {
		f.text("the kind of reference", string(list.Kind), fax.MaxName)
		for _, r := range list.Items {
			f.text("the name of a reference", r.Name, fax.MaxReferenceDetail)
			f.text("the detail of a reference", r.Detail, fax.MaxReferenceDetail)
		}
	}
	return f.err
}
