package main

import (
	"io"
	"math"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/refmodem"
)

// TestSoftmodemNoise runs the part of the benchmark that does not depend on the machine's speed.
func TestSoftmodemNoise(t *testing.T) {
	ground.Peer(t)
	peer, err := refmodem.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	b := modemBench{ctx: t.Context(), peer: peer, length: 30 * time.Second, out: io.Discard}
	got, err := b.noise(line.V17x14400)
	if err != nil || !got.OK || math.Abs(got.Value) > 6 {
		t.Errorf("%+v, %v", got, err)
	}
}
