package sim

import (
	"context"
	"fmt"
	"maps"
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

// carePeriods are the retention periods in days, by department. "" is the cluster.
var carePeriods = map[string]int{"": 90, "psychiatry": 3650, "surgery": 400, "billing": 30}

// care is a world with an oracle of retention and cover. It follows docs/operate/retention.md and
// "When somebody goes" in docs/reference/accounts.md. Nobody finishes a fax.
type care struct {
	*world
	members  map[[2]string]bool // by person and department
	blocked  map[string]bool
	away     map[string]bool
	faxes    []*caredFax
	detached bool // the second node is cut off
}

type caredFax struct {
	id, person, department string // person is set for a personal fax
	days                   int
	unmerged               bool
}

// TestModelCare lets people move, leave, fall ill and return, while faxes arrive on both sides of a
// partition. No fax may expire early, and each must wait for somebody who can act.
func TestModelCare(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	actions := []func(*care, step){(*care).arrive, (*care).arrive, (*care).move, (*care).move, (*care).work, (*care).depart, (*care).fallIll}
	for i, l := range []layout{layouts[1], layouts[3]} {
		seed := storySeed() + uint64(i)
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, l, nil)
			defer func() {
				w.close()
				if p := recover(); p != nil && p != (abandoned{}) {
					panic(p)
				}
				if len(w.faults) > 0 {
					t.Errorf("layout %v, seed %d: faults: %v\n%s", l, seed, w.faults, w.result)
				}
			}()
			c, r := newCare(w), rand.New(rand.NewPCG(seed, 0))
			for range 4 {
				for range 30 {
					time.Sleep(time.Second) // orders the steps by their times
					pick(actions, r.Int())(c, step{who: r.IntN(120), where: r.IntN(2), which: r.IntN(3), how: r.IntN(120)})
					c.checkCover()
				}
				c.cutOrMerge()
				c.checkCover()
			}
			c.checkRetention()
		})
	}
}

func newCare(w *world) *care {
	w.create()
	c := &care{world: w, members: map[[2]string]bool{}, blocked: map[string]bool{}, away: map[string]bool{}}
	u, ctx := w.office(step{}), w.within()
	for _, name := range clinicStaff {
		w.must("add an account", u.AddAccount(ctx, name, w.newPerson(name, false).password(), fax.MaySend))
	}
	for i, name := range clinicUnits {
		w.must("add a department", u.AddDepartment(ctx, name, fax.DepartmentEdit{}))
		c.move(step{who: i, how: i})
	}
	for name, days := range carePeriods {
		w.must("set a period", u.SetRetention(ctx, fax.RetentionChange{Department: name, Days: days}))
	}
	return c
}

func (c *care) cutOrMerge() {
	c.detached = !c.detached
	if c.detached {
		c.cutSite(step{where: 1, how: 1})
		c.probe(c.hosts[1])
		return
	}
	c.heal()
	for _, f := range c.faxes {
		f.unmerged = false
	}
}

// lengthen gives each personal fax the periods of its person's departments.
func (c *care) lengthen() {
	for _, f := range c.faxes {
		for _, unit := range clinicUnits {
			if c.members[[2]string{f.person, unit}] {
				f.days = max(f.days, carePeriods[unit])
			}
		}
	}
}

func (c *care) arrive(s step) {
	h, f := pick(c.hosts, s.where), &caredFax{id: clientlib.NewID()}
	received := fax.ReceivedFax{ID: f.id, Node: h.name, At: fax.At(time.Now())}
	if s.which == 0 {
		f.department = pick(clinicUnits, s.how)
		received.Departments = []string{f.department}
	} else {
		f.person = pick(clinicStaff, s.who)
		received.Assigned = []string{f.person}
	}
	f.days, f.unmerged = carePeriods[f.department], c.detached && h != c.hosts[0]
	_, err := h.node.Cluster().Propose(c.within(), ledger.Receive{Fax: received})
	c.must("receive a fax", err)
	c.tell("%s receives %+v", h.name, *f)
	c.faxes = append(c.faxes, f)
	c.lengthen()
}

func (c *care) move(s step) {
	u, key := c.office(step{}), [2]string{pick(clinicStaff, s.who), pick(clinicUnits, s.how)}
	edit := fax.DepartmentEdit{Members: key[:1]}
	if c.members[key] {
		edit = fax.DepartmentEdit{Out: key[:1]}
	}
	c.members[key] = !c.members[key]
	u.administer(fmt.Sprint(key, c.members[key]), func(ctx context.Context) error { return u.EditDepartment(ctx, key[1], edit) })
	c.lengthen()
}

// work lets a person take all faxes of their departments that are free.
func (c *care) work(s step) {
	name := pick(clinicStaff, s.who)
	for _, f := range c.faxes {
		if c.members[[2]string{name, f.department}] && !f.unmerged && !c.blocked[name] && !c.away[name] {
			_, err := c.sessionOf(name, c.hosts[0]).Triage(c.within(), fax.ActionTake, []string{f.id})
			c.must("take a fax", err)
		}
	}
}

// depart blocks or offboards a person, or lets a blocked one return.
func (c *care) depart(s step) {
	u, name, successor := c.office(step{}), pick(clinicStaff, s.who), pick(clinicStaff, s.how)
	c.blocked[name] = !c.blocked[name]
	c.tell("%s is blocked: %v", name, c.blocked[name])
	switch {
	case !c.blocked[name]:
		c.must("unblock", u.UnblockAccount(c.within(), name))
	case s.which == 0 || c.blocked[successor]:
		c.must("block", u.BlockAccount(c.within(), name))
	default:
		c.tell("the successor is %s", successor)
		_, err := u.Offboard(c.within(), name, fax.Offboarding{Successor: successor})
		c.must("offboard", err)
		maps.DeleteFunc(c.members, func(key [2]string, _ bool) bool { return key[0] == name })
		for _, f := range c.faxes {
			if f.person == name && !f.unmerged {
				f.person = successor
			}
		}
		c.lengthen()
	}
}

// fallIll lets the administrator name a person's deputy, or end the absence.
func (c *care) fallIll(s step) {
	name, deputy := pick(clinicStaff, s.who), pick(clinicStaff, s.how)
	c.away[name] = name != deputy && !c.blocked[deputy] && s.which > 0
	path, day := "/admin/person/no-deputy", func(n int) string { return time.Now().AddDate(0, 0, n).Format(time.DateOnly) }
	if c.away[name] {
		path = "/admin/person/deputy"
	}
	c.tell("%s is away: %v, with the deputy %s", name, c.away[name], deputy)
	_, err := c.office(step{}).web(path, url.Values{"name": {name}, "deputy": {deputy}, "first": {day(-1)}, "last": {day(2)}})
	c.must("name a deputy", err)
}

// checkCover requires each fax to be in the inbox of somebody who is there, or of an absent person about whom
// the administrators have an alarm. A department whose members are all away counts as there.
func (c *care) checkCover() {
	h, cared := c.hosts[0], map[string][]string{}
	c.probe(h)
	for _, name := range append([]string{admin.name}, clinicStaff...) {
		if c.blocked[name] {
			continue
		}
		u := c.office(step{})
		if name != admin.name {
			u = c.sessionOf(name, h)
		}
		items, err := u.SearchFaxes(c.within(), fax.Query{ToDo: true, Limit: 200})
		c.must("list the inbox", err)
		for _, item := range items {
			cared[item.Place().ID] = append(cared[item.Place().ID], name)
		}
	}
	for _, f := range c.faxes {
		there := func(name string) bool { return !c.away[name] }
		if !f.unmerged && !slices.ContainsFunc(cared[f.id], there) && !c.alarmed(f) {
			c.must("follow the manual", fmt.Errorf("%+v waits only for %v", *f, cared[f.id]))
		}
	}
}

// alarmed waits for the alarm that nobody covers the person or the department that has f.
func (c *care) alarmed(f *caredFax) bool {
	subject := "deputy/" + f.person
	if f.department != "" {
		subject = "away/" + f.department
	}
	for range 120 {
		alarms, err := c.hosts[0].node.Cluster().Ledger().ActiveAlarms()
		c.must("list the alarms", err)
		if slices.ContainsFunc(alarms, func(a fax.Alarm) bool { return a.Subject == subject }) {
			return true
		}
		time.Sleep(time.Second)
	}
	return false
}

// checkRetention asks for the deletion of every fax on the day before its period ends. All must stay, and
// must go once the longest period has ended.
func (c *care) checkRetention() {
	cluster := c.hosts[0].node.Cluster()
	for _, f := range c.faxes {
		for _, days := range []int{f.days - 1, carePeriods["psychiatry"] + 1} {
			c.must("purge", cluster.Commit(c.within(), ledger.Purge{Received: []string{f.id}, At: fax.At(time.Now().AddDate(0, 0, days))}))
			if kept, err := cluster.Ledger().HasFax(f.id); kept != (days < f.days) {
				c.must("follow the manual", fmt.Errorf("after %d days, %+v is kept: %v, %v", days, *f, kept, err))
			}
		}
	}
}
