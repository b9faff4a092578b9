package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Each tray of a cabinet is indexed and counted as a cabinet of its own, whose identity has the
// tray's number in the top byte of Born. So listing the open faxes never reads the others.

// trays lists the trays by number. The numbers are stored.
var trays = [...]fax.Tray{fax.TrayOpen, fax.TrayDone, fax.TrayTrash, fax.TrayJunk}

// notTrash holds the trays that lists include by default.
var notTrash = trays[:2]

const trayShift = 56

// tray returns the index key for those of o's faxes that are in the tray t (open, done or
// trash).
func (o owner) tray(t fax.Tray) owner {
	return owner{o.Name, o.Born | uint64(slices.Index(trays[:], t))<<trayShift}
}

// traysOf returns an index key for each combination of an owner and a wanted tray (open, done
// or trash). If wanted is empty, it selects the open and done faxes.
func traysOf(owners []owner, wanted []fax.Tray) (lists []owner) {
	if len(wanted) == 0 {
		wanted = notTrash
	}
	for _, t := range trays {
		for _, o := range owners {
			if slices.Contains(wanted, t) {
				lists = append(lists, o.tray(t))
			}
		}
	}
	return lists
}

// trayState has several flags so that a fax returns from the trash to the tray that it came from.
type trayState struct {
	Done  bool `msgpack:"d,omitempty"`
	Trash bool `msgpack:"t,omitempty"`
	Junk  bool `msgpack:"j,omitempty"` // implies Done
}

func (s trayState) tray() fax.Tray {
	switch {
	case s.Trash:
		return fax.TrayTrash
	case s.Junk:
		return fax.TrayJunk
	case s.Done:
		return fax.TrayDone
	}
	return fax.TrayOpen
}

func (s trayState) after(a fax.Action) trayState {
	switch {
	case a == fax.ActionTrash, a == fax.ActionRestore:
		s.Trash = a == fax.ActionTrash
	case !s.Trash:
		s.Done = a == fax.ActionDone || a == fax.ActionJunk
		s.Junk = s.Done && (s.Junk || a == fax.ActionJunk)
	}
	return s
}

// trayMark is the state of a received fax in a cabinet where the fax is not open.
type trayMark struct {
	Owner owner     `msgpack:"o"`
	State trayState `msgpack:"s"`
}

func (f *receivedRecord) stateIn(o owner) trayState {
	for _, m := range f.Marks {
		if m.Owner.is(o) {
			return m.State
		}
	}
	return trayState{}
}

// indexedAs returns the key under which f is indexed in the mailbox o. The key depends on
// whether f is open, done or in the trash there.
func (f *receivedRecord) indexedAs(o owner) owner { return o.tray(f.stateIn(o).tray()) }

// trayAmong returns whether f is open, done or in the trash, according to the first of the
// given fax lists that contains it.
func (f *receivedRecord) trayAmong(lists []owner) fax.Tray {
	if f.Junk && len(lists) > 1 { // Ledger.Junk, which reads only the junk list, reports no tray
		return fax.TrayJunk
	}
	if len(f.Marks) > 0 {
		in := f.location().in
		for _, o := range lists {
			if containsOwner(in, o) {
				return trays[o.Born>>trayShift]
			}
		}
	}
	return fax.TrayOpen
}

// setTray marks f as open, done or trashed in the mailbox o, which must hold it. The caller
// must store f and update the counts.
func (d *delta) setTray(f *receivedRecord, o owner, s trayState) (changed bool) {
	if f.stateIn(o) == s {
		return false
	}
	d.delete(inDrawers, drawerKey(f.indexedAs(o), f.At, f.ID))
	f.Marks = slices.DeleteFunc(f.Marks, func(m trayMark) bool { return m.Owner.is(o) })
	if s != (trayState{}) {
		f.Marks = append(f.Marks, trayMark{o, s})
	}
	d.mark(inDrawers, drawerKey(f.indexedAs(o), f.At, f.ID))
	return true
}

// unlist removes f from the index of the mailbox o, whether f is open, done or in the trash
// there.
func (d *delta) unlist(f *receivedRecord, o owner) {
	d.setTray(f, o, trayState{})
	d.delete(inDrawers, drawerKey(o, f.At, f.ID))
}

// lists returns the index keys of the fax lists that contain j.
func (j *jobRecord) lists() []owner { return traysOf(j.owners(), []fax.Tray{j.Tray}) }

// MoveFaxes moves faxes between trays. A received fax moves in the cabinets that the fields
// select, and a job in all. It skips pending jobs and faxes that do not exist, and never fails.
type MoveFaxes struct {
	Faxes  []string   `msgpack:"f"` // ids of received faxes or jobs; at most fax.MaxTriage
	Action fax.Action `msgpack:"x"` // done, junk, reopen, trash or restore

	Account     string `msgpack:"a"`            // selects this account's cabinet
	Departments bool   `msgpack:"dp,omitempty"` // also the account's departments
	Cluster     bool   `msgpack:"c,omitempty"`  // also the list of everybody's faxes
	Everybody   bool   `msgpack:"e,omitempty"`  // all cabinets

	In []string `msgpack:"in,omitempty"` // also these departments
	// NotOwn leaves out the cabinet of Account, except that Done and Reopen in a department include
	// a fax that the account has taken.
	NotOwn bool `msgpack:"no,omitempty"`
	// Absent adds the cabinets of absent recipients: for Done, only if the fax is abandoned.
	Absent bool `msgpack:"ab,omitempty"`

	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

func (c MoveFaxes) apply(d *delta) (*fax.Job, error) {
	detail := ""
	if c.Everybody {
		detail = "for everybody"
	}
	for _, id := range c.Faxes[:min(len(c.Faxes), fax.MaxTriage)] {
		if c.move(d, id) {
			d.log(refOf(id, d.has(inReceived, id)), timelineEntry{Action: c.Action, By: c.By, At: c.At})
			d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: string(c.Action), Object: id, Detail: detail})
		}
	}
	return nil, nil
}

func (c MoveFaxes) move(d *delta, id string) (changed bool) {
	if f := load[receivedRecord](d, inReceived, id); f != nil {
		return c.moveReceived(d, f)
	}
	old := load[jobRecord](d, inJobs, id)
	switch {
	case old == nil && d.merging():
		d.conflict(fax.ConflictDeleted, id)
		return false
	case !d.sawState(old):
		d.conflict(fax.ConflictChanged, id)
		return false
	case old == nil || !old.State.Ended() || c.Action == fax.ActionJunk:
		return false
	}
	j, s := *old, trayState{Done: old.Done, Trash: old.Tray == fax.TrayTrash}.after(c.Action)
	if j.Done, j.Tray = s.Done, s.tray(); j.Tray == old.Tray {
		return false
	}
	if j.Tray == fax.TrayOpen {
		d.keepAwake(refJob + id)
	}
	d.storeJob(old, &j)
	return true
}

func (c MoveFaxes) moveReceived(d *delta, f *receivedRecord) (changed bool) {
	if f.Junk || f.RouteBy != 0 {
		return false
	}
	c.returnUnfinished(d, f)
	selected, before := c.cabinets(d, f), f.location()
	for _, o := range c.seenCabinets(d, f, func(o owner) bool { return c.Everybody || containsOwner(selected, o) }) {
		if d.setTray(f, o, f.stateIn(o).after(c.Action)) {
			changed = true
		}
	}
	if changed {
		d.store(inReceived, f.ID, *f)
		d.moved(&before, f.location())
	}
	if changed && (c.Action == fax.ActionReopen || c.Action == fax.ActionRestore) {
		d.keepAwake(before.ref)
	}
	return changed
}

// cabinets returns the cabinets that the fields of c, other than Everybody, select for f.
func (c MoveFaxes) cabinets(d *delta, f *receivedRecord) (selected []owner) {
	own, closes := d.actor(c.Account), c.Action == fax.ActionDone || c.Action == fax.ActionReopen || c.Action == fax.ActionJunk
	if !c.NotOwn || closes && f.Taker != "" && fax.Fold(f.Taker) == fax.Fold(c.Account) {
		selected = append(selected, own)
	}
	if c.Departments {
		for _, r := range d.departmentsOf(own) {
			selected = append(selected, r.owner())
		}
	}
	for _, name := range c.In {
		if r := load[departmentRecord](d, inDepartments, fax.Fold(name)); r != nil {
			selected = append(selected, r.owner())
		}
	}
	if c.Cluster {
		selected = append(selected, owner{})
	}
	a := d.attendance()
	selected = c.withGivers(a, f, own, selected)
	if c.Absent && (c.Action != fax.ActionDone && c.Action != fax.ActionJunk || a.abandoned(f)) {
		selected = append(selected, slices.DeleteFunc(f.recipients(), func(o owner) bool { return !a.absent(o) })...)
	}
	return selected
}

// WouldMove reports whether c would move the fax with the given id. It ignores c.Faxes.
func (l *Ledger) WouldMove(c MoveFaxes, id string) (moves bool, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0) // never committed
		moves = c.move(d, id)
		return d.fault
	})
	return moves, err
}

// ErrSeveralLists returns the refusal of an action that would close a fax in several of its author's departments.
func ErrSeveralLists(id string, departments []string) error {
	return fax.Errorf(fax.Conflict, "fax %s is in several of your departments (%s); do this in the list of one of them", id, list(departments))
}
