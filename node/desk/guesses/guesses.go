// Package guesses rate-limits password guessing: it counts failed logins and computes the
// delay before the next attempt.
package guesses

import (
	"log/slog"
	"maps"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk/budget"
)

// Limits on wrong passwords, per account and per address.
//
// After the free attempts, each failure doubles the time for which the account accepts no
// password. The maximum is short, so that an attacker cannot lock users out.
//
// A whole site may share one NAT address. An address therefore counts the accounts with
// failed logins, so that one user or script that keeps failing counts once, and a correct
// password removes its account from the count. Beyond the free attempts, logins from the
// address are queued and spaced out rather than refused.
const (
	FreeOfAccount = 5
	FreeOfAddress = 20
	MostOfAccount = 30 * time.Second
	MostOfAddress = 10 * time.Second // between two attempts
	firstDelay    = time.Second
	counterTTL    = time.Hour
	decayInterval = 3 * time.Minute     // an address's count drops by one
	TurnTime      = 15 * time.Second    // maximum time that a login is queued
	maxQueued     = 16                  // queued logins per address
	homeTTL       = 30 * 24 * time.Hour // how long an address is trusted for an account after a successful login
	sweepInterval = 10 * time.Minute
	MaxRemembered = 20_000 // counters in memory
	MaxShown      = 4096   // counters published to other nodes
	MaxHomes      = 20_000 // trusted pairs of account and address
)

// Rate limit on log lines about failures to publish a counter.
const (
	logBurst    = 5
	logInterval = 10 * time.Second
)

// Tries shares failed-login counters between nodes.
type Tries interface {
	ShowWrong(w presence.Wrong) error
	HideWrong(key string)
	// WrongsElsewhere returns the counters that other nodes publish for a key.
	WrongsElsewhere(key string) []presence.Wrong
}

// Guesses counts wrong passwords per account and per address, including those seen by other
// nodes.
//
// Each node gossips its own counters and sums them all. They are not in the ledger, where
// every guess would need a quorum and a durable write on every node. A partitioned node
// counts alone, and restarting all nodes resets the counters; both give an attacker only a
// few more attempts. A correct password or an administrator clears an account's counters at
// all nodes.
//
// An attacker must not be able to lock a user out, so the login delay is at most 30
// seconds. An address from which the account has logged in before is a home address. Only
// failures from that address delay the account there. While its last password was correct,
// it also skips the address's login queue.
type Guesses struct {
	tries    Tries // nil on a standalone node
	log      *slog.Logger
	logLimit *budget.Budget

	mu        sync.Mutex
	counters  map[string]counter
	published int // number of published counters
	swept     time.Time
	homes     map[string]time.Time // time of the last successful login, by homeKey
	queued    map[string]int       // queued logins, by AddressKey
}

type counter struct {
	times     int
	last      time.Time
	since     time.Time // for an address: time of the last decay
	cleared   time.Time // failures at any node before this time are ignored
	published bool
}

// New returns an empty table of failed logins. gossip may be nil on a standalone node.
func New(gossip Tries, log *slog.Logger) *Guesses {
	return &Guesses{tries: gossip, log: log, logLimit: budget.New(logBurst, logInterval), counters: make(map[string]counter), homes: make(map[string]time.Time), queued: make(map[string]int)}
}

// AccountKey returns the key of an account's failed-login counter.
func AccountKey(name string) string { return "account " + fax.Fold(name) }

// AddressKey returns the key of an address's failed-login counter. For IPv6 it uses the
// /64, which one customer controls.
func AddressKey(addr netip.Addr) string {
	addr = addr.Unmap().WithZone("")
	if addr.Is6() {
		if p, err := addr.Prefix(64); err == nil {
			return "address " + p.String()
		}
	}
	return "address " + addr.String()
}

// homeKey returns the key of the failed-login counter for one account at one address. Such
// counters are not shared with other nodes.
func homeKey(account string, addr netip.Addr) string {
	return homePrefix(account) + AddressKey(addr)
}

// homePrefix returns the key prefix of an account's per-address failed-login counters. Account
// names cannot contain a slash.
func homePrefix(account string) string { return "home " + fax.Fold(account) + "/" }

// limitsOf returns how many failed logins a counter allows without delay, and the maximum
// delay.
func limitsOf(key string) (freeFailures int, maxDelay time.Duration) {
	if isAddress(key) || strings.HasPrefix(key, "tokens ") {
		return FreeOfAddress, MostOfAddress
	}
	return FreeOfAccount, MostOfAccount
}

// Blocked returns how long logins to account from addr are refused.
func (w *Guesses) Blocked(account string, addr netip.Addr, now time.Time) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	if home := homeKey(account, addr); w.atHomeLocked(home, now) {
		return w.waitLocked(home, now)
	}
	return w.waitLocked(AccountKey(account), now)
}

func (w *Guesses) atHomeLocked(home string, now time.Time) bool {
	return now.Sub(w.homes[home]) < homeTTL
}

func (x counter) active(now time.Time) bool { return x.times > 0 && now.Sub(x.last) <= counterTTL }

// BlockedKey returns how long logins are refused for the account or address with the given
// counter key.
func (w *Guesses) BlockedKey(key string, now time.Time) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.waitLocked(key, now)
}

// waitLocked returns the remaining login delay for a key, from the counters of all nodes.
func (w *Guesses) waitLocked(key string, now time.Time) time.Duration {
	x := w.totalLocked(key, now)
	free, most := limitsOf(key)
	over := x.times - free
	if over <= 0 {
		return 0
	}
	return max(x.last.Add(min(firstDelay<<min(over-1, 20), most)).Sub(now), 0)
}

// totalLocked sums the unexpired failed logins for a key at all nodes.
func (w *Guesses) totalLocked(key string, now time.Time) (sum counter) {
	own := w.counters[key]
	var others []presence.Wrong
	if w.tries != nil {
		others = w.tries.WrongsElsewhere(key)
	}
	sum.cleared = own.cleared
	for _, o := range others {
		if at := o.Cleared.Time(); o.Cleared > 0 && at.After(sum.cleared) {
			sum.cleared = at
		}
	}
	add := func(times int, last time.Time) {
		if last.After(now) {
			last = now // clock skew
		}
		if times == 0 || now.Sub(last) > counterTTL || !last.After(sum.cleared) {
			return
		}
		sum.times += times
		if last.After(sum.last) {
			sum.last = last
		}
	}
	if isAddress(key) {
		own = own.decayed(now)
	}
	add(own.times, own.last)
	for _, o := range others {
		theirs := counter{times: o.Times, since: o.Last.Time()}
		if isAddress(key) {
			theirs = theirs.decayed(now)
		}
		add(theirs.times, o.Last.Time())
	}
	return sum
}

// AddKey increments the failed-login counter with the given key.
func (w *Guesses) AddKey(key string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.addLocked(key, now)
}

// Add counts a wrong password.
func (w *Guesses) Add(account string, addr netip.Addr, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	home := homeKey(account, addr)
	more := 1
	if w.counters[home].active(now) {
		more = 0 // the address's count already includes this account
	}
	w.addLocked(home, now)
	w.addLocked(AccountKey(account), now)
	w.countLocked(AddressKey(addr), more, now)
}

func (w *Guesses) addLocked(key string, now time.Time) {
	w.sweepLocked(now)
	x, known := w.counters[key]
	if !known && len(w.counters) >= MaxRemembered {
		w.evictLocked(now)
	}
	if cleared := w.totalLocked(key, now).cleared; now.Sub(x.last) > counterTTL || !x.last.After(cleared) {
		x.times = 0
	}
	x.times++
	x.last = now
	w.counters[key] = w.publishLocked(key, x)
}

// publishLocked gossips a failed-login counter to the other nodes. At most MaxShown
// counters are published.
func (w *Guesses) publishLocked(key string, x counter) counter {
	if w.tries == nil || strings.HasPrefix(key, "home ") || !x.published && w.published >= MaxShown {
		return x
	}
	entry := presence.Wrong{Key: key, Times: x.times, Last: fax.At(x.last)}
	if !x.cleared.IsZero() {
		entry.Cleared = fax.At(x.cleared)
	}
	if x.last.IsZero() {
		entry.Last = 0
	}
	if err := w.tries.ShowWrong(entry); err != nil {
		w.logLimit.Warn(w.log, "cannot share the number of wrong password attempts with the other nodes", "of", key, "err", err)
		return x
	}
	if !x.published {
		x.published = true
		w.published++
	}
	return x
}

func (w *Guesses) forgetLocked(key string, x counter) {
	delete(w.counters, key)
	if x.published {
		w.published--
		w.tries.HideWrong(key)
	}
}

func (w *Guesses) sweepLocked(now time.Time) {
	if now.Sub(w.swept) < sweepInterval {
		return
	}
	w.swept = now
	for key, x := range w.counters {
		if now.Sub(x.last) > counterTTL && now.Sub(x.cleared) > counterTTL {
			w.forgetLocked(key, x)
		}
	}
	maps.DeleteFunc(w.homes, func(_ string, at time.Time) bool { return now.Sub(at) > homeTTL })
}

// evictLocked frees an eighth of the table of failed-login counters at once, to amortize the
// cost during a flood. It evicts expired counters first, then those that cause no delay, then
// arbitrary ones.
func (w *Guesses) evictLocked(now time.Time) {
	for _, old := range []func(string, counter) bool{
		func(_ string, x counter) bool { return now.Sub(x.last) > counterTTL },
		func(key string, _ counter) bool { return w.waitLocked(key, now) == 0 },
		func(string, counter) bool { return true },
	} {
		for key, x := range w.counters {
			if len(w.counters) < MaxRemembered*7/8 {
				return
			}
			if old(key, x) {
				w.forgetLocked(key, x)
			}
		}
	}
}

// RightFrom records a successful login. It clears the account's failed logins and gives addr
// its own failure counter for this account (see Guesses). Failures of other accounts from addr
// still count, so one valid password buys no extra guesses.
func (w *Guesses) RightFrom(account string, addr netip.Addr, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	home := homeKey(account, addr)
	if _, known := w.homes[home]; known || len(w.homes) < MaxHomes {
		w.homes[home] = now
	}
	if w.counters[home].active(now) {
		w.countLocked(AddressKey(addr), -1, now)
	}
	delete(w.counters, home)
	w.clearLocked(AccountKey(account), now)
}

// Right clears an account's failed logins at all nodes.
func (w *Guesses) Right(account string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for key, x := range w.counters {
		address, home := strings.CutPrefix(key, homePrefix(account))
		if !home {
			continue
		}
		if x.active(now) {
			w.countLocked(address, -1, now)
		}
		delete(w.counters, key)
	}
	w.clearLocked(AccountKey(account), now)
}

func (w *Guesses) clearLocked(key string, now time.Time) {
	all, own := w.totalLocked(key, now), w.counters[key]
	switch {
	case all.times == 0: // nothing to clear
	case all.times == own.times && own.last.Equal(all.last): // only this node has failures
		w.forgetLocked(key, own)
	default:
		own.times, own.cleared = 0, now
		w.counters[key] = w.publishLocked(key, own)
	}
}
