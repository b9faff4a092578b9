package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// ErrLost is wrapped by the NotFound error of Open if every member has answered that it has no
// intact copy.
var ErrLost = errors.New("no node has an intact copy")

// Misses returns a channel with the hashes of the documents that this node could not find on any
// reachable node. Hashes are dropped while the channel is full.
func (r *Replica) Misses() <-chan string { return r.misses }

// ReportMisses adds documents to Misses.
func (r *Replica) ReportMisses(hashes ...string) {
	for _, hash := range hashes {
		select {
		case r.misses <- hash:
		default:
		}
	}
}

// accounted reports whether a document is known to exist without asking another node.
func (r *Replica) accounted(hash string) bool {
	return r.cfg.Store.Has(hash) || r.isCached(hash) || r.isArchived(hash)
}

// fetchFromAny downloads a document from any live node into the store.
func (r *Replica) fetchFromAny(ctx context.Context, t *transfer) error {
	others := r.cfg.Others()
	err := r.fetch(ctx, r.cfg.Store, t, others)
	if fax.KindOf(err) != fax.NotFound {
		return err
	}
	r.ReportMisses(t.hash)
	if len(except(r.cfg.Members(), others...)) > 0 {
		return err
	}
	return fmt.Errorf("%w: %w", err, ErrLost)
}

// Unheld returns the unarchived documents that no responding member stores or caches. If there are
// any, it also returns the members that are down or did not respond, which may have them.
func (r *Replica) Unheld(ctx context.Context, hashes []string) (absent, silent []string) {
	members := r.cfg.Members()
	silent = except(members, r.cfg.Others()...)
	for part := range slices.Chunk(hashes, maxAsk) {
		part = slices.DeleteFunc(slices.Clone(part), r.accounted)
		for _, node := range r.nearestFirst("", except(members, silent...)) {
			if len(part) > 0 { // each node is asked only about the documents not found so far
				holders, failed, _ := r.locate(ctx, opHas, []string{node}, part)
				part, silent = unheld(part, holders), append(silent, failed...)
			}
		}
		absent = append(absent, r.uncached(ctx, except(members, silent...), part)...)
	}
	if len(absent) == 0 {
		return nil, nil
	}
	return absent, silent
}

// Send stores a document on the node at the other end of conn, for a program that is not a node.
// That node verifies the content, and deletes the document later unless a record references it.
func Send(conn net.Conn, doc fax.Document, content io.Reader) error {
	op, err := putRequest(doc)
	if err != nil {
		return err
	}
	code, _, err := exchange(deadlineConn{Conn: conn}, framed(op))
	if err != nil || code == codeDone {
		return err
	}
	return sendContent(deadlineConn{Conn: conn}, code, content)
}
