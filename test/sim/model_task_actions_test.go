package sim

import (
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// actOnTask lets a person press Take, Ask, Hand over or Done, as in the web client, so that tasks meet crashes, restores
// and retention. The oracle does not predict whose turn it is afterwards, as that of TestModelTasks does. It
// requires somebodysTurn until a Done has ended a task.
func (w *world) actOnTask(s step) {
	find, finishes := w.findFax, s.how%2 == 1
	if finishes {
		find = w.findHanded
	}
	h := find(s)
	if h == nil {
		return
	}
	p := h.user.person
	visit, err := h.view.host.node.Desk().Login(w.within(), fax.Login{Account: p.name, Password: p.password()})
	if err != nil {
		w.tell("%v cannot log in at %s: %v", p, h.view.host.name, err)
		return
	}
	defer visit.Close(true)
	work, err := visit.Work(w.within(), fax.ListVisible, h.fax.ID, "")
	if err != nil {
		w.tell("%v cannot open %s at %s: %v", p, h.name, h.view.host.name, err)
		return
	}

	r := fax.TaskRequest{Fax: h.fax.ID, Action: fax.ActionSend, List: fax.ListVisible, Version: work.Version, Confirm: true}
	switch {
	case finishes && work.Can(fax.ActionDone):
		r.Action = fax.ActionDone
	case s.how%4 == 0 && work.Can(fax.ActionTake) && p != admin:
		r.Action = fax.ActionTake
	}
	what, receiver := fmt.Sprintf("presses %s on the task of %s", r.Action, h.name), p
	if r.Action == fax.ActionSend {
		receiver = pick(h.view.people, s.who+s.how)
		r.Action, r.Accounts = pick([]fax.Action{fax.ActionSend, fax.ActionAsk, fax.ActionHandOver}, s.who/3+s.how/4), []string{receiver.name}
		what = fmt.Sprintf("presses %s %v on the task of %s", r.Action, receiver, h.name)
	}
	if s.who%3 != 0 {
		what, r.Text = what+" with a comment", h.newComment()
	}
	c := h.user.act(what, func(ctx context.Context) error { return visit.Act(ctx, r) })
	if c == nil {
		return
	}

	if r.Text != "" {
		h.comments[r.Text].change(c, "add", false)
	}
	if r.Action == fax.ActionDone {
		h.closed = h.closed || !work.DoneReturns && (r.Text == "" || !h.isAsked(work))
	} else {
		h.noteHolder(c, receiver)
	}
	h.noteTaskMoved(c)
	if c.sure && c.informed && !h.closed && len(h.deleted.all) == 0 {
		h.checkTurn()
	}
}

// checkTurn checks somebodysTurn at once, because a later step might return a lost task before the story ends.
// It checks nothing if the node fails to respond.
func (h *handle) checkTurn() {
	w := h.view.w
	isFax := func(item fax.Item) bool { return item.Received.ID == h.fax.ID }
	for _, p := range slices.Concat([]*person{admin}, h.view.people) {
		u, err := w.login(p, h.view.host)
		if fax.KindOf(err) == fax.BadLogin { // the account is blocked
			continue
		}
		if err != nil {
			return
		}
		inbox, err := u.SearchFaxes(w.within(), fax.Query{ToDo: true, Drawer: fax.Received})
		if err != nil || slices.ContainsFunc(inbox, isFax) {
			return
		}
	}
	w.fault(somebodysTurn, "nobody has closed %s, but it is in no inbox at %s", h.name, h.view.host.name)
}

// findHanded is like findFax, but prefers the newest fax that was handed over and that nobody has closed, and the
// colleague who got it last. By chance alone, hardly any question would be answered.
func (w *world) findHanded(s step) *handle {
	v := w.lookAround(s)
	if v == nil {
		return nil
	}
	for _, f := range slices.Backward(v.received) {
		a := w.arrivalOf(&f)
		if a == nil || a.closed || len(a.handovers) == 0 {
			continue
		}
		colleague := recent(a.handovers, 0).to
		if !slices.Contains(v.holdersOf(&f), colleague) {
			continue
		}
		u := v.as(colleague)
		if u != nil {
			return &handle{arrival: a, view: v, fax: f, user: u}
		}
	}
	return w.findFax(s)
}

// isAsked reports whether somebody waits for one of the user's tasks, so that a comment is an answer.
// Nobody waits if the asker lacks the fax, and its departments have lost it or were removed.
func (h *handle) isAsked(work fax.Work) bool {
	isTeam := func(holder fax.Holder) bool {
		remains := func(d *person) bool { return d.name == holder.Name && len(h.in(d).all) > 0 }
		return holder.Department && (!holder.Absent || slices.ContainsFunc(h.view.w.departments(), remains))
	}
	waits := func(asker string) bool {
		return slices.ContainsFunc(h.fax.AllHolders(), isTeam) || asker == admin.name || fax.Names(h.fax.Assigned, asker)
	}
	return slices.ContainsFunc(work.Tasks, func(t fax.Task) bool { return t.Mine && !t.HandedOver && slices.ContainsFunc(t.Askers, waits) })
}

// noteHolder records that c may have assigned the fax to p, or to a namesake of whom the node learned meanwhile.
// A task that is sent to its asker may go to the asker's department instead.
func (h *handle) noteHolder(c *write, p *person) {
	for _, namesake := range h.view.w.people {
		if namesake.name == p.name && namesake.serial >= p.serial {
			h.in(namesake).change(c, "give", true)
		}
	}
	if p != c.by {
		h.handovers = append(h.handovers, gift{c, p})
	}
}

// noteTaskMoved records that c may have opened or closed the fax in any cabinet that has had it.
func (h *handle) noteTaskMoved(c *write) {
	for _, f := range h.cabinets {
		for _, action := range []fax.Action{fax.ActionRestore, fax.ActionReopen, fax.ActionDone} {
			if len(f.all) > 0 {
				f.change(c, action, true)
			}
		}
	}
	if slices.ContainsFunc(h.handovers, func(g gift) bool { return g.by == admin && g.write != c }) {
		h.returnedToAdmin = true
	}
}
