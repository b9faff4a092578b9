package desk

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Timing of the session monitors.
const (
	checkInterval     = 2 * time.Second       // between checks of the local sessions
	sweepInterval     = 5 * time.Second       // between checks of all slots
	minOrphanAge      = 15 * time.Second      // minimum time for which an orphaned slot is retained
	warnAhead         = 5 * time.Minute       // before a session ends; at most a quarter of the limit
	revocationPause   = 50 * time.Microsecond // pause after a revocation check, per session checked
	fullCheckInterval = time.Minute           // between revocation checks of all sessions
	claimTimeout      = 5 * time.Second       // for one round of slot claims
)

// watchRevocations closes the connections of revoked sessions as soon as this node's ledger
// has the revocation.
func (d *Desk) watchRevocations(ctx context.Context) {
	changes, stop := d.office.Ledger.WatchState()
	defer stop()
	all := time.NewTicker(fullCheckInterval)
	defer all.Stop()
	seen := uint64(0)
	for {
		accounts, sessions, last, known := d.office.Ledger.ChangedLogins(seen)
		if last != seen {
			affected := d.sessions.filter(func(g *localSession) bool {
				if !known {
					return true
				}
				_, ended := slices.BinarySearch(sessions, g.id)
				_, changed := slices.BinarySearch(accounts, fax.Fold(g.account.Name))
				return ended || changed
			})
			for _, g := range affected {
				if why := d.revoked(g); why != nil {
					d.dismiss(g.id, why)
				}
			}
			seen = last
			if pause.For(ctx, time.Duration(len(affected))*revocationPause) != nil {
				return
			}
		}
		select {
		case <-changes:
		case <-all.C: // a session may have opened while its account was changing
			seen = 0
		case <-ctx.Done():
			return
		}
	}
}

// revoked returns the reason why a session is no longer valid. It returns nil if the
// session is valid or the ledger cannot be read.
func (d *Desk) revoked(g localSession) error {
	if why, err := d.endReason(g.id); why != nil || err != nil {
		return why
	}
	a, _, err := d.office.Ledger.Account(g.account.Name)
	switch {
	case fax.KindOf(err) == fax.NotFound && err != nil, err == nil && a.Epoch != g.account.Epoch:
		return errSessionInvalid
	case err != nil:
		return nil
	}
	a, err = d.withTokenScopes(a, g.account.Key)
	switch {
	case fax.KindOf(err) == fax.BadLogin: // the API token is revoked or has expired
		return err
	case err == nil && lacksFactor(a):
		return errFactorMissing
	}
	return nil
}

// checkSessions enforces the time limits of local sessions. After a loss of quorum, it also
// marks their accounts as in use again (see needsSlot).
func (d *Desk) checkSessions(ctx context.Context) error {
	err := d.refreshLimits() // after an error, the earlier limits stay in force
	at := time.Now()
	for _, g := range d.sessions.filter(func(g *localSession) bool { return d.sessions.nearLimit(g, at) }) {
		err = cmp.Or(err, d.enforceLimits(ctx, g, at))
	}
	for _, g := range d.sessions.filter(func(g *localSession) bool { return g.account.Until != 0 && !at.Before(g.account.Until.Time()) }) {
		d.dismiss(g.id, errSessionInvalid)
	}
	if !d.sessions.presence.Alone() {
		d.claimSlots(ctx)
	}
	return err
}

// enforceLimits ends a session that has reached its idle timeout or maximum lifetime.
// Shortly before that, it warns the session's clients.
func (d *Desk) enforceLimits(ctx context.Context, g localSession, at time.Time) error {
	ends, why := d.sessions.ends(g)
	switch {
	case ends.IsZero(): // the limit was lifted meanwhile
		return nil
	case !at.Before(ends):
		if len(d.sessions.connsOf(g.id)) == 0 && d.elsewhere(g.id) { // the session has moved
			d.sessions.remove(g.id)
			return nil
		}
		return d.endSession(ctx, g.id, g.account.Name, "", why)
	case !g.warned.IsZero():
		return nil
	}
	n := fax.Notice{Text: fmt.Sprintf("this session ends in %v: %s", ends.Sub(at).Round(time.Second), why), At: fax.At(ends)}
	for _, x := range d.sessions.connsOf(g.id) {
		if err := x.warn(n); err != nil {
			d.office.Log.Debug("cannot warn client of session expiry", "session", g.id, "err", err)
		}
	}
	d.sessions.edit(g.id, func(g *localSession) { g.warned = at })
	return nil
}

// sessionIndex is implemented by a Presence that finds sessions without copying and
// sorting them all. That matters when thousands of clients change nodes together.
type sessionIndex interface {
	// Elsewhere reports whether a session has a client at another live node.
	Elsewhere(sessionID string) bool
	// SessionsOf returns an account's clients at all live nodes.
	SessionsOf(account string) []presence.Session
}

// elsewhere reports whether the session is logged in at another node.
func (d *Desk) elsewhere(id string) bool {
	if d.sessions.presence == nil {
		return false
	}
	if index, ok := d.sessions.presence.(sessionIndex); ok {
		return index.Elsewhere(id)
	}
	return slices.ContainsFunc(d.sessions.presence.Sessions(), func(p presence.Session) bool { return p.ID == id && p.Node != d.office.Node })
}

func (s *sessionTable) nearLimit(g *localSession, at time.Time) bool {
	l := s.limits().of(g)
	soon := at.Add(warnTime(l, *g))
	return l.Life > 0 && !soon.Before(g.started.Add(l.Life)) || l.Idle > 0 && !soon.Before(g.active.Add(l.Idle))
}

// ends returns when and why a session will expire. The zero time means never.
func (s *sessionTable) ends(g localSession) (ends time.Time, why string) {
	if life := s.limits().Life; life > 0 {
		ends, why = g.started.Add(life), fmt.Sprintf("the maximum session lifetime is %v", life)
	}
	if idle := s.limits().of(&g).Idle; idle > 0 {
		if end := g.active.Add(idle); ends.IsZero() || end.Before(ends) {
			ends, why = end, fmt.Sprintf("no activity for %v", idle)
		}
	}
	return ends, why
}

// warnTime returns how long before the end of a session the user is warned.
func warnTime(s Seating, g localSession) time.Duration {
	limit := s.Life
	if s.Idle > 0 && (limit == 0 || s.Idle < limit) {
		limit = s.Idle
	}
	return min(warnAhead, limit/4)
}

// claimSlots restores the ledger records that mark the accounts of local sessions as in use
// (see needsSlot). During a partition the cluster may have removed such a record or given the
// account to another session.
func (d *Desk) claimSlots(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	for _, g := range d.sessions.filter(func(g *localSession) bool { return !g.gone && d.sessions.needsSlot(g.account) }) {
		if ctx.Err() != nil {
			return
		}
		s, err := d.office.Ledger.Seat(g.account.Name, g.id)
		if err == nil && (s.Taken == g.slot || s.Node != d.office.Node) || err != nil && fax.KindOf(err) != fax.NotFound {
			continue
		}
		taken, err := d.takeSlot(ctx, g, true)
		switch kind := fax.KindOf(err); {
		case err == nil && taken != 0:
			g.slot = taken
			if !d.sessions.setSlot(g.id, taken) && !d.elsewhere(g.id) { // the session ended during the claim
				d.releaseSlot(g)
			}
		case err != nil && kind == fax.Conflict:
			if err := d.endSession(ctx, g.id, g.account.Name, "", err.Error()); err != nil {
				d.office.Log.Warn("cannot end a duplicate session of an account that allows only one; will retry", "session", g.id, "err", err)
			}
		case err != nil && kind == fax.BadLogin:
			d.dismiss(g.id, cmp.Or(d.revoked(g), err))
		}
	}
}

// orphanSlot records when the session that holds a slot disappeared from all nodes.
type orphanSlot struct {
	taken uint64
	since time.Time
}

// sweep marks single-login accounts as no longer in use once their session has been absent from
// all nodes for the grace period. The ledger ignores the change if the session has returned
// meanwhile. Only the leader does this.
func (d *Desk) sweep(ctx context.Context, missingSessions map[string]orphanSlot, at time.Time) (err error) {
	var seats []ledger.Seat
	if d.leads() {
		seats, err = d.office.Ledger.Seats("")
	}
	if err != nil || len(seats) == 0 {
		clear(missingSessions)
		return err
	}
	var failure error
	shown := map[string]bool{}
	for _, p := range d.sessions.presence.Sessions() {
		shown[p.ID] = true
	}
	there := map[string]bool{}
	for _, s := range seats {
		there[s.ID] = true
		m, known := missingSessions[s.ID]
		switch {
		case shown[s.ID]:
			delete(missingSessions, s.ID)
		case !known || m.taken != s.Taken:
			missingSessions[s.ID] = orphanSlot{s.Taken, at}
		case at.Sub(m.since) >= max(d.sessions.grace(s.Visitor), minOrphanAge):
			if _, err := d.office.Propose(ctx, ledger.LeaveSeat{
				ID:      s.ID,
				Account: s.Account,
				Taken:   s.Taken,
				Why:     "the client is no longer connected to any node",
				Node:    d.office.Node,
				At:      fax.At(at),
			}); err != nil {
				failure = fmt.Errorf("%s: %w", s.Account, err)
				continue
			}
			d.office.Log.Info("session gone", "session", s.ID, "account", s.Account, "node", s.Node)
		}
	}
	maps.DeleteFunc(missingSessions, func(id string, _ orphanSlot) bool { return !there[id] })
	return failure
}
