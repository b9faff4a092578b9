package sim

import (
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// leave lets a person leave in one of three ways.
func (w *world) leave(s step) {
	[]func(step){w.disable, w.offboard, w.block, w.offboard}[s.how%4](s)
}

func (w *world) block(s step) {
	u, p := w.office(s), w.employed[pick(accountNames[6:], s.who)]
	if u == nil || p == nil || w.disabled[p] {
		return
	}
	w.disabled[p] = true
	w.removed[p] = u.dismiss(p, fmt.Sprint("block the account ", p), func(ctx context.Context) error { return u.BlockAccount(ctx, p.name) })
}

// offboard gives the faxes of a person to a successor, or ends them. It prefers a person who has
// faxes. The person's number always loses its route.
func (w *world) offboard(s step) {
	u, heir := w.office(s), w.employed[pick(accountNames[:2], s.which)]
	if u == nil {
		return
	}
	var p *person
	for i := range accountNames[6:] {
		if other := w.employed[pick(accountNames[6:], s.who+i)]; other != nil && (p == nil || u.faxesOf(other) > u.faxesOf(p)) {
			p = other
		}
	}
	v := w.look(u.host)
	if p == nil || v == nil {
		return
	}
	plan, what := fax.Offboarding{End: []fax.ReferenceKind{fax.RefRoutes}}, fmt.Sprint("offboard ", p)
	if s.how%3 > 0 {
		plan.Successor, what = heir.name, fmt.Sprint(what, " to ", heir)
		p.heirs = append(p.heirs, heir)
	}
	var before []fax.ReferenceList
	c := u.dismiss(p, what, func(ctx context.Context) (err error) {
		before, err = u.Offboard(ctx, p.name, plan)
		return err
	})
	if !w.disabled[p] {
		w.disabled[p], w.removed[p] = true, c
	}
	for _, d := range w.departments() {
		delete(w.members, membership{d, p})
		w.noteLeft(c, d, p)
	}
	for _, a := range w.arrivals {
		i := slices.IndexFunc(v.received, func(f fax.ReceivedFax) bool { return w.arrivalOf(&f) == a })
		listed := i >= 0 && len(before) > 0 && slices.Contains(before[0].Items, fax.Reference{Name: v.received[i].ID})
		if !listed && (a.cabinets[p] == nil || a.in(p).states()&open == 0) {
			continue
		}
		a.in(p).change(c, "remove", !listed)
		a.in(admin).change(c, "give", true)
		if plan.Successor != "" {
			a.in(heir).change(c, "give", !listed)
			continue
		}
		for other, in := range a.cabinets { // the fax is open again if nobody else has it open
			if other != p && in.states() != absent {
				in.change(c, fax.ActionRestore, true)
				in.change(c, fax.ActionReopen, true)
			}
		}
	}
	left, err := u.References(w.within(), p.name)
	w.must("list the references", err)
	for _, list := range left {
		if list.Kind == fax.RefScheduled && !slices.ContainsFunc(list.Items, func(ref fax.Reference) bool { return ref.Departments == "" }) {
			continue // only a member inherits a department's fax
		}
		if list.Kind != fax.RefReceived && (list.Kind != fax.RefScheduled || plan.Successor != "") { // calls may be in progress
			w.fault(takesEffect, "after offboarding, %v still has %v", p, list)
		}
	}
}

// faxesOf returns the number of open and pending faxes of p.
func (s *session) faxesOf(p *person) (n int) {
	lists, err := s.References(s.w.within(), p.name)
	s.w.must("list the references", err)
	for _, list := range lists {
		if list.Kind == fax.RefReceived || list.Kind == fax.RefScheduled {
			n += list.Count
		}
	}
	return n
}
