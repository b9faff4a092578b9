package cluster

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/test/ground"
)

// One of three nodes is rolled back to an old copy of its directory while the leader is
// down and the third node lags. The two form a majority that lacks committed entries, so
// they must wait for the leader.
func TestOldDirectoryElectsNobody(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		leader := w.nodes["south"].Leader()
		followers := slices.Sorted(maps.Keys(w.nodes))
		followers = slices.DeleteFunc(followers, func(name string) bool { return name == leader })
		old, behind := followers[0], followers[1]
		addrs := map[string]string{}
		for name, c := range w.nodes {
			addrs[name] = c.PeerAddr().String()
		}
		down := func(name string) {
			t.Helper()
			if err := w.nodes[name].Close(); err != nil {
				t.Fatal(err)
			}
			delete(w.nodes, name)
		}
		image := filepath.Join(t.TempDir(), "image")
		down(old)
		if err := os.CopyFS(image, os.DirFS(w.dirs[old])); err != nil {
			t.Fatal(err)
		}
		w.open(old, addrs[old])
		w.propose(leader, "before")
		w.waitConverged()
		w.nodes[behind].positions.Ask(testContext(t), []string{old}, position.Wait) // normally done every ten seconds
		w.nodes[behind].positions.Keep()
		down(behind)
		w.propose(leader, "agreed on")
		w.waitConverged()
		down(old)
		down(leader)
		if err := os.RemoveAll(w.dirs[old]); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(w.dirs[old], os.DirFS(image)); err != nil {
			t.Fatal(err)
		}
		w.open(behind, addrs[behind])
		put := w.open(old, addrs[old])
		waitFor(t, old+" detects its rollback", func() bool { return len(put.positions.Warnings()) > 0 })
		if r, err := put.Report(testContext(t)); err != nil || !strings.Contains(strings.Join(r.Warnings, " "), "rolled back to an earlier state") {
			t.Errorf("the report warns of %q, %v", r.Warnings, err)
		}
		for until := time.Now().Add(6 * time.Second); time.Now().Before(until); time.Sleep(50 * time.Millisecond) {
			for name, c := range w.nodes {
				if c.IsLeader() {
					t.Fatalf("%s leads and does not know what was agreed on", name)
				}
			}
		}
		w.open(leader, addrs[leader])
		waitFor(t, "the up-to-date node leads", func() bool { return put.Leader() == leader })
		waitFor(t, old+" votes again", func() bool { return len(put.positions.Warnings()) == 0 })
		w.waitConverged()
		for name, c := range w.nodes {
			if _, _, err := c.Ledger().Account("agreed on"); err != nil {
				t.Errorf("%s has lost what was agreed on: %v", name, err)
			}
		}
		waitFor(t, "it is on record", func() bool { return recorded(t, put, "old-directory", old) })
	})
}
