package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands for helpdesks. A helpdesk may also list, add, block, offboard and unlock the people of its
// departments, and reset their passwords, although those commands name the right to administer.
var (
	AskSetHelpdesk = safe[SetHelpdesk, Done]("set-helpdesk", Who{Rights: fax.MayAdminister})
	AskAddPerson   = once[AddPerson, Done]("add-person", administrators)
)

// SetHelpdesk replaces the departments whose people an account manages.
type SetHelpdesk struct {
	Name        string   `msgpack:"n"`
	Departments []string `msgpack:"d"`
}

// Check implements Message.
func (m *SetHelpdesk) Check() error {
	var f validator
	f.text("the account", m.Name, fax.MaxName)
	f.names("the departments", m.Departments, fax.MaxHelpdeskDepartments)
	return f.err
}

// AddPerson creates an account with its full name and departments.
type AddPerson struct {
	Account fax.NewAccount `msgpack:"a"`
}

// Check implements Message.
func (m *AddPerson) Check() error {
	var f validator
	f.text("the account", m.Account.Name, fax.MaxName)
	f.text("the full name", m.Account.FullName, fax.MaxExternalText)
	f.text("the mail address", m.Account.Mail, fax.MaxExternalText)
	f.text("the password", m.Account.Password, MaxPassword)
	f.names("the departments", m.Account.Departments, fax.MaxDepartmentsOf)
	return f.err
}
