package sim

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/propose"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestLeaderUnreachableOneWay checks that a node that receives from the leader but cannot
// reach it by any route becomes an island, reports that, and accepts faxes. After healing,
// every node has each fax once.
func TestLeaderUnreachableOneWay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newSimCluster(t, "a1", "a")
		defer w.closeAll()
		w.join("a2", "a", "a1")
		w.join("b1", "b", "a1")
		time.Sleep(time.Minute)
		leader := w.nodes["a1"].Leader()
		if leader == "b1" {
			t.Fatal("the leader is at the wrong site")
		}
		b := w.nodes["b1"]
		for _, name := range []string{"a1", "a2"} {
			w.net.Bar(w.hosts["b1"], w.hosts[name])
		}
		w.net.Reset(w.hosts["b1"])
		order := func(id string) {
			t.Helper()
			begun := time.Now()
			job := fax.Job{ID: id, Owner: "admin", Number: "0301", Home: "b1", Submitted: fax.At(begun), Fax: fax.Document{Hash: strings.Repeat("0", 64), Size: 1, Pages: 1}}
			if _, err := b.Propose(t.Context(), ledger.Submit{Job: job}); err != nil {
				t.Errorf("order %s, after %v: %v", id, time.Since(begun), err)
			}
		}
		order("first")
		order("second")
		if b.Leader() != leader {
			t.Errorf("the leader is not heard any more: %q", b.Leader())
		}
		if _, alone := b.Alone(); !alone {
			t.Error("it does not say that it is alone")
		}
		if r, err := b.Report(t.Context()); err != nil || !r.Island {
			t.Errorf("its report does not say so: %q, %v", r.Warnings, err)
		}
		begun := time.Now()
		if err := b.Fresh(t.Context()); !errors.Is(err, propose.ErrStale) || time.Since(begun) > time.Second {
			t.Errorf("a question whether its ledger is fresh: %v, after %v", err, time.Since(begun))
		}
		if _, err := b.Propose(t.Context(), ledger.PutGroup{}); fax.KindOf(err) != fax.Unavailable || time.Since(begun) > time.Second {
			t.Errorf("what needs the majority: %v, after %v", err, time.Since(begun))
		}
		w.net.Mend()
		time.Sleep(30 * time.Second)
		if _, alone := b.Alone(); alone {
			t.Error("it is still alone")
		}
		for name, c := range w.nodes {
			for _, id := range []string{"first", "second"} {
				if j, err := c.Ledger().Job(id); err != nil || j.Alone != "" {
					t.Errorf("%s: order %s: %+v, %v", name, id, j, err)
				}
			}
		}
	})
}

// threeSites returns a cluster with two nodes at each of two sites and one at a third. It
// also returns the leader's site and another two-node site.
func threeSites(t *testing.T) (w *simCluster, leaders, other string) {
	w = newSimCluster(t, "a1", "a")
	for _, name := range []string{"a2", "b1", "b2", "c1"} {
		w.join(name, name[:1], "a1")
	}
	time.Sleep(time.Minute) // until all are voters
	leaders, other = w.nodes["c1"].Leader()[:1], "b"
	if leaders == other {
		other = "a"
	}
	return w, leaders, other
}

// between calls f for each pair of hosts of two sites.
func (w *simCluster) between(a, b string, f func(near, far netip.Addr)) {
	for x, at := range w.sites {
		for y, there := range w.sites {
			if at == a && there == b {
				f(w.hosts[x], w.hosts[y])
			}
		}
	}
}

// TestLinkToLeaderLost checks that a site whose link to the leader's site is cut, one-way
// or intermittent keeps working through a third site, and that each write commits once.
func TestLinkToLeaderLost(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w, leaders, site := threeSites(t)
		defer w.closeAll()
		losses := []struct {
			what     string
			to, from bool          // blocked directions, relative to the leader's site
			serves   time.Duration // uptime in every three seconds
		}{{"from the leader", false, true, 0}, {"most of the time", true, true, 300 * time.Millisecond}, {"to the leader", true, false, 0}, {"both ways", true, true, 0}}
		if !ground.Full {
			losses = losses[:2]
		}
		for _, c := range losses {
			set := func(f func(from, to netip.Addr)) {
				w.between(leaders, site, func(near, far netip.Addr) {
					if c.from {
						f(near, far)
					}
					if c.to {
						f(far, near)
					}
				})
			}
			set(w.net.Break)
			notes := 40
			if !ground.Full {
				notes = 16
			}
			for n := range notes {
				if c.serves > 0 && n%6 == 5 {
					set(w.net.Restore)
					time.Sleep(c.serves)
					set(w.net.Break)
				}
				node := fmt.Sprint(site, 1+n%2)
				begun := time.Now()
				_, err := w.nodes[node].Propose(t.Context(), ledger.Note{Activity: fax.Activity{At: 1, Who: "admin", Node: node, What: c.what, Object: fmt.Sprint(n)}})
				if took := time.Since(begun); err != nil || took > 6*time.Second {
					t.Errorf("%s, note %d at %s: after %v: %v", c.what, n, node, took, err)
				}
				if n > notes/4 {
					if err := w.nodes[node].Fresh(t.Context()); err != nil {
						t.Errorf("%s, after note %d, %s: %v", c.what, n, node, err)
					}
				}
				time.Sleep(500 * time.Millisecond)
			}
			w.net.Mend()
			time.Sleep(40 * time.Second)
			for name, node := range w.nodes {
				told := w.recorded(name, c.what)
				for n := range notes {
					if told[fmt.Sprint(n)] != 1 {
						t.Errorf("%s: %s tells note %d %d times", c.what, name, n, told[fmt.Sprint(n)])
					}
				}
				if r, err := node.Report(t.Context()); err != nil || len(r.Warnings) > 0 {
					t.Errorf("%s: %s, long after: %q, %v", c.what, name, r.Warnings, err)
				}
			}
		}
	})
}

func TestDistantNodeVotes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newSimCluster(t, "a1", "a")
		defer w.closeAll()
		w.join("b1", "b", "a1")
		w.join("far", "c", "a1")
		for _, name := range []string{"a1", "b1"} {
			roundTrip(600*time.Millisecond)(w.net, w.hosts["far"], w.hosts[name])
		}
		time.Sleep(2 * time.Minute)
		for name, c := range w.nodes {
			if r, err := c.Report(t.Context()); err != nil || len(r.Warnings) > 0 {
				t.Errorf("%s warns of %q, %v", name, r.Warnings, err)
			}
		}
		w.stop("b1")
		if _, err := w.nodes["far"].NewToken(t.Context(), "admin", 1, time.Hour); err != nil || !w.nodes["a1"].Members()[2].Voter {
			t.Errorf("the distant node does not complete the quorum: %v", err)
		}
	})
}

// The limit is below the alarm delay, so a restart raises no alarm for the link.
func TestSpokesReconnectAfterRestart(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newSimCluster(t, "hub", "a")
		defer w.closeAll()
		w.join("east", "b", "hub")
		w.join("west", "c", "hub")
		w.net.Break(w.hosts["east"], w.hosts["west"])
		w.net.Break(w.hosts["west"], w.hosts["east"])
		for _, name := range []string{"hub", "west"} {
			time.Sleep(time.Minute)
			w.stop(name)
			time.Sleep(2 * time.Minute)
			w.open(name)
			time.Sleep(19 * time.Second)
			for _, spoke := range []string{"east", "west"} {
				if got := w.nodes[spoke].OtherLiveNodes(); len(got) != 2 {
					t.Errorf("after the restart of %s, %s reaches only %q", name, spoke, got)
				}
			}
		}
	})
}
