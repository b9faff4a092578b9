package sim

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

var (
	clinicStaff = []string{"nurse", "clerk", "chief", "locum"} // chief supervises each department that it joins
	clinicUnits = []string{"psychiatry", "surgery", "billing"}

	sightActions = []func(*clinic, step){(*clinic).arrive, (*clinic).sendFor, (*clinic).reply, (*clinic).takeWork, (*clinic).takeWork,
		(*clinic).give, (*clinic).give, (*clinic).passOn, (*clinic).transfer, (*clinic).transfer, (*clinic).nameDeputy}
)

// A clinic is a world with an exact oracle of who sees each fax. Its first node keeps the quorum.
type clinic struct {
	*world
	agreed  *sights
	apart   *sights         // at the second node while it is cut off, and otherwise nil
	pending []func(*sights) // the changes to apart, which a merge repeats on agreed
}

// TestModelSight lets people change departments, take and pass on faxes and name deputies, on both
// sides of a partition. After each step, everybody must see exactly what the manual says.
func TestModelSight(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for seed := range uint64(3) {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, layouts[1], nil)
			defer func() {
				w.close()
				if p := recover(); p != nil && p != (abandoned{}) {
					panic(p)
				}
				if len(w.faults) > 0 || !w.commands["TransferFax"] || !w.commands["EndLeaves"] {
					t.Errorf("seed %d: faults: %v; commands: %v\n%s", seed, w.faults, w.commands, w.result)
				}
			}()
			c, r := newClinic(w), rand.New(rand.NewPCG(seed, 0))
			for range 6 {
				for range 40 {
					pick(sightActions, r.Int())(c, step{who: r.IntN(120), where: r.IntN(2), which: r.IntN(3), how: r.IntN(120)})
					c.check()
				}
				c.cutOrMerge()
				c.check()
			}
			c.outlastLeave()
			c.readWhileCutOff()
			c.shareFailures()
			c.prepareReply()
		})
	}
}

func newClinic(w *world) *clinic {
	w.create()
	c := &clinic{world: w, agreed: &sights{members: map[[2]string]bool{}, deputies: map[string]string{}}}
	u, ctx := w.office(step{}), w.within()
	w.must("allow similar numbers", u.SetClusterSetting(ctx, "near-numbers", "off"))
	w.must("add an account", u.AddAccount(ctx, "porter", admin.password(), 0)) // keeps every department staffed
	for _, name := range clinicStaff {
		w.must("add an account", u.AddAccount(ctx, name, w.newPerson(name, false).password(), fax.MaySend))
	}
	for i, name := range clinicUnits {
		w.must("add a department", u.AddDepartment(ctx, name, fax.DepartmentEdit{Members: []string{"porter"}}))
		c.transfer(step{who: i, how: i})
		c.transfer(step{who: i + 1, how: i})
	}
	c.arrive(step{})
	c.check()
	return c
}

func (c *clinic) cutOrMerge() {
	if c.apart == nil {
		c.apart = c.agreed.clone()
		c.cutSite(step{where: 1, how: 1})
		return
	}
	c.heal()
	for _, change := range c.pending {
		change(c.agreed)
	}
	c.apart, c.pending = nil, nil
}

// sightsAt returns the state that a node must show.
func (c *clinic) sightsAt(h *host) *sights {
	if c.apart != nil && h != c.hosts[0] {
		return c.apart
	}
	return c.agreed
}

// note applies an acknowledged change to the oracle.
func (c *clinic) note(h *host, change func(*sights)) {
	if change(c.sightsAt(h)); c.sightsAt(h) == c.apart {
		c.pending = append(c.pending, change)
	}
}

// try makes a request, which must succeed exactly if it is allowed.
func (c *clinic) try(u *session, what string, allowed bool, request func(context.Context) error, change func(*sights)) {
	if done := u.act(what, request) != nil; done != allowed {
		c.must("follow the manual", fmt.Errorf("allowed: %v, done: %v", allowed, done))
	} else if done {
		c.note(u.host, change)
	}
}

// check compares everybody's list of faxes at every node with the oracle.
func (c *clinic) check() {
	for _, h := range c.hosts {
		c.probe(h)
		for _, name := range clinicStaff {
			items, err := c.sessionOf(name, h).SearchFaxes(c.within(), fax.Query{Trays: allTrays})
			c.must("list the faxes", err)
			for _, f := range c.sightsAt(h).charts {
				if sees := slices.ContainsFunc(items, func(i fax.Item) bool { return i.Place().ID == f.id }); sees != c.sightsAt(h).maySee(name, f) {
					c.must("follow the manual", fmt.Errorf("at %s, %s sees %+v: %v", h.name, name, *f, sees))
				}
			}
		}
	}
}

// choose returns a recent received fax, and a person who usually sees it.
func (c *clinic) choose(s step) (*session, *sights, *chart) {
	h := pick(c.hosts, s.where)
	o := c.sightsAt(h)
	f := recent(slices.DeleteFunc(slices.Clone(o.charts), func(f *chart) bool { return f.sender != "" }), s.which)
	if !o.maySee(pick(clinicStaff, s.who), f) {
		s.who++
	}
	return c.sessionOf(pick(clinicStaff, s.who), h), o, f
}

func (c *clinic) arrive(s step) {
	h, department := pick(c.hosts, s.where), ""
	f := fax.ReceivedFax{ID: clientlib.NewID(), Node: h.name, At: fax.At(time.Now()), Assigned: []string{pick(clinicStaff, s.who)}}
	if s.which < 2 {
		department = pick(clinicUnits, s.how)
		f.Assigned, f.Departments = nil, []string{department}
	}
	_, err := h.node.Cluster().Propose(c.within(), ledger.Receive{Fax: f})
	c.must("receive a fax", err)
	c.tell("%s receives %s for %v%v", h.name, f.ID, f.Assigned, f.Departments)
	c.note(h, func(o *sights) {
		o.charts = append(o.charts, &chart{id: f.ID, department: department, holders: map[string]bool{}, deputies: map[string]string{}})
		for _, name := range f.Assigned {
			o.give(f.ID, name, false)
		}
	})
}

func (c *clinic) sendFor(s step) {
	u, o, _ := c.choose(s)
	named := pick(slices.Concat(clinicUnits, []string{"", "", fax.Personally}), s.how)
	own := slices.DeleteFunc(slices.Clone(clinicUnits), func(unit string) bool { return !o.isMember(u.person.name, unit) })
	department := named
	if named == "" && len(own) == 1 {
		department = own[0]
	}
	c.submit(u, fax.Order{Department: named}, department, slices.Contains(own, named) || !slices.Contains(clinicUnits, named))
}

func (c *clinic) reply(s step) {
	if u, o, f := c.choose(s); o.maySee(u.person.name, f) {
		c.submit(u, fax.Order{InReplyTo: f.id}, f.department, true)
	}
}

func (c *clinic) submit(u *session, order fax.Order, department string, allowed bool) {
	order.ID, order.Number, order.NotBefore = cmp.Or(order.ID, clientlib.NewID()), "+49401234567", fax.At(time.Now().Add(24*time.Hour))
	c.try(u, fmt.Sprintf("sends %s for %q in reply to %q", order.ID, order.Department, order.InReplyTo), allowed, func(ctx context.Context) error {
		file := c.newPages(1).tiff()
		_, err := u.Submit(ctx, order, bytes.NewReader(file), int64(len(file)), nil)
		return err
	}, func(o *sights) {
		o.charts = append(o.charts, &chart{id: order.ID, sender: u.person.name, department: department})
	})
}

func (c *clinic) takeWork(s step) {
	u, o, f := c.choose(s)
	if name := u.person.name; len(f.holders) == 0 {
		c.try(u, "takes "+f.id, o.isMember(name, f.department), func(ctx context.Context) error {
			results, err := u.Triage(ctx, fax.ActionTake, []string{f.id})
			if err == nil && !results[0].Changed {
				err = fax.Errorf(fax.Conflict, "%s", results[0].Refused)
			}
			return err
		}, func(o *sights) {
			if !o.find(f.id).hasDeputy(name) {
				o.give(f.id, name, true)
			}
		})
	}
}

// give lets a member hand a fax to a colleague, or else the administrator assign it.
func (c *clinic) give(s step) {
	u, o, f := c.choose(s)
	to := pick(clinicStaff, s.how)
	work := o.isMember(u.person.name, f.department) && o.isMember(to, f.department)
	_, holds := f.holders[u.person.name]
	allowed := o.isMember(u.person.name, f.department)
	if to == u.person.name || holds && !work {
		var err error
		u, err = c.login(admin, u.host)
		c.must("log in", err)
		work, allowed = o.isMember(to, f.department), true
	}
	c.try(u, fmt.Sprintf("gives %s to %s", f.id, to), allowed, func(ctx context.Context) error { return u.Assign(ctx, f.id, []string{to}) },
		func(o *sights) { o.handOver(f.id, to, work) })
}

func (c *clinic) passOn(s step) {
	u, o, f := c.choose(s)
	from, to := f.department, pick(clinicUnits, s.how)
	c.try(u, fmt.Sprintf("passes %s on to %s", f.id, to), o.isMember(u.person.name, from) && from != to,
		func(ctx context.Context) error { return u.PassOn(ctx, f.id, "", to) }, func(o *sights) { o.passOn(u.person.name, f.id, from, to) })
}

// transfer lets a person join or leave a department.
func (c *clinic) transfer(s step) {
	u, name, unit := c.office(step{}), pick(clinicStaff, s.who), pick(clinicUnits, s.how)
	edit, joins := fax.DepartmentEdit{Members: []string{name}}, !c.agreed.isMember(name, unit)
	if !joins {
		edit = fax.DepartmentEdit{Out: edit.Members}
	} else if name == "chief" {
		edit = fax.DepartmentEdit{Supervisors: edit.Members}
	}
	u.administer(fmt.Sprintf("%s is in %s: %v", name, unit, joins), func(ctx context.Context) error { return u.EditDepartment(ctx, unit, edit) })
	c.agreed.setMember(name, unit, joins)
}

func (c *clinic) nameDeputy(s step) {
	name, deputy, path := pick(clinicStaff, s.who), pick(clinicStaff, s.how), "/me/deputy/set"
	if deputy == name {
		deputy, path = "", "/me/deputy/end"
	}
	u, day := c.sessionOf(name, c.hosts[0]), func(n int) string { return time.Now().AddDate(0, 0, n).Format(time.DateOnly) }
	c.try(u, fmt.Sprintf("names the deputy %q", deputy), true, func(context.Context) error {
		_, err := u.web(path, url.Values{"deputy": {deputy}, "first": {day(-1)}, "last": {day(1)}})
		return err
	}, func(o *sights) { o.setDeputy(name, deputy) })
}

// outlastLeave lets a leave end during a partition. The browser's shortest, a day, would take too long.
// The deputy also gets a fax from before the leave.
func (c *clinic) outlastLeave() {
	c.nameDeputy(step{})
	c.arrive(step{which: 2})
	time.Sleep(time.Second)
	now := time.Now()
	_, err := c.hosts[0].node.Cluster().Propose(c.within(), ledger.SetDeputy{Account: "nurse", At: fax.At(now),
		Deputy: fax.Deputy{Account: "locum", From: fax.At(now), Until: fax.At(now.Add(30 * time.Second))}})
	c.must("name a deputy", err)
	c.agreed.setDeputy("nurse", "locum")
	c.arrive(step{which: 2})
	c.check()
	c.cutOrMerge()
	time.Sleep(90 * time.Second)
	c.agreed.setDeputy("nurse", "")
	c.apart.setDeputy("nurse", "")
	c.check()
	c.cutOrMerge()
	c.check()
}

// readWhileCutOff shows a fax at a cut-off site. After the merge, the other site must know who saw it.
func (c *clinic) readWhileCutOff() {
	c.cutOrMerge()
	c.check()
	c.arrive(step{where: 1, which: 2})
	id := c.apart.charts[len(c.apart.charts)-1].id
	_, err := c.sessionOf("nurse", c.hosts[1]).web("/received", nil)
	c.must("open the list", err)
	c.cutOrMerge()
	c.check()
	for range 60 {
		history, err := c.sessionOf("nurse", c.hosts[0]).History(c.within(), id)
		c.must("read the history", err)
		if slices.ContainsFunc(history, func(a fax.Activity) bool { return a.Who == "nurse" && a.What == "list" }) {
			return
		}
		time.Sleep(time.Second)
	}
	c.must("record disclosures", fmt.Errorf("the history of %s lacks the list", id))
}

// prepareReply lets the clerk prepare a reply at a cut-off site, which the nurse sends. The clerk can
// open it after the merge, but not after leaving the department.
func (c *clinic) prepareReply() {
	for who, name := range clinicStaff[:2] {
		if !c.agreed.isMember(name, clinicUnits[0]) {
			c.transfer(step{who: who})
		}
	}
	c.arrive(step{})
	c.check()
	original := c.agreed.charts[len(c.agreed.charts)-1]
	c.cutOrMerge()
	c.check()
	clerk := c.sessionOf("clerk", c.hosts[1])
	d := clerk.prepare("")
	d.hand(clerk, "nurse")
	c.submit(c.sessionOf("nurse", c.hosts[1]), fax.Order{ID: d.id, InReplyTo: original.id}, original.department, true)
	c.cutOrMerge()
	for _, member := range []bool{true, false} {
		c.check()
		if _, err := c.sessionOf("clerk", c.hosts[0]).History(c.within(), d.id); (err == nil) != member {
			c.must("follow the manual", fmt.Errorf("the preparer is a member: %v; opening the reply: %v", member, err))
		}
		c.transfer(step{who: 1})
	}
}

// shareFailures lets the nurse's faxes fail or be late, while the locum joins and leaves the department and
// becomes the nurse's deputy. Nobody gains sight of the faxes that only wait.
func (c *clinic) shareFailures() {
	if !c.agreed.isMember("nurse", clinicUnits[0]) {
		c.transfer(step{})
	}
	var tasks []*chart
	for _, department := range []string{clinicUnits[0], ""} {
		named := cmp.Or(department, fax.Personally)
		c.submit(c.sessionOf("nurse", c.hosts[0]), fax.Order{Department: named}, department, true)
		late, err := c.sessionOf("nurse", c.hosts[0]).Job(c.within(), recent(c.agreed.charts, 0).id)
		c.must("read a job", err)
		late.ID, late.NotBefore, late.Submitted = clientlib.NewID(), 0, fax.At(time.Now().Add(-61*time.Minute))
		late.Number = "+49" + c.newRequest(c.employed["nurse"], c.newDocument(1), unreachable).number[1:]
		late.To = late.Number
		c.must("submit a fax an hour ago", c.hosts[0].node.Cluster().Commit(c.within(), ledger.Submit{Job: late, Chosen: true}))
		for _, id := range []string{late.ID, c.failToSend("nurse", named).ID} {
			tasks = append(tasks, &chart{id: id, sender: "nurse", department: department})
		}
	}
	for round := range 4 {
		c.transfer(step{who: 3})
		c.nameDeputy(step{how: pick([]int{0, 3, 3, 0}, round)})
		for _, f := range slices.Concat(c.agreed.charts, tasks) {
			for _, name := range clinicStaff {
				want := c.agreed.maySee(name, f) || slices.Contains(tasks, f) && c.agreed.mayOpenTask(name, f)
				if _, err := c.sessionOf(name, c.hosts[0]).Comments(c.within(), f.id); (err == nil) != want {
					c.must("follow the manual", fmt.Errorf("%s may open %+v: %t, but gets %v", name, *f, want, err))
				}
			}
		}
	}
}
