package delivery

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// busyHook is a webhook with two pending events for each of its faxes. A commit takes 30 ms.
type busyHook struct {
	*hook
	deposed    atomic.Bool
	requesting sync.Mutex
	requests   atomic.Int32
	events     map[string][]fax.EventKind // by fax
}

const busyFaxes = 100

func withBusyHook(t *testing.T, test func(*testing.T, *busyHook)) {
	synctest.Test(t, func(t *testing.T) {
		h := &busyHook{hook: newHook(t), events: map[string][]fax.EventKind{}}
		defer h.ledger.Close()
		for i := range busyFaxes {
			h.happens(fmt.Sprint("fax", i))
		}
		test(t, h)
	})
}

func (h *busyHook) Deliveries(context.Context) ([]ledger.Delivery, error) {
	if h.deposed.Load() {
		return nil, nil
	}
	return h.ledger.Deliveries("north", 200)
}

func (h *busyHook) Propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	if !ledger.KnownTo([]fax.Node{{Knows: ledger.Floor}}, c) {
		h.t.Errorf("the previous release does not know %T", c)
	}
	if err := pause.For(ctx, 30*time.Millisecond); err != nil {
		return ledger.Result{}, err
	}
	return h.hook.Propose(ctx, c)
}

// lead runs a leader for the given time, with a receiver that takes the time request to respond.
func (h *busyHook) lead(lifetime, request time.Duration) {
	k := webhooks
	k.Deliver = func(_ context.Context, a Attempt) (string, error) {
		if !h.requesting.TryLock() {
			h.t.Error("two requests overlap")
			return "200 OK", nil
		}
		defer h.requesting.Unlock()
		h.requests.Add(1)
		h.events[a.Fax()] = append(h.events[a.Fax()], a.Event.Event.Kind)
		time.Sleep(request)
		return "200 OK", nil
	}
	r, err := Open(Config{
		Node:    "north",
		Cluster: h,
		Dir:     h.dirs[0],
		Log:     slog.New(slog.DiscardHandler),
		Kinds:   map[string]Kind{fax.KindWebhook: k},
		Current: func(d ledger.Delivery) bool { return !h.deposed.Load() && h.ledger.IsCurrent(d) },
	})
	if err != nil {
		h.t.Fatal(err)
	}
	time.Sleep(lifetime)
	r.Close()
}

// wantAllInOrder allows the repetition of an event only before the next one of its fax.
func (h *busyHook) wantAllInOrder() {
	h.t.Helper()
	if pending, err := h.ledger.Deliveries("north", 200); len(pending) > 0 || len(h.events) != busyFaxes || err != nil {
		h.t.Errorf("%d faxes were announced, and %d events are pending: %v", len(h.events), len(pending), err)
	}
	for id, events := range h.events {
		if !slices.Equal(slices.Compact(slices.Clone(events)), []fax.EventKind{fax.EventReceived, fax.EventDeleted}) {
			h.t.Fatalf("the events of %s are %v", id, events)
		}
	}
}

func TestEventsShareCommits(t *testing.T) {
	withBusyHook(t, func(t *testing.T, h *busyHook) {
		h.lead(time.Second, time.Millisecond)
		h.wantAllInOrder()
		if n := h.requests.Load(); n != 2*busyFaxes {
			t.Errorf("%d requests for %d events", n, 2*busyFaxes)
		}
	})
}

func TestOrderSurvivesDyingLeaders(t *testing.T) {
	withBusyHook(t, func(t *testing.T, h *busyHook) {
		for range 30 {
			h.lead(45*time.Millisecond, time.Millisecond)
		}
		h.wantAllInOrder()
	})
}

func TestSeriesEndsEarly(t *testing.T) {
	const request = 10 * time.Millisecond
	for name, change := range map[string]func(*busyHook){
		"another leader":  func(h *busyHook) { h.deposed.Store(true) },
		"webhook removed": func(h *busyHook) { h.must(ledger.DropDestination{Name: "archive"}) },
	} {
		withBusyHook(t, func(t *testing.T, h *busyHook) {
			time.AfterFunc(request/2, func() { change(h) })
			h.lead(time.Minute, request)
			if n := h.requests.Load(); n != 1 {
				t.Errorf("%s: %d requests, want 1", name, n)
			}
		})
	}
}
