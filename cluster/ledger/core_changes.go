package ledger

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// ChangesKept is the number of changes that each change log retains. A subscriber that
// falls further behind must reread everything.
const ChangesKept = 4096

// observers holds the change logs, caches and hooks that track the state.
type observers struct {
	jobChanges     changeLog // job ids
	eventChanges   changeLog // folded names of accounts with new events
	cabinets       changeLog // see ChangedCabinets
	logins         changeLog // see ChangedLogins
	textChanges    changeLog // see ChangedTexts
	cache          ruleCache
	absence        absenceCache
	searchIndex    *search.Index
	commitHook     atomic.Pointer[func([]fax.Event)] // see Foretell
	routingVersion atomic.Uint64                     // see Ways
	stateChanged   atomic.Bool                       // since the watchers were last woken; see WatchState

	tombstones changeLog // keys in inDeleted
	rewinds    rewindIndex
	inboxes    inboxIndex
}

// touched lists what a batch of commands has changed, for updating caches and subscribers.
type touched struct {
	jobs     []string // ids
	accounts []string // folded names of accounts with new events
	events   [][]byte // the new events, encoded
	cabinets []string // see ChangedCabinets
	logins   []string // see ChangedLogins
	filed    []string // keys in inDrawers and inQueue
	texts    []string // see ChangedTexts
	rules    bool     // the result of Calling has changed
	routing  bool     // see Ways
	state    bool     // a write was not history; see WatchState

	allLogins  bool     // any account may now need a second factor
	tombstones []string // keys in inDeleted
	turns      []string // see inboxIndex.changes
	allTurns   bool     // the turns of any fax may have changed
}

// isHistory reports whether a write is one that WatchState ignores. Besides the history itself,
// that is the deduplication of commands, and the lists of faxes: a comment updates their search
// text, and any other change to a list also writes the fax. Only a lease changes the reading queue alone.
func isHistory(in bucket, key, value []byte) bool {
	switch in {
	case inEvents, inEventSeq, inComments, inActivity, inProposers, inOnce, inDrawers, inQueue, inUnread:
		return true
	case inImports:
		return numberOr0(value)&landed == 0
	}
	return in == inMeta && string(key) == keyActivity
}

func (t *touched) note(in bucket, key, value []byte) {
	if t == nil {
		return
	}
	t.state = t.state || !isHistory(in, key, value)
	t.noteTurns(in, key, value)
	if in == inGroups || in == inSettings && string(key) == TOTPGroupsSetting {
		t.allLogins = true
	}
	switch {
	case in == inJobs && value != nil: // a deleted job had already ended
		t.jobs = append(t.jobs, string(key))
	case in == inEvents && value != nil:
		if name, _, ok := bytes.Cut(key, []byte{0}); ok {
			t.accounts = append(t.accounts, string(name))
			t.events = append(t.events, value)
		}
	case in == inDeleted:
		t.tombstones = append(t.tombstones, string(key))
	case in == inDrawers || in == inQueue:
		t.filed = append(t.filed, string(key))
	case in == inTexts:
		t.texts = append(t.texts, string(key))
	case in == inAccounts:
		t.logins, t.routing = append(t.logins, loginAccount+string(key)), t.routing || value == nil
	case in == inEnded && value != nil:
		t.logins = append(t.logins, loginSession+string(key))
	case in == inTokenNames && value == nil: // revoking a token ends its sessions
		name, _, _ := bytes.Cut(key, []byte{0})
		t.logins = append(t.logins, loginAccount+string(name))
	case in == inRules || in == inPlan || in == inBlocked || in == inPolicy:
		t.rules = true
	case in == inLeaves:
		t.routing = true
	case in == inNodes || in == inSites || in == inNodeSettings:
		t.rules, t.routing = true, true
	case in == inExternal || in == inOffices || in == inDepartments || in == inRoutes || in == inRouting || in == inMeta && string(key) == keyRuleOrder || in == inSettings:
		t.routing = true
	case in == inSeen || in == inMembers: // the key starts with the account's prefix
		name, _, _ := bytes.Cut(key, []byte{0})
		t.cabinets = append(t.cabinets, string(name))
	case in == inCounts:
		if name, ok := cabinetChanged(key); ok {
			t.cabinets = append(t.cabinets, name)
		}
	}
}

// noteChanges records a batch's changes for subscribers. Call it once readers can see them.
func (l *Ledger) noteChanges(t touched) {
	for _, key := range t.filed {
		l.searchIndex.Changed(splitKey(key))
	}
	l.inboxes.changes.note(t.turns)
	if t.allTurns {
		l.inboxes.changes.reset()
	}
	l.jobChanges.note(t.jobs)
	l.eventChanges.note(t.accounts)
	l.cabinets.note(t.cabinets)
	l.textChanges.note(t.texts)
	l.logins.note(t.logins)
	if t.allLogins {
		l.logins.reset()
	}
	l.tombstones.note(t.tombstones)
	if t.routing {
		l.routingVersion.Add(1)
	}
	if t.state {
		l.stateChanged.Store(true)
	}
}

// resetChanges notifies all observers that anything may have changed.
func (l *Ledger) resetChanges() {
	l.searchIndex.Forget()
	l.inboxes.changes.reset()
	l.jobChanges.reset()
	l.eventChanges.reset()
	l.cabinets.reset()
	l.textChanges.reset()
	l.logins.reset()
	l.tombstones.reset()
	l.routingVersion.Add(1)
	l.invalidateRules()()
	l.stateChanged.Store(true)
}

// invalidateRules clears the cached dial rules, members and sites. Call it before a change to them
// becomes visible, and call done afterwards.
func (l *Ledger) invalidateRules() (done func()) { return l.cache.invalidate() }

// Ways returns a version counter for the routing of faxes to the cluster's own numbers. It
// increases whenever nodes, lines, departments, routes, rules, settings or the result of Absence may
// have changed. Reads that follow the call see those changes.
func (l *Ledger) Ways() uint64 { return l.routingVersion.Load() }

// ChangedEvents returns the distinct case-folded accounts that have received events since
// cursor. Pass 0 first, then next. If ok is false, the changes are no longer available and any
// account may have new events. The cost is independent of the total number of accounts and
// events.
func (l *Ledger) ChangedEvents(cursor uint64) (accounts []string, next uint64, ok bool) {
	return l.eventChanges.since(cursor)
}

// Prefixes of the entries in the logins change log.
const (
	loginAccount = "a"
	loginSession = "s"
)

// ChangedLogins returns, sorted, the accounts created, changed or removed and the ids of the
// sessions ended since cursor. Pass 0 first, then next. If ok is false, anything may have
// changed.
func (l *Ledger) ChangedLogins(cursor uint64) (accounts, sessions []string, next uint64, ok bool) {
	names, next, ok := l.logins.since(cursor)
	for _, name := range names {
		if account, is := strings.CutPrefix(name, loginAccount); is {
			accounts = append(accounts, account)
		} else {
			sessions = append(sessions, name[len(loginSession):])
		}
	}
	return accounts, sessions, next, ok
}

// changeLog is a ring buffer of the ids of recently changed objects. Changes are numbered
// from 1.
type changeLog struct {
	mu    sync.Mutex
	last  uint64 // number of the latest change
	floor uint64 // changes up to this number are unavailable
	ring  []string
}

// note appends the ids of changed objects. Call it once readers can see the changes.
func (c *changeLog) note(ids []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ring == nil && len(ids) > 0 {
		c.ring = make([]string, ChangesKept)
	}
	for _, id := range ids {
		c.last++
		c.ring[c.last%ChangesKept] = id
	}
	if c.last > ChangesKept {
		c.floor = max(c.floor, c.last-ChangesKept)
	}
}

// reset discards the log, so that subscribers reread everything.
func (c *changeLog) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++
	c.floor = c.last
}

// since returns the distinct ids that changed after cursor, and the next cursor. ok is false
// if the log does not reach back that far.
func (c *changeLog) since(cursor uint64) (ids []string, next uint64, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if cursor < c.floor || cursor > c.last {
		return nil, c.last, false
	}
	for n := cursor + 1; n <= c.last; n++ {
		ids = append(ids, c.ring[n%ChangesKept])
	}
	slices.Sort(ids)
	return slices.Compact(ids), c.last, true
}

// ChangedJobs returns the current state of the jobs that have changed since cursor. Pass 0
// first, then next. If ok is false, as after a snapshot restore or Rebase, any job may have
// changed.
func (l *Ledger) ChangedJobs(cursor uint64) (jobs []fax.Job, next uint64, ok bool, err error) {
	ids, next, ok := l.jobChanges.since(cursor)
	if !ok || len(ids) == 0 {
		return nil, next, ok, nil
	}
	err = l.view(func(st state) error {
		for _, id := range ids {
			if !st.has(inJobs, id) { // dropped from the overlay by Rebase
				ok = false
				return nil
			}
			r, err := readIn[jobRecord](st, inJobs, id)
			if err != nil {
				return err
			}
			jobs = append(jobs, r.Job)
		}
		return nil
	})
	return jobs, next, ok, err
}

// ruleCache holds values that are read often and rarely change. Callers share them and must not
// modify them.
type ruleCache struct {
	mu       sync.Mutex
	calling  *Calling
	nodes    *[]fax.Node
	sites    *fax.Sites
	changing int    // number of changes in progress
	changed  uint64 // number of completed changes
}

// cached returns the value in a field of k, and calls read if there is none.
func cached[T any](k *ruleCache, field **T, read func() (*T, error)) (*T, error) {
	k.mu.Lock()
	last, changed := *field, k.changed
	k.mu.Unlock()
	if last != nil {
		return last, nil
	}
	last, err := read()
	if err != nil {
		return nil, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.changing == 0 && k.changed == changed {
		*field = last
	}
	return last, nil
}

// invalidate clears the cache. Call it before a change becomes visible, and call done
// afterwards.
func (k *ruleCache) invalidate() (done func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.calling, k.nodes, k.sites = nil, nil, nil
	k.changing++
	return func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.changing--
		k.changed++
	}
}

// Foretell registers fn as a commit hook. fn receives the events of committed commands as
// soon as they are executed, before they are on the local disk or visible to readers. It
// must not block. Events raised without quorum or restored from a snapshot are not passed
// to it.
func (l *Ledger) Foretell(fn func([]fax.Event)) { l.commitHook.Store(&fn) }

func (l *Ledger) runCommitHook(values [][]byte) {
	fn := l.commitHook.Load()
	if fn == nil || len(values) == 0 {
		return
	}
	events := make([]fax.Event, 0, len(values))
	for _, v := range values {
		var e fax.Event
		if unmarshal(v, &e) == nil { // readers will report a decoding error
			events = append(events, e)
		}
	}
	(*fn)(events)
}
