//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// Parameters of the divergent-tail fault.
const (
	tailTime     = 3 * time.Second // how long clients write to the partitioned leader; it steps down sooner
	tailWriters  = 32
	installRate  = 4_000_000 // bit/s, so that installing a snapshot takes a while
	installLook  = time.Millisecond
	installStart = 30 * time.Second // from healing to the first snapshot install
	mostInstalls = 3
)

// divergentLogFaults returns the row 14 faults in which a node's log conflicts with the
// others'.
func divergentLogFaults() []fault {
	return []fault{{14, "divergent-tail", 1, divergentTail}}
}

// divergentTail partitions the leader while it appends entries that reach no follower. The
// others continue until they have compacted their logs past that point. The old leader then
// returns, is killed during a snapshot install, restarts, and must catch up under write
// load.
func divergentTail(ctx context.Context, s *injector) (string, error) {
	n := s.leads()
	others := without(s.nodes, n)
	s.tail(ctx, n, others)
	done, err := s.write(ctx, behindBy, others)
	what := fmt.Sprintf("%s by %d changes", n.name, done)
	if err != nil {
		s.wire.Heal()
		return what, err
	}
	seen := n.installs()
	s.wire.Heal()
	s.links(others, []*node{n}, func(c *netlab.Condition) { c.Rate = installRate })
	killed := s.killInstalling(n, seen)
	s.wire.Heal()
	if err := n.start(); err != nil {
		return what, err
	}
	watching, stop := context.WithCancel(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		for pause(watching, installLook) {
			n.scanSnapshots(seen)
		}
	})
	writing, end := context.WithCancel(ctx)
	var writers sync.WaitGroup
	writers.Go(func() { _, _ = s.write(writing, behindBy, others) }) // until the node has caught up
	begun := time.Now()
	err = s.everyNodeCommits(ctx)
	took := time.Since(begun)
	end()
	writers.Wait()
	stop()
	watch.Wait()
	what = fmt.Sprintf("%s, killed during install: %v, caught up after %v and %d installs", what, killed, took.Round(time.Millisecond), len(seen))
	if len(seen) > mostInstalls {
		err = errors.Join(err, fmt.Errorf("%s was sent %d snapshots, at most %d are needed", n.name, len(seen), mostInstalls))
	}
	return what, err
}

// tail partitions leader n while clients write to it. It appends the writes to its log
// until it notices the loss of quorum.
func (s *injector) tail(ctx context.Context, n *node, others []*node) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var clients, logged sync.WaitGroup
	gone := make(chan struct{})
	for w := range tailWriters {
		p := &user{addrs: []string{n.at(clientPort)}, account: adminName, password: adminPassword}
		logged.Add(1)
		clients.Go(func() {
			defer p.logout()
			c, err := p.session(ctx)
			logged.Done()
			if err != nil {
				return
			}
			<-gone
			asking, cancel := context.WithTimeout(ctx, tailTime)
			defer cancel()
			for i := 0; asking.Err() == nil && err == nil; i++ {
				// The outcome of the last write is unknown.
				err = c.PutDialRule(asking, fax.DialRule{Prefix: fmt.Sprintf("05%02d%d", w, i%10), Node: n.name})
			}
		})
	}
	logged.Wait()
	s.links([]*node{n}, others, cut)
	s.links(others, []*node{n}, cut)
	close(gone)
	clients.Wait()
}

// killInstalling kills n during a snapshot install and reports whether one began.
func (s *injector) killInstalling(n *node, seen map[string]bool) bool {
	for end := time.Now().Add(installStart); time.Now().Before(end); time.Sleep(installLook) {
		if n.scanSnapshots(seen) {
			time.Sleep(s.between(0, 2*time.Second)) // at a random point of the install
			n.kill()
			n.scanSnapshots(seen)
			return true
		}
	}
	n.kill()
	return false
}

// installs returns the names of the node's snapshots so far.
func (n *node) installs() map[string]bool {
	seen := map[string]bool{}
	n.scanSnapshots(seen)
	return seen
}

// scanSnapshots adds the node's complete and partial snapshots to seen and reports whether
// any is new. Raft names snapshots by term, index and time.
func (n *node) scanSnapshots(seen map[string]bool) (fresh bool) {
	found, _ := filepath.Glob(filepath.Join(n.data(), "cluster", "raft", "snapshots", "*"))
	for _, path := range found {
		name := strings.TrimSuffix(filepath.Base(path), ".tmp")
		if info, err := os.Stat(path); err == nil && info.IsDir() && !seen[name] {
			seen[name], fresh = true, true
		}
	}
	return fresh
}
