//go:build linux

package main

import (
	"reflect"
	"testing"
	"time"
)

func TestOutages(t *testing.T) {
	faults := []event{
		{Fault: "kill", From: 2 * second, To: 5 * second},
		{Fault: "cut", From: 20 * second, To: 30 * second},
		{Fault: "kill", From: 50 * second, To: 52 * second},
	}
	for _, c := range []struct {
		name   string
		writes []time.Duration // in addition to one every half second outside gaps
		gaps   []outage
		want   map[string]downtime
		bad    int
	}{
		{"none", nil, nil, map[string]downtime{}, 0},
		{"while it is down, and until it serves", nil, []outage{{2500 * time.Millisecond, 7 * second}}, map[string]downtime{"kill": {4500, 4500, 2000}}, 0},
		{"put right before the end", nil, []outage{{21 * second, 24 * second}}, map[string]downtime{"cut": {3000, 3000, 0}}, 0},
		{"long after it was put right", nil, []outage{{29 * second, 46 * second}}, map[string]downtime{"cut": {17000, 17000, 16000}}, 1},
		{"put right, and the next begins at once", nil, []outage{{26 * second, 55 * second}}, map[string]downtime{"cut": {24000, 24000, 20000}, "kill": {5000, 5000, 3000}}, 1},
		{"two", nil, []outage{{3 * second, 5 * second}, {50 * second, 53 * second}}, map[string]downtime{"kill": {5000, 3000, 1000}}, 0},
		{"before any", nil, []outage{{0, 1500 * time.Millisecond}}, map[string]downtime{betweenFaults: {1500, 1500, 0}}, 0},
		{"to the end", nil, []outage{{51 * second, 60 * second}}, map[string]downtime{"kill": {9000, 9000, 8000}}, 0},
	} {
		var writes []time.Duration
		for at := time.Duration(0); at <= 60*second; at += second / 2 {
			inside := false
			for _, g := range c.gaps {
				inside = inside || at > g.from && at < g.to
			}
			if !inside {
				writes = append(writes, at)
			}
		}
		s := &service{}
		s.account(writes, faults, nil, 0, 60*second)
		if !reflect.DeepEqual(s.Unavailable, c.want) {
			t.Errorf("%s: %+v, want %+v", c.name, s.Unavailable, c.want)
		}
		v := &verdict{}
		checkHealed(v, s.shares, nil)
		if len(v.Violations) != c.bad {
			t.Errorf("%s: %v", c.name, v.Violations)
		}
	}
}

// TestBounded checks the outage limit for faults that leave a healthy majority, including
// its scaling on a slow machine and outages that outlast the fault.
func TestBounded(t *testing.T) {
	for _, c := range []struct {
		name, fault string
		gap         outage
		slow        []slowness
		fair, bad   int
	}{
		{"soon", "kill-leader", outage{10 * second, 12900 * time.Millisecond}, nil, 3000, 0},
		{"too late", "kill-leader", outage{10 * second, 13100 * time.Millisecond}, nil, 3000, 1},
		{"too late, and the leader was up again", "kill-leader", outage{11 * second, 15 * second}, nil, 3000, 1},
		{"a slow machine", "kill-leader", outage{10 * second, 15 * second}, []slowness{{second, 9}, {11 * second, 1}, {12 * second, 3}, {40 * second, 9}}, 6000, 0},
		{"it hangs", "disk-hangs-leader", outage{10 * second, 14500 * time.Millisecond}, nil, 5000, 0},
		{"all are down", "kill-all", outage{10 * second, 29 * second}, nil, 0, 0},
	} {
		v := &verdict{}
		worst := checkBounded(v, shares([]outage{c.gap}, []event{{Fault: c.fault, What: "n1", From: 10 * second, To: 12 * second}}), c.slow)
		if len(v.Violations) != c.bad || worst.Fair != int64(c.fair) {
			t.Errorf("%s: %+v, %v", c.name, worst, v.Violations)
		}
	}
	for name := range bounded {
		if _, err := choose(allFaults(), name); err != nil {
			t.Error(err)
		}
	}
}

// TestHealed checks that only a slowdown after the healing extends the limit, and only in proportion.
func TestHealed(t *testing.T) {
	faults := []event{{Fault: "kill-all", From: 10 * second, To: 20 * second}}
	for _, c := range []struct {
		name    string
		resumed time.Duration
		slow    []slowness
		bad     int
	}{
		{"in time", 35 * second, nil, 0},
		{"too late", 36 * second, nil, 1},
		{"in time for a slow machine", 50 * second, []slowness{{25 * second, 1}, {30 * second, 3}}, 0},
		{"too late for a slow machine", 51 * second, []slowness{{25 * second, 1}, {30 * second, 3}}, 1},
		{"slow only at other times", 36 * second, []slowness{{15 * second, 9}, {25 * second, 1}, {40 * second, 9}}, 1},
	} {
		v := &verdict{}
		checkHealed(v, shares([]outage{{10 * second, c.resumed}}, faults), c.slow)
		if len(v.Violations) != c.bad {
			t.Errorf("%s: got the violations %q, want %d", c.name, v.Violations, c.bad)
		}
	}
}
