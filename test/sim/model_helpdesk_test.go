package sim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelHelpdesk lets the helpdesk of surgery try everything at random, while people move and
// sites are cut off. It must gain no right, membership or fax, and change nobody beyond its reach.
func TestModelHelpdesk(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, layouts[1], nil)
		defer func() {
			w.close()
			if p := recover(); p != nil && p != (abandoned{}) {
				panic(p)
			}
			if len(w.faults) > 0 || !w.commands["AddMember"] || !w.commands["SetPassword"] || !w.commands["Offboard"] {
				t.Errorf("faults: %v; commands: %v\n%s", w.faults, w.commands, w.result)
			}
		}()
		c, r := newClinic(w), rand.New(rand.NewPCG(1, 0))
		u := w.office(step{})
		w.must("appoint a helpdesk", cmp.Or(u.AddAccount(w.within(), "support", w.newPerson("support", false).password(), fax.MaySend),
			u.SetHelpdesk(w.within(), "support", []string{"surgery"})))
		for range 4 {
			for range 60 {
				s := step{who: r.IntN(120), where: r.IntN(2), which: r.IntN(3), how: r.IntN(120)}
				pick([]func(step){c.arrive, c.transfer}, r.Int())(s)
				c.tryHelpdesk(pick(c.hosts, s.where), r)
			}
			c.cutOrMerge()
		}
	})
}

// tryHelpdesk makes one request, and compares its result with "Helpdesks" in docs/reference/rights.md.
func (c *clinic) tryHelpdesk(h *host, r *rand.Rand) {
	c.probe(h)
	u, ctx, o := c.sessionOf("support", h), c.within(), c.agreed
	everybody := slices.Concat(clinicStaff, []string{"support", admin.name})
	name, other, unit := pick(everybody, r.Int()), pick(everybody, r.Int()), pick(clinicUnits, r.Int())
	managed := o.isMember(name, "surgery") && !o.isMember(name, "psychiatry") && !o.isMember(name, "billing") && name != "chief"
	rights := pick([]fax.Rights{fax.MaySend, 1 << r.IntN(12)}, r.Int())
	var err error
	allowed, action := false, r.IntN(8)
	switch action {
	case 0:
		err = u.AddPerson(ctx, fax.NewAccount{Name: fmt.Sprint("new", r.Int()), Password: admin.password(), Rights: rights, Departments: []string{unit}})
		allowed = rights == fax.MaySend && unit == "surgery"
	case 1, 2:
		allowed, err = managed, u.ResetPassword(ctx, name, admin.password(), false)
	case 3:
		allowed, err = managed, u.BlockAccount(ctx, name)
	case 4, 5, 6:
		other = pick([]string{other, "porter"}, r.Int())
		allowed = managed && other != name && (other == "porter" || o.isMember(other, "surgery"))
		if _, err = u.Offboard(ctx, name, fax.Offboarding{Successor: other}); err == nil {
			o.setMember(name, "surgery", false)
		}
	default:
		err = pick([]error{u.SetRights(ctx, name, rights), u.SetGroups(ctx, name, []string{"administrator"}), u.SetHelpdesk(ctx, name, clinicUnits),
			u.EditDepartment(ctx, unit, fax.DepartmentEdit{Members: []string{name}})}, r.Int())
	}
	if allowed = allowed && c.sightsAt(h) == o; allowed != (err == nil) {
		c.must("follow the manual", fmt.Errorf("action %d on %s at %s: allowed: %v, result: %v", action, name, h.name, allowed, err))
	}
	if allowed && managed {
		c.must("let the person return", c.office(step{}).UnblockAccount(c.within(), name))
	}
	me, accountErr := u.OwnAccount(c.within())
	in, departmentErr := u.Departments(c.within())
	faxes, err := u.SearchFaxes(c.within(), fax.Query{Trays: allTrays})
	c.must("examine the helpdesk", cmp.Or(accountErr, departmentErr, err))
	if me.Rights != fax.MaySend|fax.MayHelpdesk || !slices.Equal(me.Helpdesk, []string{"surgery"}) || len(in)+len(faxes) > 0 {
		c.must("keep the helpdesk within its rights", fmt.Errorf("it is %+v, in %v, and sees %d faxes", me, in, len(faxes)))
	}
}
