package ledger

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// DueReminders returns the entries for Remind that would have an effect. A task that has not moved since
// cutoff can be pressing. A cutoff of 0 ends all reminders.
func (l *Ledger) DueReminders(ctx context.Context, cutoff, now fax.Millis) (due []Overdue, err error) {
	accounts, err := l.Accounts()
	var refs []string
	if err == nil && cutoff != 0 {
		refs, err = l.openFaxes(ctx, accounts, now)
	}
	if err != nil {
		return nil, err
	}
	tally := overdueTally{cutoff: cutoff, now: now, byAccount: map[string]Overdue{}}
	for batch := range slices.Chunk(refs, MaxList) {
		err := inspect(l.view, func(d *delta) {
			a := d.attendance()
			for _, ref := range batch {
				tally.add(a, ref)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	err = inspect(l.view, func(d *delta) {
		for _, a := range accounts {
			o := tally.byAccount[a.Name]
			o.Account = a.Name
			r, _ := d.reminderOf(a.Name)
			if o.Counts != r.Last.Counts || o.Newest != r.Last.Newest || r.summaryDue(o, now) {
				due = append(due, o)
			}
		}
	})
	return due, err
}

// openFaxes returns the location.ref of all faxes that may be in an inbox, without loading them into the inboxIndex.
func (l *Ledger) openFaxes(ctx context.Context, accounts []fax.Account, now fax.Millis) (refs []string, err error) {
	lists := []inboxList{{cabinet: owner{}.prefix(), kind: refJob}, {cabinet: owner{}.prefix(), kind: refReceived}}
	for _, a := range accounts {
		lists = append(lists, inboxList{cabinet: owner{a.Name, a.Born}.prefix(), kind: refReceived})
	}
	var dormantBefore fax.Millis
	err = l.view(func(st state) error {
		dormantBefore = newDelta(st, 0).dormantBefore(now)
		return each(st, inDepartments, "", func(r departmentRecord) bool {
			lists = append(lists, inboxList{cabinet: r.owner().prefix(), kind: refReceived})
			return true
		})
	})
	if err == nil {
		err = l.withIndex(ctx, nil, dormantBefore, func(*inboxIndex) {}) // updates the limits that inboxCandidates applies
	}
	for i := 0; i < len(lists) && err == nil; i++ {
		var found []string
		l.inboxes.mu.Lock()
		found, err = l.inboxCandidates(ctx, lists[i])
		l.inboxes.mu.Unlock()
		refs = append(refs, found...)
	}
	slices.Sort(refs)
	return slices.Compact(refs), err
}

// overdueTally counts faxes for reminders.
type overdueTally struct {
	cutoff, now fax.Millis
	byAccount   map[string]Overdue
}

// add counts the fax ref, once for each account that one of its tasks concerns.
func (x overdueTally) add(a attendance, ref string) {
	var tasks []fax.Task
	var urgent, unread bool
	viewRight := fax.MaySeeReceived
	switch f, j := a.d.recordOf(ref); {
	case f != nil:
		tasks, urgent, unread = taskView{taskGraph: a.graphOf(f)}.tasks(x.now), fax.IsUrgent(f.Labels), a.d.awaitsReader(f)
	case j != nil && !a.d.hasReopened(j): // otherwise its original is counted
		tasks, viewRight = a.jobWork(j, a.d.timelineOf(ref), owner{}, x.now).Tasks, fax.MaySeeAll
	}
	older, pressing := map[string]bool{}, map[string]fax.Millis{}
	for _, t := range filter(tasks, func(t fax.Task) bool { return t.Until == 0 }) {
		routine := !urgent && (t.Destination != "" || t.Turn.Reason == fax.TurnReceived || t.Turn.Reason == fax.TurnHanded)
		supervisors, others := a.remindedOf(t, viewRight)
		for i, name := range slices.Concat(supervisors, others) {
			older[name] = older[name] || t.Turn.At < x.now-retentionDay
			if t.Turn.At < x.cutoff && (!routine || unread && i < len(supervisors)) {
				pressing[name] = max(pressing[name], t.Turn.At)
			}
		}
	}
	for name, isOlder := range older {
		o := x.byAccount[name]
		if isOlder {
			o.Counts.Older++
		}
		if since, ok := pressing[name]; ok {
			o.Counts.Pressing++
			o.Newest = max(o.Newest, since)
		}
		x.byAccount[name] = o
	}
}

// remindedOf returns the accounts to remind of a task. The others are its holder, the deputy, and the members
// of a home whose supervisors are all away. Administrators with viewRight supervise unassigned work.
func (a attendance) remindedOf(t fax.Task, viewRight fax.Rights) (supervisors, others []string) {
	others = filter([]string{t.Holder, t.Deputy}, func(name string) bool { return name != "" })
	if t.Destination != "" && len(t.Homes) == 0 {
		others = append(others, t.For)
	}
	homes, _ := a.d.lookupDepartments(t.Homes) // a task names only existing ones
	for _, r := range homes {
		present := filter(r.People, a.staffs)
		supervised := slices.ContainsFunc(present, func(m departmentMember) bool { return m.Supervisor && a.leaveOf(m.Account) == nil })
		for _, m := range present {
			if m.Supervisor {
				supervisors = append(supervisors, m.Account.Name)
			} else if !supervised {
				others = append(others, m.Account.Name)
			}
		}
	}
	if len(supervisors)+len(others) == 0 {
		for _, e := range filter(a.d.supervisors(nil, nil, viewRight), func(e escalation) bool { return !a.absent(e.to) }) {
			supervisors = append(supervisors, e.to.Name)
		}
	}
	return supervisors, others
}
