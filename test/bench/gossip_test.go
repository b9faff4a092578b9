package main

import (
	"io"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/cluster/gossip/gossiptest"
)

// TestSpread runs a small simulation: all changes must arrive, and no sooner than the
// network delay allows.
func TestSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := measureSpread(t, gossipOptions{nodes: 8, changes: 5, loss: 0.1})
		if s.OneP50 > s.OneP99 || s.AllP50 > s.AllP99 || s.AllP99 < gossiptest.Nearest.Seconds() || s.Octets <= 0 || s.Rest <= 0 {
			t.Errorf("%+v", s)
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
		t.Errorf("%+v", r)
	}
}

func TestGossipOptions(t *testing.T) {
	for _, args := range [][]string{{"-nodes", "1"}, {"-nodes", "300"}, {"-loss", "2"}, {"-entries", "0"}, {"-nonsense"}} {
		if _, err := measureGossip(args, io.Discard); err == nil {
			t.Errorf("%q is taken", args)
		}
	}
}
