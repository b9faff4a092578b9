package reach

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// link simulates the network to the peer "south". A failure takes five seconds.
type link struct {
	table          *Table
	silent, closed atomic.Bool // for all requests, and for new connections
	checks         atomic.Int64
	trip           atomic.Int64 // time.Duration
	changes        []bool
}

func (l *link) Peers() []string { return []string{"south"} }

func (l *link) Detours() map[string]string { return nil }

func (l *link) Echo(context.Context, string) (time.Duration, bool) {
	return time.Duration(l.trip.Load()), !l.silent.Load()
}

func (l *link) Check(ctx context.Context, _ string, dial bool) bool {
	l.checks.Add(1)
	return l.request(ctx, dial)
}

func (l *link) request(ctx context.Context, dial bool) bool {
	begun, ok := time.Now(), !l.silent.Load() && !(dial && l.closed.Load())
	if !ok && pause.For(ctx, 5*time.Second) != nil {
		return false
	}
	if dial {
		l.table.Dialled("south", begun, ok, true)
	}
	l.table.Requested("south", begun, ok)
	return ok
}

func (l *link) route() members.Route { return l.table.Mesh(l.Peers())["north"]["south"] }

func TestTable(t *testing.T) {
	outage := func(t *testing.T, l *link) {
		l.silent.Store(true)
		l.request(t.Context(), false)
		time.Sleep(20 * time.Second)
		l.silent.Store(false)
		time.Sleep(35 * time.Second)
	}
	for name, c := range map[string]struct {
		story func(*testing.T, *link)
		want  []bool // the changes after the first
	}{
		"a healthy or dead peer is not checked": {func(t *testing.T, l *link) {
			time.Sleep(time.Hour)
			l.table.Gossiped("south", false)
			time.Sleep(time.Hour)
			if n := l.checks.Load(); n != 0 {
				t.Errorf("%d checks, want none", n)
			}
		}, []bool{false}},
		"slow handlers and impatient callers": {func(_ *testing.T, l *link) {
			for range 10 {
				begun := time.Now()
				time.Sleep(30 * time.Second)
				l.table.Requested("south", begun, false)
				l.table.Dialled("south", begun, false, false)
			}
		}, nil},
		"this process pauses during a check": {func(_ *testing.T, l *link) {
			begun := time.Now()
			time.Sleep(time.Minute)
			l.table.Pinged("south", begun, false)
		}, nil},
		"only open connections work": {func(t *testing.T, l *link) {
			l.closed.Store(true)
			begun := time.Now()
			l.request(t.Context(), true)
			for range 60 {
				time.Sleep(time.Second)
				l.request(t.Context(), false)
			}
			if lost := l.table.Of("south").Lost(false); !lost.Equal(begun) {
				t.Errorf("lost at %v, want %v", lost, begun)
			}
			l.closed.Store(false)
		}, []bool{false, true}},
		"gossip is wrong, and then the peer dies": {func(_ *testing.T, l *link) {
			l.table.Gossiped("south", false)
			time.Sleep(time.Minute)
			l.silent.Store(true)
		}, []bool{false, true, false}},
		"gossip loses a distant peer": {func(t *testing.T, l *link) {
			l.trip.Store(int64(3 * time.Second))
			l.table.Requested("south", time.Now(), false)
			time.Sleep(5 * time.Second)
			if got := l.table.Slack("south"); got != 12*time.Second || l.table.Slack("west") != 0 {
				t.Errorf("the slack is %v, want four round trips, and for this peer only", got)
			}
			l.table.Gossiped("south", false)
		}, nil},
		"the peer cannot reach this node": {func(t *testing.T, l *link) {
			for _, want := range []bool{false, true} {
				l.table.Reported("south", 1, members.Routes{"north": {Down: true}})
				if s := l.table.Of("south"); !s.Lost(false).IsZero() || s.Lost(true).IsZero() == want {
					t.Errorf("lost at %v, and both ways at %v; want never, and %t", s.Lost(false), s.Lost(true), want)
				}
				time.Sleep(patience)
			}
		}, nil},
		"the third outage is flapping": {func(t *testing.T, l *link) {
			for i := range 3 {
				outage(t, l)
				if got := l.route().Flaps; got != (i == 2) {
					t.Errorf("after %d outages, Flaps is %t", i+1, got)
				}
			}
			time.Sleep(flapWindow)
		}, []bool{false, true, false, true, false, true}},
		"restarts are not": {func(t *testing.T, l *link) {
			for run := range uint64(3) {
				outage(t, l)
				l.table.Reported("south", 1+run, nil)
			}
		}, []bool{false, true, false, true, false, true}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &link{}
				l.table = New("north", func(_ string, up bool) { l.changes = append(l.changes, up) })
				l.table.Gossiped("south", true)
				l.request(t.Context(), true)
				go l.table.Run(t.Context(), l)
				c.story(t, l)
				time.Sleep(time.Minute)
				synctest.Wait()
				if !slices.Equal(l.changes[1:], c.want) || l.route().Flaps {
					t.Errorf("the changes are %v and the route %+v, want %v and no flapping", l.changes[1:], l.route(), c.want)
				}
			})
		})
	}
}
