package drawers

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// mover decides in which cabinets an account's action moves a fax between Open, Done and Trash.
type mover struct {
	Drawers
	account     fax.Account
	memberships []fax.Membership
	fax         fax.ReceivedFax
	base        ledger.MoveFaxes // selects the account's own cabinet
}

// planMove authorizes an action on a fax's trays in a list, and returns the change to make. The
// trash needs the same rights as Delete.
func (d Drawers) planMove(a fax.Account, list fax.List, action fax.Action, id string) (s step, err error) {
	m := mover{Drawers: d, account: a, base: ledger.MoveFaxes{Action: action, Account: a.Name, By: a.By(), Node: d.Node, At: access.Now()}}
	if m.memberships, err = d.Ledger.Memberships(a.Name); err != nil {
		return s, err
	}
	m.fax, err = sight.Of(d.Office, a).Received(id)
	switch {
	case err == nil:
		err = m.checkListed(list)
	case fax.KindOf(err) == fax.NotFound:
		return m.planJob(list, id)
	}
	if err != nil {
		return s, err
	}
	var c ledger.MoveFaxes
	switch action {
	case fax.ActionDone, fax.ActionJunk, fax.ActionReopen:
		c, err = m.done(list)
	case fax.ActionTrash:
		c, err = m.trash(list)
	case fax.ActionDiscard:
		c, err = m.trash(fax.ListAll)
	case fax.ActionRestore:
		c, err = m.restore(list)
	case fax.ActionErase:
		return m.planErase(list)
	}
	if err != nil {
		return s, err
	}
	return m.step(c, id)
}

// step returns the step that applies c to a fax, if that changes anything.
func (m mover) step(c ledger.MoveFaxes, id string) (step, error) {
	s := step{id: id, forAll: c.Everybody}
	moves, err := m.Ledger.WouldMove(c, id)
	if moves {
		s.move = &c
	}
	return s, err
}

// planJob is planMove for an outgoing fax, which has one tray for all lists.
func (m mover) planJob(list fax.List, id string) (s step, err error) {
	c, action := m.base, m.base.Action
	if action == fax.ActionJunk {
		return s, fax.Errorf(fax.Invalid, "only a received fax can be marked as junk")
	}
	if action == fax.ActionDone || action == fax.ActionReopen {
		return m.step(c, id)
	}
	_, notOwn := m.deleteCommand(m.account, id, false, c.At)
	c.Everybody = action == fax.ActionDiscard || notOwn != nil && (action != fax.ActionTrash || list != "" && list != fax.ListOwn)
	if _, err := m.deleteCommand(m.account, id, c.Everybody, c.At); err != nil {
		return s, err
	}
	c.Action = fax.ActionTrash
	if action == fax.ActionRestore || action == fax.ActionErase {
		c.Action = fax.ActionRestore
	}
	if s, err = m.step(c, id); err != nil || action != fax.ActionErase {
		return s, err
	}
	if s.move == nil {
		return s, errNotInTrash(id)
	}
	return m.destroy(id, c.Everybody), nil
}

func errNotInTrash(id string) error {
	return fax.Errorf(fax.Conflict, "fax %s is not in the trash", id)
}

// checkListed returns an error unless the account may see list, and list has the fax.
func (m mover) checkListed(list fax.List) error {
	name, isDepartment := list.Department()
	switch {
	case isDepartment:
		if err := m.checkMayListReceived(m.account, name); err != nil {
			return err
		}
		if _, err := m.Ledger.FiledIn(name, m.fax.ID); fax.KindOf(err) == fax.NotFound && err != nil {
			return fax.Errorf(fax.NotFound, "the fax %s is not in the department %.80q", m.fax.ID, name)
		} else if err != nil {
			return err
		}
	case list == fax.ListAll && !cabinet.SeesAllReceived(m.account.Rights):
		return fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", m.account.Name, fax.MaySeeReceived)
	}
	return nil
}

// own returns the tray of the fax in the account's own cabinet, and whether the fax is there.
func (m mover) own() (fax.Tray, bool) {
	for _, h := range m.fax.AllHolders() {
		if !h.Department && !h.Absent && fax.Fold(h.Name) == fax.Fold(m.account.Name) {
			return h.Tray, true
		}
	}
	return "", false
}

// departments returns the account's departments that have the fax in one of the trays.
func (m mover) departments(trays ...fax.Tray) (names []string) {
	for _, h := range m.fax.AllHolders() {
		if _, member := m.membership(h.Name); member && h.Department && !h.Absent && slices.Contains(trays, h.Tray) {
			names = append(names, h.Name)
		}
	}
	return names
}

func (m mover) membership(department string) (supervisor, member bool) {
	i := slices.IndexFunc(m.memberships, func(in fax.Membership) bool { return fax.Fold(in.Department) == fax.Fold(department) })
	return i >= 0 && m.memberships[i].Supervisor, i >= 0
}

func (m mover) mayDeleteIn(department string) bool {
	supervisor, _ := m.membership(department)
	return supervisor || m.account.Rights.Has(fax.MayDelete)
}

func (m mover) mayDeleteForAll() bool { return m.checkDeleteForAll(m.account, m.fax) == nil }

// keepers returns the labels of the recipients that have the fax outside the trash.
func (m mover) keepers() (labels []string) {
	for _, h := range m.fax.AllHolders() {
		if h.Tray != fax.TrayTrash {
			labels = append(labels, h.Label())
		}
	}
	return labels
}

// done returns the command for ActionDone, ActionJunk or ActionReopen.
func (m mover) done(list fax.List) (ledger.MoveFaxes, error) {
	c, affected := m.base, m.departments(fax.TrayOpen)
	if c.Action == fax.ActionReopen {
		affected = m.departments(fax.TrayDone, fax.TrayJunk)
	}
	switch name, isDepartment := list.Department(); {
	case list == fax.ListOwn:
	case list == fax.ListAll:
		c.Account, c.Cluster = "", true
	case isDepartment:
		c.In, c.NotOwn = []string{name}, true
	case list == fax.ListVisible && len(affected) > 1:
		return c, ledger.ErrSeveralLists(m.fax.ID, affected)
	default:
		c.Departments, c.Cluster = true, cabinet.SeesAllReceived(m.account.Rights)
	}
	c.Absent = c.Cluster
	return c, nil
}

// trash returns the command that deletes the fax in list.
func (m mover) trash(list fax.List) (c ledger.MoveFaxes, err error) {
	c = m.base
	c.Action = fax.ActionTrash
	if list == fax.ListVisible {
		tray, assigned := m.own()
		switch in := m.departments(fax.TrayOpen, fax.TrayDone, fax.TrayJunk); {
		case assigned && tray != fax.TrayTrash, assigned && len(in) == 0:
			list = fax.ListOwn
		case len(in) > 1:
			return c, ledger.ErrSeveralLists(m.fax.ID, in)
		case len(in) == 1:
			list = fax.DepartmentList(in[0])
		default:
			list = fax.ListAll
		}
	}
	name, isDepartment := list.Department()
	if !isDepartment {
		c.Everybody = list == fax.ListAll
		_, err = m.deleteCommand(m.account, m.fax.ID, c.Everybody, c.At)
		return c, err
	}
	if !m.mayDeleteIn(name) {
		return c, errNoSupervisor(name)
	}
	// A fax that nobody else has also leaves the list of everybody's faxes. Otherwise emptying the
	// trash would turn it into an unassigned fax.
	c.In, c.NotOwn = []string{name}, true
	c.Cluster = m.mayDeleteForAll() && !slices.ContainsFunc(m.keepers(), func(label string) bool { return fax.Fold(label) != fax.Fold(string(list)) })
	return c, nil
}

func errNoSupervisor(department string) error {
	return fax.Errorf(fax.NotAllowed,
		"ask a supervisor of %s to delete or restore its faxes; others need the right %s", department, fax.MayDelete)
}

// discarded reports whether the fax is in everybody's trash, and the account may handle that trash
// from list.
func (m mover) discarded(list fax.List) (bool, error) {
	if list == fax.ListOwn || !m.mayDeleteForAll() {
		return false, nil
	}
	return m.Ledger.WouldMove(ledger.MoveFaxes{Action: fax.ActionRestore, Cluster: true}, m.fax.ID)
}

// trashed returns the account's own cabinet and its departments, as far as list includes them,
// they have the fax in the trash, and the account may handle that trash. If there are none, it
// returns an error if the account lacks a right.
func (m mover) trashed(list fax.List) (accounts, departments []string, err error) {
	if name, isDepartment := list.Department(); isDepartment {
		if !m.mayDeleteIn(name) {
			return nil, nil, errNoSupervisor(name)
		}
		if !slices.ContainsFunc(m.keepers(), func(label string) bool { return fax.Fold(label) == fax.Fold(string(list)) }) {
			departments = []string{name}
		}
		return nil, departments, nil
	}
	if tray, _ := m.own(); tray == fax.TrayTrash && list != fax.ListAll {
		accounts = []string{m.account.Name}
	}
	if list == "" || list == fax.ListVisible {
		departments = slices.DeleteFunc(m.departments(fax.TrayTrash), func(name string) bool { return !m.mayDeleteIn(name) })
	}
	if len(accounts)+len(departments) == 0 && !m.mayDeleteForAll() {
		_, err = m.deleteCommand(m.account, m.fax.ID, list == fax.ListAll, m.base.At)
	}
	return accounts, departments, err
}

// restore returns the command that takes the fax out of the trash of list.
func (m mover) restore(list fax.List) (c ledger.MoveFaxes, err error) {
	c = m.base
	if _, isDepartment := list.Department(); !isDepartment {
		if c.Everybody, err = m.discarded(list); err != nil || c.Everybody {
			return c, err
		}
	}
	accounts, departments, err := m.trashed(list)
	c.In, c.NotOwn = departments, len(accounts) == 0
	// A fax that somebody has again is no longer deleted for everybody.
	c.Cluster = len(accounts)+len(c.In) > 0
	return c, err
}

// planErase returns the step that empties the trash of list. It destroys the fax only if it is in
// everybody's trash, and otherwise just removes it from the cabinets of that trash.
func (m mover) planErase(list fax.List) (s step, err error) {
	id, keepers := m.fax.ID, m.keepers()
	discarded, err := m.discarded(list)
	if err != nil {
		return s, err
	}
	if discarded && len(keepers) == 0 {
		return m.destroy(id, true), nil
	}
	accounts, departments, err := m.trashed(list)
	switch {
	case err != nil:
		return s, err
	case len(accounts)+len(departments) > 0:
		c := ledger.WithdrawFax{ID: id, Accounts: accounts, Departments: departments, By: m.base.By, Node: m.Node, At: m.base.At}
		return step{id: id, run: m.proposal(c)}, nil
	case discarded:
		return s, fax.Errorf(fax.Conflict, "fax %s was not deleted, because others still have it (%s); restore it, or delete it for everybody again", id, strings.Join(keepers, ", "))
	}
	return s, errNotInTrash(id)
}

// destroy returns the step that deletes a fax in the trash, with its pages.
func (m mover) destroy(id string, forEveryone bool) step {
	return step{id: id, forAll: true, run: func(ctx context.Context) error {
		_, err := m.delete(ctx, id, forEveryone, true)
		return err
	}}
}
