package consensus

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// batchDelay is how long a command waits for others to join its batch.
	batchDelay = 10 * time.Millisecond
	// batchFull is the number of commands that are worth a write of their own. A batch of
	// that size does not wait while Raft is idle.
	batchFull = 8
	// busyDelay replaces batchDelay while Raft is working on batchFull or more commands. Such a
	// batch is sent earlier if Raft becomes idle.
	busyDelay = 40 * time.Millisecond
	// slowDelay replaces both delays on a slow disk, and is counted in log writes. Raft's main loop
	// writes the log, and between writes picks its next task at random. If commands are always
	// waiting, each commit and read barrier falls behind several more writes.
	slowDelay = 4
	// batchWindow is how long batching stays on after two commands have overlapped.
	batchWindow = 100 * time.Millisecond
)

// batcher groups concurrent commands into one Raft write, because disk, CPU and network
// costs are mostly per write, not per byte. Sequential commands are sent without delay.
type batcher struct {
	// send enqueues a command in Raft, with a timeout.
	send    func(data []byte, most time.Duration) raft.ApplyFuture
	timeout time.Duration // enqueue timeout for a command or batch
	// slowWrite, if not nil, returns the duration of a log write while the disk is slow, or else 0.
	slowWrite func() time.Duration

	mu          sync.Mutex
	inFlight    int       // commands without a response yet
	lastOverlap time.Time // when two commands last overlapped
	next        *batch    // the open batch, or nil
}

// batch holds commands that are enqueued back to back, so that Raft writes them together.
type batch struct {
	commands [][]byte
	futures  []raft.ApplyFuture // valid once sent is closed
	sent     chan struct{}
	timer    *time.Timer // sends the batch
	enough   int         // number of commands at which the batch counts as full
}

// apply passes a command to Raft, possibly delayed to form a batch. Once the result has
// arrived, the caller must call g.answered.
func (g *batcher) apply(command []byte) raft.ApplyFuture {
	mine, at := g.join(command, time.Now())
	if mine == nil {
		return g.send(command, g.timeout)
	}
	<-mine.sent
	return mine.futures[at]
}

// join adds a command to the batch being collected, and returns the batch and the command's
// position in it. A nil batch means that the command should be sent alone.
func (g *batcher) join(command []byte, now time.Time) (mine *batch, at int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.inFlight > 0 {
		g.lastOverlap = now
	}
	g.inFlight++
	if now.Sub(g.lastOverlap) > batchWindow {
		return nil, 0
	}
	if g.next == nil {
		delay, enough := batchDelay, batchFull
		if g.inFlight > batchFull {
			delay, enough = busyDelay, 1
		}
		if g.slowWrite != nil && g.inFlight > 1 {
			if write := g.slowWrite(); write > 0 {
				delay, enough = slowDelay*write, 1
			}
		}
		g.next = &batch{sent: make(chan struct{}), timer: time.AfterFunc(delay, g.flush), enough: enough}
	}
	g.next.commands = append(g.next.commands, command)
	g.flushIfFullLocked()
	return g.next, len(g.next.commands) - 1
}

// flushIfFullLocked ends the delay of the open batch if the batch is full and all earlier
// commands have finished.
func (g *batcher) flushIfFullLocked() {
	if b := g.next; b != nil && len(b.commands) >= b.enough && g.inFlight == len(b.commands) && b.timer.Stop() {
		go g.flush()
	}
}

func (g *batcher) flush() {
	g.mu.Lock()
	all := g.next
	g.next = nil
	g.mu.Unlock()
	until := time.Now().Add(g.timeout)
	for _, data := range all.commands {
		all.futures = append(all.futures, g.send(data, max(1, time.Until(until)))) // 0 would disable the timeout
	}
	close(all.sent)
}

// answered records that a command has finished or been abandoned.
func (g *batcher) answered() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inFlight--
	g.flushIfFullLocked()
}
