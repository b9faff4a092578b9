package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// receivedRecord is the stored form of a received fax.
type receivedRecord struct {
	fax.ReceivedFax `msgpack:",inline"`
	Born            []uint64 `msgpack:"ab"`           // creation index of each of Assigned
	DepBorn         []uint64 `msgpack:"db,omitempty"` // creation index of each of Departments

	Since   fax.Millis `msgpack:"rsn,omitempty"` // retention counts from this time if it is after At
	KeptFor []uint64   `msgpack:"kpf,omitempty"` // see keptFor

	Onward *onward `msgpack:"onw,omitempty"`

	Marks  []trayMark  `msgpack:"tms,omitempty"`
	Passed *Assignment `msgpack:"pas,omitempty"` // the last PassFax

	Claimant string `msgpack:"clm,omitempty"` // the assignee that ClaimFax added
	// CoClaimants are the assignees that got the fax by a claim while another had it.
	CoClaimants []string `msgpack:"ccl,omitempty"`

	Taker      string  `msgpack:"tak,omitempty"` // the assignee that took the fax last
	Successors []owner `msgpack:"suc,omitempty"` // the recipients that got the fax while it waited for an absent one

	AsMembers []string     `msgpack:"wrk,omitempty"` // see hasAsMember
	Deputies  []deputation `msgpack:"dty,omitempty"` // the assignees that have the fax only as deputies

	Turns     []turnMark `msgpack:"trn,omitempty"` // oldest first
	Handovers []handover `msgpack:"hnd,omitempty"` // oldest first

	Filings    []filingRecord `msgpack:"fln,omitempty"` // oldest first
	Filed      []filedPages   `msgpack:"fld,omitempty"`
	Batch      string         `msgpack:"bat,omitempty"` // for a part, the fax in which its pages arrived
	BatchPages []int          `msgpack:"bpg,omitempty"` // their numbers there
	MayBeFiled bool           `msgpack:"mbf,omitempty"` // see MarkMayBeFiled

	CodesOnly bool   `msgpack:"cdo,omitempty"` // Reading was made without OCR
	Chosen    []byte `msgpack:"cho,omitempty"` // for each page, 1 if a user has set its rotation
}

func (f *receivedRecord) isFor(o owner) bool {
	i := f.indexOf(o.Name)
	return i >= 0 && f.Born[i] == o.Born
}

// indexOf returns the index of an account in f.Assigned, or -1. It also pads the parallel
// slice f.Born, so that the index is valid there too.
func (f *receivedRecord) indexOf(name string) int {
	f.Born = append(f.Born, make([]uint64, max(len(f.Assigned)-len(f.Born), 0))...)
	return slices.IndexFunc(f.Assigned, func(a string) bool { return fax.Fold(a) == fax.Fold(name) })
}

// apply stores a received fax. Confirmed pages must not be lost, so it rejects only an
// invalid id, node name or document. It truncates overlong texts from the remote station
// and skips deleted accounts.
func (c Receive) apply(d *delta) (*fax.Job, error) {
	return nil, d.receive(&receivedRecord{ReceivedFax: c.Fax})
}

// receive stores a received fax, unless its id is already known.
func (d *delta) receive(f *receivedRecord) error {
	if err := checkID("received fax", f.ID); err != nil {
		return err
	}
	if err := fax.CheckName("node", f.Node); err != nil {
		return err
	}
	if f.Fax != (fax.Document{}) { // empty if the call ended before the first page
		if err := checkDocument(f.Fax); err != nil {
			return err
		}
	}
	if d.has(inReceived, f.ID) || d.has(inDeleted, refReceived+f.ID) {
		return nil
	}
	f.At = max(f.At, 0)
	f.Since = d.ageFloor(f.At)
	f.Line, f.Remote = clip(f.Line, fax.MaxName), clip(f.Remote, fax.MaxName)
	f.Name, f.Ring = clip(f.Name, fax.MaxName), clip(f.Ring, fax.MaxName)
	f.Called, f.Caller = clip(f.Called, fax.MaxNumber), clip(f.Caller, fax.MaxNumber)
	f.Reason, f.Details = clip(f.Reason, fax.MaxReason), clip(f.Details, fax.MaxTitle)
	f.Unseen, f.Unread, f.Tray, f.Holders, f.Abandoned = false, false, fax.TrayOpen, nil, false
	f.Damaged = f.Damaged[:min(len(f.Damaged), fax.MaxDamaged)]
	f.Flaws = f.Flaws[:min(len(f.Flaws), fax.MaxFlaws)]
	f.Subaddress = clip(f.Subaddress, fax.MaxName)
	d.refDocuments([]fax.Document{f.Fax}, 1)
	d.admitReading(f)
	way := "on line " + f.Line
	if f.SentAs != "" {
		way = inside + ", sent as " + f.SentAs
	}
	if f.Junk {
		way, f.Assigned, f.Departments = way+" as junk", nil, nil
	}
	d.distribute(f, nil, fax.Activity{At: f.At, Who: f.Node, Node: f.Node, What: "receive", Detail: "from " + sender(f.ReceivedFax) + " " + way})
	return nil
}

// distribute stores f and passes it to the accounts, departments, delivery targets and fax
// numbers that it names. It then adds the given activity entry, with the recipients filled in,
// to the activity record. The argument before is the fax's previous location, or nil.
func (d *delta) distribute(f *receivedRecord, before *location, entry fax.Activity) {
	assigned, _ := d.lookupAccounts(f.Assigned)
	assigned = assigned[:min(len(assigned), fax.MaxAssign)]
	departments, _ := d.lookupDepartments(f.Departments)
	departments = departments[:min(len(departments), fax.MaxDepartmentsOf)]
	targets := f.Targets[:min(len(f.Targets), fax.MaxTargets)]
	f.Assigned, f.Departments, f.Targets = nil, nil, nil
	forwards := f.Forwards
	f.Forwards, f.Rules = nil, f.Rules[:min(len(f.Rules), fax.MaxMatchedRules)]
	members := d.assignDepartments(f, departments, assigned)
	arrival := *f // a restored fax is announced and delivered as of its restoration
	arrival.At = entry.At
	// An island only lists a fax that the other nodes have too, because they may deliver it.
	deliver := before == nil || d.tentative == 0
	if deliver {
		d.queuePrints(&arrival, departments)
	}
	d.assign(f, assigned)
	d.mark(inDrawers, drawerKey(f.list(), f.At, f.ID))
	d.moved(before, f.location())
	entry.Object, entry.Detail = f.ID, entry.Detail+" for "+list(f.Assigned)+ofDepartments(f.Departments)
	if f.RouteBy != 0 {
		entry.Detail += " until it is read"
	}
	if len(f.Rules) > 0 {
		entry.Detail = clip(entry.Detail+"; by rule "+list(f.Rules), maxDetail)
	}
	entry.Values = &fax.ActivityValues{Number: sender(f.ReceivedFax)}
	d.record(entry, assigned...)
	if f.Junk || f.RouteBy != 0 {
		return
	}
	members = union(members, d.assignDeputies(f, assigned, stamp{"", entry.Node, entry.At}))
	if deliver {
		d.enqueueReceived(&arrival, targets)
		told := append(assigned, members...)
		d.notifyRecipients(f, told, fax.EventReceived, f.Node, entry.At)
		d.notifyObservers(f, told, targets, entry.At)
		d.announceAnswer(f)
	}
	d.forward(f, forwards, entry.Node, entry.At) // an island dials only the forwards reserved for it
}

func (c AssignFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.ID)
	if f == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.ID)
	}
	if len(c.Accounts) > fax.MaxAssign {
		return nil, fax.Errorf(fax.TooLarge, "a fax cannot be assigned to %d accounts; at most %d are allowed", len(c.Accounts), fax.MaxAssign)
	}
	added, missing := d.lookupAccounts(c.Accounts)
	if missing != "" {
		return nil, fax.Errorf(fax.NotFound, "there is no account %q to assign the fax to", missing)
	}
	departments, err := d.lookupDepartments(c.Departments)
	if err != nil {
		return nil, err
	}
	if c.Track {
		d.trackAssignment(f, added, departments)
	}
	if added, err = c.admit(d, f, added); err != nil {
		return nil, err
	}
	departments = slices.DeleteFunc(departments, f.isIn)
	if len(added)+len(departments) == 0 {
		return nil, nil
	}
	before, former := f.location(), f.DepBorn
	if c.Claim {
		f.CoClaimants = append(f.CoClaimants, namesOf(added)...)
	}
	d.arrive(f, departments, stamp{c.By, c.Node, c.At})
	d.unjunk(f)
	f.KeptFor = d.keptFor(f)
	c.startTurns(d, f, added, departments)
	members := d.assignDepartments(f, departments, added)
	d.restartAge(f, former, c.At)
	d.assign(f, added)
	d.moved(&before, f.location())
	d.reindex(before.ref)
	if len(f.Departments) > fax.MaxDepartmentsOf {
		return nil, fax.Errorf(fax.TooLarge, "the fax would be in %d departments; at most %d are allowed", len(f.Departments), fax.MaxDepartmentsOf)
	}
	if len(f.Assigned) > fax.MaxAssign {
		return nil, fax.Errorf(fax.TooLarge, "the fax would be assigned to %d accounts; at most %d are allowed", len(f.Assigned), fax.MaxAssign)
	}
	detail := "to " + list(namesOf(added)) + ofDepartments(namesOfDepartments(departments))
	d.record(withIntent(stamp{c.By, c.Node, c.At}.entry("assign", f.ID, detail), c.intent), added...)
	members = union(members, d.assignDeputies(f, added, stamp{"", c.Node, c.At}))
	d.notifyNewDepartments(f, former, c.Node, c.At)
	e := f.event(fax.EventAssigned, c.Node, c.At)
	d.notifyWebhooks(e, f.DepBorn)
	for _, o := range append(added, members...) {
		e.By = ""
		if c.Track && fax.Fold(actionOf(c).account()) == fax.Fold(o.Name) {
			e.By = o.Name
		}
		d.notify(o, e)
	}
	d.announceAnswer(f)
	return nil, nil
}

// assign adds a received fax to the accounts' inboxes and stores it. An account replaces a
// deleted assignee of the same name.
func (d *delta) assign(f *receivedRecord, accounts []owner) {
	for _, o := range accounts {
		if i := f.indexOf(o.Name); i >= 0 {
			d.unlist(f, owner{f.Assigned[i], f.Born[i]})
			f.Assigned[i], f.Born[i] = o.Name, o.Born
		} else {
			f.Assigned, f.Born = append(f.Assigned, o.Name), append(f.Born, o.Born)
		}
		d.mark(inDrawers, drawerKey(o, f.At, f.ID))
	}
	d.store(inReceived, f.ID, *f)
}

func (f *receivedRecord) isIn(r *departmentRecord) bool { return slices.Contains(f.DepBorn, r.Born) }

// assignDepartments adds a received fax to the departments' inboxes; the caller must store the fax. It
// returns the members to notify, omitting skipAccounts and the fax's personal assignees.
func (d *delta) assignDepartments(f *receivedRecord, departments []*departmentRecord, skipAccounts []owner) (members []owner) {
	for _, r := range departments {
		f.Departments, f.DepBorn = append(f.Departments, r.Department.Name), append(f.DepBorn, r.Born)
		d.mark(inDrawers, drawerKey(r.owner(), f.At, f.ID))
		for _, m := range r.People {
			if !f.isFor(m.Account) && !slices.ContainsFunc(skipAccounts, m.Account.is) && !slices.ContainsFunc(members, m.Account.is) {
				members = append(members, m.Account)
			}
		}
	}
	return members
}

// union appends to a the accounts of b that it lacks.
func union(a, b []owner) []owner {
	return append(a, slices.DeleteFunc(b, func(o owner) bool { return containsOwner(a, o) })...)
}

func ofDepartments(departments []string) string {
	if len(departments) == 0 {
		return ""
	}
	return "; department " + strings.Join(departments, ", ")
}

func namesOfDepartments(departments []*departmentRecord) (names []string) {
	for _, r := range departments {
		names = append(names, r.Department.Name)
	}
	return names
}

// notifyRecipients sends an event about a received fax to the accounts and to subscribed webhooks.
func (d *delta) notifyRecipients(f *receivedRecord, accounts []owner, kind fax.EventKind, node string, at fax.Millis) {
	e := f.event(kind, node, at)
	d.notifyWebhooks(e, f.DepBorn)
	for _, o := range accounts {
		d.notify(o, e)
	}
}

func (f *receivedRecord) event(kind fax.EventKind, node string, at fax.Millis) fax.Event {
	return fax.Event{Kind: kind, Fax: f.ID, Node: node, At: at, Number: sender(f.ReceivedFax),
		Page: f.Fax.Pages, Pages: f.Fax.Pages, Text: f.Reason}
}

func sender(f fax.ReceivedFax) string {
	for _, s := range []string{f.Caller, f.Remote} {
		if s != "" {
			return s
		}
	}
	return ""
}

func (c Note) apply(d *delta) (*fax.Job, error) {
	d.record(c.Activity)
	return nil, nil
}

func list(accounts []string) string {
	if len(accounts) == 0 {
		return "nobody"
	}
	return strings.Join(accounts, ", ")
}

// TakeFax is like AssignFax but fails with Conflict if the fax is assigned to another
// account. Of two users who take a fax concurrently, only one succeeds.
type TakeFax struct {
	AssignFax `msgpack:",inline"`
}

func (c TakeFax) apply(d *delta) (*fax.Job, error) {
	if f := load[receivedRecord](d, inReceived, c.ID); f != nil {
		public := f.ReceivedFax
		if c.Track && len(c.Accounts) == 1 {
			public = d.attendance().public(f)
			// Taking does not turn another kind of assignment into work.
			if o := d.owner(c.Accounts[0]); !d.usesRevision6() || !f.isFor(o) || f.hasAsMember(o) {
				f.Taker = c.Accounts[0]
			}
			d.store(inReceived, f.ID, *f)
		}
		d.log(refReceived+f.ID, timelineEntry{Action: fax.ActionTake, By: c.By, At: c.At})
		if err := c.Free(public); err != nil && d.merging() {
			return nil, c.shareWith(d, f.owners()[1:1+len(f.Assigned)])
		} else if err != nil {
			return nil, err
		}
	}
	return c.AssignFax.apply(d)
}

// Free checks that c may take f: no account but c.Outsiders may be handling the fax, unless it is
// already assigned to one of c.Accounts.
func (c TakeFax) Free(f fax.ReceivedFax) error {
	inside := func(h fax.Holder) bool { return !fax.Names(c.Outsiders, h.Name) }
	if !slices.ContainsFunc(f.Handlers(), inside) || slices.ContainsFunc(c.Accounts, func(name string) bool { return fax.Names(f.Assigned, name) }) {
		return nil
	}
	return fax.Errorf(fax.Conflict, "this fax is already assigned to %s", clip(list(f.Assigned), fax.MaxName))
}

// Taker returns the assignee that took a received fax last, or "" if there is none.
func (l *Ledger) Taker(id string) (string, error) {
	f, err := read[receivedRecord](l, inReceived, id, "received fax", id)
	return f.Taker, err
}

// ClaimFax is like TakeFax, for an account that has no right to assign the fax. It also stores
// that account as the fax's claimant, unless the fax was already assigned to it.
type ClaimFax struct {
	TakeFax `msgpack:",inline"`
}

func (c ClaimFax) apply(d *delta) (*fax.Job, error) {
	if f := load[receivedRecord](d, inReceived, c.ID); f != nil && len(c.Accounts) == 1 && !fax.Names(f.Assigned, c.Accounts[0]) {
		if len(f.Assigned) == 0 {
			f.Claimant = c.Accounts[0]
		} else { // the others are outsiders, are absent or have deleted the fax, or this is a merge
			f.CoClaimants = append(f.CoClaimants, c.Accounts[0])
		}
		d.store(inReceived, f.ID, *f)
	}
	return c.TakeFax.apply(d)
}

// Claimant returns the account that holds a received fax through ClaimFax, or "" if there is none.
func (l *Ledger) Claimant(id string) (string, error) {
	f, err := read[receivedRecord](l, inReceived, id, "received fax", id)
	return f.Claimant, err
}
