package main

import (
	"context"
	"slices"
	"sync"
	"time"
)

// tally tracks events by their text.
type tally struct {
	mu     sync.Mutex
	events map[string]*oneEvent
}

type oneEvent struct {
	part      string
	session   int
	requested time.Time
	committed bool // the node acknowledged the command
	delivery       // the latest one
	times     int
}

func newTally() *tally {
	return &tally{events: make(map[string]*oneEvent)}
}

// begin registers an event before it is created.
func (t *tally) begin(part, text string, session int, requested time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.events[text] = &oneEvent{part: part, session: session, requested: requested}
}

func (t *tally) committed(text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.events[text].committed = true
}

func (t *tally) came(h delivery) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if e := t.events[h.Text]; e != nil {
		e.delivery = h
		e.times++
	}
}

// judge counts a part's committed events that were not delivered, and those delivered
// twice.
func (t *tally) judge(part string) (lost, doubled int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range t.events {
		switch {
		case e.part != part:
		case e.times == 0 && e.committed:
			lost++
		case e.times > 1:
			doubled++
		}
	}
	return lost, doubled
}

// settle waits until all events of a part are delivered, or until the timeout.
func (t *tally) settle(ctx context.Context, part string, timeout time.Duration) {
	again := time.NewTicker(100 * time.Millisecond)
	defer again.Stop()
	for end := time.Now().Add(timeout); time.Now().Before(end); {
		if lost, _ := t.judge(part); lost == 0 {
			return
		}
		select {
		case <-again.C:
		case <-ctx.Done():
			return
		}
	}
}

// sinceRequest returns the sorted times from request to delivery of a part's events for the selected
// sessions. A failed request counts as requestTimeout.
func (t *tally) sinceRequest(part string, selected func(session int) bool) (took []time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range t.events {
		switch {
		case e.part != part || !selected(e.session):
		case !e.committed:
			took = append(took, requestTimeout)
		case e.times > 0:
			took = append(took, e.Came.Sub(e.requested))
		}
	}
	slices.Sort(took)
	return took
}

func percentileMs(sorted []time.Duration, p int) float64 { return milliseconds(percentile(sorted, p)) }

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// routes counts a part's delivered events by their route.
func (t *tally) routes(part string) map[string]int {
	t.mu.Lock()
	defer t.mu.Unlock()
	counts := map[string]int{}
	for _, e := range t.events {
		if e.part == part && e.times > 0 {
			counts[e.Way]++
		}
	}
	return counts
}
