package main

import (
	"io"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/cluster/gossip/gossiptest"
)

// TestSpread runs a small simulation: all changes must arrive in time, and no sooner than the
// network delay allows.
func TestSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := measureSpread(t, gossipOptions{nodes: 8, changes: 5, loss: 0.1})
		// A node that misses every announcement gets the change with its next sync, within 15 s and 25 % jitter.
		const announced, synced = 3.0, 20.0 // seconds
		earliest := gossiptest.Nearest.Seconds()
		if s.OneP50 < earliest || s.OneP50 > s.AllP50 || s.AllP50 > announced {
			t.Errorf("the median is %v s for one node and %v s for all, want them to rise from %v to %v", s.OneP50, s.AllP50, earliest, announced)
		}
		if s.OneP99 < s.OneP50 || s.AllP99 < s.AllP50 || max(s.OneP99, s.AllP99) > synced {
			t.Errorf("got %+v, want each p99 between its median and %v s", s, synced)
		}
		if s.Octets <= 0 || s.Rest <= 0 {
			t.Errorf("a change takes %v bytes and an idle node %v bytes/s, want some traffic for both", s.Octets, s.Rest)
		}
	})
}

// TestCatchUp checks that a returning node transfers only the changes, not the whole book.
func TestCatchUp(t *testing.T) {
	r, err := measureCatchUp(3000)
	if err != nil {
		t.Fatal(err)
	}
	if r.changed != 30 || r.moved < 30*10 || r.moved > r.whole/10 || r.took <= 0 { // the records are compressed
		t.Errorf("got %+v, want 30 changes in 300 bytes to a tenth of the book, and a duration", r)
	}
}

func TestGossipOptions(t *testing.T) {
	for _, args := range [][]string{{"-nodes", "1"}, {"-nodes", "300"}, {"-loss", "2"}, {"-entries", "0"}, {"-nonsense"}} {
		if _, err := measureGossip(args, io.Discard); err == nil {
			t.Errorf("%q is taken", args)
		}
	}
}
