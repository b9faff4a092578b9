// Package news notifies this node's clients of changes made elsewhere to their profile,
// address books and drawer counts.
package news

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

// Changes within coalesceDelay are merged into one notification, and a client's
// notifications are at least minInterval apart.
const (
	coalesceDelay = 200 * time.Millisecond
	minInterval   = 2 * time.Second
)

// News notifies connected clients of changes to profiles, address books and fax counts.
// Changes are coalesced: each client needs at most one timer and one set of changed books.
type News struct {
	watcher *countWatcher

	mu        sync.Mutex
	byOwner   map[string]map[*follower]bool // by owner of the profile and personal book
	byCabinet map[string]map[*follower]bool // by cabinet name; see ledger.ChangedCabinets
	closed    bool
}

// Counts is a pseudo-book that stands for the cabinet counts.
var Counts = record.Book{}

// Follower is a subscribed client.
type Follower struct {
	Client   string   // its presence.Key; it is not notified of its own changes
	Owner    string   // owner of its profile and personal book; see fax.Account.Roams
	Cabinets []string // the cabinets that it sees; see ledger.ChangedCabinets
	// Concerns converts changed books into the client's notification, and returns the
	// cabinets that it now sees.
	Concerns func(books []record.Book) (c fax.Changed, cabinets []string, err error)
	Push     func(fax.Changed) error // must not block; fails if the client cannot accept more
}

type follower struct {
	Follower

	// Guarded by News.mu.
	pending  map[record.Book]bool
	timer    *time.Timer // runs while a notification is pending
	lastSent time.Time
	stopped  bool
	watched  []string    // cabinet names
	counts   []fax.Count // as last sent
}

// New returns a change notifier that watches the ledger l for changed fax counts. l may be
// nil.
func New(l *ledger.Ledger) *News {
	f := &News{byOwner: map[string]map[*follower]bool{}, byCabinet: map[string]map[*follower]bool{}}
	if l != nil {
		f.watcher = watchCounts(l, f.countsChanged)
	}
	return f
}

// Follow subscribes a client to profile, address book and fax count changes until stop is
// called.
func (f *News) Follow(who Follower) (stop func()) {
	x := &follower{Follower: who, pending: map[record.Book]bool{}}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byOwner[who.Owner] == nil {
		f.byOwner[who.Owner] = map[*follower]bool{}
	}
	f.byOwner[who.Owner][x] = true
	f.watchLocked(x, who.Cabinets)
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.dropLocked(x)
	}
}

func (f *News) dropLocked(x *follower) {
	x.stopped = true
	f.watchLocked(x, nil)
	if x.timer != nil {
		x.timer.Stop()
	}
	delete(f.byOwner[x.Owner], x)
	if len(f.byOwner[x.Owner]) == 0 {
		delete(f.byOwner, x.Owner)
	}
}

// Changed schedules notifications of changed profile and address book records. author is
// the presence.Key of the client that made the change, which is not notified.
func (f *News) Changed(keys []roaming.Key, author string) {
	books := map[record.Book]bool{}
	for _, k := range keys {
		books[record.Book{Kind: k.Kind, Owner: k.Owner}] = true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	for b := range books {
		if b.Kind != roaming.Shared {
			f.scheduleLocked(f.byOwner[b.Owner], b, author)
			continue
		}
		for _, sessions := range f.byOwner { // read rights are checked when the notification is sent
			f.scheduleLocked(sessions, b, author)
		}
	}
}

func (f *News) scheduleLocked(sessions map[*follower]bool, b record.Book, by string) {
	for x := range sessions {
		if x.Client == by {
			continue
		}
		x.pending[b] = true
		if x.timer == nil {
			wait := max(coalesceDelay, time.Until(x.lastSent.Add(minInterval)))
			x.timer = time.AfterFunc(wait, func() { f.notify(x) })
		}
	}
}

// notify sends a client its pending changes, and reschedules them if Push fails.
func (f *News) notify(x *follower) {
	f.mu.Lock()
	books := slices.Collect(maps.Keys(x.pending))
	x.pending, x.timer, x.lastSent = map[record.Book]bool{}, nil, time.Now()
	over := x.stopped || f.closed
	f.mu.Unlock()
	if over {
		return
	}
	c, cabinets, err := x.Concerns(books)
	if err != nil {
		return // the session has ended
	}
	if c.Counts != nil && !f.recount(x, c.Counts, cabinets) {
		c.Counts = nil
	}
	if !c.Profile && len(c.Books) == 0 && c.Counts == nil {
		return // nothing relevant
	}
	slices.Sort(c.Books)
	if x.Push(c) == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if c.Counts != nil {
		x.counts = nil
	}
	for _, b := range books {
		if !x.stopped && !f.closed {
			f.scheduleLocked(map[*follower]bool{x: true}, b, "")
		}
	}
}

// recount stores the fax counts for client x, subscribes x to the cabinets (fax collections)
// counted, and reports whether the counts changed.
func (f *News) recount(x *follower, counts []fax.Count, cabinets []string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if x.stopped || f.closed {
		return false
	}
	f.watchLocked(x, cabinets)
	fresh := !slices.Equal(x.counts, counts)
	x.counts = counts
	return fresh
}

// Close stops all notifications.
func (f *News) Close() {
	if f.watcher != nil {
		f.watcher.close()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	for _, sessions := range f.byOwner {
		for x := range sessions {
			f.dropLocked(x)
		}
	}
}
