//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// minNodes is the smallest size to which the cluster shrinks permanently.
const minNodes = 3

// memberFaults returns the faults of row 13: membership changes made with administrative
// commands.
func memberFaults() []fault {
	return []fault{
		{13, "join", 1, joinNode},
		{13, "leave", 2, func(ctx context.Context, s *injector) (string, error) { return s.leave(ctx, s.any()) }},
		{13, "leave-leader", 1, func(ctx context.Context, s *injector) (string, error) { return s.leave(ctx, s.leads()) }},
		{13, "remove", 2, func(ctx context.Context, s *injector) (string, error) { return s.remove(ctx, just(s.any()), always) }},
		{13, "remove-leader", 1, func(ctx context.Context, s *injector) (string, error) { return s.remove(ctx, s.leads, s.stillLeader) }},
		{13, "lose-majority", 1, loseMajority},
		{13, "grow-and-shrink", 1, growAndShrink},
	}
}

// maxNodes is the largest size to which the cluster grows.
const maxNodes = 5

// joinNode adds a node under load.
func joinNode(ctx context.Context, s *injector) (string, error) {
	if len(s.nodes) >= maxNodes {
		return fmt.Sprintf("there are %d nodes", len(s.nodes)), nil
	}
	joining, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	token, err := s.token(joining, s.nodes)
	if err != nil {
		return "", err
	}
	if err := s.addNode(joining, s.nodes[0].program, token, s.any().at(clusterPort)); err != nil {
		return "", err
	}
	return s.nodes[len(s.nodes)-1].name, s.settled(ctx, s.nodes[0], s.nodes)
}

// removedExitTime is how long a removed node may take to learn of its removal and exit.
const removedExitTime = 60 * time.Second

// leave makes a node leave gracefully. In a three-node cluster it rejoins with an empty
// directory; otherwise it stays out.
func (s *injector) leave(ctx context.Context, n *node) (string, error) {
	others := without(s.nodes, n)
	if err := s.leaveAndSettle(ctx, n, others); err != nil {
		return n.name, err
	}
	if _, err := n.command("run", "--data", n.data()); err == nil || !strings.Contains(err.Error(), "left its cluster") {
		return n.name, fmt.Errorf("%s did not refuse to start after leaving: %v", n.name, err)
	}
	if len(s.nodes) > minNodes {
		s.retire(n)
		return n.name + " permanently", nil
	}
	if err := s.joinAgain(ctx, n, others); err != nil {
		return n.name, err
	}
	return n.name + ", and back", s.settled(ctx, others[0], s.nodes)
}

// leaveAndSettle makes n leave and waits until the others are healthy without it.
func (s *injector) leaveAndSettle(ctx context.Context, n *node, others []*node) error {
	n.disableRestart()
	if err := s.leaveNow(ctx, n); err != nil {
		return err
	}
	select {
	case <-n.current().ended:
	case <-time.After(stopTime):
		return fmt.Errorf("%s left but did not exit within %v", n.name, stopTime)
	}
	return s.settled(ctx, others[0], others)
}

// growAndShrink resizes the cluster from three nodes to five, three, one and three, with
// the leader among those that leave. It checks the number of voters at each step.
func growAndShrink(ctx context.Context, s *injector) (what string, err error) {
	for len(s.nodes) < maxNodes {
		if name, err := joinNode(ctx, s); err != nil {
			return name + " joins", err
		}
	}
	for len(s.nodes) > minNodes {
		if name, err := s.leave(ctx, s.leads()); err != nil {
			return name + " leaves", err
		}
	}
	left, gone := s.nodes, []*node(nil)
	for len(left) > 1 {
		n := left[s.rng.IntN(len(left))]
		left = without(left, n)
		if err := s.leaveAndSettle(ctx, n, left); err != nil {
			return fmt.Sprintf("%s leaves %s", n.name, names(left)), err
		}
		gone = append(gone, n)
	}
	for _, n := range gone {
		if err := s.joinAgain(ctx, n, left); err != nil {
			return fmt.Sprintf("%s joins %s", n.name, names(left)), err
		}
		if left = append(left, n); len(left) > 2 {
			err = s.settled(ctx, left[0], left)
		}
	}
	return fmt.Sprintf("to %d nodes, to 1, to %d", maxNodes, len(left)), err
}

// logLeft is the message a node logs when it exits because it is no longer a member.
const logLeft = "node is stopping permanently"

// leaveNow runs faxmeshd leave, retrying on failures such as an election in progress.
func (s *injector) leaveNow(ctx context.Context, n *node) (err error) {
	defer func() { n.expelled.Store(err == nil) }()
	deadline := time.Now().Add(2 * recoverTime)
	n.clearOutput()
	for {
		if _, err = n.command("leave", "--data", n.data(), "--when-done"); err == nil {
			return nil
		}
		select {
		case <-n.current().ended:
			if n.hasLogged(logLeft) { // the command missed the response
				return nil
			}
			err = n.start() // it exited for another reason, such as an earlier disk hang
			n.disableRestart()
		default:
		}
		if time.Now().After(deadline) || !pause(ctx, time.Second) {
			return err
		}
	}
}

// retire drops a node that left permanently. Its number is not reused.
func (s *injector) retire(n *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nodes = slices.DeleteFunc(slices.Clone(s.nodes), func(o *node) bool { return o == n })
	s.gone = append(s.gone, n)
}

// remove kills and removes a node. When restarted with its old disk, the node must exit; it
// then joins as a new member under the old name.
func (s *injector) remove(ctx context.Context, pick func() *node, still func(*node) bool) (string, error) {
	s.curfew.begin()
	defer s.curfew.end()
	n, ok, err := s.killWhenReplicated(ctx, pick, still)
	if err != nil || !ok {
		return n.name + " was never idle", err
	}
	others := without(s.nodes, n)
	if err := removeNow(ctx, n, others[0]); err != nil {
		return n.name, errors.Join(err, n.start())
	}
	if err := s.settled(ctx, others[0], others); err != nil {
		return n.name, err
	}
	if err := n.expectExit(removedExitTime, "was removed from the cluster by"); err != nil {
		return n.name, err
	}
	if err := s.join(ctx, n, others, "--fresh"); err != nil { // it may have accepted faxes before it learned of its removal
		return n.name, err
	}
	return n.name + ", and back", s.settled(ctx, others[0], s.nodes)
}

// removeNow removes n, retrying while its documents are not yet found elsewhere or gossip
// still reports it as up.
func removeNow(ctx context.Context, n, at *node) (err error) {
	defer func() { n.expelled.Store(err == nil) }()
	deadline := time.Now().Add(recoverTime)
	for {
		if _, err = at.command("remove", "--data", at.data(), n.name); err == nil {
			return nil
		}
		if strings.Contains(err.Error(), "there is no node") { // removed, but the response was lost
			return nil
		}
		if time.Now().After(deadline) || !pause(ctx, time.Second) {
			return err
		}
	}
}

// killTries is the number of attempts to catch nodes idle.
const killTries = 4

// just picks n at every attempt, so that the victim depends on the seed alone.
func just(n *node) func() *node { return func() *node { return n } }

// always and stillLeader report whether a node still meets the condition it was picked for.
func always(*node) bool { return true }

func (s *injector) stillLeader(n *node) bool {
	r, err := s.report(n)
	return err == nil && r.Leader == n.name
}

// killWhenReplicated is like killOneWhenIdle, but also waits until no document exists only on
// that node. Another disk may have been lost just before.
func (s *injector) killWhenReplicated(ctx context.Context, pick func() *node, still func(*node) bool) (n *node, ok bool, err error) {
	for deadline := time.Now().Add(copiesTime); ; {
		if n, ok, err = s.killOneWhenIdle(ctx, pick, still); err != nil || !ok {
			return n, ok, err
		}
		only, err := s.onlyCopies(n)
		if err != nil || len(only) == 0 {
			return n, err == nil, err
		}
		if err := errors.Join(n.start(), s.awaitAllReady(ctx)); err != nil {
			return n, false, err
		}
		if time.Now().After(deadline) || !pause(ctx, 5*time.Second) {
			return n, false, fmt.Errorf("%d documents exist only on %s after %v: %v", len(only), n.name, copiesTime, only)
		}
	}
}

// killOneWhenIdle is killWhenIdle for one node. It picks again if the node no longer
// satisfies still.
func (s *injector) killOneWhenIdle(ctx context.Context, pick func() *node, still func(*node) bool) (n *node, ok bool, err error) {
	for range killTries {
		n = pick()
		if ok, err = s.killWhenIdle(ctx, func() bool { return still(n) }, n); ok || err != nil {
			break
		}
		pause(ctx, time.Second) // the leader may have changed
	}
	return n, ok, err
}

// killWhenIdle kills nodes, during a curfew, at a moment when they have no calls and no
// unreplicated state, which would be lost with their disks. It returns false, with all
// nodes running, if there is no such moment or still returns false.
func (s *injector) killWhenIdle(ctx context.Context, still func() bool, nodes ...*node) (ok bool, err error) {
	for range killTries {
		if err := s.quiet(ctx); errors.Is(err, errNeverIdle) {
			return false, nil
		} else if err != nil {
			return false, err
		}
		if !still() {
			return false, nil
		}
		for _, n := range nodes {
			n.kill()
		}
		alone, err := s.haveUnreplicated(nodes)
		if err == nil && !alone {
			return true, nil
		}
		for _, n := range nodes {
			err = errors.Join(err, n.start())
		}
		if err = errors.Join(err, s.awaitAllReady(ctx)); err != nil {
			return false, err
		}
	}
	return false, nil
}

// haveUnreplicated reports whether the stopped nodes hold state that the others lack.
func (s *injector) haveUnreplicated(nodes []*node) (bool, error) {
	for _, n := range nodes {
		if left, err := n.unfiled(); err != nil || left > 0 {
			return true, err
		}
		output, err := n.command("records", "--data", n.data())
		if err != nil || strings.TrimSpace(output) != "" {
			return true, err
		}
	}
	// A job may have been assigned to one of them at the last moment.
	for _, n := range s.nodes {
		if !slices.Contains(nodes, n) {
			r, err := s.report(n)
			return r.Jobs.Running > 0, err
		}
	}
	return false, nil
}

// givenUpText matches the count of lost documents in the output of faxmeshd recover.
var givenUpText = regexp.MustCompile(`documents missing on this node: (\d+)`)

// loseMajority permanently loses all nodes but the leader, at a moment when it has all
// acknowledged data, and runs faxmeshd recover. The others return with their old disks, are
// rejected, and join as new members.
func loseMajority(ctx context.Context, s *injector) (string, error) {
	s.curfew.begin()
	defer s.curfew.end()
	left, others, err := s.onlyLeader(ctx)
	if err != nil || left == nil {
		return "the nodes were never idle", err
	}
	left.kill()
	if output, err := left.command("recover", "--data", left.data()); err != nil || !strings.Contains(output, "nothing was changed") {
		return left.name, fmt.Errorf("unexpected result of recover without --yes: %v %s", err, output)
	}
	output, err := left.command("recover", "--data", left.data(), "--yes")
	if err != nil {
		return left.name, err
	}
	for _, n := range others {
		n.expelled.Store(true)
	}
	lost := 0
	if found := givenUpText.FindStringSubmatch(output); found != nil {
		lost, _ = strconv.Atoi(found[1]) // the pattern matches only digits
	}
	s.history.add(func(h *history) { h.gaveUp = append(h.gaveUp, loss{At: h.now(), Node: left.name, Documents: lost}) })
	if err := errors.Join(left.disk.markFlushed(), left.start()); err != nil {
		return left.name, err
	}
	ready, cancel := context.WithTimeout(ctx, readyTime)
	defer cancel()
	if err := left.awaitReady(ready); err != nil {
		return left.name, err
	}
	if err := s.settled(ctx, left, []*node{left}); err != nil {
		return left.name, err
	}
	if err := others[0].expectExit(removedExitTime, "was dropped when the cluster was recovered"); err != nil {
		return left.name, err
	}
	for _, n := range others {
		if err := s.joinAgain(ctx, n, []*node{left}); err != nil {
			return left.name, err
		}
	}
	if _, err := left.command("review", "--data", left.data(), "--release", "--all"); err != nil { // the survivor had every result
		return left.name, err
	}
	return fmt.Sprintf("%s recovered alone, %d documents lost; %s rejoined", left.name, lost, names(others)), s.settled(ctx, left, s.nodes)
}

// onlyLeader kills all followers at a moment when the leader has all data. It returns nil,
// with all nodes running, if there is no such moment. The survivor may have stepped down
// for lack of quorum, but no other node can have been elected meanwhile.
func (s *injector) onlyLeader(ctx context.Context) (left *node, others []*node, err error) {
	for range killTries {
		left = s.leads()
		others = without(s.nodes, left)
		ok, err := s.killWhenIdle(ctx, func() bool { return s.stillLeader(left) }, others...)
		if err != nil {
			return nil, nil, err
		}
		if ok {
			r, err := s.report(left)
			if err == nil && (r.Leader == left.name || r.Leader == "") {
				return left, others, nil
			}
			err = nil // retry
			for _, n := range others {
				err = errors.Join(err, n.start())
			}
			if err = errors.Join(err, s.awaitAllReady(ctx)); err != nil {
				return nil, nil, err
			}
		}
		pause(ctx, time.Second) // the leader may have changed
	}
	return nil, nil, nil
}
