//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
)

// changesEnd is how long next-release nodes may keep proposing their new command after
// being disabled.
const changesEnd = 3 * time.Second

// upgradeFaults returns the mixed-version faults of row 15.
func upgradeFaults() []fault {
	return []fault{
		{15, "upgrade-and-back", 1, upgradeAndBack},
		{15, "upgrade", 1, upgrade},
	}
}

// changesFile returns the path of the file whose existence makes next-release nodes propose
// their new command.
func (c *cluster) changesFile() string { return c.dir + "/changes" }

// tryChanges enables or disables proposals of the next release's new command.
func (s *injector) tryChanges(enable bool) error {
	if enable {
		return os.WriteFile(s.changesFile(), nil, 0o644)
	}
	if err := os.Remove(s.changesFile()); err != nil {
		return err
	}
	time.Sleep(changesEnd) // a proposal may be in flight
	return nil
}

// newCommits returns how often the next release's new command was committed.
func (s *injector) newCommits() (count int) {
	s.history.add(func(h *history) { count = len(h.newer) })
	return count
}

// upgradeAndBack performs a rolling upgrade and then a rolling downgrade.
func upgradeAndBack(ctx context.Context, s *injector) (string, error) {
	return s.roll(ctx, true)
}

// upgrade performs a permanent rolling upgrade. The new command must then commit, and a
// downgrade must be refused.
func upgrade(ctx context.Context, s *injector) (string, error) {
	before := s.nodes[0].program
	what, err := s.roll(ctx, false)
	if err != nil {
		return what, err
	}
	err = s.tryChanges(true)
	for end := time.Now().Add(recoverTime); err == nil && s.newCommits() == 0; time.Sleep(probeEvery) {
		if time.Now().After(end) {
			err = errors.New("all nodes run the next release, but its new command was not committed")
		}
	}
	if err := errors.Join(err, s.tryChanges(false)); err != nil {
		return what, err
	}
	n := s.any()
	return fmt.Sprintf("%s; back at %s", what, n.name), s.refusesToGoBack(ctx, n, before)
}

// newerStateText is part of the error with which a node rejects state written by a newer
// release.
const newerStateText = "was changed by a newer release"

// refusesToGoBack starts the previous release on upgraded state. It must exit with an
// explanation and leave the state unchanged.
func (s *injector) refusesToGoBack(ctx context.Context, n *node, before string) error {
	if err := s.everyNodeCommits(ctx); err != nil {
		return err
	}
	if err := n.stop(stopTime); err != nil {
		return err
	}
	is := func(program string) (was string) {
		n.mu.Lock()
		defer n.mu.Unlock()
		was, n.program = n.program, program
		return was
	}
	next := is(before)
	err := n.tool("run", "--data", n.data())
	is(next)
	switch {
	case err == nil:
		err = errors.New("the previous release started on state that needs the next one")
	case strings.Contains(err.Error(), newerStateText):
		err = nil
	default:
		err = fmt.Errorf("the previous release failed without naming the cause: %w", err)
	}
	return errors.Join(err, n.start(), s.everyNodeCommits(ctx))
}

// roll upgrades the nodes one by one, injecting faults while versions are mixed. If back is
// set, it then downgrades them.
func (s *injector) roll(ctx context.Context, back bool) (string, error) {
	now := s.nodes[0].program
	switch {
	case s.next == "":
		return "", fmt.Errorf("%w: there is no next release; omit -program or add -next", errCannot)
	case slices.ContainsFunc(s.nodes, func(n *node) bool { return n.program == s.next }):
		return "", fmt.Errorf("%w again: nodes have the next release already", errCannot)
	}
	knows, err := s.maxCommand(ctx, s.nodes[0])
	if err != nil {
		return "", err
	}
	var what []string
	steps := []release{{s.next, knows + 1}}
	if back {
		steps = append(steps, release{now, knows})
	}
	for _, r := range steps {
		did, err := s.deploy(ctx, r)
		what = append(what, did)
		if err != nil {
			return strings.Join(what, "; "), err
		}
	}
	if n := s.newCommits(); n > 0 {
		return strings.Join(what, "; "), fmt.Errorf("%d commands were committed before all nodes supported them", n)
	}
	return strings.Join(what, "; "), nil
}

// release is a binary and the highest ledger command number it supports.
type release struct {
	program string
	knows   int
}

// maxCommand returns the highest command number that the cluster records n as supporting.
func (s *injector) maxCommand(ctx context.Context, n *node) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c, err := clientlib.Dial(ctx, s.addrs(), trusting())
	if err != nil {
		return 0, err
	}
	defer c.Close()
	session, err := c.Login(ctx, adminName, adminPassword)
	if err != nil {
		return 0, err
	}
	for _, m := range session.Nodes {
		if m.Name == n.name {
			return m.Knows, nil
		}
	}
	return 0, fmt.Errorf("%s is not a member", n.name)
}

// awaitMaxCommand waits until maxCommand returns the given value for n.
func (s *injector) awaitMaxCommand(ctx context.Context, n *node, knows int) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recoverTime)
	defer cancel()
	for {
		got, err := s.maxCommand(ctx, n)
		if err == nil && got == knows {
			return nil
		}
		if !pause(ctx, probeEvery) {
			return errors.Join(err, fmt.Errorf("the cluster records that %s supports commands up to %d, want %d", n.name, got, knows))
		}
	}
}

// deploy restarts each node in turn with release r.
func (s *injector) deploy(ctx context.Context, r release) (string, error) {
	mixing := plan(options{seed: s.rng.Uint64(), cycles: len(s.nodes) - 1}, s.mixing())
	var what []string
	for i, at := range s.rng.Perm(len(s.nodes)) {
		n := s.nodes[at]
		if i > 0 && i == len(s.nodes)-1 {
			if err := s.tryChanges(false); err != nil {
				return n.name, err
			}
		}
		if err := n.stop(stopTime); err != nil {
			return n.name, err
		}
		n.mu.Lock()
		n.program = r.program
		n.mu.Unlock()
		if err := n.start(); err != nil {
			return n.name, err
		}
		if err := errors.Join(s.everyNodeCommits(ctx), s.awaitMaxCommand(ctx, n, r.knows)); err != nil {
			return n.name, err
		}
		what = append(what, n.name)
		if i == len(s.nodes)-1 {
			break
		}
		if err := s.tryChanges(true); err != nil {
			return n.name, err
		}
		f := mixing[i]
		s.rng = rand.New(rand.NewPCG(f.seed, 0))
		did, err := f.play(ctx, s)
		what = append(what, fmt.Sprintf("%s (%s)", f.name, did))
		if err := errors.Join(err, s.everyNodeCommits(ctx)); err != nil {
			return strings.Join(what, ", "), err
		}
	}
	return strings.Join(what, ", "), nil
}

// mixing returns the faults of rows 1 to 3, which are injected while versions are mixed.
func (s *injector) mixing() []fault {
	return slices.DeleteFunc(slices.Concat(processFaults(), networkFaults()), func(f fault) bool { return f.row < 1 || f.row > 3 })
}
