package sim

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A cluster that began at branches moves its quorum to the data centres. Full queues then change no
// role, and make no node look dead or firewalled.
func TestQuorumLeavesBranches(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newSimCluster(t, "b1", "b1")
		defer w.closeAll()
		w.net.DelayPackets(w.hosts["b1"], 80*time.Millisecond)
		for _, name := range []string{"b2", "b3", "b4", "b5"} {
			w.join(name, name, "b1")
			w.net.DelayPackets(w.hosts[name], 80*time.Millisecond)
		}
		time.Sleep(20 * time.Second)
		for _, name := range []string{"c1", "c2", "c3"} {
			w.join(name, name, "b1")
		}
		time.Sleep(2 * time.Minute)
		roles, followers := map[string]members.Role{}, 0
		for _, m := range w.nodes["c1"].Members() {
			if branch := m.Name[0] == 'b'; branch && (m.Leader || m.Standby) || !branch && !m.Voter {
				t.Errorf("%s is a %s with the link %+v", m.Name, m.Role(), m.Link)
			}
			if roles[m.Name] = m.Role(); !m.Voter {
				followers++
			}
		}
		if followers != 3 {
			t.Fatalf("roles: %v", roles)
		}

		for _, host := range w.hosts {
			w.net.DelayPackets(host, 340*time.Millisecond)
		}
		for range 80 {
			time.Sleep(time.Second)
			for _, m := range w.nodes["c1"].Members() {
				if !m.Alive || m.Role() != roles[m.Name] {
					t.Fatalf("with full queues, %s is a %s; alive: %v", m.Name, m.Role(), m.Alive)
				}
			}
		}
		if r, err := w.nodes["c1"].Report(t.Context()); err != nil || strings.Contains(strings.Join(r.Warnings, " "), "UDP") {
			t.Errorf("with full queues: %q, %v", r.Warnings, err)
		}
	})
}
