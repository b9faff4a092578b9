package consensus

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// enqueued is the future of a command that Raft accepted.
type enqueued struct {
	raft.ApplyFuture
	data string
}

// A command is sent at once while Raft is idle. Others are batched in order, each with its own
// result, until Raft is idle again or batchDelay has passed.
func TestBatcher(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		var went []string // command and time
		g := batcher{timeout: time.Second, send: func(data []byte, _ time.Duration) raft.ApplyFuture {
			went = append(went, fmt.Sprintf("%s %v", data, time.Since(begun)))
			return enqueued{data: string(data)}
		}}
		command := func(data string, takes time.Duration) {
			go func() {
				if a := g.apply([]byte(data)).(enqueued); a.data != data {
					t.Errorf("%s has the answer to %s", data, a.data)
				}
				time.Sleep(takes)
				g.answered()
			}()
			synctest.Wait()
		}
		for _, data := range []string{"a", "b", "c"} { // from one writer
			command(data, time.Millisecond)
			time.Sleep(time.Millisecond)
			synctest.Wait()
		}
		command("d", 4*time.Millisecond)
		time.Sleep(2 * time.Millisecond)
		command("e", 0) // overlaps
		command("f", 0)
		time.Sleep(5 * time.Millisecond)
		command("g", 2*batchDelay)
		command("h", 0)
		time.Sleep(3 * batchDelay)
		synctest.Wait()
		if want := []string{"a 0s", "b 1ms", "c 2ms", "d 3ms", "e 7ms", "f 7ms", "g 10ms", "h 20ms"}; !slices.Equal(went, want) {
			t.Errorf("they went as %q, want %q", went, want)
		}
	})
}

// A batch has the same enqueue timeout as a single command.
func TestBatchTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		g := batcher{timeout: time.Second, inFlight: 1, send: func(_ []byte, most time.Duration) raft.ApplyFuture {
			time.Sleep(most)
			return nil
		}}
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() { g.apply(nil) })
		}
		all.Wait()
		if took := time.Since(begun); took > busyDelay+g.timeout+time.Millisecond {
			t.Errorf("they have waited %v", took)
		}
	})
}

// A full batch does not wait while Raft is idle. The batch after it waits until Raft is idle
// again, but no longer than busyDelay.
func TestFullBatch(t *testing.T) {
	t.Parallel()
	for _, takes := range []time.Duration{batchDelay / 5, 2 * batchDelay, 2 * busyDelay} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			var mu sync.Mutex
			went := map[time.Duration]int{}
			g := batcher{timeout: time.Second, inFlight: 1, send: func([]byte, time.Duration) raft.ApplyFuture {
				mu.Lock()
				defer mu.Unlock()
				went[time.Since(begun)]++
				return nil
			}}
			var all sync.WaitGroup
			for _, commands := range []int{batchFull, 2} {
				for range commands {
					all.Go(func() {
						g.apply(nil)
						time.Sleep(takes)
						g.answered()
					})
				}
				synctest.Wait()
				if commands == batchFull {
					g.answered() // the command behind which the first batch formed
					synctest.Wait()
				}
			}
			all.Wait()
			if want := map[time.Duration]int{0: batchFull, min(takes, busyDelay): 2}; !maps.Equal(went, want) {
				t.Errorf("if a command takes %v, the commands sent at each time are %v, want %v", takes, went, want)
			}
		})
	}
}
