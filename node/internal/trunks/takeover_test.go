package trunks

import (
	"testing"
	"time"
)

// A node that has failed as the holder tries again only if the network was the cause.
func TestSecondTry(t *testing.T) {
	for onStandby, want := range map[service]bool{serving: false, faulty: true} {
		s, now := standby{failed: true}, time.Now()
		for range 30 {
			if now = now.Add(interval); s.takesOver(now, "north", faulty, onStandby) {
				t.Fatalf("%s: the nodes take turns", onStandby)
			}
		}
		if got := s.takesOver(now, "north", faulty, serving); got != want {
			t.Errorf("%s on standby: takes over = %v", onStandby, got)
		}
	}
}
