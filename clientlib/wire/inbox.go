package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AskInbox lists received faxes, newest first.
var AskInbox = list[Inbox](CmdInbox, func(a *FaxList) *[]fax.ReceivedFax { return &a.Faxes }, Who{Scopes: fax.ScopeInbox})

// Inbox requests at most Limit received faxes; 0 selects the node's default.
type Inbox struct {
	Limit      int    `msgpack:"l,omitempty"`
	Department string `msgpack:"dp,omitempty"` // only this department's faxes; "" selects all visible faxes

	After *fax.Place `msgpack:"af,omitempty"` // pagination cursor: only faxes received earlier
	Since fax.Millis `msgpack:"si,omitempty"` // only faxes received at or after this time

	Junk bool `msgpack:"jk,omitempty" needs:"junk lists"` // the faxes filed as junk, instead of the others
}

// Check implements Message.
func (i *Inbox) Check() error {
	var f validator
	f.count("the limit", i.Limit, MaxList)
	f.text("the department", i.Department, fax.MaxName)
	f.cursor(i.After)
	return f.err
}

// FaxList is one batch of received faxes.
type FaxList struct {
	Faxes []fax.ReceivedFax `msgpack:"i"`
}

// Check implements Message.
func (l *FaxList) Check() error {
	var f validator
	for i := range l.Faxes {
		f.received(&l.Faxes[i])
	}
	return f.err
}

// Commands that assign received faxes and withdraw assignments.
var (
	AskAssign   = safe[Assign, Done](CmdAssign, Who{fax.MayAssign, fax.ScopeAssign})
	AskPassOn   = safe[PassOn, Done]("pass-on", Who{fax.MayAssign, fax.ScopeAssign}, "moves a misdirected fax to another department")
	AskWithdraw = safe[Assign, Done](CmdWithdraw, Who{fax.MayAssign, fax.ScopeAssign}, "revokes access to a received fax")
)

// PassOn names a received fax and the departments between which to move it.
type PassOn struct {
	ID   string `msgpack:"id"`
	From string `msgpack:"f,omitempty"` // may be empty if only one department fits
	To   string `msgpack:"t"`
}

// Check implements Message.
func (p *PassOn) Check() error {
	var f validator
	f.id("the fax's id", p.ID)
	f.text("the wrong department", p.From, fax.MaxName)
	f.text("the right department", p.To, fax.MaxName)
	return f.err
}

// Assign names a received fax and the accounts and departments to assign it to or withdraw
// it from.
type Assign struct {
	ID          string   `msgpack:"id"`
	Accounts    []string `msgpack:"a"`
	Departments []string `msgpack:"dp,omitempty"`
}

// Check implements Message.
func (a *Assign) Check() error {
	var f validator
	f.id("the fax's id", a.ID)
	f.names("the accounts", a.Accounts, fax.MaxAssign)
	f.names("the departments", a.Departments, fax.MaxDepartmentsOf)
	if len(a.Accounts)+len(a.Departments) == 0 {
		f.fail("name at least one account or department to assign the fax to")
	}
	return f.err
}
