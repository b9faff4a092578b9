package sim

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// filingTime is the time from the ring until a connected node has filed the fax.
const filingTime = 5 * time.Second

// receive lets a machine call the number of a person or department, present or former.
func (w *world) receive(s step) {
	h := pick(w.up(), s.where)
	to := recent(w.people, s.who)
	if departments := w.departments(); s.how%2 == 1 && len(departments) > 0 {
		to = pick(departments, s.who)
	}
	n := len(w.arrivals) + 1
	a := &arrival{name: fmt.Sprint("fax ", n), caller: fmt.Sprintf("089777%04d", n), to: to, offered: w.newPages(1 + s.how%3),
		cabinets: map[*person]*fact{}, comments: map[string]*fact{}}
	if s.which%2 == 0 {
		w.answerWith(a.offered[0], h, s.how)
	}
	w.probe(h)
	a.call = w.newWrite(nil, h, "the call")
	a.call.sure, a.call.at = true, time.Now().Add(filingTime)
	a.stored = a.call.at
	if rule := w.rules[to]; rule != nil && a.call.follows(rule) {
		a.ruled = rule
	}
	if forward := w.forwards[to]; forward != nil {
		w.allow(forward, a.offered)
	}
	select {
	case h.lines[0].rings <- a:
	case h.lines[1].rings <- a:
	default:
		return // busy
	}
	w.tell("%s for %v rings at %s", a.name, to, h.name)
	w.arrivals, w.documents = append(w.arrivals, a), append(w.documents, &a.document)
	// Whoever sees the fax acts after its arrival, so the call is no concurrent change.
	a.cabinets[admin] = &fact{may: open, all: []*write{a.call}}
	a.cabinets[to] = &fact{may: open, all: []*write{a.call}}
	if !a.call.follows(to.hired) {
		a.cabinets[to].may |= absent
	}
}

// sendInside faxes a document to the number of a department or a colleague, which needs no call.
func (w *world) sendInside(s step) {
	v := w.lookAround(s)
	if v == nil || len(v.departments) == 0 {
		return
	}
	u, to := v.as(pick(v.people, s.who)), v.holders[pick(v.departments, s.how).Name]
	if u == nil {
		return
	}
	if s.which%3 == 2 {
		to = w.employed[pick(accountNames[:2], s.how)]
	}
	pages := w.newPages(1)
	a := &arrival{name: fmt.Sprint("fax ", len(w.arrivals)+1), sentAs: clientlib.NewID(), to: to, offered: pages,
		document: document{pages: pages, stored: time.Now()}, cabinets: map[*person]*fact{}, comments: map[string]*fact{}}
	if forward := w.forwards[to]; forward != nil {
		w.allow(forward, pages)
	}
	a.call = u.act(fmt.Sprintf("sends %s to the number of %v", a.name, to), func(ctx context.Context) error {
		file := pages.tiff()
		_, err := u.Submit(ctx, fax.Order{ID: a.sentAs, Number: to.number, Effort: &fax.Effort{Tries: 1}}, bytes.NewReader(file), int64(len(file)), nil)
		return err
	})
	if a.call == nil {
		return
	}
	w.arrivals, w.documents = append(w.arrivals, a), append(w.documents, &a.document)
	a.cabinets[admin] = &fact{may: open, all: []*write{a.call}}
	a.cabinets[to] = &fact{may: open, all: []*write{a.call}}
}

// readCutOff cuts off the site where somebody works, who must still be able to read their open faxes.
func (w *world) readCutOff(s step) {
	w.settle()
	h := pick(w.hosts, s.where)
	v := w.look(h)
	if v == nil {
		return
	}
	wanted := map[*session][]fax.ReceivedFax{}
	for i := range 4 {
		if u := v.as(pick(v.people, s.who+i)); u != nil {
			wanted[u], _, _ = u.list(fax.Query{Drawer: fax.Received})
		}
	}
	time.Sleep(10 * time.Second)
	w.cutSite(step{where: slices.Index(w.layout, h.site), how: 1})
	for u, faxes := range wanted {
		for _, f := range faxes {
			if a := w.arrivalOf(&f); a != nil && f.Tray == fax.TrayOpen && !a.lost {
				if _, err := u.pages(f.ID); err != nil {
					w.fault(keepsWorking, "%v cannot read %s at %s, where they work: %v", u.person, a.name, h.name, err)
				}
			}
		}
	}
}

// A handle is a received fax as a person is about to act on it.
type handle struct {
	*arrival
	view *view
	fax  fax.ReceivedFax
	user *session // a person who has the fax, or else the administrator
}

func (w *world) findFax(s step) *handle {
	v := w.lookAround(s)
	if v == nil || len(v.received) == 0 {
		return nil
	}
	h := &handle{view: v, fax: recent(v.received, s.which)}
	if h.arrival = w.arrivalOf(&h.fax); h.arrival == nil {
		return nil // checkDisclosure has reported it
	}
	holders := v.holdersOf(&h.fax)
	readers := slices.DeleteFunc(slices.Clone(v.people), func(p *person) bool {
		return !slices.ContainsFunc(append(v.departmentsOf(p), p), func(c *person) bool { return slices.Contains(holders, c) })
	})
	if h.user = v.session; len(readers) > 0 {
		h.user = v.as(pick(readers, s.who))
	}
	if h.user == nil {
		return nil
	}
	return h
}

// names separates the names of accounts from those of departments.
func names(people []*person) (accounts, departments []string) {
	for _, p := range people {
		if p.department {
			departments = append(departments, p.name)
		} else {
			accounts = append(accounts, p.name)
		}
	}
	return accounts, departments
}

// changeFor applies a write to the cabinets of the people whom its request named. If the node
// learned of a namesake meanwhile, the request may have reached either.
func (h *handle) changeFor(c *write, action fax.Action, people ...*person) {
	if c == nil {
		return
	}
	w := h.view.w
	after := w.look(h.view.host)
	h.in(admin).change(c, "give", true) // a change of recipients can reopen the fax in everybody's list
	for _, p := range people {
		same := c.informed && after != nil && after.holders[p.name] == p
		h.in(p).change(c, action, !same)
		if action == "give" && !p.department {
			h.handovers = append(h.handovers, gift{c, p})
		}
		if same && c.sure && action == "give" {
			h.given = append(h.given, gift{c, p})
		}
		for _, namesake := range w.people {
			if !same && namesake.name == p.name && namesake.serial > p.serial {
				h.in(namesake).change(c, action, true)
			}
		}
	}
}

func (w *world) forward(s step) {
	h := w.findFax(s)
	if h == nil {
		return
	}
	all := slices.SortedFunc(maps.Values(h.view.holders), func(a, b *person) int { return a.hired.tick - b.hired.tick })
	to := []*person{pick(all, s.how)}
	if other := pick(all, s.how+s.who); s.how%2 == 0 && other != to[0] {
		to = append(to, other)
	}
	w.lastReceiver = to[0]
	if len(to) == 1 && to[0].department && !h.user.Session().Rights.Has(fax.MayAssign) {
		h.user = h.view.session // the member would pass the fax on; see TestModelSight
	}
	accounts, departments := names(to)
	h.changeFor(h.user.act(fmt.Sprintf("forwards %s to %v", h.name, to), func(ctx context.Context) error {
		return h.user.AssignTo(ctx, h.fax.ID, accounts, departments)
	}), "give", to...)
}

func (w *world) withdraw(s step) {
	h := w.findFax(s)
	if h == nil || len(h.view.holdersOf(&h.fax)) == 0 {
		return
	}
	from := pick(h.view.holdersOf(&h.fax), s.how)
	accounts, departments := names([]*person{from})
	c := h.view.act(fmt.Sprintf("withdraws %s from %v", h.name, from), func(ctx context.Context) error {
		return h.view.Withdraw(ctx, h.fax.ID, accounts, departments)
	})
	h.changeFor(c, "remove", from)
	stays := func(holder fax.Holder) bool {
		return holder.Name != from.name && (holder.Department || holder.Tray == fax.TrayOpen)
	}
	if c == nil || c.informed && slices.ContainsFunc(h.fax.AllHolders(), stays) {
		return
	}
	for p, in := range h.cabinets { // without its last task, an unfinished fax opens again for those who have it
		if p != admin && !p.department && len(in.all) > 0 {
			in.change(c, fax.ActionRestore, true)
			in.change(c, fax.ActionReopen, true)
		}
	}
}

// triage applies a triage action. It returns nil if the action was refused or changed nothing.
func (h *handle) triage(u *session, action fax.Action) *write {
	return u.act(fmt.Sprintf("presses %s on %s", action, h.name), func(ctx context.Context) error {
		results, err := u.Triage(ctx, action, []string{h.fax.ID})
		if err == nil && !results[0].Changed {
			return fax.Errorf(fax.Conflict, "no change. %s", results[0].Refused)
		}
		return err
	})
}

func (w *world) take(s step) {
	if h := w.findFax(s); h != nil && h.user.person != admin {
		c := h.triage(h.user, fax.ActionTake)
		h.in(h.user.person).change(c, "add", false)
		h.in(admin).change(c, "give", true)
	}
}

// putAway closes, reopens, trashes, restores or erases a fax for one person.
func (w *world) putAway(s step) {
	h := w.findFax(s)
	if h == nil || h.user.person == admin {
		return
	}
	p := h.user.person
	action := pick([]fax.Action{fax.ActionDone, fax.ActionTrash, fax.ActionReopen, fax.ActionDone, fax.ActionRestore, fax.ActionTrash, fax.ActionErase}, s.how)
	c := h.triage(h.user, action)
	switch action {
	case fax.ActionErase:
		h.in(p).change(c, "remove", false)
		h.in(admin).change(c, "give", true)
		h.deleted.change(c, "add", true) // if nobody else has it
	case fax.ActionDone, fax.ActionReopen:
		waiting := h.waitingFor(p)
		h.move(c, action, func(in *person) bool { return in == p || w.wasMember[membership{in, p}] || waiting[in] },
			func(in *person) bool {
				return in == p || c.shared != 0 && slices.Contains(h.view.departmentsOf(p), in) && !waiting[in]
			})
	default:
		only := func(in *person) bool { return in == p }
		h.move(c, action, func(in *person) bool { return in == p || in == admin && action == fax.ActionRestore }, only)
	}
}

// putAwayForAll lets the administrator put a fax into everybody's trash, or take it out.
func (w *world) putAwayForAll(s step) {
	h := w.findFax(s)
	if h == nil {
		return
	}
	action, effect := fax.ActionDiscard, fax.ActionTrash
	if h.fax.Tray == fax.TrayTrash && s.how%3 != 0 {
		action, effect = fax.ActionRestore, fax.ActionRestore
	}
	all := func(*person) bool { return true }
	h.move(h.triage(h.view.session, action), effect, all, all)
}

// move applies a triage action to the cabinets that it may affect and that held the fax as its
// author saw it. It has certainly affected those for which must is true.
func (h *handle) move(c *write, action fax.Action, may, must func(*person) bool) {
	if c == nil {
		return
	}
	h.closed = h.closed || action == fax.ActionDone || action == fax.ActionTrash
	seen, later := append(h.view.holdersOf(&h.fax), admin), []*person(nil)
	after := h.view.w.look(h.view.host)
	if after != nil {
		if i := slices.IndexFunc(after.received, func(f fax.ReceivedFax) bool { return f.ID == h.fax.ID }); i >= 0 {
			later = after.holdersOf(&after.received[i])
		}
	}
	for in, f := range h.cabinets {
		switch {
		case !may(in):
		case slices.Contains(seen, in):
			f.change(c, action, !must(in) || !c.informed)
		case !c.informed || after == nil || slices.Contains(later, in):
			f.change(c, action, true)
		}
	}
}

func (w *world) deleteReceived(s step) {
	h := w.findFax(s)
	if h == nil {
		return
	}
	c := h.view.act("deletes "+h.name+" for everybody", func(ctx context.Context) error {
		_, err := h.view.Delete(ctx, h.fax.ID, true)
		return err
	})
	h.arrival.deleted.change(c, "add", false)
}

func (w *world) split(s step) {
	h := w.findFax(s)
	if h == nil || h.fax.Fax.Pages < 2 || h.user.person == admin {
		return
	}
	part := &arrival{name: fmt.Sprint("fax ", len(w.arrivals)+1), id: clientlib.NewID(), to: h.to, offered: h.offered[1:2], rotated: h.rotated,
		document: document{pages: h.offered[1:2], stored: time.Now()}, cabinets: map[*person]*fact{}, comments: map[string]*fact{}}
	part.call = h.user.act(fmt.Sprintf("copies a page of %s to %s", h.name, part.name), func(ctx context.Context) error {
		return h.user.Split(ctx, h.fax.ID, part.id, []int{2})
	})
	if part.call == nil {
		return
	}
	w.arrivals, w.documents = append(w.arrivals, part), append(w.documents, &part.document)
	part.returnedToAdmin = h.returnedToAdmin // an excerpt has the recipients of its original
	for p, f := range h.cabinets {
		if p != admin && len(f.all) == 0 { // never given the fax, though it may list a leaver of the same name
			continue
		}
		inherits := part.call.informed && slices.Contains(h.view.holdersOf(&h.fax), p) && !h.isFormerOutsider(p)
		part.in(p).change(part.call, "add", p != admin && !inherits)
	}
}

// isFormerOutsider reports whether p is a colleague of the user who was sent the fax, is in none of its departments
// and has finished it; an excerpt may have inherited such people. They get a part only as askers of the user, which
// TestModelTasks checks.
func (h *handle) isFormerOutsider(p *person) bool {
	finished := func(holder fax.Holder) bool { return holder.Name == p.name && holder.Tray != fax.TrayOpen }
	hasFax := func(d *person) bool { return slices.Contains(h.view.holdersOf(&h.fax), d) }
	wasSent := h.id != "" || slices.ContainsFunc(h.handovers, func(g gift) bool { return g.to == p })
	isOutsider := !p.department && wasSent && !slices.ContainsFunc(h.view.departmentsOf(p), hasFax)
	return p != h.user.person && isOutsider && slices.ContainsFunc(h.fax.AllHolders(), finished)
}

func (w *world) rotate(s step) {
	if h := w.findFax(s); h != nil {
		h.rotated = true
		h.user.act("turns "+h.name, func(ctx context.Context) error { return h.user.RotatePages(ctx, h.fax.ID, nil, 180) })
	}
}

// faxOn forwards a received fax to a number.
func (w *world) faxOn(s step) {
	h := w.findFax(s)
	if h == nil || h.rotated || h.user.person == admin || h.fax.Status != 0 {
		return
	}
	r := w.newRequest(h.user.person, &h.document, answers)
	h.user.submit(r, "faxes "+h.name, func(ctx context.Context) error {
		_, err := h.user.Resend(ctx, h.fax.ID, fax.Order{ID: clientlib.NewID(), Number: r.number})
		return err
	})
}

// newComment returns the text of a comment that has yet to be written.
func (h *handle) newComment() string {
	text := fmt.Sprintf("Comment%s%04d-on-%s", textMarker, h.view.w.tick, strings.ReplaceAll(h.name, " ", "-"))
	h.comments[text] = &fact{}
	return text
}

func (w *world) comment(s step) {
	if h := w.findFax(s); h != nil {
		text := h.newComment()
		c := h.user.act("comments on "+h.name, func(ctx context.Context) error { return h.user.Comment(ctx, h.fax.ID, text) })
		h.comments[text].change(c, "add", false)
		h.bringBack(c)
	}
}

func (w *world) read(s step) {
	h := w.findFax(s)
	if h == nil {
		return
	}
	h.user.act("reads "+h.name, func(context.Context) error {
		pages, err := h.user.pages(h.fax.ID)
		if err == nil && !slices.Equal(pages, h.offered[:min(len(pages), len(h.offered))]) {
			w.fault(notDisclosed, "%s has the pages %v instead of %v", h.name, pages, h.offered)
		}
		return err
	})
}

// pry lets a person list all that they can see, and try to open a fax by its ID.
func (w *world) pry(s step) {
	h := w.findFax(s)
	if h == nil {
		return
	}
	if u := h.view.as(pick(h.view.people, s.how)); u != nil {
		u.list(fax.Query{})
		if _, err := u.pages(h.fax.ID); err == nil {
			w.checkDisclosure(u, []fax.ReceivedFax{h.fax}, nil)
		}
	}
}
