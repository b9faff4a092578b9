package courier

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/roaming"
)

func (n *testNode) alarmed(what string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Contains(n.alarms, what)
}

// Digests detect a record that only one node has although all vectors cover it. It is
// copied to the others and reported.
func TestRepair(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 0, "east", "north", "west")
		defer w.close()
		w.write("north", edit("1", "name", "Anna"))
		w.awaitConverged(time.Second)
		east := w.nodes["east"].store
		r, _, err := east.Get(edit("1", "", "").Key)
		if err != nil {
			t.Fatal(err)
		}
		r.Key.ID = "2" // as if the others had lost it
		if _, err := east.Merge(time.Now(), roaming.Page{Records: []roaming.Record{r}}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		w.awaitConverged(checkEvery + 3*maintainEvery) // until each node has compared with both others
		if !w.have("north", "2", "name", "Anna") || !w.nodes["north"].alarmed("roaming-repaired") {
			t.Error("it is not repaired, or nobody is told")
		}
	})
}

// Writes stamped while the clock was ahead replicate once the clock is corrected.
func TestClockCorrected(t *testing.T) {
	t.Parallel() // disk-bound
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t, 0, "east", "north", "west")
		defer w.close()
		n := w.nodes["north"]
		news, err := n.store.Write(time.Now().Add(time.Hour), edit("1", "name", "Anna"))
		if err != nil {
			t.Fatal(err)
		}
		n.publish(news)
		time.Sleep(maintainEvery / 4)
		if w.have("east", "1", "name", "Anna") {
			t.Error("a stamp of the future is taken in")
		}
		n.Clock(-time.Hour)
		if n.alarmed("clock-corrected") {
			t.Error("it is corrected by a wrong clock")
		}
		n.SetClockOffsets(0, time.Hour)
		if is, err := n.store.Ahead(time.Now()); !is || err != nil {
			t.Errorf("the write was backdated, although one node's clock agrees with it: %v", err)
		}
		n.Clock(0)
		w.awaitConverged(10 * maintainEvery)
		if !w.have("east", "1", "name", "Anna") || !n.alarmed("clock-corrected") {
			t.Error("it is not stamped again, or nobody is told")
		}
		if is, err := n.store.Ahead(time.Now()); is || err != nil {
			t.Errorf("the stamps are still ahead: %v", err)
		}
	})
}
