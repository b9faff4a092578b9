//go:build linux

package main

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestMarks(t *testing.T) {
	file, err := letter(0xfeedface12345678, 3)
	if err != nil {
		t.Fatal(err)
	}
	want := []mark{{0xfeedface12345678, 0}, {0xfeedface12345678, 1}, {0xfeedface12345678, 2}}
	if got, err := marksOf(file); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
	page := want[0].print()
	page.Row(bandRows / 2)[3] ^= 0xff
	page.Row(bandRows / 2)[4] ^= 0xff
	if m, ok := readMark(page); ok {
		t.Errorf("a damaged page is read as %v", m)
	}
}

func TestChoose(t *testing.T) {
	all := allFaults()
	if got, err := choose(all, ""); err != nil || len(got) != len(all) {
		t.Errorf("no list: %d of %d, %v", len(got), len(all), err)
	}
	got, err := choose(all, "kill-leader,9")
	if err != nil || len(got) != 5 || got[0].name != "kill-leader" || got[1].row != 9 {
		t.Errorf("%v, %v", got, err)
	}
	if _, err := choose(all, "earthquake"); err == nil || !strings.Contains(err.Error(), "-list") {
		t.Errorf("an unknown fault: %v", err)
	}
	drawn := map[string]bool{}
	rng := rand.New(rand.NewPCG(1, 1))
	for range 5000 {
		drawn[draw(all, rng).name] = true
	}
	if len(drawn) != len(all) {
		t.Errorf("%d of %d faults are ever drawn", len(drawn), len(all))
	}
}

func TestOneOfEach(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(20) {
		plan := oneOfEach(allFaults(), "starve-*,moved", rand.New(rand.NewPCG(seed, 1)))
		if len(plan) != 2 || !strings.HasPrefix(plan[0].name, "starve-") || plan[1].name != "moved" {
			t.Fatalf("seed %d: %v", seed, plan)
		}
		seen[plan[0].name] = true
	}
	if len(seen) != 2 {
		t.Errorf("the seeds chose only %v", seen)
	}
}
