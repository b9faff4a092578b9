package node

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/test/ground"
)

// expiryTimeout is how long the quorum may take to expire a visitor on a partitioned node:
// failure detection, the minimum session grace period, and slack.
const expiryTimeout = 90 * time.Second

// stranded is a visitor at south, which has no quorum.
type stranded struct {
	*testCluster
	cable *cable
	guest *clientlib.Client
	told  *eventLog
	owner string // owner of the visitor's roaming data
	job   fax.Job
}

// strandable returns a cluster in which south is connected by c.
func strandable(c *cable) testCluster {
	return testCluster{after: 3 * time.Second,
		seats: desk.Seating{Visitors: &desk.Visitors{Most: 5, MostNear: 5, PerMinute: 5, Grace: time.Second}},
		alter: func(name string, cfg *Config) {
			if name == "south" {
				c.Network = cfg.Cluster.Network
				cfg.Cluster.Network = c
			}
		}}
}

// strand logs a visitor in at south and partitions south. The visitor then edits the
// personal address book and sends a fax.
func strand(t *testing.T, w *testCluster, c *cable) *stranded {
	t.Helper()
	s := &stranded{testCluster: w, cable: c, guest: w.login("south", "guest")}
	s.told = &eventLog{t: t, c: s.guest, seen: map[fax.Event]int{}}
	south := w.nodes["south"].Cluster()
	account, _, err := south.Ledger().Account("guest")
	if err != nil {
		t.Fatal(err)
	}
	s.owner = account.Roams()
	waitFor(t, "north knows the visitor", func() bool { return w.has("north", "guest", s.owner) })
	c.pull()
	waitFor(t, "south knows that it is cut off", func() bool { _, alone := south.Alone(); return alone })
	if err := south.Roaming().Edit(roaming.Edit{Key: roaming.Key{Kind: roaming.Personal, Owner: s.owner, ID: "1"},
		Set: map[string]string{"name": "Anna", "fax": "0301"}}); err != nil {
		t.Fatal(err)
	}
	s.job = send(t, s.guest, "0301", 1)
	if s.job.Alone != "south" {
		t.Errorf("the fax is not south's alone: %+v", s.job)
	}
	s.told.until(s.job.ID, fax.EventSent)
	return s
}

// waitErased waits until a node has neither the visitor's data nor an account of that name.
func (s *stranded) waitErased(node string) {
	s.t.Helper()
	for deadline := time.Now().Add(expiryTimeout); s.has(node, "guest", s.owner); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.t.Fatalf("%s has not given the visitor up", node)
		}
	}
}

// ended waits until the visitor's session has ended, and returns why.
func (s *stranded) ended() error {
	s.t.Helper()
	waitFor(s.t, "the visitor's session has ended", func() bool { return s.guest.Err() != nil })
	return s.guest.Err()
}

// The quorum expires a visitor on a partitioned node and admits another with the same name.
// After the merge the first session has ended, its data is erased everywhere and its fax is
// recorded as sent. The second visitor is unaffected and sees none of it.
func TestVisitorExpiresDuringPartition(t *testing.T) {
	c := &cable{}
	inVirtualTime(t, strandable(c), func(t *testing.T, w *testCluster) {
		s := strand(t, w, c)
		s.waitErased("north")
		second := s.login("north", "guest")
		if s.guest.Err() != nil {
			t.Errorf("the visitor at the node that is cut off cannot go on: %v", s.guest.Err())
		}
		must(s.guest.Jobs(testContext(t), fax.JobFilter{}))(t)

		s.cable.plug()
		if err := s.ended(); fax.KindOf(err) != fax.BadLogin {
			t.Errorf("the session has ended with %v", err)
		}
		for _, name := range names {
			c := s.nodes[name].Cluster()
			waitFor(t, name+" has nothing that was the first visitor's own", func() bool {
				n, err := c.Roaming().Count(roaming.Personal, s.owner)
				return err == nil && n == 0
			})
			waitFor(t, name+" knows that the fax was sent", func() bool {
				j, err := c.Ledger().Job(s.job.ID)
				return err == nil && j.State == fax.Done && j.Alone == ""
			})
			a, _, err := c.Ledger().Account("guest")
			if err != nil || a.Roams() == s.owner {
				t.Errorf("%s has the account %+v, %v", name, a, err)
			}
		}
		if jobs := must(second.Jobs(testContext(t), fax.JobFilter{}))(t); len(jobs) != 0 || second.Err() != nil {
			t.Errorf("the second visitor sees %+v, %v", jobs, second.Err())
		}
		if jobs := must(s.login("west", "admin").Jobs(testContext(t), fax.JobFilter{All: true}))(t); len(jobs) != 1 || jobs[0].ID != s.job.ID {
			t.Errorf("the administrator sees %+v", jobs)
		}
		if _, err := s.dial("west").Resume(testContext(t), s.guest.Session().Token); fax.KindOf(err) != fax.BadLogin {
			t.Errorf("the first visitor's token: %v", err)
		}
	})
}

// The quorum removes the partitioned node. When the network returns, that node stops, its
// visitor's token is rejected everywhere, and none of its writes are merged.
func TestVisitorOfARemovedNode(t *testing.T) {
	ground.Long(t)
	c := &cable{}
	inVirtualTime(t, strandable(c), func(t *testing.T, w *testCluster) {
		s := strand(t, w, c)
		if _, err := s.nodes["north"].Cluster().Remover().Remove(testContext(t), leave.RemoveOrder{Node: "south", Force: true}); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"north", "west"} {
			s.waitErased(name)
		}
		south := s.nodes["south"]
		s.cable.plug()
		select {
		case <-south.Failed():
		case <-time.After(expiryTimeout):
			t.Fatal("the removed node goes on")
		}
		if err := south.Close(); err != nil {
			t.Error(err)
		}
		delete(s.nodes, "south")
		if err := s.ended(); fax.KindOf(err) != fax.BadLogin {
			t.Errorf("the session has ended with %v", err)
		}
		for name, n := range s.nodes {
			if s.has(name, "guest", s.owner) {
				t.Errorf("%s has something of the visitor", name)
			}
			if _, err := n.Cluster().Ledger().Job(s.job.ID); fax.KindOf(err) != fax.NotFound {
				t.Errorf("%s has heard of the fax: %v", name, err)
			}
		}
	})
}
