package former

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestImportedJobIsHandedOverWithoutACall(t *testing.T) {
	for _, state := range []fax.State{fax.Done, fax.Undone} {
		cluster, j := newTestLedger(t, "north"), submit("j").Job
		j.Imported, j.State, j.Tray, j.Submitted = "HylaFAX job 1", state, fax.TrayDone, 1
		reconcile(t, cluster, Job{Node: "west", Job: ledger.OwnedJob{Job: j}})
		if got := cluster.job("j"); got == nil || got.State != state || got.Tray != fax.TrayDone || cluster.refused() > 0 {
			t.Errorf("a job that was %s became %+v", state, got)
		}
	}
}
