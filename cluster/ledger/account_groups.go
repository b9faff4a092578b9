package ledger

import (
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for groups.
type (
	// PutGroup creates a group (if New is set) or changes its rights, with immediate effect
	// on its members. It fails with Exists or NotFound if New is wrong, and with Conflict
	// if no administrator would remain.
	PutGroup struct {
		Group fax.Group  `msgpack:"g"`
		New   bool       `msgpack:"w,omitempty"`
		By    string     `msgpack:"b"`
		Node  string     `msgpack:"d"`
		At    fax.Millis `msgpack:"t"`
	}
	// DropGroup deletes a group. Its members do not belong to a later group with the same
	// name.
	DropGroup struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
	// SetGroups replaces an account's groups. The last administrator cannot be demoted.
	SetGroups struct {
		Name   string     `msgpack:"n"`
		Groups []string   `msgpack:"g"`
		By     string     `msgpack:"b"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
	}
)

func (c PutGroup) revised() bool { return c.Group.DirectoryGroup != nil }

// groupRecord is the stored form of a group. Built-in groups are not stored.
type groupRecord struct {
	Group fax.Group `msgpack:"g"`
	Born  uint64    `msgpack:"b"` // creation index
}

// groupRef is an account's reference to a group. It has no effect once that group is
// deleted, even if the name is reused.
type groupRef struct {
	Name string `msgpack:"n"`
	Born uint64 `msgpack:"b"` // 0 for a built-in group
}

func (c PutGroup) apply(d *delta) (*fax.Job, error) {
	g := c.Group
	if err := fax.CheckName("group", g.Name); err != nil {
		return nil, err
	}
	if _, ok := fax.StandingGroup(g.Name); ok {
		return nil, fax.Errorf(fax.Conflict, "group %q is built in and cannot be changed; create another group", g.Name)
	}
	if g.Rights&^fax.Known != 0 {
		return nil, fax.Errorf(fax.Invalid, "group %q would have rights that this release does not support; upgrade the nodes", g.Name)
	}
	if err := fax.CheckDirectoryGroup(g.MappedFrom()); err != nil {
		return nil, err
	}
	g.Standing = false
	old := load[groupRecord](d, inGroups, fax.Fold(g.Name))
	switch {
	case old != nil && (g.DirectoryGroup == nil || g.MappedFrom() == old.Group.MappedFrom()):
		g.DirectoryGroup = old.Group.DirectoryGroup
	case g.MappedFrom() == "":
		g.DirectoryGroup = nil
	}
	next := groupRecord{g, d.index}
	what, detail := "add-group", g.Rights.String()
	switch {
	case c.New && old != nil:
		return nil, fax.Errorf(fax.Exists, "group %q already exists; choose another name", g.Name)
	case !c.New && old == nil:
		return nil, fax.Errorf(fax.NotFound, "there is no group %q", g.Name)
	case old == nil && len(all[groupRecord](d, inGroups)) >= fax.MaxGroups:
		return nil, fax.Errorf(fax.Busy, "the limit of %d groups is reached; remove some", fax.MaxGroups)
	case old != nil && old.Group == g:
		return nil, nil
	case old != nil:
		what, detail = "set-group", old.Group.Rights.String()+" -> "+detail
		next.Born = old.Born
		if err := d.keepAdministratorWithout(*old, g.Rights, g.Name); err != nil {
			return nil, err
		}
	}
	if c.Group.DirectoryGroup != nil {
		detail = clip(fmt.Sprintf("%s; directory group %q", detail, g.MappedFrom()), maxDetail)
	}
	d.store(inGroups, fax.Fold(g.Name), next)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: what, Object: g.Name, Detail: detail})
	return nil, nil
}

func (c DropGroup) apply(d *delta) (*fax.Job, error) {
	if _, ok := fax.StandingGroup(c.Name); ok {
		return nil, fax.Errorf(fax.Conflict, "group %q is built in and cannot be removed", c.Name)
	}
	old := load[groupRecord](d, inGroups, fax.Fold(c.Name))
	if old == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no group %q", c.Name)
	}
	if err := d.keepAdministratorWithout(*old, 0, old.Group.Name); err != nil {
		return nil, err
	}
	d.delete(inGroups, fax.Fold(c.Name))
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-group", Object: old.Group.Name, Detail: old.Group.Rights.String()})
	return nil, nil
}

func (c SetGroups) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Name)
	if err != nil {
		return nil, err
	}
	refs, err := d.groupRefs(c.Groups)
	if err != nil {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	if r.Account.Program && len(refs) > 0 {
		return nil, errProgram(r.Account.Name)
	}
	old := *r
	r.Groups = refs
	if err := d.keepAdministrator(d.rights(&old), d.rights(r), r.Account.Name); err != nil {
		return nil, err
	}
	if slices.Equal(old.Groups, refs) {
		return nil, nil
	}
	d.store(inAccounts, fax.Fold(c.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-groups", Object: r.Account.Name,
		Detail: clip(listOfGroups(d.groupsOf(&old))+" -> "+listOfGroups(d.groupsOf(r)), maxDetail)})
	return nil, nil
}

func (d *delta) groupRefs(names []string) (refs []groupRef, err error) {
	if len(names) > fax.MaxGroupsOf {
		return nil, fax.Errorf(fax.TooLarge, "an account cannot be in %d groups; at most %d are allowed", len(names), fax.MaxGroupsOf)
	}
	for _, name := range names {
		var ref groupRef
		if g, ok := fax.StandingGroup(name); ok {
			ref.Name = g.Name
		} else if r := load[groupRecord](d, inGroups, fax.Fold(name)); r != nil && name != "" {
			ref = groupRef{r.Group.Name, r.Born}
		} else {
			return nil, fax.Errorf(fax.NotFound, "there is no group %.80q; faxmesh admin group list shows them", name)
		}
		refs = append(refs, ref)
	}
	slices.SortFunc(refs, func(a, b groupRef) int { return strings.Compare(fax.Fold(a.Name), fax.Fold(b.Name)) })
	return slices.Compact(refs), nil
}

// group returns the referenced group, or nil if it was deleted.
func (d *delta) group(ref groupRef) *groupRecord {
	if ref.Born == 0 {
		if g, ok := fax.StandingGroup(ref.Name); ok {
			return &groupRecord{Group: g}
		}
		return nil
	}
	if r := load[groupRecord](d, inGroups, fax.Fold(ref.Name)); r != nil && r.Born == ref.Born {
		return r
	}
	return nil
}

func (d *delta) groupsOf(r *accountRecord) (groups []fax.Group) {
	for _, ref := range r.Groups {
		if g := d.group(ref); g != nil {
			groups = append(groups, g.Group)
		}
	}
	return groups
}

func listOfGroups(groups []fax.Group) string {
	if len(groups) == 0 {
		return "no group"
	}
	var names []string
	for _, g := range groups {
		names = append(names, g.Name)
	}
	return strings.Join(names, ",")
}

// rights returns the union of an account's own rights and those of its groups.
func (d *delta) rights(r *accountRecord) fax.Rights {
	rights := r.Account.Rights
	for _, g := range d.groupsOf(r) {
		rights |= g.Rights
	}
	return rights
}

// keepAdministrator returns an error if giving the named account newRights would demote the
// last local administrator, who must be able to log in while an identity provider is down.
func (d *delta) keepAdministrator(oldRights, newRights fax.Rights, name string) error {
	if !oldRights.Has(fax.MayAdminister) || newRights.Has(fax.MayAdminister) || !d.isLocal(name) {
		return nil
	}
	for other := range d.accountsUnder(d.prefixesFor(fax.MayAdminister)) {
		if other != fax.Fold(name) && d.isLocal(other) {
			return nil
		}
	}
	return noAdministrator(name)
}

// keepAdministratorWithout returns an error if giving a group newRights would leave no
// local administrator. An empty group can always be changed.
func (d *delta) keepAdministratorWithout(old groupRecord, newRights fax.Rights, name string) error {
	if !old.Group.Rights.Has(fax.MayAdminister) || newRights.Has(fax.MayAdminister) {
		return nil
	}
	own := groupPrefix(groupRef{old.Group.Name, old.Born})
	prefixes := slices.DeleteFunc(d.prefixesFor(fax.MayAdminister), func(way string) bool { return way == own })
	for other := range d.accountsUnder(prefixes) {
		if d.isLocal(other) {
			return nil
		}
	}
	for member := range d.accountsUnder([]string{own}) {
		if d.isLocal(member) {
			return noAdministrator(name)
		}
	}
	return nil
}

func noAdministrator(name string) error {
	return fax.Errorf(fax.Conflict, "this change to %q would leave the cluster without an administrator; make another administrator first", name)
}

// publicAccount returns the account with its groups, effective rights and password status
// filled in.
func (d *delta) publicAccount(r *accountRecord) fax.Account {
	a := r.account()
	a.PasswordSet, a.MustChange = r.Password.Set, r.Password.Must
	a.Own, a.Rights = r.Account.Rights, d.rights(r)
	if a.Disabled() {
		a.Rights = 0
	}
	for _, g := range d.groupsOf(r) {
		a.Groups = append(a.Groups, g.Name)
	}
	if a.Rights.Has(fax.MayHelpdesk) {
		a.Helpdesk = d.remainingDepartments(r.Manages)
	}
	a.SignOnLogin = r.SignOnLogin
	d.describeTOTP(&a, r)
	return a
}

// Groups returns the built-in groups, followed by the others sorted by name.
func (l *Ledger) Groups() ([]fax.Group, error) {
	records, err := readAll[groupRecord](l, inGroups)
	groups := fax.StandingGroups()
	for _, r := range records {
		groups = append(groups, r.Group)
	}
	return groups, err
}
