package consensus

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/delay"
	"github.com/faxmesh/faxmesh/test/ground"
)

const ms = time.Millisecond

func TestTimeoutsOver(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		base                       Timeouts
		roundTrip                  time.Duration
		heartbeat, election, lease time.Duration
	}{
		{roundTrip: -1, heartbeat: 500 * ms, election: 500 * ms, lease: 500 * ms},
		{roundTrip: 1 * ms, heartbeat: 500 * ms, election: 500 * ms, lease: 500 * ms},
		{roundTrip: 50 * ms, heartbeat: 500 * ms, election: 500 * ms, lease: 500 * ms},
		{roundTrip: 150 * ms, heartbeat: 1500 * ms, election: 1500 * ms, lease: 900 * ms},
		{roundTrip: 700 * ms, heartbeat: maxHeartbeat, election: maxHeartbeat, lease: 4200 * ms},
		{roundTrip: 1 << 62, heartbeat: maxHeartbeat, election: maxHeartbeat, lease: maxHeartbeat},
		{base: Timeouts{Heartbeat: 100 * ms}, roundTrip: 1 * ms, heartbeat: 100 * ms, election: 500 * ms, lease: 100 * ms},
		{base: Timeouts{Heartbeat: 9 * time.Second, Election: time.Second}, roundTrip: time.Second, heartbeat: 9 * time.Second, election: 9 * time.Second, lease: 6 * time.Second},
	} {
		got := c.base.orDefaults().Over(c.roundTrip)
		if got.Heartbeat != c.heartbeat || got.Election != c.election || got.Lease != c.lease {
			t.Errorf("over %v: heartbeat %v, election %v, lease %v", c.roundTrip, got.Heartbeat, got.Election, got.Lease)
		}
	}
}

// On a LAN a dead leader is replaced within two seconds.
func TestKilledLeaderIsReplaced(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		net := newNetwork()
		sites := cluster(t, net, "north", "south", "west")
		defer stopAll(t, sites)
		var longest time.Duration
		for range 10 {
			old := leaderOf(t, sites)
			time.Sleep(rand.N(500 * ms)) // at a random moment
			net.isolate(old.name, true)
			begun := time.Now()
			for !func() bool {
				for _, s := range sites {
					if s != old && s.IsLeader() {
						return true
					}
				}
				return false
			}() {
				time.Sleep(10 * ms)
			}
			longest = max(longest, time.Since(begun))
			net.isolate(old.name, false)
		}
		if longest >= 2*time.Second {
			t.Errorf("for %v nobody led", longest)
		}
		t.Logf("longest time without a leader: %v", longest)
	})
}

// Distant nodes on a lossy network keep their leader once the timeouts adapt, and speed up
// again when the latency drops.
func TestFarNodesKeepTheirLeader(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		net := newNetwork()
		net.rand = rand.New(rand.NewPCG(1, 2))
		sites := cluster(t, net, "north", "south", "west")
		pace := func(roundTrip time.Duration) {
			for _, s := range sites {
				if err := s.Pace(roundTrip); err != nil {
					t.Fatal(err)
				}
			}
		}
		net.setLatency(75*ms, 50)
		far := defaults.Over(150 * ms)
		eventually(t, "all nodes have the timeouts of the line", func() bool {
			pace(150 * ms)
			for _, s := range sites {
				if s.timeouts() != far {
					return false
				}
			}
			return true
		})
		leader := leaderOf(t, sites)
		term := leader.raft().CurrentTerm()
		for range 3 * 60 {
			time.Sleep(time.Second)
			pace(150 * ms)
			leader.apply(t, "still here")
		}
		if now := leaderOf(t, sites); now != leader || now.raft().CurrentTerm() != term {
			t.Errorf("after three quiet minutes %s leads in term %d, not %s in %d", now.name, now.raft().CurrentTerm(), leader.name, term)
		}
		agree(t, sites, 3*60)
		net.setLatency(ms, 0)
		time.Sleep(delay.Memory)
		pace(2 * ms)
		for _, s := range sites {
			if s.timeouts() != defaults {
				t.Errorf("on a short line the timeouts of %s are %+v", s.name, s.timeouts())
			}
		}
		agree(t, sites, 3*60)
		stopAll(t, sites)
	})
}
