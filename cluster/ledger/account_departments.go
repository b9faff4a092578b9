package ledger

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for departments.
type (
	// PutDepartment creates (if New is set) or edits a department. Concurrent edits of
	// different properties are both kept. It fails with Exists or NotFound if New is wrong,
	// and with Conflict if a number or line belongs to another department.
	PutDepartment struct {
		Name string             `msgpack:"n"`
		New  bool               `msgpack:"w,omitempty"`
		Edit fax.DepartmentEdit `msgpack:"e"`
		Own  bool               `msgpack:"o,omitempty"` // Edit.Numbers get the effects of fax.Route.Owned
		By   string             `msgpack:"b"`
		Node string             `msgpack:"d"`
		At   fax.Millis         `msgpack:"t"`
	}
	// DropDepartment deletes a department. Its faxes remain visible to accounts that may
	// see all faxes, but not to a later department with the same name.
	DropDepartment struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

func (c PutDepartment) revised() bool {
	return c.Edit.DirectoryGroup != nil || c.Edit.SupervisorGroup != nil || c.Edit.CallerID != nil || c.Edit.StationID != nil
}

// departmentRecord is the stored form of a department. Members are in the People field, not
// the Department field.
type departmentRecord struct {
	Department fax.Department     `msgpack:"d"`
	Born       uint64             `msgpack:"b"` // creation index
	People     []departmentMember `msgpack:"p"`
	Owned      []string           `msgpack:"o,omitempty"` // the numbers that were added with PutDepartment.Own
}

type departmentMember struct {
	Account    owner `msgpack:"a"`
	Supervisor bool  `msgpack:"s"`
	Program    bool  `msgpack:"p,omitempty"` // as in the account, where it never changes
}

// owner returns the key under which the department's faxes are indexed. It cannot collide with
// an account's key.
func (r *departmentRecord) owner() owner { return departmentOwner(r.Department.Name, r.Born) }

func departmentOwner(name string, born uint64) owner { return owner{"\x01" + name, born} }

func (r *departmentRecord) indexOf(o owner) int {
	return slices.IndexFunc(r.People, func(m departmentMember) bool { return m.Account.is(o) })
}

func (r *departmentRecord) public() fax.Department {
	dep := r.Department
	for _, m := range r.People {
		dep.Members = append(dep.Members, m.Account.Name)
		if m.Supervisor {
			dep.Supervisors = append(dep.Supervisors, m.Account.Name)
		}
	}
	return dep
}

func memberKey(o owner, department string) string { return o.prefix() + fax.Fold(department) }

func (c PutDepartment) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckName("department", c.Name); err != nil {
		return nil, err
	}
	r := load[departmentRecord](d, inDepartments, fax.Fold(c.Name))
	what := "set-department"
	switch {
	case c.New && r != nil:
		return nil, fax.Errorf(fax.Exists, "department %q already exists; choose another name", c.Name)
	case !c.New && r == nil:
		return nil, fax.Errorf(fax.NotFound, "there is no department %q", c.Name)
	case r == nil && len(all[departmentRecord](d, inDepartments)) >= fax.MaxDepartments:
		return nil, fax.Errorf(fax.Busy, "the limit of %d departments is reached; remove some", fax.MaxDepartments)
	case r == nil:
		what = "add-department"
		r = &departmentRecord{Department: fax.Department{Name: c.Name, Created: c.At}, Born: d.index}
	}
	before, former := r.describe(), slices.Clone(r.People)
	if err := d.editMembers(r, c.Edit); err != nil {
		return nil, err
	}
	if err := d.editInbound(r, c.Edit); err != nil {
		return nil, err
	}
	if err := r.editIdentity(c.Edit); err != nil {
		return nil, err
	}
	if c.Edit.Printer != nil {
		if _, _, err := fax.CutPrinter(*c.Edit.Printer); err != nil {
			return nil, err
		}
		r.Department.Printer = *c.Edit.Printer
	}
	for _, edit := range [][2]*string{{&r.Department.DirectoryGroup, c.Edit.DirectoryGroup}, {&r.Department.SupervisorGroup, c.Edit.SupervisorGroup}} {
		if field, value := edit[0], edit[1]; value != nil {
			if err := fax.CheckDirectoryGroup(*value); err != nil {
				return nil, err
			}
			*field = *value
		}
	}
	after := r.describe()
	if changed := r.editOwned(c); !changed && !c.New && before == after {
		return nil, nil
	}
	d.store(inDepartments, fax.Fold(c.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: what, Object: r.Department.Name, Detail: clip(after, maxDetail)})
	for _, m := range former {
		if r.indexOf(m.Account) < 0 {
			d.left(r, m.Account, stamp{c.By, c.Node, c.At})
		}
	}
	for _, m := range r.People {
		if !slices.ContainsFunc(former, func(old departmentMember) bool { return old.Account == m.Account }) {
			d.joined(r, m.Account, stamp{c.By, c.Node, c.At})
		}
	}
	return nil, nil
}

func (r *departmentRecord) describe() string {
	dep := r.public()
	mapped := ""
	if dep.DirectoryGroup != "" || dep.SupervisorGroup != "" {
		mapped = fmt.Sprintf("directory group %q; supervisor group %q; ", dep.DirectoryGroup, dep.SupervisorGroup)
	}
	if dep.CallerID != "" || dep.StationID != "" {
		mapped += fmt.Sprintf("caller ID %q; station ID %q; ", dep.CallerID, dep.StationID)
	}
	return mapped + fmt.Sprintf("members %s; supervisors %s; numbers %s; lines %s; printer %q",
		list(dep.Members), list(dep.Supervisors), list(dep.Numbers), list(dep.Lines), dep.Printer)
}

func (d *delta) editMembers(r *departmentRecord, e fax.DepartmentEdit) error {
	for _, name := range e.Out {
		if i := r.indexOf(d.owner(name)); i >= 0 {
			d.delete(inMembers, memberKey(r.People[i].Account, r.Department.Name))
			r.People = slices.Delete(r.People, i, i+1)
		}
	}
	for i, name := range append(slices.Clone(e.Members), e.Supervisors...) {
		account, err := d.account(name)
		if err != nil {
			return err
		}
		m := departmentMember{Account: account.owner(), Supervisor: i >= len(e.Members), Program: account.Account.Program}
		if m.Supervisor && account.Account.Program {
			return errProgram(account.Account.Name)
		}
		if k := r.indexOf(m.Account); k >= 0 {
			r.People[k] = m
			continue
		}
		if account.Account.Visitor {
			return fax.Errorf(fax.Conflict, "%q is a visitor and cannot join a department; create an account", account.Account.Name)
		}
		if in := d.departmentsOf(m.Account); len(in) >= fax.MaxDepartmentsOf {
			return fax.Errorf(fax.TooLarge, "%q is already a member of %d departments, which is the limit", account.Account.Name, len(in))
		}
		r.People = append(r.People, m)
		d.mark(inMembers, memberKey(m.Account, r.Department.Name))
	}
	if len(r.People) > fax.MaxMembers {
		return fax.Errorf(fax.TooLarge, "department %q would have %d members; at most %d are allowed", r.Department.Name, len(r.People), fax.MaxMembers)
	}
	return nil
}

// editInbound changes the numbers and lines on which the department receives faxes.
func (d *delta) editInbound(r *departmentRecord, e fax.DepartmentEdit) error {
	numbers, lines := map[string]bool{}, map[string]bool{} // used by other departments
	if len(e.Numbers)+len(e.Lines) > 0 {
		for _, other := range all[departmentRecord](d, inDepartments) {
			if other.Born == r.Born {
				continue
			}
			for _, n := range other.Department.Numbers {
				numbers[n] = true
			}
			for _, n := range other.Department.Lines {
				lines[n] = true
			}
		}
	}
	dep := &r.Department
	for _, n := range e.NotNumbers {
		dep.Numbers = slices.DeleteFunc(dep.Numbers, func(have string) bool { return have == fax.Digits(n) })
	}
	for _, n := range e.Numbers {
		if err := fax.CheckNumber(n); err != nil {
			return err
		}
		if n = fax.Digits(n); numbers[n] {
			return fax.Errorf(fax.Conflict, "number %q belongs to another department; remove it there first", n)
		}
		dep.Numbers = append(dep.Numbers, n)
	}
	dep.Lines = slices.DeleteFunc(dep.Lines, func(have string) bool { return slices.Contains(e.NotLines, have) })
	for _, n := range e.Lines {
		if err := fax.CheckLine(n); err != nil {
			return err
		}
		if lines[n] {
			return fax.Errorf(fax.Conflict, "line %q belongs to another department; remove it there first", n)
		}
		dep.Lines = append(dep.Lines, n)
	}
	for _, list := range []*[]string{&dep.Numbers, &dep.Lines} {
		slices.Sort(*list)
		*list = slices.Compact(*list)
		if len(*list) > fax.MaxDepartmentAt {
			return fax.Errorf(fax.TooLarge, "department %q would have %d numbers or lines; at most %d are allowed", dep.Name, len(*list), fax.MaxDepartmentAt)
		}
	}
	return nil
}

func (c DropDepartment) apply(d *delta) (*fax.Job, error) {
	r := load[departmentRecord](d, inDepartments, fax.Fold(c.Name))
	if r == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no department %.80q", c.Name)
	}
	d.delete(inDepartments, fax.Fold(c.Name))
	for _, m := range r.People {
		d.delete(inMembers, memberKey(m.Account, r.Department.Name))
		d.left(r, m.Account, stamp{c.By, c.Node, c.At})
	}
	d.removeFromRules("", r.Department.Name, stamp{c.By, c.Node, c.At})
	if d.usesRevision10() {
		if err := d.forgetDepartment(r, stamp{c.By, c.Node, c.At}); err != nil {
			return nil, err
		}
	}
	for _, t := range all[webhookRecord](d, inWebhooks) {
		if t.Department != "" && t.DepBorn == r.Born {
			if _, err := (DropDestination{Name: t.Name, By: c.By, Node: c.Node, At: c.At}).apply(d); err != nil {
				return nil, err
			}
		}
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-department", Object: r.Department.Name, Detail: clip(r.describe(), maxDetail)})
	return nil, nil
}

func (d *delta) departmentsOf(o owner) (in []*departmentRecord) {
	if o.Born == 0 {
		return nil
	}
	prefix := o.prefix()
	c := d.state.cursor(inMembers)
	for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix) && len(in) < fax.MaxDepartmentsOf; k, _ = c.Next() {
		if !d.has(inMembers, string(k)) {
			continue // deleted by this delta
		}
		if r := load[departmentRecord](d, inDepartments, string(k[len(prefix):])); r != nil && r.indexOf(o) >= 0 {
			in = append(in, r)
		}
	}
	return in
}

func (d *delta) leaveDepartment(r *departmentRecord, member owner) {
	i := r.indexOf(member)
	r.People = slices.Delete(r.People, i, i+1)
	d.delete(inMembers, memberKey(member, r.Department.Name))
	d.store(inDepartments, fax.Fold(r.Department.Name), *r)
}

// lookupDepartments returns the named departments in the given order, without duplicates.
// missing is the error for the last unknown name. A merge skips the departments that the author
// did not see.
func (d *delta) lookupDepartments(names []string) (found []*departmentRecord, missing error) {
	for _, name := range names {
		r := load[departmentRecord](d, inDepartments, fax.Fold(name))
		var born uint64
		if r != nil {
			born = r.Born
		}
		switch {
		case !d.sawRecipient("@"+name, born):
		case r == nil:
			missing = fax.Errorf(fax.NotFound, "there is no department %.80q", name)
		case !slices.ContainsFunc(found, func(f *departmentRecord) bool { return f.Born == r.Born }):
			found = append(found, r)
		}
	}
	return found, missing
}

// Departments returns all departments, sorted by name, ignoring case.
func (l *Ledger) Departments() (departments []fax.Department, err error) {
	records, err := readAll[departmentRecord](l, inDepartments)
	for i := range records {
		departments = append(departments, records[i].public())
	}
	return departments, err
}

// Memberships returns the departments that an account belongs to.
func (l *Ledger) Memberships(account string) (in []fax.Membership, err error) {
	err = inspect(l.view, func(d *delta) {
		o := d.owner(account)
		for _, r := range d.departmentsOf(o) {
			in = append(in, fax.Membership{Department: r.Department.Name, Supervisor: r.People[r.indexOf(o)].Supervisor})
		}
	})
	return in, err
}

// Department returns a department, or a NotFound error.
func (l *Ledger) Department(name string) (fax.Department, error) {
	r, err := read[departmentRecord](l, inDepartments, fax.Fold(name), "department", name)
	return r.public(), err
}
