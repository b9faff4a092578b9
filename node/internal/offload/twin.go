package offload

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

// sightingFormat is that of a node's line in Counter.Heard, for its process and its clock. The store
// need not learn the name.
func sightingFormat(node string) string {
	sum := sha256.Sum256([]byte(node))
	return fmt.Sprintf("%x", sum[:8]) + " %d %d\n"
}

func (k *keeper) sightings() string {
	var lines strings.Builder
	for node, p := range k.cluster.LastHeard() {
		fmt.Fprintf(&lines, sightingFormat(node), p.Run, p.Clock)
	}
	return lines.String()
}

// seesTwin reports whether the writer of c keeps hearing from another process of this node. That
// tells a clone from a cut-off site, whose earlier process is silent.
func (k *keeper) seesTwin(c objectstore.Counter) bool {
	format, started, before := sightingFormat(k.cluster.Name()), k.cluster.Position().Started, k.twinClock
	for line := range strings.Lines(c.Heard) {
		var run uint64
		var clock fax.Millis
		if _, err := fmt.Sscanf(line, format, &run, &clock); err == nil && run != k.run && clock > started {
			k.twinClock = max(before, clock)
		}
	}
	return before != 0 && k.twinClock > before
}
