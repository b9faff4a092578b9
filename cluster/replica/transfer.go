package replica

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/pace"
)

// purpose is the reason for a transfer.
type purpose int

const (
	copying  purpose = iota // this node sends a copy
	serving                 // another node fetches the document
	served                  // that node has all bytes, or soon will, and is storing them
	fetching                // this node fetches the document for a reader
	arriving                // the document arrives as a copy, or for the cache
)

// A transfer is a document on its way to or from this node. Callers that need the same transfer
// share it, so that the document crosses the link once.
type transfer struct {
	hash    string
	purpose purpose
	node    string // the receiver, if copying

	urgent atomic.Bool // somebody waits, so the transfer is not background work
	moved  atomic.Pointer[time.Time]
	conn   atomic.Pointer[net.Conn] // the latest one; see use
	steps  atomic.Int64             // calls of advance

	cancel context.CancelFunc // set by share
	done   chan struct{}
	err    error // valid once done is closed
}

func newTransfer(hash string, p purpose, node string, class pace.Class) *transfer {
	t := &transfer{hash: hash, purpose: p, node: node, done: make(chan struct{})}
	t.urgent.Store(class != pace.Background)
	t.advance()
	return t
}

// advance records progress.
func (t *transfer) advance() {
	t.moved.Store(new(time.Now()))
	t.steps.Add(1)
}

// stalled reports whether the transfer has made no progress for hedgeDelay.
func (t *transfer) stalled() bool { return time.Since(*t.moved.Load()) >= hedgeDelay }

func (t *transfer) outgoing() bool {
	return t.purpose == copying || t.purpose == serving || t.purpose == served
}

// hurry moves a background transfer to the foreground, and reports whether it was one.
func (t *transfer) hurry() bool {
	if t.urgent.Swap(true) {
		return false
	}
	t.advance() // it may have been yielding to other traffic
	if conn := t.conn.Load(); conn != nil {
		pace.Mark(*conn, pace.Foreground)
	}
	return true
}

// use gives conn the class of the transfer, now and after hurry.
func (t *transfer) use(conn net.Conn) {
	pace.Mark(conn, pace.Background)
	if t.conn.Store(&conn); t.urgent.Load() {
		pace.Mark(conn, pace.Foreground)
	}
}

func (t *transfer) wait(ctx context.Context) error {
	select {
	case <-t.done:
		return t.err
	case <-ctx.Done():
		return fmt.Errorf("stopped waiting for document %s: %w", t.hash, ctx.Err())
	}
}

// transfersOf returns the running transfers of a document.
func (r *Replica) transfersOf(hash string) []*transfer {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.transfers[hash])
}

// track lists t among the running transfers while it calls run.
func (r *Replica) track(t *transfer, run func() error) error {
	r.mu.Lock()
	r.transfers[t.hash] = append(r.transfers[t.hash], t)
	r.mu.Unlock()
	r.end(t, run())
	return t.err
}

// share returns the running transfer that does the work of t. If there is none, it starts t by
// calling run. The transfer outlives its callers, so that one who times out and retries does not
// start from the first byte again.
func (r *Replica) share(t *transfer, run func(context.Context) error) *transfer {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, running := range r.transfers[t.hash] {
		if running.purpose == t.purpose && running.node == t.node {
			return running
		}
	}
	ctx, cancel := context.WithCancel(r.ctx)
	if t.cancel = cancel; r.closed {
		t.err = net.ErrClosed
		close(t.done)
		return t
	}
	r.transfers[t.hash] = append(r.transfers[t.hash], t)
	r.work.Go(func() {
		defer cancel()
		r.end(t, run(ctx))
	})
	return t
}

func (r *Replica) end(t *transfer, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.transfers[t.hash] = slices.DeleteFunc(r.transfers[t.hash], func(other *transfer) bool { return other == t })
	if len(r.transfers[t.hash]) == 0 {
		delete(r.transfers, t.hash)
	}
	t.err = err
	close(t.done)
}

// sending reports whether this node is sending a document, or is about to.
func (r *Replica) sending(hash string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, deferred := r.deferred[hash]
	return deferred || slices.ContainsFunc(r.transfers[hash], (*transfer).outgoing)
}

// anySending is like sending for other nodes.
func (r *Replica) anySending(ctx context.Context, nodes []string, hash string) bool {
	senders, _, _ := r.locate(ctx, opSending, nodes, []string{hash}) // a silent node sends nothing
	return len(senders) > 0
}
