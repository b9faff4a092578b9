package web

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"log/slog"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Timeouts and limits of visits.
const (
	visitTimeout   = 10 * time.Minute // without requests or subscribers; the cookie then opens a new visit
	sweepInterval  = time.Minute
	renewBefore    = 6 * time.Hour // a token is renewed when this much validity remains
	maxVisits      = 20_000
	maxSubscribers = 16 // event streams per browser
)

// clientName identifies browser sessions in the activity record.
const clientName = fax.WebClient

// visit is this node's state for one browser session.
type visit struct {
	fullVisit
	renew func(*visit) // renews the token immediately

	// withheld is a token that must not replace the browser's cookie, or "". Every login issues a
	// token, and an unknown token causes a login, so nodes that share a cookie would never stop
	// replacing it. Only a session's first visit at a node does so before it is renewed.
	withheld string

	responses responseCache
	undoable  undoList
	overview  overviewCache
	listed    atomic.Pointer[uint64] // the InboxVersion of a page whose event stream has not begun

	mu           sync.Mutex
	seen         time.Time // time of the last request
	subscribers  map[*subscriber]bool
	done         map[onceKey]bool   // actions already performed; see once
	previews     map[string]preview // by ID
	previewCount int                // number of previews created
	last         uint64             // sequence number of the newest event pushed
	endErr       error              // why the session ended
}

// lastSeq returns the sequence number of the account's newest known event. A page whose data
// is read afterwards needs only later events.
func (v *visit) lastSeq() uint64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.last
}

type onceKey struct{ what, fax string }

// first records an action on a fax, such as "read", and reports whether this is its first
// occurrence in the browser session.
func (v *visit) first(action, faxID string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	first := !v.done[onceKey{action, faxID}]
	v.done[onceKey{action, faxID}] = true
	return first
}

// once calls fn at most once per browser session for an action on a fax. If fn fails, the
// next call retries.
func (v *visit) once(action, faxID string, fn func() error) error {
	if !v.first(action, faxID) {
		return nil
	}
	err := fn()
	if err != nil {
		v.forget(action, faxID)
	}
	return err
}

func (v *visit) forget(what, id string) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.done, onceKey{what, id})
}

// visits holds the browser sessions on this node, keyed by the hash of their token.
type visits struct {
	desk Desk
	log  *slog.Logger

	mu     sync.Mutex
	all    map[[32]byte]*visit
	counts map[string]int // number of visits, by session ID
	closed bool
	sweep  *time.Timer
}

func newVisits(desk Desk, log *slog.Logger) *visits {
	return &visits{desk: desk, log: log, all: map[[32]byte]*visit{}, counts: map[string]int{}}
}

// open signs a browser in with a password or its cookie's token. Concurrent requests with the
// same token share one session.
func (a *visits) open(ctx context.Context, l fax.Login) (*visit, error) {
	l.Client, l.Run = clientName, rand.Text()
	who, err := a.desk.Login(ctx, l)
	if err != nil {
		return nil, err
	}
	s := who.Session()
	v := &visit{fullVisit: complete(who), renew: func(v *visit) { a.renew(context.Background(), v, true) }, last: s.Last, seen: time.Now(), subscribers: map[*subscriber]bool{}, done: map[onceKey]bool{}}
	a.mu.Lock()
	defer a.mu.Unlock()
	switch old := a.all[keyOf(l.Token)]; {
	case a.closed:
		return nil, fax.Errorf(fax.Unavailable, "this server is shutting down")
	case l.Token != "" && old != nil:
		return old, nil
	case len(a.all) >= maxVisits:
		return nil, fax.Errorf(fax.Busy, "this server has too many sessions; use another server")
	}
	if a.counts[s.ID] > 0 {
		v.withheld = s.Token
	}
	a.counts[s.ID]++
	v.Stay(v)
	a.all[keyOf(s.Token)] = v
	if l.Token != "" {
		a.all[keyOf(l.Token)] = v
	}
	if a.sweep == nil {
		a.sweep = time.AfterFunc(sweepInterval, a.expire)
	}
	return v, nil
}

func keyOf(token string) [32]byte { return sha256.Sum256([]byte(token)) }

// get returns the browser session for a token. It resumes the session if necessary, as
// after a restart or a failover from another node.
func (a *visits) get(ctx context.Context, token string, remote netip.AddrPort) (*visit, error) {
	a.mu.Lock()
	v := a.all[keyOf(token)]
	a.mu.Unlock()
	if v == nil {
		var err error
		if v, err = a.open(ctx, fax.Login{Token: token, Remote: remote}); err != nil {
			return nil, err
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.seen = time.Now()
	return v, v.endErr
}

// renew replaces a session's token if half the token's lifetime has passed, or if force is
// true.
func (a *visits) renew(ctx context.Context, v *visit, force bool) {
	s := v.Session()
	if now, err := v.Account(); err == nil && now.Name == s.Account && now.Rights != s.Rights {
		force = true // pages offer what the session's rights allow
	}
	if !force && time.Until(s.Expires.Time()) > renewBefore {
		return
	}
	next, err := v.Renew(ctx, "")
	if err != nil { // the old token is still valid; the next request retries
		a.log.Debug("web session renewal failed; will retry", "account", s.Account, "err", err)
		return
	}
	a.addToken(v, next.Token)
}

// addToken registers a new token for a browser session. The old token remains valid for
// requests in flight.
func (a *visits) addToken(v *visit, token string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.closed {
		a.all[keyOf(token)] = v
	}
}

func (a *visits) expire() {
	gone := map[*visit]bool{}
	a.mu.Lock()
	for key, v := range a.all {
		v.mu.Lock()
		if v.endErr != nil || len(v.subscribers) == 0 && time.Since(v.seen) > visitTimeout {
			gone[v] = true
			delete(a.all, key)
		}
		v.mu.Unlock()
	}
	for v := range gone {
		id := v.Session().ID
		a.counts[id]--
		if a.counts[id] <= 0 {
			delete(a.counts, id)
		}
	}
	a.sweep = nil
	if len(a.all) > 0 && !a.closed {
		a.sweep = time.AfterFunc(sweepInterval, a.expire)
	}
	a.mu.Unlock()
	for v := range gone {
		v.Close(true)
	}
}

func (a *visits) close() {
	a.mu.Lock()
	a.closed = true
	if a.sweep != nil {
		a.sweep.Stop()
	}
	all := map[*visit]bool{}
	for _, v := range a.all {
		all[v] = true
	}
	clear(a.all)
	a.mu.Unlock()
	for v := range all {
		v.Close(true)
	}
}
