package cluster

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A call that is in progress when the island reconnects ends on the island's job, although another
// fax has taken the job's ID.
func TestCallOfRenamedJob(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.waitConverged()
		addr := w.nodes["west"].PeerAddr().String()
		island := w.partition("west")
		w.waitIsland(island)
		sending := sendCommands("same", "west")
		w.mustPropose(island, sending[:3]...)
		waitFor(t, "the others go on together", func() bool { _, alone := w.nodes["south"].Alone(); return !alone })
		other := submitCommand("same", "south")
		other.Job.Number = "0999"
		w.mustPropose(w.nodes["south"], other)
		if err := island.Close(); err != nil {
			t.Fatal(err)
		}
		island = w.open("west", addr)
		var conflicts []fax.MergeConflict
		waitFor(t, "the backlog is imported", func() bool {
			conflicts, _ = w.nodes["south"].Ledger().Conflicts(fax.Account{}, true)
			return len(conflicts) > 0 && island.island.Unheard() == 0
		})
		w.mustPropose(island, sending[3])
		w.waitRejoined()
		w.checkAllNodes(map[string]fax.State{"same": fax.Queued, conflicts[0].Fax: fax.Done})
	})
}
