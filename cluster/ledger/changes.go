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

// ChangesKept is how many changes of jobs, and how many of accounts' events, are
// remembered for those who follow them. Whoever is further behind reads all again.
const ChangesKept = 4096

// followed is what others follow.
type followed struct {
	changes  changes // of jobs, by their ids
	news     changes // of accounts' events, by the accounts' folded names
	cabinets changes // of counts, see ChangedCabinets
	logins   changes // of accounts and sessions, see ChangedLogins
	rules    kept[Calling]
	nodes    kept[[]fax.Node]
	cards    *search.Index
	hear     atomic.Pointer[func([]fax.Event)] // see Foretell
	ways     atomic.Uint64                     // see Ways
}

// touched is what a batch of commands has written of that others follow.
type touched struct {
	jobs     []string // ids
	accounts []string // folded names of those that have new events
	events   [][]byte // these events
	cabinets []string // see ChangedCabinets
	logins   []string // see ChangedLogins
	filed    []string // keys in inDrawers and inQueue
	rules    bool     // what Calling has
	ways     bool     // see Ways
}

func (t *touched) note(in bucket, key, value []byte) {
	switch {
	case t == nil:
	case in == inJobs && value != nil: // one that is deleted had ended
		t.jobs = append(t.jobs, string(key))
	case in == inEvents && value != nil:
		if name, _, ok := bytes.Cut(key, []byte{0}); ok {
			t.accounts = append(t.accounts, string(name))
			t.events = append(t.events, value)
		}
	case in == inDrawers || in == inQueue:
		t.filed = append(t.filed, string(key))
	case in == inAccounts:
		t.logins = append(t.logins, loginAccount+string(key))
	case in == inEnded && value != nil:
		t.logins = append(t.logins, loginSession+string(key))
	case in == inTokenNames && value == nil: // sessions go with their token
		name, _, _ := bytes.Cut(key, []byte{0})
		t.logins = append(t.logins, loginAccount+string(name))
	case in == inRules || in == inPlan || in == inBlocked || in == inNodes:
		t.rules, t.ways = true, t.ways || in == inNodes
	case in == inOffices || in == inDepartments || in == inRoutes || in == inSettings:
		t.ways = true
	case in == inSeen || in == inMembers: // the account's prefix comes first
		name, _, _ := bytes.Cut(key, []byte{0})
		t.cabinets = append(t.cabinets, string(name))
	case in == inCounts:
		if name, ok := cabinetChanged(key); ok {
			t.cabinets = append(t.cabinets, name)
		}
	}
}

// noteChanges takes in what readers of the ledger see already.
func (l *Ledger) noteChanges(t touched) {
	for _, key := range t.filed {
		l.cards.Changed(splitKey(key))
	}
	l.changes.note(t.jobs)
	l.news.note(t.accounts)
	l.cabinets.note(t.cabinets)
	l.logins.note(t.logins)
	if t.ways {
		l.ways.Add(1)
	}
}

// loseChanges says that anything may have changed.
func (l *Ledger) loseChanges() {
	l.cards.Forget()
	l.changes.lose()
	l.news.lose()
	l.cabinets.lose()
	l.logins.lose()
	l.ways.Add(1)
	l.rulesChange()()
}

// rulesChange is called before the rules or the members change for readers of the ledger,
// done after that.
func (l *Ledger) rulesChange() (done func()) {
	rules, nodes := l.rules.changes(), l.nodes.changes()
	return func() { rules(); nodes() }
}

// Ways is how often it may have changed for whom faxes to the cluster's own numbers are:
// its nodes, their lines, departments, routes, settings. Whoever reads them after that has them at
// least as they were then.
func (l *Ledger) Ways() uint64 { return l.ways.Load() }

// ChangedEvents is the folded names of the accounts that were told events after
// a number that an earlier call returned, each once, and the number of the last
// such change. If it is not known which ones were, those who follow look at all
// they follow, and go on from last. So does whoever has no number yet and gives 0.
// What it costs does not depend on how many accounts or events there are.
func (l *Ledger) ChangedEvents(after uint64) (accounts []string, last uint64, known bool) {
	return l.news.since(after)
}

// How the names begin that logins has.
const (
	loginAccount = "a"
	loginSession = "s"
)

// ChangedLogins is the folded names of the accounts that were made, changed or
// removed after a number that an earlier call returned, the ids of the sessions that
// were ended, both sorted, and the number of the last such change. If it is not known which ones
// they were, those who follow look at all, and go on from last.
func (l *Ledger) ChangedLogins(after uint64) (accounts, sessions []string, last uint64, known bool) {
	names, last, known := l.logins.since(after)
	for _, name := range names {
		if account, is := strings.CutPrefix(name, loginAccount); is {
			accounts = append(accounts, account)
		} else {
			sessions = append(sessions, name[len(loginSession):])
		}
	}
	return accounts, sessions, last, known
}

// changes are the names of the things that have changed last, in their order.
// The first change has the number 1.
type changes struct {
	mu    sync.Mutex
	last  uint64 // number of the last one
	floor uint64 // those up to it are not known
	ring  []string
}

// note takes in changes that readers of the ledger see already.
func (c *changes) note(ids []string) {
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

// lose says that any of the things may have changed.
func (c *changes) lose() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++
	c.floor = c.last
}

// since is the names of what changed after a number, each once, and the number of
// the last change; not known if that is too long ago.
func (c *changes) since(number uint64) (ids []string, last uint64, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if number < c.floor || number > c.last {
		return nil, c.last, false
	}
	for n := number + 1; n <= c.last; n++ {
		ids = append(ids, c.ring[n%ChangesKept])
	}
	slices.Sort(ids)
	return slices.Compact(ids), c.last, true
}

// ChangedJobs is the jobs that have changed after a number that an earlier call
// returned, as they are now, and the number of the last change. It is not known
// which ones have if that was too long ago, or the state was replaced since;
// then those who follow read all they follow again, and go on from last. So does
// whoever has no number yet and gives 0.
func (l *Ledger) ChangedJobs(after uint64) (jobs []fax.Job, last uint64, known bool, err error) {
	ids, last, known := l.changes.since(after)
	if !known || len(ids) == 0 {
		return nil, last, known, nil
	}
	err = l.view(func(st state) error {
		for _, id := range ids {
			if !st.has(inJobs, id) { // what a tail that was rebuilt has dropped
				known = false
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
	return jobs, last, known, err
}
