// Package gcpace paces garbage collection so that large buffers do not double the memory of a program.
package gcpace

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// minGarbage is how many bytes a node allocates between garbage collections, if it can. By
// default that amount equals the live heap, so a small but busy node would collect dozens of
// times a second.
const minGarbage = 32 << 20

// gcPercent returns the value of GOGC for a live heap of which scannable bytes contain pointers.
// Only those make a collection expensive, so only they get Go's default of as much garbage again.
// The search index has no pointers, and would otherwise take twice its size.
func gcPercent(live, scannable uint64) int {
	// The value also applies to the next live heap until it is adjusted again. A few logins
	// multiply a small heap, so the value must not exceed 200.
	const minHeap = minGarbage / 2
	garbage := max(minGarbage, min(scannable, live), live/8)
	return int(100 * garbage / max(live, minHeap))
}

// Start applies gcPercent now and after every garbage collection, unless GOGC is set.
func Start() {
	if os.Getenv("GOGC") != "" {
		return
	}
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	var adjust func(current int)
	adjust = func(current int) {
		metrics.Read(heap)
		wanted := gcPercent(heap[0].Value.Uint64(), heap[1].Value.Uint64())
		if wanted != current {
			debug.SetGCPercent(wanted)
		}
		runtime.AddCleanup(new(*byte), adjust, wanted) // unreachable, so the next collection frees it
	}
	adjust(100)
}
