package consensus

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/hashicorp/raft"
)

// Silence may mean a slow leader, so a follower waits for one to three heartbeat timeouts. But when
// the leader's process exits, its machine closes the streams and refuses new ones, and there is no
// reason to wait. A mistake does no harm: the election begins with a pre-vote, which the followers
// that still have a leader reject.
//
// The voters whose turn has not come are such followers. If only an early voter has the whole log,
// nobody wins in the first round, so each repeats its rejected requests in a second one.

// turnsPerHeartbeat is the number of voters whose turn to stand for election comes within one
// heartbeat timeout. Voters that stood at the same time would split the vote.
const turnsPerHeartbeat = 10

// watchLeader dials the leader whenever an incoming stream ends, and starts an election if the
// connection is refused.
func (n *Node) watchLeader() {
	for {
		select {
		case <-n.transport.streams.ended:
		case <-n.life.closing:
			return
		}
		r := n.raft()
		_, leader := r.LeaderWithID()
		term := r.CurrentTerm()
		turn, turns := n.turnAfter(string(leader))
		if leader == "" || r.State() != raft.Follower || turn == 0 {
			continue
		}
		timeout := r.ReloadableConfig().HeartbeatTimeout
		select {
		case <-time.After(time.Duration(turn) * timeout / turnsPerHeartbeat):
		case <-n.life.closing:
			return
		}
		conn, err := n.transport.streams.Dial(raft.ServerAddress(leader), timeout)
		if err == nil {
			_ = conn.Close() // unused
		}
		if _, now := r.LeaderWithID(); !fault.Refused(err) || now != leader || r.CurrentTerm() != term {
			continue
		}
		n.log.log.Info("the leader refuses connections; starting an election", "leader", string(leader))
		n.transport.secondTurn.Store(new(time.Now().Add(time.Duration(turns) * timeout / turnsPerHeartbeat)))
		if err := expireHeartbeat(r.Raft); err != nil {
			n.log.log.Error("cannot start an election before the heartbeat timeout", "err", err)
		}
	}
}

// turnAfter returns this node's position, from 1, among the voters other than leader, and their
// number. The position is 0 if this node is not one of them.
func (n *Node) turnAfter(leader string) (turn, turns int) {
	members, err := n.Members()
	if err != nil {
		return 0, 0
	}
	members = slices.DeleteFunc(members, func(m Member) bool { return !m.Voter || m.Name == leader })
	return 1 + slices.IndexFunc(members, func(m Member) bool { return m.Name == n.cfg.Name }), len(members)
}

// awaitSecondTurn waits for this node's turn in the second round of an election after the leader's
// exit. It returns false at once if no such turn is to come.
func (t transport) awaitSecondTurn() bool {
	at := t.secondTurn.Load()
	if at == nil || !time.Now().Before(*at) {
		return false
	}
	time.Sleep(time.Until(*at))
	return true
}
