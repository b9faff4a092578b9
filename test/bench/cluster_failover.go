package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Parameters of the failover benchmarks.
const (
	writeTry        = 250 * time.Millisecond // timeout of one write attempt
	failoverTimeout = 60 * time.Second       // timeout for writes to resume
	takeOverTimeout = 90 * time.Second       // timeout for queued jobs to be dialled
	takeOvers       = 4
	dueIn           = 2 * time.Second        // from submission until the jobs are due
	killBefore      = 200 * time.Millisecond // from the kill until the jobs are due

	handOvers       = 10
	handOverClients = 8                      // connected to the followers
	handOverAround  = 500 * time.Millisecond // write load before and after the stop
)

// leader repeatedly kills the leader and measures the time until a write commits.
func (b *clusterBench) leader(ctx context.Context, c *nodes) ([]bar, error) {
	var gaps []time.Duration
	for range b.kills {
		gap, err := c.killLeader(ctx)
		if err != nil {
			return nil, err
		}
		gaps = append(gaps, gap)
	}
	slices.Sort(gaps)
	median, worst := percentile(gaps, 50), percentile(gaps, 99)
	fmt.Fprintf(b.out, "without a leader after kill -9, %d times: median %.2f s, p99 %.2f s\n", len(gaps), median.Seconds(), worst.Seconds())
	bars := []bar{info("s without a leader, median", median.Seconds()), atMost(leaderlessName, worst.Seconds(), maxLeaderless)}
	more, err := b.handOver(ctx, c)
	return append(bars, more...), err
}

// handOver repeatedly stops the leader gracefully and measures the gap in writes.
func (b *clusterBench) handOver(ctx context.Context, c *nodes) ([]bar, error) {
	var gaps []time.Duration
	for range handOvers {
		gap, err := c.stopLeader(ctx)
		if err != nil {
			return nil, fmt.Errorf("stop the leader: %w", err)
		}
		gaps = append(gaps, gap)
	}
	slices.Sort(gaps)
	median, worst := percentile(gaps, 50), gaps[len(gaps)-1]
	fmt.Fprintf(b.out, "without a leader when it is stopped, %d times: median %.0f ms, at most %.0f ms\n", len(gaps), ms(median), ms(worst))
	return []bar{atMost(handOverName, ms(median), maxHandOver), info("ms without a leader after a graceful stop, longest", ms(worst))}, nil
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// stopLeader stops the leader while clients write through the followers. It returns the
// longest gap between successful writes and restarts the node.
func (c *nodes) stopLeader(ctx context.Context) (gap time.Duration, err error) {
	if err := c.settled(ctx); err != nil {
		return 0, err
	}
	leader, err := c.leader(ctx)
	if err != nil {
		return 0, err
	}
	var sessions []*clientlib.Client
	for i := range handOverClients {
		s, err := c.login(ctx, (leader+1+i%(len(c.all)-1))%len(c.all))
		if err != nil {
			return 0, err
		}
		defer s.Close()
		sessions = append(sessions, s)
	}
	working, home := context.WithCancel(ctx)
	defer home()
	var mu sync.Mutex
	var taken []time.Time
	var lastBegun time.Time // of the latest successful write
	var work sync.WaitGroup
	for _, s := range sessions {
		work.Go(func() {
			for working.Err() == nil {
				begun := time.Now()
				if err := s.PutDialRule(working, fax.DialRule{Prefix: "0777", Node: c.all[0].name}); err != nil {
					continue // not counted
				}
				mu.Lock()
				taken = append(taken, time.Now())
				lastBegun = begun
				mu.Unlock()
			}
		})
	}
	time.Sleep(handOverAround) // let the writers start
	stopped := time.Now()
	err = c.all[leader].proc.stop(ctx)
	exited := time.Now()
	time.Sleep(handOverAround) // let them continue under the new leader
	home()
	work.Wait()
	if err != nil {
		return 0, err
	}
	if !lastBegun.After(exited) {
		return 0, fmt.Errorf("writes did not resume within %v of the leader's exit", handOverAround)
	}
	return longestGap(taken, stopped), c.up(ctx, c.all[leader])
}

// longestGap returns the longest gap between consecutive sorted moments that ends at or
// after from, or 0.
func longestGap(moments []time.Time, from time.Time) (gap time.Duration) {
	for i := 1; i < len(moments); i++ {
		if !moments[i].Before(from) {
			gap = max(gap, moments[i].Sub(moments[i-1]))
		}
	}
	return gap
}

// percentile returns the pth percentile of sorted by the nearest-rank method.
func percentile(sorted []time.Duration, p int) time.Duration {
	return sorted[(len(sorted)*p+99)/100-1]
}

// killLeader kills the leader, measures the time until a write commits, and restarts the
// node.
func (c *nodes) killLeader(ctx context.Context) (gap time.Duration, err error) {
	if err := c.settled(ctx); err != nil {
		return 0, err
	}
	victim, err := c.leader(ctx)
	if err != nil {
		return 0, err
	}
	var others []*clientlib.Client
	for i := range c.all {
		if i == victim {
			continue
		}
		s, err := c.login(ctx, i)
		if err != nil {
			return 0, err
		}
		defer s.Close()
		others = append(others, s)
	}
	trying, cancel := context.WithTimeout(ctx, failoverTimeout)
	defer cancel()
	c.all[victim].proc.kill()
	begun := time.Now()
	taken := make(chan error, len(others))
	for _, s := range others {
		go func() { taken <- change(trying, s, c.all[0].name) }()
	}
	err = <-taken
	gap = time.Since(begun)
	cancel()
	if err != nil {
		return 0, err
	}
	return gap, c.up(ctx, c.all[victim])
}

// change retries a write until it succeeds.
func change(ctx context.Context, s *clientlib.Client, node string) error {
	for {
		try, cancel := context.WithTimeout(ctx, writeTry)
		err := s.PutDialRule(try, fax.DialRule{Prefix: "0777", Node: node})
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
}

// takeOver kills nodes shortly before their queued jobs are due and measures the time until
// other nodes dial them.
func (b *clusterBench) takeOver(ctx context.Context, c *nodes) ([]bar, error) {
	var worst time.Duration
	for round := range takeOvers {
		took, err := c.killWithJobs(ctx, round)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(b.out, "a dead node's waiting jobs were dialled elsewhere %.2f s after they were due\n", took.Seconds())
		worst = max(worst, took)
	}
	return []bar{atMost(takeOverName, worst.Seconds(), maxTakeOver)}, nil
}

// killWithJobs submits one job per other node's line to a node, kills it, and returns how
// late the last job is dialled elsewhere.
func (c *nodes) killWithJobs(ctx context.Context, round int) (time.Duration, error) {
	if err := c.settled(ctx); err != nil {
		return 0, err
	}
	victim := round % len(c.all)
	s, err := c.login(ctx, victim)
	if err != nil {
		return 0, err
	}
	defer s.Close()
	due := time.Now().Add(dueIn)
	var numbers []string
	for i := range len(c.all) - 1 {
		numbers = append(numbers, fmt.Sprintf("0888%d%d", round, i))
		order := fax.Order{Number: numbers[i], Title: "a.txt", NotBefore: fax.At(due)}
		if _, err := s.Submit(ctx, order, bytes.NewReader([]byte("a\n")), 2, nil); err != nil {
			return 0, err
		}
	}
	if time.Until(due) < killBefore {
		return 0, errors.New("this machine is too slow: the jobs were due before they were all submitted")
	}
	time.Sleep(time.Until(due) - killBefore) // the jobs are queued
	c.all[victim].proc.kill()
	dialling, cancel := context.WithTimeout(ctx, takeOverTimeout)
	defer cancel()
	last := due
	for _, number := range numbers {
		seen, _, err := c.exchange.find(dialling, 0, func(line string) bool {
			return strings.Contains(line, " to "+number+", dialled") && !strings.Contains(line, c.all[victim].number+" to ")
		})
		switch {
		case errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil:
			last = due.Add(takeOverTimeout) // a lower bound
		case err != nil:
			return 0, err
		case seen.at.After(last):
			last = seen.at
		}
	}
	return last.Sub(due), c.up(ctx, c.all[victim])
}
