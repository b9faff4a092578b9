package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on marking faxes as seen.
const (
	MaxMark    = 256  // faxes per MarkFax
	maxViewers = 4096 // accounts recorded as having seen one fax
)

// MarkFax marks faxes as seen or unseen by an account. A fax that moves to another drawer,
// such as from Pending to Failed, becomes unseen for everybody. Faxes in Pending cannot be
// marked and are skipped. It fails with NotFound if the account or a fax does not exist.
type MarkFax struct {
	Faxes   []string   `msgpack:"f"` // ids of received faxes or jobs
	Account string     `msgpack:"a"`
	Born    uint64     `msgpack:"ab"` // creation index of the account
	Seen    bool       `msgpack:"s"`
	Node    string     `msgpack:"d"`
	At      fax.Millis `msgpack:"t"`
}

// location is the drawer that holds a fax, in one or more cabinets.
type location struct {
	ref    string // refReceived or refJob plus the id, since a job and a received fax may share an id
	drawer fax.Drawer
	in     []owner
}

const (
	refReceived = "r"
	refJob      = "j"
)

// locate returns the folder (drawer) and mailboxes (cabinets) that hold a fax, and whether the
// fax exists. id is looked up among received faxes first, then among jobs.
func (d *delta) locate(id string) (location, bool) {
	if f := load[receivedRecord](d, inReceived, id); f != nil {
		return f.location(), true
	}
	if j := load[jobRecord](d, inJobs, id); j != nil {
		return j.location(), true
	}
	return location{}, false
}

func (j *jobRecord) location() location { return location{refJob + j.ID, j.State.Drawer(), j.lists()} }

func (f *receivedRecord) location() location {
	in := f.owners()
	for i, o := range in {
		in[i] = f.indexedAs(o)
	}
	return location{refReceived + f.ID, fax.Received, in}
}

// owners returns the mailboxes that hold f: the cluster-wide or junk list, and the accounts and
// departments to which f is assigned.
func (f *receivedRecord) owners() []owner {
	in := []owner{f.list()}
	f.indexOf("") // pads f.Born to the length of f.Assigned
	for i, name := range f.Assigned {
		in = append(in, owner{name, f.Born[i]})
	}
	for i, born := range f.DepBorn {
		in = append(in, departmentOwner(f.Departments[i], born))
	}
	return in
}

func (c MarkFax) apply(d *delta) (*fax.Job, error) {
	if n := len(c.Faxes); n == 0 || n > MaxMark {
		return nil, fax.RewordedErrorf(fax.Invalid, "1 to %d faxes can be marked as read or unread at once, not %d", MaxMark, n)
	}
	viewer := d.owner(c.Account)
	if viewer.Born == 0 || viewer.Born != c.Born {
		return nil, fax.RewordedErrorf(fax.NotFound, "account %.80q no longer exists", c.Account)
	}
	for _, id := range c.Faxes {
		p, ok := d.locate(id)
		switch {
		case !ok && d.merging():
			d.conflict(fax.ConflictDeleted, id)
			continue
		case !ok:
			return nil, fax.Errorf(fax.NotFound, "there is no fax %.80q", id)
		case c.Seen && !d.sawState(load[jobRecord](d, inJobs, id)): // its new state is news to the account
			continue
		}
		if p.drawer == fax.Pending || d.has(inSeen, seenKey(viewer.prefix(), p.ref)) == c.Seen {
			continue
		}
		if c.Seen && d.number(inCounts, viewerCountKey(p.ref)) >= maxViewers {
			return nil, fax.RewordedErrorf(fax.TooLarge, "cannot mark fax %[2]s as read: the limit of %[1]d readers is reached", maxViewers, id)
		}
		if !c.Seen || !d.has(inCounts, viewerCountKey(p.ref)) {
			d.keepAwake(p.ref)
		}
		d.setSeen(p, viewer.prefix(), c.Seen)
	}
	return nil, nil
}

// setSeen marks a fax as read or unread by one account and updates the read counts. viewer is
// the account's key, from owner.prefix.
func (d *delta) setSeen(p location, viewer string, seen bool) {
	by := -1
	if seen {
		by = 1
		d.mark(inSeen, seenKey(viewer, p.ref))
		d.mark(inViewers, viewerKey(p.ref, viewer))
	} else {
		d.delete(inSeen, seenKey(viewer, p.ref))
		d.delete(inViewers, viewerKey(p.ref, viewer))
	}
	d.count(viewerCountKey(p.ref), by)
	for _, o := range p.in {
		d.count(countKey(o, p.drawer)+viewer, by)
	}
}

// viewers returns the accounts that have seen a fax, each encoded by owner.prefix.
func (d *delta) viewers(ref string) (viewers []string) {
	if d.number(inCounts, viewerCountKey(ref)) == 0 {
		return nil // the common case when a fax moves
	}
	prefix := viewerKey(ref, "")
	for _, key := range d.keys(inViewers, prefix) {
		viewers = append(viewers, key[len(prefix):])
	}
	return viewers
}

// moved updates the counts of the fax folders (drawers) after a fax has moved from src (nil if
// new) to dst. A fax that changes folders becomes unread for everybody.
func (d *delta) moved(src *location, dst location) {
	if src != nil && src.drawer != dst.drawer {
		for _, viewer := range d.viewers(src.ref) {
			d.setSeen(*src, viewer, false)
		}
	}
	var before []owner
	if src != nil {
		before = src.in
	}
	viewers := d.viewers(dst.ref)
	for _, o := range before {
		if src.drawer != dst.drawer || !containsOwner(dst.in, o) {
			d.countIn(countKey(o, src.drawer), viewers, -1)
		}
	}
	for _, o := range dst.in {
		if src == nil || src.drawer != dst.drawer || !containsOwner(before, o) {
			d.countIn(countKey(o, dst.drawer), viewers, 1)
		}
	}
	d.noteDepartments(dst)
}

// noteDepartments marks the departments that hold a received fax as changed (see
// ChangedCabinets), although their counts stay the same. It is needed because a department's
// fax list also shows assignees and comments.
func (d *delta) noteDepartments(l location) {
	for _, o := range l.in {
		if l.drawer == fax.Received && strings.HasPrefix(o.Name, departmentOwner("", 0).Name) {
			d.state.seen.note(inCounts, []byte(countKey(o, l.drawer)), nil)
		}
	}
}

func (d *delta) countIn(key string, viewers []string, by int) {
	d.count(key, by)
	for _, viewer := range viewers {
		d.count(key+viewer, by)
	}
}

func containsOwner(in []owner, o owner) bool { return slices.ContainsFunc(in, o.is) }

// count adds change to a stored counter, and deletes the counter at zero.
func (d *delta) count(key string, change int) {
	if n := d.number(inCounts, key) + uint64(change); n == 0 {
		d.delete(inCounts, key)
	} else {
		d.put(inCounts, key, []byte(number64(n)))
	}
}

// Keys. Ids contain no zero byte (see checkID).

func seenKey(viewer, ref string) string { return viewer + ref }

func viewerKey(ref, viewer string) string { return ref + "\x00" + viewer }

// countKey returns the key of the counter of faxes in one of o's folders. With an account's
// owner.prefix appended, it is the key for the number of those faxes that the account has read.
func countKey(o owner, drawer fax.Drawer) string { return o.prefix() + string(drawer) + "\x00" }

func viewerCountKey(ref string) string { return "\x02\x00" + ref }

// cabinetChanged returns the name (see [Cabinet.ChangedAs]) of the fax mailbox whose faxes are
// counted under key. ok is false for other counters, such as those of read faxes.
func cabinetChanged(key []byte) (name string, ok bool) {
	name, rest, _ := strings.Cut(string(key), "\x00")
	if name == "\x02" || len(rest) < 8 || strings.IndexByte(rest[8:], 0) != len(rest)-9 {
		return "", false
	}
	return name, true
}

// Cabinet selects a set of faxes: everybody's, a department's or, if zero, the requesting
// account's.
type Cabinet struct {
	All        bool
	Department string
}

// Counts returns, for each folder of the given cabinets (fax mailboxes), the number of faxes
// and how many the account has not read. The cost is independent of a folder's size. A change
// made without quorum may be counted twice between its commit and the next Rebase.
func (l *Ledger) Counts(account string, cabinets []Cabinet) (counts []fax.Count, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		viewer := d.owner(account)
		for _, c := range cabinets {
			o := viewer
			switch {
			case c.All:
				o = owner{}
			case c.Department != "":
				if o, err = departmentIn(st, c.Department); err != nil {
					return err
				}
			}
			for _, drawer := range fax.Drawers {
				key := countKey(o, drawer)
				n := fax.Count{All: c.All, Department: c.Department, Drawer: drawer, Total: max(int(d.number(inCounts, key)), 0)}
				if drawer != fax.Pending {
					n.Unseen = min(max(n.Total-int(d.number(inCounts, key+viewer.prefix())), 0), n.Total)
				}
				n.Done = max(int(d.number(inCounts, countKey(o.tray(fax.TrayDone), drawer))), 0)
				n.Trash = max(int(d.number(inCounts, countKey(o.tray(fax.TrayTrash), drawer))), 0)
				n.Total += n.Done
				counts = append(counts, n)
			}
		}
		return d.fault
	})
	return counts, err
}

// ChangedAs returns the name under which ChangedCabinets lists the fax mailbox c. account is
// used only if c is zero, which means that account's own mailbox.
func (c Cabinet) ChangedAs(account string) string {
	switch {
	case c.All:
		return ""
	case c.Department != "":
		return fax.Fold(departmentOwner(c.Department, 0).Name)
	}
	return fax.Fold(account)
}

// ChangedCabinets returns the names (see [Cabinet.ChangedAs]) of the fax mailboxes that have
// changed since cursor. A change is a new count, an account joining or leaving a department, or
// a new assignee or comment on a department's fax. Pass 0 first, then next. If ok is false, any
// mailbox may have changed.
func (l *Ledger) ChangedCabinets(cursor uint64) (names []string, next uint64, ok bool) {
	return l.cabinets.since(cursor)
}

// Seen reports whether an account has read the received fax or job with the given id.
func (l *Ledger) Seen(account, id string) (seen bool, err error) {
	err = l.view(func(st state) error {
		unseen, err := unseenBy(st, account)
		seen = !unseen(refReceived+id) || !unseen(refJob+id)
		return err
	})
	return seen, err
}

// unseenBy returns a function that reports whether the account has not seen a fax. For the
// account "", the function always reports false.
func unseenBy(st state, account string) (unseen func(ref string) bool, err error) {
	if account == "" {
		return func(string) bool { return false }, nil
	}
	o, err := ownerIn(st, account)
	viewer := o.prefix()
	return func(ref string) bool { return !st.has(inSeen, seenKey(viewer, ref)) }, err
}
