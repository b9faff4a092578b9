//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// Parameters for reading the ledger slowly under write load.
const (
	readerLeast = 10 * time.Second
	readerMost  = 25 * time.Second
	readerRate  = 400_000 // bit/s to the reader
	readerHost  = 201     // host that runs the backup
)

// readerFaults returns the faults of row 20.
func readerFaults() []fault {
	return []fault{
		{20, "slow-backup", 2, slowBackup},
		{20, "slow-fetch", 1, slowFetch},
	}
}

// writing writes as fast as possible until end is called. end returns the number of writes.
func (s *injector) writing(ctx context.Context, at []*node) (end func() int) {
	ctx, cancel := context.WithCancel(ctx)
	var writers sync.WaitGroup
	done := 0
	writers.Go(func() { done, _ = s.write(ctx, behindBy, at) }) // never fails
	return func() int {
		cancel()
		writers.Wait()
		return done
	}
}

// slowBackup takes a backup over a slow link. The cluster must keep working and the backup
// must verify.
func slowBackup(ctx context.Context, s *injector) (string, error) {
	n := s.leads()
	if s.rng.IntN(3) == 0 {
		n = s.any()
	}
	if s.hosts[readerHost] == nil {
		h, err := newHost(readerHost, s.wire)
		if err != nil {
			return n.name, err
		}
		s.hosts[readerHost] = h
	}
	reader := &node{name: n.name, program: n.program, place: n.place, host: s.hosts[readerHost]}
	reader.host.clock = n.host.clock
	s.wire.Set(n.host.Addr, reader.host.Addr, func(c *netlab.Condition) { c.Rate = readerRate })
	defer s.wire.Heal()
	file, phrase := filepath.Join(s.dir, "slow.backup"), filepath.Join(s.dir, "admin.pw")
	defer os.Remove(file)
	end := s.writing(ctx, s.nodes)
	ended := make(chan error, 1)
	go func() {
		// A node that has moved listens on all addresses, which the command would take for loopback.
		env := []string{"NCFX_NETWORK_SERVERUDPADDRESS=" + n.host.Addr.String()}
		_, err := reader.commandWith(env, "backup", "--data", n.data(), "--no-documents", "--passphrase-file", phrase, file)
		ended <- err
	}()
	begun := s.history.now()
	var err error
	select {
	case err = <-ended:
	case <-time.After(s.between(readerLeast, readerMost)):
		s.wire.Heal() // let the backup finish
		err = <-ended
	}
	what := fmt.Sprintf("of %s for %v, %d changes meanwhile", n.name, (s.history.now() - begun).Round(time.Millisecond), end())
	if err != nil {
		return what, fmt.Errorf("slow backup: %w", err)
	}
	if _, err := n.command("restore", "--check", "--passphrase-file", phrase, file); err != nil {
		return what, fmt.Errorf("verify slow backup: %w", err)
	}
	return what, nil
}

// slowFetch corrupts a node's ledger, so that it fetches a peer's over a slow link while
// the others keep writing.
func slowFetch(ctx context.Context, s *injector) (string, error) {
	followers := s.followers()
	n := followers[s.rng.IntN(len(followers))]
	others := without(s.nodes, n)
	s.links(others, []*node{n}, func(c *netlab.Condition) { c.Rate = readerRate })
	defer s.wire.Heal()
	if err := s.corruptAndRestart(n, ledgerFile); err != nil {
		return n.name, err
	}
	end := s.writing(ctx, others)
	lasted := s.between(readerLeast, readerMost)
	time.Sleep(lasted) // duration of the throttling
	what := fmt.Sprintf("by %s for %v, %d changes meanwhile", n.name, lasted.Round(time.Millisecond), end())
	s.wire.Heal()
	return what, s.awaitRepair(ctx, n, ledgerFile)
}
