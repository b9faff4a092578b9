//go:build linux

package main

import (
	"fmt"
	"strings"
	"time"
)

// minOutage is the longest gap between writes that does not count as an outage.
const minOutage = time.Second

// healTime is how long writes may stay unavailable after a fault is healed. It is three
// times the target, because the nodes, the clients and the exchange share one machine.
const healTime = 15 * time.Second

// outage is a period longer than minOutage in which no node committed a write.
type outage struct{ from, to time.Duration }

// outages returns the outages between from and to. writes must be sorted.
func outages(writes []time.Duration, from, to time.Duration) (all []outage) {
	last := from
	gap := func(at time.Duration) {
		if at-last > minOutage {
			all = append(all, outage{last, at})
		}
	}
	for _, w := range writes {
		if w < from || w > to {
			continue
		}
		gap(w)
		last = w
	}
	gap(to)
	return all
}

// downtime is the write unavailability caused by one kind of fault.
type downtime struct {
	MS      int64 `json:"ms"`
	Longest int64 `json:"longest_ms"`
	// AfterHeal is the longest outage after the fault was healed, for example while a
	// restarted node is not yet ready.
	AfterHeal int64 `json:"after_heal_ms"`
}

// betweenFaults is the fault name given to outages that begin before the first fault.
const betweenFaults = "none"

// share is the part of an outage attributed to one fault. A fault accounts for the time
// until the next fault starts.
type share struct {
	event
	outage
	afterHeal time.Duration
}

// shares splits outages among faults, which must be sorted by time.
func shares(gaps []outage, faults []event) (all []share) {
	for _, g := range gaps {
		first := g.to
		for i, e := range faults {
			next := g.to
			if i+1 < len(faults) {
				next = min(next, faults[i+1].From)
			}
			first = min(first, e.From)
			if from := max(e.From, g.from); next > from {
				all = append(all, share{e, outage{from, next}, next - max(e.To, g.from)})
			}
		}
		if first >= g.from+time.Millisecond {
			all = append(all, share{event{Fault: betweenFaults}, outage{g.from, first}, 0})
		}
	}
	return all
}

// blame totals shares by fault name.
func blame(all []share) map[string]downtime {
	by := map[string]downtime{}
	for _, s := range all {
		ms := s.lasted().Milliseconds()
		a := by[s.Fault]
		by[s.Fault] = downtime{a.MS + ms, max(a.Longest, ms), max(a.AfterHeal, s.afterHeal.Milliseconds())}
	}
	return by
}

func (o outage) lasted() time.Duration { return o.to - o.from }

// Limits on write unavailability while a majority of nodes is healthy and connected. They
// allow for replacing a leader that is dead, hung (its own watchdog detects that) or
// partitioned.
const (
	deadLeader  = 3 * time.Second
	hungLeader  = 5 * time.Second
	anyMajority = 10 * time.Second // all other cases
)

// bounded gives the outage limit of each fault that always leaves a healthy majority.
var bounded = map[string]time.Duration{
	"kill-one": deadLeader, "kill-leader": deadLeader, "kill-caller": deadLeader, "line-drops": deadLeader, "restart-each": deadLeader,
	"power-one": deadLeader, "power-leader": deadLeader, "power-caller": deadLeader,
	"freeze-one": hungLeader, "freeze-leader": hungLeader, "disk-hangs-one": hungLeader, "disk-hangs-leader": hungLeader, "disk-pauses-leader": hungLeader,
	"disk-full-one": hungLeader, "disk-full-leader": hungLeader, "flush-fails": hungLeader,
	"cut-one": hungLeader, "cut-leader": hungLeader, "cut-minority": hungLeader, "island": hungLeader,
	"no-udp": hungLeader, "hostile": hungLeader,
	"half-cut": anyMajority, "lost-hand-over": anyMajority, "remove-cut-off": anyMajority, "year-away": anyMajority,
	"stop-beside-absent": hungLeader, "branches-fail": deadLeader,
	"slow-backup": anyMajority, "slow-fetch": anyMajority,
}

// worstOutage is the outage during a bounded fault that was longest relative to its limit.
type worstOutage struct {
	Fault string `json:"fault,omitempty"`
	What  string `json:"what,omitempty"`
	MS    int64  `json:"ms"`
	Fair  int64  `json:"fair_ms"` // the limit, scaled by the machine's slowdown
}

// checkBounded checks that writes resume within the limit while a majority is healthy.
func checkBounded(v *verdict, all []share, slow []slowness) (worst worstOutage) {
	for _, s := range all {
		limit, ok := bounded[s.Fault]
		if !ok {
			continue
		}
		l := worstOutage{s.Fault, s.What, s.lasted().Milliseconds(), scaled(limit, slow, s.outage).Milliseconds()}
		if worst.Fair == 0 || l.MS*worst.Fair > worst.MS*l.Fair {
			worst = l
		}
		if l.MS > l.Fair {
			v.violate("no write committed for %d ms at %v, during %s (%s), despite a healthy majority; the limit is %d ms", l.MS, s.from, s.Fault, s.What, l.Fair)
		}
	}
	return worst
}

// checkOutages checks that long outages happen only while no quorum is possible.
func (s *service) checkOutages(v *verdict, slow []slowness) {
	for _, g := range s.gaps {
		fair := scaled(anyMajority, slow, g)
		if g.lasted() <= fair {
			continue
		}
		var during []string
		for _, p := range s.shares {
			if p.from < g.to && p.to > g.from {
				during = append(during, fmt.Sprintf("%s (%s)", p.Fault, p.What))
			}
		}
		v.violate("no write committed for %v at %v, although a quorum was possible; the limit is %v: %s", g.lasted(), g.from, fair, strings.Join(during, ", "))
	}
}

// checkHealed checks that writes resume soon after a fault is healed.
func checkHealed(v *verdict, all []share, slow []slowness) {
	for _, s := range all {
		fair := scaled(healTime, slow, outage{s.to - s.afterHeal, s.to})
		if s.afterHeal > fair {
			v.violate("no write committed for %v at %v, after %s (%s) was healed; the limit is %v", s.afterHeal, s.to-s.afterHeal, s.Fault, s.What, fair)
		}
	}
}

// service summarizes the cluster's write availability.
type service struct {
	// UnavailableMS totals the periods of over a second in which no node committed a dial
	// rule although a majority was running and connected, for example during an election or
	// at startup. An unavailable minority does not count while the majority accepts writes.
	// NoMajorityMS is the time excluded because no quorum was possible. Unavailable breaks
	// the total down by fault.
	UnavailableMS int64               `json:"unavailable_ms"`
	LongestMS     int64               `json:"longest_unavailable_ms"`
	NoMajorityMS  int64               `json:"no_majority_ms"`
	Unavailable   map[string]downtime `json:"unavailable"`
	Worst         worstOutage         `json:"unavailable_worst"`
	// Recoveries lists, by fault, the milliseconds from the fault's end until every node had
	// committed a write.
	Recoveries map[string][]int64 `json:"back_after_ms"`
	gaps       []outage
	shares     []share
}

// account computes the totals. none lists the periods without a possible quorum.
func (s *service) account(writes []time.Duration, faults []event, none []outage, from, to time.Duration) {
	var gaps []outage
	for _, g := range outages(writes, from, to) {
		parts, without := g.withMajority(none)
		s.NoMajorityMS += without.Milliseconds()
		for _, p := range parts {
			if p.lasted() > minOutage {
				gaps = append(gaps, p)
			}
		}
	}
	for _, g := range gaps {
		ms := g.lasted().Milliseconds()
		s.UnavailableMS += ms
		s.LongestMS = max(s.LongestMS, ms)
	}
	s.gaps, s.shares = gaps, shares(gaps, faults)
	s.Unavailable = blame(s.shares)
}
