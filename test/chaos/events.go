//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Polling of account events during the run. A ledger retains only the newest
// ledger.EventsKept per account, so fewer than that must occur between polls.
const (
	eventPoll    = 4 * time.Second
	eventOverlap = 40 // events re-read from the last poll, which another node may have answered
)

// eventLog collects the numbered events that nodes returned during the run, by account and
// sequence number. It is safe for concurrent use.
type eventLog struct {
	mu      sync.Mutex
	events  map[string]map[uint64]fax.Event
	differ  []string         // conflicting events with the same number
	pollErr map[string]error // error of each account's last poll, or nil
}

// polledEvents is the final content of an eventLog.
type polledEvents struct {
	polled  map[string]map[uint64]fax.Event // by account and sequence number
	pollErr map[string]error                // error of each account's last poll
	differ  []string                        // conflicting events with the same number
}

// note records the result of a poll.
func (h *eventLog) note(account string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.pollErr == nil {
		h.pollErr = map[string]error{}
	}
	h.pollErr[account] = err
}

// add records the events returned by a node and returns their highest sequence number.
func (h *eventLog) add(account, node string, events []fax.Event) (last uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.events == nil {
		h.events = map[string]map[uint64]fax.Event{}
	}
	if h.events[account] == nil {
		h.events[account] = map[uint64]fax.Event{}
	}
	for _, e := range events {
		if e.Tentative() {
			continue // not numbered yet
		}
		if old, ok := h.events[account][e.Seq]; ok && old != e {
			h.differ = append(h.differ, fmt.Sprintf("%s returned event %d of %s as %s of %s, earlier it was %s of %s", node, e.Seq, account, e.Kind, e.Fax, old.Kind, old.Fax))
		}
		h.events[account][e.Seq] = e
		last = max(last, e.Seq)
	}
	return last
}

// follow polls an account's events at any available node until ctx is done.
func (h *eventLog) follow(ctx context.Context, p *user) {
	defer p.logout()
	for last := uint64(0); pause(ctx, eventPoll); {
		last = h.poll(ctx, p, last)
	}
}

// poll reads an account's events after sequence number last, and returns the newest number.
func (h *eventLog) poll(ctx context.Context, p *user, last uint64) uint64 {
	for more := true; more; {
		more = false
		asking, cancel := context.WithTimeout(ctx, requestTimeout)
		c, err := p.session(asking)
		if err == nil {
			var events []fax.Event
			if events, err = c.EventsAfter(asking, last-min(last, eventOverlap), 0); err == nil {
				now := max(last, h.add(p.account, c.Node(), events))
				last, more = now, now > last // a response holds a limited number of events
			}
		}
		cancel()
		if ctx.Err() == nil {
			h.note(p.account, err)
		}
	}
	return last
}

// readEvents returns every account's events from a ledger, in order.
func readEvents(l *ledger.Ledger) (map[string][]fax.Event, error) {
	accounts, err := l.Accounts()
	if err != nil {
		return nil, err
	}
	news := map[string][]fax.Event{}
	for _, a := range accounts {
		for after := uint64(0); ; {
			some, err := l.Events(a.Name, after, 0)
			if err != nil {
				return nil, err
			}
			if len(some) == 0 {
				break
			}
			news[a.Name] = append(news[a.Name], some...)
			after = some[len(some)-1].Seq
		}
	}
	return news, nil
}

// fullHistory prepends the polled events that the ledger no longer retains to the retained
// ones.
func fullHistory(heard map[uint64]fax.Event, kept []fax.Event) (all []fax.Event) {
	for _, seq := range slices.Sorted(maps.Keys(heard)) {
		if len(kept) > 0 && seq < kept[0].Seq {
			all = append(all, heard[seq])
		}
	}
	return append(all, kept...)
}

// follows reports whether next may be the event number after last. A recovery from quorum loss
// continues the numbers after a distant multiple of 1,000; see ledger.SkipEventNumbers.
func (f facts) follows(last, next uint64) bool {
	return next == last+1 || f.recovered && next > last+1_000_000 && next%1000 == 1
}

// checkPolled checks that polling returned events for every polled account that has any.
func checkPolled(v *verdict, f facts) {
	for account, err := range f.pollErr {
		for name, n := range f.nodes {
			if len(f.polled[account]) == 0 && len(n.events[account]) > 0 {
				v.violate("%s has events for %s, but polling returned none (%v)", name, account, err)
			}
		}
	}
}

// checkEvents checks that each account's events have no gaps or duplicates and match on all
// nodes, and that exactly the sent jobs have one "sent" event.
func checkEvents(v *verdict, f facts) {
	v.Violations = append(v.Violations, f.differ...)
	for name, n := range f.nodes {
		sent := map[string]int{}
		for account, kept := range n.events {
			told := map[fax.Event]bool{}
			news := fullHistory(f.polled[account], kept)
			for i, e := range news {
				if i > 0 && !f.follows(news[i-1].Seq, e.Seq) {
					v.violate("at %s event %d of %s follows %d", name, e.Seq, account, news[i-1].Seq)
				}
				if i == 0 && len(f.polled[account]) > 0 && !f.follows(0, e.Seq) {
					v.violate("at %s event %d of %s is the first", name, e.Seq, account)
				}
				if was, ok := f.polled[account][e.Seq]; ok && was != e {
					v.violate("at %s event %d of %s is %s of %s, but was delivered as %s of %s", name, e.Seq, account, e.Kind, e.Fax, was.Kind, was.Fax)
				}
				if told[e.Identity()] {
					v.violate("at %s account %s has a duplicate event: %s of %s", name, account, e.Kind, e.Fax)
				}
				told[e.Identity()] = true
				if e.Kind == fax.EventSent {
					sent[e.Fax]++
				}
			}
			for seq, e := range f.polled[account] {
				if last := news[len(news)-1].Seq; seq > last {
					v.violate("at %s the events of %s end at %d, but event %d, %s of %s, was delivered earlier", name, account, last, seq, e.Kind, e.Fax)
				}
			}
		}
		for account, heard := range f.polled {
			if len(heard) > 0 && len(n.events[account]) == 0 {
				v.violate("%s has lost all events of %s", name, account)
			}
		}
		for _, o := range f.orders {
			if j, ok := n.jobs[o.Job]; ok && (j.State == fax.Done) != (sent[o.Job] == 1) {
				v.violate("at %s job %s is %s and has %d sent events", name, o.Job, j.State, sent[o.Job])
			}
		}
	}
}
