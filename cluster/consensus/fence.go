package consensus

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Disk timeouts. A call that exceeds them stalls the node until the disk responds.
const (
	// leaderDiskTimeout is short because a leader with a hung disk commits nothing, while
	// its heartbeats, which need no disk, prevent an election (hashicorp/raft#503).
	leaderDiskTimeout = 2500 * time.Millisecond
	// followerDiskTimeout applies to nodes that block no other node.
	followerDiskTimeout = 10 * time.Second
	// probeDelay is how long a state machine call may run before the disk is probed, and
	// the interval between probes.
	probeDelay = 500 * time.Millisecond
	// timeoutStep is the tick by which waiting time is counted. A late tick still counts as
	// one step, so time during which the process was stopped does not count.
	timeoutStep = 100 * time.Millisecond
)

// ErrStalled means that a disk operation is overdue.
var ErrStalled = errors.New("the disk is not responding")

// fence permanently disconnects a failed node. Its disk contents are unknown, so it must
// not lead, vote or respond. A node with a full disk is disconnected temporarily (see
// suspend).
//
// A stalled node only stops sending, so that the others elect a leader. Raft keeps waiting for
// the disk and then continues, as after a pause of the process.
type fence struct {
	failed   chan struct{}      // closed on failure
	suspends chan struct{}      // signals a suspension
	cut      func()             // stops all traffic; set before use
	mend     func()             // resumes traffic; set before use
	onStall  func(stalled bool) // called when a stall begins or ends; set before use

	mu      sync.Mutex
	cause   error // of the failure
	full    error // cause of the suspension
	overdue int   // disk operations that have exceeded their timeout
}

func newFence() *fence {
	return &fence{failed: make(chan struct{}), suspends: make(chan struct{}, 1), cut: func() {}, mend: func() {}, onStall: func(bool) {}}
}

// fail permanently disconnects this node from its Raft peers, synchronously. Only the first
// call's err is kept as the cause.
func (f *fence) fail(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cause == nil {
		f.cause = err
		f.cut()
		close(f.failed)
	}
}

func (f *fence) err() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.cause
}

// stop disconnects the node after a failed write: temporarily if a full disk rejected the
// write cleanly, otherwise permanently.
func (f *fence) stop(err error) {
	if !rejectedForSpace(err) {
		f.fail(err)
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cause == nil && f.full == nil {
		f.full = err
		f.cut()
		f.suspends <- struct{}{} // never blocks: the previous signal was received before resume
	}
}

// suspended returns the disk-full error while the node is suspended, and nil otherwise.
func (f *fence) suspended() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.full
}

// resume reconnects a suspended node, unless it has failed meanwhile.
func (f *fence) resume() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cause == nil && f.full != nil {
		f.full = nil
		f.mend()
	}
}

// setOverdue records that one disk operation has become overdue, or no longer is.
func (f *fence) setOverdue(overdue bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	was := f.overdue > 0
	if overdue {
		f.overdue++
	} else {
		f.overdue--
	}
	if is := f.overdue > 0; is != was {
		f.onStall(is)
	}
}

// stalled reports whether any disk operation is overdue.
func (f *fence) stalled() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.overdue > 0
}

// guard watches disk calls. It stalls the node while a call is overdue, and abandons an
// overdue call only when the node fails or closes, so that Raft can shut down.
type guard struct {
	fence     *fence
	timeout   func() time.Duration // re-evaluated at each step
	closing   <-chan struct{}      // closed when the node closes
	abandoned atomic.Int32         // abandoned calls that are still running

	beforeWrite func() error // see Config.BeforeWrite
}

// hooked returns write, preceded by Config.BeforeWrite.
func (g *guard) hooked(write func() error) func() error {
	if g.beforeWrite == nil {
		return write
	}
	return func() error {
		if err := g.beforeWrite(); err != nil {
			return err
		}
		return write()
	}
}

// write runs a disk write with a timeout. It fails while the node is suspended because its
// disk is full. Reads must keep working during a suspension, because Raft exits the process
// on a read error.
func (g *guard) write(op string, call func() error) error { return g.writeProbing(nil, op, call) }

// writeProbing runs a disk write that may be slow even on a healthy disk. Meanwhile it calls
// probe, a small write to the same disk; each completed probe restarts the timeout.
func (g *guard) writeProbing(probe func() error, op string, call func() error) error {
	if err := g.fence.suspended(); err != nil {
		return err
	}
	return g.doProbing(probe, op, func(error) bool { return false }, g.hooked(call))
}

// do runs a disk operation unless an earlier one has failed. No I/O may follow a failed fsync,
// because the kernel may treat the lost pages as written. Errors that satisfy isHarmless do
// not count as failures.
func (g *guard) do(op string, isHarmless func(error) bool, call func() error) error {
	return g.doProbing(nil, op, isHarmless, call)
}

func (g *guard) doProbing(probe func() error, op string, ordinary func(error) bool, call func() error) error {
	if err := g.fence.err(); err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- call() }()
	err, answered := g.await(done, probe)
	if !answered {
		g.abandoned.Add(1)
		go func() {
			<-done
			g.abandoned.Add(-1)
		}()
	}
	if err == nil || ordinary(err) {
		return err
	}
	err = fmt.Errorf("%s: %w", op, err)
	g.fence.stop(err)
	return err
}

// await waits for a disk operation's result. answered is false if the operation is overdue and the
// node fails or closes first. probe is an optional test write that restarts the timeout whenever it
// completes.
func (g *guard) await(done <-chan error, probe func() error) (err error, answered bool) {
	tick := time.NewTicker(timeoutStep)
	defer tick.Stop()
	var answer chan error               // non-nil while a probe is running
	var failed, closing <-chan struct{} // non-nil while the call is overdue
	setOverdue := func(overdue bool) {
		if overdue == (failed != nil) {
			return
		}
		if failed, closing = nil, nil; overdue {
			failed, closing = g.fence.failed, g.closing
		}
		g.fence.setOverdue(overdue)
	}
	for waited := time.Duration(0); ; {
		select {
		case err := <-done:
			setOverdue(false)
			return err, true
		case <-failed:
			return ErrStalled, false
		case <-closing:
			return ErrStalled, false
		case <-answer: // any result counts, even a full disk
			answer, waited = nil, 0
			setOverdue(false)
		case <-tick.C:
			if waited += timeoutStep; waited >= g.timeout() {
				setOverdue(true)
			}
			if probe != nil && answer == nil && waited >= probeDelay {
				asked := make(chan error, 1)
				answer = asked
				go func() { asked <- g.hooked(probe)() }()
			}
		}
	}
}
