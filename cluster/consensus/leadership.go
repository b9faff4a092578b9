package consensus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// Leadership returns a channel that receives true when this node has become leader and
// applied all earlier entries, and false when it loses leadership. Only the latest value is
// buffered, so true may follow true. The channel is for a single reader.
func (n *Node) Leadership() <-chan bool { return n.leadership }

const (
	// barrierTimeout limits how long a new leader waits to enqueue its barrier.
	barrierTimeout = time.Minute
	// barrierRetry is the delay before a rejected barrier is retried.
	barrierRetry = 100 * time.Millisecond
)

func (n *Node) followLeadership() {
	led, stalled := false, false
	var again <-chan time.Time // nil unless a retry is pending
	for {
		var leads bool
		select {
		case leads = <-n.raft().LeaderCh():
		case <-again:
			leads = true
		case <-n.stallChanged:
			if stalled != n.fence.stalled() {
				stalled = !stalled
				n.logStall(stalled)
			}
			if leads = n.raft().State() == raft.Leader; !leads && !led {
				continue
			}
		case <-n.machine.installs.stuck:
			n.breakInstallLoop()
			continue
		case <-n.restarted: // the next iteration reads the new instance's channel
			again = nil
			if led {
				led = false
				n.announce(false)
			}
			continue
		case <-n.life.closing:
			return
		}
		again, leads = nil, leads && !stalled
		if leads && !n.establishLeadership() {
			if n.raft().State() == raft.Leader { // otherwise the next value reports the lost leadership
				again = time.After(barrierRetry)
			}
			continue
		}
		led = leads
		n.announce(leads)
	}
}

func (n *Node) logStall(stalled bool) {
	if stalled {
		n.log.log.Error("the disk is not responding: until it responds, this node cannot be the leader and accepts no new work; calls in progress continue as far as they can", "dir", n.cfg.Dir)
	} else {
		n.log.log.Info("the disk responds again", "dir", n.cfg.Dir)
	}
}

// establishLeadership waits until this newly elected leader has applied all earlier entries,
// marks it ready and reports success. It is idempotent.
func (n *Node) establishLeadership() bool {
	r := n.raft()
	term := r.CurrentTerm()
	if err := r.wait(context.Background(), r.Barrier(barrierTimeout), nil); err != nil {
		n.log.log.Debug("this node was elected leader but has not applied the earlier entries yet", "term", term, "err", err)
		return false
	}
	if err := checkLogCovers(n.machine.state.Applied(), r.LastIndex()); err != nil && r.State() == raft.Leader {
		n.fence.fail(err)
		return false
	}
	n.unmarkFed()
	n.readyTerm.Store(term)
	return true
}

// checkLogCovers returns an error if the state is ahead of the log. Such a node must not lead:
// its entries would reuse applied indexes, and be acknowledged without effect.
func checkLogCovers(applied, last uint64) error {
	if applied > last {
		return fmt.Errorf("%w: the ledger is at index %d, but the leader's Raft log ends at %d", durable.ErrDamaged, applied, last)
	}
	return nil
}

// announce sends isLeader on the channel returned by Leadership, replacing an unread value.
func (n *Node) announce(isLeader bool) {
	select {
	case <-n.leadership:
	default:
	}
	n.leadership <- isLeader // never blocks: this is the only writer
}

// This package implements leadership transfer itself. Raft's own rejects all commands until
// its TimeoutNow request is answered, which can take as long as a hung stream, or forever
// (hashicorp/raft#696).

const (
	// transferPoll is the polling interval during a transfer, which takes a few of them.
	transferPoll = 2 * time.Millisecond
	// transferTimeout caps a transfer when election timeouts are long, so that shutdown
	// does not wait for distant, silent nodes.
	transferTimeout = 2 * time.Second
	// transferTrips covers the commands in flight, a heartbeat, the request and the election.
	transferTrips = 4
)

var (
	errNoSuccessor = errors.New("no other voting node is up to date and reachable")
	errNoTakeover  = errors.New("leadership transfer failed: the chosen node did not take over as leader")
)

// Transfer transfers leadership to another voter. It must be called on the leader.
func (n *Node) Transfer() error { return n.TransferTo("") }

// TransferTo is like Transfer, but accepts only the named voter as successor, or any for "".
func (n *Node) TransferTo(name string) error {
	if err := n.checkLeader(context.Background()); err != nil {
		return err
	}
	if err := n.transferLeadership(name); err != nil {
		return fmt.Errorf("transfer leadership: %w", err)
	}
	return nil
}

// transferLeadership makes another voter the leader, or fails after about one election timeout. New
// commands are rejected meanwhile.
func (n *Node) transferLeadership(name string) error {
	if n.soleVoter() {
		return errNoSuccessor
	}
	if !n.transferring.CompareAndSwap(false, true) {
		return errors.New("a leadership transfer is already in progress")
	}
	defer n.transferring.Store(false)
	r := n.raft()
	timeout := min(r.ReloadableConfig().ElectionTimeout, transferTimeout)
	if name != "" { // unlike at a shutdown, the successor is known to respond
		timeout += transferTrips * time.Duration(n.strain.roundTrip.Load())
	}
	until := time.NewTimer(timeout)
	defer until.Stop()
	look := time.NewTicker(transferPoll)
	defer look.Stop()
	began := n.transport.acks.tick()
	r.VerifyLeader() // sends a heartbeat to every follower now
	tried, failure := map[raft.ServerID]bool{}, errNoSuccessor
	answers := make(chan error, 1) // one request is outstanding at a time
	for waits := false; r.State() == raft.Leader; {
		if !waits && len(n.slots) == 0 {
			for _, successor := range n.successors(r, began) {
				if !tried[successor] && (name == "" || name == string(successor)) {
					tried[successor], waits, failure = true, true, errNoTakeover
					go func() { answers <- n.sendTimeoutNow(successor) }()
					break
				}
			}
		}
		select {
		case <-look.C:
		case err := <-answers:
			if err != nil {
				failure, waits = err, false // try another voter
			}
		case <-until.C:
			return failure
		case <-r.stopped:
			return raft.ErrRaftShutdown
		}
	}
	return nil
}

func (n *Node) soleVoter() bool {
	members, err := n.Members()
	return err == nil && !slices.ContainsFunc(members, func(m Member) bool { return m.Voter && m.Name != n.cfg.Name })
}

// successors returns the voters that could take over as leader: they have the whole log and
// have acknowledged a message sent after logicalTime.
func (n *Node) successors(r *instance, logicalTime uint64) (ids []raft.ServerID) {
	members, err := n.Members()
	if err != nil {
		return nil
	}
	last := r.LastIndex()
	for _, m := range members {
		id := raft.ServerID(m.Name)
		if m.Voter && m.Name != n.cfg.Name && n.transport.notifier.matchIndex(id) >= last && n.transport.acks.ackedSince(id, r.CurrentTerm(), logicalTime) {
			ids = append(ids, id)
		}
	}
	return ids
}

// sendTimeoutNow asks a voter to start an election immediately. A lost or late message
// costs one extra election.
func (n *Node) sendTimeoutNow(successor raft.ServerID) error {
	own := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.cfg.Name), Addr: []byte(n.cfg.Name)}
	return n.transport.TimeoutNow(successor, raft.ServerAddress(successor), &raft.TimeoutNowRequest{RPCHeader: own}, &raft.TimeoutNowResponse{})
}
