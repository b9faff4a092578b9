package consensus

import (
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
)

// refusing is a Stream whose connections to the node north are refused once refuses is set.
type refusing struct {
	Stream
	refuses *atomic.Bool
}

func (r refusing) Dial(node string, timeout time.Duration) (net.Conn, error) {
	if node == "north" && r.refuses.Load() {
		return nil, fault.ErrRefused
	}
	return r.Stream.Dial(node, timeout)
}

func TestElectionAfterLeaderExit(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name      string
		refused   []string // the followers that north refuses
		reachable bool     // north can still dial its followers
		behind    string   // a follower that lacks the last entry
		elects    bool     // before the heartbeat timeout
	}{
		{name: "the process has exited", refused: []string{"south", "west"}, elects: true},
		{name: "the first voter is behind", refused: []string{"south", "west"}, behind: "south", elects: true},
		{name: "the last voter is behind", refused: []string{"south", "west"}, behind: "west", elects: true},
		{name: "the leader is silent"},
		{name: "a firewall rejects one follower", refused: []string{"south"}, reachable: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				net, names := newNetwork(), []string{"north", "south", "west"}
				sites, refuses := map[string]*site{}, map[string]*atomic.Bool{}
				for _, name := range names {
					refuses[name] = new(atomic.Bool)
					sites[name] = start(t, net, name, t.TempDir(), func(cfg *Config) { cfg.Stream = refusing{cfg.Stream, refuses[name]} })
				}
				defer stopAll(t, sites)
				join(t, sites, names...)
				sites["north"].apply(t, "before")
				agree(t, sites, 1)
				term := sites["north"].raft().CurrentTerm()

				if c.behind != "" {
					net.isolate(c.behind, true)
					sites["north"].apply(t, "last")
				}
				for _, name := range c.refused {
					refuses[name].Store(true)
				}
				net.isolate("north", !c.reachable) // closes its connections either way
				net.isolate(c.behind, false)
				time.Sleep(defaults.Heartbeat / 2)
				synctest.Wait()
				if elected := sites["south"].IsLeader() || sites["west"].IsLeader(); elected != c.elects {
					t.Errorf("a follower leads after half a heartbeat timeout: %v, want %v", elected, c.elects)
				}
				if c.reachable {
					time.Sleep(time.Minute)
					if leader := leaderOf(t, sites); leader.name != "north" || leader.raft().CurrentTerm() != term {
						t.Errorf("%s leads in term %d, want north in term %d", leader.name, leader.raft().CurrentTerm(), term)
					}
				}
			})
		})
	}
}
