//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// diskSize is the size of a node's disk in MiB.
const diskSize = 192

// linesPerNode is the number of telephone lines of each node.
const linesPerNode = 2

const adminName, adminPassword = "admin", "correct horse"

// cluster holds the nodes under test and tracks their leader.
type cluster struct {
	dir     string
	wire    *netlab.Wire
	sites   []string // of the first nodes
	nodes   []*node
	gone    []*node       // permanently removed
	hosts   map[int]*host // hosts other than the nodes' own, by number
	history *history
	past    time.Duration // simulated time skipped so far
	joined  func(*node)   // called for each new node, if not nil

	mu     sync.Mutex
	leader string // last reported leader
}

// lineNumber returns the telephone number of a node's line.
func lineNumber(node, line int) string { return fmt.Sprintf("03%02d%d", node, line) }

// startCluster creates a cluster of count nodes in dir and waits until all are ready. sites
// holds the site of each node, or is nil.
func startCluster(ctx context.Context, dir, program string, count int, sites []string, w *netlab.Wire, h *history) (*cluster, error) {
	c := &cluster{dir: dir, sites: sites, wire: w, history: h, hosts: map[int]*host{}}
	if err := os.Setenv(changesVariable, c.changesFile()); err != nil {
		return nil, err
	}
	token := filepath.Join(dir, "token")
	if err := os.WriteFile(filepath.Join(dir, "admin.pw"), []byte(adminPassword+"\n"), 0o600); err != nil {
		return nil, err
	}
	for i := range count {
		at := ""
		if i > 0 {
			at = c.nodes[0].at(clusterPort)
		}
		if err := c.addNode(ctx, program, token, at); err != nil {
			return nil, err
		}
	}
	return c, c.awaitVoters(ctx)
}

// addNode creates a node and waits until it is ready. The node joins via the address at, or
// initializes the cluster if at is empty.
func (c *cluster) addNode(ctx context.Context, program, token, at string) error {
	n, err := c.place(len(c.nodes)+len(c.gone)+1, program)
	if err != nil {
		return err
	}
	args := n.settings()
	if at == "" {
		args = append([]string{"init", "--admin", adminName, "--password-file", filepath.Join(c.dir, "admin.pw"), "--token-file", token}, args...)
	} else {
		args = append(append([]string{"join", "--token-file", token}, args...), at)
	}
	if err := n.tool(args...); err != nil {
		return err
	}
	if n.isBranch() {
		if err := c.declareBranch(ctx, n.site); err != nil {
			return err
		}
	}
	if n.disk, err = newDisk(n.data()); err != nil {
		return err
	}
	if err := n.start(); err != nil {
		return err
	}
	ready, cancel := context.WithTimeout(ctx, readyTime)
	defer cancel()
	if err := n.awaitReady(ready); err != nil {
		return err
	}
	if n.opened, err = n.descriptors(); err != nil {
		return err
	}
	c.mu.Lock()
	c.nodes = append(c.nodes, n)
	c.mu.Unlock()
	if c.joined != nil {
		c.joined(n)
	}
	return nil
}

// place creates a node's host and disk.
func (c *cluster) place(number int, program string) (*node, error) {
	n := &node{number: number, name: fmt.Sprintf("n%d", number), program: program, history: c.history}
	if number <= len(c.sites) {
		n.site = c.sites[number-1]
	}
	n.place = filepath.Join(c.dir, n.name)
	var err error
	if n.host, err = newHost(number, c.wire); err != nil {
		return nil, err
	}
	if n.host.clock, err = newClock(filepath.Join(c.dir, n.name+".clock")); err != nil {
		return nil, err
	}
	n.host.clock.advance(c.past)
	if err := mountDisk(n.place, diskSize); err != nil {
		return nil, err
	}
	if n.log, err = os.Create(filepath.Join(c.dir, n.name+".log")); err != nil {
		return nil, err
	}
	return n, nil
}

// addrs returns the client addresses of all nodes.
func (c *cluster) addrs() (all []string) {
	for _, n := range c.nodes {
		all = append(all, n.at(clientPort))
	}
	return all
}

// trusting returns client options that trust any cluster on first use; only one exists.
func trusting() clientlib.Options {
	return clientlib.Options{Program: "chaos", OnFirstUse: func(string) error { return nil }}
}

// login opens a session at the first of addrs that answers.
func login(ctx context.Context, addrs []string, account, password string) (*clientlib.Client, error) {
	c, err := clientlib.Dial(ctx, addrs, trusting())
	if err != nil {
		return nil, err
	}
	if _, err := c.Login(ctx, account, password); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// allServe waits until every node is ready.
func (c *cluster) allServe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*readyTime)
	defer cancel()
	for _, n := range c.nodes {
		if err := n.awaitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// followLeader polls for the current leader until ctx is done.
func (c *cluster) followLeader(ctx context.Context, watch *clientlib.Client) {
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		asking, cancel := context.WithTimeout(ctx, time.Second)
		nodes, err := watch.Cluster(asking)
		cancel()
		if err == nil {
			c.mu.Lock()
			for _, n := range nodes {
				if n.Leader {
					c.leader = n.Node.Name
				}
			}
			c.mu.Unlock()
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// leads returns the last known leader, or the first node if none is known.
func (c *cluster) leads() *node {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		if n.name == c.leader {
			return n
		}
	}
	return c.nodes[0]
}

// followers returns all nodes except the leader.
func (c *cluster) followers() (others []*node) {
	leader := c.leads()
	for _, n := range c.nodes {
		if n != leader {
			others = append(others, n)
		}
	}
	return others
}

// everyNodeCommits waits until each node is ready and commits a write for a client that
// knows only that node's address.
func (s *injector) everyNodeCommits(ctx context.Context) error { return allCommit(ctx, s.nodes) }

func allCommit(ctx context.Context, nodes []*node) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recoverTime)
	defer cancel()
	errs := make([]error, len(nodes))
	var all sync.WaitGroup
	for i, n := range nodes {
		all.Go(func() {
			if errs[i] = n.awaitReady(ctx); errs[i] == nil {
				errs[i] = n.awaitCommit(ctx)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// awaitVoters waits until the cluster has all its voters. Before that, losing one node could cost
// the quorum.
func (c *cluster) awaitVoters(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	p := &user{addrs: c.addrs(), account: adminName, password: adminPassword}
	defer p.logout()
	for {
		voters := 0
		client, err := p.session(ctx)
		if err == nil {
			var nodes []fax.NodeStatus
			nodes, err = client.Cluster(ctx)
			for _, n := range nodes {
				if n.Voter {
					voters++
				}
			}
		}
		if voters == votersOf(len(mainNodes(c.nodes))) {
			return nil
		}
		if !pause(ctx, probeEvery) {
			return errors.Join(err, fmt.Errorf("%d of %d nodes are voters", voters, len(c.nodes)))
		}
	}
}

// awaitCommit retries a write through n until it commits. The node may restart meanwhile.
func (n *node) awaitCommit(ctx context.Context) error {
	p := &user{addrs: []string{n.at(clientPort)}, account: adminName, password: adminPassword}
	defer p.logout()
	for {
		asking, cancel := context.WithTimeout(ctx, requestTimeout)
		c, err := p.session(asking)
		if err == nil {
			err = c.PutDialRule(asking, fax.DialRule{Prefix: fmt.Sprintf("0800%02d", n.number), Node: n.name})
		}
		cancel()
		if err == nil {
			return nil
		}
		if !pause(ctx, time.Second/2) {
			return fmt.Errorf("%s has not rejoined the cluster within %v: %w", n.name, recoverTime, err)
		}
	}
}
