package replica

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
)

// HandOver copies this node's referenced documents to other nodes until they have enough
// copies and sites without this node. It returns the number of documents that still exist only
// here.
func (r *Replica) HandOver(ctx context.Context) (alone int, err error) {
	others, p := r.cfg.Others(), r.placement()
	err = r.survey(ctx, others, r.cfg.Store.Has, func(hash string, holders []string) {
		added := r.spread(InBackground(ctx), p, hash, holders, others)
		if len(others) > 0 && len(holders)+len(added) == 0 && r.cfg.Store.Has(hash) {
			alone++
		}
	})
	return alone, err
}

// Lost returns the documents that the ledger references but no live node except excludedNode
// stores or caches, and that are not archived.
func (r *Replica) Lost(ctx context.Context, excludedNode string) (lost []string, err error) {
	others := except(r.cfg.Others(), excludedNode)
	missing := func(hash string) bool { return !r.accounted(hash) }
	err = r.survey(ctx, others, missing, func(hash string, holders []string) {
		if len(holders) == 0 {
			lost = append(lost, hash)
		}
	})
	return r.uncached(ctx, others, lost), err
}

// Absent returns those of the documents that none of nodes stores or caches, for a node that is
// not running. It fails if one of nodes does not respond.
func Absent(ctx context.Context, dial func(ctx context.Context, node string) (net.Conn, error), nodes, hashes []string) (absent []string, err error) {
	r := &Replica{cfg: Config{Dial: dial}, pool: connPool{idle: map[string][]*idleConn{}}}
	defer r.pool.close()
	for part := range slices.Chunk(hashes, maxAsk) {
		holders, _, err := r.locate(ctx, opHas, nodes, part)
		if err != nil {
			return nil, err
		}
		absent = append(absent, unheld(part, holders)...)
	}
	return r.uncached(ctx, nodes, absent), nil
}

// uncached returns those of the documents that none of nodes caches. A node that does not
// answer is taken to have no cache, like the releases that reject the query.
func (r *Replica) uncached(ctx context.Context, nodes, hashes []string) (rest []string) {
	for part := range slices.Chunk(hashes, maxAsk) {
		holders, silent, _ := r.locate(ctx, opCached, nodes, part)
		nodes, rest = except(nodes, silent...), append(rest, unheld(part, holders)...)
	}
	return rest
}

func unheld(hashes []string, holders map[string][]string) []string {
	return slices.DeleteFunc(slices.Clone(hashes), func(hash string) bool { return len(holders[hash]) > 0 })
}

// locate sends a query about up to maxAsk documents to nodes, and returns the nodes that
// answered yes, by hash. If some nodes do not respond, it also returns them and an error.
func (r *Replica) locate(ctx context.Context, opcode byte, nodes, hashes []string) (holders map[string][]string, silent []string, err error) {
	holders = map[string][]string{}
	for _, node := range nodes {
		has, failure := r.query(ctx, opcode, node, hashes)
		if failure != nil {
			silent = append(silent, node)
			err = errors.Join(err, fmt.Errorf("cannot ask node %s which documents it stores: %w", node, failure))
			continue
		}
		for i, hash := range hashes {
			if has[i] {
				holders[hash] = append(holders[hash], node)
			}
		}
	}
	return holders, silent, err
}

// survey calls visit for each referenced document that passes filter, with the nodes that
// have the document. It fails if a node does not respond.
func (r *Replica) survey(ctx context.Context, nodes []string, filter func(hash string) bool, visit func(hash string, holders []string)) error {
	part := make([]string, 0, maxAsk)
	flush := func() error {
		holders, _, err := r.locate(ctx, opHas, nodes, part)
		if err != nil {
			return err
		}
		for _, hash := range part {
			visit(hash, holders[hash])
		}
		part = part[:0]
		return ctx.Err()
	}
	for hash, err := range r.cfg.Records.Needed("") {
		if err != nil {
			return fmt.Errorf("cannot list the documents that are still in use: %w", err)
		}
		if !filter(hash) {
			continue
		}
		if part = append(part, hash); len(part) == maxAsk {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	if len(part) == 0 {
		return nil
	}
	return flush()
}

// Missing returns the documents that the ledger references but no live node has. It checks
// only those that pass filter.
func (r *Replica) Missing(ctx context.Context, filter func(hash string) bool) (missing []string, err error) {
	err = r.survey(ctx, r.cfg.Others(), func(hash string) bool { return !r.cfg.Store.Has(hash) && filter(hash) }, func(hash string, holders []string) {
		if len(holders) == 0 {
			missing = append(missing, hash)
		}
	})
	return missing, err
}
