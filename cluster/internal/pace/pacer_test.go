package pace

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// uplink is a node's link of 125 kB/s with a round trip of 40 ms, in virtual time.
type uplink struct {
	*Pacer
	t      *testing.T
	probes atomic.Int64

	mu   sync.Mutex
	free time.Time
}

// onUplink runs test on a node with the given rate limit, whose peers allow the given rate. The peer
// named dead never responds.
func onUplink(t *testing.T, limit, allowed int, test func(*testing.T, *uplink)) {
	synctest.Test(t, func(t *testing.T) {
		u := &uplink{t: t, free: time.Now()}
		u.Pacer = New(Config{Limit: func() int { return limit }, Probe: func(ctx context.Context, peer string) (int, error) {
			if u.probes.Add(1); peer == "dead" {
				<-ctx.Done()
			}
			time.Sleep(u.enqueue(0) + 40*ms)
			return allowed, ctx.Err()
		}})
		defer u.Close()
		test(t, u)
		time.Sleep(time.Second) // the queue empties
	})
}

func (u *uplink) enqueue(n int) time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	queue := max(time.Until(u.free), 0) + time.Duration(n)*8*time.Microsecond
	u.free = time.Now().Add(queue)
	return queue
}

func (u *uplink) Write(b []byte) (int, error) {
	if queue := u.enqueue(len(b)); queue > 200*ms {
		u.t.Errorf("the queue holds %v", queue)
	}
	return len(b), nil
}

// greedy sends like TCP without pacing: it keeps a queue of 100 ms.
func (u *uplink) greedy(from io.Reader) {
	time.Sleep(ms) // the first probes measure the empty link
	for b := make([]byte, packet); ; {
		n, err := from.Read(b)
		if err != nil {
			return
		}
		time.Sleep(u.enqueue(n) - 100*ms)
	}
}

func (u *uplink) dial(peer string, class Class) net.Conn {
	near, far := net.Pipe()
	if class == Background {
		go io.Copy(u, far)
	} else {
		go u.greedy(far)
	}
	u.t.Cleanup(func() { near.Close() })
	return u.Conn(near, peer, class)
}

// rates writes to all connections for 20 seconds, and returns the kB/s of each.
func rates(conns ...net.Conn) []int {
	rates := make([]int, len(conns))
	var all sync.WaitGroup
	for i, conn := range conns {
		time.AfterFunc(20*time.Second, func() { conn.Close() })
		all.Go(func() {
			n, _ := conn.Write(make([]byte, 3e6))
			rates[i] = n / 20_000
		})
	}
	all.Wait()
	return rates
}

func TestSharing(t *testing.T) {
	type transfer struct {
		peer        string
		class       Class
		least, most int // kB/s
	}
	for name, c := range map[string]struct {
		limit, allowed int
		transfers      []transfer
	}{
		"equals take turns":        {0, 0, []transfer{{"a", Background, 50, 65}, {"a", Background, 50, 65}}},
		"a person comes first":     {0, 0, []transfer{{"a", Foreground, 105, 125}, {"a", Background, 3, 10}}},
		"also with another peer":   {0, 0, []transfer{{"a", Foreground, 90, 125}, {"b", Background, 3, 30}}},
		"also under a limit":       {40_000, 0, []transfer{{"a", Foreground, 33, 42}, {"b", Background, 2, 6}}},
		"own limit":                {40_000, 0, []transfer{{"a", Background, 18, 23}, {"b", Background, 18, 23}}},
		"peer's limit":             {0, 30_000, []transfer{{"a", Foreground, 28, 33}}},
		"Raft has no limit":        {10_000, 10_000, []transfer{{"a", Control, 110, 126}}},
		"probes time out":          {0, 0, []transfer{{"a", Background, 105, 125}, {"dead", Background, 2, 5}}},
		"a person needs no probes": {0, 0, []transfer{{"dead", Foreground, 105, 126}}},
	} {
		onUplink(t, c.limit, c.allowed, func(t *testing.T, u *uplink) {
			var conns []net.Conn
			for _, one := range c.transfers {
				conns = append(conns, u.dial(one.peer, one.class))
			}
			for i, got := range rates(conns...) {
				if want := c.transfers[i]; got < want.least || got > want.most {
					t.Errorf("%s: %d kB/s for %+v", name, got, want)
				}
			}
		})
	}
}

func TestOnlyControlTimesOut(t *testing.T) {
	onUplink(t, 60_000, 0, func(t *testing.T, u *uplink) {
		for class, want := range map[Class]error{Background: nil, Foreground: nil, Control: os.ErrDeadlineExceeded} {
			conn := u.dial("a", Control)
			Mark(conn, class)
			conn.SetDeadline(time.Now().Add(time.Second))
			if _, err := conn.Write(make([]byte, 500_000)); !errors.Is(err, want) {
				t.Errorf("class %d: %v, want %v", class, err, want)
			}
		}
	})
}

func TestProbesOnlyDuringTransfers(t *testing.T) {
	onUplink(t, 0, 0, func(t *testing.T, u *uplink) {
		if n, err := io.Copy(u, u.Reader(t.Context(), bytes.NewReader(make([]byte, 300_000)), "a")); n != 300_000 || err != nil {
			t.Fatal(n, err)
		}
		time.Sleep(time.Second)
		probes, begun := u.probes.Load(), time.Now()
		if _, err := u.dial("a", Background).Write(make([]byte, 300)); err != nil || time.Since(begun) > 0 {
			t.Errorf("a heartbeat took %v: %v", time.Since(begun), err)
		}
		if time.Sleep(time.Minute); u.probes.Load() != probes {
			t.Errorf("%d probes while idle", u.probes.Load()-probes)
		}
	})
}

func TestDelayDoesNotKeepAPersonWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(1, 2))
		p := New(Config{Limit: func() int { return 0 }, Probe: func(context.Context, string) (int, error) {
			time.Sleep(time.Duration(1+random.IntN(300)) * ms)
			return 0, nil
		}})
		defer p.Close()
		near, far := net.Pipe()
		defer near.Close()
		go io.Copy(io.Discard, far)
		begun := time.Now()
		if _, err := p.Conn(near, "a", Foreground).Write(make([]byte, 10e6)); err != nil || time.Since(begun) > 300*ms {
			t.Errorf("10 MB took %v: %v", time.Since(begun), err)
		}
	})
}

func TestSteadyProgressUnderALowLimit(t *testing.T) {
	onUplink(t, 8000, 0, func(t *testing.T, u *uplink) {
		for range 100 {
			begun := time.Now()
			_, err := u.wait(t.Context(), "a", Foreground, 1e6)
			if err != nil || time.Since(begun) > 200*ms {
				t.Fatalf("a chunk waited for %v: %v", time.Since(begun), err)
			}
		}
	})
}

func TestSendersShareTheLimit(t *testing.T) {
	onUplink(t, 60_000, 0, func(t *testing.T, u *uplink) {
		got := [4]int{u.Allow("a"), u.Allow("b"), u.Allow("a")}
		time.Sleep(2 * time.Second)
		if got[3] = u.Allow("a"); got != [4]int{60_000, 30_000, 30_000, 60_000} {
			t.Errorf("shares: %v", got)
		}
	})
}
