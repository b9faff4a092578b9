package propose

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// FreshTime is the timeout of Fresh.
const FreshTime = 2 * time.Second

// MethodFresh is the RPC that asks the leader for a read index: the index a node must apply
// to see all earlier commits.
const MethodFresh = "fresh"

// ErrStale means that this node's ledger may lack committed entries.
var ErrStale = errors.New("this node's data may be out of date")

// rounds lets concurrent Fresh calls share one request to the leader, so that a thousand
// simultaneous logins need only two requests.
type rounds struct {
	wake chan struct{} // signaled when next is set
	mu   sync.Mutex
	next *round // round not yet started; nil if no caller is waiting
}

// round is one read-index request and its result.
type round struct {
	done chan struct{}
	err  error
}

// join returns the next, still unsent read-index request, creating it if necessary. Concurrent
// readers share it.
func (s *rounds) join() *round {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = &round{done: make(chan struct{})}
		s.wake <- struct{}{} // never blocks: Run has drained the channel
	}
	return s.next
}

// begin dequeues the pending read-index request, for the caller to send.
func (s *rounds) begin() *round {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.next
	s.next = nil
	return r
}

// Fresh is a read barrier: it waits until this node's ledger has every entry committed before
// the call. It returns ErrStale after FreshTime, or at once if this node has no quorum and no
// leader; the ledger may then lack changes made at other nodes.
func (p *Proposer) Fresh(ctx context.Context) error {
	r := p.fresh.join()
	select {
	case <-r.done:
		return r.err
	case <-ctx.Done():
		return ctx.Err()
	case <-p.ctx.Done():
		return fmt.Errorf("%w: node %s is stopping", ErrStale, p.cfg.Name)
	}
}

// Run fetches the leader's read index for callers waiting in Fresh, until the node stops.
func (p *Proposer) Run() {
	for {
		select {
		case <-p.fresh.wake:
			r := p.fresh.begin()
			r.err = p.barrier()
			close(r.done)
		case <-p.ctx.Done():
			return
		}
	}
}

// barrier retries until the leader has returned a read index and this node has applied it.
func (p *Proposer) barrier() error {
	ctx, cancel := context.WithTimeout(p.ctx, p.extended(FreshTime))
	defer cancel()
	for backoff := minBackoff; ; backoff = min(2*backoff, maxBackoff) {
		_, alone := p.cfg.Island.Alone()
		if reaches, _ := p.cfg.Island.ReachesLeader(); alone && !reaches {
			return fmt.Errorf("%w: node %s has no quorum", ErrStale, p.cfg.Name)
		}
		index, err := p.readIndex(ctx)
		if err == nil {
			err = p.waitApplied(ctx, index)
		}
		if err == nil {
			return nil
		}
		if pause.For(ctx, backoff) != nil {
			return fmt.Errorf("%w: %w", ErrStale, err)
		}
	}
}

func (p *Proposer) readIndex(ctx context.Context) (uint64, error) {
	leader := p.cfg.Leader()
	switch {
	case p.cfg.Raft.IsLeader():
		return p.cfg.Raft.Verified(ctx)
	case leader == "" || leader == p.cfg.Name:
		return 0, ErrNoLeader
	}
	answer, err := p.callLeader(ctx, leader, MethodFresh, nil)
	switch {
	case err != nil:
		return 0, err
	case len(answer) != 8:
		return 0, fmt.Errorf("malformed Raft commit index from node %s: %d bytes", leader, len(answer))
	}
	return binary.BigEndian.Uint64(answer), nil
}

// AnswerFresh serves another node's request for the leader's Raft read index.
func (p *Proposer) AnswerFresh(ctx context.Context, from string, _ []byte) ([]byte, error) {
	index, err := p.cfg.Raft.Verified(ctx)
	if err != nil {
		return nil, fax.Errorf(fax.Unavailable, "node %s cannot confirm the commit index for %s: %v", p.cfg.Name, from, err)
	}
	return binary.BigEndian.AppendUint64(nil, index), nil
}
