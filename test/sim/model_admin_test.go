package sim

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// ownExchange starts the fax numbers of people and departments.
const ownExchange = "4440"

var (
	accountNames    = []string{"ada", "ben", "cleo", "dan", "eva", "finn", "gita", "hugo", "ida", "jon", "kim", "leo"}
	departmentNames = []string{"wards", "records", "pharmacy"}
)

// office returns the administrator's session at a node with a quorum, or nil.
func (w *world) office(s step) *session {
	up := w.up()
	for i := range up {
		if h := pick(up, s.where+i); w.probe(h) {
			u, err := w.login(admin, h)
			w.must("log in at "+h.name, err)
			return u
		}
	}
	return nil
}

// administer makes a change that must succeed, because the node has a quorum.
func (s *session) administer(what string, request func(context.Context) error) *write {
	s.w.must(what, request(s.w.within()))
	s.w.tell("admin at %s: %s", s.host.name, what)
	c := s.w.newWrite(admin, s.host, what)
	c.sure, c.shared = true, c.tick
	return c
}

// hire creates the first accounts and departments.
func (w *world) hire() {
	u := w.office(step{})
	w.must("allow similar numbers", u.SetClusterSetting(w.within(), "near-numbers", "off"))
	for _, name := range accountNames {
		u.addAccount(name)
	}
	for i, name := range departmentNames {
		u.addDepartment(name, 3*i)
	}
	u.putRule(w.employed[departmentNames[0]])
	w.must("add a webhook", u.addWebhook(w.within(), "billing"))
	w.settle()
	w.told = nil
}

func (w *world) newPerson(name string, department bool) *person {
	time.Sleep(time.Millisecond) // the oracle tells namesakes apart by their creation times
	p := &person{name: name, serial: 1, department: department, number: fmt.Sprintf("+4930%s%03d", ownExchange, len(w.people)+1)}
	for _, other := range w.people {
		if other.name == name {
			p.serial++
		}
	}
	w.people, w.employed[name] = append(w.people, p), p
	return p
}

// addAccount creates an account with a fax number. Every third may not assign faxes.
func (s *session) addAccount(name string) {
	p, rights := s.w.newPerson(name, false), fax.MaySend|fax.MayAssign
	if len(s.w.people)%3 == 0 {
		rights = fax.MaySend
	}
	p.hired = s.administer(fmt.Sprint("add the account ", p), func(ctx context.Context) error {
		if err := s.AddAccount(ctx, name, p.password(), rights); err != nil {
			return err
		}
		accounts, err := s.Accounts(ctx)
		if err != nil {
			return err
		}
		p.created = accounts[slices.IndexFunc(accounts, func(a fax.Account) bool { return a.Name == name })].Created
		return s.PutRoute(ctx, fax.Route{Number: p.number, Accounts: []string{name}, Owned: true})
	})
}

// addDepartment creates a department with a fax number and up to four members.
func (s *session) addDepartment(name string, firstMember int) {
	w := s.w
	d := w.newPerson(name, true)
	edit := fax.DepartmentEdit{Numbers: []string{d.number}}
	for i := range 4 {
		if p := w.employed[pick(accountNames, firstMember+i)]; p != nil {
			edit.Members = append(edit.Members, p.name)
			w.members[membership{d, p}], w.wasMember[membership{d, p}] = true, true
		}
	}
	d.hired = s.administer(fmt.Sprintf("add the department %v with %v", d, edit.Members), func(ctx context.Context) error {
		if err := s.AddDepartment(ctx, name, edit); err != nil {
			return err
		}
		all, err := s.Departments(ctx)
		if err == nil {
			d.created = all[slices.IndexFunc(all, func(d fax.Department) bool { return d.Name == name })].Created
		}
		return err
	})
}

func (w *world) departments() []*person {
	return slices.DeleteFunc(slices.Clone(w.people), func(p *person) bool { return !p.department || !w.exists(p) })
}

// replaceAccount removes an account, creates one with a name that is free, or both. It prefers
// the person who last got a fax from a colleague. The first half of the accounts stays.
func (w *world) replaceAccount(s step) {
	u, name := w.office(s), pick(accountNames[6:], s.who)
	if p := w.lastReceiver; p != nil && slices.Contains(accountNames[2:], p.name) && s.how%2 == 0 {
		name = p.name
	}
	if u == nil {
		return
	}
	if p := w.employed[name]; p != nil {
		w.removed[p] = u.dismiss(p, fmt.Sprint("remove the account ", p), func(ctx context.Context) error { return u.DropAccount(ctx, name) })
		if delete(w.employed, name); s.how%3 == 0 {
			return
		}
	}
	u.addAccount(name)
}

func (w *world) replaceDepartment(s step) {
	u, name := w.office(s), pick(departmentNames, s.who)
	if u == nil {
		return
	}
	if d := w.employed[name]; d != nil {
		w.removed[d] = u.administer(fmt.Sprint("remove the department ", d), func(ctx context.Context) error { return u.DropDepartment(ctx, name, "") })
		for _, p := range w.people {
			w.noteLeft(w.removed[d], d, p)
		}
		if delete(w.employed, name); s.how%3 == 0 {
			return
		}
	}
	u.addDepartment(name, s.how)
}

func (w *world) editMembers(s step) {
	u, d, p := w.office(s), w.employed[pick(departmentNames, s.how)], w.employed[pick(accountNames, s.who)]
	if u == nil || d == nil || p == nil {
		return
	}
	m := membership{d, p}
	edit, what := fax.DepartmentEdit{Members: []string{p.name}}, "add %v to %v"
	if w.members[m] {
		edit, what = fax.DepartmentEdit{Out: []string{p.name}}, "take %v out of %v"
	}
	w.members[m], w.wasMember[m] = !w.members[m], true
	c := u.administer(fmt.Sprintf(what, p, d), func(ctx context.Context) error { return u.EditDepartment(ctx, d.name, edit) })
	if !w.members[m] {
		w.noteLeft(c, d, p)
	}
}

// noteLeft records that p may have lost the faxes of the department d. TestModelSight checks which.
func (w *world) noteLeft(c *write, d, p *person) {
	for _, a := range w.arrivals {
		if w.wasMember[membership{d, p}] && a.cabinets[d] != nil && a.cabinets[p] != nil && a.in(p).states() != absent {
			a.noteReturn(c, p, d, true)
		}
		for _, r := range w.requests {
			if w.wasMember[membership{d, p}] && r.owner == p && r.doc == &a.document {
				r.disowned = true
			}
		}
	}
}

// disable simulates the LDAP directory, which reports that a person has left.
func (w *world) disable(s step) {
	u, p := w.office(s), w.employed[pick(accountNames[6:], s.who)]
	if u == nil || p == nil || w.disabled[p] {
		return
	}
	w.disabled[p] = true
	w.removed[p] = u.dismiss(p, fmt.Sprint("disable the account ", p), func(ctx context.Context) error {
		left := fax.External{Source: fax.SourceDirectory, ID: p.number, Login: p.name, Disabled: true}
		_, err := u.host.node.Cluster().Propose(ctx, ledger.LinkAccount{Link: fax.AccountLink{Account: p.name, Person: left}, Node: u.host.name, At: fax.At(time.Now())})
		return err
	})
}

func ruleName(d *person) string    { return fmt.Sprint(d.name, "-", d.serial) }
func mailAddress(d *person) string { return ruleName(d) + "@example.org" }

// putRule has the faxes of a department mailed, written to the folder and faxed on.
func (s *session) putRule(d *person) {
	w := s.w
	if w.forwards[d] == nil {
		w.forwards[d] = w.newRequest(admin, &document{}, answers)
		for _, a := range w.arrivals { // the node may not have filed it yet
			if a.to == d && a.id == "" {
				w.allow(w.forwards[d], a.offered)
			}
		}
	}
	w.rules[d] = s.administer(fmt.Sprintf("mail and file the faxes of %v, and fax them to %s", d, w.forwards[d].number), func(ctx context.Context) error {
		return s.PutRoutingRule(ctx, fax.RoutingRule{Name: ruleName(d), Called: []string{d.number}, Continue: true,
			Mail: []string{mailAddress(d)}, Folders: []string{"archive"}, Forward: []string{w.forwards[d].number}})
	})
}

func (w *world) editRule(s step) {
	u, d := w.office(s), w.employed[pick(departmentNames, s.who)]
	switch {
	case u == nil || d == nil:
	case w.rules[d] == nil:
		u.putRule(d)
	default:
		delete(w.rules, d)
		u.administer(fmt.Sprint("remove the rule for ", d), func(ctx context.Context) error { return u.DropRoutingRule(ctx, ruleName(d)) })
	}
}

// editBook adds an entry to a personal address book, or changes or removes a recent one.
func (w *world) editBook(s step) {
	v := w.lookAround(s)
	if v == nil {
		return
	}
	e := &entry{id: clientlib.NewID(), owner: pick(v.people, s.who)}
	if len(w.entries) > 0 && s.how%4 != 0 {
		e = recent(w.entries, s.which/4)
	} else {
		w.entries = append(w.entries, e)
	}
	u := v.as(e.owner)
	if u == nil {
		return
	}
	found, err := u.EntriesOf(w.within(), "", []string{e.id})
	name, number := fmt.Sprint("Practice ", slices.Index(w.entries, e)+1), fmt.Sprintf("+4969555%04d", w.tick)
	now := fax.Entry{ID: e.id, Name: name, Numbers: []fax.Reachable{{Number: number, Kind: fax.FaxNumber}}}
	change, action, what := fax.EntryChange{Now: &now}, fax.Action("give"), "adds the entry "
	switch {
	case err != nil, len(found) == 0 && len(e.written) > 0:
		return
	case len(found) == 0:
	case s.how%2 == 0:
		change, action, what = fax.EntryChange{Was: &found[0]}, "remove", "removes the entry "
	default:
		now.Name, change.Was, what = found[0].Name, &found[0], "changes the number of "
	}
	e.written = append(e.written, name, number)
	c := u.act(what+name, func(ctx context.Context) error {
		_, err := u.EditBook(ctx, "", change)
		return err
	})
	if c != nil {
		c.gossiped, c.shared = true, 0
	}
	e.change(c, action, false)
}

// runRetention keeps faxes for one day, protects one from deletion, and lets a day and an hour pass.
// The nodes are off for most of that time, which costs nothing to simulate.
func (w *world) runRetention(s step) {
	w.drain()
	v := w.look(w.hosts[0])
	if v == nil || len(v.received) == 0 {
		return
	}
	f := recent(v.received, s.which)
	held := w.arrivalOf(&f)
	v.administer("hold "+held.name, func(ctx context.Context) error { return v.PutRetentionHold(ctx, f.ID, "a court case") })
	v.administer("keep faxes for one day", func(ctx context.Context) error { return v.SetRetention(ctx, fax.RetentionChange{Days: 1}) })
	w.must("archive activity early", v.SetClusterSetting(w.within(), "activity-archive-after", "1h"))
	w.disturb()
	for _, h := range w.hosts {
		w.stop(h)
	}
	time.Sleep(25 * time.Hour)
	quorum := w.hosts
	if len(quorum) > 2 {
		quorum = quorum[1:3] // the others learn of the deletions later
	}
	for _, h := range quorum {
		w.restart(h)
	}
	time.Sleep(time.Hour + time.Minute)
	w.heal()
	u := w.office(s)
	c := u.administer("keep faxes for ever", func(ctx context.Context) error { return u.SetRetention(ctx, fax.RetentionChange{Remove: true}) })
	u.administer("release "+held.name, func(ctx context.Context) error { return u.DropRetentionHold(ctx, f.ID) })
	for _, a := range w.arrivals {
		if a != held {
			a.deleted.change(c, "add", false)
		}
	}
	for _, r := range w.requests {
		r.job.change(c, "remove", true) // a job that is held never expires
	}
	w.settle()
	w.checkArchived()
	w.planErasure(s)
}
