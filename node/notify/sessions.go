package notify

import (
	"net/netip"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

func (n *Notifier) syncSessionsLocked() {
	keys, last, known := n.cfg.Presence.ChangedSessions(n.upTo.sessions)
	n.upTo.sessions = last
	if known {
		for _, key := range keys {
			p, there := n.cfg.Presence.Session(key)
			n.syncSessionLocked(key, p, there)
		}
		return
	}
	// A session that moved to another node is briefly listed on both.
	there := make(map[string]presence.Session)
	for _, p := range n.cfg.Presence.Sessions("") {
		if known, ok := there[p.Key()]; !ok || p.Since > known.Since {
			there[p.Key()] = p
		}
	}
	for key, p := range there {
		n.syncSessionLocked(key, p, true)
	}
	for key := range n.sessions {
		if _, ok := there[key]; !ok {
			n.syncSessionLocked(key, presence.Session{}, false)
		}
	}
}

// syncSessionLocked adds, updates or removes one session to match the cluster's gossiped
// session table.
func (n *Notifier) syncSessionLocked(key string, p presence.Session, inTable bool) {
	s := n.sessions[key]
	switch {
	case !inTable && s == nil:
	case !inTable:
		n.unlistLocked(s, time.Now())
	case s == nil && p.Node != n.cfg.Node && !p.Addr.IsValid(): // only the client's own node can reach it
	case s == nil:
		n.addLocked(&session{Session: p, seen: n.since(p)})
	default:
		if s.Addr != p.Addr || s.Fingerprint != p.Fingerprint || s.Node != p.Node {
			n.stopCaller(s)
		}
		s.Session, s.graceEnd = p, time.Time{}
	}
}

// unlistLocked stops the callbacks of a session that the presence table no longer lists. The table
// also hides the sessions of a node that is down. Those are called for another Grace, because
// callbacks are their only route until they have logged in elsewhere.
func (n *Notifier) unlistLocked(s *session, now time.Time) {
	if s.graceEnd.IsZero() {
		s.graceEnd = now.Add(n.cfg.Grace)
	}
	if s.callable() && now.Before(s.graceEnd) && !n.cfg.Presence.Lives(s.Node) {
		n.wakeLocked(s, s.graceEnd)
		return
	}
	n.stopCaller(s)
	s.Addr, s.Fingerprint, s.graceEnd = netip.AddrPort{}, "", time.Time{}
	if s.fallback == nil {
		n.dropLocked(s)
	}
}

func (n *Notifier) addLocked(s *session) {
	account := fax.Fold(s.Account)
	n.sessions[s.Key()] = s
	if n.accounts[account] == nil {
		n.accounts[account] = make(map[*session]bool)
	}
	n.accounts[account][s] = true
	n.dirty[account] = true
}

func (n *Notifier) dropLocked(s *session) {
	account := fax.Fold(s.Account)
	delete(n.sessions, s.Key())
	if delete(n.accounts[account], s); len(n.accounts[account]) == 0 {
		delete(n.accounts, account)
	}
}

func (n *Notifier) stopCaller(s *session) {
	if s.caller != nil {
		s.caller.stop()
		s.caller = nil
	}
}

// since estimates the sequence number of the account's last event before session p began. Clock
// skew may make it too low; the only effect is that an extra event is delivered.
func (n *Notifier) since(p presence.Session) uint64 {
	last, err := n.cfg.Cluster.LastEvent(p.Account)
	if err != nil {
		return 0
	}
	seen := last
	for _, count := range [...]int{firstLookBack, lookBack} { // most sessions are newer than all events
		events, err := n.committedEvents(p.Account, last-min(last, uint64(count)), count)
		i := slices.IndexFunc(events, func(e fax.Event) bool { return e.At >= p.Since })
		if err != nil || i < 0 {
			break
		}
		seen = events[i].Seq - 1
	}
	return seen
}
