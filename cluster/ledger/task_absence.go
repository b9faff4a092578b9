package ledger

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// An account or department is absent if nobody works in its cabinet (see fax.Holder). A fax that
// is open only in such cabinets is abandoned, and counts as unassigned. Both are derived on
// reading, so an account that is enabled again, or a department that gets a member, finds its
// faxes as it left them.

// departmentName returns the name of the department that o stands for.
func (o owner) departmentName() (name string, ok bool) {
	return strings.CutPrefix(o.Name, departmentOwner("", 0).Name)
}

// attendance determines which accounts and departments are absent, and caches the results.
type attendance struct {
	d     *delta
	known map[owner]bool
}

func (d *delta) attendance() attendance { return attendance{d, map[owner]bool{}} }

func (a attendance) absent(o owner) bool {
	absent, ok := a.known[o]
	if ok {
		return absent
	}
	if name, isDepartment := o.departmentName(); isDepartment {
		r := load[departmentRecord](a.d, inDepartments, fax.Fold(name))
		absent = r == nil || r.Born != o.Born ||
			r.Department.Printer == "" && !slices.ContainsFunc(r.People, a.staffs)
	} else {
		r := load[accountRecord](a.d, inAccounts, fax.Fold(o.Name))
		absent = r == nil || r.Born != o.Born || r.Account.Disabled()
	}
	a.known[o] = absent
	return absent
}

// staffs reports whether a member is a person who can act. A program would not notice a neglected fax.
func (a attendance) staffs(m departmentMember) bool {
	return !m.Program && !a.absent(m.Account)
}

// recipients returns the accounts and then the departments that have f.
func (f *receivedRecord) recipients() []owner { return f.owners()[1:] }

// waitsForAbsent reports whether f is open in the cabinet of an absent recipient.
func (a attendance) waitsForAbsent(f *receivedRecord) bool {
	return slices.ContainsFunc(f.recipients(), func(o owner) bool { return f.stateIn(o) == trayState{} && a.absent(o) })
}

// abandoned reports whether f waits for an absent recipient, while no other recipient has it open
// or has been given it instead.
func (a attendance) abandoned(f *receivedRecord) bool {
	return a.waitsForAbsent(f) && !slices.ContainsFunc(f.recipients(), func(o owner) bool {
		open := f.stateIn(o) == trayState{}
		if a.absent(o) { // a successor has finished f before leaving
			return !open && containsOwner(f.Successors, o) && a.d.usesRevision8()
		}
		return open || containsOwner(f.Successors, o)
	})
}

// public returns f with the derived fields TextPending, Holders and Abandoned.
func (a attendance) public(f *receivedRecord) fax.ReceivedFax {
	var holders []fax.Holder
	for _, o := range f.recipients() {
		h := fax.Holder{Tray: f.stateIn(o).tray(), Absent: a.absent(o), Handed: a.handedOver(f, o)}
		h.Name, h.Department = o.departmentName()
		holders = append(holders, h)
	}
	public := f.ReceivedFax
	public.TextPending = a.d.textPending(f.ID)
	if slices.ContainsFunc(holders, func(h fax.Holder) bool { return h.Absent || h.Handed || h.Tray != fax.TrayOpen }) {
		public.Holders, public.Abandoned = holders, a.abandoned(f)
	}
	return public
}

// Absence lists the accounts and departments that exist but are absent, by folded name.
type Absence struct {
	Accounts, Departments map[string]bool

	cabinets []owner // of all absent recipients, including the removed ones that have open faxes
}

// absenceCache holds the Absence for one value of Ledger.Ways.
type absenceCache struct {
	mu      sync.Mutex
	version uint64
	value   *Absence
}

// Absence returns the disabled accounts and the departments in which nobody works. The result is
// valid until Ways changes. Callers share it and must not modify it.
func (l *Ledger) Absence() (Absence, error) {
	c := &l.absence
	c.mu.Lock()
	defer c.mu.Unlock()
	if version := l.Ways(); c.value == nil || c.version != version {
		found := Absence{Accounts: map[string]bool{}, Departments: map[string]bool{}}
		if err := l.view(found.read); err != nil {
			return found, err
		}
		c.version, c.value = version, &found
	}
	return *c.value, nil
}

func (x *Absence) read(st state) error {
	a, exists := newDelta(st, 0).attendance(), map[string]bool{owner{}.prefix(): true, junkOwner.prefix(): true, awaitingOwner.prefix(): true}
	add := func(o owner, name string, absent map[string]bool) {
		exists[o.prefix()] = true
		if a.absent(o) {
			absent[fax.Fold(name)], x.cabinets = true, append(x.cabinets, o)
		}
	}
	accountsErr := each(st, inAccounts, "", func(r accountRecord) bool {
		a.known[r.owner()] = r.Account.Disabled()
		add(r.owner(), r.Account.Name, x.Accounts)
		return true
	})
	departmentsErr := each(st, inDepartments, "", func(r departmentRecord) bool {
		add(r.owner(), r.Department.Name, x.Departments)
		return true
	})
	c := st.cursor(inDrawers)
	for k, _ := c.Seek(nil); k != nil; {
		prefix := string(k[:ownerLength(string(k))])
		name, born, _ := strings.Cut(prefix, "\x00")
		if o := (owner{name, binary.BigEndian.Uint64([]byte(born))}); !exists[prefix] && o.Born>>trayShift == 0 {
			x.cabinets = append(x.cabinets, o)
		}
		k, _ = c.Seek([]byte(prefix + "\x01")) // the next list
	}
	return cmp.Or(accountsErr, departmentsErr, a.d.fault)
}

// withAbandoned adds the abandoned faxes that match q to a page of unassigned ones. The search
// index cannot select them, because a fax does not change when its recipient leaves.
func (l *Ledger) withAbandoned(ctx context.Context, faxes []fax.ReceivedFax, p Page, q search.Query) ([]fax.ReceivedFax, error) {
	absence, err := l.Absence()
	if err != nil || len(absence.cabinets) == 0 {
		return faxes, err
	}
	limit, words := listLimit(p.Limit), q.Words()
	p.Trays, p.Limit = []fax.Tray{fax.TrayOpen}, limit
	for found := 0; found < limit && ctx.Err() == nil; {
		page, err := l.receivedIn(ctx, p, words, func(st state) ([]owner, error) {
			return slices.DeleteFunc(slices.Clone(absence.cabinets), func(o owner) bool {
				k, _ := st.cursor(inDrawers).Seek([]byte(drawerPrefix(o)))
				return !hasPrefix(k, drawerPrefix(o))
			}), nil
		})
		if err != nil {
			return nil, err
		}
		for _, f := range page {
			p.After = *f.Place()
			if f.Abandoned {
				faxes, found = append(faxes, f), found+1
			}
		}
		if len(page) < limit {
			break
		}
	}
	slices.SortFunc(faxes, func(a, b fax.ReceivedFax) int { return search.Compare(*b.Place(), *a.Place()) })
	return faxes[:min(len(faxes), limit)], ctx.Err()
}
