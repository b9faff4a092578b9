//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// copiesWanted is the default of the COPIES setting.
const copiesWanted = 2

// copiesTime is how long re-replication may take after the last fault. Each node runs it
// once a minute.
const copiesTime = 4 * time.Minute

// Paths of the document store and its key in a data directory.
const (
	documentsDir = "cluster/documents"
	documentsKey = "cluster/documents.key"
)

// referencedDocuments returns the hashes of the documents that records reference, except
// abandoned ones.
func referencedDocuments(l *ledger.Ledger) (named []string, err error) {
	for hash, err := range l.DocumentHashes("") {
		if err != nil {
			return nil, err
		}
		given, err := l.GivenUp(hash)
		if err != nil {
			return nil, err
		}
		if !given {
			named = append(named, hash)
		}
	}
	return named, nil
}

// awaitCopies waits until every referenced document has enough replicas. Their content is
// verified later.
func (c *cluster) awaitCopies(ctx context.Context, all map[string]*nodeState) {
	ctx, cancel := context.WithTimeout(ctx, copiesTime)
	defer cancel()
	for !c.haveCopies(all) && pause(ctx, time.Second) {
	}
}

func (c *cluster) haveCopies(all map[string]*nodeState) bool {
	for _, f := range all {
		for _, hash := range f.named {
			lies := 0
			for _, n := range c.nodes {
				if n.hasFile(hash) {
					lies++
				}
			}
			if lies < min(copiesWanted, len(c.nodes)) && (lies > 0 || !slices.Contains(f.spare, hash)) {
				return false
			}
		}
	}
	return true
}

// hasFile reports whether the node has a file for the document hash.
func (n *node) hasFile(hash string) bool {
	path := filepath.Join(n.data(), documentsDir, hash[:2], hash[2:4], hash)
	for _, form := range []string{path, path + ".sealed"} {
		if _, err := os.Stat(form); err == nil {
			return true
		}
	}
	return false
}

// onlyCopies returns the documents that faxes need and that exist only on n, which must be stopped.
func (s *injector) onlyCopies(n *node) (only []string, err error) {
	f, ledger := &nodeState{}, filepath.Join(s.dir, n.name+".ledger.db")
	if err := errors.Join(n.copyLedger(ledger), readLedger(ledger, f)); err != nil {
		return nil, err
	}
	for _, hash := range f.named {
		if n.hasFile(hash) && !slices.Contains(f.spare, hash) && !slices.ContainsFunc(without(s.nodes, n), func(o *node) bool { return o.hasFile(hash) }) {
			only = append(only, hash)
		}
	}
	return only, nil
}

// readCopies verifies the documents of a stopped node and records the intact ones in f.
func (n *node) readCopies(f *nodeState) error {
	dir := filepath.Join(n.data(), documentsDir)
	key, err := blob.LoadKey(filepath.Join(n.data(), documentsKey), dir, false)
	if err != nil {
		return err
	}
	store, err := blob.Open(blob.Config{Dir: dir, Key: key, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	f.copies = map[string]bool{}
	for _, hash := range f.named {
		if store.Has(hash) && store.Verify(hash, func(int) error { return nil }) == nil {
			f.copies[hash] = true
		}
	}
	return nil
}

// checkCopies checks that every referenced document has enough intact replicas. A document
// that chaos corrupted may have one fewer, because it is repaired only when read. A spare
// original may be lost with a disk before it is copied, but if it survives, it needs all replicas.
func checkCopies(v *verdict, f facts) {
	looked := map[string]bool{}
	for _, n := range f.nodes {
		for _, hash := range n.named {
			if looked[hash] {
				continue
			}
			looked[hash] = true
			var has []string
			for name, other := range f.nodes {
				if other.copies[hash] {
					has = append(has, name)
				}
			}
			want := min(copiesWanted, len(f.nodes))
			for _, e := range f.faults {
				if e.Fault == "corrupt" && strings.Contains(e.What, hash) {
					want--
				}
			}
			switch {
			case len(has) == 0 && slices.Contains(n.spare, hash):
			case len(has) == 0 && f.gaveUp == 0:
				v.lose("referenced document %s is on no node", hash)
			case len(has) == 0:
				v.violate("referenced document %s is on no node and was not abandoned by a recovery", hash)
			case len(has) < want:
				v.violate("document %s is on %d of %d nodes: %s", hash, len(has), want, fmt.Sprint(has))
			}
		}
	}
}
