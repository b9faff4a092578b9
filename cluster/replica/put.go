package replica

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
)

// Timeouts for replicating a new document.
const (
	// CopyTime is how long Put waits for nodes that can store a new document. Transfers
	// already in progress may continue until they stall for stallTime.
	CopyTime = 20 * time.Second
	// hedgeDelay is how long a transfer may go without progress before the document is also
	// sent to another node.
	hedgeDelay = 3 * time.Second
	copyRetry  = time.Second // before retrying nodes that failed
)

// requiredCopies returns how many nodes must store a new document: the configured number, at
// most peerCount+1, or just 1 if noQuorum is set.
func requiredCopies(configured, peerCount int, noQuorum bool) int {
	if noQuorum {
		return 1
	}
	return max(min(configured, 1+peerCount), 1)
}

// requiredCopies returns how many nodes must store the document. One is enough if no peer can store it,
// as on a single node.
func (s *replication) requiredCopies(p placement) int {
	members := p.willing(s.cfg.Members())
	able := except(p.willing(s.working(s.cfg.Others())), s.refused...)
	awaited := s.cfg.Awaited != nil && slices.ContainsFunc(members, s.cfg.Awaited)
	return requiredCopies(s.cfg.Copies, len(members), s.cfg.Alone() || len(able) == 0 && !awaited)
}

// Put stores a document locally and on other nodes until there are Config.Copies copies, or
// one on every member. One of them is at another site, unless no live node there can store it.
// Put returns the number of durable copies. If there are too few after CopyTime, the error is
// Unavailable and the document must not be considered safe. A node that is partitioned, or whose peers cannot
// store, keeps only its own copy. Repair adds missing copies and sites later, if the ledger references the
// document. If ctx ends first, the transfers in progress continue.
func (r *Replica) Put(ctx context.Context, content io.Reader) (doc fax.Document, copies int, err error) {
	head := heads.Get().(*bytes.Buffer)
	defer heads.Put(head)
	doc, short, err := r.putLocal(content, head)
	if err != nil {
		return doc, 0, r.explain(err)
	}
	s := replication{Replica: r, doc: doc, short: short, failed: map[string]bool{}, holders: []string{r.cfg.Name}}
	s.required = s.requiredCopies(r.placement())
	s.run(ctx)
	copies = len(s.holders)
	r.leaveToRepair(doc.Hash, s.holders)
	switch want := s.required; {
	case copies >= want:
		return doc, copies, nil
	case ctx.Err() != nil:
		return doc, copies, ctx.Err()
	default:
		return doc, copies, fax.Errorf(fax.Unavailable, "the document is stored on only %d of the %d required nodes, "+
			"and no other node can store it now; retry in a few minutes, "+
			"and ask an administrator to check for nodes that are down or full: faxmesh admin nodes",
			copies, want)
	}
}

// explain turns an error of the local store into one for users.
func (r *Replica) explain(err error) error {
	if errors.Is(err, blob.ErrTooLarge) {
		return fax.Errorf(fax.TooLarge, "document too large: the limit is %d MiB", blob.MaxSize>>20)
	}
	return diskspace.Explain(r.cfg.Name, err)
}

// leaveToRepair schedules the copies that a new document still lacks, if any.
func (r *Replica) leaveToRepair(hash string, holders []string) {
	lacks := len(holders) < r.cfg.Copies || !r.placement().complete(hash, holders, r.cfg.Members())
	if r.markUnderReplicated(hash, lacks); lacks {
		signal(r.owed)
	}
}

// heads pools the buffers for putLocal.
var heads = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// putLocal stores a document on this node. It also returns the content, held in head, if that
// should be sent to other nodes unasked: if it is short and new, so that they hardly have it.
func (r *Replica) putLocal(content io.Reader, head *bytes.Buffer) (doc fax.Document, short []byte, err error) {
	head.Reset()
	if _, err := head.ReadFrom(io.LimitReader(content, maxShort+1)); err != nil {
		return doc, nil, fmt.Errorf("store document: %w", err)
	}
	if head.Len() > maxShort {
		doc, err = r.cfg.Store.Put(io.MultiReader(head, content))
		return doc, nil, err
	}
	doc, existed, err := r.cfg.Store.PutBytes(head.Bytes())
	if existed {
		return doc, nil, err
	}
	return doc, head.Bytes(), err
}

// replication tracks the copying of a new document to other nodes.
type replication struct {
	*Replica
	doc      fax.Document
	short    []byte // the content, if it is sent unasked
	running  []*transfer
	failed   map[string]bool // in this round
	holders  []string        // including this node
	refused  []string        // responded that they cannot store it, for example because it exceeds their quota
	required int             // copies, as last decided
}

// run sends the document until it has enough copies and sites, or time runs out.
func (s *replication) run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	tick := time.NewTicker(copyRetry)
	defer tick.Stop()
	until, ended := time.Now().Add(CopyTime), make(chan struct{}, 1)
	for ; ctx.Err() == nil; s.collect() {
		now, p := time.Now(), s.placement()
		s.required = s.requiredCopies(p)
		p.copies = s.required
		usable := slices.DeleteFunc(slices.Clone(s.cfg.Others()), func(n string) bool { return s.failed[n] })
		if len(s.holders) >= p.copies && p.complete(s.doc.Hash, s.holders, s.working(usable)) {
			for _, surplus := range s.running {
				surplus.cancel()
			}
			return
		}
		for _, node := range s.plan(p, usable) {
			t := s.send(ctx, node, s.doc, s.short)
			s.running = append(s.running, t)
			go func() {
				<-t.done
				signal(ended)
			}()
		}
		if len(s.running) == 0 && !now.Before(until) {
			return
		}
		select {
		case <-ended:
		case <-tick.C:
			if len(s.running) == 0 && time.Now().Before(until) {
				clear(s.failed) // a node may have recovered or freed space
			}
		case <-ctx.Done():
		}
	}
}

// working returns the nodes that are not suspended. Only they are worth waiting for.
func (s *replication) working(nodes []string) []string {
	if s.cfg.Suspended == nil {
		return nodes
	}
	return slices.DeleteFunc(slices.Clone(nodes), s.cfg.Suspended)
}

// plan returns the candidates to send the document to now. A transfer counts as a copy while it
// makes progress. When a stalled transfer resumes, plan cancels it or its substitute, whichever is behind.
func (s *replication) plan(p placement, candidates []string) (nodes []string) {
	expected := slices.Clone(s.holders)
	slices.SortStableFunc(s.running, func(a, b *transfer) int { return cmp.Compare(b.steps.Load(), a.steps.Load()) })
	for _, t := range s.running {
		switch candidates = except(candidates, t.node); {
		case t.stalled():
		case p.complete(s.doc.Hash, expected, []string{t.node}):
			t.cancel()
		default:
			expected = append(expected, t.node)
		}
	}
	for {
		node, ok := p.next(s.doc.Hash, slices.Concat(expected, nodes), candidates)
		if !ok {
			return nodes
		}
		nodes = append(nodes, node)
	}
}

// collect takes the results of the transfers that have ended.
func (s *replication) collect() {
	s.running = slices.DeleteFunc(s.running, func(t *transfer) bool {
		select {
		case <-t.done:
		default:
			return false
		}
		if t.err == nil {
			s.holders, s.refused = append(s.holders, t.node), except(s.refused, t.node)
		} else if !errors.Is(t.err, context.Canceled) {
			s.failed[t.node] = true
			if errors.Is(t.err, errRefused) {
				s.refused = append(s.refused, t.node)
			}
			s.cfg.Logger.Warn("cannot copy a document to another node", "peer", t.node, "hash", s.doc.Hash, "err", t.err)
		}
		return true
	})
}
