package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

const (
	costName    = "processor time of a submission, busiest of 3 nodes / HylaFAX"
	maxCost     = 2.0
	costClients = 15 // the same number at each node
)

// cost compares the processor time of a submission on the busiest of three nodes with that of hfaxd
// and faxq together, at the same rate.
func (b *clusterBench) cost(ctx context.Context) ([]bar, error) {
	page, err := densePage()
	if err != nil {
		return nil, err
	}
	jobs := max(int(b.slice.Seconds()*float64(b.rate)), 1)
	theirs, err := b.hylafaxCost(ctx, page, jobs)
	if err != nil {
		return nil, fmt.Errorf("HylaFAX: %w", err)
	}
	s, err := b.startSubmitters(ctx, "cost", len(nodeNames), costClients, page)
	if err != nil {
		return nil, err
	}
	defer s.close()
	times, err := timeOf(s.pids(), func() error { return atRate(ctx, jobs, b.rate, s.submitDistinct) })
	if err != nil {
		return nil, err
	}
	ours := busiestTime(times)
	return []bar{
		info("ms of a processor for a submission, HylaFAX", ms(theirs)/float64(jobs)),
		info("ms of a processor for a submission, busiest of 3 nodes", ms(ours)/float64(jobs)),
		atMost(costName, ms(ours)/ms(max(theirs, clockTick)), maxCost),
	}, nil
}

// hylafaxCost returns the processor time that HylaFAX's daemons use for the given number of jobs.
func (b *clusterBench) hylafaxCost(ctx context.Context, page []byte, jobs int) (sum time.Duration, err error) {
	dir, err := os.MkdirTemp(b.dir, "") // without the jobs of other parts
	if err != nil {
		return 0, err
	}
	h, err := lab.StartHylaFAX(ctx, dir)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, h.Close()) }()
	var clients []*hylaClient
	for range costClients {
		c, err := dialHylaFAX(ctx, h.Address)
		if err != nil {
			return 0, err
		}
		defer c.conn.Close()
		clients = append(clients, c)
	}
	submit := func(ctx context.Context, client int) error { return clients[client].submit(ctx, page) }
	times, err := timeOf(h.PIDs(), func() error { return atRate(ctx, jobs, b.rate, submit) })
	for _, t := range times {
		sum += t.total()
	}
	return sum, err
}

// atRate submits jobs at even intervals, from costClients clients in turn. It fails if the server falls behind.
func atRate(ctx context.Context, jobs, perSecond int, submit func(ctx context.Context, client int) error) error {
	begun, interval := time.Now(), time.Second/time.Duration(perSecond)
	err := eachAtOnce(costClients, func(client int) error {
		for job := client; job < jobs; job += costClients {
			if err := pause.For(ctx, time.Duration(job)*interval-time.Since(begun)); err != nil {
				return err
			}
			if err := submit(ctx, client); err != nil {
				return err
			}
		}
		return nil
	})
	reached := float64(jobs) / time.Since(begun).Seconds()
	if err == nil && reached < 0.9*float64(perSecond) {
		return fmt.Errorf("only %.0f of %d submissions a second were sustained; lower -rate", reached, perSecond)
	}
	return err
}

// eachAtOnce calls do concurrently for 0 to n-1, and returns all errors.
func eachAtOnce(n int, do func(i int) error) error {
	errs := make([]error, n)
	var working sync.WaitGroup
	for i := range n {
		working.Go(func() { errs[i] = do(i) })
	}
	working.Wait()
	return errors.Join(errs...)
}
