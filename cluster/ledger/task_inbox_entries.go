package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// inboxList identifies some of the received or the outgoing faxes that are open in a cabinet.
type inboxList struct {
	cabinet string // owner.prefix
	kind    string // refReceived or refJob
	section inboxSection
}

type inboxSection uint8

const (
	dueSection     inboxSection = iota // the cabinet's turn
	teamSection                        // the same, for the jobs of a department that all its members see
	waitingSection                     // with a holder for whom the cabinet waits
)

// whole identifies the lists that differ from l only in their section. They are loaded together.
func (l inboxList) whole() inboxList { return inboxList{cabinet: l.cabinet, kind: l.kind} }

// inboxEntry is a fax in an inboxList. It is never modified.
type inboxEntry struct {
	list        inboxList
	ref         string // "" for a draft that is no reply
	place       fax.Place
	turn        fax.Turn
	drawer      fax.Drawer
	departments []uint64 // their creation indexes
	viewers     []string // see delta.viewers
	group       string   // an inbox has only the newest entry of a group; "" if there can be no other
	draft       *fax.Draft

	labels   []string
	filters  []string // the labels without filed values
	urgent   bool
	aside    bool     // until turn.At
	filing   bool     // the task is with a destination
	holders  []string // account names
	answerer string   // owner.prefix of the member for whom the entry is waiting; see attendance.answerer
	original string   // ref of the fax that this failed reply has reopened
	borrowed bool     // the cabinet does not have the fax; its account holds it as a member or deputy
}

func compareEntries(a, b *inboxEntry) int {
	if a.place != b.place {
		return search.Compare(a.place, b.place)
	}
	return cmp.Compare(a.ref, b.ref)
}

// in returns a copy of e for the task t in a list of the cabinet o.
func (e inboxEntry) in(o owner, section inboxSection, t turnMark) *inboxEntry {
	e.list = inboxList{o.prefix(), e.ref[:1], section}
	e.turn, e.aside, e.place = t.Turn, t.Aside, fax.Place{At: t.Turn.At, ID: e.ref[1:]}
	e.urgent, e.filing = fax.IsUrgent(e.labels), t.Filing != ""
	if t.Owner.isPerson() && !e.filing {
		e.holders = []string{t.Owner.Name}
	}
	return &e
}

// inboxEntries returns an entry for each list that has the fax ref.
func (a attendance) inboxEntries(ref string, dormantBefore fax.Millis) (entries []*inboxEntry) {
	common := inboxEntry{ref: ref, viewers: a.d.viewers(ref)}
	switch f, j := a.d.recordOf(ref); {
	case f != nil && !a.d.dormant(ref, f.At, dormantBefore):
		entries = a.receivedEntries(f, common)
	case j != nil && j.turn() != fax.Turn{} && !a.d.dormant(ref, j.Submitted, dormantBefore):
		entries = a.jobEntries(j, common)
	}
	if len(entries) > 1 {
		for _, e := range entries {
			e.group = cmp.Or(e.group, ref)
		}
	}
	return entries
}

func (a attendance) receivedEntries(f *receivedRecord, common inboxEntry) (entries []*inboxEntry) {
	common.drawer, common.departments, common.labels = fax.Received, f.DepBorn, f.Labels
	common.filters = f.labelsWithoutFields()
	g := a.graphOf(f)
	turns := filter(a.receivedTurns(f), func(t turnMark) bool { return !containsOwner(g.away, t.Owner) })
	due := slices.Clip(turns)
	for _, t := range turns {
		for _, team := range g.turns {
			if team.Filing != "" && g.turn(t.Owner) == nil && f.cameBack(t.Owner, team.Owner) { // t is a copy of that task
				t.Filing = team.Filing
			}
		}
		e := common.in(t.Owner, dueSection, t)
		if member := a.answerer(t); member.isPerson() {
			e.answerer = member.prefix()
		}
		entries = append(entries, e)
		deputy := a.standIn(f, t.Owner)
		listed := func(m turnMark) bool { return m.Owner.is(deputy) && m.Aside == t.Aside && m.Filing == t.Filing }
		if deputy.isPerson() && !f.isDeputy(deputy.Name) && !slices.ContainsFunc(due, listed) {
			entries = append(entries, common.in(deputy, dueSection, t))
			due = append(due, turnMark{Owner: deputy, Aside: t.Aside, Filing: t.Filing})
		}
	}
	if len(f.Assigned) == 0 {
		return entries
	}
	for _, o := range f.recipients() {
		own := filter(f.recipients(), func(person owner) bool {
			return f.actsFor(o, person) && a.canAct(f, o) || a.standIn(f, person).is(o) && a.canAct(f, person)
		})
		askers := filter(own, func(person owner) bool { return !f.isDeputy(person.Name) }) // a leaver may have f again as a deputy
		tasks := filter(g.tasksBelow(askers...), func(t turnMark) bool { return !containsOwner(own, t.Owner) })
		if len(tasks) > 0 {
			e := common.in(o, waitingSection, tasks[0])
			e.holders = namesOf(cabinetsOf(tasks))
			entries = append(entries, e)
		}
	}
	return entries
}

// jobEntries lists j for its holder. Without one, it lists j for its departments, its sender and the sender's
// deputy. If the sender is absent, all who see the job get it.
func (a attendance) jobEntries(j *jobRecord, common inboxEntry) (entries []*inboxEntry) {
	common.drawer, common.departments, common.labels = j.State.Drawer(), j.DepBorn, j.Labels
	common.filters = j.Labels
	if j.State == fax.Queued && j.Order.Large() { // the order is late, not each of its faxes
		common.group = refJob + j.Order.Order
	}
	if a.d.hasReopened(j) {
		common.original = refReceived + j.repliesTo()
	}
	t := a.d.timelineOf(common.ref)
	task := j.mark(t)
	task.Owner = a.holderOfJob(j, t)
	add := func(section inboxSection, cabinets ...owner) {
		for _, o := range cabinets {
			e := common.in(o, section, task)
			e.borrowed = !containsOwner(j.owners(), o)
			entries = append(entries, e)
		}
	}
	if task.Owner.isPerson() {
		add(dueSection, task.Owner)
		add(waitingSection, a.teamsOfJob(j)...)
		return entries
	}
	add(teamSection, a.teamsOfJob(j)...)
	add(dueSection, slices.DeleteFunc(j.owners(), func(o owner) bool { return o.is(j.owner()) == a.absent(j.owner()) })...)
	if deputy := a.deputyForJob(j); deputy.isPerson() {
		add(dueSection, deputy)
	}
	return entries
}
