//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"time"
)

// rowLine is the row number of dropped calls. The other rows are numbered as in the fault
// table.
const rowLine = 0

// fault is one kind of failure. play injects it, holds it, heals it as an administrator
// would, and describes what it did.
type fault struct {
	row    int
	name   string
	weight int
	play   func(context.Context, *injector) (what string, err error)
}

// injector holds everything that faults act on.
type injector struct {
	*cluster
	outside *outside
	work    *workload
	curfew  *curfew
	roam    *roam
	next    string        // binary of the next release, or ""
	hangs   time.Duration // longest disk hang
	rng     *rand.Rand

	relaxed    time.Time          // when the nodes have their normal timeouts again
	recoveries map[string][]int64 // see service.Recoveries
	playing    string             // name of the current fault
}

// errCannot marks a fault that cannot be injected now or on this machine.
var errCannot = errors.New("cannot be injected")

// allFaults returns every fault.
func allFaults() []fault {
	return slices.Concat(processFaults(), networkFaults(), twiceFaults(), diskFaults(), clusterFaults(), memberFaults(), identityFaults(), clockFaults(), upgradeFaults(), divergentLogFaults(),
		leaderFaults(), siteFaults(), tunnelFaults(), yearsFaults(), readerFaults(), slowFaults(), lastingFaults(), absenceFaults(), voteFaults())
}

// suitable returns the faults that suit a cluster of main nodes and branches.
func suitable(mains, branches int) []fault {
	const (
		always     = "absent-*,kill-*,line-drops,restart-each" // the others assume a majority without the faulty node
		ofBranches = ",stop-beside-absent,branches-fail"
		ofMajority = ",power-*,freeze-one,freeze-leader,cut-one,cut-leader,half-cut,island,lost-hand-over" // the rest assume that any node may vote
	)
	list := always
	switch {
	case branches > 0 && mains >= 3:
		list += ofBranches + ofMajority
	case branches > 0:
		list += ofBranches
	case mains >= 3:
		return slices.DeleteFunc(allFaults(), func(f fault) bool { return f.name == "branches-fail" })
	}
	faults, _ := choose(allFaults(), list) // the list is valid
	return faults
}

// uncoveredRows lists the rows that have no fault, with the reason.
var uncoveredRows = map[int]string{
	17: "a hundred nodes: chaos has too few hosts",
	18: "soak: run the other faults for days with -duration",
	19: "client storms: chaos has only a few dozen clients",
}

// choose returns the faults selected by a comma-separated list of row numbers or names. A name
// may contain the wildcards of [path.Match].
func choose(all []fault, list string) ([]fault, error) {
	if list == "" {
		return all, nil
	}
	var chosen []fault
	for _, word := range strings.Split(list, ",") {
		before := len(chosen)
		for _, f := range all {
			if matches, _ := path.Match(word, f.name); matches || fmt.Sprint(f.row) == word {
				chosen = append(chosen, f)
			}
		}
		if len(chosen) == before {
			return nil, fmt.Errorf("unknown fault %q; see -list", word)
		}
	}
	return chosen, nil
}

// oneOfEach returns one random fault for each item of a list that choose accepts, in order. For an
// empty list it returns all faults.
func oneOfEach(all []fault, list string, rng *rand.Rand) (plan []fault) {
	if list == "" {
		return all
	}
	for word := range strings.SplitSeq(list, ",") {
		if matching, err := choose(all, word); err == nil {
			plan = append(plan, draw(matching, rng))
		}
	}
	return plan
}

// draw picks a random fault by weight.
func draw(from []fault, rng *rand.Rand) fault {
	sum := 0
	for _, f := range from {
		sum += f.weight
	}
	n := rng.IntN(sum)
	for _, f := range from {
		if n -= f.weight; n < 0 {
			return f
		}
	}
	return from[0]
}

// between returns a random duration from low to high.
func (s *injector) between(low, high time.Duration) time.Duration {
	return low + time.Duration(s.rng.Int64N(int64(high-low)+1))
}

// any returns a random node.
func (s *injector) any() *node { return s.nodes[s.rng.IntN(len(s.nodes))] }

// calmTime is the longest pause between two faults.
const calmTime = 2 * time.Second

// recoverTime is how long the cluster may take to recover.
const recoverTime = 60 * time.Second

// perform injects the planned faults. It returns how often each ran and why others could not run.
// With hurry, only a fault that has a limit on failover waits for the nodes' normal timeouts.
func (s *injector) perform(ctx context.Context, steps []step, hurry bool) (played map[string]int, notRun map[string]string, err error) {
	played, notRun = map[string]int{}, map[string]string{}
	for _, f := range steps {
		// The limits on failover assume normal timeouts.
		if _, limited := bounded[f.name]; (limited || !hurry) && !pause(ctx, time.Until(s.relaxed)) {
			break
		}
		s.playing, s.rng = f.name, rand.New(rand.NewPCG(f.seed, 0))
		e := event{Row: f.row, Fault: f.name, From: s.history.now()}
		// A started fault is always healed, even after an interrupt.
		what, err := f.play(context.WithoutCancel(ctx), s)
		e.What, e.To = what, s.history.now()
		switch {
		case errors.Is(err, errCannot):
			notRun[f.name] = err.Error()
			continue
		case err != nil:
			return played, notRun, fmt.Errorf("%s (%s): %w", f.name, what, err)
		}
		played[f.name]++
		s.history.add(func(h *history) { h.faults = append(h.faults, e) })
		if err := cmp.Or(s.awaitAllReady(ctx), s.awaitNoBranchVote(ctx)); err != nil {
			return played, notRun, fmt.Errorf("after %s (%s): %w", f.name, what, err)
		}
		if !pause(ctx, f.calm) || ctx.Err() != nil {
			break
		}
	}
	for row, why := range maps.All(uncoveredRows) {
		notRun[fmt.Sprint("row ", row)] = why
	}
	return played, notRun, nil
}

// awaitAllReady waits until every node is ready again.
func (s *injector) awaitAllReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recoverTime)
	defer cancel()
	for _, n := range s.nodes {
		if err := n.awaitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// names returns the node names separated by spaces.
func names(nodes []*node) string {
	var all []string
	for _, n := range nodes {
		all = append(all, n.name)
	}
	return strings.Join(all, " ")
}
