package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// senderIdentity is how a department appears to the machines that it calls.
type senderIdentity struct{ callerID, stationID string }

// setDepartments gives a new job its departments, and their caller ID and station ID. If its department
// has been removed since the job was accepted, the job is personal.
func (c Submit) setDepartments(d *delta, j *jobRecord) {
	departments := d.departmentsOf(j.owner())
	identities := departments
	if c.Chosen {
		departments = nil
		for _, name := range c.Job.Departments {
			if r := load[departmentRecord](d, inDepartments, fax.Fold(name)); r != nil && d.saw("sent for", r.owner().prefix()) {
				departments = append(departments, r)
			}
		}
	}
	if len(departments) > 0 {
		identities = departments
	}
	j.Departments, j.DepBorn = namesOfDepartments(departments), creationIndexes(departments)
	j.identify(identities)
}

// identify gives j the caller ID and station ID of one of the departments. If they differ, or the
// job is personal, the job's sender ID chooses; without a choice, those of the line apply.
func (j *jobRecord) identify(departments []*departmentRecord) {
	var all []senderIdentity
	for _, r := range departments {
		if id := (senderIdentity{r.Department.CallerID, r.Department.StationID}); id != (senderIdentity{}) && !slices.Contains(all, id) {
			all = append(all, id)
		}
	}
	if chosen := fax.Digits(j.SenderID); len(all) > 1 || len(j.Departments) == 0 {
		all = slices.DeleteFunc(all, func(id senderIdentity) bool {
			return chosen == "" || chosen != fax.Digits(id.callerID) && chosen != fax.Digits(id.stationID)
		})
	}
	j.CallerID = ""
	if len(all) == 1 {
		j.CallerID, j.SenderID = all[0].callerID, cmp.Or(j.SenderID, all[0].stationID)
	}
}

// editIdentity changes the caller ID and station ID of a department.
func (r *departmentRecord) editIdentity(e fax.DepartmentEdit) error {
	dep := &r.Department
	if e.CallerID != nil {
		dep.CallerID = *e.CallerID
	}
	if e.StationID != nil {
		dep.StationID = *e.StationID
	}
	return cmp.Or(fax.CheckCallerID(dep.CallerID), fax.CheckSenderID(dep.StationID))
}
