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
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

type handler = func(context.Context, string, []byte) ([]byte, error)

// pairedNode is the Cluster and Network of north, which leads, or south. They are at different sites.
type pairedNode struct {
	Cluster
	rpc.Server
	ledger      *ledger.Ledger
	name, other string
	handlers    *sync.Map
}

func (n pairedNode) Handle(method string, f handler) { n.handlers.Store(n.name+method, f) }

func (n pairedNode) Call(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	f, _ := n.handlers.Load(node + method)
	return f.(handler)(ctx, n.name, body)
}

func (n pairedNode) Others(sameSite bool) []string {
	if sameSite {
		return nil
	}
	return []string{n.other}
}

func (n pairedNode) Events(context.Context) ([]ledger.Delivery, error) {
	return n.ledger.Deliveries("", 10)
}

func (n pairedNode) Deliveries(context.Context) ([]ledger.Delivery, error) {
	return n.ledger.Deliveries(n.name, map[string]int{"north": 10}[n.name])
}

// runPair runs both nodes for d, and returns their attempts. Those of a node fail with its faults, of
// which the last repeats. A timeout takes 2*declineFor.
func (s *queueSite) runPair(d time.Duration, faults map[string][]error) string {
	var handlers sync.Map
	for _, names := range [][2]string{{"south", "north"}, {"north", "south"}} {
		n, kind, left := pairedNode{Cluster: s.site, ledger: s.ledger, name: names[0], other: names[1], handlers: &handlers}, s.kind, faults[names[0]]
		kind.Deliver = func(_ context.Context, a Attempt) (string, error) {
			if errors.Is(left[0], context.DeadlineExceeded) {
				time.Sleep(2 * declineFor)
			}
			s.takenMu.Lock()
			defer s.takenMu.Unlock()
			err := left[0]
			s.taken, left = append(s.taken, n.name+":"+a.Fax()), left[min(1, len(left)-1):]
			return "ok", err
		}
		r, err := Open(Config{Node: n.name, Cluster: n, Network: n, Dir: s.t.TempDir(), Log: slog.New(slog.DiscardHandler), Kinds: map[string]Kind{"test": kind, fax.KindWebhook: kind}})
		if err != nil {
			s.t.Fatal(err)
		}
		defer r.Close()
	}
	time.Sleep(d)
	synctest.Wait()
	return strings.Join(s.taken, " ")
}

func TestFailover(t *testing.T) {
	down := Unavailable(errors.New("no route"))
	for _, c := range []struct {
		name  string
		north []error
		south error
		local bool
		want  string
	}{
		{"the queue follows", []error{down, nil}, nil, false, "north:a south:a south:b"},
		{"one round for each retry", []error{down, nil}, down, false, "north:a south:a south:a north:a north:b"},
		{"what may have arrived stays", []error{Uncertain(down), down}, nil, false, "north:a north:a south:b"},
		{"unknown recipient", []error{Permanent(errors.New("550"))}, nil, false, "north:a north:b"},
		{"a print stays at its site", []error{down}, nil, true, "north:a north:a"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newQueueSite(t, nil)
			s.kind.Local = c.local
			s.enqueue("north", "a", "x")
			s.enqueue("north", "b", "x")
			got := s.runPair(90*time.Second, map[string][]error{"north": c.north, "south": {c.south}})
			if sorted := func(s string) []string { return slices.Sorted(strings.FieldsSeq(s)) }; !slices.Equal(sorted(got), sorted(c.want)) || s.of("a").TakenFrom != "" {
				t.Errorf("%s: the attempts are %s, want %s; %+v", c.name, got, c.want, s.of("a"))
			}
		})
	}
}

func TestSlowFailuresGoRoundOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, timeout := newQueueSite(t, nil), []error{Unavailable(context.DeadlineExceeded)}
		s.enqueue("north", "a", "x")
		got := s.runPair(4*declineFor+time.Second, map[string][]error{"north": timeout, "south": timeout})
		if d := s.of("a"); got != "north:a south:a" || d.Tries != 1 {
			t.Errorf("after the attempts %s, the delivery is %+v", got, d)
		}
	})
}

func TestEventsGoThroughAnotherNode(t *testing.T) {
	blocked := Unavailable(excluded{errors.New("no route")})
	for _, c := range []struct {
		north, south error
		want         string // for the two events of one fax
	}{
		{blocked, nil, "north:a south:a south:a"},
		{blocked, blocked, "north:a south:a"},
		{Unavailable(errors.New("timed out")), nil, "north:a"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newQueueSite(t, nil)
			s.kind.InOrder = true
			s.must(ledger.PutDestination{
				Destination: fax.Destination{
					Name:    "records",
					Kind:    fax.KindWebhook,
					Address: "https://example.org",
					Events:  []fax.EventKind{fax.EventReceived, fax.EventDeleted},
				},
				Secret: "s",
			})
			s.happens("a")
			if got := s.runPair(time.Second, map[string][]error{"north": {c.north}, "south": {c.south}}); got != c.want {
				t.Errorf("%v and %v: the attempts are %s, want %s", c.north, c.south, got, c.want)
			}
		})
	}
}
