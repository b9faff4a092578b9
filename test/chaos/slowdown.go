//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// On a shared machine the nodes get only part of the CPU. Chaos continuously measures the
// slowdown as the ratio of wall-clock time to CPU time for a small task.
const (
	slowLook = 250 * time.Millisecond
	slowWork = 10 * time.Millisecond // CPU time
	mostSlow = 100_000
)

// slowness is one sample of the slowdown.
type slowness struct {
	At     time.Duration `json:"at"`
	Factor float64       `json:"factor"`
}

// watchSlow samples the slowdown until ctx is done.
func (h *history) watchSlow(ctx context.Context) {
	runtime.LockOSThread() // CPU time is per thread; never unlocked
	var block [4096]byte
	for pause(ctx, slowLook) {
		begun, used := time.Now(), threadTime()
		spent := time.Duration(0)
		for ; spent < slowWork; spent = threadTime() - used {
			sum := sha256.Sum256(block[:])
			copy(block[:], sum[:])
		}
		took, now := time.Since(begun), h.now()
		h.recordStall(now-took, took-spent)
		h.add(func(h *history) {
			if len(h.slow) < mostSlow {
				h.slow = append(h.slow, slowness{now, max(1, float64(took)/float64(spent))})
			}
		})
	}
}

// threadTime returns the CPU time of the calling thread.
func threadTime() time.Duration {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t); err != nil {
		panic(err) // always available on Linux
	}
	return time.Duration(t.Nano())
}

// scaled returns limit multiplied by the mean slowdown during an outage, or limit itself if there
// are no samples.
func scaled(limit time.Duration, all []slowness, during outage) time.Duration {
	sum, count := 0.0, 0
	for _, s := range all {
		if s.At >= during.from && s.At <= during.to+slowLook {
			sum, count = sum+s.Factor, count+1
		}
	}
	if count == 0 {
		return limit
	}
	return time.Duration(float64(limit) * sum / float64(count))
}

// A telephone line runs in real time: a sender that listens too late misses the
// confirmation and resends the page (T.30 5.4.2). That can happen here because the nodes
// and the exchange share one busy machine.
const (
	lateLook  = 20 * time.Millisecond
	lateLeast = 50 * time.Millisecond // 0.6 s of line time at the default speed
	mostLate  = 100_000
	// hangsUpLate is how much later than the called machine a node may detect the end of a
	// call.
	hangsUpLate = 3 * time.Second
)

// stall records a scheduling delay of chaos itself, or a period in which a node was frozen.
type stall struct {
	At   time.Duration `json:"at"`
	By   time.Duration `json:"by"`
	Node string        `json:"node,omitempty"` // "" for the whole machine
}

// watchStalls records scheduling delays until ctx is done.
func (h *history) watchStalls(ctx context.Context) {
	for begun := h.now(); pause(ctx, lateLook); begun = h.now() {
		h.recordStall(begun+lateLook, h.now()-begun-lateLook)
	}
}

// recordStall records a delay unless it is negligible.
func (h *history) recordStall(at, by time.Duration) {
	if by < lateLeast {
		return
	}
	h.add(func(h *history) {
		if len(h.late) < mostLate {
			h.late = append(h.late, stall{At: at, By: by})
		}
	})
}
