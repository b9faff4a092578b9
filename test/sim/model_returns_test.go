package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelReturns lets two members and two other people leave, each in another way, with a fax that two
// departments have finished. In random stories, a leaver seldom has such a fax.
func TestModelReturns(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	var story []step
	for i, leave := range []func(*world, step){(*world).block, (*world).offboard, (*world).disable, (*world).replaceAccount} {
		story = append(story,
			step{action: &action{do: (*world).giveFinishedFax}, who: 2 + i},
			step{action: &action{do: leave}, who: 2 + i, how: 1})
	}
	r := play(t, layouts[2], story)
	returned := strings.Count(r.String(), "must return to")
	if len(r.faults) > 0 || returned != 4 {
		t.Errorf("faults: %v; %d returns were checked, want 4\n%s", r.faults, returned, r)
	}
}

// TestModelReturnsToAsker lets somebody leave whom leo, who is in no department, has asked about such a fax.
func TestModelReturnsToAsker(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const kim, leo = 4, 5 // among the possible leavers
	r := play(t, layouts[2], []step{
		{action: &action{do: (*world).giveFinishedFax}, who: leo},
		{action: &action{do: (*world).askLeaver}, who: kim},
		{action: &action{do: (*world).block}, who: kim},
	})
	if len(r.faults) > 0 || !strings.Contains(r.String(), "has returned to leo") {
		t.Errorf("faults: %v; want none, and a return to leo\n%s", r.faults, r)
	}
}

// askLeaver lets the colleague who got a fax last ask a possible leaver about it.
func (w *world) askLeaver(s step) {
	w.settle()
	h, asked := w.findFax(step{}), w.employed[pick(accountNames[6:], s.who)]
	asker := h.view.as(recent(h.handovers, 0).to)
	visit, err := h.view.host.node.Desk().Login(w.within(), fax.Login{Account: asker.person.name, Password: asker.person.password()})
	w.must("log in", err)
	defer visit.Close(true)
	request := fax.TaskRequest{Fax: h.fax.ID, Action: fax.ActionAsk, List: fax.ListVisible, Accounts: []string{asked.name}, Confirm: true}
	c := asker.act(fmt.Sprintf("asks %v about %s", asked, h.name), func(ctx context.Context) error { return visit.Act(ctx, request) })
	h.noteHolder(c, asked)
	h.noteTaskMoved(c)
}

// giveFinishedFax gives a possible leaver a fax that the pharmacy and the wards have finished.
func (w *world) giveFinishedFax(s step) {
	w.receive(step{who: slices.Index(departmentNames, "pharmacy"), which: 1, how: 1})
	w.settle()
	h := w.findFax(step{})
	give := func(name string) {
		to := w.employed[name]
		accounts, departments := names([]*person{to})
		c := h.view.act("gives "+h.name+" to "+name, func(ctx context.Context) error {
			return h.view.AssignTo(ctx, h.fax.ID, accounts, departments)
		})
		h.changeFor(c, "give", to)
	}
	give("wards")
	w.putAway(step{who: 0}) // a member of the wards presses Done
	w.putAway(step{who: 4}) // and one of the pharmacy
	give(pick(accountNames[6:], s.who))
}

// dismiss is administer for a change that blocks, disables, offboards or removes p. It checks that p's open
// faxes return as "When somebody goes" in docs/reference/accounts.md says.
func (s *session) dismiss(p *person, what string, request func(context.Context) error) *write {
	w, before := s.w, s.holdings()
	c := s.administer(what, request)
	after := s.holdings()
	for _, a := range w.arrivals {
		if a.cabinets[p] == nil || a.in(p).states()&open == 0 {
			continue
		}
		_, isListed := before[a][p]
		if !isListed || !a.committed() {
			w.notePossibleReturn(c, a, p)
			continue
		}
		departments := w.returnsTo(before[a], p)
		if len(departments) == 0 {
			continue
		}
		want := maps.Clone(before[a])
		delete(want, p)
		if after[a] != nil && maps.Equal(after[a], want) && s.returnedToAsker(a, p) {
			a.in(p).change(c, "remove", false)
			continue
		}
		w.tell("%s must return to %v", a.name, departments)
		for _, d := range departments {
			want[d] = fax.TrayOpen
			a.noteReturn(c, p, d, false)
		}
		if after[a] != nil && !maps.Equal(after[a], want) {
			w.fault(takesEffect, "after %v has left, the trays of %s are %q, want %q", p, a.name, after[a], want)
		}
	}
	return c
}

// returnedToAsker reports whether a colleague who has sent a to p now holds it as a task that p has returned.
// TestModelTasks checks which asker that must be.
func (s *session) returnedToAsker(a *arrival, p *person) bool {
	w := s.w
	received, _, err := s.list(fax.Query{Drawer: fax.Received})
	w.must("list the faxes", err)
	i := slices.IndexFunc(received, func(f fax.ReceivedFax) bool { return w.arrivalOf(&f) == a })
	visit, err := s.host.node.Desk().Login(w.within(), fax.Login{Account: s.person.name, Password: s.person.password()})
	w.must("log in", err)
	defer visit.Close(true)
	work, err := visit.Work(w.within(), fax.ListVisible, received[i].ID, "")
	w.must("open "+a.name, err)
	for _, t := range work.Tasks {
		sent := func(g gift) bool { return g.to == p && g.by.name == t.Holder }
		if t.Turn.Reason == fax.TurnReturned && t.Turn.By == p.name && slices.ContainsFunc(a.handovers, sent) {
			w.tell("%s has returned to %s", a.name, t.Holder)
			return true
		}
	}
	return false
}

// A holding has the tray of one fax in each cabinet that holds it.
type holding map[*person]fax.Tray

// holdings returns the holders of each fax at the session's node. It omits a fax with a holder who may
// be a removed namesake.
func (s *session) holdings() map[*arrival]holding {
	received, _, err := s.list(fax.Query{Drawer: fax.Received})
	s.w.must("list the faxes", err)
	all := map[*arrival]holding{}
	for _, f := range received {
		trays, ambiguous := holding{}, false
		for _, h := range f.AllHolders() {
			p := s.w.employed[h.Name]
			if p != nil {
				trays[p] = h.Tray
				ambiguous = ambiguous || h.Absent && p.serial > 1
			}
		}
		if !ambiguous {
			all[s.w.arrivalOf(&f)] = trays
		}
	}
	return all
}

// returnsTo returns the departments that get a fax back from p: p's own if any has it, and otherwise all that do.
func (w *world) returnsTo(trays holding, p *person) []*person {
	if trays[p] != fax.TrayOpen {
		return nil
	}
	var own, all []*person
	for _, d := range w.departments() {
		_, holds := trays[d]
		if holds {
			all = append(all, d)
		}
		if holds && w.members[membership{d, p}] {
			own = append(own, d)
		}
	}
	if len(own) > 0 {
		return own
	}
	return all
}

// committed reports whether no change to the holders of a can still be on its way to the quorum.
func (a *arrival) committed() bool {
	writes := slices.Clone(a.deleted.all)
	for _, f := range a.cabinets {
		writes = append(writes, f.all...)
	}
	return !slices.ContainsFunc(writes, func(c *write) bool { return c.shared == 0 })
}

// notePossibleReturn records that c may have returned a fax whose holders at that moment are unknown.
func (w *world) notePossibleReturn(c *write, a *arrival, p *person) {
	for _, d := range w.departments() {
		if a.cabinets[d] != nil {
			a.noteReturn(c, p, d, true)
		}
	}
}

// noteReturn records that c takes the fax from p, and opens it for the department d.
func (a *arrival) noteReturn(c *write, p, d *person, maybe bool) {
	a.in(p).change(c, "remove", maybe)
	a.in(d).change(c, fax.ActionRestore, maybe)
	a.in(d).change(c, fax.ActionReopen, maybe)
}
