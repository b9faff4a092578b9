package replica

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
)

// Archive passes a document from the object store to use. Its error wraps blob.ErrNotFound if the
// store has no intact copy.
type Archive func(ctx context.Context, hash string, use func(content io.Reader, size int64) error) error

// archiveTime is how long a download from the object store may go without progress.
const archiveTime = 10 * time.Minute

var errArchive = fax.Errorf(fax.Unavailable, "this document is in the object store, which is not available; try again later")

// SetArchive sets the source of the documents that no node has.
func (r *Replica) SetArchive(a Archive) { r.archive.Store(&a) }

func (r *Replica) isArchived(hash string) bool { return r.cfg.Archived != nil && r.cfg.Archived(hash) }

// fetch downloads a document into a store, from one of nodes or else from the archive. It tries
// the archive for every document, because the ledger of an island or of a restored cluster may not
// know that it is there.
func (r *Replica) fetch(ctx context.Context, into *blob.Store, t *transfer, nodes []string) error {
	hash := t.hash
	fromNodes := r.fetchFromNodes(ctx, into, t, nodes)
	if fromNodes == nil {
		return nil
	}
	err := r.fromArchive(ctx, hash, func(content io.Reader, size int64) error { return into.PutAs(content, hash, size) })
	switch {
	case err == nil:
		return nil
	case errors.Is(err, blob.ErrNotFound) || !r.isArchived(hash):
		return fromNodes
	}
	return errArchive
}

func (r *Replica) fromArchive(ctx context.Context, hash string, use func(io.Reader, int64) error) error {
	read := r.archive.Load()
	if read == nil {
		return errArchive
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stall := time.AfterFunc(archiveTime, cancel)
	defer stall.Stop()
	return (*read)(ctx, hash, func(content io.Reader, size int64) error {
		return use(watchedReader{content, func() { stall.Reset(archiveTime) }}, size)
	})
}

// ReadArchived returns an archived document without storing it on this node. ok is false if the
// document is not archived or cannot be read.
func (r *Replica) ReadArchived(ctx context.Context, hash string) (content []byte, ok bool) {
	if !r.isArchived(hash) {
		return nil, false
	}
	err := r.fromArchive(ctx, hash, func(from io.Reader, _ int64) (err error) {
		content, err = io.ReadAll(from)
		return err
	})
	return content, err == nil
}

// Local returns this node's copies.
func (r *Replica) Local() *blob.Store { return r.cfg.Store }

// RanksFirst reports whether placement prefers this node to all live nodes for a document.
func (r *Replica) RanksFirst(hash string) bool {
	p, others := r.placement(), r.cfg.Others()
	mains := p.mains(others)
	if p.traits[r.cfg.Name].isBranch() {
		return len(mains) == 0 && r.outranks(hash, others)
	}
	return r.outranks(hash, mains)
}

func (r *Replica) outranks(hash string, nodes []string) bool {
	return rank(hash, append(slices.Clone(nodes), r.cfg.Name))[0] == r.cfg.Name
}

// HeldFirst returns those of up to 1024 local documents whose first responding holder is this node.
func (r *Replica) HeldFirst(ctx context.Context, hashes []string) []string {
	holders, _, _ := r.locate(ctx, opHas, r.cfg.Others(), hashes) // a silent node is no holder
	return slices.DeleteFunc(slices.Clone(hashes), func(hash string) bool { return !r.outranks(hash, holders[hash]) })
}

// Unreferenced returns those of up to 1024 documents that no responding node references, even in
// uncommitted records. all reports whether every member has responded.
func (r *Replica) Unreferenced(ctx context.Context, hashes []string) (rest []string, all bool) {
	others := r.cfg.Others()
	users, _, err := r.locate(ctx, opNamed, others, hashes)
	return slices.DeleteFunc(unheld(hashes, users), func(hash string) bool {
		named, err := r.cfg.Records.Named(hash)
		return named || err != nil
	}), err == nil && len(except(r.cfg.Members(), others...)) == 0
}
