//go:build linux

package main

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"
)

// step is one fault of a run. It has its own random numbers, because how many a fault draws
// depends on the state of the cluster.
type step struct {
	fault
	seed uint64
	calm time.Duration // pause afterwards
}

// typicalSeconds is the rough duration of a fault and the recovery from it, for the rows in which
// that is not about ten seconds.
var typicalSeconds = map[int]int{rowLine: 2, 1: 4, 5: 25, 7: 25, 9: 4, 11: 15, 12: 15, 13: 20, 15: 30, 20: 30, rowLasting: 80}

// plan returns the steps of a run. They depend on the options alone, not on how long a fault takes.
func plan(o options, from []fault) (steps []step) {
	rng := rand.New(rand.NewPCG(o.seed, 0x6661756c74))
	switch {
	case o.each:
		for _, f := range oneOfEach(from, o.faults, rng) {
			steps = append(steps, step{fault: f, seed: rng.Uint64()})
		}
	case o.cycles > 0:
		for range o.cycles {
			steps = append(steps, step{fault: draw(from, rng), seed: rng.Uint64()})
		}
	default:
		tooLong := func(f fault) bool { return f.row == rowLasting && o.duration < lastingTime }
		if o.faults == "" {
			from = slices.DeleteFunc(slices.Clone(from), tooLong)
		}
		for left := o.duration; left > 0; {
			s := step{draw(from, rng), rng.Uint64(), time.Duration(rng.Int64N(int64(calmTime)))}
			steps = append(steps, s)
			left -= time.Duration(cmp.Or(typicalSeconds[s.row], 10))*time.Second + s.calm
		}
	}
	return steps
}

// fork returns a generator for a varying number of draws, which must not shift the later ones.
func (s *injector) fork() *rand.Rand { return rand.New(rand.NewPCG(s.rng.Uint64(), 0)) }
