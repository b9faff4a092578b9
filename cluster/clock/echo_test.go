package clock

import (
	"context"
	"log/slog"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/peer"
)

func TestRunReportsRoundTrips(t *testing.T) {
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		want := map[string]time.Duration{"south": 120 * time.Millisecond, "west": 3 * time.Millisecond}
		got := map[string]time.Duration{}
		var farthest time.Duration
		ctx, cancel := context.WithCancel(t.Context())
		New(Config{
			ID:       id,
			Voters:   func() []string { return []string{"south", "west"} },
			Logger:   slog.New(slog.DiscardHandler),
			Measured: func(node string, trip time.Duration) { got[node] = trip },
			Call: func(_ context.Context, node, _ string, _ []byte) ([]byte, error) {
				time.Sleep(want[node])
				return nil, nil
			},
			Pace: func(trip time.Duration) error {
				farthest = trip
				cancel()
				return nil
			},
		}).Run(ctx)
		if !maps.Equal(got, want) || farthest != want["south"] {
			t.Errorf("measured %v, of which the longest is %v; want %v", got, farthest, want)
		}
	})
}

// measure returns the round-trip time, or fails if there is no response.
func TestMeasure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const way = 20 * time.Millisecond
		north := New(Config{Call: func(ctx context.Context, node, method string, body []byte) ([]byte, error) {
			if node != "south" {
				return nil, peer.ErrUnsent
			}
			time.Sleep(way)
			defer time.Sleep(way)
			return Answer(ctx, "north", body)
		}})
		trip, ahead, ok := north.measure(t.Context(), "south")
		if !ok || trip != 2*way {
			t.Errorf("measured %v, %v", trip, ok)
		}
		if ahead == nil || ahead.Abs() > 2*time.Millisecond { // times have millisecond resolution
			t.Errorf("the clock, which is the same, is ahead by %v", ahead)
		}
		if trip, _, ok := north.measure(t.Context(), "nobody"); ok {
			t.Errorf("measured %v to nobody", trip)
		}
	})
}

// Peers may come up while a node without voters is choosing clocks to compare.
func TestOthersComeUp(t *testing.T) {
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		var up []string
		asked := 0
		north := New(Config{
			ID: id, Voters: func() []string { return nil }, Ahead: func(time.Duration) {}, Logger: slog.New(slog.DiscardHandler),
			Others: func() []string {
				defer func() { up = []string{"south", "west"} }()
				return up
			},
			Call: func(ctx context.Context, _, _ string, body []byte) ([]byte, error) {
				asked++
				return Answer(ctx, "north", body)
			},
		})
		ctx, cancel := context.WithTimeout(t.Context(), 5*probeInterval/2)
		defer cancel()
		north.Run(ctx)
		if asked != 2*probeCount {
			t.Errorf("the others were asked %d times, want %d", asked, 2*probeCount)
		}
	})
}
