//go:build linux

package scenario

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestPlannedRestartsOfTwo restarts either of two servers, with and without the vote, while the other gets
// requests that need a quorum. It must refuse none.
func TestPlannedRestartsOfTwo(t *testing.T) {
	ground.Long(t, "TestPassVote of package cluster")
	t.Parallel()
	restarts := 3
	if os.Getenv("FAXMESH_TEST_RELEASE") != "" {
		restarts = 20
	}
	l := newLab(t)
	l.exchange(t, lineSpeed)
	north := l.initCluster(t, "north", "0301")
	nodes := []*node{north, l.join(t, north, "south", 1, "0401")}
	var load quorumTraffic
	for i := range restarts {
		turn := []int{0, 1, 1, 0, 1}[i%5]
		stopped, running := nodes[turn], nodes[1-turn]
		l.awaitStandby(t)
		end := load.start(t, running.login(t, "admin", adminPassword))
		load.await(t)
		stopped.proc.stop(t)
		load.await(t)
		stopped.run(t)
		load.await(t)
		end()
	}
	t.Logf("%d restarts, %d faxes and as many changes; the slowest pair took %v", restarts, load.rounds, load.slowest)
}

// awaitStandby waits until both of two servers show a leader and a stand-by that are up.
func (l *lab) awaitStandby(t *testing.T) {
	for _, name := range []string{"north", "south"} {
		waitUntil(t, name+" sees both servers", readyTimeout, func() bool {
			status, _ := l.runCommand(t, nil, "faxmeshd", "status", "--json", "--data", name)
			status = strings.Join(strings.Fields(status), "")
			return strings.Count(status, `"state":"up"`) == 2 && strings.Contains(status, `"stand-by"`) && strings.Contains(status, `:"leader"`)
		})
	}
}

// quorumTraffic submits faxes with idempotency keys, and changes a setting.
type quorumTraffic struct {
	rounds   int
	slowest  time.Duration
	finished chan struct{} // signals the end of a round
}

func (q *quorumTraffic) start(t *testing.T, c *clientlib.Client) (end func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var work sync.WaitGroup
	q.finished = make(chan struct{})
	home := c.Session().Home
	work.Go(func() {
		for tick := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-tick {
			q.rounds++
			begun, text := time.Now(), fmt.Append(nil, "Order ", q.rounds)
			o := fax.Order{Number: "0501234", Title: "order.txt", Key: fmt.Sprint("order-", q.rounds), NotBefore: fax.At(begun.Add(time.Hour / 2))}
			if j, err := c.Submit(t.Context(), o, bytes.NewReader(text), int64(len(text)), nil); err != nil || j.Home != home {
				t.Errorf("%s does not accept a fax: %v", home, err)
			}
			if err := c.SetClusterSetting(t.Context(), "redial-cut", fmt.Sprint(10+q.rounds%2, "s")); err != nil {
				t.Errorf("%s refuses a change: %v", home, err)
			}
			q.slowest = max(q.slowest, time.Since(begun))
			select {
			case q.finished <- struct{}{}:
			default:
			}
		}
	})
	t.Cleanup(work.Wait)
	return func() {
		cancel()
		work.Wait()
		c.Close()
	}
}

// await waits for five rounds.
func (q *quorumTraffic) await(t *testing.T) {
	for range 5 {
		select {
		case <-q.finished:
		case <-time.After(requestTimeout):
			t.Fatal("a request hangs")
		}
	}
}
