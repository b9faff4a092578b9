package sim

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

const (
	somebodysTurn rule = "every open fax is in the inbox of somebody who can act"
	holdersAgree  rule = "a fax is in an inbox exactly if the API shows it as open for somebody who can act"
)

// waitingFor returns the cabinets that may wait for p because of a handover: those of the givers, their
// successors and their departments, and those that wait for the givers.
func (h *handle) waitingFor(p *person) map[*person]bool {
	waiting, colleagues := map[*person]bool{}, []string{p.name}
	for i := 0; i < len(colleagues); i++ {
		for _, g := range h.handovers {
			if g.to.name != colleagues[i] || g.by == admin || waiting[g.by] {
				continue
			}
			waiting[g.by] = true
			for _, heir := range g.by.heirs {
				waiting[heir] = true
			}
			for in := range h.cabinets {
				waiting[in] = waiting[in] || h.view.w.wasMember[membership{in, g.by}]
			}
			colleagues = append(colleagues, g.by.name)
		}
	}
	return waiting
}

// bringBack notes that c, a comment or a failed reply, may return the fax to those who handed it over.
func (h *handle) bringBack(c *write) {
	fromAdmin := func(g gift) bool { return g.by == admin && g.to.name == h.user.person.name }
	if c != nil && slices.ContainsFunc(h.handovers, fromAdmin) {
		h.returnedToAdmin = true
	}
	for in, waits := range h.waitingFor(h.user.person) {
		if waits && in.department {
			h.in(in).change(c, fax.ActionReopen, true)
		} else if waits {
			h.in(in).change(c, "give", true)
		}
	}
}

// inbox returns the received faxes in the inbox of p at a node, by ID.
func (w *world) inbox(p *person, h *host) map[string]fax.Item {
	u, err := w.login(p, h)
	w.must("log in", err)
	items, err := u.SearchFaxes(w.within(), fax.Query{ToDo: true, Drawer: fax.Received})
	w.must("list an inbox", err)
	byID := map[string]fax.Item{}
	for _, item := range items {
		byID[item.Received.ID] = item
	}
	return byID
}

// inboxes returns the IDs of the received faxes that any of the people has in the inbox.
func (w *world) inboxes(h *host, people []*person) map[string]bool {
	listed := map[string]bool{}
	for _, p := range people {
		for id := range w.inbox(p, h) {
			listed[id] = true
		}
	}
	return listed
}

// checkInboxes checks somebodysTurn for the faxes that, by the oracle, nobody has closed.
func (a audit) checkInboxes() {
	listed := a.inboxes(a.admin.host, slices.Collect(maps.Keys(a.shown)))
	for _, f := range a.shown[admin].Received {
		in := a.arrivalOf(&f)
		if in != nil && !in.closed && !listed[f.ID] {
			a.fault(somebodysTurn, "nobody has closed %s, but it is in no inbox", in.name)
		}
	}
	a.checkHolders(a.admin.host, listed)
}

// checkHolders checks holdersAgree at a node. TestModelTasks checks that the right people have each fax.
func (w *world) checkHolders(h *host, listed map[string]bool) {
	u, err := w.login(admin, h)
	w.must("log in", err)
	items, err := u.SearchFaxes(w.within(), fax.Query{All: true, Drawer: fax.Received, Trays: allTrays})
	w.must("list the faxes", err)
	for _, item := range items {
		f, holders := item.Received, item.Received.AllHolders()
		isOpen := f.Abandoned || len(holders) == 0 && f.Tray == fax.TrayOpen ||
			slices.ContainsFunc(holders, func(h fax.Holder) bool { return h.Tray == fax.TrayOpen && !h.Absent })
		if isOpen != listed[f.ID] {
			w.fault(holdersAgree, "at %s, fax %s has the holders %+v; it is in an inbox: %t", h.name, f.ID, holders, listed[f.ID])
		}
	}
}

// TestModelTurns lets people hand over, answer and finish faxes, go on leave, change departments and get
// blocked, on both sides of a partition. They use the client protocol. It checks holdersAgree after each step.
func TestModelTurns(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, layouts[1], nil)
		defer func() {
			w.close()
			if p := recover(); p != nil && p != (abandoned{}) {
				panic(p)
			}
			if len(w.faults) > 0 || !w.commands["RecallFax"] {
				t.Errorf("faults: %v; commands: %v\n%s", w.faults, w.commands, w.result)
			}
		}()
		c, r := newClinic(w), rand.New(rand.NewPCG(storySeed(), 0))
		w.must("block an account", w.office(step{}).BlockAccount(w.within(), "porter"))
		c.answerAcrossPartition()
		actions := []func(*clinic, step){(*clinic).arrive, (*clinic).transfer, (*clinic).nameDeputy}
		actions = append(actions, slices.Repeat([]func(*clinic, step){(*clinic).workOn}, 12)...)
		for range 6 {
			for range 40 {
				pick(actions, r.Int())(c, step{who: r.IntN(120), where: r.IntN(2), which: r.IntN(3), how: r.IntN(1200)})
				c.checkInboxes(clinicStaff)
			}
			c.cutOrMerge()
			c.checkInboxes(clinicStaff)
		}
		for i, name := range clinicStaff {
			w.must("block an account", w.office(step{}).BlockAccount(w.within(), name))
			c.checkInboxes(clinicStaff[i+1:])
		}
	})
}

func (c *clinic) checkInboxes(names []string) {
	people := []*person{admin}
	for _, name := range names {
		people = append(people, c.employed[name])
	}
	for _, h := range c.hosts {
		c.probe(h)
		c.checkHolders(h, c.inboxes(h, people))
	}
}

// workOn lets a person do something with one of the faxes that they see. The node may refuse it.
func (c *clinic) workOn(s step) {
	u := c.sessionOf(pick(clinicStaff, s.who), pick(c.hosts, s.where))
	items, err := u.SearchFaxes(c.within(), fax.Query{Drawer: fax.Received, Limit: 2})
	c.must("list the faxes", err)
	if len(items) > 0 {
		verbs := []string{"hand", "hand", "hand", "answer", "answer", "done", "done", "reopen", "take", "release", "recall", "trash", "junk"}
		u.work(pick(verbs, s.how), pick(items, s.which).Received.ID, pick(clinicStaff, s.how))
	}
}

// work hands a fax to a colleague, answers it or applies a triage action.
func (s *session) work(verb, id, colleague string) {
	s.act(fmt.Sprint(verb, " ", id, " ", colleague), func(ctx context.Context) error {
		switch verb {
		case "hand":
			return s.Assign(ctx, id, []string{colleague})
		case "answer":
			return s.Comment(ctx, id, "Call her today")
		}
		_, err := s.Triage(ctx, fax.Action(verb), []string{id})
		return err
	})
}

// answerAcrossPartition lets a colleague answer on one side of a partition, while the giver marks the fax as
// done on the other. Whichever side is merged, the answer must wait for the giver.
func (c *clinic) answerAcrossPartition() {
	for side := range 2 {
		c.arrive(step{})
		id := c.agreed.charts[len(c.agreed.charts)-1].id
		for _, verb := range []string{"take", "read", "hand", "recall", "hand"} {
			c.sessionOf("clerk", c.hosts[0]).work(verb, id, "locum")
		}
		c.checkInboxes(clinicStaff)
		c.cutOrMerge()
		c.checkInboxes(clinicStaff)
		c.sessionOf("locum", c.hosts[side]).work("answer", id, "")
		c.sessionOf("locum", c.hosts[side]).work("done", id, "")
		c.sessionOf("clerk", c.hosts[1-side]).work("done", id, "")
		answered := func(h *host) {
			item, ok := c.inbox(c.employed["clerk"], h)[id]
			if !ok || item.Turn.Reason != fax.TurnAnswered || !item.Received.Unseen {
				c.fault(somebodysTurn, "at %s, the answer to %s does not wait for the clerk: %+v", h.name, id, item.Turn)
			}
		}
		answered(c.hosts[side])
		c.cutOrMerge()
		c.checkInboxes(clinicStaff)
		for _, h := range c.hosts {
			answered(h)
		}
	}
}
