package gcpace

import "testing"

func TestGCPercent(t *testing.T) {
	for _, tt := range []struct {
		liveMiB, scannableMiB uint64
		want                  int
	}{
		{0, 0, 200}, {4, 4, 200}, {16, 8, 200}, {32, 8, 100},
		{4000, 4000, 100}, {4000, 4100, 100}, // allocation has continued since the collection
		{64, 8, 50}, {200, 150, 75}, {256, 16, 12}, {4000, 16, 12},
	} {
		if got := gcPercent(tt.liveMiB<<20, tt.scannableMiB<<20); got != tt.want {
			t.Errorf("with %d MiB live and %d MiB scannable, GOGC is %d, want %d", tt.liveMiB, tt.scannableMiB, got, tt.want)
		}
	}
}
