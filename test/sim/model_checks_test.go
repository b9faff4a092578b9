package sim

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/queue"
)

// drain heals the cluster and waits until no fax is left to send or to deliver.
func (w *world) drain() {
	w.settle()
	drained := func() error {
		u := w.office(step{})
		if u == nil {
			return fmt.Errorf("no node has a quorum")
		}
		jobs, err := u.Jobs(w.within(), fax.JobFilter{Drawer: fax.Pending, All: true})
		if i := slices.IndexFunc(jobs, func(j fax.Job) bool { return j.State != fax.Held }); i >= 0 {
			return fmt.Errorf("the fax to %s is still %v: %s %s", jobs[i].Number, jobs[i].State, jobs[i].Reason, jobs[i].Waits)
		}
		pending, errPending := u.FindDeliveries(w.within(), fax.DeliveryFilter{State: fax.DeliveryPending})
		pending = slices.DeleteFunc(pending, func(d fax.Delivery) bool { return w.pageless[d.Event.Fax] }) // they wait for a backup
		if len(pending) > 0 {
			return fmt.Errorf("a delivery is still pending: %v", pending[0].Target)
		}
		return cmp.Or(err, errPending)
	}
	err := w.retry(40*time.Minute, drained)
	if err != nil && slices.ContainsFunc(w.hosts[0].node.Cluster().Presence().Lines(), func(l fax.LineState) bool { return l.Fault == queue.FaultSuspect }) {
		err = w.retry(3*time.Hour, drained) // only unreachable machines are left, and are tried for a simulated day
	}
	if err != nil {
		w.fault(sentOnce, "40 minutes after healing, %v", err)
	}
	w.heal()
}

// shown is all that a node shows to one person.
type shown struct {
	Received, Own []fax.ReceivedFax
	Jobs          []fax.Job
	Entries       []fax.Entry
	Conflicts     []fax.MergeConflict
}

func (w *world) ask(p *person, h *host) (u *session, a shown) {
	u, err := w.login(p, h)
	w.must(fmt.Sprintf("log in as %v at %s", p, h.name), err)
	var errs [4]error
	a.Received, a.Jobs, errs[0] = u.list(fax.Query{})
	a.Own, _, errs[1] = u.list(fax.Query{Drawer: fax.Received, Own: true})
	a.Entries, errs[2] = u.Entries(w.within(), "", "", 0)
	a.Conflicts, errs[3] = u.Conflicts(w.within())
	w.must(fmt.Sprintf("list the faxes of %v at %s", p, h.name), cmp.Or(errs[:]...))
	return u, a
}

// An audit is the final state, as the people who still work there see it.
type audit struct {
	*world
	admin     *session
	shown     map[*person]shown
	attention []attention.Matter
}

// finish heals the cluster and checks the rules.
func (w *world) finish() {
	w.drain()
	w.checkNoDoubt()
	for i, g := range w.tokens {
		w.checkToken(g, pick(w.hosts, i))
	}
	w.checkReadings()
	w.checkSearch()
	w.checkAnswers()
	w.checkSettings()
	a := audit{world: w, shown: map[*person]shown{}}
	for i, p := range slices.Concat(w.people, []*person{admin}) {
		if p.department || !w.works(p) {
			continue
		}
		hosts := w.hosts
		if p != admin {
			hosts = []*host{pick(hosts, i), pick(hosts, i+1)}
		}
		var first []byte
		for _, h := range hosts {
			a.admin, a.shown[p] = w.ask(p, h)
			text, _ := json.Marshal(a.shown[p]) // these types always marshal
			if first != nil && !bytes.Equal(first, text) {
				w.fault(sameAnswers, "%s and %s show different things to %v: %s", hosts[0].name, h.name, p, difference(first, text))
			}
			first = text
		}
	}
	all := a.shown[admin]
	a.attention = attention.List(fax.At(time.Now()), nil, all.Jobs, all.Received, 4*time.Hour)
	for _, m := range all.Conflicts {
		w.tell("listed as a conflict: %s by %q at %s: %s %v", m.Action, m.Account, m.Node, m.Reason, m.Names)
	}
	for _, r := range w.requests {
		if r.owner != admin {
			a.checkRequest(r)
		}
	}
	a.checkArrivals()
	a.checkInboxes()
	a.checkDeliveries()
	a.checkWebhook()
	a.checkStaffMail()
	a.checkDraftsAndBooks()
	a.checkAlarms()
	if len(all.Conflicts) > 0 {
		w.must("dismiss a conflict", a.admin.DismissConflict(w.within(), all.Conflicts[0].ID))
	}
}

func difference(a, b []byte) string {
	at := 0
	for at < min(len(a), len(b)) && a[at] == b[at] {
		at++
	}
	return fmt.Sprintf("…%.200s… and …%.200s…", a[max(at-100, 0):], b[max(at-100, 0):])
}

// checkDisclosure checks that a person has at some time been given all the faxes that a node shows them.
func (w *world) checkDisclosure(u *session, received []fax.ReceivedFax, jobs []fax.Job) {
	p := u.person
	for _, f := range received {
		a, given := w.arrivalOf(&f), p == admin
		if a == nil {
			w.fault(notDisclosed, "%s shows a fax from %q, which never called", u.host.name, f.Caller)
			continue
		}
		for in, f := range a.cabinets {
			given = given || (in == p || w.wasMember[membership{in, p}]) && len(f.all) > 0
		}
		if !given {
			w.fault(notDisclosed, "%s shows %s to %v", u.host.name, a.name, p)
		}
	}
	for _, j := range jobs {
		inside := slices.ContainsFunc(w.arrivals, func(a *arrival) bool {
			return a.sentAs == j.ID && (a.call.by == p || slices.Contains(a.call.by.heirs, p))
		})
		if r := w.requestTo(j.Number); p != admin && j.Tally == nil && !inside && (r == nil || r.owner != p && !slices.Contains(r.owner.heirs, p)) {
			w.fault(notDisclosed, "%s shows the fax to %s to %v", u.host.name, j.Number, p)
		}
	}
}

// reported reports whether a conflict about one of the faxes is listed for the administrator and,
// if the write's author still works there, for the author.
func (a audit) reported(c *write, ids ...string) bool {
	for _, p := range []*person{admin, c.by} {
		if p != nil && a.works(p) && !slices.ContainsFunc(a.shown[p].Conflicts, func(m fax.MergeConflict) bool {
			return (slices.Contains(ids, m.Fax) || slices.Contains(ids, m.FormerID)) && (c.by == nil || m.Account == c.by.name)
		}) {
			return false
		}
	}
	return true
}

// expect checks that something is in a state that its writes allow, or that one of their authors was told.
func (a audit) expect(r rule, what string, f *fact, is states, ids ...string) {
	if f.states()&is == 0 && !slices.ContainsFunc(f.all, func(c *write) bool { return c.by != nil && a.reported(c, ids...) }) {
		a.fault(r, "%s is %v, but should be %v", what, is, f.states())
	}
}

func present(is bool) states {
	if is {
		return anyState &^ absent
	}
	return absent
}

func (a audit) checkRequest(r *request) {
	lister := r.owner
	if !a.works(lister) || r.disowned {
		lister = admin
	}
	var jobs []fax.Job
	for _, j := range a.shown[lister].Jobs {
		if j.Tally != nil {
			parts, err := a.admin.OrderJobs(a.within(), j.ID)
			a.must("list an order", err)
			jobs = append(jobs, parts...)
		} else {
			jobs = append(jobs, j)
		}
	}
	jobs = slices.DeleteFunc(jobs, func(j fax.Job) bool { return a.requestTo(j.Number) != r })
	if r.job.states()&present(len(jobs) > 0) == 0 && !(len(jobs) == 0 && lister == admin && a.leaverReported(r.owner)) {
		a.fault(sentOnce, "the fax of %v to %s is listed %d times, but should be %v", r.owner, r.number, len(jobs), r.job.states())
	}
	for _, j := range jobs {
		missing := slices.DeleteFunc(slices.Clone(r.doc.pages), func(m mark) bool { return r.arrived[m] > 0 })
		switch {
		case j.State == fax.Done && len(missing) > 0 && (!r.partial || len(missing) > len(r.doc.pages)-j.Fax.Pages):
			a.fault(sentOnce, "the fax to %s is shown as sent, but %d of its pages did not arrive", r.number, len(missing))
		case j.State != fax.Done && j.Reason == "" && !(j.State == fax.Held && r.held) && !(j.State == fax.Cancelled && r.cancelled):
			a.fault(sentOnce, "the fax to %s is %v without a reason", r.number, j.State)
		}
		if pages, err := a.admin.pages(j.ID); !r.doc.lost && (err != nil || !slices.Equal(pages, r.doc.pages[max(len(r.doc.pages)-len(pages), 0):])) {
			a.fault(sentOnce, "the fax to %s opens as %v instead of %v: %v", r.number, pages, r.doc.pages, err)
		}
	}
}

// leaverReported reports whether the administrator has a conflict about an action of p.
func (a audit) leaverReported(p *person) bool {
	return slices.ContainsFunc(a.shown[admin].Conflicts, func(m fax.MergeConflict) bool { return m.Account == p.name })
}

// stateIn returns the states that the listed tray of a fax stands for.
func (a audit) stateIn(list []fax.ReceivedFax, of *arrival) states {
	for _, f := range list {
		if a.arrivalOf(&f) == of {
			return map[fax.Tray]states{fax.TrayOpen: open, fax.TrayDone: done, fax.TrayTrash: trashed | trashedDone}[f.Tray]
		}
	}
	return absent
}

func (a audit) checkArrivals() {
	cabinets := map[*person][]fax.ReceivedFax{}
	for p, s := range a.shown {
		cabinets[p] = s.Own
	}
	cabinets[admin] = a.shown[admin].Received
	for _, d := range a.departments() {
		var err error
		cabinets[d], _, err = a.admin.list(fax.Query{Drawer: fax.Received, Department: d.name})
		a.must("list a department", err)
	}
	for _, in := range a.arrivals {
		copies := slices.DeleteFunc(slices.Clone(cabinets[admin]), func(f fax.ReceivedFax) bool { return a.arrivalOf(&f) != in })
		switch deleted := in.deleted.states(); {
		case len(copies) > 1:
			a.fault(staysOpen, "%s is listed %d times", in.name, len(copies))
		case len(copies) == 1 && deleted == open:
			a.fault(takesEffect, "%s was deleted, but is still listed", in.name)
		case len(copies) == 1:
			a.checkArrival(in, copies[0], cabinets)
		case in.sentAs != "" && slices.ContainsFunc(a.shown[admin].Jobs, func(j fax.Job) bool { return j.ID == in.sentAs && j.State != fax.Done && j.Reason != "" }):
		case deleted == absent && len(in.pages) > 0 && in.call.sure && !in.call.undone:
			a.fault(staysOpen, "%s has vanished", in.name)
		}
	}
}

func (a audit) checkArrival(in *arrival, f fax.ReceivedFax, cabinets map[*person][]fax.ReceivedFax) {
	if pages, err := a.admin.pages(f.ID); !in.lost && (err != nil || !slices.Equal(pages, in.pages)) {
		a.fault(staysOpen, "%s opens as %v instead of %v: %v", in.name, pages, in.pages, err)
	}
	a.checkDescription(in, f)
	hasReader := slices.Contains(f.Assigned, admin.name) && in.returnedToAdmin
	for p, list := range cabinets {
		is := a.stateIn(list, in)
		a.expect(takesEffect, fmt.Sprintf("%s in the cabinet of %v", in.name, p), in.in(p), is, f.ID)
		if p != admin && !p.department {
			may := in.in(p).states()
			for _, d := range a.departments() {
				if a.members[membership{d, p}] {
					may |= a.stateIn(cabinets[d], in)
				}
			}
			seen := a.stateIn(a.shown[p].Received, in)
			if hasReader = hasReader || seen == open; seen != absent && may == absent && is == absent {
				a.fault(notDisclosed, "%v sees %s without having it", p, in.name)
			}
		}
	}
	if !hasReader && !in.closed && !slices.ContainsFunc(a.attention, func(m attention.Matter) bool { return m.Name == f.ID }) {
		a.fault(staysOpen, "%s is open for nobody who works there, and is not under attention; it is assigned to %v %v", in.name, f.Assigned, f.Departments)
	}
	for _, g := range in.given {
		if gone := a.removed[g.to]; gone != nil && !a.exists(g.to) && gone.tick < g.tick && !g.undone && !a.disabled[g.to] && !a.reported(g.write, f.ID) {
			a.fault(takesEffect, "%v gave %s to %v, who had been removed, and was not told", g.by, in.name, g.to)
		}
	}
	comments, err := a.admin.Comments(a.within(), f.ID)
	a.must("list comments", err)
	for text, written := range in.comments {
		n := len(slices.DeleteFunc(slices.Clone(comments), func(c fax.Comment) bool { return c.Text != text }))
		if a.expect(takesEffect, text, written, present(n > 0), f.ID); n > 1 {
			a.fault(takesEffect, "%s is there %d times", text, n)
		}
	}
}

// checkDeliveries checks what rules have mailed, written to the folder and faxed on.
func (a audit) checkDeliveries() {
	filed := map[mark]int{}
	files, _ := filepath.Glob(filepath.Join(a.folder, "*.tif")) // the pattern is valid
	for _, name := range files {
		data, err := os.ReadFile(name)
		a.must("read the folder", err)
		first, err := firstMarkIn(data)
		a.must("read "+name, err)
		filed[first]++
	}
	for _, in := range a.arrivals {
		if in.caller == "" {
			continue
		}
		mailed, first := 0, in.offered[0]
		for address, texts := range a.mails {
			for _, text := range texts {
				if !strings.Contains(text, in.caller[1:]) || strings.HasSuffix(address, staffDomain) {
					continue
				} else if address != mailAddress(in.to) {
					a.fault(notDisclosed, "%s was mailed to %s", in.name, address)
				}
				mailed++
			}
		}
		due := in.ruled != nil && a.rules[in.to] == in.ruled && !in.call.undone && !in.lost && len(in.pages) > 0 && len(in.deleted.all) == 0
		switch forward := a.forwards[in.to]; {
		case forward == nil && filed[first] > 0:
			a.fault(notDisclosed, "%s is in the folder, although no rule said so", in.name)
		case filed[first] > 1, mailed > 1 && a.lastFault.Before(in.call.at.Add(-filingTime)): // only a fault can repeat a mail
			a.fault(takesEffect, "%s was filed %d times and mailed %d times", in.name, filed[first], mailed)
		case due && (filed[first] == 0 || mailed == 0):
			a.fault(takesEffect, "%s was filed %d times and mailed %d times, although a rule asks for both", in.name, filed[first], mailed)
		case due && forward.arrived[first] == 0 && !slices.ContainsFunc(a.shown[admin].Jobs, func(j fax.Job) bool {
			return a.requestTo(j.Number) == forward && j.State != fax.Done && j.Reason != ""
		}):
			a.fault(sentOnce, "%s was not faxed on to %s, and no fax says why", in.name, forward.number)
		}
	}
}

func (a audit) checkDraftsAndBooks() {
	for i, d := range a.drafts {
		if a.works(d.owner) {
			u, err := a.login(d.owner, pick(a.hosts, slices.Index(a.people, d.owner)))
			a.must("log in", err)
			a.expect(takesEffect, fmt.Sprint("draft ", i+1), &d.fact, present(u.openDraft(d.id) != nil), d.id)
		}
	}
	for n, e := range a.entries {
		for p, s := range a.shown {
			i := slices.IndexFunc(s.Entries, func(found fax.Entry) bool { return found.ID == e.id })
			switch name := fmt.Sprint("the entry Practice ", n+1); {
			case p != e.owner && i >= 0:
				a.fault(notDisclosed, "%v has %s of %v", p, name, e.owner)
			case p != e.owner:
			case i >= 0 && (!slices.Contains(e.written, s.Entries[i].Name) || len(s.Entries[i].Numbers) == 0):
				a.fault(takesEffect, "%s is not whole: %q, %v", name, s.Entries[i].Name, s.Entries[i].Numbers)
			default:
				a.expect(takesEffect, name, &e.fact, present(i >= 0))
			}
		}
	}
}

const tasksRecover rule = "no housekeeping task keeps failing in a healed cluster"

// checkAlarms checks that no node has stopped, has found that its state differs from another's, or
// has a failing task.
func (a audit) checkAlarms() {
	for _, h := range a.hosts {
		if err := h.node.Err(); err != nil {
			a.fault(sameAnswers, "%s has failed: %v", h.name, err)
		}
	}
	alarms, err := a.admin.Alarms(a.within())
	a.must("list the alarms", err)
	for _, alarm := range alarms {
		if alarm.Kind == fax.AlarmLedger {
			a.fault(sameAnswers, "alarm: %s", alarm.Text)
		}
	}
	if err := a.retry(15*time.Minute, func() error { // an alarm that has returned ends after ten minutes
		alarms, err := a.admin.Alarms(a.within())
		for _, alarm := range alarms {
			if alarm.Active() && alarm.Kind == fax.AlarmHousekeeping {
				return errors.New(alarm.Text)
			}
		}
		return err
	}); err != nil {
		a.fault(tasksRecover, "%v", err)
	}
}
