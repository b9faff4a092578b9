package sim

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestStopWhileOthersHang checks that a leader or follower stops within seconds while
// transfers, requests and proposals to and from unresponsive nodes are in flight.
func TestStopWhileOthersHang(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newSimCluster(t, "n0", "s0")
		defer w.closeAll()
		for i := 1; i < 5; i++ {
			w.join(fmt.Sprint("n", i), fmt.Sprint("s", i%3), "n0")
		}
		time.Sleep(time.Minute)
		leader := w.nodes["n0"].Leader()
		follower := "n1"
		if leader == follower {
			follower = "n2"
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var work sync.WaitGroup
		random := rand.NewChaCha8([32]byte{})
		document := func() *bytes.Reader {
			content := make([]byte, 4<<20)
			random.Read(content) // never fails
			return bytes.NewReader(content)
		}
		for name, c := range w.nodes {
			for n := range 3 {
				content := document()
				work.Go(func() { c.Blobs().Put(ctx, content) })
				work.Go(func() {
					c.Propose(ctx, ledger.Note{Activity: fax.Activity{At: 1, Who: "admin", Node: name, What: "look", Object: fmt.Sprint(n)}})
				})
				work.Go(func() { c.Fresh(ctx) })
			}
		}
		for a, from := range w.hosts { // drop all traffic before any node notices
			for b, to := range w.hosts {
				if a != b {
					w.net.Break(from, to)
				}
			}
		}
		for i, name := range []string{leader, follower} {
			time.Sleep(time.Duration(i) * 700 * time.Millisecond)
			begun := time.Now()
			w.stop(name)
			if took := time.Since(begun); took > 8*time.Second {
				t.Errorf("%s stops after %v", name, took)
			} else {
				t.Logf("%s stops after %v", name, took)
			}
		}
		cancel()
		work.Wait()
		w.net.Mend()
	})
}
