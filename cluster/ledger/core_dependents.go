package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// dependents collects the references to an object, by kind.
type dependents []fax.ReferenceList

func (all *dependents) add(kind fax.ReferenceKind, ref fax.Reference) {
	i := slices.IndexFunc(*all, func(list fax.ReferenceList) bool { return list.Kind == kind })
	if i < 0 {
		i, *all = len(*all), append(*all, fax.ReferenceList{Kind: kind})
	}
	list := &(*all)[i]
	list.Count++
	if list.Count <= fax.MaxReferencesListed {
		ref.Detail = clip(ref.Detail, fax.MaxReferenceDetail)
		list.Items = append(list.Items, ref)
	}
}

func (all *dependents) addNames(kind fax.ReferenceKind, names ...string) {
	for _, name := range names {
		all.add(kind, fax.Reference{Name: name})
	}
}

// Dependents lists, by kind, what the removal of an object affects. The error is NotFound if there is no such object.
func (l *Ledger) Dependents(kind fax.ObjectKind, name string) ([]fax.ReferenceList, error) {
	var found dependents
	err := l.view(func(st state) (err error) {
		d := newDelta(st, 0)
		switch kind {
		case fax.ObjectAccount:
			err = found.addOfAccount(d, name)
		case fax.ObjectDepartment:
			err = found.addOfDepartment(d, name)
		case fax.ObjectSite:
			err = found.addOfSite(d, name)
		case fax.ObjectDestination:
			err = found.addOfDestination(d, name)
		default:
			err = errNotFound(string(kind), name)
		}
		return cmp.Or(d.fault, err)
	})
	return found, err
}

func (found *dependents) addOfAccount(d *delta, name string) error {
	*found = d.leaver(Offboard{Name: name}).list()
	_, err := d.account(name)
	return err
}

func (found *dependents) addOfDepartment(d *delta, name string) error {
	r := load[departmentRecord](d, inDepartments, fax.Fold(name))
	if r == nil {
		return errNotFound("department", name)
	}
	name = r.Department.Name
	found.addNames(fax.RefReceived, d.openFaxesAfterRemoval(r)...)
	found.addNames(fax.RefMembers, r.public().Members...)
	found.addNames(fax.RefRoutes, slices.Concat(r.Department.Numbers, r.Department.Lines)...)
	for _, rule := range all[routingRecord](d, inRouting) {
		if fax.Names(rule.Departments, name) {
			found.add(fax.RefRules, fax.Reference{Name: rule.Name, Detail: rule.Actions()})
		}
	}
	for _, hook := range all[webhookRecord](d, inWebhooks) {
		if hook.Department != "" && hook.DepBorn == r.Born {
			found.addNames(fax.RefWebhooks, hook.Name)
		}
	}
	for _, t := range d.destinationsOf(r) {
		found.addNames(fax.RefDestinations, t.Name)
	}
	for _, s := range d.deliveriesWhere(inDeliveries, nodeLanes, r.isPrinter) {
		found.addNames(fax.RefDeliveries, s.Event.Fax)
	}
	for _, cover := range all[coverRecord](d, inCovers) {
		if slices.Contains(cover.DepBorn, r.Born) {
			found.addNames(fax.RefCovers, cover.Page.Name)
		}
	}
	for _, a := range all[accountRecord](d, inAccounts) {
		if slices.ContainsFunc(slices.Concat(a.Manages, a.SendsFor), func(o owner) bool { return o.Born == r.Born }) {
			found.addNames(fax.RefManagers, a.name())
		}
	}
	for _, s := range d.settingsWithout(name) {
		found.addNames(fax.RefSettings, s.Name)
	}
	return nil
}

func (found *dependents) addOfSite(d *delta, name string) error {
	s, ok := d.sites().Find(name)
	if !ok {
		return errNotFound("site", name)
	}
	found.addNames(fax.RefBlockers, s.Nodes...)
	for _, rule := range all[fax.PlanRule](d, inPlan) {
		if s.HasName(rule.Site) || s.HasName(rule.Inside) {
			found.addNames(fax.RefBlockers, rule.Name)
		}
	}
	for _, rule := range all[fax.PolicyRule](d, inPolicy) {
		if s.HasName(rule.Site) {
			found.addNames(fax.RefBlockers, rule.Key)
		}
	}
	values, err := scan[SettingValue](d.state, inNodeSettings, settingValuePrefix, 0)
	for _, v := range values {
		if s.HasName(v.Site) {
			found.addNames(fax.RefSettings, v.Name)
		}
	}
	for _, j := range d.jobsAtSite(s.ID) {
		found.add(fax.RefScheduled, fax.Reference{Name: j.ID, Detail: j.Number})
	}
	return err
}

func (found *dependents) addOfDestination(d *delta, name string) error {
	r, err := d.filingDestination(name)
	if err != nil {
		return err
	}
	found.addNames(fax.RefDepartments, namesOfDepartments(d.existingDepartments(r.Users))...)
	for _, s := range d.deliveriesWhere(inDeliveries, nodeLanes, r.isTarget) {
		found.addNames(fax.RefDeliveries, s.Event.Fax)
	}
	return nil
}
