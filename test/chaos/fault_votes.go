//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const maxBranches = 4

// branchPrefix begins the name of each site that is a branch.
const branchPrefix = "branch"

// sitesWithBranches returns a site for each node: main sites first, then branches.
func sitesWithBranches(mains, branches int) (sites []string) {
	for i := range mains {
		sites = append(sites, fmt.Sprint("site", i+1))
	}
	for i := range branches {
		sites = append(sites, fmt.Sprint(branchPrefix, i+1))
	}
	return sites
}

func (n *node) isBranch() bool { return strings.HasPrefix(n.site, branchPrefix) }

func mainNodes(nodes []*node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), (*node).isBranch)
}

func (c *cluster) declareBranch(ctx context.Context, site string) error {
	return asAdmin(ctx, c.nodes[0], func(admin *clientlib.Client) error {
		_, err := admin.ChangeSettings(ctx, []fax.SettingEdit{{Name: fax.BranchSetting, Site: site, Value: "1"}})
		return err
	})
}

// awaitNoBranchVote fails if a branch keeps a vote although all nodes are back.
func (s *injector) awaitNoBranchVote(ctx context.Context) error {
	if !slices.ContainsFunc(s.nodes, (*node).isBranch) {
		return nil
	}
	return s.settled(context.WithoutCancel(ctx), s.leads(), s.nodes)
}

// voteFaults returns the faults that the choice of voters must make harmless.
func voteFaults() []fault {
	return []fault{
		{15, "stop-beside-absent", 2, stopBesideAbsent},
		{rowLasting, "branches-fail", 1, branchesFail},
	}
}

// stopBesideAbsent takes away as many main nodes as the quorum can spare, and restarts the others in turn.
func stopBesideAbsent(ctx context.Context, s *injector) (string, error) {
	mains := mainNodes(s.nodes)
	s.rng.Shuffle(len(mains), func(i, j int) { mains[i], mains[j] = mains[j], mains[i] })
	away := mains[:votersOf(len(mains))/2]
	if len(mains) == 2 {
		away = without(mains, s.leads())
	}
	present := slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return slices.Contains(away, n) })
	how, takeAway := "killed", whileDead
	if s.rng.IntN(2) == 0 {
		how, takeAway = "frozen", s.whileFrozen
	}
	what := fmt.Sprintf("%s, with [%s] %s", names(mainNodes(present)), names(away), how)
	if err := takeAway(away, func() error { return s.restartInTurn(ctx, present, away) }); err != nil {
		return what, err
	}
	return what, s.settled(ctx, present[0], s.nodes)
}

// restartInTurn stops and starts each main node of present, once the absence of the others is known.
// Meanwhile every remaining node must commit a write.
func (s *injector) restartInTurn(ctx context.Context, present, away []*node) error {
	if err := s.awaitDown(ctx, present, away); err != nil {
		return err
	}
	for _, n := range mainNodes(present) {
		if err := n.stop(stopTime); err != nil {
			return err
		}
		if err := errors.Join(allCommit(ctx, without(present, n)), n.start()); err != nil {
			return fmt.Errorf("after the stop of %s: %w", n.name, err)
		}
		if err := allCommit(ctx, present); err != nil {
			return fmt.Errorf("after the start of %s: %w", n.name, err)
		}
	}
	return nil
}

// awaitDown waits until each node of present has a leader, and reports the nodes of away as down.
func (s *injector) awaitDown(ctx context.Context, present, away []*node) error {
	ctx, cancel := context.WithTimeout(ctx, recoverTime)
	defer cancel()
	for _, n := range present {
		for {
			r, err := s.report(n)
			seemsUp := func(a *node) bool {
				m, _ := r.find(a.name)
				return m.State == "up" || r.Leader == a.name
			}
			if err == nil && r.Leader != "" && !slices.ContainsFunc(away, seemsUp) {
				break
			}
			if !pause(ctx, time.Second/2) {
				return errors.Join(err, fmt.Errorf("%s has not noticed the absence of %s: %v", n.name, names(away), r.Members))
			}
		}
	}
	return nil
}

// branchesFail kills all branches at once. The main nodes must keep their quorum, and accept faxes.
func branchesFail(ctx context.Context, s *injector) (string, error) {
	mains := mainNodes(s.nodes)
	branches := s.nodes[len(mains):]
	err := whileDead(branches, func() error {
		_, err := s.keepFaxing(ctx, mains)
		return errors.Join(err, allCommit(ctx, mains))
	})
	return names(branches), errors.Join(err, s.everyNodeCommits(ctx))
}
