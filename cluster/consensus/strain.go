package consensus

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/delay"
	"github.com/hashicorp/raft"
)

// A node measures three kinds of recurring delay and lengthens its timeouts to suit the worst:
// its own log writes, its own scheduling pauses, and the responses of the voters that it needs
// for a quorum. A dead peer causes none of them, so failover on healthy machines stays fast.

// Strain describes how far a node's machine falls short of the default timeouts.
type Strain struct {
	Write   time.Duration `json:"write,omitempty"`   // recurring duration of a Raft log write
	Pause   time.Duration `json:"pause,omitempty"`   // recurring time for which the process did not run
	Stalled bool          `json:"stalled,omitempty"` // a disk operation is overdue
}

// notable is the recurring delay from which a machine is reported as slow.
const notable = 250 * time.Millisecond

// SlowDisk reports whether disk writes are slow, beyond what CPU starvation would explain.
func (s Strain) SlowDisk() bool { return s.Write >= notable && s.Write > 2*s.Pause }

// Starved reports whether the process is repeatedly starved of CPU time.
func (s Strain) Starved() bool { return s.Pause >= notable }

// Strain returns this node's current disk write and CPU scheduling delays.
func (n *Node) Strain() Strain {
	now := time.Now()
	return Strain{Write: n.disk.writes.Recurring(now), Pause: n.strain.pauses.Recurring(now), Stalled: n.fence.stalled()}
}

// Slack returns extra time to add to non-Raft timeouts while this node or its quorum is slow. It is
// 0 on healthy machines, regardless of the configured timeouts.
func (n *Node) Slack() time.Duration {
	return max(time.Duration(n.strain.allowance.Load())-defaults.Heartbeat, 0)
}

type strain struct {
	pauses      delay.Window
	allowance   atomic.Int64 // time.Duration; see allowance
	roundTrip   atomic.Int64 // time.Duration; as last passed to Pace
	latestWrite atomic.Int64 // time.Duration; 0 unless the latest log write was slow
}

func (s *strain) slowWrite() time.Duration { return time.Duration(s.latestWrite.Load()) }

// delayFactor is the ratio of a timeout to the delay that it tolerates. An election waits
// for two nodes in turn, and either may have to finish earlier work first.
const delayFactor = 4

// networkTrips is the number of round trips in a response time that are attributed to the
// network, for which Timeouts.Over already allows. A retransmission takes two or three.
const networkTrips = 4

// allowance returns the heartbeat timeout needed to tolerate a recurring delay, or 0 if the default
// suffices. To avoid frequent changes, it returns the previous timeout unless that is too short or
// far too long.
func allowance(previous, recurring time.Duration) time.Duration {
	needed := min(delayFactor*recurring, maxHeartbeat)
	switch {
	case needed <= previous && needed > previous/3:
		return previous
	case needed <= defaults.Heartbeat:
		return 0
	}
	return min(needed+needed/4, maxHeartbeat)
}

// watchStrain measures CPU scheduling delays and adapts the Raft timeouts to slow machines, until
// the node closes.
func (n *Node) watchStrain() {
	interval := max(n.cfg.Timeouts.Heartbeat, defaults.Heartbeat) / 2
	timer := time.NewTimer(interval)
	defer timer.Stop()
	for {
		due := time.Now().Add(interval)
		timer.Reset(interval)
		select {
		case <-timer.C:
		case <-n.life.closing:
			return
		}
		now := time.Now()
		if now.Sub(due) < maxHeartbeat { // no timeout would bridge a longer pause
			n.strain.pauses.Add(due, now)
		}
		n.adaptToStrain()
	}
}

// adaptToStrain sets the timeouts that the measured delays require. It does not block, and may be
// called from Raft's main loop.
func (n *Node) adaptToStrain() {
	r := n.raft()
	if r == nil {
		return
	}
	own := n.Strain()
	peers := n.transport.responses.quorumDelay(time.Now(), n.Members) - networkTrips*time.Duration(n.strain.roundTrip.Load())
	worst := max(own.Write, own.Pause, peers)
	// A leader or candidate cannot wait for a slow write to recur. On shared storage the voters'
	// next write is as slow, and they respond to nothing meanwhile. The lease would expire, and
	// elections on slow disks fail for many seconds.
	if r.State() != raft.Follower {
		worst = max(worst, n.strain.slowWrite())
	}
	n.strain.allowance.Store(int64(allowance(time.Duration(n.strain.allowance.Load()), worst)))
	if n.life.mu.TryLock() { // a restart of Raft may be waiting for the disk
		defer n.life.mu.Unlock()
		if err := n.adaptLocked(); err != nil {
			n.log.log.Warn("cannot adapt the Raft timeouts to a slow machine", "err", err)
		}
	}
}

// onWrite is called with the duration of each log write, before Raft continues.
func (n *Node) onWrite(took time.Duration) {
	if took < notable || took >= leaderDiskTimeout { // a stall predicts nothing
		n.strain.latestWrite.Store(0)
		return
	}
	n.strain.latestWrite.Store(int64(took))
	n.adaptToStrain()
}

// measureIdleDisk makes test writes while a slow cluster is idle, to keep the measured disk latency
// current. Otherwise the timeouts would shrink in a quiet minute, and the next write would cause an
// election.
func (n *Node) measureIdleDisk() {
	const interval = delay.Memory / (2*delay.Repeats + 2)
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-n.life.closing:
			return
		}
		switch {
		case n.Slack() == 0 || time.Since(n.disk.writes.Last()) < interval:
		case n.IsLeader():
			n.raft().Barrier(n.cfg.Timeouts.Apply) // an empty entry, which the followers write too
		case n.Strain().Write > 0:
			_ = n.disk.Set(keyProbe, nil) // the guard handles a failure
		}
	}
}

// responseTimes measures how long each peer takes to respond to heartbeats and vote requests.
// It is safe for concurrent use.
type responseTimes struct {
	mu    sync.Mutex
	peers map[raft.ServerID]*delay.Window
}

// measure runs a request to a peer and records its duration if the peer responds.
func (t *responseTimes) measure(id raft.ServerID, request func() error) error {
	start := time.Now()
	if err := request(); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.peers[id] == nil {
		t.peers[id] = new(delay.Window)
	}
	t.peers[id].Add(start, time.Now())
	return nil
}

// quorumDelay estimates how long this node must wait for responses from a quorum. It uses the
// recurring delays of the voters that have responded recently.
func (t *responseTimes) quorumDelay(now time.Time, members func() ([]Member, error)) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	recurring := map[string]time.Duration{}
	for id, w := range t.peers {
		if now.Sub(w.Last()) > delay.Memory {
			delete(t.peers, id)
		} else {
			recurring[string(id)] = w.Recurring(now)
		}
	}
	if len(recurring) == 0 {
		return 0
	}
	all, _ := members() // without members there is no quorum to wait for
	var delays []time.Duration
	voters := 0
	for _, m := range all {
		if m.Voter {
			voters++
			if d, ok := recurring[m.Name]; ok {
				delays = append(delays, d)
			}
		}
	}
	needed := min(voters/2, len(delays)) // besides this node
	if needed == 0 {
		return 0
	}
	slices.Sort(delays)
	return delays[needed-1]
}
