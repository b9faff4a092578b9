package consensus

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// A node that was rolled back, as by a virtual machine snapshot, has forgotten entries and
// votes. Its vote could elect a leader that lacks committed entries. Raft assumes that
// files are never rolled back, so Config.MayVote is consulted for every vote.

// errNoVote is returned to the local candidate when it must not request votes.
var errNoVote = errors.New("this node cannot stand for election until its data is confirmed to be current")

// voteFilter is a transport that blocks vote requests to and from nodes with which voting
// is not allowed.
type voteFilter struct {
	transport
	disk *disk
	may  func(with string) bool
	lost *atomic.Bool // see lostFile
	as   func(candidate []byte) []byte
	in   chan raft.RPC
}

// newVoteFilter returns a filter that forwards incoming Raft requests until done is closed.
// mayVote reports whether vote requests may be exchanged with the named node. lostLog means
// that this node has lost its Raft log and must reject all requests. mapID replaces the
// candidate's ID in vote requests; see asVoter.
func newVoteFilter(t transport, d *disk, mayVote func(string) bool, lostLog bool, mapID func(candidate []byte) []byte, done <-chan struct{}) voteFilter {
	p := voteFilter{transport: t, disk: d, may: mayVote, lost: new(atomic.Bool), as: mapID, in: make(chan raft.RPC)}
	p.lost.Store(lostLog)
	go func() {
		for {
			select {
			case rpc := <-t.Consumer():
				if p.lost.Load() {
					rpc.Respond(nil, errLost)
					continue
				}
				if answer := p.refusal(rpc); answer != nil {
					rpc.Respond(answer, nil)
					continue
				}
				p.deliver(p.renamed(rpc), done)
			case <-done:
				return
			}
		}
	}()
	return p
}

// deliver passes a request to Raft, unless done is closed first. For a vote request it waits
// until the vote or the new term is on disk, so that neither the response nor the next
// request overtakes that write.
func (p voteFilter) deliver(rpc raft.RPC, done <-chan struct{}) {
	q, isVote := rpc.Command.(*raft.RequestVoteRequest)
	if !isVote {
		select {
		case p.in <- rpc:
		case <-done:
		}
		return
	}
	p.disk.beginVote(q)
	response := make(chan raft.RPCResponse, 1)
	select {
	case p.in <- raft.RPC{Command: q, RespChan: response}:
	case <-done:
		return
	}
	r := <-response // Raft responds to every request that it takes
	rpc.Respond(r.Response, errors.Join(r.Error, p.disk.endVote()))
}

// refusal returns the response for a vote request that must be denied, and nil for any
// other request. The response has term 0, so that the candidate learns no term from it.
func (p voteFilter) refusal(rpc raft.RPC) any {
	own := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(p.streams.name), Addr: []byte(p.streams.name)}
	switch q := rpc.Command.(type) {
	case *raft.RequestVoteRequest:
		if !p.may(string(q.ID)) {
			return &raft.RequestVoteResponse{RPCHeader: own}
		}
	case *raft.RequestPreVoteRequest:
		if !p.may(string(q.ID)) {
			return &raft.RequestPreVoteResponse{RPCHeader: own}
		}
	}
	return nil
}

// renamed replaces the candidate ID in a vote request with the ID of a known voter, because Raft
// rejects other candidates; see asVoter. The vote still goes to the real candidate, because Raft
// records it by address.
//
// Requests caused by a leadership transfer stay unchanged, so that a removed node cannot depose the
// leader. A transfer needs only the voters that already know the candidate.
func (p voteFilter) renamed(rpc raft.RPC) raft.RPC {
	switch q := rpc.Command.(type) {
	case *raft.RequestVoteRequest:
		if !q.LeadershipTransfer {
			asks := *q
			asks.ID = p.as(q.ID)
			rpc.Command = &asks
		}
	case *raft.RequestPreVoteRequest:
		asks := *q
		asks.ID = p.as(q.ID)
		rpc.Command = &asks
	}
	return rpc
}

// asVoter returns the ID under which to present a candidate to Raft: the candidate's own if it
// is a voter in the local configuration, otherwise any voter's. Raft rejects non-voters, but
// the local log may lack the entry that promoted the candidate, which could block elections
// forever. Safety depends only on the candidate's log being up to date, which Raft still
// checks.
func (n *Node) asVoter(candidate []byte) []byte {
	if n.raft() == nil {
		return candidate // the candidate retries once Raft is running
	}
	members, err := n.Members()
	if err != nil {
		return candidate
	}
	as := candidate
	for _, m := range members {
		switch {
		case !m.Voter:
		case m.Name == string(candidate):
			return candidate
		default:
			as = []byte(m.Name)
		}
	}
	return as
}

// Consumer returns the incoming requests that passed the filter.
func (p voteFilter) Consumer() <-chan raft.RPC { return p.in }

func (p voteFilter) RequestVote(id raft.ServerID, at raft.ServerAddress, q *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	if !p.may(string(id)) {
		return errNoVote
	}
	return p.responses.measure(id, func() error { return p.transport.RequestVote(id, at, q, a) })
}

func (p voteFilter) RequestPreVote(id raft.ServerID, at raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	if !p.may(string(id)) {
		return errNoVote
	}
	ask := func() error { return p.transport.RequestPreVote(id, at, q, a) }
	err := p.responses.measure(id, ask)
	if err == nil && !a.Granted && a.Term <= q.Term && p.awaitSecondTurn() {
		return p.responses.measure(id, ask)
	}
	return err
}

// Standpoint is a node's stored term and last log index. It never decreases, except that a
// higher term can discard uncommitted entries.
type Standpoint struct {
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

// Before reports whether log position s is older than other, comparing the term first and then
// the index.
func (s Standpoint) Before(other Standpoint) bool {
	return s.Term < other.Term || s.Term == other.Term && s.Index < other.Index
}

// Opened returns the term and last log index that the node had at startup.
func (n *Node) Opened() Standpoint { return n.opened }

func (n *Node) readStandpoint() (s Standpoint, err error) {
	if s.Term, err = n.disk.GetUint64(keyTerm); err != nil && !notFound(err) {
		return s, fmt.Errorf("read term: %w", err)
	}
	if s.Index, err = n.disk.LastIndex(); err != nil {
		return s, fmt.Errorf("cannot read the last index of the Raft log: %w", err)
	}
	m, file, err := n.snapshots.newest()
	switch {
	case err != nil:
		return s, err
	case m != nil:
		s.Index = max(s.Index, m.Index)
	case file != nil:
		s.Index = max(s.Index, file.Index)
	}
	return s, nil
}
