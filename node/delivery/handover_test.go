package delivery

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// queueSite is a cluster of north and south, with a kind "test" that north runs.
type queueSite struct {
	*hook
	kind Kind

	takenMu sync.Mutex
	taken   []string // "fax to address" for each accepted delivery
}

func newQueueSite(t *testing.T, deliver func(s *queueSite, ctx context.Context, a Attempt) error) *queueSite {
	s := &queueSite{hook: newHook(t)}
	t.Cleanup(func() { s.ledger.Close() })
	s.must(ledger.DropDestination{Name: "archive"})
	for _, name := range []string{"north", "south"} {
		s.must(ledger.PutNode{Node: fax.Node{Name: name, PeerAddr: "10.0.0.1:7487", ClientAddr: "10.0.0.1:7488", Fingerprint: strings.Repeat(map[string]string{"north": "a", "south": "b"}[name], 64)}})
	}
	s.kind = Kind{Backoff: []time.Duration{time.Minute, time.Hour}, MaxAge: 72 * time.Hour,
		Serves:  func(t fax.Target) bool { return t.Address != "elsewhere" },
		Deliver: func(ctx context.Context, a Attempt) (string, error) { return "ok", deliver(s, ctx, a) }}
	return s
}

func (s *queueSite) take(_ context.Context, a Attempt) error {
	s.takenMu.Lock()
	defer s.takenMu.Unlock()
	s.taken = append(s.taken, a.Fax()+" to "+a.To())
	return nil
}

func (s *queueSite) start() *Runner {
	r, err := Open(Config{Node: "north", Cluster: s.site, Dir: s.dirs[0], Log: slog.New(slog.DiscardHandler), Kinds: map[string]Kind{"test": s.kind}})
	if err != nil {
		s.t.Fatal(err)
	}
	return r
}

func (s *queueSite) run(d time.Duration) {
	defer s.start().Close()
	time.Sleep(d)
}

func (s *queueSite) enqueue(node, id, address string) {
	s.must(ledger.Enqueue{Target: fax.Target{Kind: "test", Address: address}, Event: fax.Event{Kind: fax.EventSent, Fax: id, Node: node, At: fax.At(time.Now())}})
}

// handOver lets r redistribute the deliveries, and make those that it has claimed.
func (s *queueSite) handOver(r *Runner, south Peer) {
	s.t.Helper()
	if err := r.Handover(s.t.Context(), s.ledger, map[string]Peer{"north": {}, "south": south}); err != nil {
		s.t.Fatal(err)
	}
	synctest.Wait()
}

func (s *queueSite) of(id string) fax.Delivery {
	s.t.Helper()
	found, err := s.ledger.FindDeliveries(fax.DeliveryFilter{Fax: id}, 10)
	if err != nil || len(found) != 1 {
		s.t.Fatalf("the deliveries of %s are %+v, %v", id, found, err)
	}
	return found[0]
}

// A receiver that hangs, refuses for good or is away for a day delays no other.
func TestReceiversAreIndependent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newQueueSite(t, func(s *queueSite, ctx context.Context, a Attempt) error {
			switch {
			case a.To() == "hanging":
				<-ctx.Done()
				return ctx.Err()
			case a.To() == "unknown":
				return Permanent(errors.New("550"))
			case a.To() == "away" && time.Since(s.begun) < 24*time.Hour:
				return Unavailable(errors.New("no answer"))
			}
			return s.take(ctx, a)
		})
		for _, address := range []string{"away", "hanging", "unknown", "working"} {
			s.enqueue("north", address, address)
		}
		s.run(time.Second)
		if d := s.of("unknown"); d.State() != fax.DeliveryFailed || d.Tries != 1 || d.Text != "550" || !slices.Equal(s.taken, []string{"working to working"}) {
			t.Errorf("after a second: %+v, %q", d, s.taken)
		}
		defer s.start().Close()
		time.Sleep(24 * time.Hour)
		synctest.Wait()
		away := s.of("away")
		if away.State() != fax.DeliveryPending || away.Tries != 25 {
			t.Fatalf("after a day: %+v", away)
		}
		s.must(ledger.RepeatDelivery{ID: away.ID, At: fax.At(time.Now())})
		synctest.Wait()
		if away = s.of("away"); away.State() != fax.DeliveryDone {
			t.Errorf("after an administrator asked for an attempt: %+v", away)
		}
	})
}

// The node stops at each step of a delivery that uses markers, as printing does. Only a stop
// between the side effect and the second marker repeats the delivery.
func TestStopAtEachStep(t *testing.T) {
	for _, c := range []struct {
		step   string
		copies int
		unsure bool
	}{{"before Begin", 1, false}, {"after Begin", 1, true}, {"after the side effect", 2, true}, {"before the commit", 1, false}} {
		synctest.Test(t, func(t *testing.T) {
			stopped := false
			s := newQueueSite(t, func(s *queueSite, ctx context.Context, a Attempt) error {
				steps := []func() error{a.Begin, func() error { return s.take(ctx, a) }, func() error { return nil }}
				for i, name := range []string{"before Begin", "after Begin", "after the side effect"} {
					if name == c.step && !stopped {
						<-ctx.Done()
						return ctx.Err()
					}
					if err := steps[i](); err != nil {
						return err
					}
				}
				return nil
			})
			s.enqueue("north", "a", "hall")
			s.dropOutcomes = true
			s.run(time.Second)
			stopped, s.dropOutcomes = true, false
			s.run(time.Second)
			if d := s.of("a"); d.State() != fax.DeliveryDone || len(s.taken) != c.copies || strings.HasPrefix(d.Text, "possible duplicate") != c.unsure {
				t.Errorf("%s: %d copies, %+v", c.step, len(s.taken), d)
			}
		})
	}
}

func TestHandover(t *testing.T) {
	for _, c := range []struct {
		name, owner, address string
		local                bool
		south                Peer
		want                 string // the responsible node afterwards
	}{
		{"up", "south", "x", false, Peer{}, "south"},
		{"restarting", "south", "x", false, Peer{Down: LostAfter - 1}, "south"},
		{"lost", "south", "x", false, Peer{Site: "far", Down: LostAfter}, "north"},
		{"lost, not configured here", "south", "elsewhere", false, Peer{Down: LostAfter}, "south"},
		{"local, same site", "south", "x", true, Peer{Down: LostAfter}, "north"},
		{"local, other site", "south", "x", true, Peer{Site: "far", Down: LostAfter}, "south"},
		{"no node", "", "x", false, Peer{}, "north"},
		{"not a member", "gone", "x", false, Peer{}, "north"},
		{"own, not configured here", "north", "elsewhere", false, Peer{}, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newQueueSite(t, (*queueSite).take)
			s.kind.Local = c.local
			s.enqueue(c.owner, "a", c.address)
			r := s.start()
			defer r.Close()
			if c.south.Down > 0 {
				s.handOver(r, Peer{Site: c.south.Site, Down: 1})
				time.Sleep(LostAfter)
			}
			s.handOver(r, c.south)
			if d := s.of("a"); d.Node != c.want || (d.State() == fax.DeliveryDone) != (c.want == "north") {
				t.Errorf("%s: %+v", c.name, d)
			}
		})
	}
}

// An island merges its work through the leader, perhaps before north sees that it is back.
func TestHandoverLeavesMergedDeliveries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newQueueSite(t, (*queueSite).take)
		r := s.start()
		defer r.Close()
		expect := func(when, want string, south Peer) {
			t.Helper()
			s.handOver(r, south)
			if d := s.of("a"); d.Node != want {
				t.Fatalf("%s, the delivery is at %q, want %s", when, d.Node, want)
			}
		}
		s.handOver(r, Peer{Down: time.Hour})
		s.enqueue("south", "a", "x")
		expect("after the merge", "south", Peer{Down: time.Hour})
		time.Sleep(LostAfter - time.Nanosecond)
		expect("while south has time to make it", "south", Peer{Down: time.Hour + LostAfter - time.Nanosecond})
		time.Sleep(time.Nanosecond)
		expect("once south is lost again", "north", Peer{Down: time.Hour + LostAfter})
	})
}
