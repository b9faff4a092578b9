package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A deputy is assigned the open faxes of an account during its leave, and loses them when the leave
// ends or the account loses them. It gets nothing else of the account.

// deputation is an account and its deputy.
type deputation struct {
	For    owner `msgpack:"f"`
	Deputy owner `msgpack:"d"`
}

type leaveRecord struct {
	Who   deputation `msgpack:"w"`
	From  fax.Millis `msgpack:"f"`
	Until fax.Millis `msgpack:"u"`

	Arranged bool `msgpack:"a,omitempty"` // by an administrator or helpdesk
	AllTasks bool `msgpack:"l,omitempty"` // the deputy also gets the faxes from before the leave; set since Revision8
	Begun    bool `msgpack:"b,omitempty"` // From has passed; set since Revision8, so that turns do not depend on a clock
}

// SetDeputy replaces the deputy of an account. An empty Deputy.Account ends the leave. A deputy whose
// leave has begun also gets the open faxes.
type SetDeputy struct {
	Account string     `msgpack:"a"`
	Deputy  fax.Deputy `msgpack:"p"`
	Node    string     `msgpack:"d"`
	By      string     `msgpack:"b,omitempty"` // the administrator or helpdesk that acts for Account, if any
	Token   string     `msgpack:"k,omitempty"` // the API token with which Account acts, if any
	At      fax.Millis `msgpack:"t"`
}

var (
	deputyNamed = fax.DeclareMessage("deputy-named",
		"%s has named you as deputy. You also get the faxes that reach them while they are away.")
	deputyArranged = fax.DeclareMessage("deputy-arranged",
		"%s is now the deputy of %s, and also gets the faxes that arrive during the absence.")
)

func (c SetDeputy) apply(d *delta) (*fax.Job, error) {
	a, err := d.account(c.Account)
	if err != nil {
		return nil, err
	}
	person, deputy := a.owner(), d.owner(c.Deputy.Account)
	s := stamp{cmp.Or(c.By, fax.Account{Name: c.Account, Token: c.Token}.By()), c.Node, c.At}
	next := leaveRecord{Who: deputation{person, deputy}, From: c.Deputy.From, Until: c.Deputy.Until, Arranged: c.By != ""}
	if old := load[leaveRecord](d, inLeaves, person.prefix()); old != nil && (old.Who != next.Who || next.From > c.At) {
		d.endLeave(old.Who, s)
	}
	if c.Deputy.Account == "" {
		return nil, nil
	}
	if d.usesRevision8() {
		next.AllTasks, next.Begun = true, next.From <= c.At
	}
	d.store(inLeaves, person.prefix(), next)
	d.record(s.entry("set-deputy", c.Account, deputy.Name+", "+formatTime(next.From)+" – "+formatTime(next.Until)), deputy)
	if next.Arranged {
		d.alert(person, deputyArranged.With(deputy.Name, person.Name), c.By, c.Node, c.At)
		d.alert(deputy, deputyArranged.With(deputy.Name, person.Name), c.By, c.Node, c.At)
	} else {
		d.alert(deputy, deputyNamed.With(c.Account), c.Account, c.Node, c.At)
	}
	if d.usesRevision7() {
		d.coverOpenFaxes(next, s)
	}
	return nil, nil
}

// coverOpenFaxes gives a deputy the open faxes of the absent person. Without r.AllTasks, it gives those that
// have arrived since the leave began.
func (d *delta) coverOpenFaxes(r leaveRecord, s stamp) {
	person := r.Who.For
	d.editFaxesOf(person, []fax.Tray{fax.TrayOpen}, func(f *receivedRecord) bool {
		covered := f.markOf(person).Turn.At >= r.From || r.AllTasks && !d.dormant(refReceived+f.ID, f.At, d.dormantBefore(s.at))
		if !covered || f.isDeputy(person.Name) || slices.Contains(f.Deputies, r.Who) {
			return false
		}
		for i, h := range f.Handovers {
			if r.AllTasks && containsOwner(h.Cabinets, person) { // the deputy waits too
				f.Handovers[i].Cabinets = union(h.Cabinets, []owner{r.Who.Deputy})
			}
		}
		d.assignDeputies(f, []owner{person}, s)
		return false // assignDeputies has stored it
	})
}

// resumeCover gives a deputy who can act again the faxes that it has missed, because the alarm about them ends.
func (d *delta) resumeCover(deputy owner, s stamp) {
	for _, r := range all[leaveRecord](d, inLeaves) {
		if r.Who.Deputy.is(deputy) && d.usesRevision8() {
			d.coverOpenFaxes(r, s)
		}
	}
}

// leaveOf returns the leave of a person who is away, or nil.
func (a attendance) leaveOf(person owner) *leaveRecord {
	if r := load[leaveRecord](a.d, inLeaves, person.prefix()); r != nil && r.Begun {
		return r
	}
	return nil
}

// stranded reports whether a person is away, and the deputy cannot act either.
func (a attendance) stranded(person owner) bool {
	r := a.leaveOf(person)
	return r != nil && (a.absent(r.Who.Deputy) || a.leaveOf(r.Who.Deputy) != nil)
}

// standIn returns the deputy who works on f for a person who is away, or zero. The deputy may also have
// the fax in its own right.
func (a attendance) standIn(f *receivedRecord, person owner) owner {
	if r := a.leaveOf(person); r != nil && f.isFor(r.Who.Deputy) && !f.isDeputy(person.Name) && !a.stranded(person) {
		return r.Who.Deputy
	}
	return owner{}
}

// Uncovered returns, by absent person, the deputies who cannot act: their accounts are disabled or
// removed, or they are away themselves now.
func (l *Ledger) Uncovered(now fax.Millis) (map[string]fax.Deputy, error) {
	return query(l.view, func(d *delta) map[string]fax.Deputy {
		found, a := map[string]fax.Deputy{}, d.attendance()
		for _, r := range all[leaveRecord](d, inLeaves) {
			own := load[leaveRecord](d, inLeaves, r.Who.Deputy.prefix())
			bothAway := own != nil && own.public().Covers(now) && r.public().Covers(now)
			gone := a.absent(r.Who.Deputy) && !a.absent(r.Who.For) // if both are, the faxes count as unassigned
			if r.Until > now && (bothAway || gone) && d.owner(r.Who.For.Name).is(r.Who.For) {
				found[r.Who.For.Name] = r.public()
			}
		}
		return found
	})
}

// Unattended returns the departments in which everybody who works is away now. Their faxes wait, because
// a deputy gets no departments.
func (l *Ledger) Unattended(now fax.Millis) ([]string, error) {
	return query(l.view, func(d *delta) (names []string) {
		a := d.attendance()
		present := func(m departmentMember) bool {
			r := load[leaveRecord](d, inLeaves, m.Account.prefix())
			return r == nil || !r.public().Covers(now)
		}
		for _, r := range all[departmentRecord](d, inDepartments) {
			staff := filter(r.People, a.staffs)
			if r.Department.Printer == "" && len(staff) > 0 && !slices.ContainsFunc(staff, present) {
				names = append(names, r.Department.Name)
			}
		}
		return names
	})
}

func (r *leaveRecord) public() fax.Deputy {
	return fax.Deputy{Account: r.Who.Deputy.Name, From: r.From, Until: r.Until}
}

// EndLeaves ends the leaves that are over at the time At, and begins those that are due.
type EndLeaves struct {
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

func (c EndLeaves) apply(d *delta) (*fax.Job, error) {
	for _, key := range d.keys(inLeaves, "") {
		switch r, s := load[leaveRecord](d, inLeaves, key), (stamp{"", c.Node, c.At}); {
		case r == nil:
		case r.Until <= c.At:
			d.endLeave(r.Who, s)
		case d.begins(*r, c.At):
			r.Begun = true
			d.store(inLeaves, key, r)
			d.coverOpenFaxes(*r, s)
		}
	}
	return nil, nil
}

func (d *delta) begins(r leaveRecord, now fax.Millis) bool {
	return !r.Begun && r.From <= now && d.usesRevision8()
}

// LeaveOver reports whether EndLeaves would end or begin a leave.
func (l *Ledger) LeaveOver(now fax.Millis) (bool, error) {
	return query(l.view, func(d *delta) bool {
		return slices.ContainsFunc(all[leaveRecord](d, inLeaves), func(r leaveRecord) bool { return r.Until <= now || d.begins(r, now) })
	})
}

// Deputy returns the deputy of an account. It is zero if there is none, or if that account is closed.
func (l *Ledger) Deputy(account string) (fax.Deputy, error) {
	return query(l.view, func(d *delta) fax.Deputy { return d.deputyOf(d.owner(account)) })
}

func (d *delta) deputyOf(o owner) fax.Deputy {
	r := load[leaveRecord](d, inLeaves, o.prefix())
	if r == nil || d.attendance().absent(r.Who.Deputy) {
		return fax.Deputy{}
	}
	return r.public()
}

func (d *delta) endLeave(who deputation, s stamp) {
	d.delete(inLeaves, who.For.prefix())
	d.record(s.entry("end-deputy", who.For.Name, who.Deputy.Name), who.Deputy)
	d.editFaxesOf(who.Deputy, trays[:], func(f *receivedRecord) bool {
		covered := slices.Contains(f.Deputies, who)
		d.dismissDeputy(f, who)
		needed := func(x deputation) bool { return x.Deputy.is(who.Deputy) && f.stateIn(x.For) == trayState{} }
		if covered && d.usesRevision8() && f.isDeputy(who.Deputy.Name) && !slices.ContainsFunc(f.Deputies, needed) {
			d.setTray(f, who.Deputy, f.stateIn(who.Deputy).after(fax.ActionDone)) // the others whom it covers have finished
		}
		return covered
	})
}

func (f *receivedRecord) isDeputy(name string) bool {
	return slices.ContainsFunc(f.Deputies, func(x deputation) bool { return fax.Fold(x.Deputy.Name) == fax.Fold(name) })
}

// assignDeputies gives f to the deputies of those new assignees who are on leave, and stores it. It
// returns the deputies that did not have the fax.
func (d *delta) assignDeputies(f *receivedRecord, assignees []owner, s stamp) (added []owner) {
	for _, o := range assignees {
		named := d.deputyOf(o)
		if !named.Covers(s.at) || len(f.Assigned) >= fax.MaxAssign {
			continue
		}
		deputy, before := d.owner(named.Account), f.location()
		if !f.isFor(deputy) {
			d.assign(f, []owner{deputy})
			added = append(added, deputy)
		} else if !f.isDeputy(deputy.Name) {
			continue // an assignee in its own right
		} else if d.usesRevision8() { // the deputy may have finished f for somebody else
			d.setTray(f, deputy, trayState{})
		}
		f.Deputies = append(f.Deputies, deputation{o, deputy})
		d.storeMoved(f, before)
		d.record(s.entry("deputize", f.ID, o.Name+" -> "+deputy.Name), o, deputy)
	}
	return added
}

// promoteDeputy lets a member who has f only as a deputy have it as a member. The member's own deputy then gets f too.
func (d *delta) promoteDeputy(f *receivedRecord, member owner, s stamp) {
	if !f.isDeputy(member.Name) || !d.inTeam(f, member) {
		return
	}
	f.Deputies = filter(f.Deputies, func(x deputation) bool { return !x.Deputy.is(member) })
	f.AsMembers = append(f.AsMembers, member.Name)
	d.assignDeputies(f, []owner{member}, s)
}

// dismissDeputy ends one deputation for f. It returns the deputy if that takes the fax from it.
func (d *delta) dismissDeputy(f *receivedRecord, who deputation) []owner {
	i := slices.Index(f.Deputies, who)
	if i < 0 {
		return nil
	}
	f.Deputies = slices.Delete(f.Deputies, i, i+1)
	if f.isDeputy(who.Deputy.Name) {
		return nil
	}
	return d.unassign(f, who.Deputy)
}

// EmptiedByLeave returns the departments of a person in which no member is present at some time of the person's leave, from
// now on. A deputy gets no department's faxes, unless the deputy is a member.
func (l *Ledger) EmptiedByLeave(account string, now fax.Millis) ([]string, error) {
	return query(l.view, func(d *delta) (names []string) {
		a, person := d.attendance(), d.owner(account)
		leaveOf := func(o owner) leaveRecord { return orZero(load[leaveRecord](d, inLeaves, o.prefix())) }
		for _, r := range d.departmentsOf(person) {
			from, until := now, leaveOf(person).Until // the time that the leaves of all members share
			for _, m := range filter(r.People, a.staffs) {
				from, until = max(from, leaveOf(m.Account).From), min(until, leaveOf(m.Account).Until)
			}
			if from < until {
				names = append(names, r.Department.Name)
			}
		}
		return names
	})
}
