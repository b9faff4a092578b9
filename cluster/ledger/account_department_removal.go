package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SignOnDepartmentsSetting is the cluster setting that maps an identity provider's groups to departments,
// as in "Ward 3 = wards; Ward Leads = wards:supervisor".
const SignOnDepartmentsSetting = "sign-on-departments"

// forgetDepartment removes the references that would pass to a later department of the same name, and cancels
// the department's prints. Other records hold its creation index, which no later department has.
func (d *delta) forgetDepartment(r *departmentRecord, s stamp) error {
	name := r.Department.Name
	other := func(n string) bool { return fax.Fold(n) != fax.Fold(name) }
	for _, t := range d.destinationsOf(r) {
		t.Departments = filter(t.Departments, other)
		t.Users = slices.DeleteFunc(t.Users, r.owner().is)
		d.store(inFilingDestinations, fax.Fold(t.Name), t)
	}
	for _, m := range r.People {
		a := load[accountRecord](d, inAccounts, fax.Fold(m.Account.Name))
		if a != nil && a.Sync != nil {
			granted := &a.Sync.Granted
			granted.Departments, granted.Supervises = filter(granted.Departments, other), filter(granted.Supervises, other)
			d.store(inAccounts, fax.Fold(a.name()), *a)
		}
	}
	for _, setting := range d.settingsWithout(name) {
		setting.By, setting.At = s.by, s.at
		if _, err := (PutSetting{Setting: setting, Default: setting.Value == "", Node: s.node, Long: true}).apply(d); err != nil {
			return err
		}
	}
	return d.cancelDeliveries(d.deliveriesWhere(inDeliveries, nodeLanes, r.isPrinter), s)
}

func (r *departmentRecord) isPrinter(t fax.Target) bool {
	return fax.Fold(t.Department) == fax.Fold(r.Department.Name)
}

func (d *delta) destinationsOf(r *departmentRecord) []filingDestinationRecord {
	uses := func(t filingDestinationRecord) bool { return containsOwner(t.Users, r.owner()) }
	return filter(all[filingDestinationRecord](d, inFilingDestinations), uses)
}

// settingsWithout returns the cluster settings that name a department, with the values that they have without it.
func (d *delta) settingsWithout(department string) (changed []fax.ClusterSetting) {
	remove := func(name, separator string, endings ...string) {
		s := orZero(load[fax.ClusterSetting](d, inSettings, name))
		entries := strings.Split(s.Value, separator)
		rest := filter(entries, func(entry string) bool {
			return !slices.ContainsFunc(endings, func(end string) bool { return strings.HasSuffix(fax.Fold(entry), fax.Fold(end)) })
		})
		if len(rest) < len(entries) {
			changed = append(changed, fax.ClusterSetting{Name: name, Value: strings.Join(rest, separator)})
		}
	}
	remove(MailGroupsSetting, ",", "@"+department)
	remove(SignOnDepartmentsSetting, "; ", " = "+department, " = "+department+":supervisor")
	return changed
}

// openFaxesAfterRemoval returns the IDs of the faxes that the removal of r would leave open, oldest first.
// They include those that return from its members. It does not change d.
func (d *delta) openFaxesAfterRemoval(r *departmentRecord) (ids []string) {
	trial := d.before()
	_, _ = DropDepartment{Name: r.Department.Name}.apply(trial) // the real removal reports any error
	prefix := drawerPrefix(r.owner())
	for _, key := range trial.keys(inDrawers, prefix) {
		ids = append(ids, key[len(prefix)+8:])
	}
	return ids
}

// OpenFaxesAfterRemoval returns the IDs of the faxes that the removal of a department would leave open.
func (l *Ledger) OpenFaxesAfterRemoval(department string) ([]string, error) {
	return query(l.view, func(d *delta) []string {
		if r := load[departmentRecord](d, inDepartments, fax.Fold(department)); r != nil {
			return d.openFaxesAfterRemoval(r)
		}
		return nil
	})
}
