package consensus

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// batchDelay is the longest time that a batch waits for earlier commands to finish.
	batchDelay = 10 * time.Millisecond
	// batchFull is the number of commands that are worth a write of their own.
	batchFull = 8
	// busyDelay replaces batchDelay while Raft is working on batchFull or more commands.
	busyDelay = 40 * time.Millisecond
	// slowDelay replaces both delays on a slow disk, and is counted in log writes. Raft's main loop
	// writes the log, and between writes picks its next task at random. If commands are always
	// waiting, each commit and read barrier falls behind several more writes.
	slowDelay = 4
)

// batcher groups concurrent commands into one Raft write, because disk, CPU and network
// costs are mostly per write, not per byte. No command waits while Raft is idle.
type batcher struct {
	// send enqueues a command in Raft, with a timeout.
	send    func(data []byte, most time.Duration) raft.ApplyFuture
	timeout time.Duration // enqueue timeout for a command or batch
	// slowWrite, if not nil, returns the duration of a log write while the disk is slow, or else 0.
	slowWrite func() time.Duration

	mu       sync.Mutex
	inFlight int    // commands without a response yet
	next     *batch // the open batch, or nil
}

// batch holds commands that are enqueued back to back, so that Raft writes them together.
type batch struct {
	commands [][]byte
	futures  []raft.ApplyFuture // valid once sent is closed
	sent     chan struct{}
	timer    *time.Timer // sends the batch
}

// apply passes a command to Raft, possibly delayed to form a batch. Once the result has
// arrived, the caller must call g.answered.
func (g *batcher) apply(command []byte) raft.ApplyFuture {
	mine, at := g.join(command)
	if mine == nil {
		return g.send(command, g.timeout)
	}
	<-mine.sent
	return mine.futures[at]
}

// join adds a command to the batch being collected, and returns the batch and the command's
// position in it. A nil batch means that the command should be sent alone.
func (g *batcher) join(command []byte) (mine *batch, at int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inFlight++
	if g.inFlight == 1 {
		return nil, 0
	}
	if g.next == nil {
		g.next = &batch{sent: make(chan struct{}), timer: time.AfterFunc(g.delayLocked(), g.flush)}
	}
	g.next.commands = append(g.next.commands, command)
	return g.next, len(g.next.commands) - 1
}

// delayLocked returns the longest time that a new batch may wait.
func (g *batcher) delayLocked() time.Duration {
	if g.slowWrite != nil {
		if write := g.slowWrite(); write > 0 {
			return slowDelay * write
		}
	}
	if g.inFlight > batchFull {
		return busyDelay
	}
	return batchDelay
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

// answered records that a command has finished or been abandoned. If that leaves Raft idle, it
// sends the open batch.
func (g *batcher) answered() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inFlight--
	if g.next != nil && g.inFlight == len(g.next.commands) && g.next.timer.Stop() {
		go g.flush()
	}
}
