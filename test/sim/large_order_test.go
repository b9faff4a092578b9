package sim

import (
	"fmt"
	"os"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestLargeOrder runs an order to its end, and kills the leader during its calls. Each number is called
// once, and a single fax does not wait for the order.
//
// FAXMESH_SIM_ORDER sets the number of recipients, up to 10,000.
func TestLargeOrder(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	ground.Bulk(t)
	const linesEach = 12
	size := ground.Size(300, 600)
	if n, err := strconv.Atoi(os.Getenv("FAXMESH_SIM_ORDER")); err == nil {
		size = n
	}
	synctest.Test(t, func(t *testing.T) {
		w := newSimCluster(t, "n0", "s")
		defer w.closeAll()
		w.timeouts = consensus.Timeouts{Heartbeat: 2 * time.Second, Election: 2 * time.Second, Lease: 2 * time.Second, Commit: 500 * time.Millisecond}
		w.join("n1", "s", "n0")
		w.join("n2", "s", "n0")
		time.Sleep(time.Minute)
		for _, name := range []string{"n0", "n1", "n2"} {
			w.stop(name)
			w.openOffice(name, linesEach)
		}
		time.Sleep(time.Minute)
		victim, at := "n0", w.nodes["n1"]
		for name, c := range w.nodes {
			if c.IsLeader() {
				victim = name
			} else {
				at = c
			}
		}
		propose := func(c ledger.Command) {
			t.Helper()
			if _, err := at.Propose(t.Context(), c); err != nil {
				t.Fatal(err)
			}
		}
		job := func(id string) ledger.Submit {
			return ledger.Submit{Job: fax.Job{ID: id, Owner: "admin", Home: at.Name(), Submitted: fax.At(time.Now()), Fax: fax.Document{Hash: fmt.Sprintf("%064x", 1), Size: 1, Pages: 1}}}
		}
		order := ledger.SubmitOrder{Submit: job("order")}
		order.Submit.Job.Order = &fax.Joined{Order: "order", Of: size}
		for i := range size {
			order.To = append(order.To, ledger.Leg{Number: fmt.Sprintf("030%05d0", i)})
		}
		parts, last := order.Split("stage", fax.At(time.Now()))
		for _, part := range parts {
			propose(part)
		}
		propose(last)

		time.Sleep(callTime / 2)
		single := job("single")
		single.Job.Number = "04010"
		propose(single)
		time.Sleep(4 * callTime) // one call of the order, its own call, and half a call more
		if j, err := at.Ledger().Job("single"); err != nil || j.State != fax.Done {
			t.Errorf("the single fax is %s (%v)", j.State, err)
		}

		for _, host := range w.hosts { // so that the results of its aborted calls reach nobody
			w.net.Break(w.hosts[victim], host)
		}
		w.closeOffice(victim)
		pending := ledger.JobFilter{States: []fax.State{fax.Queued, fax.Assigned, fax.Dialing, fax.Sending}, Limit: 1}
		for end := time.Now().Add(6 * time.Hour); ; time.Sleep(time.Minute) {
			jobs, err := at.Ledger().Jobs(pending)
			if err != nil || time.Now().After(end) {
				t.Fatalf("still pending: %+v (%v)", jobs, err)
			}
			if len(jobs) == 0 {
				break
			}
		}
		jobs, err := at.Ledger().OrderJobs("order", "")
		if err != nil || len(jobs) != size {
			t.Fatalf("%d jobs (%v)", len(jobs), err)
		}
		w.stations.mu.Lock()
		defer w.stations.mu.Unlock()
		for _, j := range jobs {
			interrupted := j.State == fax.Undone && j.Last.Node == victim && status.Code(j.Last.Status) == status.MayHaveArrived
			if n := w.stations.calls[j.Number]; n != 1 || !interrupted && (j.State != fax.Done || w.stations.pages[j.Number] != 1) {
				t.Errorf("%s was called %d times, and is %s: %s", j.Number, n, j.State, j.Reason)
			}
		}
		if tally := fax.TallyOf(jobs); tally.Failed == 0 || tally.Failed > linesEach {
			t.Errorf("%v; want a failure only for each of the %d lines of the killed node", tally, linesEach)
		}
	})
}
