//go:build linux

package main

import "testing"

func TestNoFalseDown(t *testing.T) {
	lossy := event{Row: 4, Fault: "bad-line", What: "20 % loss for 9s", From: 40 * second, To: 49 * second}
	for _, c := range []struct {
		name  string
		facts facts
		wrong bool
	}{
		{"nobody is", facts{events: events{faults: []event{lossy}}}, false},
		{"one is", facts{events: events{faults: []event{lossy}}, logs: logs{away: []peerDown{{"n1", "n2", 45 * second}}}}, true},
		{"after it", facts{events: events{faults: []event{lossy}}, logs: logs{away: []peerDown{{"n1", "n2", 50 * second}}}}, false},
		{"it was killed", facts{events: events{faults: []event{lossy}, ended: []processExit{{Node: "n2", At: 38 * second}}}, logs: logs{away: []peerDown{{"n1", "n2", 45 * second}}}}, false},
		{"another was killed", facts{events: events{faults: []event{lossy}, ended: []processExit{{Node: "n3", At: 38 * second}}}, logs: logs{away: []peerDown{{"n1", "n2", 45 * second}}}}, true},
		{
			"it was cut off just before",
			facts{
				events: events{faults: []event{{Row: 3, Fault: "cut-one", From: 30 * second, To: 38 * second}, lossy}},
				logs:   logs{away: []peerDown{{"n1", "n2", 45 * second}}},
			},
			false,
		},
		{
			"it was cut off long before",
			facts{
				events: events{faults: []event{{Row: 3, Fault: "cut-one", From: 10 * second, To: 18 * second}, lossy}},
				logs:   logs{away: []peerDown{{"n1", "n2", 45 * second}}},
			},
			true,
		},
		{
			"half of all is lost",
			facts{
				events: events{faults: []event{{Row: 4, What: "50 % loss for 9s", From: 40 * second, To: 49 * second}}},
				logs:   logs{away: []peerDown{{"n1", "n2", 45 * second}}},
			},
			false,
		},
	} {
		v := &verdict{}
		if checkNoFalseDown(v, c.facts); (len(v.Violations) > 0) != c.wrong {
			t.Errorf("%s: %q", c.name, v.Violations)
		}
	}
}
