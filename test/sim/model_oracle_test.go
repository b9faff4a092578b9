package sim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The oracle records requests, responses and what the world outside the cluster received. It
// never reads the ledger.

// A person is one account or department. A successor with the same name is another person, with
// another password and fax number.
type person struct {
	name       string
	serial     int // counts the namesakes
	department bool
	number     string
	created    fax.Millis
	hired      *write
	heirs      []*person // those who were given the person's pending faxes
}

// admin sees every fax. Its cabinet is the list of everybody's faxes.
var admin = &person{name: "admin"}

func (p *person) password() string { return fmt.Sprint("three unrelated words ", p.serial) }

func (p *person) String() string {
	if p.serial > 1 {
		return fmt.Sprintf("%s#%d", p.name, p.serial)
	}
	return p.name
}

type membership struct{ department, member *person }

// staff holds the administrator's acknowledged changes. They need a quorum, so they have one order.
type staff struct {
	employed map[string]*person
	disabled map[*person]bool
	members  map[membership]bool
	rules    map[*person]*write // the departments whose faxes a rule mails, files and forwards
}

func (s staff) clone() staff {
	return staff{maps.Clone(s.employed), maps.Clone(s.disabled), maps.Clone(s.members), maps.Clone(s.rules)}
}

func (s staff) exists(p *person) bool { return p == admin || s.employed[p.name] == p }
func (s staff) works(p *person) bool  { return s.exists(p) && !s.disabled[p] }

// A write is a request that was not refused.
type write struct {
	by       *person
	host     *host
	what     string
	tick     int
	at       time.Time
	sure     bool // acknowledged, as opposed to unanswered
	informed bool // the node was an island or up to date, so it applied the request to the state that it had shown
	gossiped bool // a change to an address book
	shared   int  // a tick by which the change had been committed; 0 if unknown
	undone   bool // possibly lost with a site, or by a restore
}

// follows reports whether c certainly took effect after earlier.
func (c *write) follows(earlier *write) bool {
	return earlier.sure && earlier.host == c.host || earlier.shared != 0 && earlier.shared <= c.host.current
}

// states is a set of the states that a fax in a cabinet, a draft, a comment or an entry can have.
type states int

const (
	absent states = 1 << iota
	open
	done
	trashed
	trashedDone
	anyState = absent | open | done | trashed | trashedDone
)

func (s states) String() string {
	var names []string
	for i, name := range []string{"absent", "open", "done", "in the trash", "in the trash"} {
		if s>>i&1 == 1 {
			names = append(names, name)
		}
	}
	return strings.Join(slices.Compact(names), " or ")
}

// effects maps each kind of change to the states that it alters, and their results.
var effects = map[fax.Action]map[states]states{
	"add":             {absent: open},
	"give":            {absent: open, done: open, trashed: open, trashedDone: open},
	"remove":          {open: absent, done: absent, trashed: absent, trashedDone: absent},
	fax.ActionDone:    {open: done},
	fax.ActionReopen:  {done: open},
	fax.ActionTrash:   {open: trashed, done: trashedDone},
	fax.ActionRestore: {trashed: open, trashedDone: done},
}

// A fact holds the states that something may have after the writes so far. Different changes
// that were made without knowledge of each other may end in any state.
type fact struct {
	may    states // 0 means absent
	latest map[*write]fax.Action
	all    []*write
}

// change applies a write. With maybe, it need not have affected this fact.
func (f *fact) change(c *write, action fax.Action, maybe bool) {
	if c == nil {
		return
	}
	before := f.states()
	f.may = 0
	for s := absent; s <= trashedDone; s <<= 1 {
		if next, changes := effects[action][s]; before&s != 0 && changes {
			f.may |= next
		} else {
			f.may |= before & s
		}
	}
	certain := c.sure && !maybe
	if !certain {
		f.may |= before
	}
	if f.latest == nil {
		f.latest = map[*write]fax.Action{}
	}
	for earlier, other := range f.latest {
		if ordered := c.follows(earlier); ordered && certain {
			delete(f.latest, earlier)
		} else if !ordered && other != action {
			f.may = anyState
		}
	}
	f.latest[c], f.all = action, append(f.all, c)
}

func (f *fact) states() states {
	if slices.ContainsFunc(f.all, func(c *write) bool { return c.undone }) {
		return anyState
	}
	return max(f.may, absent)
}

// A document is the content of a fax, a draft or several of them.
type document struct {
	pages      marks
	stored     time.Time // when the cluster accepted it
	replicated bool      // it has had the time and the network to reach a second site
	lost       bool      // a site was lost before that
}

// A request asks for a document to be faxed to a number. Every request has a number of its own.
type request struct {
	number  string
	owner   *person
	doc     *document
	machine machine
	job     fact // whether the owner has a job for the number
	jobs    int  // including resends
	resend  bool // it repeats the fax of another request
	partial bool // the job resends one that may lack the first pages

	disowned        bool // it copies a received fax, and the owner has since left a department
	held, cancelled bool // the owner has asked for that

	// These fields are guarded by world.mu.
	stopped  bool         // the owner was told that the number will not be called
	deadline time.Time    // zero if there is none
	calls    []*host      // in order
	allowed  map[mark]int // how often each page may arrive
	arrived  map[mark]int
}

// An arrival is a received fax, or an excerpt of one.
type arrival struct {
	document
	name, caller string // the caller's station ID and number
	id           string // of an excerpt
	sentAs       string // the ID of the job, for a fax from inside the cluster
	to           *person
	offered      marks // pages lists those of them that were confirmed; guarded by world.mu
	call         *write
	ruled        *write // the rule that the node certainly knew
	cabinets     map[*person]*fact
	comments     map[string]*fact // by text
	deleted      fact             // open if it was deleted for everybody
	described    *description
	rotated      bool
	closed       bool // a person has closed it, or tried to
	given        []gift
	handovers    []gift // to accounts; unlike given, also those that may have failed

	returnedToAdmin bool // the administrator has handed it over, and it may have come back
}

// A gift is an assignment of a fax.
type gift struct {
	*write
	to *person
}

func (a *arrival) in(p *person) *fact {
	if a.cabinets[p] == nil {
		a.cabinets[p] = &fact{}
	}
	return a.cabinets[p]
}

type draft struct {
	fact
	id    string
	owner *person
	doc   *document
}

type entry struct {
	fact
	id      string
	owner   *person
	written []string // all names and numbers that it was given
}

type oracle struct {
	staff
	tick      int
	writes    []*write
	lastFault time.Time

	people    []*person // including former ones
	wasMember map[membership]bool
	removed   map[*person]*write
	documents []*document
	nextMark  mark
	requests  map[string]*request // by number; the map is guarded by world.mu
	arrivals  []*arrival
	drafts    []*draft
	entries   []*entry
	mails     map[string][]string  // by address; guarded by world.mu
	forwards  map[*person]*request // by department, to which its rule sends

	answered map[mark]fax.Job // by returned page; guarded by world.mu

	urgent map[*person]*grant
	tokens []*grant

	pageless map[string]bool // the IDs of the faxes whose document loseDocument has deleted

	lastReceiver *person // of a fax from a colleague
}

func newOracle() oracle {
	return oracle{staff: staff{map[string]*person{}, map[*person]bool{}, map[membership]bool{}, map[*person]*write{}}, nextMark: 0x8000,
		wasMember: map[membership]bool{}, removed: map[*person]*write{}, requests: map[string]*request{}, mails: map[string][]string{},
		forwards: map[*person]*request{}, answered: map[mark]fax.Job{}, urgent: map[*person]*grant{}}
}

func (o *oracle) newWrite(by *person, h *host, what string) *write {
	o.tick++
	c := &write{by: by, host: h, what: what, tick: o.tick, at: time.Now()}
	o.writes = append(o.writes, c)
	return c
}

func (o *oracle) newPages(n int) (pages marks) {
	for range n {
		o.nextMark++
		pages = append(pages, o.nextMark)
	}
	return pages
}

func (o *oracle) identify(name string, created fax.Millis) *person {
	for _, p := range o.people {
		if p.name == name && p.created == created {
			return p
		}
	}
	return nil
}

// arrivalOf returns the call or the excerpt from which f came.
func (o *oracle) arrivalOf(f *fax.ReceivedFax) *arrival {
	for _, a := range o.arrivals {
		if a.id == f.ID || f.PartOf == "" && f.SentAs == a.sentAs && (a.sentAs != "" || a.caller != "" && strings.HasSuffix(f.Caller, a.caller[1:])) {
			return a
		}
	}
	return nil
}

// noteCurrent records that a node has all committed changes, and has committed its own.
func (o *oracle) noteCurrent(h *host) {
	o.tick++
	h.current = o.tick
	for _, c := range o.writes {
		if c.host == h && c.shared == 0 && c.sure && !c.gossiped && !c.at.After(time.Now()) {
			c.shared = o.tick
		}
	}
}

// noteSettled records that all nodes have all changes.
func (w *world) noteSettled() {
	for _, c := range w.writes {
		if c.shared == 0 {
			c.shared = w.tick
		}
	}
	for _, h := range w.hosts {
		h.current = w.tick
	}
}

// noteReplicated marks the documents that must be at two sites by now, given since when all
// nodes have been connected.
func (o *oracle) noteReplicated(wholeSince time.Time) {
	for _, d := range o.documents {
		repaired := time.Since(wholeSince) > 3*time.Minute || d.stored.After(wholeSince.Add(20*time.Second))
		d.replicated = d.replicated || !wholeSince.IsZero() && repaired && !d.stored.After(time.Now())
	}
}

// noteLost records that the hosts are gone, with all that only they had.
func (w *world) noteLost(hosts []*host) {
	for _, c := range w.writes {
		c.undone = c.undone || c.shared == 0 && slices.Contains(hosts, c.host)
	}
	for _, d := range w.documents {
		d.lost = d.lost || !d.replicated
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, a := range w.arrivals {
		if slices.Contains(hosts, a.call.host) { // its deliveries may have been under way
			a.ruled = nil
		}
	}
}

// A restorePoint is the time of a backup.
type restorePoint struct {
	staff
	at   time.Time
	tick int
}

func (o *oracle) noteBackup() restorePoint { return restorePoint{o.staff.clone(), time.Now(), o.tick} }

// noteRestored records that all changes since a backup are gone.
func (w *world) noteRestored(p restorePoint) {
	w.staff = p.staff
	for _, c := range w.writes {
		c.undone = c.undone || c.tick > p.tick || c.at.After(p.at)
	}
	for _, a := range w.arrivals {
		a.ruled = nil
	}
}

// noteCall records a call to a number and returns how its machine behaves.
func (w *world) noteCall(h *host, number string) machine {
	r := w.requestTo(number)
	if r == nil && strings.Contains(number, ownExchange) { // its department is gone, or unknown to the node
		return unreachable
	} else if r == nil {
		w.fault(sentOnce, "%s calls %s, which nobody asked for", h.name, number)
		return unreachable
	}
	w.mu.Lock()
	r.calls = append(r.calls, h)
	stopped, first := r.stopped, len(r.calls) == 1
	late := !r.deadline.IsZero() && time.Since(r.deadline) > 2*time.Second // dialling takes one
	w.mu.Unlock()
	if late {
		w.fault(takesEffect, "%s calls %s after its deadline", h.name, r.number)
	}
	if stopped {
		w.fault(takesEffect, "%s calls %s, although that fax was refused, stopped or redirected", h.name, r.number)
	}
	if !first && r.machine != unreachable {
		return answers
	}
	return r.machine
}

// notePage records that a page has reached the machine at a number.
func (w *world) notePage(h *host, number string, m mark) {
	r := w.requestTo(number)
	w.mu.Lock()
	r.arrived[m]++
	arrived, allowed := r.arrived[m], r.allowed[m]
	w.mu.Unlock()
	w.tell("%s gets page %d from %s", r.number, m&0xfff, h.name)
	if arrived > allowed {
		w.fault(sentOnce, "%s got page %d %d times, but it was sent there %d times", r.number, m&0xfff, arrived, allowed)
	}
}

// noteReceivedPage records that a node has confirmed a page of an incoming fax.
func (w *world) noteReceivedPage(a *arrival, m mark) {
	w.mu.Lock()
	defer w.mu.Unlock()
	a.pages = append(a.pages, m)
}

// requestTo returns the request for a number in any notation, or nil.
func (w *world) requestTo(number string) *request {
	w.mu.Lock()
	defer w.mu.Unlock()
	digits := fax.Digits(number)
	return w.requests["040"+digits[max(len(digits)-7, 0):]]
}
