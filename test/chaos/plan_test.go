//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// The faults of a seed, and their parameters, do not depend on how long earlier faults took, on how
// many random numbers those drew, or on whether they could be injected.
func TestSeedDeterminesFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run := func(seed uint64, slowness int, result error) (played []string) {
			play := func(_ context.Context, s *injector) (string, error) {
				played = append(played, fmt.Sprint(s.playing, s.rng.Uint64()))
				s.rng.Perm(slowness)
				time.Sleep(time.Duration(slowness) * time.Second)
				return "", result
			}
			s := &injector{cluster: &cluster{history: newHistory()}}
			steps := plan(options{seed: seed, duration: time.Minute}, []fault{{1, "a", 1, play}, {2, "b", 1, play}})
			if _, _, err := s.perform(t.Context(), steps, false); err != nil {
				t.Fatal(err)
			}
			return played
		}
		first := run(7, 1, nil)
		if again := run(7, 90, errCannot); len(first) < 4 || !slices.Equal(first, again) || slices.Equal(first, run(8, 1, nil)) {
			t.Errorf("one seed gave %q and %q", first, again)
		}
	})
}

func TestEachPlansEveryFault(t *testing.T) {
	if !slices.EqualFunc(plan(options{each: true}, allFaults()), allFaults(), func(s step, f fault) bool { return s.name == f.name }) {
		t.Error("-each without -faults omits a fault")
	}
}

func TestOnlyLongRunsDrawLastingFaults(t *testing.T) {
	for duration, want := range map[time.Duration]bool{20 * time.Second: false, time.Minute: true} {
		var steps []step
		for seed := range uint64(200) {
			steps = append(steps, plan(options{seed: seed, duration: duration}, allFaults())...)
		}
		if slices.ContainsFunc(steps, func(s step) bool { return s.row == rowLasting }) != want {
			t.Errorf("lasting faults in runs of %v: want %v", duration, want)
		}
	}
}
