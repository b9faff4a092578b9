package wire

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands that manage departments.
var (
	AskDepartments = list[Done](CmdDepartments, func(a *DepartmentList) *[]fax.Department { return &a.Departments },
		Who{Scopes: fax.ScopeStatus | fax.ScopeAdmin})
	AskPutDepartment = retryIf(once[PutDepartment, Done](CmdPutDepartment, administrators),
		func(q *PutDepartment) bool { return !q.New })
	AskDropDepartment = once[DropDepartment, Done](CmdDropDepartment, administrators)
)

// MaxLine is the maximum length of a NODE/LINE name, in bytes.
const MaxLine = 2*fax.MaxName + 1

// PutDepartment applies Edit to a department, which it creates first if New is set.
type PutDepartment struct {
	Name string             `msgpack:"n"`
	New  bool               `msgpack:"w,omitempty"`
	Edit fax.DepartmentEdit `msgpack:"e"`
}

// Check implements Message.
func (p *PutDepartment) Check() error {
	var f validator
	e := &p.Edit
	for _, names := range [][]string{e.Out, e.Members, e.Supervisors} {
		f.names("the accounts of a department", names, fax.MaxMembers)
	}
	for _, numbers := range [][]string{e.NotNumbers, e.Numbers} {
		f.texts("the numbers of a department", numbers, fax.MaxDepartmentAt, fax.MaxNumber)
	}
	for _, lines := range [][]string{e.NotLines, e.Lines} {
		f.texts("the lines of a department", lines, fax.MaxDepartmentAt, MaxLine)
	}
	for _, id := range []*string{e.CallerID, e.StationID} {
		if id != nil {
			f.text("the caller ID or station ID", *id, fax.MaxNumber)
		}
	}
	if e.Printer != nil {
		f.text("the printer", *e.Printer, fax.MaxPrinter)
	}
	for _, group := range []*string{e.DirectoryGroup, e.SupervisorGroup} {
		if group != nil {
			f.text("the directory group", *group, fax.MaxDirectoryGroup)
		}
	}
	if f.err != nil {
		return f.err
	}
	return fax.CheckName("department", p.Name)
}

// DropDepartment removes a department.
type DropDepartment struct {
	Name      string `msgpack:"n"`
	Successor string `msgpack:"s,omitempty" needs:"successors of departments"` // the department that gets the open faxes
}

// Check implements Message.
func (m *DropDepartment) Check() error {
	var f validator
	f.text("the successor", m.Successor, fax.MaxName)
	return cmp.Or(fax.CheckName("department", m.Name), f.err)
}

// DepartmentList is one batch of departments.
type DepartmentList struct {
	Departments []fax.Department `msgpack:"i"`
}

// Check implements Message.
func (l *DepartmentList) Check() error {
	var f validator
	for i := range l.Departments {
		d := &l.Departments[i]
		f.text("the department", d.Name, fax.MaxName)
		f.names("the members of a department", d.Members, fax.MaxMembers)
		f.names("the supervisors of a department", d.Supervisors, fax.MaxMembers)
		f.texts("the numbers of a department", d.Numbers, fax.MaxDepartmentAt, fax.MaxNumber)
		f.texts("the lines of a department", d.Lines, fax.MaxDepartmentAt, MaxLine)
		f.texts("the caller ID and station ID", []string{d.CallerID, d.StationID}, 2, fax.MaxNumber)
		f.text("the printer", d.Printer, fax.MaxPrinter)
		f.text("the directory group", d.DirectoryGroup, fax.MaxDirectoryGroup)
		f.text("the directory group", d.SupervisorGroup, fax.MaxDirectoryGroup)
	}
	return f.err
}
