package dispatch

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/queue"
)

// give submits a job and assigns its first attempt to a line, as an earlier leader would have. It
// uses one batch, so that no running dispatcher can assign the job first.
func (c *cluster) give(job string, pages int, node, line string) {
	c.t.Helper()
	now := fax.At(time.Now())
	c.applyAll([]ledger.Command{submit(job, "1", pages),
		ledger.Assign{Job: job, Attempt: 1, Node: node, Line: line, At: now, Until: now + fax.Millis(queue.Lease.Milliseconds())}})
}

// An attempt that a dead node has not dialled goes to another node within seconds, although
// gossip still shows the dead node's line as free.
func TestTakeBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.setLine("gone", "g1", "free")
		var at []time.Duration
		begun := time.Now()
		s := c.serve("south", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			at = append(at, time.Since(begun))
			return sends(ctx, line, job, out)
		})
		defer s.close()
		c.submit("a", "1", 1)
		c.submit("b", "2", 1) // south has one line
		time.Sleep(20 * time.Second)
		for _, id := range []string{"a", "b"} {
			if j := c.job(id); j.State != fax.Done || j.Last.Node != "south" {
				t.Errorf("%s: %+v, last %+v", id, j, j.Last)
			}
		}
		if len(at) != 2 || at[1] > 5*time.Second {
			t.Errorf("dialled after %v", at)
		}
		gave := 0
		for _, cmd := range c.history() {
			if a, ok := cmd.(ledger.Assign); ok && a.Node == "gone" {
				gave++
			}
		}
		if gave != 1 {
			t.Errorf("the dead node was given %d attempts", gave)
		}
	})
}

// A node that was only unreachable, and whose ledger does not yet show that its attempt was
// revoked, neither dials nor keeps proposing.
func TestTakenBackIsNotDialled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		var tried atomic.Int32
		c.setLine("north", "n1", "free")
		c.dead["south"] = true
		release := make(chan struct{})
		c.give("a", 1, "south", "s1")
		c.old = map[string][]fax.Job{"south": {c.job("a")}}
		late := c.open("south", false, t.TempDir(), noCall(t), func(_ context.Context, doc fax.Document) (Document, error) {
			<-release
			tried.Add(1)
			return document(doc.Pages), nil
		})
		defer late.close()
		lead := c.serve("north", true, t.TempDir(), func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
			close(release) // now both would dial
			time.Sleep(time.Second)
			return sends(ctx, line, job, out)
		})
		defer lead.close()
		time.Sleep(20 * time.Second)
		if j := c.job("a"); j.State != fax.Done || j.Tries != 2 || j.Last.Node != "north" || tried.Load() != 1 {
			t.Errorf("after %d tries of the other node: %+v, last %+v", tried.Load(), j, j.Last)
		}
	})
}

// A responsive node keeps its attempt while it fetches the document.
func TestSlowIsNotDead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		lead := c.serve("north", true, t.TempDir(), noCall(t))
		defer lead.close()
		s := c.open("south", false, t.TempDir(), sends, func(_ context.Context, doc fax.Document) (Document, error) {
			time.Sleep(20 * time.Second)
			return document(doc.Pages), nil
		})
		defer s.close()
		c.submit("a", "1", 1)
		time.Sleep(30 * time.Second)
		if j := c.job("a"); j.State != fax.Done || j.Tries != 1 || j.Last.Node != "south" {
			t.Errorf("%+v, last %+v", j, j.Last)
		}
		if slices.ContainsFunc(c.history(), func(cmd ledger.Command) bool { _, ok := cmd.(ledger.TakeBack); return ok }) {
			t.Error("it was taken back")
		}
	})
}
