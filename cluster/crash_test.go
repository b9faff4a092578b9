package cluster

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A node that restarts after a crash shows what it showed before, though it finds no leader. If it
// has lost the ledger's write-ahead log too, it gets the entries from the Raft log.
func TestCrashWithoutLeader(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.propose("south", "clerk")
		w.propose("west", "nurse")
		w.waitConverged()
		synctest.Wait()
		shown, _ := w.nodes["south"].Ledger().Applied()
		addrs := map[string]string{}
		for name, c := range w.nodes {
			crashed := t.TempDir()
			if err := os.CopyFS(crashed, os.DirFS(w.dirs[name])); err != nil {
				t.Fatal(err)
			}
			w.dirs[name], addrs[name] = crashed, c.PeerAddr().String()
		}
		for name, c := range w.nodes {
			if err := c.Close(); err != nil {
				t.Fatal(err)
			}
			delete(w.nodes, name)
		}
		if err := os.Remove(filepath.Join(w.dirs["west"], datadir.Own, datadir.Ledger+ledger.WALSuffix)); err != nil {
			t.Fatal(err)
		}

		south := w.open("south", addrs["south"])
		index, _ := south.Ledger().Applied()
		if _, _, err := south.Ledger().Account("nurse"); err != nil || index < shown || south.Leader() != "" {
			t.Fatalf("index %d after %d, leader %q: %v", index, shown, south.Leader(), err)
		}
		west := w.open("west", addrs["west"])
		if index, _ := west.Ledger().Applied(); index >= shown {
			t.Fatalf("the file alone is at index %d, so nothing was deferred", index)
		}
		w.propose("west", "porter")
		w.waitConverged()
		if _, _, err := west.Ledger().Account("nurse"); err != nil {
			t.Error(err)
		}
	})
}
